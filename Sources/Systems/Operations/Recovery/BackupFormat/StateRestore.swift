import Archive
import Glibc
import Model
import Node
import Store
import System

/// Restores the whole state folder of a node while no daemon runs. Nothing in the folder is replaced until everything
/// has been downloaded.
public struct StateRestore: Sendable {
  private let state: String

  public init(state: String) { self.state = state }

  /// The temporary folder into which the backup is downloaded.
  public var work: String { state + "/restoring" }
  /// The folder in which ``prepare(_:)`` builds the new state.
  public var assembled: String { work + "/state" }
  /// A file that exists while the state is being replaced, so that an interrupted restore is detected.
  private var unfinishedMarker: String { state + "/restore-unfinished" }

  /// The name of the folder in which a node records facts about its repositories.
  public static let repositoriesFolder = "repositories"
  /// The end of the names of those records that are about the disks of one host.
  public static let mountRecordSuffix = "-mounts"
  /// The name of a file that marks the state folder as a copy for a rehearsal. It lists the host paths that the
  /// rehearsal has filled, each followed by a NUL.
  private static let rehearsalMarker = "rehearsal"

  /// Returns the host paths that hold the files of a rehearsal.
  public func hostPathsOfRehearsal() throws -> Set<String> {
    guard Self.isRehearsal(in: state) else { return [] }
    let paths = try Files.read("\(state)/\(Self.rehearsalMarker)", limit: 16 << 20).split(separator: 0)
    return Set(paths.map { String(decoding: $0, as: UTF8.self) })
  }

  /// Marks the prepared state as a copy for a rehearsal.
  public func markAsRehearsal(hostPaths: Set<String>) throws {
    let content = hostPaths.sorted().flatMap { $0.utf8 + [0] }
    try Files.replace("\(assembled)/\(Self.rehearsalMarker)", with: content, durable: true)
  }

  /// Returns whether the folder `state` was restored for a rehearsal.
  public static func isRehearsal(in state: String) -> Bool { Files.exists("\(state)/\(rehearsalMarker)") }

  /// Returns whether an entry of the state folder holds no data, and so is neither backed up nor replaced.
  public static func isTransient(_ name: String) -> Bool {
    ["run", "restoring", "restore-unfinished", "lost+found", "aetherd.yaml", DiskReserve.fileName].contains(name)
      || name.hasPrefix("replaced-")
  }

  /// Throws if a restore into the folder `state` was interrupted.
  public static func refuseUnfinished(in state: String) throws {
    guard Files.exists(StateRestore(state: state).unfinishedMarker) else { return }
    throw APIError(
      .failedPrecondition, "a restore into \(state) was interrupted; run `aetherd restore` again, with --replace")
  }

  /// Returns the names of the entries that a restore would move aside. Empty folders stay, since they may be the mount
  /// points of disks.
  public func existing() throws -> [String] {
    try Files.names(in: state).filter {
      try !Self.isTransient($0) && (!Files.isDirectory("\(state)/\($0)") || !contents("\(state)/\($0)").isEmpty)
    }
  }

  private func contents(_ folder: String) throws -> [String] {
    try Files.names(in: folder).filter { $0 != "lost+found" }
  }

  /// Assembles the new state in ``work``. It blocks.
  ///
  /// - Returns: The number of resources.
  public func prepare(_ download: Download) throws -> Int {
    try Files.rename(download.staging + "/files", to: assembled)
    try RestoredRun(download).write(in: assembled)
    let folders = download.manifest.folders.enumerated().map { (folder: $1, temporaryPath: "\(work)/\($0)") }
    for (folder, temporaryPath) in folders { try download.assemble(folder, at: temporaryPath) }
    for (folder, temporaryPath) in folders.reversed() {
      // A link to another disk of the old host is replaced by a folder. `unlink` fails harmlessly on what is already a
      // folder.
      for path in sequence(first: folder.path, next: ResourceName.parent).reversed() { unlink("\(assembled)/\(path)") }
      try Files.rename(temporaryPath, to: "\(assembled)/\(folder.path)")
    }
    for path in download.manifest.omitted { try Files.removeTree("\(assembled)/\(path)") }
    let records = "\(assembled)/\(Self.repositoriesFolder)"
    if Files.isDirectory(records) {
      for name in try Files.names(in: records) where name.hasSuffix(Self.mountRecordSuffix) {
        try Files.removeTree("\(records)/\(name)")
      }
    }
    return try ResourceStore.restore(from: download.staging + "/store", to: assembled + "/store").resources
  }

