import Async
import Bytes
import Crypto
import JSON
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

  init(_ json: JSON) {
    self.init(
      key: ResourceKey(owner: json["owner"].text, kind: json["kind"].text, name: json["name"].text),
      uid: json["uid"].text)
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
  init(_ json: JSON) {
    self.init(
      process: json["process"].text, run: json["run"].text, keptAt: Timestamp(milliseconds: json["keptAt"].whole))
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
  private let writeLock = Turns(1)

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
      found[LogHolder(holder)] = json["logs"].items.map { KeptLog($0) }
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
