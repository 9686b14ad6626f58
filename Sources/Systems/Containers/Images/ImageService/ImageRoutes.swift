import ContainersSchema
import Control
import Gateway
import HTTP
import HTTPServer
import Images
import JSON
import Model
import Store
import Synchronization

/// Routes for images. Each user sees their own.
struct ImageRoutes: Sendable {
  let service: ImageService
  let gateway: Gateway

  var all: [Route] {
    [
      Route(.get, "/v1/images", list), Route(.post, "/v1/images", load), Route(.get, "/v1/images/{name}", show),
      Route(.delete, "/v1/images/{name}", remove), Route(.post, "/v1/image-pulls", pull),
      Route(.post, "/v1/image-prunes", prune),
    ]
  }

  /// Who may read or declare any cell of an owner may do the same with that owner's images. Changing those
  /// of somebody else needs the right to all cells, since any of them may use the image.
  private func caller(_ context: HTTPContext, to action: AccessAction) throws(APIError) -> Caller {
    let caller = try context.caller()
    try gateway.authorize(
      action, kind: V1.Cell.kind, action == .get || caller.user.isExactly(caller.account) ? .some : .every, by: caller)
    return caller
  }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let images = service.store.images(owner: try caller(context, to: .get).user).filter { !service.store.isDeleted($0) }
    return try .json(text: JSON.object(["items": .array(images.map { $0.json() })]).bytes())
  }

  @Sendable private func show(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let (name, owner) = (context.parameter("name"), try caller(context, to: .get).user)
    return .json(try told { () throws(ImageError) in try service.store.image(name, owner: owner).json(asked: name) })
  }

  @Sendable private func remove(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["purge"])
    let (name, owner) = (context.parameter("name"), try caller(context, to: .delete).user)
    let image = try told { () throws(ImageError) in try service.store.image(name, owner: owner) }
    let keepsName = image.names.count > 1 && image.names.contains((try? ImageReference(name))?.description ?? "")
    if try !request.queryFlag("purge"), !keepsName, !service.store.isDeleted(image) {
      let metadata = Metadata(name: name, owner: owner, uid: StoreOptions.randomUID())
      var remains = Remains(
        Resource(kind: "Image", metadata: metadata, spec: ["names": .array(image.names.map(JSON.string))]))
      remains.image = image.digest
      try await gateway.service((any DataTrash).self)?.keep(remains)
    }
    do throws(ImageError) {
      try await service.store.remove(name, owner: owner)
      return .json(image.json(asked: name))
    } catch { throw APIError(image: error) }
  }

  @Sendable private func prune(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try context.caller().requireAdministrator()
    for holder in service.store.holders where holder.hasPrefix(ImageStore.deletedPrefix) {
      service.store.release(holder)
    }
    do throws(ImageError) {
      let count = try await service.store.prune()
      return .json([
        "images": .integer(Int64(count.images)), "layers": .integer(Int64(count.layers)),
        "bytes": .integer(Int64(count.bytes)),
      ])
    } catch { throw APIError(image: error) }
  }

  /// Loads an archive: the body, or for administrators a file or folder of this machine.
  @Sendable private func load(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["name", "path", "file"])
    try request.requireAccept("application/json")
    let caller = try caller(context, to: .apply)
    let name = request.query("name").first
    do throws(ImageError) {
      let image: StoredImage
      if let path = request.query("path").first {
        do throws(APIError) { try caller.requireAdministrator() } catch {
          throw ImageError(.unauthorized, "loading a path of the node needs the role admin; send an archive instead")
        }
        guard path.hasPrefix("/") else { throw ImageError(.invalidName, "path must be absolute") }
        image = try await service.loaded.load(path, name: name, owner: caller.user, into: service.store)
      } else {
        let pieces = Pieces(request.body, bytesMax: service.bodyBytesMax)
        image = try await service.store.load(
          name: name, fileName: request.query("file").first, owner: caller.user, next: { try await pieces.next() })
      }
      return .json(image.json(asked: name), status: .created)
    } catch { throw APIError(image: error) }
  }

  // MARK: Pull

  /// Sends how far the image has arrived, a line for each megabyte, and at last the image or the error.
  @Sendable private func pull(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/x-ndjson")
    let caller = try caller(context, to: .apply)
    var reader = try FieldReader(try await request.document(), path: "")
    let name = try reader.string("name")
    try reader.refuseUnknown()
    let reference = try told { () throws(ImageError) in try ImageReference(name) }
    let (lines, continuation) = AsyncThrowingStream.makeStream(of: JSON.self, bufferingPolicy: .bufferingNewest(16))
    let task = Task { [service] in
      do throws(ImageError) {
        let image = try await service.pull(reference, owner: caller.user, isAdministrator: caller.isAdministrator) {
          continuation.yield($0.json)
        }
        continuation.yield(image.json(asked: name))
        continuation.finish()
      } catch { continuation.finish(throwing: APIError(image: error)) }
    }
    continuation.onTermination = { _ in task.cancel() }
    // An error before the first byte has a status of its own.
    var iterator = lines.makeAsyncIterator()
    let first = try await iterator.next()
    var headers = HTTPHeaders()
    headers.add("content-type", "application/x-ndjson")
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      if let first { try await writer.write(first.bytes() + [0x0A]) }
      do { for try await line in lines { try await writer.write(line.bytes() + [0x0A]) } } catch let error as APIError {
        try await writer.write(error.json(requestID: nil).bytes() + [0x0A])
      }
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

  private func told<Value>(_ body: () throws(ImageError) -> Value) throws(APIError) -> Value {
    do throws(ImageError) { return try body() } catch { throw APIError(image: error) }
  }
}

