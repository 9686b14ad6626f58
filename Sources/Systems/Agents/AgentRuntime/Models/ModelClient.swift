import HTTP
import JSON
import Synchronization

/// Sends requests to the model, retries those that fail, and adapts to what the model's server refuses.
final class ModelClient {
  /// The most answers to one request that may break off. The provider may charge for each of them.
  private static let brokenAnswersMax = 8
  private static let idleTimeout = Duration.seconds(600)
  private static let pauseMax = Duration.seconds(15)
  private static let refusedImagesMax = 64
  /// The options that a request for a summary leaves out.
  private static let stepOnlyOptions = ["tools", "tool_choice", "parallel_tool_calls", "response_format"]

  var window: Window
  private let agent: Agent
  /// The profile as the record has it, without what this client has guessed since.
  private let recorded: ModelProfile
  private var quirks: Set<ModelProfile.Quirk>
  private var refusedImages: [String]
  /// The number of answers that the server has begun for the current request.
  private var answerCount = 0

  init(_ agent: Agent) {
    self.agent = agent
    let settings = agent.configuration.model
    let conversation = agent.state.withLock { $0.conversation }
    recorded = conversation.profile.matching(settings)
    quirks = recorded.quirks
    refusedImages = recorded.refusedImages
    window = Window(tokens: recorded.window, count: conversation.tokenCount)
  }

  /// Writes what was guessed from refusals into the record. Call it after an answer has confirmed the guesses.
  ///
  /// - Parameter includingWindow: Pass `false` for a client's own request, which must not change the agent's window.
  func recordProfile(includingWindow: Bool) throws {
    let profile = ModelProfile(
      model: recorded.model, window: includingWindow ? window.tokens : recorded.window, quirks: quirks,
      refusedImages: refusedImages.suffix(Self.refusedImagesMax))
    if profile != recorded { try agent.add(profile.json.with(["type": "profile"])) }
  }

  /// Whether the window is the recorded one, and not a guess from a refusal.
  var isWindowConfirmed: Bool { window.tokens == recorded.window }

  /// Records the tokens of an answer that does not become a step.
  func recordUsage(of reply: ModelReply) throws { try agent.add(reply.usage.with(["type": "spent"])) }

  /// Sends a request until the model has answered it or `spec.model.retryFor` has passed.
  ///
  /// - Parameters:
  ///   - onAttempt: Runs before each attempt, whose answer starts from the beginning.
  ///   - emit: Receives the pieces of the answer as they arrive.
  /// - Throws: An ``Overflow`` if the request must be smaller.
  func ask(_ request: ModelRequest, onAttempt: () -> Void, emit: (Delta) throws -> Void) throws -> ModelReply {
    var firstFailure: SuspendingClock.Instant?
    var backoff = Duration.milliseconds(250)
    answerCount = 0
    while true {
      onAttempt()
      var failure: Failure
      var request = request
      request.entries = Images(of: agent).loaded(into: request.entries, without: refusedImages)
      do {
        return try send(request, emit: emit)
      } catch let refusal as Refusal {
        let lastImage = request.entries.flatMap { $0["images"].items }.last
        if let overflow = refusal.overflow, lastImage == nil || !refusal.isAboutBytes { throw overflow }
        let quirk = refusal.quirk(of: request.settings)
        if let quirk, quirks.insert(quirk).inserted { continue }
        failure = refusal.failure(blamesClient: request.prompt["messages"] != nil)
        // Only the newest image is dropped: older ones were accepted before, or are dropped by the next attempts. The
        // list is recorded only if a request then succeeds.
        if let lastImage, refusal.mayBeAboutImage {
          refusedImages.append(lastImage["sha256"].text)
          try agent.add(["type": "notice", "text": .string("the model does not get an image: \(failure)")])
          continue
        }
      } catch {
        let broken = Failure("the connection to the model has failed: \(error)", code: "model_error", retryAfter: .zero)
        failure = error as? Failure ?? broken
      }
      guard let requestedPause = failure.retryAfter, answerCount < Self.brokenAnswersMax else { throw failure }
      let pause = max(requestedPause, backoff * Double.random(in: 0.75...1))
      let since = firstFailure ?? .now
      firstFailure = since
      guard since.duration(to: .now) + pause < agent.configuration.retryTime else {
        if requestedPause > .zero {
          failure.description += "; it asks for a pause of \(requestedPause.components.seconds) s"
        }
        failure.description += "; spec.model.retryFor leaves no time for another attempt"
        throw failure
      }
      try agent.add(["type": "retry", "reason": .string(failure.description)])
      if let turn = agent.state.withLock({ $0.conversation.open.first }) { try Budget(agent.configuration).check(turn) }
      try agent.cancel.pause(pause)
      backoff = min(backoff * 2, Self.pauseMax)
    }
  }

