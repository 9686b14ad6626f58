import JSON

/// Why the bytes of an app are refused. Offsets are from the start of the given bytes.
public enum AppFormatError: Error, Sendable, Equatable {
  /// Neither a WebAssembly module nor any other accepted format.
  case notAModule
  /// An ahead-of-time image of another runtime (magic `\0aot`), which cannot be run here.
  case aheadOfTimeImage
  case moduleVersion(UInt32)
  /// The bytes end too early.
  case truncated(offset: Int)
  /// A LEB128 number is longer than its type allows.
  case invalidNumber(offset: Int)
  /// A name is not UTF-8.
  case invalidText(offset: Int)
  /// A type or kind that is unknown or not supported.
  case invalidKind(UInt8, offset: Int)
  /// The section's size does not match its contents.
  case sectionSize(offset: Int)
  /// An index is out of range.
  case invalidIndex(UInt32, offset: Int)
  /// The manifest is not JSON, or not an object.
  case manifestSyntax(JSONError.Reason, offset: Int)
  /// A field of the manifest has an invalid value; the path is for example `network_policy.allowed_ports[2]`.
  case manifestField(String, wanted: String)
  /// An invalid line of a manifest in the older TOML format; lines count from 1.
  case manifestLine(Int, String)
  case manifestTooLarge(bytes: Int, bytesMax: Int)
  /// The app was built for another ABI, or for a newer host.
  case incompatible(wanted: String, offered: String)
  /// The gzip header or data are damaged.
  case compression(String, offset: Int)
  /// The archive in a package is damaged, or has names that are not allowed.
  case archive(String, offset: Int)
  case missingMember(String)
  case tooLarge(bytes: Int, bytesMax: Int)
  /// A vendor capability that cannot be registered.
  case vendorCapability(String, VendorProblem)

  public enum VendorProblem: Sendable, Equatable {
    case malformed, clashesWithCore, exists, noBitLeft
  }
}

extension AppFormatError {
  /// AkiraOS's error number, negative.
  public var errno: Int32 {
    switch self {
    case .manifestTooLarge, .tooLarge: -27
    case .incompatible, .aheadOfTimeImage: -95
    case .missingMember: -2
    case .vendorCapability(_, .exists): -17
    case .vendorCapability(_, .noBitLeft): -12
    default: -22
    }
  }
}

extension AppFormatError {
  /// Whether the module itself is malformed.
  public var concernsModule: Bool {
    switch self {
    case .moduleVersion, .truncated, .invalidNumber, .invalidText, .invalidKind, .sectionSize, .invalidIndex: true
    default: false
    }
  }
}

extension AppFormatError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .notAModule: "not a WebAssembly module"
    case .aheadOfTimeImage: "an ahead-of-time image of another runtime; use the .wasm file instead"
    case .moduleVersion(let version): "WebAssembly version \(version); expected 1"
    case .truncated(let offset): "the data ends early at offset \(offset)"
    case .invalidNumber(let offset): "the number at offset \(offset) is too long for its type"
    case .invalidText(let offset): "the name at offset \(offset) is not valid UTF-8"
    case .invalidKind(let kind, let offset): "unknown kind \(kind) at offset \(offset)"
    case .sectionSize(let offset): "the size of the section at offset \(offset) does not match its contents"
    case .invalidIndex(let index, let offset): "index \(index) at offset \(offset) is out of range"
    case .manifestSyntax(let reason, let offset):
      "manifest: \(JSONError(reason: reason, offset: offset).description)"
    case .manifestField(let path, let wanted): "manifest: \(path): expected \(wanted)"
    case .manifestLine(let line, let reason): "manifest: line \(line): \(reason)"
    case .manifestTooLarge(let bytes, let most): "the manifest has \(bytes) bytes; the limit is \(most)"
    case .incompatible(let wanted, let offered): "the app needs \(wanted), but this host has \(offered)"
    case .compression(let reason, let offset): "gzip: \(reason) at offset \(offset)"
    case .archive(let reason, let offset): "package: \(reason) at offset \(offset)"
    case .missingMember(let name): "the package has no \(name)"
    case .tooLarge(let bytes, let most): "\(bytes) bytes; the limit is \(most)"
    case .vendorCapability(let name, let problem):
      switch problem {
      case .malformed: "capability \"\(name)\": expected 1 to 63 characters with a dot and without *"
      case .clashesWithCore: "capability \"\(name)\" is a core capability"
      case .exists: "capability \"\(name)\" is already registered"
      case .noBitLeft: "capability \"\(name)\": all 16 vendor bits are in use"
      }
    }
  }
}
