import Async
import Bytes
import Crypto
import JSON
import Logging
import Model
import Synchronization
import System

/// The workload whose deletion also deletes kept logs. It is the deployment or pod of a replica, and otherwise the
/// process itself.
struct LogHolder: Sendable, Hashable {
  let key: ResourceKey
  let uid: String

  var json: JSON {
    ["owner": .string(key.owner), "kind": .string(key.kind), "name": .string(key.name), "uid": .string(uid)]
  }
}

extension LogHolder {
  init(_ resource: Resource) { self.init(key: resource.key, uid: resource.metadata.uid) }

  /// Returns `nil` if a field is missing.
  init?(json: JSON) {
    guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
      let name = json["name"]?.stringValue, let uid = json["uid"]?.stringValue
    else { return nil }
    self.init(key: ResourceKey(owner: owner, kind: kind, name: name), uid: uid)
  }
}

/// The end of the log that a process had when it was removed from the node.
struct KeptLog: Sendable {
  let process: String
  /// The identifier of the last run in the log.
  let run: String
  let keptAt: Timestamp

  var json: JSON { ["process": .string(process), "run": .string(run), "keptAt": .integer(keptAt.milliseconds)] }
}

extension KeptLog {
  /// Returns `nil` if a field is missing.
  init?(json: JSON) {
    guard let process = json["process"]?.stringValue, let run = json["run"]?.stringValue,
      let keptAt = json["keptAt"]?.integerValue
    else { return nil }
    self.init(process: process, run: run, keptAt: Timestamp(milliseconds: keptAt))
  }
}

extension JSON {
  /// Returns the decoded items of an array, or `nil` if this is not an array or an item cannot be decoded.
  func decodedItems<Item>(_ decode: (JSON) -> Item?) -> [Item]? {
    guard let items = arrayValue else { return nil }
    let decoded = items.compactMap(decode)
    return decoded.count == items.count ? decoded : nil
  }
}

/// Stores the kept logs of this node. Each holder has a folder with `index.json` and one file for each process name.
final class KeptLogFiles: Sendable {
  /// The maximum number of logs for each holder. The oldest is removed first.
  static let countMax = 32
  /// The maximum size of each log.
  static let bytesMax = 512 << 10

  private let directory: String
  /// The logs of each holder, oldest first.
  private let index: Mutex<[LogHolder: [KeptLog]]>
  private let writeLock = AsyncSemaphore(1)

  init(directory: String) {
    self.directory = directory
    var found: [LogHolder: [KeptLog]] = [:]
    for name in (try? Files.names(in: directory)) ?? [] {
      let bytes: [UInt8]?
      do { bytes = try Files.readIfPresent("\(directory)/\(name)/index.json") } catch { continue }
      // Nothing here is synced, so a power cut may leave it incomplete.
      guard let json = bytes.flatMap({ try? JSON.parse($0) }), let holder = json["holder"] else {
        try? Files.removeTree("\(directory)/\(name)")
        continue
      }
      guard let holder = LogHolder(json: holder), let logs = json["logs"]?.decodedItems(KeptLog.init(json:)) else {
        Logger("cells").warning("the index of kept logs is not valid", ["folder": .string("\(directory)/\(name)")])
        continue
      }
      found[holder] = logs
    }
    index = Mutex(found)
  }

  var holders: [LogHolder] { index.withLock { Array($0.keys) } }

  func logs(of holder: LogHolder) -> [KeptLog] { index.withLock { $0[holder] ?? [] } }

  /// Returns a holder's folder. Its name depends on the holder's key too, since the uid comes from an annotation that
  /// any owner can write.
  private func folder(_ holder: LogHolder) -> String { directory + "/" + Self.digest(holder.json.text()) }
  private func path(_ process: String, _ holder: LogHolder) -> String {
    "\(folder(holder))/\(Self.digest(process)).log"
  }
  private static func digest(_ text: String) -> String { Hex.encode(Digest.sha256(text.utf8).prefix(16)) }

  /// Stores a log, replacing the one that was kept for the same process name.
  func write(_ bytes: [UInt8], _ log: KeptLog, _ holder: LogHolder) async throws {
    await writeLock.enter()
    defer { writeLock.leave() }
    let all = logs(of: holder).filter { $0.process != log.process } + [log]
    let kept = Array(all.suffix(Self.countMax))
    // The holder is indexed before the write, so that files left by a full disk are removed with it.
    index.withLock { $0[holder] = $0[holder] ?? [] }
    try await Thread.attempt(name: "kept-log") { [self] in
      try Files.makeDirectories(folder(holder))
      try Files.replace(path(log.process, holder), with: bytes, durable: false)
      let record: JSON = ["holder": holder.json, "logs": .array(kept.map(\.json))]
      try Files.replace(folder(holder) + "/index.json", with: record.bytes(), durable: false)
      for old in all.dropLast(Self.countMax) { try Files.removeTree(path(old.process, holder)) }
    }
    index.withLock { $0[holder] = kept }
  }

  func read(_ process: String, _ holder: LogHolder) async throws -> [UInt8] {
    try await Thread.attempt(name: "kept-log") { [self] in try Files.readIfPresent(path(process, holder)) ?? [] }
  }

  func remove(_ holder: LogHolder) async throws {
    guard index.withLock({ $0[holder] != nil }) else { return }
    await writeLock.enter()
    defer { writeLock.leave() }
    try await Thread.attempt(name: "kept-log") { [self] in try Files.removeTree(folder(holder)) }
    index.withLock { $0[holder] = nil }
  }
}
