import Arguments
import Model

extension Command {
  /// Lets systems share a word, such as `rollout`: commands of the same name become one.
  static func joined(_ commands: [Command]) -> [Command] {
    commands.reduce(into: []) { joined, command in
      if let index = joined.firstIndex(where: { $0.name == command.name }) {
        joined[index] = joined[index].joined(with: command)
      } else {
        joined.append(command)
      }
    }
  }

  /// Where both run, they name their operands alike, and `other` gets what this one cannot take or find.
  private func joined(with other: Command) -> Command {
    var command = self
    if !other.summary.isEmpty {
      command.summary += "; " + other.summary.prefix(1).lowercased() + other.summary.dropFirst()
    }
    command.discussion = [discussion, other.discussion].filter { !$0.isEmpty }.joined(separator: "\n\n")
    command.options += other.options.filter { option in !options.contains { $0.name == option.name } }
    command.alternatives.merge(other.alternatives) { own, _ in own }
    command.subcommands = Command.joined(subcommands + other.subcommands)
    guard let first = run, let second = other.run else { return command }
    command.operands = other.operands
    let ownOptions = other.options.map(\.name).filter { name in !options.contains { $0.name == name } }
    command.run = { [operands] arguments in
      guard operands.allSatisfy({ $0.count != .one || arguments.operand($0.name) != nil }),
        !ownOptions.contains(where: arguments.isGiven)
      else { return try await second(arguments) }
      do { return try await first(arguments) } catch let error as APIError where error.isAbsence {
        do { return try await second(arguments) } catch let next as APIError where next.isAbsence { throw error }
      }
    }
    return command
  }
}

extension APIError {
  fileprivate var isAbsence: Bool { code == .notFound || code == .forbidden }
}
