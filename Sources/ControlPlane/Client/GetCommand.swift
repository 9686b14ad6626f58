import Arguments
import JSON
import Model
import YAML

/// `aether get`: prints resources as tables or in machine-readable formats.
public enum GetCommand {
  public static let command = Command(
    "get", "List or print resources of any kind",
    discussion: """
      examples:
        aether get cells
        aether get process hello/web -o yaml
        aether get processes -l app=hello --sort-by .status.restarts
        aether get pods -w
        aether get all
        aether get cells -o jsonpath='{range .items[*]}{.metadata.name}{"\\n"}{end}'
        aether get cells -A
      """,
    options: [
      .value(
        "output", "o", "FORMAT", "table, wide, json, yaml, name, jsonpath=TEMPLATE, custom-columns=TITLE:PATH,…",
        default: "table", completion: .words(OutputForm.allCases.map(\.rawValue))),
      ResourceCommands.selectorOption, .value("sort-by", nil, "PATH", "Sort by a field, such as .metadata.createdAt"),
      .flag("watch", "w", "Then keep printing each resource when it changes"),
      .flag("no-headers", nil, "Omit the header line of tables"),
      OwnerScope.option,
    ],
    operands: [
      Operand(
        "KIND", "such as cells; several as cells,processes; all; or a NAME or KIND/NAME", completion: .dynamic("kinds")),
      Operand("NAME", "only these", .any, completion: .dynamic("names")),
    ]
  ) { arguments in
    let form = try Form(arguments)
    let order = try arguments.value("sort-by").map { path in
      try usage(arguments) { try JSONPath(path.hasPrefix("{") ? String(path.dropFirst().dropLast()) : path) }
    }
    let scope = try OwnerScope(arguments)
    var targets = try await Self.targets(arguments, scope.client)
    var sections = try await find(&targets, arguments, scope)
    if let order {
      for index in sections.indices {
        sections[index].items = sections[index].items.enumerated().map { (order.values(in: $1).first, $0, $1) }
          .sorted { left, right in
            let first = JSONPath.sortingOrder(left.0 ?? .null, right.0 ?? .null)
            return first == 0 ? left.1 < right.1 : first < 0
          }.map(\.2)
      }
    }
    let hasTitles = !arguments.flag("no-headers")
    func noteOtherOwners() async {
      guard targets.isEmpty, form.isForPeople else { return }
      await scope.noteOtherOwners(
        have: sections.count == 1 ? sections[0].kind.plural : "resources", of: sections.map(\.kind.plural),
        selector: arguments.value("selector"))
    }
    if arguments.flag("watch") {
      await noteOtherOwners()
      try await GetWatch(form, hasTitles: hasTitles, targets: targets).run(
        sections, arguments.value("selector"), scope.reader)
      return 0
    }
    if sections.allSatisfy(\.items.isEmpty), form.isForPeople {
      Output.error("no \(sections.count == 1 ? sections[0].kind.plural : "resources")")
    } else {
      try Output.write(form.text(of: sections, asList: targets.count != 1, hasTitles: hasTitles))
    }
    await noteOtherOwners()
    return 0
  }

  public struct Section {
    var kind: KindDescription
    var items: [JSON]
  }

  /// The resources that the operands name; none if they name only kinds.
  private static func targets(_ arguments: ParsedArguments, _ client: APIClient) async throws -> [ResourceTarget] {
    let word = arguments.operand("KIND") ?? ""
    let names = arguments.allOperands("NAME")
    return names.isEmpty && !word.contains("/") ? [] : try await ResourceTarget.all([word] + names, client)
  }

