import DeviceHID
import Port

/// The HID interface of the board's USB port. It exists from the start, because adding it later would disconnect the
/// serial port.
///
/// Sendable because there is one thread, and interrupt handlers do not use objects.
final class USBHID: HIDTransport, @unchecked Sendable {
  static let shared = USBHID()

  /// The last input report with each ID, and the last output report. The host can ask for them at any time.
  private var inputs = HIDReport.allCases.map { $0.released }
  private var leds: [UInt8] = [HIDReport.keyboard.rawValue, 0]
  private var hasNewOutput = false

  private init() {
    let descriptor = HIDReport.descriptor
    let kept = UnsafeMutablePointer<UInt8>.allocate(capacity: descriptor.count)
    kept.initialize(from: descriptor, count: descriptor.count)
    let interface = port_hid_interface(
      descriptor: kept, descriptor_size: descriptor.count,
      get_report: { id, isOutput, bytes, capacity in
        let report = USBHID.shared.report(id, isOutput: isOutput).dropFirst().prefix(capacity)
        for (index, byte) in report.enumerated() { bytes?[index] = byte }
        return report.count
      },
      set_report: { id, bytes, count in
        guard id == HIDReport.keyboard.rawValue, count == 1, let bytes else { return }
        USBHID.shared.leds[1] = bytes[0]
        USBHID.shared.hasNewOutput = true
      })
    port_hid_start(interface)
  }

  private func report(_ id: UInt8, isOutput: Bool) -> [UInt8] {
    (isOutput ? [leds] : inputs).first { $0[0] == id } ?? []
  }

  var problem: StaticString? { nil }
  func setEnabled(_ isEnabled: Bool) {}
  func isReceived(_ report: HIDReport) -> Bool { port_hid_is_connected() }

  func send(_ report: [UInt8]) -> Bool {
    guard port_hid_send(report, report.count) else { return false }
    inputs[Int(report[0]) - 1] = report
    return true
  }

  func takeOutput() -> [UInt8]? {
    defer { hasNewOutput = false }
    return hasNewOutput ? leds : nil
  }
}
