import JSON

/// How a later file, or a service that extends another, changes what was there. Both are in the long syntax.
extension Value {
  /// `!reset` and `!override` stay in the result, for the files before both.
  ///
  /// - Parameter path: the names that lead here.
  func merged(with later: Value, path: [String]) -> Value {
    var result = later
    if later.merging != .merge { return later }
    if merging != .merge { result.merging = .override }
    // The fields of a service, without its name.
    let field = path.first == "services" ? path.dropFirst(2).joined(separator: ".") : ""
    if ["command", "entrypoint", "healthcheck.test"].contains(field) { return result }
    if field == "logging", let old = self["driver"]?.text, let new = later["driver"]?.text, old != new { return result }
    switch (content, later.content) {
    case (.map(var members), .map(let others)):
      let positions = Dictionary(members.enumerated().map { ($1.name, $0) }) { $1 }
      for (name, value) in others {
        if let position = positions[name] {
          members[position].value = members[position].value.merged(with: value, path: path + [name])
        } else {
          members.append((name, value))
        }
      }
      result.content = .map(members)
      result.place = place
    case (.list(let items), .list(let others)):
      result.content = .list(items + others)
      result = result.withoutDuplicates(field: field)
    case (.map, .scalar(.null)): return self
    default: break
    }
    return result
  }

  /// Of items that mean the same thing, such as two mounts at one target, the last takes the place of the first.
  func withoutDuplicates(field: String) -> Value {
    var (unique, positions) = ([Value](), [String: Int]())
    for item in items {
      let identity = item.identity(in: field)
      if let position = positions[identity] {
        unique[position] = item
      } else {
        positions[identity] = unique.count
        unique.append(item)
      }
    }
    return with(.list(unique))
  }

  private func identity(in field: String) -> String {
    switch field {
    case "volumes", "devices": Paths.resolved(self["target"]?.text ?? "")
    case "secrets": Paths.resolved((self["target"] ?? self["source"])?.text ?? "", in: "/run/secrets")
    case "configs": Paths.resolved((self["target"] ?? self["source"])?.text ?? "")
    case "env_file": self["path"]?.text ?? ""
    case "ports":
      [
        self["host_ip"]?.text ?? "0.0.0.0", self["published"]?.text, self["target"]?.written,
        self["protocol"]?.text ?? "tcp",
      ]
      .map { $0 ?? "" }.joined(separator: " ")
    default: self["subnet"]?.text ?? json.text(.canonical)
    }
  }

  /// Without what `!reset` has removed, and without marks.
  var settled: Value {
    var result = mapItems { $0.merging == .reset ? nil : $0.settled }.mapMembers {
      $1.merging == .reset ? nil : $1.settled
    }
    result.merging = .merge
    return result
  }
}
