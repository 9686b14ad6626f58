import JSON
import Synchronization

/// One answer of the model, to as much of the conversation as fits its window.
final class ModelStep {
  private static let textBytesMax = 1 << 20

  private let agent: Agent
  private let number: Int64
  private let turn: Conversation.Turn
  private let client: ModelClient
  /// The conversation that the model reads. A new summary enters the record only after the request, so that a request
  /// that never fits costs no history.
  private var context: Context
  /// The text of this step that clients have received.
  private var sent: [UInt8]
  /// The number of bytes at the start of `sent` that the current attempt has produced too.
  private var repeated = 0
  /// The earlier turns that the request leaves out, because the provider has rejected it with them.
  private var leftOut: [Int64] = []
  private var rejectionCount = 0

  init(_ agent: Agent, _ turn: Conversation.Turn, number: Int64) {
    self.agent = agent
    self.turn = turn
    self.number = number
    client = ModelClient(agent)
    context = turn.isApart ? Context([], Compaction()) : Context(turn, in: agent)
    sent = Array(turn.partial.utf8)
  }

  /// Asks the model and records its answer. A request that exceeds the window is made smaller and sent again.
  func run() throws {
    if !turn.isInsideStep { try agent.add(["type": "step_start", "step": .integer(number)]) }
    let earlier = context.compaction
    var request = try fittingRequest()
    var mayAskAgain = !turn.isApart
    while true {
      let reply: ModelReply
      do {
        reply = try client.ask(request, onAttempt: { repeated = 0 }, emit: emit)
      } catch let overflow as Overflow {
        guard let smaller = try smallerRequest(than: request, after: overflow) else { throw overflow.failure }
        request = smaller
        continue
      } catch let failure as Failure where failure.isRejection && leaveOutSuspects() {
        request = try fittingRequest()
        continue
      } catch {
        // The next turn would pay for the same summary again.
        if client.isWindowConfirmed { try recordCompaction(after: earlier) }
        throw error
      }
      // Servers such as llama.cpp do not refuse a request that leaves too little room, but end the answer early.
      if exchange(&mayAskAgain, with: false), let overflow = Overflow(reply, to: request, in: client.window),
        let smaller = try smallerRequest(than: request, after: overflow)
      {
        try client.recordUsage(of: reply)
        request = smaller
        continue
      }
      if !reply.isCut { try client.recordProfile(includingWindow: !turn.isApart) }
      // A summary that was made for a wrong guess of the window must not replace the conversation.
      if !reply.isCut || client.isWindowConfirmed { try recordCompaction(after: earlier) }
      return try recordEnd(reply, request)
    }
  }

  /// Prepares another attempt after a rejection, if an earlier turn that has failed may be its cause. The request is
  /// first repeated as it is, then without the last such turn, and then without all of them.
  ///
  /// - Returns: `false` if there is nothing more to try.
  private func leaveOutSuspects() -> Bool {
    guard !turn.isApart else { return false }
    let conversation = agent.state.withLock { $0.conversation }
    let suspects = EarlierTurns(before: turn, in: conversation).suspects(from: conversation.compaction.firstTurn)
    guard leftOut.count < suspects.count else {
      // A summary that was made without them must not be recorded.
      if !leftOut.isEmpty { context = Context(turn, in: agent) }
      return false
    }
    rejectionCount += 1
    guard rejectionCount > 1 else { return true }
    leftOut = leftOut.isEmpty ? Array(suspects.suffix(1)) : suspects
    context = Context(turn, in: agent, leavingOut: leftOut)
    return true
  }

  /// Writes the context's compaction into the record if it differs from `earlier`.
  private func recordCompaction(after earlier: Compaction) throws {
    if context.compaction != earlier { try agent.add(context.compaction.json.with(["type": "compacted"])) }
  }

  /// Corrects the window from an overflow, and returns a request with less input or a lower limit on the answer.
  /// Returns `nil` if there is no such request to try.
  private func smallerRequest(than refused: ModelRequest, after overflow: Overflow) throws -> ModelRequest? {
    guard client.window.learn(from: overflow, of: refused) else { return nil }
    let request = try fittingRequest()
    if request.byteCount < refused.byteCount { return request }
    // A guess is no reason to cut the answer that a client has asked for.
    guard overflow.limit != nil || !turn.isApart else { return nil }
    return request.maxTokens ?? 0 < refused.maxTokens ?? 0 ? request : nil
  }

  /// Returns the request for this step, with old steps summarised or shortened as far as the window requires. A summary
  /// costs a call of the model. The messages of a client are never changed.
  private func fittingRequest() throws -> ModelRequest {
    let configuration = agent.configuration
    var request = ModelRequest(
      settings: configuration.model, entries: [], tools: try Tool.offered(to: agent), prompt: turn.prompt)
    if configuration.usesProvider, client.window.tokens ?? .max >= SandboxPrompt.windowTokensMin {
      request.defaultInstructions = SandboxPrompt.text(for: turn, of: agent)
    }
    if turn.isApart {
      let history = try History(of: turn.prompt, in: agent, stepBytes: configuration.contextBytes)
      request.entries = history.entries + Context.messages(turn.entries.dropFirst())
    } else if configuration.usesProvider {
      try compactIfFull(beside: request)
      request.entries = context.entries
    } else {
      // The scripted model would take the lines of a summary for orders.
      request.entries = context.kept
    }
    guard client.window.tokens != nil else { return request }
    let room = client.window.bytesMax(for: request)
    let unshortened = request
    request.entries = Context.shortened(unshortened.entries, by: unshortened.byteCount - room)
    if case let excess = request.byteCount - room, excess > 0, !context.compaction.summary.isEmpty {
      let entries = context.entries(summaryBytes: max(context.compaction.summary.utf8.count - excess, 0))
      request.entries = Context.shortened(entries, by: unshortened.byteCount - room)
    }
    request.tokensLeft = client.window.tokensLeft(after: request)
    return request
  }

