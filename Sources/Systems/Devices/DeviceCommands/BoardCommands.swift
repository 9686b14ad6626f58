import Arguments
import Client
import Crypto
import FirmwareFiles
import Flash
import Model
import System
import Update
import Version

/// Commands for microcontrollers with Aether's firmware.
enum BoardCommands {
  static let all = [EmulateCommand.command, ImageCommand.command, FlashCommand.command]

  static let firmware = Option.value(
    "firmware", nil, "FOLDER", "Output directory of `make firmware` [default: the built or installed firmware]",
    completion: .files)

  static let assemble = Command(
    "assemble", "Sign board firmware and combine it with its bootloader",
    discussion: """
      The last step of `make firmware`. From bootloader.bin and application.bin, it writes
      firmware-VERSION.img, firmware-VERSION.akfw and flash.bin, the full flash image for a new board,
      whose bootloader trusts the key. `aether device image --firmware` takes the output directory.

      example:  aether firmware assemble --release 1.3.0 --key release.pem -o release
      """,
    options: [
      firmware,
      .value("board", nil, "NAME", "Board to take the firmware for, such as pico [default: \(BoardFirmware.emulated)]"),
      .value("release", "r", "VERSION", "Version of the image", default: Version.current),
      .value(
        "key", "k", "FILE", "Ed25519 private key [default: development.pem in the output directory, generated once]",
        completion: .files),
      .value("output", "o", "FOLDER", "Output directory", default: ".", completion: .files),
    ]
  ) { arguments in
    try await refusing {
      let (text, folder) = (arguments.value("release") ?? "", arguments.value("output") ?? "")
      guard let version = FirmwareVersion(text) else {
        throw UsageError("--release is \"\(text)\"; accepted: MAJOR.MINOR.REVISION+BUILD", path: arguments.path)
      }
      let firmware = try BoardFirmware(folder: arguments.value("firmware"), board: arguments.value("board"))
      try Files.makeDirectories(folder, mode: 0o755)
      let path = arguments.value("key") ?? "\(folder)/development.pem"
      guard let key = arguments.isGiven("key") ? try PrivateKey.load(path) : try BoardFirmware.developmentKey(at: path)
      else { throw APIError(.invalid, "\(path): no such key; create one with `aether firmware keygen`") }
      let flash = try firmware.flash(version: version, key: key)
      let image = try flash.image()
      let files = [
        ("firmware-\(version).img", image.imageBytes ?? []),
        ("firmware-\(version).akfw", try image.bundled(key: key).bytes),
        ("flash.bin", Array(flash.bytes[..<flash.board.programmable])),
      ]
      for (name, bytes) in files {
        try Files.replace("\(folder)/\(name)", with: bytes, mode: 0o644, durable: false)
        try Output.write("\(folder)/\(name): \(bytes.count) bytes\n")
      }
      try Output.write("Signed with \(path).\n")
    }
  }

  /// Problems with files and keys are reported like other bad input.
  static func refusing(_ body: () async throws -> Void) async throws -> Int32 {
    do { try await body() } catch let error as StorageError {
      throw APIError(.invalid, "the flash cannot be provisioned: \(error.reason)")
    } catch let error where error is FirmwareFileError || error is CryptoError || error is SystemError {
      throw APIError(.invalid, "\(error)")
    }
    return 0
  }
}
