import Client
import Arguments
import Automata
import AutomatonTools
import AutomatonAnalysis
import AutomatonFiles
import Glibc
import JSON

/// Commands that draw automata and analyse their behaviour.
enum AutomatonPictureCommands {
  static let all = [graph, analyze]

  static let graph = Command(
    "graph", "Draw an automaton, or a system of automata",
    discussion: """
      examples:
        aether automaton graph thermostat.yaml --output thermostat.svg
        aether automaton graph house.yaml -o dot | dot -Tpdf > house.pdf
      """,
    options: [
      .value("format", "o", "FORMAT", "Image format", default: "svg", choices: ["dot", "svg"]),
      .value("output", nil, "FILE", "Output file; standard output by default", completion: .files),
    ],
    operands: [Operand("FILE", "automaton or system, or - for standard input", completion: .files)]
  ) { arguments in
    try refusing {
      let source = try AutomatonSource(AutomatonDocuments(arguments.operand("FILE") ?? "-"))
      let picture = try source.picture()
      let text = arguments.value("format") == "dot" ? picture.dot : picture.svg
      if let path = arguments.value("output") {
        try File.write(Array(text.utf8), to: path)
      } else {
        try Output.write(text)
      }
      return 0
    }
  }

  static let analyze = Command(
    "analyze", "Find deadlocks, unbounded growth, contention and violated invariants",
    discussion: """
      Several files are analysed as automata that run in parallel. The exit status is 1 if a property fails.

      examples:
        aether automaton analyze house.yaml
        aether automaton analyze A=door.yaml B=door.yaml --invariant 'not (A.Open and B.Open)'
        aether automaton analyze thermostat.yaml --goal heating -o json
      """,
    options: [
      .json.aliased("format"),
      .value("invariant", nil, "STATEMENT", "Expression that must hold in every reachable marking", isRepeatable: true),
      .value("goal", nil, "STATEMENT", "Expression that must hold in some reachable marking", isRepeatable: true),
      .value("wire", nil, "WIRE", "Connect an output to an input, such as A.out.x->B.in.y", isRepeatable: true),
      .value(
        "resource", nil, "NAME", "Rename a resource so that automata share it, such as A.left=fork1", isRepeatable: true
      ),
      .value(
        "capacity", nil, "COUNT", "How many automata may hold a resource at once, such as fork1=2", isRepeatable: true),
      .value("max-markings", nil, "COUNT", "Explore at most this many markings", default: "100000"),
    ],
    operands: [
      Operand("FILE", "automaton or system; NAME=FILE gives an automaton a name", .atLeastOne, completion: .files)
    ]
  ) { arguments in
    try refusing {
      var network = AnalyzedNetwork()
      for operand in arguments.allOperands("FILE") { try add(operand, to: &network) }
      do throws(RefusedInput) {
        try network.adjust(
          wires: arguments.all("wire"), resources: arguments.all("resource"), capacities: arguments.all("capacity"))
      } catch {
        throw UsageError(error.text, path: arguments.path)
      }
      let markings = arguments.value("max-markings") ?? ""
      guard let markingsMax = Int(markings), (1...10_000_000).contains(markingsMax) else {
        throw UsageError("--max-markings is \"\(markings)\"; accepted: 1 to 10000000", path: arguments.path)
      }
      let analysis: NetworkAnalysis
      do {
        analysis = try NetworkAnalysis(
          network,
          .init(
            markingsMax: markingsMax, invariants: arguments.all("invariant"), goals: arguments.all("goal")))
      } catch {
        Output.error("\(error)")
        return 3
      }
      try Output.write(analysis.json, arguments, or: analysis.text)
      return analysis.fails ? 1 : 0
    }
  }

  // MARK: Input

  private static func add(_ operand: String, to network: inout AnalyzedNetwork) throws {
    var name: String?
    var path = operand
    // A name has no slash, so a path that contains an equals sign can be written as ./PATH.
    if let equals = operand.firstIndex(of: "="), !operand[..<equals].contains("/") {
      name = String(operand[..<equals])
      path = String(operand[operand.index(after: equals)...])
    }
    network.add(try AutomatonSource(AutomatonDocuments(path)), name: name)
  }

  /// Prints why a file was refused.
  private static func refusing(_ body: () throws -> Int32) throws -> Int32 {
    do { return try body() } catch let refused as RefusedFile {
      try Output.write(refused.description + "\n", to: STDERR_FILENO)
      return 3
    }
  }
}