  /// Moves the prepared state into place. It blocks.
  ///
  /// - Returns: The folder that holds the previous contents, or `nil` if there were none.
  public func commit(_ download: Download, configuration: String) throws -> String? {
    let aside = "\(state)/replaced-\(Timestamp.now().milliseconds)"
    try Files.replace(unfinishedMarker, with: [], durable: true)
    for name in try existing() { try move(name, from: state, to: aside, keepsFolder: true) }
    for name in try Files.names(in: assembled) { try move(name, from: assembled, to: state, keepsFolder: false) }
    try restore(configuration: configuration, from: download.staging, aside: aside)
    try Files.removeTree(work)
    for name in try existing() where Files.isDirectory("\(state)/\(name)") {
      try FileTree.syncFileSystem(of: "\(state)/\(name)")
    }
    try Files.removeTree(unfinishedMarker)
    try Files.sync(directory: state)
    return Files.exists(aside) ? aside : nil
  }

  /// Returns the folder of a configuration file if it is a standard one, which also holds the files that the
  /// configuration names. Any other folder could hold anything.
  public func folder(ofConfiguration file: String) -> String? {
    ["/etc/aether/aetherd.yaml", "/.config/aether/aetherd.yaml"].contains(where: file.hasSuffix)
      ? ResourceName.parent(file) : nil
  }

  /// Restores the configuration file and its standard folder, and copies what they replace to `aside`.
  private func restore(configuration: String, from staging: String, aside: String) throws {
    func replace(_ target: String, by name: String) throws {
      guard Files.exists("\(staging)/\(name)") else { return }
      if Files.exists(target) {
        try Files.makeDirectories(aside, mode: 0o700)
        try SystemProgram.run(["cp", "-aT", target, "\(aside)/\(name)"], input: .open("/dev/null"))
      }
      try Files.makeDirectories((ResourceName.parent(target) ?? ".") + "/", mode: 0o755)
      try SystemProgram.run(
        ["cp", "-aT", "--remove-destination", "\(staging)/\(name)", target], input: .open("/dev/null"))
      try SystemProgram.run(["sync", "-f", target], input: .open("/dev/null"))
    }
    try replace(configuration, by: "aetherd.yaml")
    try Files.removeTree(staging + "/configuration/aetherd.yaml")
    if let folder = folder(ofConfiguration: configuration) { try replace(Files.resolved(folder), by: "configuration") }
  }

  /// Moves an entry to another folder. For a mount point, or with `keepsFolder` for a link to a folder on another disk,
  /// the contents are moved instead.
  private func move(_ name: String, from source: String, to target: String, keepsFolder: Bool) throws {
    try Files.makeDirectories(target, mode: 0o700)
    let old = "\(source)/\(name)"
    let new = "\(target)/\(name)"
    let isLink = Files.resolved(old) != "\(Files.resolved(source))/\(name)"
    if !(keepsFolder && isLink && Files.isDirectory(old)), rename(old, new) == 0 { return }
    try Files.makeDirectories(new, mode: 0o700)
    // A single call of `mv` preserves hard links between the entries.
    let entries = try contents(old).map { "\(old)/\($0)" }
    if !entries.isEmpty { try SystemProgram.run(["mv", "-t", new] + entries, input: .open("/dev/null")) }
  }
}
