import CDevices
import DeviceHID
import Glibc
import Net

/// A keyboard, mouse and gamepad that are plugged into this computer, through the kernel's uhid.
final class LinuxHID: HIDTransport {
  /// The kernel drops reports while it sets the device up, and programs need time to open it.
  private static let settlingTime = Duration.seconds(1)
  /// The kernel takes reports at any rate, but drops events that a program does not read in time.
  private static let reportInterval = Duration.milliseconds(2)

  private var watch: DescriptorWatch?
  private var startedAt: MonotonicInstant?
  private var sentAt = MonotonicInstant(nanoseconds: 0)
  private var output: [UInt8]?

  /// Creates the device. If that fails, ``problem`` says so.
  init(path: String, loop: EventLoop) {
    guard let descriptor = Self.openDescriptor(path) else { return }
    let reportDescriptor = HIDReport.descriptor
    if cdevices_uhid_create(descriptor, "Aether", reportDescriptor, reportDescriptor.count) == 0 {
      watch = try? loop.register(descriptor, .readable) { [self] _ in readEvent(descriptor) }
    }
    if watch == nil { Glibc.close(descriptor) }
  }

  /// Throws unless the file is the kernel's uhid.
  static func check(_ path: String) throws {
    guard let descriptor = openDescriptor(path) else {
      throw AgentError(.invalid, "\(path) is not a uhid device that this account can use; accepted: /dev/uhid")
    }
    Glibc.close(descriptor)
  }

  private static func openDescriptor(_ path: String) -> Int32? {
    let descriptor = open(path, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    if cdevices_uhid_check(descriptor) == 0 { return descriptor }
    Glibc.close(descriptor)
    return nil
  }

  /// Unplugs the device, which also releases its keys.
  func close() {
    guard let watch = watch.take() else { return }
    watch.cancel()
    Glibc.close(watch.descriptor)
    startedAt = nil
  }

  private func readEvent(_ descriptor: Int32) {
    var bytes = [UInt8](repeating: 0, count: 64)
    var count = bytes.count
    switch Int(cdevices_uhid_next_event(descriptor, &bytes, &count)) {
    case cdevices_uhid_started: startedAt = .now
    case cdevices_uhid_stopped: startedAt = nil
    case cdevices_uhid_output: output = Array(bytes[..<count])
    case cdevices_uhid_other, Int(-EAGAIN), Int(-EINTR): break
    default: close()
    }
  }

  var problem: StaticString? { watch == nil ? "the uhid device cannot be opened" : nil }
  func setEnabled(_ isEnabled: Bool) {}
  func takeOutput() -> [UInt8]? { output.take() }

  func isReceived(_ report: HIDReport) -> Bool {
    guard let startedAt else { return false }
    return MonotonicInstant.now - startedAt >= Self.settlingTime
  }

  func send(_ report: [UInt8]) -> Bool {
    guard let watch, MonotonicInstant.now - sentAt >= Self.reportInterval else { return false }
    sentAt = .now
    return cdevices_uhid_send(watch.descriptor, report, report.count) == 0
  }
}
