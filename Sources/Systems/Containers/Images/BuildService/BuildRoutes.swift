import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import ImageService
import Images
import JSON
import Model

struct BuildRoutes: Sendable {
  let service: BuildService
  let gateway: Gateway

  var all: [Route] {
    [
      Route(.post, "/v1/image-builds", build), Route(.get, "/v1/images/{name}/archive", export),
      Route(.post, "/v1/image-pushes", push),
    ]
  }

  /// As for other routes of images: those of somebody else need the right to all cells, since any may use them.
  func caller(_ context: HTTPContext, to action: AccessAction) throws(APIError) -> Caller {
    let caller = try context.caller()
    try gateway.authorize(
      action, kind: V1.Cell.kind, caller.user.isExactly(caller.account) ? .some : .every, by: caller)
    return caller
  }

  /// The body is a line of JSON and then the context. The answer begins when all of it has arrived.
  @Sendable private func build(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/x-ndjson")
    let caller = try caller(context, to: .apply)
    let place = try service.queue.enter(owner: caller.user)
    var pieces = request.body.makeAsyncIterator()
    var (line, rest) = ([UInt8](), nil as [UInt8]?)
    while rest == nil, let piece = try await pieces.next() {
      let end = piece.firstIndex(of: 0x0A)
      line += piece[..<(end ?? piece.count)]
      rest = end.map { Array(piece[($0 + 1)...]) }
      guard line.count <= BuildRequest.bytesMax else {
        throw APIError(.tooLarge, "the options, with Containerfile and secrets, are larger than 4 MiB")
      }
    }
    let options = try await Cancellation.run { [line] _ in try BuildRequest(line) }
    var bytesLeft = service.images.bodyBytesMax
    let (workspace, files): (Workspace, String)
    do throws(ImageError) {
      workspace = try Workspace(in: service.images.store, owner: caller.user)
      files = try await workspace.unpack {
        if let first = rest.take() { return first }
        let piece = try await pieces.next()
        bytesLeft -= piece?.count ?? 0
        // The server's own limit is that of the largest route.
        guard bytesLeft >= 0 else { throw APIError(.tooLarge, "the archive is too large") }
        return piece
      }
    } catch { throw APIError(image: ImageError(error.kind, "context: \(error.message)")) }
    let body = HTTPResponse.Body.stream(length: nil) { [self] writer in
      let build = Build(options, upload: files, workspace, service, gateway, caller) {
        try await writer.write($0.bytes() + [0x0A])
      }
      var last: JSON
      do {
        // Not on the loop of the connection.
        last = try await withTaskExecutorPreference(globalConcurrentExecutor) { ["image": try await build.run(place)] }
      } catch { last = APIError(building: error).json(requestID: nil) }
      await workspace.end()
      place.leave()
      try await writer.write(last.bytes() + [0x0A])
    }
    return HTTPResponse(headers: ["content-type": "application/x-ndjson"], body: body)
  }

  /// Who may run commands in a cell can read the files of its image anyway.
  @Sendable private func export(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["files", "with"])
    try request.requireAccept("application/x-tar")
    let (name, owner) = (context.parameter("name"), try caller(context, to: .exec).user)
    let others = request.query("with").flatMap { $0.split(separator: ",").map(String.init) }
    if try request.queryFlag("files"), !others.isEmpty {
      throw APIError.invalid("with", "is given together with files", accepted: "only one of them")
    }
    let write: @Sendable (HTTPBodyWriter) async throws -> Void
    do {
      let workspace = try Workspace(in: service.images.store, owner: owner)
      if try request.queryFlag("files") {
        write = try RootArchive(name, in: workspace).write
      } else {
        write = try await ImageArchive([name] + others, in: workspace).write
      }
    } catch { throw APIError(building: error) }
    return HTTPResponse(headers: ["content-type": "application/x-tar"], body: .stream(length: nil, write))
  }
}
