import Arguments
import CommonSchema
import ContainersSchema
import DockerSyntax
import JSON
import Model

/// Translates the options of `docker run` that only cells have into fields of the cell and of its process.
struct DockerOptions {
  /// All of these options. As in Docker, they must come before the image, since programs have options such as `-l` and
  /// `--device` too.
  static let all: [Option] = (cellOptions + processOptions).map(\.beforeOperands)

  private static let cellOptions: [Option] = [
    .value(
      "mount", nil, "FIELDS", "Mount as type=bind|volume|tmpfs,source=SOURCE,target=TARGET[,readonly]",
      isRepeatable: true),
    .value(
      "device", nil, "PATH[:TARGET]", "Add a device of the node, a directory of devices, or a CDI device by name",
      isRepeatable: true),
    .value("gpus", nil, "GPUS", "Add GPUs: all, a count, or device=ID,...", isRepeatable: true),
    .flag("init", nil, "Run an init program as PID 1, which forwards signals and reaps orphans"),
    .flag("privileged", nil, "Give the node's devices and all capabilities; only for administrators"),
    .value("shm-size", nil, "SIZE", "Size of /dev/shm [default: 64m]"),
    .value("label", "l", "NAME=VALUE", "Add a label; other text becomes an annotation", isRepeatable: true),
    .value("label-file", nil, "FILE", "Read labels from a file, one per line", isRepeatable: true, completion: .files),
    .value("annotation", nil, "NAME=VALUE", "Add an annotation", isRepeatable: true),
    .value("net", nil, "NAME", "Alias for --network"),
    .value("network-alias", nil, "NAME", "Add a DNS name in the network", isRepeatable: true).aliased("net-alias"),
    .value("ip", nil, "ADDRESS", "Static IPv4 address in a declared network"),
    .value("ip6", nil, "ADDRESS", "Static IPv6 address in a declared network"),
    .value("add-host", nil, "NAME:ADDRESS", "Resolve a name to an address, or to host-gateway", isRepeatable: true),
    .value("dns", nil, "ADDRESS", "DNS server for outside names, which --egress must allow", isRepeatable: true),
    .value("domainname", nil, "NAME", "NIS domain name"),
    .value("sysctl", nil, "NAME=VALUE", "Set a kernel parameter of the cell's namespaces", isRepeatable: true),
    .value("memory-swap", nil, "SIZE", "Maximum memory and swap together; -1 for unlimited swap"),
    .value("memory-reservation", nil, "SIZE", "Memory that is reclaimed last"),
    .value("cpu-shares", "c", "COUNT", "Relative share of CPU time [default: 1024]"),
    .value("cpu-quota", nil, "MICROSECONDS", "Maximum CPU time per period"),
    .value("cpu-period", nil, "MICROSECONDS", "Length of that period [default: 100000]"),
    .value("cpuset-cpus", nil, "LIST", "CPU cores to use, such as 0-3,6"),
    .value("cpuset-mems", nil, "LIST", "NUMA memory nodes to use"),
    .value("pid", nil, "MODE", "Share the node's process ids", choices: ["host", "private"]),
    .value("ipc", nil, "MODE", "Share the node's System V IPC", choices: ["host", "private"]),
    .value("uts", nil, "MODE", "Share the node's hostname", choices: ["host", "private"]),
    .value("userns", nil, "MODE", "Share the node's users", choices: ["host", "private"]),
    .value("cgroupns", nil, "MODE", "Share the node's view of control groups", choices: ["host", "private"]),
    .value("platform", nil, "OS/ARCH", "Fail unless the image is for this platform, such as linux/amd64"),
  ]

  let arguments: ParsedArguments

  /// Whether the options depend on the configuration of the image.
  var needsImage: Bool {
    (["cap-add", "cap-drop", "platform"] + Self.healthOptionNames).contains(where: arguments.isGiven)
  }

  /// Returns the cell's metadata, with the labels and annotations from the options.
  func metadata(named name: String) throws -> V1.Manifest.Metadata {
    var metadata = V1.Manifest.Metadata(name: name)
    let labelsFromFiles = try arguments.all("label-file").flatMap {
      try RunOptions.lines(of: $0, option: "label-file", arguments)
    }
    let labels = labelsFromFiles + arguments.all("label")
    for (option, texts) in [("label", labels), ("annotation", arguments.all("annotation"))] {
      for text in texts {
        let (key, value) = Self.pair(text)
        guard !key.isEmpty, !key.hasPrefix("aether/"), !key.hasPrefix("compose/") else {
          throw arguments.refusal(option, text, "NAME=VALUE, with a name that does not begin with aether/ or compose/")
        }
        if option == "annotation" {
          metadata.annotations[key] = value ?? ""
          continue
        }
        // Docker's labels may hold any text, such as the rules of a proxy. Those that are not valid here become
        // annotations.
        let isLabel = Labels.isValid(key, min: 1) && Labels.isValid(value ?? "", min: 0)
        metadata.labels[key] = isLabel ? value ?? "" : nil
        metadata.annotations[key] = isLabel ? nil : value ?? ""
      }
    }
    return metadata
  }

