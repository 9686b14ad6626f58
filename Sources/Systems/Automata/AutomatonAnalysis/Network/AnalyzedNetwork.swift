import Automata

/// Automata that run in parallel and are analysed together.
public struct AnalyzedNetwork: Sendable {
  public struct Member: Sendable {
    public var name: String
    public var automaton: Automaton
    /// Maps its own names of resources to names in the network; names without an entry are unchanged.
    public var resources: [String: String] = [:]

    public init(_ name: String, _ automaton: Automaton, resources: [String: String] = [:]) {
      self.name = name
      self.automaton = automaton
      self.resources = resources
    }

    /// Its resources, with their names in the network.
    func usedResources() -> [(resource: SharedResource, word: String, name: String)] {
      (automaton.blackBox?.resources ?? []).map { resource in
        let word = ModelText.text(resource.name)
        let shared = resources[word] ?? word
        return (resource, word, resource.isShared ? shared : "\(name).\(shared)")
      }
    }
  }

  /// A connection from an output to an input.
  public struct Wire: Sendable, Equatable {
    /// Indexes into `members`.
    public var from: Int
    public var output: String
    public var to: Int
    public var input: String
    /// Maximum number of pending changes; with 1, a later change replaces an earlier one. `nil` for any number.
    public var capacity: UInt32?
    /// Whether values are converted, so that they cannot be compared.
    public var isTransformed: Bool

    public init(
      from: Int, output: String, to: Int, input: String, capacity: UInt32? = 1, isTransformed: Bool = false
    ) {
      self.from = from
      self.output = output
      self.to = to
      self.input = input
      self.capacity = capacity
      self.isTransformed = isTransformed
    }
  }

  public var members: [Member] = []
  public var wires: [Wire] = []
  /// How many automata may hold a resource at once; default is the smallest capacity that a member declares.
  public var capacities: [String: UInt32] = [:]

  /// Names of all resources, sorted.
  public var resourceNames: [String] { Set(members.flatMap { $0.usedResources().map { $0.name } }).sorted() }

  public init() {}

  /// A network with a single automaton.
  public init(_ automaton: Automaton) {
    members = [Member(ModelText.text(automaton.name), automaton)]
  }
}
