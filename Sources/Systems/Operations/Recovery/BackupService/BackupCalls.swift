import BackupFormat
import ClusterAPI
import Gateway
import HTTPServer
import JSON
import Model
import Secrets

/// The remote calls that reach ``NodeBackups`` on any node.
struct BackupCalls: Sendable {
  let backUp: NodeCall
  let list: NodeCall
  let verify: NodeCall
  let fetch: NodeCall
  private let secrets: (any SecretSource)?

  init(_ context: ServiceContext) {
    let local = NodeBackups(context)
    backUp = NodeCall("backup") { try await local.backUp(BackUpRequest($0), $1) }
    list = NodeCall("backup-list") { request, _ in try await local.list(RepositoryRequest(request)) }
    verify = NodeCall("backup-verify") { try await local.verify(RepositoryRequest($0), $1) }
    fetch = NodeCall("backup-fetch") { try await local.fetch(FetchRequest($0), $1) }
    secrets = context.service((any SecretSource).self)
  }

  var routes: [Route] { [backUp, list, verify, fetch].map(\.route) }

  /// Returns the request with which each node opens its repository. This node comes last.
  func requests(for backup: Resource, _ gateway: Gateway) async throws -> [(node: String?, request: RepositoryRequest)]
  {
    let spec = try BackupSpec(backup.spec)
    var environment: [String: String] = [:]
    for (name, value) in try await secrets?.secret(spec.secret, owner: backup.metadata.owner) ?? [:] {
      // Other variables, such as RESTIC_PASSWORD_COMMAND, would let whoever can change the secret run programs as root.
      guard Restic.variables.contains(name) else {
        throw APIError.invalid(
          "secret " + spec.secret, "has the value \(name)", accepted: Restic.variables.joined(separator: ", "))
      }
      environment[name] = try Restic.trimmedSecret(value.exposed(), of: name)
    }
    guard environment["RESTIC_PASSWORD"] != nil else {
      throw APIError(.failedPrecondition, "secret \(spec.secret) has no value RESTIC_PASSWORD")
    }
    let restic = Restic(repository: spec.repository, environment: environment, options: spec.options)
    return try await gateway.daemons().map { node, isWorker in
      let nodeRestic = isWorker ? restic.forWorker(node ?? "") : restic
      return (
        node,
        RepositoryRequest(restic: nodeRestic, spec: spec.json.with(["hooks": .none]), plan: backup.metadata.uid)
      )
    }
  }
}
