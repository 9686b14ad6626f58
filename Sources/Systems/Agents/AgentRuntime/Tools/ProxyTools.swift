import HTTP
import JSON

/// Tools whose work is done, and whose limits are enforced, by the node.
extension Tool {
  private static let methods = ["GET", "POST", "PUT", "PATCH", "DELETE"]
  /// Browsers read all of these as Windows-1252 (WHATWG Encoding, section 4.2).
  private static let westernCharsets = ["windows-1252", "cp1252", "iso-8859-1", "latin1", "us-ascii"]

  static let request = Tool(
    "http.request",
    "Make an HTTP request to an allowed host. Credentials are added on the way; redirects are not followed.",
    [
      .required("url", "http:// or https://"), .optional("method", "string", "Default: GET"),
      .optional("headers", "object", "Names and values"),
      .optional("body", "string", "The content"),
    ]
  ) { call in
    let (url, method) = (call["url"].text, call["method"]?.stringValue?.uppercased() ?? "GET")
    guard url.hasPrefix("http://") || url.hasPrefix("https://") else {
      throw Failure("url must begin with http:// or https://")
    }
    guard methods.contains(method) else {
      throw Failure("method is \(method); accepted: \(methods.joined(separator: ", "))")
    }
    var headers = HTTPHeaders()
    for field in call["headers"]?.objectValue?.members ?? []
    where !headers.add(field.name.lowercased(), field.value.stringValue ?? field.value.text()) {
      throw Failure("headers.\(field.name) is not a valid header")
    }
    if !headers.contains("user-agent") { headers.add("user-agent", "aether-agent") }
    let (head, body) = try send(HTTPMethod(method), url, headers, call["body"].text, call)
    return
      (["\(head.status)"]
      + ["content-type", "location"].compactMap { name in head.headers[name].map { "\(name): \($0)" } } + ["", body])
      .joined(separator: "\n")
  }

  static func ofNode(_ configuration: Configuration) -> [Tool] {
    func tool(
      _ name: String, _ plural: String, _ summary: String, _ parameters: [Parameter],
      _ request: @escaping @Sendable (Call) -> (String, JSON?)
    ) -> Tool? {
      let names = configuration.tools[plural].words
      guard !names.isEmpty else { return nil }
      return Tool(name, summary, [.required("name", "One of: " + names.joined(separator: ", "))] + parameters) { call in
        let (route, body) = request(call)
        let path = "/v1/\(plural)/\(PercentCoding.encode(call["name"].text))/\(route)"
        return try send(
          body == nil ? .get : .post, path, ["content-type": "application/json"], body?.text() ?? "", call
        ).body
      }
    }
    return [
      tool(
        "automaton.call", "automata", "Read the state of an automaton, after setting inputs if any are given.",
        [.optional("inputs", "object", "Values by name")]
      ) {
        $0["inputs"] ?? [:] == [:] ? ("state", nil) : ("inputs", $0["inputs"])
      },
      tool(
        "app.call", "apps", "Send a command to an app, and get its answer.",
        [.required("command", "Its name"), .optional("arguments", "string", "Its text")]
      ) {
        ("commands", $0.arguments.with(["name": nil]))
      },
    ].compactMap(\.self)
  }

  private static func send(
    _ method: HTTPMethod, _ target: String, _ headers: HTTPHeaders, _ content: String, _ call: Call
  ) throws -> (
    head: HTTPResponseHead, body: String
  ) {
    let configuration = call.agent.configuration
    let deadline = SuspendingClock.now + configuration.toolTime
    let response = try Incoming(
      method, target, headers: headers, body: Array(content.utf8), to: configuration.proxy,
      patience: configuration.toolTime, cancel: call.agent.cancel)
    guard let head = response.message.response, head.status.code < 400 else { throw Failure(response.reason()) }
    var body: [UInt8] = []
    while let piece = try response.next() {
      body += piece
      if body.count > resultBytesMax || .now > deadline {
        let start = Array(body.prefix(resultBytesMax))
        return (head, text(ofBody: start, isCut: true, head.headers) + "\n[the rest is left out]")
      }
    }
    return (head, text(ofBody: body, isCut: false, head.headers))
  }

  /// Decodes a response as UTF-8, or as Windows-1252 if it says so. For any other encoding, a note precedes the text.
  private static func text(ofBody body: [UInt8], isCut: Bool, _ headers: HTTPHeaders) -> String {
    // A cut may have split the last character.
    let isUTF8 = (0...(isCut ? 3 : 0)).contains { String(validating: body.dropLast($0), as: UTF8.self) != nil }
    if isUTF8 { return body.text }
    let parameters = (headers["content-type"] ?? "").lowercased().filter { $0 != "\"" && $0 != " " }.split(
      separator: ";")
    if westernCharsets.contains(where: { parameters.contains("charset=\($0)") }) { return text(ofWindows1252: body) }
    return "[the content is not UTF-8, so characters are missing; a command can download and convert it]\n" + body.text
  }
}
