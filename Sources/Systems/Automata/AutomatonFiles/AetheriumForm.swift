import YAML

/// Converts spellings of Aetherium Automata and its editor that the loader would otherwise refuse.
enum AetheriumForm {
  private static let hooks = ["onEnter": "on_enter", "onExit": "on_exit", "onTick": "code"]

  static func adapted(
    _ members: [FileNode.Member], _ section: Section, _ context: FileContext
  ) -> [FileNode.Member] {
    switch section {
    case .state: members.contains { $0.name == "hooks" } ? withoutHooks(members, context) : members
    // A component without manifest and registration is built in, so the key adds nothing.
    case .component: members.filter { $0.name != "builtin" || context.source.spelling(of: $0.value) == nil }
    default: members
    }
  }

  /// `hooks: {onEnter: …}`, as the editor writes them.
  private static func withoutHooks(_ members: [FileNode.Member], _ context: FileContext) -> [FileNode.Member] {
    members.flatMap { member -> [FileNode.Member] in
      guard member.name == "hooks" else { return [member] }
      switch member.value.content {
      case .scalar(.null): return []
      case .mapping(let inner):
        return inner.compactMap { hook -> FileNode.Member? in
          if case .scalar(.null) = hook.value.content { return nil }
          if hook.name == "onError" {
            guard context.source.spelling(of: hook.value) != "" else { return nil }
            context.problems.warning(
              .noEffect, hook.position, "\"onError\" has no effect", fix: "use error_policy instead")
            return nil
          }
          guard let key = hooks[hook.name] else { return hook }
          return FileNode.Member(name: key, position: hook.position, value: hook.value)
        }
      default: return [member]
      }
    }
  }

  /// `- states:` without a value, followed by the states on the same level: moves them into `states`.
  static func gathered(_ members: [FileNode.Member], _ section: Section) -> [FileNode.Member] {
    guard members.count > 1, let first = members.first, case .scalar(.null) = first.value.content,
      let key = section.key(spelled: first.name), case .entries = key.accepts
    else { return members }
    let entries = members.dropFirst().filter { section.keyIndex(spelled: $0.name) == nil }
    guard let place = entries.first?.position else { return members }
    let whole = FileNode.Member(
      name: first.name, position: first.position, value: FileNode(.mapping(Array(entries)), place))
    return [whole] + members.dropFirst().filter { section.keyIndex(spelled: $0.name) != nil }
  }
}
