import JSON
import Linux
import Model

// The stored form of configurations. Absent values have their defaults, so that older files stay readable.

private func number(_ value: UInt64?) -> JSON? { value.map { .integer(Int64(clamping: $0)) } }
private func unsigned(_ json: JSON?) -> UInt64? { json?.integerValue.flatMap { UInt64(exactly: $0) } }
private func id32(_ json: JSON?) -> UInt32? { json?.integerValue.flatMap { UInt32(exactly: $0) } }
/// All 64 bits as text, since JSON numbers cannot hold them exactly.
private func bits(_ value: UInt64) -> JSON { .string(String(value, radix: 16)) }
private func bits(_ json: JSON?) -> UInt64? { json?.stringValue.flatMap { UInt64($0, radix: 16) } }

private func object(_ members: [(String, JSON?)]) -> JSON {
  .object(JSONObject(members.compactMap { name, value in value.map { (name, $0) } }))
}

private func labelsJSON(_ labels: [String: String]) -> JSON? {
  labels.isEmpty ? nil : .object(JSONObject(labels.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
}

private func labelsFrom(_ json: JSON?) -> [String: String] {
  Dictionary(
    (json?.objectValue?.members ?? []).compactMap { member in member.value.stringValue.map { (member.name, $0) } }
  ) {
    _, last in last
  }
}

extension CgroupLimits {
  var json: JSON {
    object([
      ("cpuWeight", number(cpuWeight)), ("cpuQuota", number(cpuQuotaMicroseconds)),
      ("cpuPeriod", number(cpuPeriodMicroseconds)), ("cpus", cpus.map { .string($0) }),
      ("memoryNodes", memoryNodes.map { .string($0) }), ("memoryMax", number(memoryMax)),
      ("memoryHigh", number(memoryHigh)), ("memoryLow", number(memoryLow)), ("memoryMin", number(memoryMin)),
      ("swapMax", number(swapMax)), ("processesMax", number(processesMax)), ("ioWeight", number(ioWeight)),
      (
        "hugePages",
        hugePages.isEmpty
          ? nil
          : .array(hugePages.sorted { $0.key < $1.key }.map { .array([number($0.key) ?? 0, number($0.value) ?? 0]) })
      ),
      (
        "devices",
        .array(
          devices.map {
            object([
              ("major", number(UInt64($0.major))), ("minor", number(UInt64($0.minor))),
              ("rbps", number($0.readBytesPerSecond)), ("wbps", number($0.writeBytesPerSecond)),
              ("riops", number($0.readsPerSecond)), ("wiops", number($0.writesPerSecond)),
            ])
          })
      ),
    ])
  }

  init(json: JSON?) {
    self.init()
    guard let json else { return }
    cpuWeight = unsigned(json["cpuWeight"])
    cpuQuotaMicroseconds = unsigned(json["cpuQuota"])
    cpuPeriodMicroseconds = unsigned(json["cpuPeriod"]) ?? 100_000
    cpus = json["cpus"]?.stringValue
    memoryNodes = json["memoryNodes"]?.stringValue
    memoryMax = unsigned(json["memoryMax"])
    memoryHigh = unsigned(json["memoryHigh"])
    memoryLow = unsigned(json["memoryLow"])
    memoryMin = unsigned(json["memoryMin"])
    swapMax = unsigned(json["swapMax"])
    processesMax = unsigned(json["processesMax"])
    ioWeight = unsigned(json["ioWeight"])
    for pair in json["hugePages"]?.arrayValue ?? [] {
      if let parts = pair.arrayValue, parts.count == 2, let size = unsigned(parts[0]) {
        hugePages[size] = unsigned(parts[1])
      }
    }
    devices = (json["devices"]?.arrayValue ?? []).compactMap { device in
      guard let major = id32(device["major"]), let minor = id32(device["minor"]) else { return nil }
      return Device(
        major: major, minor: minor, readBytesPerSecond: unsigned(device["rbps"]),
        writeBytesPerSecond: unsigned(device["wbps"]), readsPerSecond: unsigned(device["riops"]),
        writesPerSecond: unsigned(device["wiops"]))
    }
  }
}

extension Namespaces {
  fileprivate var json: JSON { .array(Namespaces.all.filter { contains($0.namespace) }.map { .string($0.name) }) }

  fileprivate init(json: JSON?) {
    let names = Set((json?.arrayValue ?? []).compactMap(\.stringValue))
    self = Namespaces.all.reduce(into: []) { if names.contains($1.name) { $0.insert($1.namespace) } }
  }
}

extension IDMapping {
  fileprivate static func json(_ maps: [IDMapping]) -> JSON {
    .array(maps.map { .array([.integer(Int64($0.inside)), .integer(Int64($0.outside)), .integer(Int64($0.count))]) })
  }

  fileprivate static func maps(_ json: JSON?) -> [IDMapping] {
    (json?.arrayValue ?? []).compactMap { line in
      guard let parts = line.arrayValue, parts.count == 3, let inside = id32(parts[0]), let outside = id32(parts[1]),
        let count = id32(parts[2])
      else { return nil }
      return IDMapping(inside: inside, outside: outside, count: count)
    }
  }
}

extension CellConfiguration {
  public var json: JSON {
    let mode: JSON =
      switch root.mode {
      case .readOnly: "readOnly"
      case .readWrite: "readWrite"
      case .overlay: "overlay"
      }
    var upper: JSON?
    if case .overlay(let path?) = root.mode { upper = .string(path) }
    return object([
      ("id", .string(id)), ("name", .string(name)), ("owner", owner.isEmpty ? nil : .string(owner)),
      ("labels", labelsJSON(labels)), ("ancestors", ancestors.isEmpty ? nil : .array(ancestors.map { .string($0) })),
      ("limits", limits.json), ("role", role == .declared ? nil : .string(role.rawValue)),
      ("defaults", defaults == ProcessDefaults() ? nil : defaults.json),
      ("namespaces", namespaces.json), ("isPod", isPod ? true : nil),
      ("sysctls", labelsJSON(sysctls)), ("groupParent", groupParent.map { .string($0) }),
      ("devices", devices.isEmpty ? nil : .array(devices.map { [.string($0.source), .string($0.target)] })),
      ("containers", containers.isEmpty ? nil : .array(containers.map { .string($0) })),
      ("podNamespaces", podNamespaces.isEmpty ? nil : podNamespaces.json),
      ("layers", .array(root.layers.map { .string($0) })), ("mode", mode), ("upper", upper),
      ("isImage", root.isImage ? true : nil), ("isDurable", root.isDurable ? true : nil),
      ("hasGuestEntry", hasGuestEntry ? true : nil),
      ("isContainer", .bool(isContainer)), ("hasInit", .bool(hasInit)), ("isPrivileged", .bool(exposure.isPrivileged)),
      ("lentDirectories", lentDirectories.isEmpty ? nil : .array(lentDirectories.map { .string($0) })),
      ("pathLimit", pathLimit?.json), ("declaredSources", declaredSources.isEmpty ? nil : labelsJSON(declaredSources)),
      ("mounts", .array(mounts.map(\.json))), ("hostname", hostname.map { .string($0) }),
      (
        "ports",
        .array(
          ports.runs.map { port, count in
            object([
              ("hostAddress", .string(port.hostAddress)), ("hostPort", .integer(Int64(port.hostPort))),
              ("cellPort", .integer(Int64(port.cellPort))), ("transport", .string(port.transport.rawValue)),
              ("isDirect", port.isDirect ? true : nil), ("isHTTP", port.isHTTP ? true : nil),
              ("clientAddress", port.clientAddress.map { .string($0.rawValue) }),
              ("loopback", port.reachesLoopback.map(JSON.bool)), ("count", count > 1 ? .integer(Int64(count)) : nil),
            ])
          })
      ),
      ("propagation", labelsJSON(exposure.propagatingBinds.mapValues(\.rawValue))),
      ("replicaOf", replicaOf.map { .string($0) }), ("network", network?.json), ("userMap", IDMapping.json(userMap)),
      ("groupMap", IDMapping.json(groupMap)),
      ("capabilities", bits(capabilities.rawValue)), ("allowsNewPrivileges", .bool(allowsNewPrivileges)),
    ])
  }

  /// nil when the bytes are not a valid file.
  public init?(bytes: [UInt8]) {
    guard let json = try? JSON.parse(bytes), let id = json["id"]?.stringValue else { return nil }
    self.init(id: id, name: json["name"]?.stringValue)
    owner = json["owner"]?.stringValue ?? ""
    role = json["role"]?.stringValue.flatMap(Role.init) ?? .declared
    labels = labelsFrom(json["labels"])
    ancestors = (json["ancestors"]?.arrayValue ?? []).compactMap(\.stringValue)
    defaults = ProcessDefaults(json: json["defaults"])
    limits = CgroupLimits(json: json["limits"])
    namespaces = Namespaces(json: json["namespaces"])
    isPod = json["isPod"] == true
    sysctls = labelsFrom(json["sysctls"])
    groupParent = json["groupParent"]?.stringValue
    devices = (json["devices"]?.arrayValue ?? []).compactMap { device in
      guard let paths = device.arrayValue?.compactMap(\.stringValue), paths.count == 2 else { return nil }
      return CellDevice(source: paths[0], target: paths[1])
    }
    containers = (json["containers"]?.arrayValue ?? []).compactMap(\.stringValue)
    podNamespaces = Namespaces(json: json["podNamespaces"])
    hasGuestEntry = json["hasGuestEntry"] == true
    isContainer = json["isContainer"] == true
    hasInit = json["hasInit"] == true
    exposure.isPrivileged = json["isPrivileged"] == true
    root.isDurable = json["isDurable"] == true
    root.isImage = json["isImage"]?.boolValue ?? false
    root.layers = (json["layers"]?.arrayValue ?? []).compactMap(\.stringValue)
    switch json["mode"]?.stringValue {
    case "readWrite": root.mode = .readWrite
    case "overlay": root.mode = .overlay(upper: json["upper"]?.stringValue)
    default: root.mode = .readOnly
    }
    mounts = (json["mounts"]?.arrayValue ?? []).compactMap { Mount(json: $0) }
    lentDirectories = (json["lentDirectories"]?.arrayValue ?? []).compactMap(\.stringValue)
    pathLimit = json["pathLimit"].map { PathLimit(json: $0) }
    declaredSources = labelsFrom(json["declaredSources"])
    hostname = json["hostname"]?.stringValue
    ports = (json["ports"]?.arrayValue ?? []).flatMap { port -> [PublishedPort] in
      guard let address = port["hostAddress"]?.stringValue, let host = port["hostPort"]?.integerValue,
        let inside = port["cellPort"]?.integerValue, let hostPort = UInt16(exactly: host),
        let cellPort = UInt16(exactly: inside)
      else { return [] }
      var published = PublishedPort(
        hostAddress: address, hostPort: hostPort, cellPort: cellPort,
        transport: port["transport"]?.stringValue.flatMap(PublishedPort.Transport.init) ?? .tcp)
      published.isDirect = port["isDirect"] == true
      published.isHTTP = port["isHTTP"] == true
      published.clientAddress = port["clientAddress"]?.stringValue.flatMap(PublishedPort.ClientAddress.init)
      published.reachesLoopback = port["loopback"]?.boolValue
      return published.range(count: Int(clamping: port["count"]?.integerValue ?? 1))
    }
    exposure.binds = labelsFrom(json["propagation"]).compactMapValues { name in
      Exposure.Bind.Propagation(rawValue: name).map { Exposure.Bind(propagation: $0, isReadOnlyBelow: true) }
    }
    replicaOf = json["replicaOf"]?.stringValue
    network = CellNetwork(json: json["network"])
    userMap = IDMapping.maps(json["userMap"])
    groupMap = IDMapping.maps(json["groupMap"])
    capabilities = bits(json["capabilities"]).map { Capabilities(rawValue: $0) } ?? .container
    allowsNewPrivileges = json["allowsNewPrivileges"]?.boolValue ?? false
  }
}

extension ProcessDefaults {
  fileprivate var json: JSON {
    object([
      ("entryPoint", .array(entryPoint.map { .string($0) })), ("arguments", .array(arguments.map { .string($0) })),
      ("environment", labelsJSON(environment)), ("directory", directory.map { .string($0) }),
      ("user", user.map { .string($0) }), ("stopSignal", stopSignal.map { .integer(Int64($0.rawValue)) }),
      ("capabilities", bits(capabilities.rawValue)),
      ("groups", supplementaryGroups.isEmpty ? nil : .array(supplementaryGroups.map { .integer(Int64($0)) })),
    ])
  }

  fileprivate init(json: JSON?) {
    guard let json else { return }
    supplementaryGroups = (json["groups"]?.arrayValue ?? []).compactMap { id32($0) }
    capabilities = bits(json["capabilities"]).map { Capabilities(rawValue: $0) } ?? []
    entryPoint = (json["entryPoint"]?.arrayValue ?? []).compactMap(\.stringValue)
    arguments = (json["arguments"]?.arrayValue ?? []).compactMap(\.stringValue)
    environment = labelsFrom(json["environment"])
    directory = json["directory"]?.stringValue
    user = json["user"]?.stringValue
    stopSignal = json["stopSignal"]?.integerValue.map { PosixSignal(rawValue: Int32(clamping: $0)) }
  }
}

extension Mount {
  fileprivate var json: JSON {
    switch self {
    case .bind(let source, let target, let readOnly, let recursive, let keepsOwners):
      object([
        ("source", .string(source)), ("target", .string(target)), ("readOnly", .bool(readOnly)),
        ("recursive", .bool(recursive)), ("keepsOwners", keepsOwners.map { .bool($0) }),
      ])
    case .memory(let target, let bytes, let access):
      object([
        ("target", .string(target)), ("bytes", number(bytes)), ("permissions", number(UInt64(access.permissions))),
        ("user", number(UInt64(access.user))), ("group", number(UInt64(access.group))),
        ("allowsPrograms", .bool(access.allowsPrograms)),
      ])
    case .emptyDir(let name, let target, let readOnly):
      ["emptyDir": .string(name), "target": .string(target), "readOnly": .bool(readOnly)]
    }
  }

  fileprivate init?(json: JSON) {
    guard let target = json["target"]?.stringValue else { return nil }
    if let bytes = unsigned(json["bytes"]) {
      var access = MemoryAccess()
      access.permissions = id32(json["permissions"]) ?? access.permissions
      access.user = id32(json["user"]) ?? 0
      access.group = id32(json["group"]) ?? 0
      access.allowsPrograms = json["allowsPrograms"] != false
      self = .memory(target: target, bytes: bytes, access: access)
    } else if let name = json["emptyDir"]?.stringValue {
      self = .emptyDir(name: name, target: target, readOnly: json["readOnly"] == true)
    } else if let source = json["source"]?.stringValue {
      self = .bind(
        source: source, target: target, readOnly: json["readOnly"]?.boolValue ?? true,
        recursive: json["recursive"]?.boolValue ?? true, keepsOwners: json["keepsOwners"]?.boolValue)
    } else {
      return nil
    }
  }
}

extension ProcessConfiguration {
  /// Without the bytes for standard input, which were already written to it.
  public var json: JSON {
    let grace = stopGracePeriod.components
    return object([
      ("id", .string(id)), ("name", .string(name)), ("labels", labelsJSON(labels)),
      ("arguments", .array(arguments.map { .string($0) })),
      (
        "environment",
        .object(JSONObject(environment.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
      ),
      ("directory", .string(directory)), ("user", .integer(Int64(user))), ("group", group.map { .integer(Int64($0)) }),
      ("userName", userName.map { .string($0) }),
      ("supplementaryGroups", .array(supplementaryGroups.map { .integer(Int64($0)) })),
      ("keepsDescendants", keepsDescendants.map { .bool($0) }),
      ("isMain", .bool(isMain)), ("setuidCapabilities", bits(setuidCapabilities.rawValue)),
      ("inputOpen", .bool(input == .open)),
      ("terminal", terminal.map { .array([.integer(Int64($0.rows)), .integer(Int64($0.columns))]) }),
      ("limits", limits.json),
      (
        "resourceLimits",
        .array(resourceLimits.map { .array([.integer(Int64($0.resource.rawValue)), bits($0.soft), bits($0.hard)]) })
      ),
      ("capabilities", bits(capabilities.rawValue)), ("seccomp", .string(seccomp.rawValue)),
      ("noNewPrivileges", .bool(noNewPrivileges)), ("logSize", number(log.sizeMax)),
      ("logFiles", .integer(Int64(log.filesMax))), ("stopSignal", .integer(Int64(stopSignal.rawValue))),
      ("stopGraceMilliseconds", .integer(grace.seconds * 1000 + grace.attoseconds / 1_000_000_000_000_000)),
    ])
  }

  /// nil when the bytes are not a valid file.
  public init?(bytes: [UInt8]) {
    guard let json = try? JSON.parse(bytes), let id = json["id"]?.stringValue else { return nil }
    self.init(
      id: id, name: json["name"]?.stringValue,
      arguments: (json["arguments"]?.arrayValue ?? []).compactMap(\.stringValue))
    labels = labelsFrom(json["labels"])
    for member in json["environment"]?.objectValue?.members ?? [] {
      environment[member.name] = member.value.stringValue
    }
    directory = json["directory"]?.stringValue ?? "/"
    user = id32(json["user"]) ?? 0
    group = id32(json["group"])
    keepsDescendants = json["keepsDescendants"]?.boolValue
    isMain = json["isMain"] == true
    setuidCapabilities = Capabilities(rawValue: bits(json["setuidCapabilities"]) ?? 0)
    userName = json["userName"]?.stringValue
    supplementaryGroups = (json["supplementaryGroups"]?.arrayValue ?? []).compactMap { id32($0) }
    input = json["inputOpen"]?.boolValue == true ? .open : .none
    if let size = json["terminal"]?.arrayValue, size.count == 2, let rows = id32(size[0]), let columns = id32(size[1]) {
      terminal = Terminal(rows: UInt16(clamping: rows), columns: UInt16(clamping: columns))
    }
    limits = CgroupLimits(json: json["limits"])
    resourceLimits = (json["resourceLimits"]?.arrayValue ?? []).compactMap { limit in
      guard let parts = limit.arrayValue, parts.count == 3, let number = parts[0].integerValue,
        let resource = Int32(exactly: number).flatMap({ ResourceLimit.Resource(rawValue: $0) }),
        let soft = bits(parts[1]), let hard = bits(parts[2])
      else { return nil }
      return ResourceLimit(resource, soft: soft, hard: hard)
    }
    capabilities = bits(json["capabilities"]).map { Capabilities(rawValue: $0) } ?? []
    seccomp = json["seccomp"]?.stringValue.flatMap { Seccomp(rawValue: $0) } ?? .standard
    noNewPrivileges = json["noNewPrivileges"]?.boolValue ?? true
    log = Log(sizeMax: unsigned(json["logSize"]) ?? 4 << 20, filesMax: id32(json["logFiles"]) ?? 4)
    stopSignal = json["stopSignal"]?.integerValue.map { PosixSignal(rawValue: Int32(clamping: $0)) } ?? .terminate
    stopGracePeriod = .milliseconds(json["stopGraceMilliseconds"]?.integerValue ?? 5000)
  }
}
