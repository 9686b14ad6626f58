import HTTP
import HTTPServer
import JSON
import Model
import YAML

/// Parses requests, with errors that name the parameter or field.
extension HTTPRequest {
  /// Rejects unknown and duplicate parameters.
  public func checkQuery(_ names: Set<String>, repeatable: Set<String> = []) throws(APIError) {
    guard let query = head.query, !query.isEmpty else { return }
    var seen: Set<String> = []
    for pair in query.split(separator: "&") {
      guard let name = PercentCoding.decode(pair.prefix { $0 != "=" }, plusIsSpace: true),
        PercentCoding.decode(pair.drop { $0 != "=" }, plusIsSpace: true) != nil
      else { throw .invalid("query", "is not percent-encoded UTF-8") }
      guard names.contains(name) || repeatable.contains(name) else {
        let known = names.union(repeatable).sorted().joined(separator: ", ")
        throw .invalid(String(name.prefix(80)), "is not a known parameter", accepted: known.isEmpty ? "none" : known)
      }
      guard repeatable.contains(name) || seen.insert(name).inserted else { throw .invalid(name, "is given twice") }
    }
  }

  public func queryTime(_ name: String) throws(APIError) -> Timestamp? {
    guard let text = query(name).first else { return nil }
    guard let time = Timestamp(text) else {
      throw .invalid(
        name, "is \"\(text.prefix(80))\"", accepted: "an RFC 3339 time in UTC, such as 2026-01-31T12:00:00Z")
    }
    return time
  }

  public func queryFlag(_ name: String) throws(APIError) -> Bool {
    switch query(name).first {
    case nil, "false": return false
    case "true": return true
    case .some(let text): throw .invalid(name, "is \"\(text.prefix(80))\"", accepted: "true or false")
    }
  }

  public func queryInteger(_ name: String, _ range: ClosedRange<Int64>) throws(APIError) -> Int64? {
    guard let text = query(name).first else { return nil }
    let isPlain = text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    guard isPlain, let value = Int64(text), range.contains(value) else {
      throw .invalid(
        name, "is \"\(text.prefix(80))\"", accepted: "integer from \(range.lowerBound) to \(range.upperBound)")
    }
    return value
  }

  public func queryChoice<Choice: RawRepresentable & CaseIterable>(
    _ name: String, _ type: Choice.Type
  ) throws(APIError) -> Choice? where Choice.RawValue == String {
    guard let text = query(name).first else { return nil }
    guard let choice = Choice(rawValue: text) else {
      let accepted = Choice.allCases.map(\.rawValue).joined(separator: ", ")
      throw .invalid(name, "is \"\(text.prefix(80))\"", accepted: accepted)
    }
    return choice
  }

  /// The revision in `If-Match`: `nil` without the header, 0 for `*`.
  public func expectedRevision() throws(APIError) -> Int64? {
    guard let text = headers["if-match"] else { return nil }
    if text == "*" { return 0 }
    let digits = text.hasPrefix("\"") && text.hasSuffix("\"") && text.count > 2 ? text.dropFirst().dropLast() : ""
    guard let revision = Int64(digits), revision > 0 else {
      throw .invalid("If-Match", "is \(text.prefix(80))", accepted: "a revision in quotes, such as \"42\", or *")
    }
    return revision
  }

  /// Evaluates `If-None-Match`: `*` fails if the resource exists, otherwise the listed revisions must not match (RFC
  /// 9110 section 13.1.2).
  ///
  /// - Returns: whether the resource must not exist.
  func requireNoMatch(_ present: Resource?) throws -> Bool {
    let tags = headers.values(of: "if-none-match").joined(separator: ",").split(separator: ",").map { tag in
      tag.filter { $0 != " " && $0 != "\t" }
    }
    for tag in tags where tag != "*" {
      let digits = tag.hasPrefix("W/") ? tag.dropFirst(2) : tag[...]
      guard digits.count > 2, digits.hasPrefix("\""), digits.hasSuffix("\"") else {
        throw APIError.invalid(
          "If-None-Match", "has \(tag.prefix(80))", accepted: "* or revisions in quotes, such as \"42\"")
      }
      if let present, digits.dropFirst().dropLast() == String(present.metadata.revision) {
        throw HTTPFailure.exists(present.key)
      }
    }
    guard tags.contains("*") else { return false }
    if let present { throw HTTPFailure.exists(present.key) }
    return true
  }

  /// Whether the client accepts this content type (RFC 9110 section 12.5.1; quality 0 means no).
  public func accepts(_ contentType: String) -> Bool {
    let values = headers.values(of: "accept")
    guard !values.isEmpty else { return true }
    let family = contentType.prefix { $0 != "/" } + "/*"
    for range in values.joined(separator: ",").split(separator: ",") {
      let parts = range.split(separator: ";").map { $0.filter { $0 != " " && $0 != "\t" }.lowercased() }
      guard let type = parts.first, type == contentType || type == "*/*" || type == family else { continue }
      let quality = parts.dropFirst().first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1
      if quality > 0 { return true }
    }
    return false
  }

