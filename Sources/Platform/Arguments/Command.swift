/// A command of a command line program as data, from which help, parsing and shell completion are derived.
public struct Command: Sendable {
  public var name: String
  /// Other names that are accepted.
  public var aliases: [String]
  /// The heading under which help lists it; empty: "commands".
  public var group = ""
  /// One line for the list of commands.
  public var summary: String
  /// Paragraphs for the command's own help, such as examples.
  public var discussion: String
  public var options: [Option]
  public var operands: [Operand]
  public var subcommands: [Command]
  /// Hidden from help and completion.
  public var isHidden: Bool
  /// After its operands, the first word that is none of its options begins a command, as if `--` stood before it.
  public var runsCommand: Bool
  /// What to use instead of the subcommands and options that other programs have, by word, such as `stats` or `--all`.
  /// The key ``anyOperand`` stands for an argument that the command does not take.
  public var alternatives: [String: String] = [:]
  /// Returns the exit status; `nil` for a command that only groups others.
  public var run: (@Sendable (ParsedArguments) async throws -> Int32)?

  public init(
    _ name: String, _ summary: String, aliases: [String] = [], discussion: String = "", options: [Option] = [],
    operands: [Operand] = [],
    subcommands: [Command] = [], isHidden: Bool = false, runsCommand: Bool = false,
    run: (@Sendable (ParsedArguments) async throws -> Int32)? = nil
  ) {
    self.name = name
    self.aliases = aliases
    self.summary = summary
    self.discussion = discussion
    self.options = options
    self.operands = operands
    self.subcommands = subcommands
    self.isHidden = isHidden
    self.runsCommand = runsCommand
    self.run = run
  }

  /// The key in ``alternatives`` for an unexpected argument.
  public static let anyOperand = "OPERAND"
  /// Words that stand for each other in every command that has only some of them.
  private static let synonyms = [["list", "ls"], ["delete", "remove", "rm"]]

  func subcommand(_ word: String) -> Command? {
    if let named = subcommands.first(where: { $0.name == word }) { return named }
    if let aliased = subcommands.first(where: { $0.aliases.contains(word) }) { return aliased }
    let words = Self.synonyms.first { $0.contains(word) } ?? []
    return subcommands.first { words.contains($0.name) }
  }

  /// Returns the command with advice for words that it does not accept.
  ///
  /// - Parameter alternatives: The advice, by words that are separated by spaces.
  public func advising(_ alternatives: KeyValuePairs<String, String>) -> Command {
    var command = self
    for (words, advice) in alternatives {
      for word in words.split(separator: " ") { command.alternatives[String(word)] = advice }
    }
    return command
  }

  /// Returns the command under another name, at which help does not list it.
  public func hidden(as name: String) -> Command {
    var command = self
    command.name = name
    command.aliases = []
    command.isHidden = true
    return command
  }
}

/// What a shell suggests as the value of an option or operand.
public enum Completion: Sendable, Equatable {
  case none
  case files
  case directories
  case words([String])
  /// The program itself returns candidates for this name and the operands before the word.
  case dynamic(String)
}

public struct Option: Sendable {
  public enum Kind: Sendable, Equatable {
    case flag
    /// `placeholder` stands for the value in help texts.
    case value(placeholder: String)
  }

  /// Without the dashes.
  public var name: String
  public var short: Character?
  public var kind: Kind
  public var summary: String
  public var isRepeatable: Bool
  /// The default value, as it would be typed.
  public var defaultValue: String?
  /// The accepted values; empty: any value.
  public var choices: [String]
  public var completion: Completion
  /// Other names that are accepted; values are read by ``name``.
  public var aliases: [String] = []

  public func aliased(_ names: String...) -> Option {
    var option = self
    option.aliases += names
    return option
  }

  /// See ``beforeOperands``.
  var isLeading = false

  /// In a command that runs another, the same word after the operands belongs to that other command.
  public var beforeOperands: Option {
    var option = self
    option.isLeading = true
    return option
  }

  var names: [String] { [name] + aliases }

  public static func flag(_ name: String, _ short: Character? = nil, _ summary: String) -> Option {
    Option(
      name: name, short: short, kind: .flag, summary: summary, isRepeatable: false, defaultValue: nil, choices: [],
      completion: .none)
  }

  public static func value(
    _ name: String, _ short: Character? = nil, _ placeholder: String, _ summary: String,
    default defaultValue: String? = nil, choices: [String] = [], isRepeatable: Bool = false,
    completion: Completion = .none
  ) -> Option {
    Option(
      name: name, short: short, kind: .value(placeholder: placeholder), summary: summary, isRepeatable: isRepeatable,
      defaultValue: defaultValue, choices: choices, completion: choices.isEmpty ? completion : .words(choices))
  }
}

/// A positional argument.
public struct Operand: Sendable {
  public enum Count: Sendable, Equatable { case one, optional, any, atLeastOne }

  public var name: String
  public var summary: String
  public var count: Count
  public var completion: Completion

  public init(_ name: String, _ summary: String, _ count: Count = .one, completion: Completion = .none) {
    self.name = name
    self.summary = summary
    self.count = count
    self.completion = completion
  }

  var usage: String {
    switch count {
    case .one: name
    case .optional: "[\(name)]"
    case .any: "[\(name) ...]"
    case .atLeastOne: "\(name) [\(name) ...]"
    }
  }
}

/// Parsed and validated arguments.
public struct ParsedArguments: Sendable {
  /// Program and command names, such as `["aether", "get"]`.
  public internal(set) var path: [String]
  var flags: Set<String> = []
  var values: [String: [String]] = [:]
  var operands: [String: [String]] = [:]
  /// The arguments after `--`, or the command that this one runs.
  public internal(set) var rest: [String] = []
  var defaults: [String: String] = [:]

  public func flag(_ name: String) -> Bool { flags.contains(name) }
  /// The last value given, or the default.
  public func value(_ name: String) -> String? { values[name]?.last ?? defaults[name] }
  public func all(_ name: String) -> [String] { values[name] ?? [] }
  public func operand(_ name: String) -> String? { operands[name]?.first }
  public func allOperands(_ name: String) -> [String] { operands[name] ?? [] }
  public func isGiven(_ name: String) -> Bool { flags.contains(name) || values[name] != nil }
}

/// Invalid usage. Programs print the message and exit with status 2.
public struct UsageError: Error, Sendable, Equatable, CustomStringConvertible {
  public var message: String
  /// The command whose `--help` should be suggested.
  public var path: [String]

  public init(_ message: String, path: [String] = []) {
    self.message = message
    self.path = path
  }

  public var description: String {
    path.isEmpty ? message : "\(message)\nsee: \(path.joined(separator: " ")) --help"
  }
}
