import CMachines
import Glibc
import Hypervisors
import Linux
import System

/// How a node runs its machines.
public struct MachineOptions: Sendable {
  public enum Accelerator: String, Sendable, CaseIterable { case auto, kvm, emulation }

  /// The folder that `make guest-image` writes; `nil`: the one that came with the daemon.
  public var guest: String?
  public var driver = "qemu"
  public var accelerator = Accelerator.auto
  /// Clones that wait for each snapshot in use.
  public var spares = 1

  public init() {}

  /// It includes installing the hypervisor.
  public static let guestBuild = PendingBuild("guest")

  /// What machines wait for; `nil`: the guest image is not being built.
  public static var guestProgress: String? { guestBuild.progress.map { "building the guest image: \($0)" } }

  public func guestFolder() throws -> String {
    if let progress = Self.guestProgress { throw MachineError(progress) }
    let folder = Files.programFolder
    // The last two for a daemon that has updated itself, and runs from its state.
    let places =
      guest.map { [$0] } ?? [
        "\(folder)/guest", "\(folder)/../lib/aether/guest", "/usr/local/lib/aether/guest", "/usr/lib/aether/guest",
      ]
    guard let found = places.first(where: { Files.exists($0 + "/id") }) else {
      throw MachineError("there is no guest image in \(places[0]); make guest-image builds one")
    }
    return Files.resolved(found)
  }

  /// A virtual node may have /dev/kvm without the processor's support, and hang when that is used.
  public static let hasKVM =
    access("/dev/kvm", R_OK | W_OK) == 0
    && ((try? Files.read("/proc/cpuinfo", limit: 8192)) ?? []).split { $0 <= 32 }.contains {
      $0.elementsEqual("vmx".utf8) || $0.elementsEqual("svm".utf8)
    }

  public var usesKVM: Bool { accelerator != .emulation && Self.hasKVM }

  static func hypervisor(_ name: String) throws -> any Hypervisor {
    guard let found = hypervisors.first(where: { $0.name == name }) else {
      throw MachineError("there is no driver \(name)")
    }
    return found
  }

  /// - Throws: what the node lacks to run machines with that driver.
  public func check(driver name: String) throws {
    let driver = try Self.hypervisor(name)
    if let progress = Self.guestProgress { throw MachineError(progress) }
    guard geteuid() == 0 else { throw MachineError("machines need a daemon that runs as root") }
    guard driver.path != nil else {
      throw MachineError(
        "the program \(driver.program) is not installed" + (name == "qemu" ? " (package qemu-system-x86)" : ""))
    }
    if let problem = Self.versionProblem(of: name) { throw MachineError(problem) }
    guard Disks.formatter != nil else { throw MachineError("the program mke2fs is not installed (package e2fsprogs)") }
    guard usesKVM || (accelerator != .kvm && driver.features.contains(.emulation)) else {
      throw MachineError(
        "KVM is not available; only the driver qemu with machines.accelerator auto or emulation runs without it")
    }
  }

  /// The programs that machines need and the node lacks, with their Debian packages.
  public var missingPrograms: [(name: String, package: String)] {
    let hypervisor = try? Self.hypervisor(driver)
    let programs = [
      (hypervisor?.path != nil, hypervisor?.program ?? driver, driver == "qemu" ? "qemu-system-x86" : driver),
      (Disks.formatter != nil, "mke2fs", "e2fsprogs"),
      (Jail.fileServers.contains(where: Files.exists) || driver != "qemu", "virtiofsd", "virtiofsd"),
    ]
    return programs.filter { !$0.0 }.map { ($0.1, $0.2) }
  }

  /// An emulated guest reads the node's time stamp counter, and cannot measure its rate on a busy node.
  static let cyclesPerMillisecond: UInt64 = {
    // The reading that was interrupted least.
    func sample() -> (span: UInt64, cycles: UInt64, time: Int64) {
      (0..<8).map { _ in
        let (cycles, time) = (cmachines_cycles(), SystemClock.monotonic)
        return (cmachines_cycles() &- cycles, cycles, time)
      }.min(by: <) ?? (0, 0, 0)
    }
    let start = sample()
    usleep(10_000)
    let end = sample()
    return UInt64(Double(end.cycles &- start.cycles) * 1e6 / Double(end.time - start.time))
  }()
}
