import Bytes
import DataItems

/// What one side can do. A session has the abilities that both name.
public struct DeviceCapabilities: OptionSet, Sendable {
  public var rawValue: UInt32

  public init(rawValue: UInt32) { self.rawValue = rawValue }

  public static var automata: Self { Self(rawValue: 1) }
  public static var apps: Self { Self(rawValue: 2) }
  public static var firmware: Self { Self(rawValue: 4) }
  public static var files: Self { Self(rawValue: 8) }
  public static var shell: Self { Self(rawValue: 16) }
  public static var all: Self { Self(rawValue: 31) }
}

/// What one side wants of its sessions. Times are milliseconds.
public struct SessionSettings: Sendable {
  /// A device lists them by preference; the server takes the first that it lists too.
  public var forms: [MessageForm] = MessageForm.allCases
  public var capabilities = DeviceCapabilities.all
  /// The largest frame, from 128 to 16384 bytes. The smaller wish holds.
  public var frameSize = 1200
  /// Frames that may be unacknowledged in each direction, from 1 to 32. The smaller wish holds.
  public var window = 8
  /// The silence after which a device asks for a sign of life; after three times that, the link is lost. The server's
  /// value holds.
  public var keepAlive: UInt32 = 10000
  /// With this many bytes unacknowledged, no further message is taken.
  public var queueLimit = 65536
  /// How long a server keeps the messages of a device that is away.
  public var resumeTime: UInt32 = 300_000

  public init() {}

  /// The body of `open`.
  func offer(introduction: DataItem) -> [UInt8] {
    var writer = ByteWriter()
    writer.put(capabilities.rawValue)
    writer.put(UInt16(clamping: frameSize))
    writer.put(UInt8(clamping: window))
    writer.put(UInt8(clamping: forms.count))
    for form in forms { writer.put(form.rawValue) }
    return writer.bytes + CBOR.encode(introduction)
  }

  /// - Returns: `nil` if the offer is malformed, or has no form in common with these settings.
  func terms(for offer: [UInt8]) -> (SessionTerms, introduction: DataItem)? {
    var reader = SteadyReader(offer)
    let (theirs, size, frames) = (DeviceCapabilities(rawValue: reader.u32()), Int(reader.u16()), Int(reader.u8()))
    let offered = reader.take(Int(reader.u8())).compactMap { MessageForm(rawValue: $0) }
    guard let form = offered.first(where: { forms.contains($0) }), offer.count <= 1024,
      let introduction = try? CBOR.decode(Array(offer[reader.offset...]), limits: ItemLimits(items: 64))
    else { return nil }
    let terms = SessionTerms(
      form: form, capabilities: capabilities.intersection(theirs), frameSize: max(128, min(size, frameSize, 16384)),
      window: max(1, min(frames, window, 32)), keepAlive: max(100, keepAlive))
    return (terms, introduction)
  }
}

/// What the two sides of a session have agreed on.
public struct SessionTerms: Sendable, Equatable {
  public let form: MessageForm
  public let capabilities: DeviceCapabilities
  public let frameSize: Int
  public let window: Int
  public let keepAlive: UInt32

  func write(to writer: inout ByteWriter) {
    writer.put(capabilities.rawValue)
    writer.put(UInt16(frameSize))
    writer.put(UInt8(window))
    writer.put(form.rawValue)
    writer.put(keepAlive)
  }

  static func read(from reader: inout SteadyReader) -> SessionTerms? {
    let (capabilities, size, window) = (DeviceCapabilities(rawValue: reader.u32()), Int(reader.u16()), Int(reader.u8()))
    let (form, keepAlive) = (MessageForm(rawValue: reader.u8()), reader.u32())
    guard let form, (128...16384).contains(size), (1...32).contains(window), keepAlive >= 100 else { return nil }
    return SessionTerms(form: form, capabilities: capabilities, frameSize: size, window: window, keepAlive: keepAlive)
  }
}

public enum SessionEnd: Sendable, Equatable {
  /// Nothing was heard for three keep-alive times.
  case silence
  /// The other side ended the session.
  case ended
  /// The other side broke the rules of the protocol.
  case violation
  /// Another session takes its place.
  case replaced
}
