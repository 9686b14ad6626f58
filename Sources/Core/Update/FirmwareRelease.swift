import Flash

/// MAJOR.MINOR.REVISION+BUILD, as in the header of an image.
public struct FirmwareVersion: Sendable, Hashable, Comparable {
  public var major: UInt8
  public var minor: UInt8
  public var revision: UInt16
  public var build: UInt32

  public init(_ major: UInt8, _ minor: UInt8, _ revision: UInt16, build: UInt32 = 0) {
    self.major = major
    self.minor = minor
    self.revision = revision
    self.build = build
  }

  /// From 8 bytes at `offset`.
  init(_ bytes: [UInt8], at offset: Int) {
    self.init(
      bytes[offset], bytes[offset + 1], UInt16(bytes.little(2, at: offset + 2)), build: bytes.little(4, at: offset + 4))
  }

  var bytes: [UInt8] {
    var bytes = [major, minor]
    bytes.append(little: UInt32(revision), 2)
    bytes.append(little: build)
    return bytes
  }

  /// Such as `1.2.3+4`; a build of 0 is left out.
  public var text: [UInt8] {
    func digits(_ number: UInt32) -> [UInt8] { (number < 10 ? [] : digits(number / 10)) + [48 + UInt8(number % 10)] }
    var text = digits(UInt32(major))
    text += [0x2E] + digits(UInt32(minor))
    text += [0x2E] + digits(UInt32(revision))
    if build != 0 { text += [0x2B] + digits(build) }
    return text
  }

  public static func < (left: Self, right: Self) -> Bool {
    (left.major, left.minor, left.revision, left.build) < (right.major, right.minor, right.revision, right.build)
  }
}

/// What identifies an image.
public struct FirmwareRelease: UpdateRelease {
  /// The SHA-256 of the bytes that are transferred, or another name for them.
  public typealias Source = [UInt8]

  /// SHA-256 of header, code and protected TLVs.
  public var digest: [UInt8]
  public var version: FirmwareVersion
  /// 0 if the image has none.
  public var securityCounter: UInt32

  public static var notConfirmed: RollbackReason { .notConfirmed }
  public static var rolledBackManually: RollbackReason { .manually }

  public static func problem(_ refusal: UpdateRefusal, running: UpdateSlot<Self>) -> FirmwareError {
    switch refusal {
    case .inProgress: .busy
    case .onTrial: .onTrial
    case .notOnTrial: .notOnTrial
    case .noPreviousVersion: .noPreviousImage
    }
  }

  public func problem(below floor: UInt32) -> FirmwareError? { securityCounter < floor ? .tooOld : nil }
}

/// The numbers are those in the boot record.
public enum RollbackReason: UInt8, Sendable {
  case notConfirmed = 1, manually, damaged, unhealthy, noContact, deadline

  public var text: StaticString {
    switch self {
    case .notConfirmed: "it was started but not confirmed"
    case .manually: "it was rolled back manually"
    case .damaged: "the bootloader found it damaged or not trusted"
    case .unhealthy: "it was not healthy by the deadline"
    case .noContact: "it did not reach the server by the deadline"
    case .deadline: "it was not confirmed by the deadline"
    }
  }
}

public enum FirmwareError: Error, Sendable, Equatable {
  case flash
  case notAnImage, malformed, unsupported, tooLarge, wrongDigest
  case notTrusted, noKeys, tooOld, wrongBoard
  case wrongBase, malformedDelta
  case wrongLength, corruptTransfer
  case busy, onTrial, notOnTrial, noPreviousImage, nothingReady, notReceiving

  public var reason: StaticString {
    switch self {
    case .flash: "the flash failed"
    case .notAnImage: "not firmware; accepted: an MCUboot image, an .akfw bundle or a delta"
    case .malformed: "the image is truncated, or its header or TLVs are malformed"
    case .unsupported:
      "unsupported kind of image; accepted: SHA-256, no flags, no dependencies, bundle or delta format 1"
    case .tooLarge: "the image does not fit into the slot"
    case .wrongDigest: "the image does not match its SHA-256"
    case .notTrusted: "the image is not signed with a trusted Ed25519 key"
    case .noKeys: "the device has no key that may sign firmware"
    case .tooOld: "the security counter of the image is below that of the device"
    case .wrongBoard: "the image is not for this board; `aether firmware inspect` shows which one it names"
    case .wrongBase: "the delta was made from another image"
    case .malformedDelta: "the delta is malformed"
    case .wrongLength: "the transfer does not have the announced size"
    case .corruptTransfer: "the transfer does not match its SHA-256"
    case .busy: "another update is in progress"
    case .onTrial: "the running image is on trial: confirm it, or roll it back"
    case .notOnTrial: "the running image is not on trial"
    case .noPreviousImage: "there is no previous image"
    case .nothingReady: "no new image has been transferred"
    case .notReceiving: "no transfer has begun"
    }
  }
}
