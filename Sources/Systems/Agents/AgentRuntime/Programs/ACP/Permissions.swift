import JSON

/// A request for a permission is open while the record has no answer to it. So the first answer counts, whoever gives it.
extension Conversation.Turn {
  func permissionAnswer(_ id: JSON) -> JSON? {
    entries.last { $0["type"] == "permission_answer" && $0["permission_id"] == id }
  }
}

extension Agent {
  /// Does nothing unless that request is open.
  ///
  /// - Parameters:
  ///   - option: the id of one of its options, or `null` for none.
  ///   - decider: `client`, `timeout` or `cancel`.
  func answerPermission(_ id: JSON, with option: JSON, by decider: JSON) throws {
    guard id.stringValue != nil else { throw Failure("permission_id must be that of a permission_request") }
    defer { work.raise() }
    try state.withLock { state in
      guard let turn = state.conversation.open.first, turn.permissionAnswer(id) == nil,
        let request = turn.all("permission_request").last(where: { $0["permission_id"] == id })
      else { return }
      let options = request["options"].items
      let chosen = options.first { $0["id"] == option }
      guard chosen != nil || option.isNull else {
        throw Failure("option_id is not offered; accepted: \(options.map { $0["id"].text + ", " }.joined())null")
      }
      try add(Permission.answer(to: request, chosen, by: decider), to: turn, &state)
    }
  }
}

/// The entries for `session/request_permission`.
enum Permission {
  static let optionsMax = 16

  /// - Returns: `nil` if nothing can be chosen, or too much.
  static func request(id: JSON, call: JSON, options: [JSON]) -> JSON? {
    guard (1...optionsMax).contains(options.count),
      options.allSatisfy({ (1...1024).contains($0["optionId"].text.utf8.count) })
    else { return .none }
    let offered = options.map { option -> JSON in
      ["id": option["optionId"] ?? "", "name": option["name"].clipped(1024), "kind": option["kind"].clipped(32)]
    }
    return [
      "type": "permission_request", "permission_id": id, "tool_id": call["tool_id"] ?? "", "title": call["title"] ?? "",
      "options": .array(offered),
    ]
  }

  /// The first option of the first of those kinds that is offered.
  static func option(of request: JSON, _ kinds: JSON...) -> JSON? {
    kinds.lazy.compactMap { kind in request["options"].items.first { $0["kind"] == kind } }.first
  }

  static func answer(to request: JSON, _ option: JSON?, by decider: JSON) -> JSON {
    [
      "type": "permission_answer", "permission_id": request["permission_id"] ?? "", "tool_id": request["tool_id"] ?? "",
      "title": request["title"] ?? "", "option_id": option?["id"] ?? .null,
      "is_allowed": .bool((option?["kind"]).text.hasPrefix("allow")), "by": decider,
    ]
  }

  /// What the program is told.
  static func outcome(of answer: JSON) -> JSON {
    guard let option = answer["option_id"], !option.isNull else { return ["outcome": ["outcome": "cancelled"]] }
    return ["outcome": ["outcome": "selected", "optionId": option]]
  }
}
