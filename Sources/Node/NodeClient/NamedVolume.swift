import Client
import CommonSchema
import ContainersSchema
import JSON
import Model

/// A volume that a command creates.
public struct NamedVolume {
  private let name: String
  private let client: APIClient

  public init(_ name: String, _ client: APIClient) { (self.name, self.client) = (name, client) }

  public func create(size: JSON? = nil, isShared: Bool = false) async throws {
    let spec = V1.Volume.Spec(size: size, shared: isShared ? true : nil)
    _ = try await client.call("POST", "/v1/volumes", body: V1.Manifest(V1.Volume.kind, name, spec).json)
  }

  public func untilReady() async throws {
    try await Waiting.poll(.now + .seconds(300)) {
      let status = try await client.resource("/v1/volumes/" + APIClient.segment(name)).commonStatus
      let phase = status.phase
      let message = "volume \(name): \(status.message ?? "")"
      if ["Failed", "Terminating"].contains(phase) { throw APIError(.failedPrecondition, message) }
      return (["Ready", "Degraded"].contains(phase), message)
    }
  }

  /// Creates those that do not exist, and waits for all.
  public static func prepare(_ names: [String], _ client: APIClient) async throws {
    for name in names {
      let volume = NamedVolume(name, client)
      do { try await volume.untilReady() } catch let error as APIError where error.code == .notFound {
        do { try await volume.create() } catch let error as APIError where error.code == .alreadyExists {}
        try await volume.untilReady()
      }
    }
  }
}

extension RunOptions {
  /// Creates the volumes of `-v NAME:TARGET` that do not exist.
  public func createVolumes(_ client: APIClient) async throws {
    try await NamedVolume.prepare(cell.mounts.compactMap(\.volume), client)
  }
}
