import Arguments
import Bytes
import Client
import Crypto
import FirmwareFiles
import Flash
import JSON
import System
import Update

/// Commands for firmware files. They need no daemon.
enum FirmwareCommands {
  static let all = [keygen, sign, inspect, verify, delta]

  private static let file = Operand("FILE", "an image, an .akfw bundle or a delta", completion: .files)

  private static let keygen = Command(
    "keygen", "Generate a key pair for signing firmware",
    discussion: """
      Writes an Ed25519 private key to FILE, readable only by its owner, and the public key for devices to
      FILE.pub. Both are in the PEM format that imgtool uses.

      example:  aether firmware keygen release.pem
      """,
    operands: [Operand("FILE", "where to write the private key", completion: .files)]
  ) { arguments in
    try refusing {
      let path = arguments.operand("FILE") ?? ""
      for path in [path, "\(path).pub"] where Files.exists(path) { throw FirmwareFileError("\(path) already exists") }
      let key = try PrivateKey.generate(.ed25519)
      try key.store(path)
      try Files.replace("\(path).pub", with: Array(try key.publicKey.pem().utf8), mode: 0o644, durable: false)
      try Output.write("\(path)\n\(path).pub\n")
    }
  }

  private static let sign = Command(
    "sign", "Create a signed image or bundle",
    discussion: """
      FILE is a raw binary (objcopy -O binary), linked to run after the header. An existing image or
      bundle is signed again, and keeps the values that you do not override. If the output name ends in
      .akfw, a bundle is written.

      example:  aether firmware sign device.bin --key release.pem --release 1.3.0 -o firmware-1.3.akfw
      """,
    options: [
      .value("key", "k", "FILE", "Ed25519 private key", completion: .files),
      .value("release", "r", "VERSION", "Version of the image, MAJOR.MINOR.REVISION+BUILD"),
      .value(
        "security-counter", "s", "NUMBER",
        "Anti-rollback counter; devices that confirm the image reject lower numbers afterwards"),
      .value(
        "board", nil, "NAME", "Board that the image is for; others refuse it [default: the one that the code names]"),
      .value("header-size", nil, "BYTES", "Size of the header before the code [default: \(FirmwareImage.headerSize)]"),
      .value("output", "o", "FILE", "Output file [default: firmware-VERSION.img]", completion: .files),
    ],
    operands: [Operand("FILE", "a raw binary, an image or a bundle", completion: .files)]
  ) { arguments in
    try refusing {
      let path = arguments.operand("FILE") ?? ""
      let keyPath = try required("key", "FILE", arguments)
      var code = try bytes(at: path)
      var before: FirmwareImage?
      var board = arguments.value("board")
      if let board, !(1...31).contains(board.utf8.count) || !board.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) {
        throw UsageError(
          "--board is \"\(board)\"; accepted: 1 to 31 ASCII characters without spaces", path: arguments.path)
      }
      guard !code.starts(with: [0x7F, 0x45, 0x4C, 0x46]), !code.starts(with: DeltaHeader.magic), code.count >= 4 else {
        throw FirmwareFileError("\(path) is not a raw binary; convert ELF with `objcopy -O binary`")
      }
      if FirmwareBundle.begins(code) || code.little(4, at: 0) == FirmwareImage.magic {
        let file = try read(path)
        before = file.image
        board = board ?? file.board
        code = Array((file.imageBytes ?? []).dropFirst(file.image.headerSize).prefix(file.image.codeSize))
      }
      let text =
        try before.map { arguments.value("release") ?? "\($0.release.version)" }
        ?? required("release", "VERSION", arguments)
      guard let version = FirmwareVersion(text) else {
        throw UsageError(
          "--release is \"\(text)\"; accepted: MAJOR.MINOR.REVISION+BUILD up to 255.255.65535+4294967295",
          path: arguments.path)
      }
      let counter = try number("security-counter", 0...UInt32.max, arguments) ?? before?.release.securityCounter
      let headerSize = try number("header-size", 32...65_535, arguments).map { Int($0) } ?? before?.headerSize
      guard let key = try PrivateKey.load(keyPath) else {
        throw FirmwareFileError("\(keyPath): no such key; create one with `aether firmware keygen`")
      }
      let output = arguments.value("output") ?? "firmware-\(version).img"
      let image = try FirmwareFile.sign(
        code: code, version: version, securityCounter: counter, headerSize: headerSize ?? FirmwareImage.headerSize,
        board: board, key: key)
      try write(output.hasSuffix(".akfw") ? try image.bundled(key: key) : image, to: output)
    }
  }

  private static let inspect = Command(
    "inspect", "Show version, digest and signers of a firmware file",
    options: [.json],
    operands: [file]
  ) { arguments in
    try refusing {
      let file = try read(arguments.operand("FILE") ?? "")
      let signers = file.image.signatures.map { Hex.encode($0.keyHash) }
      var text = """
        format:            \(file.format.rawValue), \(file.bytes.count) bytes
        version:           \(file.version)
        board:             \(file.board ?? "not named")
        sha256:            \(Hex.encode(file.digest))
        security counter:  \(file.securityCounter)
        image:             \(file.image.size) bytes, of which \(file.image.headerSize) are the header
        signed by:         \(signers.isEmpty ? "no Ed25519 key" : signers.joined(separator: ", "))

        """
      if let base = file.base { text += "base:              \(base.version), \(Hex.encode(base.digest))\n" }
      try Output.write(file.json, arguments, or: text)
    }
  }

  private static let verify = Command(
    "verify", "Verify a firmware file as a device would",
    discussion: "example:  aether firmware verify firmware-1.3.akfw --key release.pem.pub",
    options: [
      .value(
        "key", "k", "FILE", "Public or private key; the file must be signed by one of these keys", isRepeatable: true,
        completion: .files),
      .value("base", nil, "FILE", "For a delta: the image to apply it to", completion: .files), .json,
    ],
    operands: [file]
  ) { arguments in
    try refusing {
      _ = try required("key", "FILE", arguments)
      let path = arguments.operand("FILE") ?? ""
      var file = try read(path)
      if file.format == .delta || arguments.isGiven("base") {
        file = try file.applied(to: try read(try required("base", "FILE", arguments)))
      }
      guard let signer = try arguments.all("key").first(where: { file.isSigned(by: try publicKey(at: $0)) }) else {
        throw FirmwareFileError("\(path) is not signed with \(arguments.all("key").joined(separator: " or "))")
      }
      try Output.write(
        file.json.with(["signedWith": .string(signer)]), arguments,
        or: "\(path): \(file.version), intact and signed with \(signer)\n")
    }
  }

  private static let delta = Command(
    "delta", "Create a delta update from one image to another",
    discussion: "example:  aether firmware delta firmware-1.2.img firmware-1.3.img",
    options: [.value("output", "o", "FILE", "Output file [default: firmware-OLD-to-NEW.delta]", completion: .files)],
    operands: [
      Operand("OLD", "the image or bundle that the devices run", completion: .files),
      Operand("NEW", "the signed image or bundle to update them to", completion: .files),
    ]
  ) { arguments in
    try refusing {
      let (old, new) = (try read(arguments.operand("OLD") ?? ""), try read(arguments.operand("NEW") ?? ""))
      let delta = try new.delta(from: old)
      _ = try delta.applied(to: old)
      try write(delta, to: arguments.value("output") ?? "firmware-\(old.version)-to-\(new.version).delta")
    }
  }

  // MARK: Options and files

  private static func required(_ name: String, _ placeholder: String, _ arguments: ParsedArguments) throws -> String {
    guard let value = arguments.value(name) else {
      throw UsageError("--\(name) \(placeholder) is required", path: arguments.path)
    }
    return value
  }

  /// Decimal, or hexadecimal after `0x`.
  private static func number(_ name: String, _ range: ClosedRange<UInt32>, _ arguments: ParsedArguments) throws
    -> UInt32?
  {
    guard let text = arguments.value(name) else { return nil }
    guard let number = text.hasPrefix("0x") ? UInt32(text.dropFirst(2), radix: 16) : UInt32(text),
      range.contains(number)
    else {
      throw UsageError(
        "--\(name) is \"\(text)\"; accepted: \(range.lowerBound) to \(range.upperBound)", path: arguments.path)
    }
    return number
  }

  private static func bytes(at path: String) throws -> [UInt8] {
    let bytes = try Files.read(path, limit: FirmwareFile.bytesMax + 1)
    guard bytes.count <= FirmwareFile.bytesMax else {
      throw FirmwareFileError("\(path) has more than \(FirmwareFile.bytesMax) bytes")
    }
    return bytes
  }

  private static func read(_ path: String) throws -> FirmwareFile {
    let bytes = try bytes(at: path)
    do { return try FirmwareFile(bytes) } catch { throw FirmwareFileError("\(path): \(error)") }
  }

  private static func write(_ file: FirmwareFile, to path: String) throws {
    guard (try? Files.read(path, limit: 1 << 16))?.firstRange(of: "-----BEGIN ".utf8) == nil else {
      throw FirmwareFileError("\(path) is a key, and is not overwritten; choose another --output")
    }
    try Files.replace(path, with: file.bytes, mode: 0o644, durable: false)
    try Output.write("\(path): \(file.format.rawValue) of \(file.version), \(file.bytes.count) bytes\n")
  }

  static func publicKey(at path: String) throws -> PublicKey {
    let text = try Files.text(path)
    do {
      let key =
        text.contains("PRIVATE KEY")
        ? try PrivateKey(pem: Secret(Array(text.utf8))).publicKey : try PublicKey(pem: text)
      _ = try key.firmwareKey()
      return key
    } catch {
      throw FirmwareFileError("\(path): \(error)")
    }
  }

  /// Problems with files are reported and exit with status 3.
  private static func refusing(_ body: () throws -> Void) throws -> Int32 {
    do { try body() } catch let error where error is FirmwareFileError || error is CryptoError || error is SystemError {
      Output.error("\(error)")
      return 3
    }
    return 0
  }
}
