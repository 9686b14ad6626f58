import Client
import JSON
import Model

/// A volume that a command creates.
public struct NamedVolume {
  private let name: String
  private let client: APIClient

  public init(_ name: String, _ client: APIClient) { (self.name, self.client) = (name, client) }

  public func create(size: JSON? = nil, isShared: Bool = false) async throws {
    let spec: JSON = size.map { ["size": $0] } ?? [:]
    _ = try await client.call(
      "POST", "/v1/volumes",
      body: [
        "kind": "Volume", "metadata": ["name": .string(name)], "spec": isShared ? spec.with(["shared": true]) : spec,
      ])
  }

  public func untilReady() async throws {
    try await Waiting.poll(.now + .seconds(300)) {
      let status = try await client.call("GET", "/v1/volumes/" + APIClient.segment(name))["status"] ?? [:]
      let (phase, message) = (status["phase"].text, "volume \(name): \(status["message"].text)")
      if ["Failed", "Terminating"].contains(phase) { throw APIError(.failedPrecondition, message) }
      return (["Ready", "Degraded"].contains(phase), message)
    }
  }
}

extension RunOptions {
  /// Creates the volumes of `-v NAME:TARGET` that do not exist.
  public func createVolumes(_ client: APIClient) async throws {
    for name in (cell["mounts"]?.arrayValue ?? []).compactMap({ $0["volume"]?.stringValue }) {
      let volume = NamedVolume(name, client)
      do { try await volume.untilReady() } catch let error as APIError where error.code == .notFound {
        do { try await volume.create() } catch let error as APIError where error.code == .alreadyExists {}
        try await volume.untilReady()
      }
    }
  }
}
