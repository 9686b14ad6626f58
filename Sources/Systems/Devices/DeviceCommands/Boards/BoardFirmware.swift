import Client
import Crypto
import DeviceRuntime
import FirmwareFiles
import Flash
import Glibc
import Linux
import Model
import System
import Update
import Version

/// The flash of a board as bytes, in the layout of its firmware.
final class FlashContent: Flash {
  static let layout = FlashLayout.standard
  static let byteCount = StoredSeed.region(behind: layout).end

  private(set) var bytes: [UInt8]
  let size = FlashContent.byteCount
  let sectorSize = FlashContent.layout.sectorSize

  init() { bytes = [UInt8](repeating: 0xFF, count: Self.byteCount) }

  init(path: String) throws {
    bytes = Array((try File.read(path) ?? []).prefix(Self.byteCount))
    guard bytes.count == size else { throw APIError(.invalid, "\(path) is not the flash of a board") }
  }

  func copy() -> FlashContent {
    let copy = FlashContent()
    copy.bytes = bytes
    return copy
  }

  /// The image in the primary slot.
  func image() throws -> FirmwareFile {
    try FirmwareFile(Array(bytes[Self.layout.primary.offset..<Self.layout.primary.end]))
  }

  func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FlashError) {
    buffer.copyBytes(from: bytes[try range(offset, buffer.count)])
  }

  func write(_ new: UnsafeRawBufferPointer, at offset: Int) throws(FlashError) {
    bytes.replaceSubrange(try range(offset, new.count), with: Array(new))
  }

  func erase(sectorAt offset: Int) throws(FlashError) {
    bytes.replaceSubrange(try range(offset, sectorSize), with: [UInt8](repeating: 0xFF, count: sectorSize))
  }

  private func range(_ offset: Int, _ count: Int) throws(FlashError) -> Range<Int> {
    guard offset >= 0, count <= size - offset else { throw .outOfRange }
    return offset..<offset + count
  }
}

/// A folder that `make firmware` has written, or that was installed.
struct BoardFirmware {
  let folder: String

  /// Where the client keeps boards and their key.
  static var home: String {
    let path = ContextFile.path
    return path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
  }

  init(folder given: String?) throws(APIError) {
    let own = Files.programFolder
    let project = Files.resolved("\(own)/../../..")
    // Elsewhere that folder may be one such as /tmp, where others can write a Makefile.
    if given == nil, own.hasPrefix(project + "/.build/") { try Self.buildOnFirstUse(in: project) }
    let places = given.map { [$0] } ?? ["\(own)/../../board", "\(own)/../lib/aether/firmware", ".build/board"]
    guard let found = places.first(where: { Files.exists("\($0)/flash.bin") || Files.exists("\($0)/application.bin") })
    else {
      throw APIError(.invalid, "there is no firmware\(given.map { " in \($0)" } ?? ""); `make firmware` builds it")
    }
    folder = Files.resolved(found)
  }

  /// For a program that runs from the working copy in which it was built.
  private static func buildOnFirstUse(in project: String) throws(APIError) {
    guard Files.exists("\(project)/scripts/building/build-board"),
      !Files.exists("\(project)/.build/board/application.bin")
    else { return }
    Output.error("building the firmware, which takes some minutes the first time")
    guard (try? runProgram(["make", "--silent", "--directory", project, "board"])) == 0 else {
      throw APIError(.unavailable, "the firmware could not be built; `make firmware` in \(project) tries again")
    }
  }

  /// The flash of a new board. Installed firmware is not signed, since its key would be known to all; it is signed here
  /// with a key of the user.
  func flash() throws -> FlashContent {
    if Files.exists("\(folder)/flash.bin") { return try FlashContent(path: "\(folder)/flash.bin") }
    try Files.makeDirectories(Self.home, mode: 0o700)
    let key = try Self.developmentKey(at: "\(Self.home)/firmware.pem")
    return try flash(version: FirmwareVersion(Version.current) ?? FirmwareVersion(0, 0, 0, build: 0), key: key)
  }

  /// Bootloader, key and signed application.
  func flash(version: FirmwareVersion, key: PrivateKey) throws -> FlashContent {
    let bootloader = try File.read("\(folder)/bootloader.bin", sizeMax: FlashContent.layout.bootloader.size) ?? []
    let image = try FirmwareFile.sign(
      code: try File.read("\(folder)/application.bin") ?? [], version: version, key: key)
    let (flash, keys) = (FlashContent(), [try key.publicKey.firmwareKey()])
    try flash.write(padding: bootloader, at: 0)
    do { try Bootloader.install(image.bytes, keys: keys, flash, FlashContent.layout) } catch {
      throw APIError(.invalid, "\(folder)/application.bin: \(error.reason)")
    }
    return flash
  }

  /// Generates it if there is none.
  static func developmentKey(at path: String) throws -> PrivateKey {
    if let key = try PrivateKey.load(path) { return key }
    let key = try PrivateKey.generate(.ed25519)
    try key.store(path)
    try Output.write(
      "Generated the development key \(path). These boards accept only updates that it has signed.\n", to: STDERR_FILENO
    )
    return key
  }
}
