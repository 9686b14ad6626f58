import CommonSchema
import JSON
import Model

/// The output of `aether describe`.
public enum Description {
  public static func text(of kind: KindDescription, _ name: String, _ client: APIClient) async throws -> String {
    let resource = V1.Resource(try await client.call("GET", kind.path(name)))
    var text = ""
    func line(_ title: String, _ value: String?) {
      guard let value, !value.isEmpty else { return }
      text += title + ":" + String(repeating: " ", count: max(1, 14 - title.count)) + Readable.whole(value) + "\n"
    }
    let metadata = resource.metadata
    let status = resource.commonStatus
    line("Name", metadata.name)
    line("Kind", kind.kind)
    line("Owner", metadata.owner)
    line("Labels", metadata.labels.map { "\($0)=\($1)" }.joined(separator: ", "))
    line("Approval", metadata.approval)
    line("Placement", metadata.placement?.json.text())
    line("Created", metadata.createdAt.description)
    line("Deleting", metadata.deletedAt?.description)
    line("Generation", "\(metadata.generation), observed \(status.observedGeneration ?? 0)")
    line("Phase", status.phase ?? "Pending")
    line("Reason", status.reason)
    line("Message", status.message)
    line("Notice", status.notice)
    // The annotation stays after the workload has been started again.
    if status.phase == "Stopped" { line("Disk quota", metadata.annotations["aether/disk-quota"]) }
    if let relations = try await client.relations(of: kind, name) {
      line("Part of", relations.partOf.map(\.label).joined(separator: ", "))
      line("Uses", relations.usesSummary)
      line("Used by", relations.usersSummary)
    }

    text += "\nSpec:\n" + outline(resource.spec, level: 1)
    var rest = status.without(.phase, .reason, .message, .observedGeneration, .conditions)
    for name in ["fingerprint", "liveFingerprint"] { rest.object[name] = nil }
    if let usage = status.usage {
      rest.usage?[.memory] = Readable.bytes(usage.memory).json
      rest.usage?[.cpu] = usage.cpu.map(Readable.cpu)?.json
    }
    if !rest.object.isEmpty { text += "\nStatus:\n" + outline(rest.json, level: 1) }

    if !status.conditions.isEmpty {
      var table = Table(["  CONDITION", "STATUS", "SINCE", "REASON", "MESSAGE"])
      for condition in status.conditions {
        table.add([
          "  " + condition.type, "\(condition.status)", "\(condition.since)", condition.reason,
          Readable.line(condition.message),
        ])
      }
      text += "\nConditions:\n" + table.text
    }
    for inner in try await client.kinds() where inner.parentKind == kind.kind {
      let items = try await client.list(inner, selector: nil).items.filter {
        ResourceName.parent($0.metadata.name) == name
      }
      guard !items.isEmpty else { continue }
      let columns = inner.columns.filter { !$0.isWide }
      var table = Table(columns.enumerated().map { $0.offset == 0 ? "  " + $0.element.title : $0.element.title })
      let now = Timestamp.now()
      for item in items {
        table.add(columns.enumerated().map { ($0.offset == 0 ? "  " : "") + $0.element.cell(of: item.json, now: now) })
      }
      text += "\n\(inner.plural.prefix(1).uppercased() + inner.plural.dropFirst()):\n" + table.text
    }
    let events = V1.EventList(try await client.call("GET", kind.path(name) + "/events")).items
    if !events.isEmpty {
      var table = Table(["  TIME", "TYPE", "REASON", "MESSAGE"])
      for event in events.suffix(20) {
        table.add(["  \(event.time)", event.warning ? "Warning" : "Normal", event.reason, Readable.line(event.message)])
      }
      text += "\nEvents:\n" + table.text
    }
    return text
  }

