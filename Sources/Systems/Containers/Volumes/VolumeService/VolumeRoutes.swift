import Archive
import Async
import ContainersSchema
import Gateway
import Glibc
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import Node
import NodeAPI
import Store
import System
import TarStreams

/// Backup and restore: the files of a volume as a tar archive.
struct VolumeRoutes: Sendable {
  let driver: VolumeDriver
  let gateway: Gateway

  var all: [Route] {
    [Route(.get, "/v1/volumes/{name}/files", backup), Route(.put, "/v1/volumes/{name}/files", restore)]
  }

  private func volume(_ context: HTTPContext) async throws -> Volume {
    let resource = try await gateway.store.get(try gateway.key(kind: VolumeMount.kind, context))
    guard let volume = driver[resource.metadata.uid] else {
      throw APIError(.failedPrecondition, "volume \(resource.metadata.name) is not ready")
    }
    return volume
  }

  @Sendable private func backup(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["pause"])
    try request.requireAccept("application/x-tar")
    let access: VolumeAccess = try request.queryFlag("pause") ? .backup : .open
    let volume = try await volume(context)
    try volume.checkTransfer(access)
    if access == .backup {
      for writer in writers(of: volume).values {
        try gateway.authorize(.apply, kind: writer.kind, name: writer.name, by: try context.caller())
      }
    }
    // It begins only with the body, which is never asked for if the client has left.
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      try await volume.beginTransfer(access)
      defer { volume.endTransfer() }
      do {
        if access == .backup { try await untilPaused(volume) }
        let freeze = access == .backup ? try await freezeOthers(volume) : nil
        var failure: (any Error)?
        do {
          try await TarStream.write({ try FolderArchive.write(volume.folder.live.data, to: $0) }, to: writer.write)
        } catch { failure = error }
        if let freeze { await Thread.run(name: "volume-thaw") { freeze.thaw() } }
        if let failure { throw failure }
      } catch {
        Logger("volumes").warning("a backup ended early", ["volume": .init("\(volume.key)"), "error": .init(error)])
        throw error
      }
    }
    return HTTPResponse(headers: ["content-type": "application/x-tar"], body: body)
  }

  /// By the id of their cell on the node.
  private func writers(of volume: Volume) -> [String: VolumeUser] {
    let state = volume.state
    return state.users.filter { state.writers[$0.key] != nil }
  }

  /// Freezes the machines and agents that write to it, together with their file servers.
  private func freezeOthers(_ volume: Volume) async throws -> Freeze {
    let node = gateway.service((any NodeProvider).self)?.node
    var groups: [String] = []
    for (id, writer) in writers(of: volume) where !writer.isCell {
      guard let group = await node?.controlGroup(ofCell: id) else {
        throw APIError(.unavailable, "\(writer.title) is starting or stopping; try again")
      }
      groups.append(group)
    }
    return try await Thread.attempt(name: "volume-freeze") { [groups] in try Freeze(groups) }
  }

  /// The cells pause themselves (``VolumeAccess``), so that a daemon that is killed leaves none paused.
  private func untilPaused(_ volume: Volume) async throws {
    // The phase alone could still be that of the last backup, after which the cell runs again.
    let backup = volume.state.transfer ?? ""
    let arePaused: Void? = try await withTimeout(.seconds(60)) {
      try await gateway.store.wait(on: ChangeFilter(kind: V1.Cell.kind, owner: volume.key.owner)) {
        for writer in writers(of: volume).values where writer.isCell {
          let cell = ResourceKey(owner: volume.key.owner, kind: writer.kind, name: writer.name)
          guard try await gateway.store.find(V1.Cell.self, cell)?.status.backups.contains(backup) == true else {
            return false
          }
        }
        return true
      }
    }
    if arePaused == nil { throw APIError(.unavailable, "its cells were not paused within a minute") }
  }

  @Sendable private func restore(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let volume = try await volume(context)
    try await volume.beginTransfer(.restore)
    defer { volume.endTransfer() }
    var failure: (any Error)?
    do {
      let storage = try await volume.stage()
      let room = try await room(for: volume)
      try await TarStream.read(request.body) { archive in
        let extraction = try Extraction(into: storage.data, isExact: true)
        extraction.bytesLeft = room
        try extraction.unpack(archive)
      }
      try await volume.commit()
    } catch { failure = error }
    do { try await volume.unstage() } catch {
      Logger("volumes").warning(
        "files of a restore are left", ["volume": .init("\(volume.key)"), "error": .init(error)])
    }
    if let failure { throw Self.explained(failure, volume) }
    return HTTPResponse(status: .noContent)
  }

  /// What the owner's disk quota allows, with the files that a restore replaces.
  private func room(for volume: Volume) async throws -> Int64 {
    guard let left = try await gateway.diskRoom(for: volume.key.owner) else { return .max }
    let replaced = await Thread.run(name: "volume-size") { [folder = volume.folder.live.folder] in
      var bytes: Int64 = 0
      FileTree.visit(folder) { bytes += Int64($0.st_blocks) * 512 }
      return bytes
    }
    return max(0, left) + replaced
  }

  private static func explained(_ error: any Error, _ volume: Volume) -> any Error {
    let unchanged = "volume \(volume.key.name) is unchanged"
    switch error {
    case let error as SystemError where [ENOSPC, EDQUOT, EFBIG].contains(error.errno):
      return APIError(.tooLarge, "the archive does not fit (\(error)); \(unchanged)")
    case is TarError, is SystemError:
      return APIError(.invalid, "the archive cannot be unpacked: \(error); \(unchanged)")
    default: return error
    }
  }
}
