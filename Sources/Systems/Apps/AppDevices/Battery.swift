import System
import Synchronization

/// The node's battery.
public final class Battery: Sendable {
  public enum Source: Sendable, Equatable {
    case none
    /// Power supplies of the kernel below a folder such as `/sys/class/power_supply`; uses the first battery.
    case files(root: String)
    /// Set by the host.
    case simulated(Status)
  }

  public struct Status: Sendable, Equatable {
    public var percent: UInt8
    public var isCharging: Bool
    public var isLow: Bool
    public var millivolts: Int32
    /// Positive while charging.
    public var milliamperes: Int32

    public init(percent: UInt8, isCharging: Bool, isLow: Bool, millivolts: Int32, milliamperes: Int32) {
      self.percent = percent
      self.isCharging = isCharging
      self.isLow = isLow
      self.millivolts = millivolts
      self.milliamperes = milliamperes
    }

    /// The 12 bytes that guests read.
    public var bytes: [UInt8] {
      [percent, (isCharging ? 1 : 0) | (isLow ? 2 : 0), 0, 0]
        + [millivolts, milliamperes].flatMap { number in
          [0, 8, 16, 24].map { UInt8(truncatingIfNeeded: number >> Int32($0)) }
        }
    }
  }

  /// At or below this level a battery counts as low if it does not report it itself.
  public static let lowPercent: UInt8 = 15

  private let source: Mutex<Source>

  public init(_ source: Source) { self.source = Mutex(source) }

  /// - Throws: ENODEV if there is no battery.
  public func status() throws(DeviceError) -> Status {
    switch source.withLock({ $0 }) {
    case .none: throw .noDevice
    case .simulated(let status): return status
    case .files(let root):
      for name in ((try? Files.names(in: root)) ?? []).sorted() {
        if let status = Self.read("\(root)/\(name)") { return status }
      }
      throw .noDevice
    }
  }

  /// Sets a simulated battery; `nil`: none.
  public func set(_ status: Status?) { source.withLock { $0 = status.map { .simulated($0) } ?? .none } }

  private static func read(_ folder: String) -> Status? {
    // Batteries of mice and keyboards have the scope "Device".
    guard (try? Files.text("\(folder)/type")) == "Battery", (try? Files.text("\(folder)/scope")) != "Device",
      let capacity = IIO.number("\(folder)/capacity")
    else { return nil }
    let percent = UInt8(min(max(capacity, 0), 100))
    let state = try? Files.text("\(folder)/status")
    let level = try? Files.text("\(folder)/capacity_level")
    // Drivers disagree on the sign; the status gives the direction.
    let microamperes = abs(IIO.number("\(folder)/current_now") ?? 0)
    return Status(
      percent: percent, isCharging: state == "Charging",
      isLow: level == "Low" || level == "Critical" || percent <= lowPercent,
      millivolts: thousandths(IIO.number("\(folder)/voltage_now") ?? 0),
      milliamperes: thousandths(state == "Discharging" ? -microamperes : microamperes))
  }

  private static func thousandths(_ number: Double) -> Int32 { Int32(min(max(number / 1000, -2e9), 2e9).rounded()) }
}