/// The body of a request, piece by piece.
private actor Pieces {
  private var iterator: HTTPRequestBody.AsyncIterator
  private var bytesLeft: Int

  init(_ body: HTTPRequestBody, bytesMax: Int) { (iterator, bytesLeft) = (body.makeAsyncIterator(), bytesMax) }

  func next() async throws -> [UInt8]? {
    var iterator = iterator
    defer { self.iterator = iterator }
    let piece = try await iterator.next(isolation: self)
    bytesLeft -= piece?.count ?? 0
    // The server's own limit is that of the largest route.
    guard bytesLeft >= 0 else { throw APIError(.tooLarge, "the archive is too large") }
    return piece
  }
}

extension ImageProgress {
  fileprivate var json: JSON {
    V1.PullProgress(
      layers: Int64(layers), layersDone: Int64(layersDone), bytes: Int64(bytes),
      bytesTotal: bytesTotal.map { Int64($0) }
    ).json
  }
}

extension StoredImage {
  /// - Parameter asked: the name by which it was asked for.
  package func json(asked: String? = nil) -> JSON {
    let familiar = names.map { (try? ImageReference($0))?.familiar ?? $0 }
    let asked = asked.flatMap { (try? ImageReference($0))?.familiar }
    return [
      "name": .string(familiar.first { $0 == asked } ?? familiar.first ?? digest),
      "names": .array(familiar.map { .string($0) }), "digest": .string(digest), "owner": .string(owner),
      "size": .integer(Int64(byteCount)), "layers": .integer(Int64(layers.count)),
      "createdAt": .string(createdAt.description), "configuration": configuration.json,
    ]
  }
}

extension ImageConfiguration {
  fileprivate var json: JSON {
    [
      "entrypoint": .array(entrypoint.map { .string($0) }), "command": .array(command.map { .string($0) }),
      "environment": .array(environment.map { .string($0) }), "user": .string(user), "directory": .string(directory),
      "ports": .array(ports.map { .string("\($0.number)/\($0.transport.rawValue)") }),
      "volumes": .array(volumes.map { .string($0) }),
      "labels": .object(JSONObject(labels.sorted(by: <).map { ($0, .string($1)) })),
      "architecture": .string(architecture), "os": .string(os),
      "healthCheck": healthCheck?.json ?? .null,
    ]
  }
}

extension ImageConfiguration.HealthCheck {
  fileprivate var json: JSON {
    func milliseconds(_ duration: Duration) -> JSON { .integer(Int64(duration / .milliseconds(1))) }
    return [
      "test": .array(test.map { .string($0) }), "retries": .integer(retries),
      "intervalMilliseconds": milliseconds(interval), "timeoutMilliseconds": milliseconds(timeout),
      "startPeriodMilliseconds": milliseconds(startPeriod), "startIntervalMilliseconds": milliseconds(startInterval),
    ]
  }
}

extension APIError {
  package init(image error: ImageError) {
    var seconds: Int?
    let code: Code
    switch error.kind {
    case .invalidName, .refused: code = .invalid
    case .notFound: code = .notFound
    case .unauthorized: code = .forbidden
    case .rateLimited(let retryAfter): (code, seconds) = (.rateLimited, retryAfter.map { Int($0.components.seconds) })
    case .unavailable, .cancelled: code = .unavailable
    case .unsupported: code = .failedPrecondition
    case .storage: code = .storageFull
    }
    self.init(code, error.message, retryAfterSeconds: seconds)
  }
}
