import GRPC
import Gateway
import JSON
import Model
import NodeProtocol
import Store

extension Link.Key {
  init(_ key: ResourceKey) { self.init(owner: key.owner, kind: key.kind, name: key.name) }
}

extension ResourceKey {
  init(_ key: Link.Key?) { self.init(owner: key?.owner ?? "", kind: key?.kind ?? "", name: key?.name ?? "") }
}

extension Link.Resource {
  init(_ resource: Model.Resource) {
    let metadata = resource.metadata
    self.init(
      key: Link.Key(resource.key), uid: metadata.uid, generation: metadata.generation, labels: metadata.labels,
      annotations: metadata.annotations, createdAt: metadata.createdAt.milliseconds,
      deletedAt: metadata.deletedAt?.milliseconds ?? 0, spec: resource.spec.bytes(), status: resource.status.bytes())
  }

  /// About as much as it takes in a message.
  var byteCount: Int {
    [labels, annotations].joined().reduce(spec.count + status.count + 256) {
      $0 + $1.key.utf8.count + $1.value.utf8.count
    }
  }
}

extension Resource {
  init(_ sent: Link.Resource, finalizers: [String]) throws(APIError) {
    let key = ResourceKey(sent.key)
    self.init(
      kind: key.kind,
      metadata: Metadata(
        name: key.name, owner: key.owner, labels: sent.labels, annotations: sent.annotations, uid: sent.uid,
        generation: sent.generation, createdAt: Timestamp(milliseconds: sent.createdAt),
        deletedAt: sent.deletedAt == 0 ? nil : Timestamp(milliseconds: sent.deletedAt), finalizers: finalizers),
      spec: try JSON(object: sent.spec, "spec"), status: try JSON(object: sent.status, "status"))
  }
}

extension JSON {
  /// No bytes are an empty object. The error does not quote them, since they may be a secret.
  init(object bytes: [UInt8], _ field: String) throws(APIError) {
    guard let json = bytes.isEmpty ? [:] : try? JSON.parse(bytes), json.objectValue != nil else {
      throw .invalid(field, "is not a JSON object")
    }
    self = json
  }

  init(words: [String]) { self = .array(words.map { .string($0) }) }

  init(labels: [String: String]) {
    self = .object(JSONObject(labels.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
  }
}

extension [String] {
  /// Returns `nil` unless the value is an array that holds only strings.
  init?(strings json: JSON?) {
    guard let items = json?.arrayValue else { return nil }
    self = items.compactMap(\.stringValue)
    guard count == items.count else { return nil }
  }
}

extension UInt16 {
  /// Returns `nil` unless the value is an integer in the range of port numbers.
  init?(port json: JSON?) {
    guard let number = json?.integerValue else { return nil }
    self.init(exactly: number)
  }
}

extension [String: String] {
  init(labels: JSON?) {
    self.init((labels?.objectValue?.members ?? []).map { ($0.name, $0.value.stringValue ?? "") }) { $1 }
  }
}

extension APIError {
  /// Returns the error for a message from another node that cannot be decoded.
  static func malformed(_ message: String) -> APIError {
    APIError(.invalid, "\(message) from another node lacks a field, or has one that is not valid")
  }

  /// `nil` without bytes.
  init?(sent bytes: [UInt8]) {
    guard !bytes.isEmpty else { return nil }
    let json = (try? JSON.parse(bytes)) ?? [:]
    // A newer version may have further codes.
    self = APIError(envelope: json) ?? APIError(.internal, json["error"]?["message"]?.stringValue ?? "it has failed")
  }

  /// Of a call of the Node API, or of anything else.
  init(link error: any Error) {
    guard let status = error as? GRPCError else {
      self.init(wrapping: error)
      return
    }
    let codes: [Code] = [.invalid, .notFound, .alreadyExists, .forbidden, .failedPrecondition, .unauthenticated]
    self.init(
      codes.first { $0.grpcStatus == status.code.rawValue } ?? .unavailable,
      status.message.isEmpty ? "\(status.code)" : status.message)
  }

  var status: GRPCError { GRPCError(GRPCStatusCode(rawValue: Int32(code.grpcStatus)) ?? .unknown, message) }
}

/// Messages end after this much, so that heartbeats get through on a slow network.
let messageBytesUsual = 256 << 10

extension ResourceStore {
  /// Writes in few transactions. If one of them is refused for a reason that lies in a single write, the others still
  /// take effect.
  ///
  /// - Parameter despiteFullDisk: that is such a reason too, since deletions are still accepted.
  /// - Returns: the writes that were refused.
  @discardableResult
  func writeEach(_ writes: [Write], despiteFullDisk: Bool = false) async throws(StoreError) -> [(
    write: Write, error: StoreError
  )] {
    guard !writes.isEmpty else { return [] }
    if writes.count <= StoreLimits.batchWritesMax {
      do {
        _ = try await transaction(writes)
        return []
      } catch {
        switch error {
        case .notFound, .replaced, .conflict, .invalid, .tooLarge: if writes.count == 1 { return [(writes[0], error)] }
        case .storageFull where despiteFullDisk: if writes.count == 1 { return [(writes[0], error)] }
        default: throw error
        }
      }
    }
    let first = Array(writes.prefix(min(StoreLimits.batchWritesMax, writes.count / 2)))
    let refused = try await writeEach(first, despiteFullDisk: despiteFullDisk)
    return refused + (try await writeEach(Array(writes.dropFirst(first.count)), despiteFullDisk: despiteFullDisk))
  }
}

extension KindRegistry {
  /// Those that are placed on one node each.
  var placed: [KindDefinition] { kinds.filter(\.site.isNode) }

  /// Those that a worker has copies of.
  var mirrored: [KindDefinition] { kinds.filter(\.isMirrored) }

  /// Unlike the subscript, not by a plural or a short name.
  func named(_ kind: String) -> KindDefinition? { self[kind].flatMap { $0.kind == kind ? $0 : nil } }
}

extension KindDefinition {
  var isMirrored: Bool { if case .controlPlane = site { false } else { true } }

  func needs(of resource: Resource) -> NodeNeeds {
    if case .node(let needs) = site { needs(resource) } else { NodeNeeds() }
  }
}
