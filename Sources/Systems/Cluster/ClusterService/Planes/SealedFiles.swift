import Bytes
import Crypto
import JSON
import Model
import Secrets
import Store

/// The shared files in the store, encrypted with the cluster key, which the store never sees.
///
/// Files, and the index that lists them, are cut into pieces that are named by their digests and never change. One small
/// record, the head, names the pieces of the index. So a file may be larger than a resource, and all files change in one
/// write.
struct SealedFiles: Sendable {
  struct File: Sendable, Equatable {
    var mode: UInt32
    var pieces: [String]
  }

  /// The spec of the head.
  fileprivate struct Head {
    /// The encrypted list of the pieces of the index.
    var sealedNames: String

    var json: JSON { ["index": .string(sealedNames)] }
  }

  /// The spec of a piece.
  fileprivate struct Piece {
    var sealed: String

    var json: JSON { ["value": .string(sealed)] }
  }

  /// By their paths below the state.
  typealias Index = [String: File]
  /// Sealed text by its name.
  typealias Pieces = [String: String]

  /// Names of owners have no control characters, and the API does not know the kinds.
  private static let owner = "\u{1}cluster"
  private static let pieceKind = "SharedPiece"
  private static let headKey = ResourceKey(owner: owner, kind: "SharedFiles", name: "head")
  private static let (headField, pieceField) = (SealedField("index", of: headKey), SealedField("piece", of: headKey))
  private static let pieceBytesMax = 192 << 10

  let store: ResourceStore
  let keys: SecretKeys

  private static func key(ofPiece name: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: pieceKind, name: name)
  }
  private static func name(of sealed: String) -> String { Hex.encode(Digest.sha256(sealed.utf8)) }

  /// `nil`: no control plane has used this store yet.
  static func head(in store: ResourceStore) async throws(StoreError) -> Resource? { try await store.find(headKey) }

  // MARK: Reading

  /// Whether it was written with this cluster key.
  func opens(_ head: Resource) -> Bool { (try? keys.open(Head(head.spec).sealedNames, in: Self.headField)) != nil }

  /// - Throws: ``StoreError`` `notFound` if the head has been replaced in the meantime, or `corrupted` if the index is
  ///   malformed.
  func index(of head: Resource) async throws -> Index {
    let list = try JSON.parse(keys.open(Head(head.spec).sealedNames, in: Self.headField).exposed())
    guard let names = [String](strings: list) else { throw StoreError.corrupted("the head of the shared files") }
    let json = try JSON.parse(try await content(names).exposed(), limits: JSONLimits(depthMax: 8, sizeMax: 64 << 20))
    return try Index(json)
  }

  func content(_ names: [String]) async throws -> Secret {
    var bytes: [UInt8] = []
    for name in names {
      let sealed = try Piece(await store.get(Self.key(ofPiece: name)).spec).sealed
      guard Self.name(of: sealed) == name else { throw StoreError.corrupted("piece \(name) of the shared files") }
      bytes += try keys.open(sealed, in: Self.pieceField).exposed()
    }
    return Secret(bytes)
  }

  // MARK: Writing

  /// - Returns: the names of its pieces, which are the same for the same content.
  func cut(_ content: Secret, into pieces: inout Pieces) throws(APIError) -> [String] {
    var names: [String] = []
    for start in stride(from: 0, to: content.count, by: Self.pieceBytesMax) {
      let part = content.withBytes { Secret($0[start...].prefix(Self.pieceBytesMax)) }
      let sealed = try keys.seal(part, in: Self.pieceField)
      let name = Self.name(of: sealed)
      names.append(name)
      pieces[name] = sealed
    }
    return names
  }

  /// - Parameters:
  ///   - pieces: at least those that the store lacks.
  ///   - head: the one that is replaced.
  /// - Throws: ``StoreError`` `conflict` or `alreadyExists` if that is not the present one.
  func write(_ index: Index, _ pieces: Pieces, replacing head: Resource?) async throws {
    var pieces = pieces
    let names = try cut(Secret(index.json.bytes()), into: &pieces)
    for (name, sealed) in pieces where try await store.find(Self.key(ofPiece: name)) == nil {
      try await store.apply(Self.record(Self.key(ofPiece: name), Piece(sealed: sealed).json))
    }
    let sealed = try keys.seal(Secret(JSON.array(names.map(JSON.string)).bytes()), in: Self.headField)
    let record = Self.record(Self.headKey, Head(sealedNames: sealed).json)
    guard let head else {
      // Others may be writing the first head, too, and need their pieces.
      try await store.create(record)
      return
    }
    try await store.update(record, expected: head.metadata.revision)
    try await Self.removePieces(from: store, except: Set(index.values.flatMap(\.pieces) + names))
  }

  static func remove(from store: ResourceStore) async throws(StoreError) {
    if try await head(in: store) != nil { try await store.delete(headKey) }
    try await removePieces(from: store, except: [])
  }

  private static func removePieces(from store: ResourceStore, except used: Set<String>) async throws(StoreError) {
    let unused = try await store.all(kind: pieceKind, owner: owner).filter { !used.contains($0.metadata.name) }
    for piece in unused { try await store.delete(piece.key) }
  }

  private static func record(_ key: ResourceKey, _ spec: JSON) -> Resource {
    Resource(kind: key.kind, metadata: Metadata(name: key.name, owner: key.owner), spec: spec)
  }
}

extension SealedFiles.Head {
  init(_ json: JSON) throws(StoreError) {
    guard let sealedNames = json["index"]?.stringValue else { throw .corrupted("the head of the shared files") }
    self.init(sealedNames: sealedNames)
  }
}

extension SealedFiles.Piece {
  init(_ json: JSON) throws(StoreError) {
    guard let sealed = json["value"]?.stringValue else { throw .corrupted("a piece of the shared files") }
    self.init(sealed: sealed)
  }
}

extension SealedFiles.File {
  init?(_ json: JSON) {
    guard let mode = json["mode"]?.integerValue, let pieces = [String](strings: json["pieces"]) else { return nil }
    self.init(mode: UInt32(truncatingIfNeeded: mode) & 0o666, pieces: pieces)
  }

  var json: JSON { ["mode": .integer(Int64(mode)), "pieces": JSON(words: pieces)] }
}

extension SealedFiles.Index {
  /// Throws if any entry is malformed, since a control plane deletes the files that the index does not list.
  init(_ json: JSON) throws(StoreError) {
    guard let members = json.objectValue?.members else { throw .corrupted("the index of the shared files") }
    self.init()
    for member in members {
      guard let file = SealedFiles.File(member.value) else {
        throw .corrupted("the entry for \(member.name) in the index of the shared files")
      }
      self[member.name] = file
    }
  }

  var json: JSON { .object(JSONObject(sorted { $0.key < $1.key }.map { ($0.key, $0.value.json) })) }
}
