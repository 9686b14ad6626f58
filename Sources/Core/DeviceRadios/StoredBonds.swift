import Bluetooth
import DeviceRuntime

/// The bonds of a device. They are among its secrets, which no command reads.
final class StoredBonds: BondStore {
  static var countMax: Int { 8 }

  private let device: Device
  private var slots: [Bond?]

  init(_ device: Device) {
    self.device = device
    slots = (0..<Self.countMax).map { slot in device.kept(Self.name(of: slot)).flatMap { Bond(bytes: $0) } }
  }

  var bonds: [Bond] { slots.compactMap { $0 } }

  func save(_ bond: Bond) -> Bool {
    guard let slot = slot(of: bond.address) ?? slots.firstIndex(where: { $0 == nil }) else { return false }
    return write(bond, to: slot)
  }

  /// Returns whether the bond is gone from flash.
  func delete(_ address: BluetoothAddress) -> Bool { slot(of: address).map { write(nil, to: $0) } ?? true }

  private static func name(of slot: Int) -> [UInt8] { .text("sys.bond.%", .digits(slot)) }
  private func slot(of address: BluetoothAddress) -> Int? { slots.firstIndex { $0?.address == address } }

  private func write(_ bond: Bond?, to slot: Int) -> Bool {
    guard device.keep(Self.name(of: slot), bond?.bytes) else { return false }
    slots[slot] = bond
    return true
  }
}
