import Records
import Packages
import System
import Crypto
import Glibc
import HostPackages
import Linux
import Update

/// The first step of the daemon's program: replaces it by the release that is selected in the record.
public struct HostBoot: Sendable {
  /// Set for a release that was started this way, so that it does not start another one.
  public static let variable = "AETHER_HOST_RELEASE"

  private let releases: HostReleases
  private let installed: HostVersion
  /// Prints a message for people.
  private let say: @Sendable (String) -> Void

  /// - Parameters:
  ///   - root: the directory of ``HostUpdate``.
  ///   - installed: version of this program.
  public init(
    root: String, installed: HostVersion, faults: FaultPoint? = nil, say: @escaping @Sendable (String) -> Void
  ) {
    releases = HostReleases(root: root, faults: faults)
    self.installed = installed
    self.say = say
  }

  /// Runs the selected release with the same arguments. Returns if that is this program.
  ///
  /// - Parameter arguments: all arguments, starting with the program's name.
  /// - Returns: the slot and the version of this program.
  public func enter(_ arguments: [String]) -> (slot: HostSlot, version: HostVersion) {
    let marker = getenv(Self.variable).map { String(cString: $0) }
    unsetenv(Self.variable)
    if let own = own(marker) { return (.release(own), own.version) }
    if let marker { say("\(Self.variable)=\(marker) does not match this program") }
    guard Files.exists(releases.root) else { return (.installed, installed) }
    var record: HostRecord
    do throws(SystemError) {
      let (found, damage) = try releases.record()
      if let damage { say("the record of updates cannot be used: \(damage); it was renamed") }
      record = found
    } catch {
      say("the record of updates cannot be read: \(error); starting the installed version")
      return (.installed, installed)
    }
    let before = record
    var slot = record.nextStart(installed: installed)
    if let failed = before.trial?.release, record.trial == nil {
      say("\(failed) was not confirmed; starting \(slot)")
    }
    while case .release(let release) = slot {
      // The start is counted before it happens. If the count cannot be stored, the release is not started: its trial
      // could never end.
      if let reason = keep(record, before) {
        say("the record of updates cannot be written: \(reason)")
        if record.trial?.release == release {
          record.trial = nil
          slot = record.current
          continue
        }
      }
      let reason = start(release, arguments)
      slot = record.nextStart(insteadOf: release, reason)
      say("\(release) cannot be started: \(reason); starting \(slot)")
    }
    if let reason = keep(record, before) { say("the record of updates cannot be written: \(reason)") }
    return (.installed, installed)
  }

  /// The release that this executable belongs to, if it was started as one.
  private func own(_ marker: String?) -> HostRelease? {
    guard let marker, let executable = Files.runningExecutable(),
      let manifest = try? Files.read("\(releases.versions)/\(marker)/\(HostManifest.memberName)")
    else { return nil }
    guard let read = try? HostManifest(json: manifest) else { return nil }
    let release = HostRelease(manifest: manifest, version: read.version)
    guard release.hex == marker, isSameFile(executable, releases.program(release)) else { return nil }
    return release
  }

  private func isSameFile(_ one: String, _ other: String) -> Bool {
    var (first, second) = (stat(), stat())
    return stat(one, &first) == 0 && stat(other, &second) == 0 && first.st_dev == second.st_dev
      && first.st_ino == second.st_ino
  }

  /// - Returns: the reason if it cannot be stored.
  private func keep(_ record: HostRecord, _ before: HostRecord) -> String? {
    guard record != before else { return nil }
    do throws(SystemError) {
      try releases.write(record)
      return nil
    } catch {
      return error.description
    }
  }

  /// - Returns: why it could not be started.
  private func start(_ release: HostRelease, _ arguments: [String]) -> String {
    let program = releases.program(release)
    setenv(Self.variable, release.hex, 1)
    defer { unsetenv(Self.variable) }
    return ProcessImage.replace(by: program, arguments).description
  }
}

extension HostRelease {
  /// - Parameter manifest: the exact bytes.
  init(manifest: [UInt8], version: HostVersion) { self.init(id: Digest.sha256(manifest), version: version) }
}
