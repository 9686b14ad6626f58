import AgentService
import Bytes
import ClusterAPI
import ContainersSchema
import Crypto
import Gateway
import Glibc
import HTTP
import HTTPServer
import JSON
import Model
import Node
import NodeAPI
import System

/// The routes for E2B's volumes. They are the daemon's own volumes, and their UIDs serve as IDs.
extension E2BAPI {
  private static let contentPathPrefix = "/e2b/volumecontent/"
  private static let pieceBytes = 1 << 20

  var volumeRoutes: [Route] {
    [
      Route(.get, "/e2b/volumes") { .json(.array(try await volumes(of: $1.caller()).map(Self.view))) },
      Route(.post, "/e2b/volumes", createVolume),
      Route(.get, "/e2b/volumes/{id}") { .json(try viewWithToken(ofVolume: await findVolume($1, for: .exec), $0)) },
      Route(.delete, "/e2b/volumes/{id}", deleteVolume),
      contentRoute(.get, "path") { files, _ in .json(try await files.run { try $0.status() }) },
      contentRoute(.patch, "path") { files, request in
        var reader = try await Self.fields(of: request)
        let attributes = try VolumeFiles.Attributes { name, range throws(APIError) in try reader.integer(name, range) }
        try reader.refuseUnknown()
        return .json(try await files.run { try $0.change(attributes) })
      },
      contentRoute(.delete, "path") { files, _ in
        try await files.run { try $0.remove() }
        return HTTPResponse(status: .noContent)
      },
      contentRoute(.get, "dir") { files, request in
        let depth = Int(try request.queryInteger("depth", 1...512) ?? 1)
        return try .json(text: JSON.array(await files.run { try $0.list(depth: depth) }).bytes())
      },
      contentRoute(.post, "dir") { files, request in
        let attributes = try VolumeFiles.Attributes(request.queryInteger)
        let isForced = try request.queryFlag("force")
        return .json(try await files.run { try $0.makeFolder(attributes, isForced: isForced) }, status: .created)
      },
      contentRoute(.get, "file") { files, _ in try await Self.download(files) },
      contentRoute(.put, "file", upload).with(.streamsBody),
    ]
  }

  static func path(ofVolume name: String) -> String { "/v1/resources/volumes/" + PercentCoding.encode(name) }

  /// Returns a volume in the format of E2B's API.
  private static func view(_ volume: Resource) -> JSON {
    ["volumeID": .string(volume.metadata.uid), "name": .string(volume.metadata.name)]
  }

  /// Returns a volume in the format of E2B's API, with a ticket for its contents as `token`.
  private func viewWithToken(ofVolume volume: Resource, _ request: HTTPRequest) throws -> JSON {
    let token = try E2BTicket.make(for: Self.contentPathPrefix + volume.metadata.uid, request, gateway)
    return Self.view(volume).with(["token": .string(token)])
  }

  private func volumes(of caller: Caller) async throws -> [Resource] {
    try await gateway.store.all(kind: V1.Volume.kind, owner: caller.user).filter {
      !$0.isDeleting && gateway.allows(.get, kind: V1.Volume.kind, name: $0.metadata.name, by: caller)
    }
  }

  /// Returns the volume that the path's `id` names, after authorizing the action. Access to the contents (`.exec`) may
  /// also need an approval.
  private func findVolume(_ context: HTTPContext, for action: AccessAction) async throws -> Resource {
    let id = context.parameter("id")
    let caller = try context.caller()
    guard let volume = try await volumes(of: caller).first(where: { $0.metadata.uid == id }) else {
      throw APIError(.notFound, "volume \(id.prefix(80)) was not found")
    }
    try gateway.authorize(action, kind: V1.Volume.kind, name: volume.metadata.name, by: caller)
    if action == .exec { try await gateway.requireApproval(toAccess: volume.key, by: caller) }
    return volume
  }

