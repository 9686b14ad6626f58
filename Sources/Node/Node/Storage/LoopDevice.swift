import Glibc
import System

/// An open loop device (loop(4)), which the kernel clears when it is neither open nor mounted.
///
/// Two devices for one image would be two file systems that overwrite each other. So a device holds a lock on its image
/// for as long as it exists, also beyond the end of the daemon.
struct LoopDevice: ~Copyable {
  static let control = "/dev/loop-control"

  /// Requests of <linux/loop.h>.
  private enum Request {
    static let setCapacity: UInt = 0x4C07
    static let configure: UInt = 0x4C0A
    static let getFree: UInt = 0x4C82
  }

  let path: String
  private let descriptor: FileDescriptor

  /// The device that the image has, or a new one.
  init(image: String) throws(SystemError) {
    if let path = Self.device(of: image), let opened = try? FileDescriptor.open(path, O_RDWR).release() {
      let descriptor = FileDescriptor(owning: opened)
      // It may have been cleared, and given to another image, before it was open.
      if Self.device(of: image) == path {
        self = LoopDevice(path: path, descriptor: descriptor)
        return
      }
    }
    self = try Self.attach(try Self.lock(image))
  }

  private init(path: String, descriptor: consuming FileDescriptor) {
    self.path = path
    self.descriptor = descriptor
  }

  private static func device(of image: String) -> String? {
    let real = Files.resolved(image)
    let names = ((try? Files.names(in: "/sys/block")) ?? []).filter { $0.hasPrefix("loop") }
    return names.first { (try? Files.text("/sys/block/\($0)/loop/backing_file")) == real }.map { "/dev/" + $0 }
  }

  /// Opens an image that no device has. The kernel clears a device a moment after its unmount.
  static func lock(_ image: String) throws(SystemError) -> FileDescriptor {
    let file = try FileDescriptor.open(image, O_RDWR)
    for _ in 0..<500 {
      if flock(file.raw, LOCK_EX | LOCK_NB) == 0 { return file }
      usleep(10_000)
    }
    throw SystemError("lock", image, errno: EBUSY)
  }

  private static func attach(_ image: borrowing FileDescriptor) throws(SystemError) -> LoopDevice {
    let control = try FileDescriptor.open(control, O_RDWR)
    // struct loop_config: fd, block_size, and at byte 60 info.lo_flags: LO_FLAGS_AUTOCLEAR and LO_FLAGS_DIRECT_IO, without
    // which everything would be cached twice. The kernel drops the latter where the file system lacks it.
    var configuration = [UInt32](repeating: 0, count: 76)
    (configuration[0], configuration[1], configuration[15]) = (UInt32(image.raw), 4096, 4 | 16)
    for _ in 0..<1000 {
      let number = ioctl(control.raw, Request.getFree)
      guard number >= 0 else { throw SystemError("find a free loop device", errno: errno) }
      let path = "/dev/loop\(number)"
      let device = try FileDescriptor.open(path, O_RDWR)
      if ioctl(device.raw, Request.configure, &configuration) == 0 { return LoopDevice(path: path, descriptor: device) }
      // Another program may have taken it.
      guard errno == EBUSY else { throw SystemError("configure", path, errno: errno) }
    }
    throw SystemError("find a free loop device", errno: EBUSY)
  }

  func takeSizeOfImage() throws(SystemError) {
    guard ioctl(descriptor.raw, Request.setCapacity) == 0 else { throw SystemError("resize", path, errno: errno) }
  }
}
