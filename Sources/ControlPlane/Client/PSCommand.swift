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
        aether ps -A                   the workloads of all owners
      """,
    options: [
      allOption, OwnerScope.option, ResourceCommands.selectorOption,
      .value("output", "o", "FORMAT", "Output format", default: "table", choices: ["table", "wide", "json", "name"]),
      .flag("no-headers", nil, "Omit the header line"),
    ], operands: [filterOperand]
  ) { arguments in
    let scope = try OwnerScope(arguments)
    let selector = arguments.value("selector")
    let isWanted = try await filter(arguments.allOperands("NAME"), scope)
    let rows = try await scope.reader.workloads(selector: selector, withParts: arguments.flag("all")).filter(isWanted)
    switch arguments.value("output") {
    case "json": try Output.write(V1.WorkloadList(items: rows).json.text(.pretty) + "\n")
    case "name": try Output.write(rows.map { $0.reference + "\n" }.joined())
    case let form:
      if rows.isEmpty {
        let isFiltered = selector != nil || arguments.operand("NAME") != nil
        Output.error(isFiltered ? "no workloads match" : "no workloads; start one with aether run or aether apply")
      } else {
        try Output.write(table(rows, isWide: form == "wide", scope).text(hasTitles: !arguments.flag("no-headers")))
      }
      try await noteOtherOwners(arguments.allOperands("NAME"), selector: selector, scope)
    }
    return 0
  }

  /// Tells an administrator that other owners have workloads too, unless the operands name particular ones.
  static func noteOtherOwners(_ operands: [String], selector: String? = nil, _ scope: OwnerScope) async throws {
    let kinds = operands.isEmpty ? [] : try await scope.client.kinds()
    let plurals = operands.compactMap { try? KindDescription.find($0, among: kinds).plural }
    guard plurals.count == operands.count else { return }
    await scope.noteOtherOwners(have: "workloads", of: plurals.nonEmpty, selector: selector)
  }

  /// Returns a predicate that selects the rows that the operands name.
  ///
  /// - Parameter operands: Kinds and names of workloads. An empty list selects every row.
  static func filter(_ operands: [String], _ scope: OwnerScope) async throws -> (V1.WorkloadRow) -> Bool {
    guard !operands.isEmpty else { return { _ in true } }
    let client = scope.client
    let kinds = try await client.kinds()
    var wantedKinds: Set<String> = []
    var references: Set<String> = []
    for operand in operands {
      if let kind = try? KindDescription.find(operand, among: kinds) {
        wantedKinds.insert(kind.kind)
        continue
      }
      if scope.isAll {
        // A name can only be resolved for one owner.
        references.formUnion([operand] + kinds.map { "\($0.kind.lowercased())/\(operand)" })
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

  private static func table(_ rows: [V1.WorkloadRow], isWide: Bool, _ scope: OwnerScope) -> Table {
    let titles = ["NAME", "KIND", "STATE", "READY", "RESTARTS", "CPU", "MEMORY", "AGE", "IMAGE", "PORTS"]
    var table = Table(scope.cells(owner: "OWNER", titles + (isWide ? ["MESSAGE"] : [])))
    let now = Timestamp.now()
    for row in rows {
      let cells: [String?] = [
        row.name, row.kind.lowercased(), row.state, row.desired.map { "\(row.ready ?? 0)/\($0)" },
        row.restarts.map { String($0) }, row.cpuMillicores.map(Readable.cpu), row.memoryBytes.map(Readable.bytes),
        Readable.age(now - row.createdAt), row.images.map { isWide ? $0 : abbreviated($0) }.joined(separator: ","),
        row.ports.joined(separator: ","),
      ]
      let texts = (cells + (isWide ? [row.message] : [])).map { Readable.whole($0 ?? "") }
      table.add(scope.cells(owner: row.owner, texts))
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