  @Sendable private func createVolume(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try await Self.fields(of: request)
    let name = try reader.string("name")
    let caller = try context.caller()
    try reader.refuseUnknown()
    try gateway.authorize(.exec, kind: V1.Volume.kind, name: name, by: caller)
    let declared = Resource(
      kind: V1.Volume.kind, metadata: Metadata(name: name, owner: caller.user), spec: ["shared": true])
    let volume = try await gateway.create(declared, by: caller)
    let calls = try calls(request, context)
    do {
      _ = try await within(.seconds(50)) { try await gateway.store.wait(for: volume) { $0.phase == "Ready" } }
      // Everyone may write, because the UID of a sandbox's user depends on its image.
      try await calls.call(.patch, "\(Self.contentPathPrefix)\(volume.metadata.uid)/path?path=/", ["mode": 0o777])
      return .json(try viewWithToken(ofVolume: volume, request), status: .created)
    } catch {
      // A failure of the cleanup is ignored, so that the original error is reported.
      _ = await Task { try await calls.call(.delete, Self.path(ofVolume: name) + "?purge=true") }.result
      throw error
    }
  }

  @Sendable private func deleteVolume(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let volume = try await findVolume(context, for: .delete)
    try await calls(request, context).call(.delete, Self.path(ofVolume: volume.metadata.name))
    // Wait briefly, so that the name can be reused. A mounted volume stays until its sandboxes end.
    _ = try? await within(.seconds(5)) { try await gateway.store.wait(for: volume) }
    return HTTPResponse(status: .noContent)
  }

  // MARK: Contents

  /// Returns a route for the contents of a volume. A request holds the volume as a workload would, so that it is not
  /// deleted, restored or moved in the meantime.
  private func contentRoute(
    _ method: HTTPMethod, _ part: String,
    _ handler: @escaping @Sendable (VolumeFiles, HTTPRequest) async throws -> HTTPResponse
  ) -> Route {
    let pattern = Self.contentPathPrefix + "{id}/" + part
    return Route(method, pattern) { request, context in
      let volume = try await findVolume(context, for: .exec)
      if let response = try await gateway.relay?.respond(to: request, context, route: pattern, about: volume) {
        return response
      }
      let files = try await VolumeFiles(
        volume, path: request.query("path").first ?? "", isWritable: method != .get, from: fleet.volumes)
      return try await handler(files, request)
    }
  }

  private static func download(_ files: VolumeFiles) async throws -> HTTPResponse {
    let (file, size) = try await files.run { try $0.open() }
    let body = HTTPResponse.Body.stream(length: size) { writer in
      var rest = size
      while rest > 0 {
        let piece = try await files.run { [rest] _ in try file.read(upTo: min(rest, pieceBytes)) }
        guard !piece.isEmpty else { throw APIError(.conflict, "the file has become shorter") }
        try await writer.write(piece)
        rest -= piece.count
      }
    }
    var response = HTTPResponse(headers: ["content-type": "application/octet-stream"], body: body)
    response.makeInert()
    return response
  }

  /// Writes the request's body to a file in the volume, within the owner's disk quota. The file appears only when it is
  /// complete.
  @Sendable private func upload(_ files: VolumeFiles, _ request: HTTPRequest) async throws -> HTTPResponse {
    let attributes = try VolumeFiles.Attributes(request.queryInteger)
    let isForced = try request.queryFlag("force")
    var remainingQuota = try await gateway.diskRoom(for: files.owner) ?? .max
    let file = try await files.run { try $0.beginFile(attributes, isForced: isForced) }
    var buffered: [UInt8] = []
    for try await piece in request.body {
      remainingQuota -= Int64(piece.count)
      guard remainingQuota >= 0 else { throw APIError(.tooLarge, "the file exceeds your disk quota; see aether quota") }
      buffered += piece
      guard buffered.count >= Self.pieceBytes else { continue }
      try await files.run { [bytes = exchange(&buffered, with: [])] _ in try file.descriptor.writeAll(bytes) }
    }
    let status = try await files.run { [buffered] files in
      try file.descriptor.writeAll(buffered)
      return try files.finish(file, isForced: isForced)
    }
    return .json(status, status: .created)
  }
}