  public func requireAccept(_ contentTypes: String...) throws(APIError) {
    guard contentTypes.contains(where: accepts) else {
      throw APIError(
        .notAcceptable, "Accept allows none of: \(contentTypes.joined(separator: ", "))", field: "Accept",
        accepted: contentTypes.joined(separator: ", "))
    }
  }

  private var mediaType: String {
    (headers["content-type"] ?? "").prefix { $0 != ";" }.filter { $0 != " " }.lowercased()
  }

  /// Parses the documents of the body: one JSON value, or YAML documents. Large bodies are processed outside of the
  /// event loop, in the owner's turn, so `body` should contain all work that grows with their size.
  ///
  /// - Parameters:
  ///   - roundsIntegers: `false`: an integer that would lose digits is an error.
  ///   - bytesMax: The size limit of the body, if it is not the usual one.
  public func withDocuments<Value: Sendable>(
    roundsIntegers: Bool = true, bytesMax: Int? = nil, _ body: @Sendable ([JSON]) async throws -> Value
  ) async throws -> Value {
    let isYAML: Bool
    switch mediaType {
    case "application/json": isYAML = false
    case "application/yaml", "application/x-yaml", "text/yaml": isYAML = true
    default:
      throw APIError(
        .unsupportedMediaType, "Content-Type is \"\(mediaType.prefix(80))\"", field: "Content-Type",
        accepted: "application/json, application/yaml")
    }
    let content = try await content(bytesMax: bytesMax ?? documentBytesMax)
    return try await Share.work(on: content.count) {
      try await body(HTTPRequest.parse(content, isYAML: isYAML, roundsIntegers: roundsIntegers))
    }
  }

  var documentBytesMax: Int { path == "/v1/apply" ? Gateway.applyBytesMax : Gateway.bodyBytesMax }

  private func content(bytesMax: Int) async throws -> [UInt8] {
    var content: [UInt8] = []
    for try await piece in body {
      guard content.count + piece.count <= bytesMax else {
        throw HTTPFailure(.contentTooLarge, "the content is larger than \(bytesMax) bytes")
      }
      try Share.current?.hold(piece.count)
      content += piece
    }
    return content
  }

  private static func parse(_ content: [UInt8], isYAML: Bool, roundsIntegers: Bool) throws(APIError) -> [JSON] {
    if isYAML {
      do {
        let limits = YAMLLimits(forByteCount: content.count, roundsIntegers: roundsIntegers)
        return try YAML.parse(content, limits: limits).map(\.value).filter { !$0.isNull }
      } catch {
        if case .roundedInteger(let text) = error.reason { throw .roundedInteger(text, in: "body") }
        throw APIError(.invalid, "the body is not valid YAML: \(error)", field: "body")
      }
    }
    do {
      return [try JSON.parse(content, limits: JSONLimits(roundsIntegers: roundsIntegers))]
    } catch {
      if case .roundedInteger(let text) = error.reason { throw .roundedInteger(text, in: "body") }
      throw APIError(.invalid, "the body is not valid JSON: \(error)", field: "body")
    }
  }

  /// Parses a body with exactly one document.
  public func withDocument<Value: Sendable>(
    roundsIntegers: Bool = true, bytesMax: Int? = nil, _ body: @Sendable (JSON) async throws -> Value
  ) async throws -> Value {
    try await withDocuments(roundsIntegers: roundsIntegers, bytesMax: bytesMax) { documents in
      guard documents.count == 1, let document = documents.first else {
        throw APIError.invalid("body", "has \(documents.count) documents", accepted: "one document")
      }
      return try await body(document)
    }
  }

  /// The only document of the body.
  public func document() async throws -> JSON { try await withDocument { $0 } }
}

extension HTTPFailure {
  /// The resource exists, which `If-None-Match` forbids.
  static func exists(_ key: ResourceKey) -> HTTPFailure {
    HTTPFailure(HTTPStatus(412), "\(key.kind) \"\(key.name)\" already exists, which If-None-Match forbids")
  }
}

extension HTTPResponse {
  /// A JSON response that may be long: it is sent in chunks, as fast as the client reads.
  public static func json(text: [UInt8]) throws(APIError) -> HTTPResponse {
    guard text.count > Share.longBytes else { return HTTPResponse(contentType: "application/json", text) }
    try Share.current?.hold(text.count)
    var headers = HTTPHeaders()
    headers.add("content-type", "application/json")
    let body = HTTPResponse.Body.stream(length: text.count) { writer in
      for start in stride(from: 0, to: text.count, by: 64 << 10) {
        try await writer.write(Array(text[start..<min(start + (64 << 10), text.count)]))
      }
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

  public static func json(_ value: JSON, status: HTTPStatus = .ok) -> HTTPResponse {
    HTTPResponse(status, contentType: "application/json", value.bytes())
  }

  /// A resource with its revision as `ETag`, the value for `If-Match`.
  public static func resource(_ resource: Resource, status: HTTPStatus = .ok) -> HTTPResponse {
    var response = json(resource.json, status: status)
    response.headers.set("etag", "\"\(resource.metadata.revision)\"")
    return response
  }
}
