import JSON

/// Defaults of services, which of them run and in which order, and what they refer to.
extension Project {
  /// The longest chain of `depends_on`.
  private static let chainMax = 128

  /// The services by the names that Docker gives their first containers.
  func containerNames(of services: [Value.Member]) -> [String: String] {
    var names: [String: String] = [:]
    for (key, service) in services {
      let own = service["container_name"]?.text ?? ""
      for container in own.isEmpty ? ["\(name)-\(key)-1", "\(name)_\(key)_1"] : [own] { names[container] = key }
    }
    return names
  }

  /// - Parameter containers: see ``containerNames(of:)``.
  func completed(_ given: Value, containers: [String: String]) -> Value {
    var service = given.isMap ? given : given.made([:])
    for field in ["network_mode", "ipc"] {
      guard let mode = service[field], let text = mode.text, text.hasPrefix("container:"),
        let other = containers[String(text.trimmingPrefix("container:"))]
      else { continue }
      service[field] = mode.made(.string("service:" + other))
    }
    for field in ["ports", "volumes", "secrets", "configs", "devices"] {
      service[field] = service[field]?.withoutDuplicates(field: field)
    }
    func fill(_ field: String, _ change: (inout Value) -> Void) {
      service[field] = service[field]?.mapItems { item in
        var item = item
        change(&item)
        return item
      }
    }
    fill("volumes") { mount in
      guard let target = mount["target"], let path = target.text, path.hasPrefix("/") else { return }
      mount["target"] = target.made(.string(Paths.resolved(path)))
    }
    fill("ports") { $0.fill("protocol", "tcp") }
    fill("secrets") { $0.fill("target", .string("/run/secrets/" + ($0["source"]?.text ?? ""))) }
    service["build"]?.fill("context", .string(directory))
    if service["network_mode"]?.text == "" { service["network_mode"] = nil }
    if service["network_mode"] == nil, service["networks"]?.members.isEmpty != false {
      service["networks"] = nil
      service.fill("networks", ["default": .null])
    }
    var dependencies = service["depends_on"] ?? service.made([:])
    var all = dependencies.members
    var names = Set(all.map(\.name))
    // Services that it shares something with must be there first.
    let shared = ["network_mode", "ipc", "pid"].compactMap { service[$0] }.filter {
      $0.text?.hasPrefix("service:") == true
    }
    for item in shared + (service["links"]?.items ?? []) + (service["volumes_from"]?.items ?? []) {
      guard let text = item.text, !text.hasPrefix("container:") else { continue }
      let name = String(text.trimmingPrefix("service:").prefix { $0 != ":" })
      if names.insert(name).inserted { all.append((name, item.made([:]))) }
    }
    dependencies = dependencies.with(.map(all)).mapMembers { _, given in
      var dependency = given.isMap ? given : given.made([:])
      dependency.fill("condition", "service_started")
      dependency.fill("required", true)
      return dependency
    }
    service["depends_on"] = dependencies.members.isEmpty ? nil : dependencies
    return service
  }

  mutating func select(_ selection: Selection) {
    let all = Dictionary(allServices.map { ($0.name, $0.value) }) { $1 }
    var profiles = Set(
      selection.profiles.isEmpty
        ? (variables["COMPOSE_PROFILES"] ?? "").split { $0 == "," || $0 == " " }.map(String.init) : selection.profiles)
    for name in selection.services {
      if all[name] == nil, !all.isEmpty {
        let hint = hint(name, all.keys)
        findings.error(nil, "there is no service \(name)" + hint)
      }
      profiles.formUnion(all[name]?["profiles"]?.words ?? [])
    }
    func isActive(_ service: Value) -> Bool {
      let own = service["profiles"]?.words ?? []
      return own.isEmpty || profiles.contains("*") || !profiles.isDisjoint(with: own)
    }
    var (done, chain) = (Set<String>(), [String]())
    func visit(_ name: String) {
      guard var service = all[name], done.insert(name).inserted else { return }
      chain.append(name)
      service["depends_on"] = service["depends_on"]?.mapMembers { other, dependency in
        if let start = chain.firstIndex(of: other) ?? (chain.count < Self.chainMax ? nil : chain.count - 1) {
          let cycle = (chain[start...] + [other]).joined(separator: " -> ")
          findings.error(
            dependency.place, "the services wait for each other: \(cycle); remove one of these dependencies")
        } else if let target = all[other], isActive(target) {
          visit(other)
          return dependency
        } else if dependency["required"]?.flag == false {
          return dependency
        } else {
          let profile = all[other]?["profiles"]?.words.first
          let activate = isUpload ? "activate" : "add --profile"
          let message =
            profile.map { "\(other) is in a profile that is not active; \(activate) \($0), or write required: false" }
            ?? "there is no service \(other.prefix(80))" + hint(other, all.keys)
          findings.error(dependency.place, message)
        }
        return nil
      }
      chain.removeLast()
      services.append((name, service))
    }
    let wanted = selection.services.isEmpty ? allServices.filter { isActive($0.value) }.map(\.name) : selection.services
    for name in wanted { visit(name) }
    // Services that use the network of a selected one run in its pod.
    for (name, service) in allServices where isActive(service) {
      let mode = service["network_mode"]?.text ?? ""
      if mode.hasPrefix("service:"), done.contains(String(mode.dropFirst(8))) { visit(name) }
    }
  }