  /// Makes one attempt, in the dialect that the settings and the quirks call for.
  private func send(_ given: ModelRequest, emit: (Delta) throws -> Void) throws -> ModelReply {
    var request = given
    request.quirks = quirks
    switch request.settings["provider"].text {
    case "openai" where request.settings["api"] == "responses" || quirks.contains(.needsResponses):
      let options = request.settings["options"].map(ResponsesDialect.translated)
      request.settings = request.settings.with(["options": options])
      return try call(ResponsesDialect(model: request.settings["name"].text), request, emit: emit)
    case "openai": return try call(OpenAIDialect(), request, emit: emit)
    case "anthropic": return try call(AnthropicDialect(), request, emit: emit)
    default: return try ScriptedModel.answer(request, pause: agent.cancel.pause) { try emit(.text($0)) }
    }
  }

  /// Encodes the request, adds `spec.model.options` to its body, and posts it. A null option removes that field.
  private func post(_ request: ModelRequest, in dialect: some ModelDialect) throws -> Incoming {
    var (path, headers, body) = dialect.encode(request)
    var members = body.objectValue ?? [:]
    for option in request.settings["options"]?.objectValue?.members ?? []
    where option.value.isNull || request.options[option.name] == nil {
      if request.isForSummary, Self.stepOnlyOptions.contains(option.name) { continue }
      members[option.name] = option.value.isNull ? .none : option.value
    }
    headers.add("content-type", "application/json")
    headers.add("user-agent", "aether-agent")
    let url = request.settings["url"].text
    let base = url.prefix { $0 != "?" }
    let query = url[base.endIndex...]
    return try Incoming(
      .post, (base.hasSuffix("/") ? base.dropLast() : base) + path + query, headers: headers,
      body: JSON.object(members).bytes(), to: agent.configuration.proxy, patience: Self.idleTimeout,
      cancel: agent.cancel
    )
  }

  /// Posts the request and reads the answer. An error status is thrown as a ``Refusal``.
  private func call(_ newDialect: some ModelDialect, _ request: ModelRequest, emit: (Delta) throws -> Void) throws
    -> ModelReply
  {
    var dialect = newDialect
    let response = try post(request, in: dialect)
    let headers = response.message.response?.headers ?? [:]
    guard response.status.isSuccess else {
      throw Refusal(response.status, headers: headers, body: (try? response.collect(upTo: 64 << 10)) ?? [])
    }
    answerCount += 1
    var outputBytes = 0
    /// Adds estimates for missing token counts. Providers also charge for answers that they do not count, or that break
    /// off before the count.
    func withEstimates(_ given: ModelReply) -> ModelReply {
      var reply = given
      let answerBytes = reply.calls.reduce(outputBytes) { $0 + $1.arguments.utf8.count }
      if reply.inputTokens <= 0 { reply.estimatedTokens += Int64(window.estimate(bytes: request.byteCount)) }
      if reply.outputTokens <= 0 { reply.estimatedTokens += Int64(answerBytes / Window.bytesPerToken) }
      return reply
    }
    do {
      try read(response, into: &dialect, from: request.settings["url"].text) { delta in
        switch delta {
        case .text(let text), .thinking(let text): outputBytes += text.utf8.count
        }
        try emit(delta)
      }
    } catch {
      if outputBytes > 0 || !dialect.reply.calls.isEmpty { try recordUsage(of: withEstimates(dialect.reply)) }
      throw error
    }
    return withEstimates(dialect.reply)
  }

  /// Feeds the response to the dialect, as a stream of events or as one JSON document.
  private func read(
    _ response: Incoming, into dialect: inout some ModelDialect, from url: String, emit: (Delta) throws -> Void
  ) throws {
    let headers = response.message.response?.headers ?? [:]
    func handleEvent(_ data: [UInt8]) throws {
      guard let event = try? JSON.parse(data) else {
        throw Failure("the model has sent this instead of JSON: \(data.prefix(200).text)", code: "model_error")
      }
      if let refusal = Refusal(event: event) { throw refusal }
      for delta in dialect.take(event) { try emit(delta) }
    }
    guard headers["content-type"]?.lowercased().hasPrefix("text/event-stream") == true else {
      try handleEvent(response.collect(upTo: Lines.bytesMax))
      guard dialect.reply.isComplete else {
        throw Failure("the response of \(url) is not a model response", code: "model_error")
      }
      return
    }
    var events = EventStream()
    while !events.hasEnded {
      for data in try events.add(response.next()) {
        if data.elementsEqual("[DONE]".utf8) { return }
        try handleEvent(data)
      }
    }
    guard dialect.reply.isComplete else {
      throw Failure("the model's response was cut off", code: "model_error", retryAfter: .zero)
    }
  }
}
