/// A value that a peer can read, write or subscribe to.
public final class GATTCharacteristic {
  public struct Properties: OptionSet, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    public static var read: Self { Self(rawValue: 0x02) }
    public static var writeWithoutResponse: Self { Self(rawValue: 0x04) }
    public static var write: Self { Self(rawValue: 0x08) }
    public static var notify: Self { Self(rawValue: 0x10) }
    public static var indicate: Self { Self(rawValue: 0x20) }
    public static var all: Self { Self(rawValue: 0x3E) }
  }

  /// The longest value of an attribute (Bluetooth Core, volume 3, part F, 3.2.9).
  public static var valueBytesMax: Int { 512 }

  public let uuid: BluetoothUUID
  public let properties: Properties
  /// The longest value that a peer may write.
  public let sizeMax: Int
  /// What a peer reads. A write does not change it, unless ``onWrite`` does.
  public var value: [UInt8]
  /// Read-only descriptors.
  public var descriptors: [(uuid: BluetoothUUID, value: [UInt8])] = []
  /// Takes what the peer has written. It returns `false` if it has no room, and the peer then gets an error.
  public var onWrite: ([UInt8]) -> Bool = { _ in true }
  /// The handle of the value, or 0 while the service is not offered.
  var handle = 0
  /// A copy of ``GATTService/needsBond``.
  var needsBond = false

  public init(_ uuid: BluetoothUUID, _ properties: Properties, value: [UInt8] = [], sizeMax: Int = valueBytesMax) {
    self.uuid = uuid
    self.properties = properties
    self.value = value
    self.sizeMax = sizeMax
  }

  /// Identifies this characteristic at its present handle, so that a stored subscription is not applied to another one.
  var identity: UInt32 {
    // This is the FNV-1a hash.
    (wire(handle) + uuid.bytes).reduce(0x811C_9DC5) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
  }
}

/// A primary service.
public final class GATTService {
  public let uuid: BluetoothUUID
  /// Whether only a bonded peer can use the characteristics, over an encrypted connection. Any peer can list them.
  public let needsBond: Bool
  /// They must not change while the service is offered.
  public var characteristics: [GATTCharacteristic]

  public init(_ uuid: BluetoothUUID, needsBond: Bool, _ characteristics: [GATTCharacteristic] = []) {
    self.uuid = uuid
    self.needsBond = needsBond
    self.characteristics = characteristics
  }
}

/// One row of the table that a peer sees (Bluetooth Core, volume 3, part G, 3).
struct Attribute {
  enum Content {
    case constant([UInt8])
    case value(GATTCharacteristic)
    /// The Client Characteristic Configuration descriptor.
    case subscription(GATTCharacteristic)
  }

  static var primaryService: BluetoothUUID { BluetoothUUID(0x2800) }
  static var secondaryService: BluetoothUUID { BluetoothUUID(0x2801) }

  var handle: Int
  var type: BluetoothUUID
  var content: Content
  var service: GATTService
}

/// The attributes of all services. A service keeps its handles while others come and go.
final class AttributeTable {
  /// Each service starts at the lowest free multiple of this number, plus 1.
  private static var handlesPerService: Int { 128 }

  /// Sorted by handle.
  private(set) var attributes: [Attribute] = []

  /// Adds a service, and returns its handles.
  @discardableResult func add(_ service: GATTService) -> ClosedRange<Int> {
    var first = 1
    while attribute(at: first) != nil { first += Self.handlesPerService }
    var added: [Attribute] = []
    func append(_ type: BluetoothUUID, _ content: Attribute.Content) {
      added.append(Attribute(handle: first + added.count, type: type, content: content, service: service))
    }
    append(Attribute.primaryService, .constant(service.uuid.bytes))
    for characteristic in service.characteristics {
      characteristic.needsBond = service.needsBond
      characteristic.handle = first + added.count + 1
      let declaration = joined(
        [characteristic.properties.rawValue], wire(characteristic.handle), characteristic.uuid.bytes)
      append(BluetoothUUID(0x2803), .constant(declaration))
      append(characteristic.uuid, .value(characteristic))
      if !characteristic.properties.isDisjoint(with: [.notify, .indicate]) {
        append(BluetoothUUID(0x2902), .subscription(characteristic))
      }
      for descriptor in characteristic.descriptors { append(descriptor.uuid, .constant(descriptor.value)) }
    }
    precondition(added.count <= Self.handlesPerService)
    attributes.insert(contentsOf: added, at: attributes.firstIndex { $0.handle > first } ?? attributes.count)
    return first...(first + added.count - 1)
  }

  /// Removes a service, and returns the handles that it had.
  func remove(_ service: GATTService) -> ClosedRange<Int>? {
    guard let first = attributes.first(where: { $0.service === service })?.handle else { return nil }
    let last = lastHandle(of: service)
    attributes.removeAll { $0.service === service }
    for characteristic in service.characteristics { characteristic.handle = 0 }
    return first...last
  }

  func removeAll() { attributes = [] }
  func attribute(at handle: Int) -> Attribute? { attributes.first { $0.handle == handle } }
  func lastHandle(of service: GATTService) -> Int { attributes.last { $0.service === service }?.handle ?? 0 }
}
