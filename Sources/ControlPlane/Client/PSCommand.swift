import Arguments
import CommonSchema
import JSON
import Model

/// Implements `aether ps`.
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

  /// Returns a predicate that selects the rows that the operands name.
  ///
  /// - Parameter operands: Kinds and names of workloads. An empty list selects every row.
  static func filter(_ operands: [String], _ client: APIClient) async throws -> (V1.WorkloadRow) -> Bool {
    guard !operands.isEmpty else { return { _ in true } }
    let kinds = try await client.kinds()
    var wantedKinds: Set<String> = []
    var references: Set<String> = []
    for operand in operands {
      if let kind = try? KindDescription.find(operand, among: kinds) {
        wantedKinds.insert(kind.kind)
        continue
      }
      for target in try await ResourceTarget.all([operand], client) {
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
        Readable.age(now - row.createdAt), row.images.map { isWide ? $0 : abbreviated($0) }.joined(separator: ","),
        row.ports.joined(separator: ","),
      ]
      table.add((cells + (isWide ? [row.message] : [])).map { Readable.whole($0 ?? "") })
    }
    return table
  }

  /// Returns the name of an image with its digest cut to 12 digits.
  private static func abbreviated(_ image: String) -> String {
    guard let digestStart = image.firstRange(of: "sha256:")?.upperBound else { return image }
    return String(image[..<digestStart]) + String(image[digestStart...].prefix(12))
  }
}

extension V1.WorkloadRow {
  /// The kind and name of the workload, such as `pod/shop`.
  public var reference: String { "\(kind.lowercased())/\(name)" }
}
