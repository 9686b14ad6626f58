import Records
import Packages
import Bytes
import JSON
import Update

/// An installed release of the host below `versions/`.
public struct HostRelease: Sendable, Hashable, CustomStringConvertible {
  /// SHA-256 of its manifest, which contains the digests of its files.
  public var id: [UInt8]
  public var version: HostVersion

  public init(id: [UInt8], version: HostVersion) {
    self.id = id
    self.version = version
  }

  /// The id as 64 hexadecimal digits: the name of its directory.
  public var hex: String { Hex.encode(id) }
  public var description: String { "\(version) (\(hex.prefix(12)))" }

  public static func == (left: HostRelease, right: HostRelease) -> Bool { left.id == right.id }
  public func hash(into hasher: inout Hasher) { hasher.combine(id) }
}

/// A version that a host can run.
public typealias HostSlot = UpdateSlot<HostRelease>
/// Determines which version of the host starts next.
public typealias HostRecord = UpdateRecord<HostRelease>

extension HostSlot: CustomStringConvertible {
  public var description: String { release?.description ?? "the installed one" }
}

extension HostRecord {
  /// Releases that must be kept on disk.
  public var releases: Set<HostRelease> {
    Set([current.release, previous?.release, trial?.release].compactMap { $0 })
  }

  /// The version to start now. A start of a release on trial is counted: the record must be stored before the release
  /// is started.
  ///
  /// - Parameter installed: version of the installed program, which is preferred if a newer one has been installed
  ///   manually.
  public mutating func nextStart(installed: HostVersion) -> HostSlot {
    if let release = trial?.release, release.version < installed { trial = nil }
    if let release = current.release, release.version < installed {
      current = .installed
      previous = nil
    }
    if let release = previous?.release, release.version < installed { previous = nil }
    assert(!releases.contains { $0.version < installed }, "a release older than the installed one could start")
    return nextStart()
  }
}

// MARK: Storage

extension HostRecord {
  private static let kind = "aether-host"
  static let bytesMax = 65_536
  static let startsMax = 100
  private static let reasonBytesMax = 500

  public func encoded() -> [UInt8] {
    var object: JSONObject = ["current": current.json]
    object["previous"] = previous?.json
    object["trial"] = trial.map { ["release": $0.release.json, "startsLeft": .integer(Int64($0.startsLeft))] }
    switch outcome {
    case .confirmed(let release)?: object["outcome"] = ["release": release.json]
    case .rolledBack(let release, let reason)?:
      object["outcome"] = [
        "release": release.json, "rolledBack": .string(String(reason.prefix(Self.reasonBytesMax))),
      ]
    case nil: break
    }
    return CheckedDocument.encode(Self.kind, .object(object))
  }

  public init(encoded bytes: [UInt8]) throws(RecordError) {
    self.init()
    let fields = try CheckedDocument.decode(Self.kind, bytes)
    current = try HostSlot(fields.reader("current"))
    if fields.has("previous") { previous = try HostSlot(fields.reader("previous")) }
    if fields.has("trial") {
      let inner = try fields.reader("trial")
      trial = Trial(
        try HostRelease(inner.reader("release")), startsLeft: try inner.int("startsLeft", 0...Int64(Self.startsMax)))
    }
    if fields.has("outcome") {
      let inner = try fields.reader("outcome")
      let release = try HostRelease(inner.reader("release"))
      outcome =
        inner.has("rolledBack") ? .rolledBack(release, reason: try inner.text("rolledBack")) : .confirmed(release)
    }
  }
}

extension HostSlot {
  fileprivate var json: JSON { release.map { ["release": $0.json] } ?? ["installed": true] }

  fileprivate init(_ fields: RecordReader) throws(RecordError) {
    self = fields.has("release") ? .release(try HostRelease(fields.reader("release"))) : .installed
  }
}

extension HostRelease {
  fileprivate var json: JSON { ["id": .string(hex), "version": .string(version.description)] }

  fileprivate init(_ fields: RecordReader) throws(RecordError) {
    guard let version = HostVersion(try fields.text("version")) else { throw fields.error("version") }
    self.init(id: try fields.hex("id", count: 32), version: version)
  }
}