  /// One member per line; small objects and arrays on a single line.
  private static func outline(_ json: JSON, level: Int) -> String {
    let indent = String(repeating: "  ", count: level)
    var text = ""
    for member in json.objectValue?.members ?? [] {
      let name = Readable.line(member.name)
      switch member.value {
      case .object(let object) where object.isEmpty: continue
      case .array(let items) where items.isEmpty: continue
      case .object: text += "\(indent)\(name):\n" + outline(member.value, level: level + 1)
      case .array(let items) where items.contains { $0.objectValue != nil }:
        text += "\(indent)\(name):\n"
        for item in items { text += "\(indent)  - \(inline(item))\n" }
      case .array(let items):
        text += "\(indent)\(name): \(items.map(inline).joined(separator: " "))\n"
      default: text += "\(indent)\(name): \(inline(member.value))\n"
      }
    }
    return text
  }

  private static func inline(_ json: JSON) -> String {
    if let object = json.objectValue {
      return object.members.map { "\(Readable.line($0.name))=\(inline($0.value))" }.joined(separator: " ")
    }
    return Readable.line(json.stringValue ?? json.text())
  }
}

/// The output of `aether explain`.
public enum Explanation {
  public static func text(of kind: KindDescription) -> String {
    var text = "\(kind.kind) (\(kind.names.dropFirst().joined(separator: ", ")))\n\(kind.summary)\n\nspec:\n"
    describe(kind.schema, level: 1, &text)
    return text
  }

  /// - Parameter path: path of a field, such as `restart.policy`.
  public static func schema(of kind: KindDescription, field path: String) throws(APIError) -> JSON {
    var rule = kind.schema
    var known = ""
    for name in path.split(separator: ".").map(String.init) where !(known.isEmpty && name == "spec") {
      let fields = rule["properties"] ?? rule["items"]?["properties"]
      guard let next = fields?[name] else {
        let names = fields?.objectValue?.names.joined(separator: ", ") ?? "none"
        throw APIError(.invalid, "\(kind.singular)\(known) has no field \"\(name)\"; it has: \(names)")
      }
      rule = next
      known += ".\(name)"
    }
    return rule
  }

  public static func text(of kind: KindDescription, field path: String) throws(APIError) -> String {
    let rule = try schema(of: kind, field: path)
    var text = ""
    let name = String(path.split(separator: ".").last ?? "")
    describe(["properties": .object([name: rule])], level: 0, &text)
    return text
  }

  private static func describe(_ schema: JSON, level: Int, _ text: inout String) {
    let indent = String(repeating: "  ", count: level)
    let required = Set(schema["required"]?.arrayValue?.compactMap(\.stringValue) ?? [])
    for member in schema["properties"]?.objectValue?.members ?? [] {
      let rule = member.value
      text += "\(indent)\(member.name): \(type(of: rule))"
      if required.contains(member.name) { text += ", required" }
      if let value = rule["default"], value != [:], value != [] {
        text += ", default \(value.stringValue ?? value.text())"
      }
      text += "\n"
      if let summary = rule["description"]?.stringValue { text += "\(indent)    \(summary)\n" }
      describe(rule, level: level + 1, &text)
      if let items = rule["items"] {
        describe(items, level: level + 1, &text)
        for (index, option) in (items["oneOf"]?.arrayValue ?? []).enumerated() {
          text += "\(indent)  \(index == 0 ? "either" : "or")\n"
          describe(option, level: level + 2, &text)
        }
      }
    }
  }

  private static func type(of rule: JSON) -> String {
    if let choices = rule["enum"]?.arrayValue { return choices.compactMap(\.stringValue).joined(separator: " | ") }
    if let format = rule["format"]?.stringValue { return Quantity.Unit(rawValue: format)?.accepted ?? format }
    if rule["oneOf"] != nil { return "one of" }
    let name = rule["type"]?.stringValue ?? "value"
    switch name {
    case "array": return "list of \(rule["items"].map { Explanation.type(of: $0) } ?? "values")"
    case "integer":
      guard let low = rule["minimum"]?.integerValue, let high = rule["maximum"]?.integerValue else { return name }
      return "integer from \(low) to \(high)"
    case "object": return rule["properties"] == nil ? "map" : "object"
    default: return name
    }
  }
}