  /// Replaces old steps of the context with a summary if they exceed the room that the request leaves for them.
  ///
  /// - Parameter bare: a request without entries.
  private func compactIfFull(beside bare: ModelRequest) throws {
    let bareBytes = bare.byteCount
    let promptBytes = ModelRequest.byteCount(of: [turn.prompt])
    let room = min(client.window.bytesMax(for: bare) - bareBytes, agent.configuration.contextBytes + promptBytes)
    let canFit = client.window.estimate(bytes: bareBytes + promptBytes) < client.window.tokens ?? .max
    guard canFit, ModelRequest.byteCount(of: context.entries) > room else { return }
    context = try Summariser(agent, client).compact(context, room: room, promptBytes: promptBytes)
  }

  /// Records the answer and its tool calls as the end of the step. Then throws if the provider has refused to answer,
  /// or if the answer was cut off and the turn cannot continue.
  private func recordEnd(_ reply: ModelReply, _ request: ModelRequest) throws {
    if repeated < sent.count { try restart() }
    // A model that is told why its call was not run can do the work in smaller parts.
    let canContinue = !reply.isRefused && (!reply.isCut || (!turn.isApart && !reply.calls.isEmpty))
    let calls = reply.calls.enumerated().map { index, call -> JSON in
      let isUnique = !call.id.isEmpty && !reply.calls[..<index].contains { $0.id == call.id }
      let isForClient = request.clientTools.contains { $0["name"].text == call.name }
      let isCut = reply.isCut && index == reply.calls.count - 1
      let own = isForClient ? nil : request.ownTools.first { Tool.wireName($0.name) == call.name }
      return JSON.null.with([
        "id": .string(isUnique ? call.id : "call_\(turn.id)_\(number)_\(index)"),
        "name": .string(own?.name ?? call.name),
        "args": call.arguments.isEmpty || isCut ? [:] : Tool.exactArguments(call.arguments) ?? .string(call.arguments),
        "opaque": call.opaque, "for_client": isForClient ? true : .none, "is_cut": isCut ? true : .none,
      ])
    }
    let count =
      agent.configuration.usesProvider ? Window.Count(bytes: request.byteCount, tokens: Int(reply.inputTokens)) : nil
    if let count, count.isImplausible, client.window.count?.isImplausible != true {
      let text =
        "the model has counted only \(count.tokens) tokens in \(count.bytes) bytes, so its server may be dropping "
        + "messages; set spec.model.window to the server's context length"
      try agent.add(["type": "notice", "text": .string(text)])
    }
    if !leftOut.isEmpty {
      let turns = leftOut.count == 1 ? "an earlier turn that has" : "\(leftOut.count) earlier turns that have"
      let text =
        "the provider does not accept \(turns) failed, so the model does not get that; send again what you need"
      try agent.add(["type": "notice", "text": .string(text)])
    }
    let isSilent = canContinue && calls.isEmpty && sent.text.allSatisfy(\.isWhitespace)
    if isSilent, agent.configuration.usesProvider, !turn.isApart {
      try agent.add(["type": "notice", "text": "the model has ended the turn without an answer"])
    }
    try agent.add(
      reply.usage.with([
        "type": "step_end", "text": .string(sent.text), "calls": .array(canContinue ? calls : []),
        "opaque": reply.opaque, "original": canContinue ? reply.original?.json : .none,
        "left_out": leftOut.isEmpty ? .none : .array(leftOut.map(JSON.integer)),
        "input_bytes": count.map { .integer(Int64($0.bytes)) },
      ]))
    if reply.isRefused {
      let advice = turn.isApart ? "" : "; it will not get this turn again, so resend what you need in other words"
      throw Failure("the provider has refused to answer" + advice, code: "refused")
    }
    guard canContinue else {
      let isOwnLimit = request.maxTokens != nil && request.maxTokens == request.wantedTokens
      let limit = isOwnLimit ? "the token limit" : "the end of the model's window, or the provider's token limit"
      throw Failure(
        "the answer reached \(limit); see spec.model.maxTokens", code: "model_error", stopReason: "max_tokens")
    }
  }

  /// Records a piece of the answer for clients. Text that an earlier attempt has already sent is left out.
  private func emit(_ delta: Delta) throws {
    switch delta {
    case .thinking(let text): if !text.isEmpty { try agent.add(["type": "thinking_delta", "thinking": .string(text)]) }
    case .text(let text):
      if !zip(text.utf8, sent[repeated...]).allSatisfy(==) { try restart() }
      let new = text.utf8.dropFirst(sent.count - repeated)
      repeated += text.utf8.count
      guard repeated <= Self.textBytesMax else { throw Failure("the answer is longer than 1 MiB", code: "model_error") }
      guard !new.isEmpty else { return }
      sent += new
      try agent.add(["type": "text_delta", "text": .string(new.text)])
    }
  }

  /// Records a new start of the step, which replaces its earlier text with the part that this attempt has repeated.
  private func restart() throws {
    sent.removeSubrange(repeated...)
    try agent.add(["type": "step_start", "step": .integer(number)])
    if !sent.isEmpty { try agent.add(["type": "text_delta", "text": .string(sent.text)]) }
  }
}
