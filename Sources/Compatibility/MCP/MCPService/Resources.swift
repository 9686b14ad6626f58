import Async
import Bytes
import CommonSchema
import HTTP
import JSON
import JSONRPC
import Model

/// Logs and files as resources of the protocol.
struct Resources {
  static let templates: JSON = [
    [
      "uriTemplate": "aether://{kind}/{name}/logs", "name": "logs", "mimeType": "text/plain",
      "description": "The last lines of the log of a workload, such as an agent, pod or job.",
    ],
    [
      "uriTemplate": "aether://{kind}/{name}/files/{+path}", "name": "files",
      "description": "A file of up to 1 MiB, or the entries of a directory, in a workload that runs commands.",
    ],
  ]

  private static let scheme = "aether://"
  private static let fileBytesMax = 1 << 20
  private static let subscriptionsMax = 16
  /// A log that keeps growing is reported this often.
  private static let noticePause = Duration.seconds(2)

  let api: API
  let revision: Revision

  /// The logs, kind by kind. A cursor is a kind, a colon, and the API's token for its next page.
  func list(from cursor: String?) async throws -> JSON {
    let kinds = api.kinds(with: .logs, isOwn: true).drop { cursor?.hasPrefix($0.singular + ":") == false }
    guard !kinds.isEmpty else { throw RPCError(.invalidParameters, "params.cursor is not a nextCursor of this list") }
    var (found, token) = ([JSON](), cursor.map { String($0.drop { $0 != ":" }.dropFirst()) })
    for kind in kinds {
      let page = try await translatingErrors { try await api.page(of: kind, from: exchange(&token, with: nil)) }
      found += page.items.map { item in
        let target = Target(kind: kind, name: item.metadata.name)
        return [
          "uri": .string("\(Resources.scheme)\(kind.singular)/\(PercentCoding.encode(target.name))/logs"),
          "name": .string("log of \(target)"), "mimeType": "text/plain",
        ]
      }
      if let next = page.continue {
        return ["resources": .array(found), "nextCursor": .string("\(kind.singular):\(next)")]
      }
    }
    return ["resources": .array(found)]
  }

  func read(_ uri: String) async throws -> JSON {
    let content = try await translatingErrors(of: uri) { () -> JSON in
      let (target, path) = try locate(uri)
      guard let path else {
        return ["mimeType": "text/plain", "text": .string(try await api.log(of: target, lines: 1000))]
      }
      switch try await api.read(path, in: target, offset: 0, length: Resources.fileBytesMax) {
      case .directory(let entries): return ["mimeType": "application/json", "text": .string(entries.text())]
      case .file(let bytes, let size):
        guard size <= Resources.fileBytesMax else {
          throw APIError(.tooLarge, "the file has \(size) bytes, which is more than 1 MiB; read_file reads it in parts")
        }
        return String(text: bytes).map { ["mimeType": "text/plain", "text": .string($0)] }
          ?? ["mimeType": "application/octet-stream", "blob": .string(Base64.encode(bytes))]
      }
    }
    return ["contents": [content.with(["uri": .string(uri)])]]
  }

  /// Tells when logs have grown, until the client leaves. Other subscriptions are left out of the acknowledgement.
  func listen(_ call: Call, _ notify: Server.Notify) async throws -> JSON {
    let wanted = Set((call.parameters["notifications"]?["resourceSubscriptions"]).words)
    guard call.parameters["notifications"]?.objectValue != nil, wanted.count <= Resources.subscriptionsMax else {
      throw RPCError(
        .invalidParameters,
        "params.notifications must be an object with up to \(Resources.subscriptionsMax) resourceSubscriptions")
    }
    var logs: [(uri: String, target: Target, lastLine: String?)] = []
    for uri in wanted.sorted() {
      try await translatingErrors(of: uri) {
        if case (let target, nil) = try locate(uri) {
          logs.append((uri, target, try await api.log(of: target, lines: 1)))
        }
      }
    }
    let meta = JSON.object([Revision.prefix + "subscriptionId": call.id])
    let honoured: JSON = logs.isEmpty ? [:] : ["resourceSubscriptions": .array(logs.map { .string($0.uri) })]
    try await notify(
      .notification(
        method: "notifications/subscriptions/acknowledged", parameters: ["_meta": meta, "notifications": honoured]))
    let due = Monitor<Set<Int>>([])
    return try await withThrowingTaskGroup(of: Void.self, returning: JSON.self) { group in
      for (index, log) in logs.enumerated() {
        group.addTask { [api] in try await api.follow(logOf: log.target) { due.update { _ = $0.insert(index) } } }
      }
      while true {
        for index in try await due.when({ $0.isEmpty ? nil : exchange(&$0, with: []) }).sorted() {
          let log = logs[index]
          // That a log can no longer be read is a change as well; reading it tells the client why.
          logs[index].lastLine = try? await api.log(of: log.target, lines: 1)
          try Task.checkCancellation()
          guard logs[index].lastLine != log.lastLine else { continue }
          try await notify(
            .notification(
              method: "notifications/resources/updated", parameters: ["_meta": meta, "uri": .string(log.uri)]))
        }
        try await Task.sleep(for: Resources.noticePause)
      }
    }
  }

  /// - Returns: no path for a log.
  private func locate(_ uri: String) throws(APIError) -> (target: Target, path: String?) {
    let parts = uri.dropFirst(Resources.scheme.count)
      .split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false).map { PercentCoding.decode($0) }
    if uri.hasPrefix(Resources.scheme), parts.count >= 3, let kind = parts[0], let name = parts[1], !name.isEmpty {
      if parts.count == 3, parts[2] == "logs", api.kinds(with: .logs).map(\.singular).contains(kind) {
        return (Target(kind: try api.kind(kind), name: name), nil)
      }
      if parts.count == 4, parts[2] == "files", api.kinds(with: .exec).map(\.singular).contains(kind),
        let path = parts[3]
      {
        return (Target(kind: try api.kind(kind), name: name), path)
      }
    }
    throw APIError(.notFound, "there is no such resource; resources/templates/list has the forms of URIs")
  }

  private func translatingErrors<Value>(of uri: String? = nil, _ work: () async throws -> Value) async throws -> Value {
    do { return try await work() } catch let error as APIError {
      let code: RPCError.Code =
        switch error.code {
        case .notFound: revision.hasHandshake ? .resourceNotFound : .invalidParameters
        case .invalid, .tooLarge: .invalidParameters
        default: .internal
        }
      throw RPCError(code, error.description, data: uri.map { ["uri": .string($0)] })
    }
  }
}
