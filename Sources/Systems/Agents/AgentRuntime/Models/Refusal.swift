import HTTP
import JSON

/// An error that a model's server has sent. Providers have no common codes, so it is told apart by its words.
struct Refusal: Error {
  private static let overflowPhrases = ["context length", "context size", "context window", "request too large"]
  /// They mean an overflow only with status 400.
  private static let vaguePhrases = [
    "context limit", "maximum context", "too long", "token count", "maximum prompt length", "max seq len",
  ]
  /// Of errors that only resemble one: a long name, a high `max_tokens`, and a cache that other requests have filled.
  private static let otherPhrases = ["string too long", "less than or equal to", "context size has been exceeded"]
  private static let beforeLimit = [
    "context length is ", "context length of ", "context length: ", "max seq len (",
    "prompt length is ", "context size (", "tokens allowed (", "limit of ", " > ", "limit ",
  ]
  private static let beforeCount = [
    "resulted in ", "too long: ", "token count (", "request has ", "request (", "context limit: ",
  ]
  private static let creditPhrases = ["insufficient quota", "credit balance", "insufficient balance"]

  /// `nil` inside of a response that began well.
  private let status: HTTPStatus?
  private var headers: HTTPHeaders = [:]
  private let error: JSON
  private let message: String

  init(_ status: HTTPStatus, headers: HTTPHeaders, body: [UInt8]) {
    let parsed = (try? JSON.parse(body)) ?? [:]
    // Gemini wraps it in an array, Ollama has only a string, and vLLM no envelope.
    let envelope = parsed.arrayValue?.first ?? parsed
    self.status = status
    self.headers = headers
    error = envelope["error"] ?? envelope
    message = Self.message(of: error, or: body.text)
  }

  init?(event: JSON) {
    let found = event["error"] ?? event["response"]?["error"] ?? (event["type"] == "error" ? event : .none)
    guard let found, !found.isNull else { return nil }
    status = nil
    error = found
    message = Self.message(of: found, or: found.text())
  }

  private static func message(of error: JSON, or whole: String) -> String {
    var text = error["message"]?.stringValue ?? error.stringValue ?? whole
    // OpenRouter has the provider's own error there.
    if let cause = error["metadata"]?["raw"], !cause.isNull { text += ": " + (cause.stringValue ?? cause.text()) }
    return String(text.prefix(2000))
  }

  private var code: Int { status?.code ?? Int(error["code"].whole) }
  private var words: String {
    [message, error["code"].text, error["type"].text, error["param"].text].joined(separator: " | ").lowercased()
      .replacing("_", with: " ")
  }
  private var description: String {
    status.map { "the model's endpoint responded with status \($0): \(message)" } ?? "the model says: " + message
  }

  var overflow: Overflow? {
    let words = words
    if Self.otherPhrases.contains(where: words.contains) { return nil }
    let isVague = code == 400 && Self.vaguePhrases.contains(where: words.contains)
    guard code == 413 || isVague || Self.overflowPhrases.contains(where: words.contains) else { return nil }
    func number(_ field: String, after markers: [String]) -> Int? {
      let stated = markers.lazy.compactMap { marker in
        words.firstRange(of: marker).flatMap { Self.number(in: words[$0.upperBound...]) }
      }
      // Other limits are in bytes.
      let tokens = words.contains("token") || words.contains("context") ? stated.first : nil
      return (error[field]?.integerValue.map(Int.init) ?? tokens).flatMap(Window.plausible)
    }
    return Overflow(
      failure: Failure(description, code: "context_too_long"), limit: number("n_ctx", after: Self.beforeLimit),
      tokens: number("n_prompt_tokens", after: Self.beforeCount))
  }

  var isAboutBytes: Bool { code == 413 && !words.contains("token") }

  /// Servers for text alone refuse the form of the message, in any words. llama.cpp names the cause, with status 500.
  var mayBeAboutImage: Bool {
    [400, 413, 415, 422].contains(code) && !Self.creditPhrases.contains(where: words.contains)
      || [404, 500].contains(code) && words.contains("image")
  }

  /// A way to make the same request that the server may accept. Options of the user are never dropped.
  func quirk(of settings: JSON) -> ModelProfile.Quirk? {
    guard [400, 404, 422].contains(code) else { return nil }
    let words = words
    if settings["provider"] == "anthropic" { return words.contains("cache control") ? .refusesCacheControl : nil }
    if words.contains("v1/responses") { return settings["api"] == nil ? .needsResponses : nil }
    if words.contains("max completion tokens") { return .needsCompletionTokens }
    if words.contains("stream options") { return .refusesStreamOptions }
    if words.contains("encrypted content") || words.contains("not persisted") { return .refusesReasoning }
    guard words.contains("reasoning content") else { return nil }
    // Such an error repeats the reasoning, which may have any word.
    if words.contains("not permitted") { return .refusesReasoning }
    return ["missing", "must be passed", "required"].contains(where: words.contains)
      ? .needsAllReasoning : .refusesReasoning
  }

  /// - Parameter blamesClient: the request was a client's own.
  func failure(blamesClient: Bool) -> Failure {
    let words = words
    if code == 402 || Self.creditPhrases.contains(where: words.contains) {
      return Failure(description + "; the account at the provider has no credit left", code: "model_error")
    }
    let isPassing = status == nil || [408, 409, 429].contains(code) || code >= 500
    let pause = Duration.seconds(pauseSeconds > 0 ? min(pauseSeconds, 1e9) : 0)
    let hint = words.contains("v1/responses") ? "; set the model's api to responses" : ""
    let isClients = blamesClient && [400, 422].contains(status?.code)
    return Failure(
      description + hint, code: code == 429 ? "rate_limited" : isClients ? "bad_request" : "model_error",
      retryAfter: isPassing ? pause : nil)
  }

  /// What the provider asks for.
  private var pauseSeconds: Double {
    if let text = headers["retry-after-ms"], let milliseconds = Double(text) { return milliseconds / 1000 }
    if let text = headers["retry-after"], let seconds = Double(text) { return seconds }
    let words = words
    guard let marker = words.firstRange(of: "try again in ") ?? words.firstRange(of: "retry in ") else { return 0 }
    return Self.seconds(in: words[marker.upperBound...])
  }

  /// Reads a start such as `128,000`, but not `128k`.
  private static func number(in text: Substring) -> Int? {
    Int(text.prefix { $0.isNumber || $0.isLetter || $0 == "," }.filter { $0 != "," })
  }

  /// Reads a start such as `1m30.5s` or `20ms`.
  private static func seconds(in text: Substring) -> Double {
    let units: [Substring: Double] = ["h": 3600, "m": 60, "s": 1, "ms": 0.001]
    var rest = text
    var total = 0.0
    while true {
      let digits = rest.prefix { $0.isNumber || $0 == "." }
      let unit = rest[digits.endIndex...].prefix(while: \.isLetter)
      guard let number = Double(digits), let factor = units[unit] else { return total }
      total += number * factor
      rest = rest[unit.endIndex...]
    }
  }
}
