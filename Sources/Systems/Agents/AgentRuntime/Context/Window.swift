import JSON

/// A request has not fitted the model's window, or a limit of the account that waiting does not lift.
struct Overflow: Error {
  var failure: Failure
  /// In tokens, if the provider has named them.
  var limit: Int?
  var tokens: Int?
}

extension Overflow {
  /// An answer that was cut short by the end of the window, and not by a limit for answers.
  init?(_ reply: ModelReply, to request: ModelRequest, in window: Window) {
    guard reply.isCut, let input = Window.plausible(Int(reply.inputTokens)),
      (0..<Int64(min(input, request.wantedTokens ?? .max))).contains(reply.outputTokens)
    else { return nil }
    let output = Int(reply.outputTokens)
    // Both kinds of limit are round numbers. Servers differ in how they count the last token.
    func isRound(_ count: Int, within margin: Int) -> Bool {
      [256, 500].contains { (count + margin) % $0 <= 2 * margin }
    }
    let limit: Int
    if let known = window.tokens, input + output >= known * 9 / 10 {
      limit = known
    } else if reply.stopReason == "model_context_window_exceeded" {
      limit = input + output
    } else if isRound(input + output, within: 2), output == 0 || !isRound(output, within: 0) {
      limit = input + output
    } else {
      return nil
    }
    let failure = Failure("the answer reached the end of the model's window", code: "context_too_long")
    self.init(failure: failure, limit: limit, tokens: input)
  }
}

/// How much a model can read. The runtime has no tokenizer, so it estimates from the provider's last count.
struct Window {
  struct Count {
    let bytes: Int
    let tokens: Int

    init?(bytes: Int, tokens: Int) {
      guard (1...1 << 30).contains(bytes), (1...1 << 30).contains(tokens) else { return nil }
      self.bytes = bytes
      self.tokens = tokens
    }

    init?(_ step: JSON) { self.init(bytes: Int(step["input_bytes"].whole), tokens: Int(step["input_tokens"].whole)) }

    /// Ollama drops messages that do not fit without an error, and counts only the rest.
    var isImplausible: Bool { tokens >= 1000 && bytes > 10 * tokens }
  }

  /// The most room that is kept for an answer.
  static let answerTokensMax = 8192
  /// Below that of prose and code, so that estimates are rather too high.
  static let bytesPerToken = 3
  private static let overflowsMax = 12

  /// `nil` while it is unknown.
  private(set) var tokens: Int?
  private(set) var count: Count?
  private var overflowCount = 0

  init(tokens: Int?, count: Count?) {
    self.tokens = tokens
    self.count = count
  }

  static func plausible(_ tokens: Int) -> Int? { (16...1 << 30).contains(tokens) ? tokens : nil }

  func estimate(bytes: Int) -> Int {
    guard let count else { return bytes / Self.bytesPerToken }
    let proportional = bytes * count.tokens / count.bytes
    return bytes <= count.bytes
      ? proportional : max(proportional, count.tokens + (bytes - count.bytes) / Self.bytesPerToken)
  }

  /// The size up to which such a request leaves room for the answer, with a margin for the estimate's error.
  func bytes(for request: ModelRequest) -> Int {
    guard let tokens else { return 1 << 40 }
    let input = (tokens - answerTokens(of: request, in: tokens)) * 19 / 20
    guard let count else { return input * Self.bytesPerToken }
    let proportional = input * count.bytes / count.tokens
    return input <= count.tokens
      ? proportional : min(proportional, count.bytes + (input - count.tokens) * Self.bytesPerToken)
  }

  func tokensLeft(by request: ModelRequest) -> Int? {
    tokens.map { max($0 - estimate(bytes: request.byteCount) * 21 / 20, answerTokens(of: request, in: $0)) }
  }

  private func answerTokens(of request: ModelRequest, in window: Int) -> Int {
    max(1, min(request.wantedTokens ?? Self.answerTokensMax, window / 4))
  }

  /// Afterwards the request does not fit as it is.
  ///
  /// - Returns: whether a smaller one is worth a try.
  mutating func learn(from overflow: Overflow, of request: ModelRequest) -> Bool {
    let byteCount = request.byteCount
    if let counted = overflow.tokens { count = Count(bytes: byteCount, tokens: counted) }
    if let limit = overflow.limit {
      tokens = min(tokens ?? limit, limit)
      let isLimitLower = tokensLeft(by: request) ?? 0 < request.maxTokens ?? 0
      // If nothing else explains the refusal, the estimate was too low.
      if byteCount <= bytes(for: request), !isLimitLower { count = Count(bytes: byteCount, tokens: limit) }
    } else {
      // The server may have added the limit of the answer to the input.
      let refused = estimate(bytes: byteCount) + min(request.maxTokens ?? 0, 1 << 30)
      tokens = max(16, min(tokens ?? refused, refused) * 3 / 4)
    }
    overflowCount += 1
    return overflowCount <= Self.overflowsMax
  }
}
