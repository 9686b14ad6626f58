import JSON
import System

/// The backup from which the state folder was restored.
///
/// The store in a backup says that this backup is still running. This record tells the next daemon how it ended.
public struct RestoredRun: Sendable {
  private static let fileName = "restored-run.json"

  /// The uid of the Backup resource.
  public let plan: String
  public let id: String
  public let problems: [String]
  public let warnings: [String]

  init(_ download: Download) {
    plan = download.snapshot.plan
    id = download.snapshot.run.id
    problems = download.manifest.problems
    warnings = download.manifest.warnings
  }

  /// Reads the record in a state folder. Returns `nil` if there is none that can be read.
  public init?(in state: String) {
    guard let json = try? JSON.parse(Files.read("\(state)/\(Self.fileName)", limit: 16 << 20)),
      let plan = json["plan"]?.stringValue, let id = json["id"]?.stringValue, let problems = json["problems"]?.strings,
      let warnings = json["warnings"]?.strings
    else { return nil }
    self.plan = plan
    self.id = id
    self.problems = problems
    self.warnings = warnings
  }

  func write(in state: String) throws {
    let json: JSON = [
      "plan": .string(plan), "id": .string(id), "problems": JSON(texts: problems), "warnings": JSON(texts: warnings),
    ]
    try Files.replace("\(state)/\(Self.fileName)", with: json.bytes(), mode: 0o600, durable: true)
  }

  public static func remove(in state: String) throws { try Files.removeTree("\(state)/\(fileName)") }
}
