import JSON
import Model

/// One of restic's snapshots that Aether has made.
public struct Snapshot: Sendable {
  /// What a snapshot contributes to a backup.
  public enum Role: String, Sendable {
    case base, changes
    /// The base snapshot of the host paths.
    case host
    /// A snapshot with one of these two roles holds the manifest, and is written last.
    case complete, incomplete
  }

  /// One backup in a repository. All of its snapshots have the same run.
  public struct Run: Sendable, Hashable, Comparable {
    /// The position among the repository's backups, from 1. Backups of version 0.2.0 have 0.
    public let number: Int
    /// The start in UTC, as in `20270131-020000`.
    public let id: String

    public init(number: Int, id: String) {
      self.number = number
      self.id = id
    }

    /// Orders backups as they were made. Dates decide only among those without a number, since a clock can be wrong.
    public static func < (first: Run, second: Run) -> Bool {
      first.number == second.number ? first.id < second.id : first.number < second.number
    }

    /// Returns the id of a run that starts at a time.
    public static func id(startingAt start: Timestamp) -> String {
      String(start.description.prefix(19).filter { $0 != "-" && $0 != ":" }.replacing("T", with: "-"))
    }

    /// The start that the id names, or `nil` if the id has another form.
    public var startedAt: Timestamp? {
      let characters = Array(id)
      guard characters.count == 15 else { return nil }
      let date = [0..<4, 4..<6, 6..<8].map { String(characters[$0]) }.joined(separator: "-")
      let time = [9..<11, 11..<13, 13..<15].map { String(characters[$0]) }.joined(separator: ":")
      return Timestamp("\(date)T\(time)Z")
    }
  }

  public let id: String
  public let host: String
  /// The uid of the Backup resource.
  public let plan: String
  /// Identifies the state folder, and so tells a node from an earlier one with the same name. It is empty for a state
  /// folder that version 0.2.0 has backed up.
  public let installation: String
  public let run: Run
  public let role: Role
  /// The absolute paths that the snapshot holds.
  public let paths: [String]

  /// For a snapshot with a manifest, the folder of that file.
  var stagingPath: String { paths.first ?? "" }
  /// The host name with the start of the installation, which tells hosts with the same name apart.
  public var qualifiedHost: String { "\(host)@\(installation.prefix(8))" }
  public var hasManifest: Bool { role == .complete || role == .incomplete }

  /// Returns the value of restic's `--tag` option for a new snapshot.
  public static func tags(plan: String, installation: String, run: Run, _ role: Role) -> String {
    "aether,plan=\(plan),installation=\(installation),run=\(run.id),number=\(run.number),role=\(role.rawValue)"
  }

  /// Decodes an entry of `restic snapshots`. Returns `nil` if it lacks Aether's tags.
  public init?(_ json: JSON) {
    func tag(_ name: String) -> String? {
      json["tags"].words.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
    }
    guard let plan = tag("plan"), let runID = tag("run"), let role = tag("role").flatMap(Role.init) else { return nil }
    self.plan = plan
    self.role = role
    installation = tag("installation") ?? ""
    run = Run(number: Int(tag("number").flatMap { UInt32($0) } ?? 0), id: runID)
    id = json["id"].text
    host = json["hostname"].text
    paths = json["paths"].words
  }
}

extension [Snapshot] {
  /// Returns whether another host with the same name has made a backup since an installation's last one.
  public func hasNamesake(after installation: String, of host: String) -> Bool {
    let finished = filter { $0.hasManifest && $0.host == host }
    return finished.contains { $0.installation == installation } && finished.last?.installation != installation
  }

  /// Returns whether several hosts seem to use a name at the same time, and not one after the other.
  ///
  /// That is so if another one has made a backup between the last two of the one that has made the latest.
  public func hasConcurrentHosts(named host: String) -> Bool {
    let finished = filter { $0.hasManifest && $0.host == host }
    guard let latest = finished.last else { return false }
    return [Snapshot](finished.dropLast()).hasNamesake(after: latest.installation, of: host)
  }
}

extension Restic {
  /// Returns Aether's snapshots in the repository, in the order in which their backups were made.
  public func snapshots() async throws -> [Snapshot] {
    let listed = try await run(["snapshots", "--json", "--no-lock", "--tag=aether"]).last.items
    return listed.compactMap(Snapshot.init).sorted { $0.run < $1.run }
  }
}