  private mutating func hint(_ name: String, _ names: some Collection<String>) -> String {
    findings.nearest(to: name, among: names, at: nil).map { "; did you mean \($0)?" } ?? ""
  }

  /// Checks the selected services, and takes from the files what they use.
  mutating func declare(_ model: Value) {
    var used: [String: [String: Place]] = [:]
    for (name, service) in services {
      check(name, service)
      for (network, value) in service["networks"]?.members ?? [] {
        used["networks", default: [:]][network] = value.place
      }
      for item in service.at("build.secrets")?.items ?? [] {
        used["secrets", default: [:]][item["source"]?.text ?? ""] = item.place
      }
      for section in ["volumes", "secrets", "configs"] {
        for item in service[section]?.items ?? [] where section != "volumes" || item["type"]?.text == "volume" {
          let source = item["source"]?.text ?? ""
          if section != "volumes" || !source.isEmpty { used[section, default: [:]][source] = item.place }
        }
      }
    }
    for item in buildDependencies.flatMap({ $0.value.at("build.secrets")?.items ?? [] }) {
      used["secrets", default: [:]][item["source"]?.text ?? ""] = item.place
    }
    for section in Loader.sections.dropFirst() {
      guard let uses = used[section] else { continue }
      var declared = model[section] ?? model.made([:])
      if section == "networks" { declared.fill("default", [:]) }
      let names = Set(declared.members.map(\.name))
      for (key, place) in uses.sorted(by: { $0.key < $1.key }) where !names.contains(key) {
        let folder = section == "volumes" ? ", or ./\(key.prefix(80)) for a folder" : ""
        findings.error(
          place, "\"\(key.prefix(80))\" is not declared; write it below \(section): at the top level\(folder)")
      }
      declarations[section] = declared.mapMembers { [name] key, given in
        guard uses[key] != nil else { return nil }
        var declaration = given.isMap ? given : given.made([:])
        if declaration["name"]?.text == "" { declaration["name"] = nil }
        declaration.fill("name", .string(declaration["external"]?.flag == true ? key : "\(name)_\(key)"))
        return declaration
      }
    }
  }

  private mutating func check(_ name: String, _ service: Value) {
    if name.isEmpty || !name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }) {
      findings.error(service.place, "is not a name of a service; write letters, digits, ., _ and -")
    }
    if service["image"]?.text ?? "" == "", service["build"] == nil, service["provider"] == nil {
      findings.error(service.place, "has nothing to run; write image: or build:")
    }
    if let mode = service["network_mode"], service["networks"]?.members.isEmpty == false {
      findings.error(mode.place, "cannot be combined with networks; remove one of them")
    }
    for mount in service["volumes"]?.items ?? [] {
      let needed = ["type", "target"] + (mount["type"]?.text == "bind" ? ["source"] : [])
      for field in needed where mount[field]?.text ?? "" == "" { findings.error(mount.place, "lacks \(field)") }
    }
    if let test = service.at("healthcheck.test"), let first = test.words.first,
      first != "NONE" && (!["CMD", "CMD-SHELL"].contains(first) || test.words.count < 2)
    {
      findings.error(test.place, "is not a check; write [CMD, PROGRAM, …], [CMD-SHELL, COMMAND] or [NONE]")
    }
  }
}

extension Loader {
  /// A service with the values of `env_file` and `label_file` among its own, which come first.
  mutating func withFiles(_ given: Value, _ project: [String: String]) -> Value {
    var service = given
    for (source, target) in [("env_file", "environment"), ("label_file", "labels")] {
      guard let files = service[source] else { continue }
      let own = service[target] ?? files.made([:])
      let texts = Dictionary(own.members.compactMap { name, value in value.text.map { (name, $0) } }) { $1 }
      var values: [String: String] = [:]
      for file in files.items {
        let (path, isRequired) = ((file["path"] ?? file).text ?? "", file["required"]?.flag != false)
        guard findings.spend(values.count, at: file.place) else { break }
        let earlier = values
        let found =
          file["format"] == nil
          ? variables(in: path, at: file.place, isRequired: isRequired) { project[$0] ?? texts[$0] ?? earlier[$0] }
          : Self.raw(read(path, at: file.place, isRequired: isRequired) ?? [], project)
        values.merge(found) { $1 }
      }
      let all = files.with(.map(values.sorted(by: <).map { ($0, files.made(.string($1))) }))
      guard findings.spend(all.cost, at: files.place) else { break }
      (service[source], service[target]) = (nil, all.merged(with: own, path: []))
    }
    return service
  }

  /// `NAME=value` lines in which quotes and `$` mean nothing.
  private static func raw(_ bytes: [UInt8], _ project: [String: String]) -> [String: String] {
    var values: [String: String] = [:]
    for line in String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline) {
      let parts = line.drop { $0.isWhitespace || $0 == "\u{FEFF}" }
        .split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      if !parts[0].isEmpty, !parts[0].hasPrefix("#") {
        values[parts[0]] = parts.count > 1 ? parts[1] : project[parts[0]]
      }
    }
    return values
  }
}
