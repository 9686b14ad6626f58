import Glibc
import JSON
import Model

/// Records who requested what with which result, and security events of apps: one JSON object per line, in
/// `audit.jsonl` of a directory, mode 0600. Requests without a valid token are logged to separate files,
/// `strangers.jsonl`, so that they cannot push out the entries of users.
public final class AuditLog: Sendable {
  /// Maximum UTF-8 bytes of a text from a request.
  static let textBytesMax = 512

  public struct Entry: Sendable {
    public var time: Timestamp
    public var requestID: String
    /// `sub` of the token; `nil` before authentication.
    public var user: String?
    /// The owner for whom an administrator acted; `nil` when acting as themselves.
    public var owner: String?
    public var remoteAddress: String
    /// Why the request was forbidden.
    public var refusal: String?
    public var method: String
    public var path: String
    public var status: Int
    public var durationMicroseconds: Int64

    var json: JSON {
      var line: JSONObject = [
        "time": .string(time.description), "requestId": .string(requestID), "user": user.map { .string($0) } ?? .null,
        "remote": .string(remoteAddress), "method": .string(method), "path": .string(path),
        "status": .integer(Int64(status)), "micros": .integer(durationMicroseconds),
      ]
      if let owner { line["owner"] = .string(owner) }
      if let refusal { line["refusal"] = .string(refusal) }
      return .object(line)
    }
  }

  /// A security event of a workload, as reported by the node.
  public struct WorkloadEntry: Sendable {
    public var time: Timestamp
    /// Owner of the workload.
    public var user: String
    /// The singular name of its kind, which is the name of the field with its name.
    public var kind: String
    public var name: String
    /// Such as `CAPABILITY_DENIED`.
    public var event: String
    public var detail: String

    public init(time: Timestamp, user: String, kind: String, name: String, event: String, detail: String) {
      self.time = time
      self.user = user
      self.kind = kind
      self.name = name
      self.event = event
      self.detail = detail
    }

    var json: JSON {
      [
        "time": .string(time.description), "user": .string(user), kind: .string(name), "event": .string(event),
        "detail": .string(detail),
      ]
    }
  }

  private let users: AuditJournal
  private let strangers: AuditJournal

  /// - Parameters:
  ///   - directory: created with mode 0700 if it does not exist.
  ///   - sizeMax: maximum bytes of one file.
  /// - fileCountMax: number of files kept for users, including the current one; for requests without a valid token
  ///   there are two.
  /// - Throws: ``APIError`` `unavailable` when the directory cannot be written.
  public init(directory: String, sizeMax: Int = 16 << 20, fileCountMax: Int = 8) throws(APIError) {
    if mkdir(directory, 0o700) != 0, errno != EEXIST {
      throw APIError(.unavailable, "audit directory \(directory): \(String(cString: strerror(errno)))")
    }
    users = try AuditJournal(path: directory + "/audit.jsonl", sizeMax: sizeMax, fileCountMax: fileCountMax)
    strangers = try AuditJournal(path: directory + "/strangers.jsonl", sizeMax: sizeMax, fileCountMax: 2)
  }

  public func record(_ entry: Entry) {
    var entry = entry
    entry.method = AuditLog.cut(entry.method)
    entry.path = AuditLog.cut(entry.path)
    (entry.user == nil ? strangers : users).add { [entry] in entry.json }
  }

  public func record(_ entry: WorkloadEntry) {
    var entry = entry
    entry.detail = AuditLog.cut(entry.detail)
    users.add { [entry] in entry.json }
  }

  /// Counts a request without a valid token that is not logged because there are too many from its address.
  func leaveOutStranger() { strangers.leaveOut() }

  /// Includes the lines that are still queued. Blocks.
  func page(_ search: AuditSearch, ofStrangers: Bool) throws(APIError) -> (items: [JSON], next: AuditSearch.Position?) {
    let journal = ofStrangers ? strangers : users
    journal.flush()
    return try search.page(of: journal.paths)
  }

  /// Writes all queued lines. Blocks until that is done.
  public func flush() {
    users.flush()
    strangers.flush()
  }

  private static func cut(_ text: String) -> String {
    guard text.utf8.count > textBytesMax else { return text }
    return String(decoding: text.utf8.prefix(textBytesMax), as: UTF8.self) + "…"
  }
}
