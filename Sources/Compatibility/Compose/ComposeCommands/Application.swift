import Arguments
import Client
import CommonSchema
import ComposePlanning
import ContainersSchema
import HTTPClient
import JSON
import Model

/// What the daemon has of a project.
struct Application: ProjectAPI {
  let name: String
  let client: APIClient

  init(_ name: String, _ arguments: ParsedArguments) async throws {
    self.name = name
    client = try APIClient(arguments)
    // Fails here if there is no daemon.
    _ = try await client.call("GET", "/v1/version")
  }

  func call(_ method: String, _ path: String, body: JSON?) async throws -> JSON {
    try await client.call(method, path, body: body)
  }

  /// Deletes resources at the same time, and waits until they are gone.
  func delete(_ resources: [V1.Resource]) async throws {
    func present(_ resource: V1.Resource) async throws -> V1.Resource? { try await get(resource.kind, resource.name) }
    for resource in resources where try await present(resource) != nil {
      _ = try await client.call("DELETE", Self.path(resource.kind, resource.name))
    }
    for resource in resources {
      try await Waiting.poll(Pod(resource: resource, processes: []).deadline) {
        let now = try await present(resource)
        return (
          now?.metadata.uid != resource.metadata.uid,
          "\(resource.identity) is still there: \(now?.message ?? "")"
        )
      }
      Progress.print("\(resource.identity) deleted")
    }
  }

  /// Starts, stops or restarts processes where they are, so that their files and logs stay, and waits for it.
  func control(_ action: String, _ processes: [V1.Resource], of pod: Pod) async throws {
    for process in processes {
      _ = try await client.call(
        "POST", Self.path(V1.Process.kind, process.name) + "/control", body: ["action": .string(action)])
    }
    func run(_ process: V1.Resource) -> V1.Process.Status { process.processStatus.only(.startedAt, .finishedAt) }
    for process in processes {
      try await Waiting.poll(pod.deadline) {
        guard let now = try await get(V1.Process.kind, process.name) else { return (true, "") }
        let isDone = action == "stop" ? now.phase == "Stopped" : run(now) != run(process) && now.phase != "Stopped"
        return (
          now.isObserved && isDone, "process \(process.name) is \(now.phase): \(now.message)"
        )
      }
    }
  }

  func text(at path: String) async throws -> String {
    let response = try await client.open("GET", path, headers: ["accept": "text/plain"])
    return Readable.plain(String(decoding: try await response.body.collect(sizeMax: 1 << 20), as: UTF8.self))
  }
}
