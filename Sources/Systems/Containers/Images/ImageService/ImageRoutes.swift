import Containerfile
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
import System

/// Routes for images. Each user sees their own.
struct ImageRoutes: Sendable {
  let service: ImageService
  let gateway: Gateway

  /// Of one image, since all owners share one index.
  private static let namesMax = 1000

  var all: [Route] {
    [
      Route(.get, "/v1/images", list), Route(.post, "/v1/images", load), Route(.get, "/v1/images/{name}", show),
      Route(.delete, "/v1/images/{name}", remove), Route(.post, "/v1/image-pulls", pull),
      Route(.post, "/v1/image-prunes", prune), Route(.post, "/v1/images/{name}/tags", tag),
      Route(.get, "/v1/images/{name}/configuration", configuration), Route(.get, "/v1/images/{name}/history", history),
      Route(.get, "/v1/image-updates", updates),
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
    let images = service.store.images(owner: try caller(context, to: .get).listedOwner).filter {
      !service.store.isDeleted($0)
    }
    return try .json(text: JSON.object(["items": .array(images.map { $0.json() })]).bytes())
  }

  @Sendable private func show(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let (name, owner) = (context.parameter("name"), try caller(context, to: .get).user)
    return .json(try told { () throws(ImageError) in try service.store.image(name, owner: owner).json(asked: name) })
  }

  @Sendable private func updates(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["selector"])
    try request.requireAccept("application/json")
    let selector = try LabelSelector(request.query("selector").first ?? "")
    let report = ImageUpdateReport(service: service, gateway: gateway, caller: try caller(context, to: .get))
    return try .json(text: V1.ImageUpdateList(items: try await report.items(selector: selector)).json.bytes())
  }

  private func history(of request: HTTPRequest, _ context: HTTPContext) async throws -> ImageHistory {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let (name, owner) = (context.parameter("name"), try caller(context, to: .get).user)
    return try await Thread.attempt(name: "image-history") {
      try told { () throws(ImageError) in try service.store.history(of: name, owner: owner) }
    }
  }

  @Sendable private func configuration(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try .json(text: try await history(of: request, context).document.bytes())
  }

  @Sendable private func history(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let steps = try await history(of: request, context).steps.reversed().map { step in
      V1.ImageStep(
        createdAt: step.createdAt, createdBy: step.command, comment: step.comment,
        size: Int64(step.layer.map(service.store.byteCount) ?? 0))
    }
    return try .json(text: V1.ImageHistory(items: steps).json.bytes())
  }

  @Sendable private func tag(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let (name, owner) = (context.parameter("name"), try caller(context, to: .apply).user)
    var reader = try FieldReader(try await request.document(), path: "")
    let new = try ImageReference(tag: try reader.string("name"), field: "name")
    try reader.refuseUnknown()
    do throws(ImageError) {
      let image = try service.store.image(name, owner: owner)
      if !image.names.contains(new.description) {
        guard image.names.count < Self.namesMax else {
          throw ImageError(.unsupported, "an image has at most \(Self.namesMax) names; remove some")
        }
        try await service.store.name(image.digest, as: [new], owner: owner)
      }
      return .json(try service.store.image(image.digest, owner: owner).json(asked: new.description))
    } catch { throw APIError(image: error) }
  }

  @Sendable private func remove(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["purge"])
    let (name, owner) = (context.parameter("name"), try caller(context, to: .delete).user)
    let image = try told { () throws(ImageError) in try service.store.image(name, owner: owner) }
    let keepsName = image.names.count > 1 && image.names.contains((try? ImageReference(name))?.description ?? "")
    if try !request.queryFlag("purge"), !keepsName, !service.store.isDeleted(image) {
      let metadata = Metadata(name: name, owner: owner, uid: StoreOptions.randomUID())
      var remains = TrashItem(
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
      let keptByTrash = service.store.images().count(where: service.store.isDeleted)
      return .json(
        V1.ImagePrune(
          images: Int64(count.images), layers: Int64(count.layers), bytes: Int64(count.bytes),
          keptByTrash: keptByTrash > 0 ? Int64(keptByTrash) : nil
        ).json)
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

  @Sendable private func pull(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/x-ndjson")
    let caller = try caller(context, to: .apply)
    var reader = try FieldReader(try await request.document(), path: "")
    let name = try reader.string("name")
    let platform = try Self.platform(try reader.optionalString("platform"))
    let logins = try GivenLogins(&reader)
    try reader.refuseUnknown()
    return try await .transfer { [service] progress in
      try await service.pull(ImageReference(name), platform: platform, for: caller, logins: logins, progress: progress)
        .json(asked: name)
    }
  }

  /// Parses the platform of a pull. Returns `nil` for that of the node.
  private static func platform(_ text: String?) throws(APIError) -> Platform? {
    guard let text else { return nil }
    let node = BuildPlatform(architecture: Platform.currentArchitecture)
    guard let wanted = BuildPlatform(text, on: node) else {
      throw .invalid("platform", "is \"\(text.prefix(80))\"", accepted: BuildPlatform.accepted)
    }
    if wanted.hasSameOSAndArchitecture(as: node) { return nil }
    return Platform(os: wanted.os, architecture: wanted.architecture, variant: wanted.variant)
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

extension ImageReference {
  /// A name that can be given to an image.
  package init(tag text: String, field: String) throws(APIError) {
    do throws(ImageError) { try self.init(text) } catch { throw APIError(.invalid, error.message, field: field) }
    guard digest == nil, !text.hasPrefix("sha256:") else {
      throw .invalid(field, "is \"\(text)\"", accepted: "a name without a digest, such as ghcr.io/ada/shop:1.0")
    }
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
