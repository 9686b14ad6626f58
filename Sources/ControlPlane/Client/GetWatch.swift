import CommonSchema
import JSON
import Model
import YAML

/// Implements `aether get --watch`, which prints resources and then prints each again when it changes.
final class GetWatch {
  private let form: GetCommand.Form
  private let hasTitles: Bool
  /// The resources to watch. An empty list selects all resources of the listed kinds.
  private let targets: [ResourceTarget]
  /// The column widths of each kind whose table has been started.
  private var widths: [String: [Int]] = [:]
  /// The revision that was printed last, by uid.
  private var revisions: [String: Int64] = [:]

  init(_ form: GetCommand.Form, hasTitles: Bool, targets: [ResourceTarget]) {
    self.form = form
    self.hasTitles = hasTitles
    self.targets = targets
  }

  /// Prints the resources that have been listed, and then each change of a resource of their kinds.
  func run(_ sections: [GetCommand.Section], _ selector: String?, _ client: APIClient) async throws {
    Output.endWithReader()
    for section in sections where !section.items.isEmpty { try print(section, hasKind: sections.count > 1) }
    let query =
      ["kinds=" + sections.map(\.kind.plural).joined(separator: ",")]
      + [selector.map { "selector=" + APIClient.segment($0) }].compactMap(\.self)
    // The stream begins with the existing resources, so a change since the list is not missed.
    let stream = WatchStream(sockets: try SocketClient(client), query: query) { [self] event in
      guard var resource = event.resource, let kind = sections.first(where: { $0.kind.kind == resource.kind })?.kind,
        targets.isEmpty || targets.contains(where: { $0.kind.kind == kind.kind && $0.name == resource.metadata.name })
      else { return }
      let isDeleted = event.type == "deleted"
      guard isDeleted || resource.metadata.revision > revisions[resource.metadata.uid] ?? 0 else { return }
      if isDeleted { resource.commonStatus.phase = "Deleted" }
      try print(GetCommand.Section(kind: kind, items: [resource.json]), hasKind: sections.count > 1)
      if isDeleted { revisions[resource.metadata.uid] = nil }
    }
    try await stream.run(from: nil)
  }

  /// Prints the resources of a section and remembers their revisions. Later rows of a table get no titles, and are
  /// aligned with its first rows.
  private func print(_ section: GetCommand.Section, hasKind: Bool) throws {
    for item in section.items.map({ V1.Resource($0) }) { revisions[item.metadata.uid] = item.metadata.revision }
    let kind = section.kind
    guard let table = form.table(of: section, hasKind: hasKind) else {
      for item in section.items {
        switch form {
        case .plain(.json): try Output.write(item.text() + "\n")
        case .plain(.yaml): try Output.write("---\n" + YAML.text(item))
        case .template:
          try Output.write(
            form.text(of: [.init(kind: kind, items: [item])], asList: targets.count != 1, hasTitles: false))
        default: try Output.write(form.text(of: [.init(kind: kind, items: [item])], asList: false, hasTitles: false))
        }
      }
      return
    }
    try Output.write(table.text(hasTitles: hasTitles && widths[kind.kind] == nil, below: widths[kind.kind] ?? []))
    widths[kind.kind] = widths[kind.kind] ?? table.widths
  }
}
