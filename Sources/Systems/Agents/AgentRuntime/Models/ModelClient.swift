import HTTP
import JSON
import Synchronization

/// Sends requests to the model, with as many attempts as they take, and learns from what it refuses.
final class ModelClient {
  /// Of answers that break off, each of which the provider may charge for.
  private static let breaksMax = 8
  private static let silenceMax = Duration.seconds(600)
  private static let pauseMax = Duration.seconds(15)
  private static let optionsOfSteps = ["tools", "tool_choice", "parallel_tool_calls", "response_format"]

  var window: Window
  private let agent: Agent
  private let known: ModelProfile
  private var quirks: Set<ModelProfile.Quirk>
  private var refusedImages: [String]
  private var answerCount = 0

  init(_ agent: Agent) {
    self.agent = agent
    let settings = agent.configuration.model
    let conversation = agent.state.withLock { $0.conversation }
    known = conversation.profile.of(settings)
    quirks = known.quirks
    refusedImages = known.refusedImages
    window = Window(tokens: known.window, count: conversation.tokenCount)
  }

  /// After an answer, which confirms what was guessed from refusals.
  ///
  /// - Parameter includingWindow: not for what a client's own request has provoked.
  func remember(includingWindow: Bool) throws {
    let profile = ModelProfile(
      model: known.model, window: includingWindow ? window.tokens : known.window, quirks: quirks,
      refusedImages: refusedImages.suffix(64))
    if profile != known { try agent.add(profile.json.with(["type": "profile"])) }
  }

  /// Whether the window is what it was known to be, and no guess from a refusal.
  var isWindowConfirmed: Bool { window.tokens == known.window }

  /// Counts the tokens of an answer that does not become a step.
  func bill(_ reply: ModelReply) throws { try agent.add(reply.usage.with(["type": "spent"])) }

  /// - Throws: an ``Overflow`` if the request must be smaller.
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
        let image = request.entries.flatMap { $0["images"].items }.last
        if let overflow = refusal.overflow, image == nil || !refusal.isAboutBytes { throw overflow }
        let quirk = refusal.quirk(of: request.settings)
        if let quirk, quirks.insert(quirk).inserted { continue }
        failure = refusal.failure(blamesClient: request.prompt["messages"] != nil)
        // The older ones were taken, or are found out in turn. That is remembered only if it helps.
        if let image, refusal.mayBeAboutImage {
          refusedImages.append(image["sha256"].text)
          try agent.add(["type": "notice", "text": .string("the model does not get an image: \(failure)")])
          continue
        }
      } catch {
        let broken = Failure("the connection to the model has failed: \(error)", code: "model_error", retryAfter: .zero)
        failure = error as? Failure ?? broken
      }
      guard let least = failure.retryAfter, answerCount < Self.breaksMax else { throw failure }
      let pause = max(least, backoff * Double.random(in: 0.75...1))
      let since = firstFailure ?? .now
      firstFailure = since
      guard since.duration(to: .now) + pause < agent.configuration.retryTime else {
        if least > .zero { failure.description += "; it asks for a pause of \(least.components.seconds) s" }
        failure.description += "; spec.model.retryFor leaves no time for another attempt"
        throw failure
      }
      try agent.add(["type": "retry", "reason": .string(failure.description)])
      if let turn = agent.state.withLock({ $0.conversation.open.first }) { try Budget(agent.configuration).check(turn) }
      try agent.cancel.pause(pause)
      backoff = min(backoff * 2, Self.pauseMax)
    }
  }

  private func send(_ given: ModelRequest, emit: (Delta) throws -> Void) throws -> ModelReply {
    var request = given
    request.quirks = quirks
    switch request.settings["provider"].text {
    case "openai" where request.settings["api"] == "responses" || quirks.contains(.needsResponses):
      request.settings = request.settings.with(["options": request.settings["options"].map(ResponsesDialect.translated)]
      )
      return try call(ResponsesDialect(model: request.settings["name"].text), request, emit: emit)
    case "openai": return try call(OpenAIDialect(), request, emit: emit)
    case "anthropic": return try call(AnthropicDialect(), request, emit: emit)
    default: return try ScriptedModel.answer(request, pause: agent.cancel.pause) { try emit(.text($0)) }
    }
  }

  private func post(_ request: ModelRequest, in dialect: some ModelDialect) throws -> Incoming {
    var (path, headers, body) = dialect.encode(request)
    var members = body.objectValue ?? [:]
    for option in request.settings["options"]?.objectValue?.members ?? []
    where option.value.isNull || request.options[option.name] == nil {
      if request.isAside, Self.optionsOfSteps.contains(option.name) { continue }
      members[option.name] = option.value.isNull ? .none : option.value
    }
    headers.add("content-type", "application/json")
    headers.add("user-agent", "aether-agent")
    let url = request.settings["url"].text
    let base = url.prefix { $0 != "?" }
    return try Incoming(
      .post, (base.hasSuffix("/") ? base.dropLast() : base) + path + url[base.endIndex...], headers: headers,
      body: JSON.object(members).bytes(), to: agent.configuration.proxy, patience: Self.silenceMax, cancel: agent.cancel
    )
  }

  private func call(_ fresh: some ModelDialect, _ request: ModelRequest, emit: (Delta) throws -> Void) throws
    -> ModelReply
  {
    var dialect = fresh
    let response = try post(request, in: dialect)
    let headers = response.message.response?.headers ?? [:]
    guard response.status.isSuccess else {
      throw Refusal(response.status, headers: headers, body: (try? response.collect(upTo: 64 << 10)) ?? [])
    }
    answerCount += 1
    var outputBytes = 0
    /// Providers charge also for answers that they do not count, or that break off before the count.
    func counted(_ given: ModelReply) -> ModelReply {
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
      if outputBytes > 0 || !dialect.reply.calls.isEmpty { try bill(counted(dialect.reply)) }
      throw error
    }
    return counted(dialect.reply)
  }

  private func read(
    _ response: Incoming, into dialect: inout some ModelDialect, from url: String, emit: (Delta) throws -> Void
  ) throws {
    let headers = response.message.response?.headers ?? [:]
    func take(_ data: [UInt8]) throws {
      guard let event = try? JSON.parse(data) else {
        throw Failure("the model has sent this instead of JSON: \(data.prefix(200).text)", code: "model_error")
      }
      if let refusal = Refusal(event: event) { throw refusal }
      for delta in dialect.take(event) { try emit(delta) }
    }
    guard headers["content-type"]?.lowercased().hasPrefix("text/event-stream") == true else {
      try take(response.collect(upTo: Lines.bytesMax))
      guard dialect.reply.isComplete else {
        throw Failure("the response of \(url) is not a model response", code: "model_error")
      }
      return
    }
    var events = EventStream()
    while !events.hasEnded {
      for data in try events.add(response.next()) {
        if data.elementsEqual("[DONE]".utf8) { return }
        try take(data)
      }
    }
    guard dialect.reply.isComplete else {
      throw Failure("the model's response was cut off", code: "model_error", retryAfter: .zero)
    }
  }
}