  /// Applies the options for devices, sysctls, namespaces and the container's mode to a cell.
  func add(to cell: inout V1.Cell.Spec) throws(UsageError) {
    for text in arguments.all("gpus") {
      guard let names = ParsedArguments.csvFields(text).flatMap(DockerSyntax.GPURequest.init(fields:))?.deviceNames
      else {
        throw arguments.refusal("gpus", text, DockerSyntax.GPURequest.accepted)
      }
      cell.devices += names.map { .init(source: $0) }
    }
    for text in arguments.all("device") {
      if DockerSyntax.isDeviceName(text) {
        cell.devices.append(.init(source: text))
        continue
      }
      guard let device = DockerSyntax.device(text), device.source.hasPrefix("/"), device.target.hasPrefix("/"),
        "rw".allSatisfy(device.permissions.contains)
      else {
        throw arguments.refusal(
          "device", text, "PATH[:TARGET][:rwm], such as /dev/fuse, or VENDOR/CLASS=NAME; it cannot be read-only")
      }
      cell.devices.append(.init(source: device.source, target: device.target))
    }
    for text in arguments.all("sysctl") {
      guard case (let name, let value?) = Self.pair(text) else { throw arguments.refusal("sysctl", text, "NAME=VALUE") }
      cell.sysctls[name] = value
    }
    if cell.root.image != nil {
      cell.container = true
      if arguments.flag("init") { cell.hasInit = true }
      if arguments.flag("privileged") { cell.privileged = true }
      if arguments.all("security-opt").contains(where: { DockerSyntax.SecurityOption($0) == .noNewPrivileges }) {
        cell.noNewPrivileges = true
      }
    }
    cell[.shmSize] = try size("shm-size")
    cell.domainname = arguments.value("domainname")
    let namespaces: [(String, V1.Cell.Spec.Namespaces.Field)] = [
      ("pid", .pid), ("ipc", .ipc), ("uts", .uts), ("userns", .user), ("cgroupns", .cgroup),
    ]
    for (option, field) in namespaces where arguments.value(option) == "host" { cell.namespaces[field] = false }
  }

  func add(to limits: inout V1.Cell.Spec.Limits) throws(UsageError) {
    limits[.memoryLow] = try size("memory-reservation")
    limits.cpuWeight = try count("cpu-shares").map(DockerSyntax.cpuWeight)
    limits.cpuQuota = try count("cpu-quota")
    limits.cpuPeriod = try count("cpu-period")
    limits.cpus = arguments.value("cpuset-cpus")
    limits.memoryNodes = arguments.value("cpuset-mems")
    guard let text = arguments.value("memory-swap") else { return }
    guard let memory = limits.memory else { throw UsageError("--memory-swap needs --memory", path: arguments.path) }
    let swap = text == "-1" ? 1 << 40 : try size("memory-swap").whole - memory
    guard swap >= 0 else { throw arguments.refusal("memory-swap", text, "at least the size of --memory, or -1") }
    if swap > 0 { limits[.swap] = .integer(swap) }
  }

  func add(to network: inout V1.Cell.Spec.Network) throws(UsageError) {
    if network.name == nil, let option = ["network-alias", "ip", "ip6"].first(where: arguments.isGiven) {
      throw UsageError("--\(option) needs --network NAME", path: arguments.path)
    }
    network[.aliases] = arguments.all("network-alias").nonEmpty?.json
    network[.dns] = arguments.all("dns").nonEmpty?.json
    network.address = arguments.value("ip")
    network.address6 = arguments.value("ip6")
    for text in arguments.all("add-host") {
      guard let host = DockerSyntax.host(text) else {
        throw arguments.refusal("add-host", text, "NAME:ADDRESS, such as db:10.0.0.5, or NAME:host-gateway")
      }
      network.hosts[host.name] = host.address == "host-gateway" ? "gateway" : host.address
    }
  }

  func checkPlatform(of image: V1.Image.Configuration) throws(UsageError) {
    let architecture = image.architecture ?? ""
    guard let text = arguments.value("platform"), !DockerSyntax.isPlatform(text, of: architecture) else { return }
    throw arguments.refusal("platform", text, "linux/\(architecture), the platform of the image; nothing is emulated")
  }

  // MARK: Values

  /// Splits `NAME[=VALUE]` at the first equals sign.
  static func pair(_ text: String) -> (name: String, value: String?) {
    let parts = text.unicodeScalars.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    return (String(parts[0]), parts.count > 1 ? String(parts[1]) : nil)
  }

  private func size(_ option: String) throws(UsageError) -> JSON? {
    guard let text = arguments.value(option) else { return .none }
    return try RunOptions.size(text, option: option, arguments)
  }

  /// Returns the value of a numeric option, or `nil` if it is absent or 0, which asks Docker for the default.
  func count(_ option: String) throws(UsageError) -> Int64? {
    guard let text = arguments.value(option) else { return nil }
    guard let number = Int64(text), number >= 0 else { throw arguments.refusal(option, text, "a whole number from 0") }
    return number == 0 ? nil : number
  }
}
