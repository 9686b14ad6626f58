import Arguments
import CommonSchema
import JSON
import Model

/// `aether ps`
enum PSCommand {
  static let allOption = Option.flag("all", "a", "Also list the cells and processes inside pods, deployments and jobs")
  static let filterOperand = Operand(
    "NAME", "only these workloads, or all of a KIND such as pods", .any, completion: .dynamic("targets"))

  static let command = Command(
    "ps", "List your workloads of all kinds, with their state, ports and usage",
    discussion: """
      examples:
        aether ps
        aether ps machines agents
        aether ps -a shop              the pod with its cells and processes
      """,
    options: [
      allOption, ResourceCommands.selectorOption,
      .value("output", "o", "FORMAT", "Output format", default: "table", choices: ["table", "wide", "json", "name"]),
      .flag("no-headers", nil, "Omit the header line"),
    ], operands: [filterOperand]
  ) { arguments in
    let client = try APIClient(arguments)
    let isWanted = try await filter(arguments.allOperands("NAME"), client)
    let rows = try await client.workloads(selector: arguments.value("selector"), withParts: arguments.flag("all"))
      .filter(isWanted)
    switch arguments.value("output") {
    case "json": try Output.write(V1.WorkloadList(items: rows).json.text(.pretty) + "\n")
    case "name": try Output.write(rows.map { $0.reference + "\n" }.joined())
    case _ where rows.isEmpty:
      let isFiltered = arguments.isGiven("selector") || arguments.operand("NAME") != nil
      Output.error(isFiltered ? "no workloads match" : "no workloads; start one with aether run or aether apply")
    case let form:
      try Output.write(table(rows, isWide: form == "wide").text(hasTitles: !arguments.flag("no-headers")))
    }
    return 0
  }

  /// - Parameter words: kinds and names; none: every row.
  static func filter(_ words: [String], _ client: APIClient) async throws -> (V1.WorkloadRow) -> Bool {
    guard !words.isEmpty else { return { _ in true } }
    let kinds = try await client.kinds()
    var wantedKinds: Set<String> = []
    var references: Set<String> = []
    for word in words {
      if let kind = try? KindDescription.find(word, among: kinds) {
        wantedKinds.insert(kind.kind)
        continue
      }
      for target in try await ResourceTarget.all([word], client) {
        references.insert("\(target.kind.kind.lowercased())/\(target.name)")
      }
    }
    return { row in
      wantedKinds.contains(row.kind) || references.contains(row.reference)
        || row.partOf.map(references.contains) == true
    }
  }

  private static func table(_ rows: [V1.WorkloadRow], isWide: Bool) -> Table {
    let titles = ["NAME", "KIND", "STATE", "READY", "RESTARTS", "CPU", "MEMORY", "AGE", "IMAGE", "PORTS"]
    var table = Table(titles + (isWide ? ["MESSAGE"] : []))
    let now = Timestamp.now()
    for row in rows {
      let cells: [String?] = [
        row.name, row.kind.lowercased(), row.state, row.desired.map { "\(row.ready ?? 0)/\($0)" },
        row.restarts.map { String($0) }, row.cpuMillicores.map(Readable.cpu), row.memoryBytes.map(Readable.bytes),
        Readable.age(now - row.createdAt), row.images.map { isWide ? $0 : short($0) }.joined(separator: ","),
        row.ports.joined(separator: ","),
      ]
      table.add((cells + (isWide ? [row.message] : [])).map { Readable.whole($0 ?? "") })
    }
    return table
  }

  /// With the first 12 digits of a digest.
  private static func short(_ image: String) -> String {
    image.firstRange(of: "sha256:").map { image[..<$0.upperBound] + image[$0.upperBound...].prefix(12) }.map {
      String($0)
    } ?? image
  }
}

extension V1.WorkloadRow {
  /// `pod/shop`
  public var reference: String { "\(kind.lowercased())/\(name)" }
}
