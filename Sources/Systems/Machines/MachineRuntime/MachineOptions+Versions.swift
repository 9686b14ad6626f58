import Glibc
import HostPrograms
import Hypervisors
import Synchronization
import System

/// The version of the installed hypervisor, which may change while the daemon runs.
extension MachineOptions {
  /// By the file of the program.
  private static let versions = Mutex<[String: ProgramVersion]>([:])

  private static let processor: String = {
    let lines = ((try? Files.read("/proc/cpuinfo", limit: 8192)) ?? []).split(separator: 10)
    let line = lines.first { $0.starts(with: "model name".utf8) } ?? []
    return String(decoding: line.drop { $0 != UInt8(ascii: ":") }.dropFirst(2), as: UTF8.self)
  }()

  /// `nil` if the program does not tell.
  static func version(of driver: any Hypervisor) -> ProgramVersion? {
    guard let path = driver.path, let program = HostProgram.named(driver.program) else { return nil }
    let status = SparseFile.status(path)
    let file = "\(path) \(status.st_ino) \(status.st_mtim.tv_sec)"
    if let known = versions.withLock({ $0[file] }) { return known }
    let version = program.version(at: path)
    versions.withLock { $0[file] = version }
    return version
  }

  /// Why the installed version of the hypervisor is refused.
  public static func versionProblem(of name: String) -> String? {
    guard let driver = try? hypervisor(name), let version = version(of: driver),
      let program = HostProgram.named(driver.program), !program.accepts(version)
    else { return nil }
    return "\(driver.program) has version \(version), which cannot run machines; accepted: \(program.acceptedVersions)"
  }

  /// All that decides whether saved memory can be loaded.
  func platform(of driver: any Hypervisor) -> String {
    let version = Self.version(of: driver).map { " \($0)" } ?? ""
    return driver.name + version + (usesKVM ? " with KVM on \(Self.processor)" : "")
  }
}
