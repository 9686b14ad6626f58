import Arguments
import Client
import CommonSchema
import JSON
import Model
import OperationsSchema

/// `aether trash` and `aether backup`.
public enum RecoveryCommands {
  public static let all = CommandSet([TrashCommands.command, BackupCommands.command, SystemCommands.command])

  static let asOption = Option.value("as", nil, "NAME", "Restore it under a different name")

  /// Parses `KIND/NAME`. Returns `nil` if there is no slash.
  static func target(_ operand: String, _ client: APIClient) async throws -> (kind: KindDescription, name: String)? {
    guard let slash = operand.firstIndex(of: "/") else { return nil }
    return (try await client.kind(String(operand[..<slash])), String(operand[slash...].dropFirst()))
  }

  /// Waits until a restored resource has its data back, then prints that it is restored.
  static func waitAndReport(_ resource: JSON, _ client: APIClient) async throws {
    let declared = try Resource(json: resource)
    if declared.kind == "Image" { return try Output.write("image \(Readable.line(declared.metadata.name)) restored\n") }
    if declared.kind == "HostPath" { return try Output.write("\(Readable.line(declared.metadata.name)) restored\n") }
    let kind = try await client.kind(declared.kind)
    try await Waiting.poll(.now + .seconds(120)) {
      let hasLeftTrash = !V1.Trash(try await client.call("GET", "/v1/trash")).items.contains {
        $0.id == declared.metadata.uid
      }
      let status = try await client.resource(kind.path(declared.metadata.name)).commonStatus
      if declared.kind == "Project", status.phase == "Failed" {
        throw APIError(.failedPrecondition, Readable.whole(status.message ?? ""))
      }
      let isUnderWay = status.phase == nil || status.phase == "Deploying" || status.reason == "Moving"
      return (hasLeftTrash && !isUnderWay, status.message ?? "")
    }
    try Output.write("\(kind.singular) \(declared.metadata.name) restored\n")
  }
}