  private static func find(_ targets: inout [ResourceTarget], _ arguments: ParsedArguments, _ scope: OwnerScope)
    async throws -> [Section]
  {
    let client = scope.client
    let word = arguments.operand("KIND") ?? ""
    let kinds = targets.isEmpty ? try await client.kinds(narrowedTo: word) : []
    if targets.isEmpty, word != "all", (try? KindDescription.find(word, among: kinds)) == nil,
      let target = try await ResourceTarget.resolve(word, kinds, client)
    {
      targets = [target]
    }
    if !targets.isEmpty {
      if arguments.isGiven("selector") { throw UsageError("either NAME or --selector", path: arguments.path) }
      if scope.isAll { throw UsageError("either NAME or --all-owners", path: arguments.path) }
      var sections: [Section] = []
      for target in targets {
        let item = try await client.call("GET", target.kind.path(target.name))
        if let index = sections.firstIndex(where: { $0.kind.kind == target.kind.kind }) {
          sections[index].items.append(item)
        } else {
          sections.append(Section(kind: target.kind, items: [item]))
        }
      }
      return sections
    }
    let wanted =
      word == "all"
      ? kinds : try word.split(separator: ",").map { try KindDescription.find(String($0), among: kinds) }
    let reader = scope.reader
    var sections: [Section] = []
    for var kind in wanted {
      if scope.isAll { kind.columns.insert(PrinterColumn("OWNER", "metadata.owner"), at: 0) }
      sections.append(
        Section(kind: kind, items: try await reader.list(kind, selector: arguments.value("selector")).items.map(\.json))
      )
    }
    return sections
  }

  /// Converts an invalid path to a usage error.
  fileprivate static func usage<Value>(_ arguments: ParsedArguments, _ body: () throws -> Value) throws -> Value {
    do { return try body() } catch let problem as JSONPath.Problem {
      throw UsageError(problem.description, path: arguments.path)
    }
  }

  /// The output format.
  public enum Form {
    case plain(OutputForm)
    case template(JSONPathTemplate)
    case columns([(title: String, path: JSONPath)])

    init(_ arguments: ParsedArguments) throws {
      let text = arguments.value("output") ?? ""
      let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
      if let form = OutputForm(rawValue: text) {
        self = .plain(form)
      } else if parts.count == 2, parts[0] == "jsonpath" {
        self = .template(try usage(arguments) { try JSONPathTemplate(parts[1]) })
      } else if parts.count == 2, parts[0] == "custom-columns" {
        self = .columns(
          try parts[1].split(separator: ",").map { column in
            let parts = column.split(separator: ":", maxSplits: 1).map(String.init)
            guard parts.count == 2 else {
              throw UsageError("custom-columns has \"\(column)\"; accepted: TITLE:PATH", path: arguments.path)
            }
            return (parts[0], try usage(arguments) { try JSONPath(parts[1]) })
          })
      } else {
        let forms = OutputForm.allCases.map(\.rawValue).joined(separator: ", ")
        throw UsageError(
          "--output is \"\(text)\"; accepted: \(forms), jsonpath=TEMPLATE, custom-columns=TITLE:PATH,…",
          path: arguments.path)
      }
    }

    var isForPeople: Bool {
      switch self {
      case .plain(let form): form == .table || form == .wide
      case .template: false
      case .columns: true
      }
    }

    /// `nil`: the format is not a table.
    func table(of section: Section, hasKind: Bool) -> Table? {
      switch self {
      case .columns(let columns): Self.table(of: section.items, columns)
      case .plain(let form) where isForPeople:
        section.kind.table(section.items, isWide: form == .wide, hasKind: hasKind, now: .now())
      case .plain, .template: nil
      }
    }

    private static func table(of items: [JSON], _ columns: [(title: String, path: JSONPath)]) -> Table {
      var table = Table(columns.map(\.title))
      for item in items {
        table.add(
          columns.map {
            $0.path.values(in: item).map { Readable.line($0.stringValue ?? $0.text()) }.joined(separator: ",")
          })
      }
      return table
    }

    func text(of sections: [Section], asList: Bool, hasTitles: Bool) -> String {
      let items = sections.flatMap(\.items)
      switch self {
      case .template(let template): return template.text(of: asList ? ["items": .array(items)] : items[0])
      case .columns(let columns): return Self.table(of: items, columns).text(hasTitles: hasTitles)
      case .plain(.json):
        return (asList ? ["items": .array(items)] as JSON : items[0]).text(.pretty) + "\n"
      case .plain(.yaml): return YAML.text(documents: items)
      case .plain(.name):
        return sections.map { OutputForm.name.text(of: $0.items, $0.kind, asList: asList, now: .now()) }.joined()
      case .plain:
        // With several kinds, names are printed as KIND/NAME, which commands accept as an argument.
        let isMixed = sections.count > 1
        return sections.filter { !$0.items.isEmpty }.compactMap {
          table(of: $0, hasKind: isMixed)?.text(hasTitles: hasTitles)
        }.joined(separator: "\n")
      }
    }
  }
}
