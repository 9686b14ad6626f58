import JSON

/// The error for a request that exceeds the model's window, or a limit of the account that waiting does not lift.
struct Overflow: Error {
  var failure: Failure
  /// The limit in tokens, if the provider has named it.
  var limit: Int?
  /// The number of tokens in the request, if the provider has named it.
  var tokens: Int?
}

extension Overflow {
  /// Recognises an answer that was cut short by the end of the window. Returns `nil` for any other answer, including
  /// one that has reached a limit for answers.
  init?(_ reply: ModelReply, to request: ModelRequest, in window: Window) {
    guard reply.isCut, let input = Window.plausible(Int(reply.inputTokens)),
      (0..<Int64(min(input, request.wantedTokens ?? .max))).contains(reply.outputTokens)
    else { return nil }
    let output = Int(reply.outputTokens)
    // Both kinds of limit are round numbers. Servers differ in how they count the last token.
    func isRound(_ count: Int, within margin: Int) -> Bool {
      [256, 500].contains { (count + margin) % $0 <= 2 * margin }
    }
    let total = input + output
    let mayBeAnswerLimit = output != 0 && isRound(output, within: 0)
    let limit: Int
    if let windowTokens = window.tokens, total >= windowTokens * 9 / 10 {
      limit = windowTokens
    } else if reply.stopReason == "model_context_window_exceeded" {
      limit = total
    } else if isRound(total, within: 2), !mayBeAnswerLimit {
      limit = total
    } else {
      return nil
    }
    let failure = Failure("the answer reached the end of the model's window", code: "context_too_long")
    self.init(failure: failure, limit: limit, tokens: input)
  }
}

/// The context window of a model. The runtime has no tokenizer, so it converts between bytes and tokens by the
/// provider's last count.
struct Window {
  /// The size of one request, and the number of tokens that the provider has counted in it.
  struct Count {
    let bytes: Int
    let tokens: Int

    init?(bytes: Int, tokens: Int) {
      guard (1...1 << 30).contains(bytes), (1...1 << 30).contains(tokens) else { return nil }
      self.bytes = bytes
      self.tokens = tokens
    }

    /// Reads the count from a `step_end` entry.
    init?(_ step: JSON) { self.init(bytes: Int(step["input_bytes"].whole), tokens: Int(step["input_tokens"].whole)) }

    /// Whether there are too few tokens for the size. Ollama silently drops messages that do not fit, and counts only
    /// the rest.
    var isImplausible: Bool { tokens >= 1000 && bytes > 10 * tokens }
  }

  /// The tokens that are kept free for an answer, unless the request sets a limit or the window is small.
  static let answerTokensMax = 8192
  /// The assumed size of a token. It is below that of prose and code, so that estimates err on the high side.
  static let bytesPerToken = 3
  private static let overflowsMax = 12
  private static let tokensMin = 16
  /// A size that no request reaches, for a window that is unknown.
  private static let unlimitedBytes = 1 << 40

  /// The size of the window in tokens, or `nil` while it is unknown.
  private(set) var tokens: Int?
  private(set) var count: Count?
  private var overflowCount = 0

  init(tokens: Int?, count: Count?) {
    self.tokens = tokens
    self.count = count
  }

  /// Returns the number if it can be the size of a window or a request, and otherwise `nil`.
  static func plausible(_ tokens: Int) -> Int? { (tokensMin...1 << 30).contains(tokens) ? tokens : nil }

  /// Returns the estimated number of tokens in a request of this size.
  func estimate(bytes: Int) -> Int {
    guard let count else { return bytes / Self.bytesPerToken }
    let proportional = bytes * count.tokens / count.bytes
    if bytes <= count.bytes { return proportional }
    return max(proportional, count.tokens + (bytes - count.bytes) / Self.bytesPerToken)
  }

  /// Returns the largest size at which the request leaves room for its answer, less 5% for the estimate's error.
  func bytesMax(for request: ModelRequest) -> Int {
    guard let tokens else { return Self.unlimitedBytes }
    let input = (tokens - answerTokens(of: request, in: tokens)) * 19 / 20
    guard let count else { return input * Self.bytesPerToken }
    let proportional = input * count.bytes / count.tokens
    if input <= count.tokens { return proportional }
    return min(proportional, count.bytes + (input - count.tokens) * Self.bytesPerToken)
  }

  /// Returns the tokens that the request leaves for its answer, or `nil` if the window is unknown. The request counts
  /// 5% more than its estimate, and the result is never below the room that is kept for an answer.
  func tokensLeft(after request: ModelRequest) -> Int? {
    tokens.map { max($0 - estimate(bytes: request.byteCount) * 21 / 20, answerTokens(of: request, in: $0)) }
  }

  /// Returns the tokens to keep free for the answer, which are at most a quarter of the window.
  private func answerTokens(of request: ModelRequest, in window: Int) -> Int {
    max(1, min(request.wantedTokens ?? Self.answerTokensMax, window / 4))
  }

  /// Corrects the window or the count, so that the refused request no longer fits as it is.
  ///
  /// - Returns: Whether a smaller request is worth a try.
  mutating func learn(from overflow: Overflow, of request: ModelRequest) -> Bool {
    let byteCount = request.byteCount
    if let counted = overflow.tokens { count = Count(bytes: byteCount, tokens: counted) }
    if let limit = overflow.limit {
      tokens = min(tokens ?? limit, limit)
      let isAnswerLimitTooHigh = tokensLeft(after: request) ?? 0 < request.maxTokens ?? 0
      // If nothing else explains the refusal, the estimate was too low.
      if byteCount <= bytesMax(for: request), !isAnswerLimitTooHigh { count = Count(bytes: byteCount, tokens: limit) }
    } else {
      // The server may have added the limit of the answer to the input.
      let refused = estimate(bytes: byteCount) + min(request.maxTokens ?? 0, 1 << 30)
      tokens = max(Self.tokensMin, min(tokens ?? refused, refused) * 3 / 4)
    }
    overflowCount += 1
    return overflowCount <= Self.overflowsMax
  }
}
