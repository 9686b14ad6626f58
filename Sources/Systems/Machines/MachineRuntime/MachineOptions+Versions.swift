import Glibc
import HostPrograms
import Hypervisors
import Synchronization
import System

/// Finds the version of the installed hypervisor, which may change while the daemon runs.
extension MachineOptions {
  /// The cached versions, keyed by the executable's path, inode and modification time.
  private static let versions = Mutex<[String: ProgramVersion]>([:])

  /// The model name of the host's processor.
  private static let processor: String = {
    let lines = ((try? Files.read("/proc/cpuinfo", limit: 8192)) ?? []).split(separator: UInt8(ascii: "\n"))
    let line = lines.first { $0.starts(with: "model name".utf8) } ?? []
    return String(decoding: line.drop { $0 != UInt8(ascii: ":") }.dropFirst(2), as: UTF8.self)
  }()

  /// Returns the hypervisor's version, or `nil` if it is not installed or does not report one.
  static func version(of driver: any Hypervisor) -> ProgramVersion? {
    guard let path = driver.path, let program = HostProgram.named(driver.program) else { return nil }
    let status = SparseFile.status(path)
    let file = "\(path) \(status.st_ino) \(status.st_mtim.tv_sec)"
    if let cached = versions.withLock({ $0[file] }) { return cached }
    let version = program.version(at: path)
    versions.withLock { $0[file] = version }
    return version
  }

  /// Returns why the installed version of a hypervisor is not supported, or `nil` if there is no known problem.
  public static func versionProblem(of name: String) -> String? {
    guard let driver = try? hypervisor(name), let version = version(of: driver),
      let program = HostProgram.named(driver.program), !program.accepts(version)
    else { return nil }
    return "\(driver.program) has version \(version), which cannot run machines; accepted: \(program.acceptedVersions)"
  }

  /// Describes everything that decides whether saved memory can be loaded: the hypervisor, its version and, with KVM,
  /// the processor.
  func platform(of driver: any Hypervisor) -> String {
    let version = Self.version(of: driver).map { " \($0)" } ?? ""
    return driver.name + version + (usesKVM ? " with KVM on \(Self.processor)" : "")
  }
}
