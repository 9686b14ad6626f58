import Arguments
import Client
import CommonSchema
import ContainersSchema
import DockerSyntax
import Glibc
import JSON
import Model
import System

/// The specifications that `aether run` declares, from options that people know from container engines.
public struct RunOptions {
  public static let all: [Option] =
    [
      .flag("interactive", nil, "Alias for -i"),
      .flag("detach", "d", "Run in the background and print the cell's name"),
      .flag("rm", nil, "Delete the cell when the command exits"), .value("name", nil, "NAME", "Name of the cell"),
      .value(
        "env-file", nil, "FILE", "Read environment variables from a file, one NAME=VALUE per line", isRepeatable: true,
        completion: .files),
      .value(
        "secret", nil, "NAME",
        "Mount a secret at /run/secrets/NAME; VARIABLE=NAME:KEY sets an environment variable", isRepeatable: true),
      .value("publish", "p", "HOSTPORT:PORT", "Publish a port on the node", isRepeatable: true),
      .flag("publish-loopback", nil, "Let other hosts reach a program that listens only on loopback"),
      .flag("publish-all", "P", "Publish all ports that the image exposes, on the same port numbers"),
      .value(
        "volume", "v", "SOURCE:TARGET", "Mount a directory of the node, or a named volume; add :ro for read-only",
        isRepeatable: true),
      .value(
        "tmpfs", nil, "TARGET[:OPTIONS]", "Mount an in-memory file system: size (64m), mode, uid, gid, noexec",
        isRepeatable: true),
      .value("memory", "m", "SIZE", "Maximum memory, such as 512m"),
      .value("cpu", nil, "CORES", "Maximum CPU time in cores, such as 1.5").aliased("cpus"),
      .value("pids-limit", nil, "COUNT", "Maximum number of processes"),
      .value("entrypoint", nil, "PROGRAM", "Override the image's entrypoint"),
      .value("hostname", nil, "NAME", "Hostname"), .flag("read-only", nil, "Mount the root file system read-only"),
      .value(
        "isolation", nil, "HOW", "Type of isolation; machine gives the cell its own kernel",
        choices: ["namespaces", "machine"]),
      .value("network", nil, "NAME", "Join a private network shared with other cells; or host, or none"),
      .value("egress", nil, "HOST", "Allow outbound connections to HOST, HOST:PORT or all", isRepeatable: true),
      .value(
        "restart", nil, "POLICY", "With -d: no, always, unless-stopped or on-failure[:COUNT]",
        completion: .words(restartPolicies.keys.sorted())),
      .value("pull", nil, "WHEN", "When to pull the image", choices: ["missing", "always", "never"]),
    ] + DockerOptions.all

  static let tmpfsSize = "64m"

  private static let restartPolicies: [String: V1.Process.Spec.Restart.Policy] = [
    "no": .never, "never": .never, "on-failure": .onFailure, "onFailure": .onFailure, "always": .always,
    "unless-stopped": .always,
  ]

  private let arguments: ParsedArguments
  private let isAdministrator: Bool
  private let image: String
  public let name: String
  /// The metadata of the cell.
  public private(set) var metadata = V1.Manifest.Metadata.empty
  public private(set) var cell = V1.Cell.Spec()
  public private(set) var process = V1.Process.Spec()

  private var docker: DockerOptions { DockerOptions(arguments: arguments) }

  public var hasInput: Bool { arguments.flag("stdin") || arguments.flag("interactive") }

  /// Parses and validates the options.
  ///
  /// - Parameter isAdministrator: Whether the caller is known to be an administrator, who may also mount private files
  ///   for reading.
  public init(_ arguments: ParsedArguments, image: String? = nil, isAdministrator: Bool) throws {
    self.isAdministrator = isAdministrator
    self.arguments = arguments
    let image = image ?? arguments.operand("IMAGE") ?? ""
    self.image = image
    name = arguments.value("name") ?? RunOptions.name(for: image)
    guard ResourceName.isValid(name) else { throw refusal("name", name, ResourceName.accepted) }
    if arguments.isGiven("restart"), !arguments.flag("detach") {
      throw UsageError("--restart needs -d", path: arguments.path)
    }
    if arguments.flag("detach"), hasInput, !arguments.flag("tty") {
      throw UsageError("-d has no standard input; -dit keeps a shell running", path: arguments.path)
    }
    if !image.isEmpty { setRoot(image, pulls: arguments.value("pull") != "never") }
    metadata = try docker.metadata(named: name)
    try readCell()
    try readProcess()
    if image.isEmpty { try docker.complete(&process, in: nil) }
  }

  /// Returns a name for a new cell: the image's name without its registry and tag, and a random number.
  private static func name(for image: String) -> String {
    let leaf = (image.split(separator: "/").last ?? "").prefix { !":@.".contains($0) }.prefix(40)
    let words = leaf.split { !($0.isASCII && ($0.isLetter || $0.isNumber)) }
    return (words.isEmpty ? "run" : words.joined(separator: "-")) + "-"
      + String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16)
  }

  /// Loads or pulls the image if that must happen before anything is declared, and completes the specs from it.
  ///
  /// - Parameter isWaitedFor: Whether to pull a missing image here, because the daemon would not show the progress.
  public mutating func fetchImage(_ client: APIClient, isWaitedFor: Bool) async throws {
    if !image.isEmpty, let found = try await obtainImage(client, isWaitedFor) { try use(V1.Image(found)) }
  }

  /// Returns the image, after loading or pulling it if needed. Returns `nil` if that can be left to the daemon.
  private func obtainImage(_ client: APIClient, _ isWaitedFor: Bool) async throws -> JSON? {
    let source = ImageSource(image)
    if source.isPath { return try await source.load(nil, client) }
    if arguments.value("pull") == "always" { return try await source.pull(client) }
    // The daemon would pull it without Docker's login.
    guard isWaitedFor || arguments.flag("publish-all") || docker.needsImage || DockerLogins().mayHaveLogin(for: image)
    else { return nil }
    do { return try await client.call("GET", "/v1/images/" + APIClient.segment(source.text)) } catch let error
      as APIError
      where error.code == .notFound && arguments.value("pull") != "never"
    {
      return try await source.pull(client)
    }
  }

  /// Checks the image's platform, and adds the settings that depend on the image.
  mutating func use(_ image: V1.Image) throws {
    // Another archive, or a registry, could have something else under its name.
    if ImageSource(self.image).isPath { setRoot(image.digest, pulls: false) }
    try docker.checkPlatform(of: image.configuration)
    try docker.complete(&process, in: image.configuration)
    guard arguments.flag("publish-all") else { return }
    let given = cell.ports
    let exposed = try image.configuration.ports.flatMap(ports)
    cell.ports = given + exposed.filter { port in !given.contains { $0.ports.contains(port.port) } }
  }

  private mutating func setRoot(_ image: String, pulls: Bool) {
    cell.root = .init(image: image, pull: pulls ? nil : .never, mode: arguments.flag("read-only") ? .readOnly : nil)
  }

  private mutating func readCell() throws {
    var limits = V1.Cell.Spec.Limits()
    limits[.memory] = try arguments.value("memory").map { try Self.size($0, option: "memory", arguments) }
    limits[.cpu] = arguments.value("cpu").map { .string($0.hasPrefix(".") ? "0" + $0 : $0) }
    limits[.processes] = arguments.value("pids-limit").map { Int64($0)?.json ?? $0.json }
    try docker.add(to: &limits)
    if limits != .empty { cell.limits = limits }
    try docker.add(to: &cell)
    cell.hostname = arguments.value("hostname")
    cell[.isolation] = arguments.value("isolation")?.json
    if arguments.flag("rm") { cell.autoRemove = true }
    let ports = try arguments.all("publish").flatMap(ports)
    if !ports.isEmpty { cell.ports = ports.withRanges }
    var mounts = try arguments.all("volume").map { try arguments.mount(volume: $0, isAdministrator: isAdministrator) }
    mounts += try arguments.all("mount").map { try arguments.mount(fields: $0, isAdministrator: isAdministrator) }
    mounts += try arguments.all("tmpfs").map(tmpfsMount)
    mounts += arguments.all("secret").filter { !$0.contains("=") }.map(V1.Cell.Spec.Mount.init(secretInRun:))
    // A mount must not hide those below it.
    if !mounts.isEmpty { cell.mounts = mounts.sorted { $0.target < $1.target } }
    var network = V1.Cell.Spec.Network()
    if arguments.isGiven("network"), arguments.isGiven("net") {
      throw UsageError("use either --network or --net", path: arguments.path)
    }
    switch arguments.value("network") ?? arguments.value("net") {
    case nil, "none": break
    case "host": cell.namespaces.network = false
    case let text? where text.hasPrefix("container:"):
      throw refusal(
        "network", text,
        "the name of a network, host or none; to share an address, use aether exec, or declare both in a pod")
    case let name?: network.name = name
    }
    network[.egress] = try arguments.egress()
    try docker.add(to: &network)
    if network != .empty { cell.network = network }
  }

  private mutating func readProcess() throws {
    if let program = arguments.value("entrypoint") {
      process.command = (program.isEmpty ? [] : [program]) + arguments.rest
    } else if !arguments.rest.isEmpty {
      process[image.isEmpty ? .command : .args] = arguments.rest.json
    }
    for (name, value) in try RunOptions.variables(arguments) { process.environment[name] = .text(value) }
    for (name, reference) in try arguments.secretVariables() { process.environment[name] = .value(reference) }
    process.directory = arguments.value("workdir")
    process.user = arguments.value("user").map(TextOr.text)
    try docker.add(to: &process)
    guard arguments.flag("detach") else { return }
    process.restart = try restart(arguments.value("restart") ?? "no")
    if arguments.flag("tty") { process.tty = true }
  }

  // MARK: Single options

  private func refusal(_ option: String, _ text: String, _ accepted: String) -> UsageError {
    arguments.refusal(option, text, accepted)
  }

  private func restart(_ text: String) throws(UsageError) -> V1.Process.Spec.Restart {
    if let policy = RunOptions.restartPolicies[text] { return .init(policy: policy) }
    guard text.hasPrefix("on-failure:"), let limit = UInt32(text.trimmingPrefix("on-failure:")) else {
      throw refusal("restart", text, "no, always, unless-stopped, on-failure, on-failure:COUNT")
    }
    return .init(policy: .onFailure, limit: limit == 0 ? nil : Int64(limit))
  }

  /// Returns the environment variables of `--env-file`, followed by those of `--env`.
  public static func variables(_ arguments: ParsedArguments) throws -> [(String, String)] {
    try (arguments.all("env-file").flatMap { try lines(of: $0, option: "env-file", arguments) } + arguments.all("env"))
      .compactMap {
        try variable($0, arguments)
      }
  }

  /// Parses `NAME=VALUE`. A bare `NAME` gets its value from this process's environment, or gives `nil` if it is unset.
  public static func variable(_ text: String, _ arguments: ParsedArguments) throws(UsageError) -> (String, String)? {
    let name = String(text.prefix { $0 != "=" })
    guard !name.isEmpty, !name.contains(where: \.isWhitespace) else {
      throw UsageError("\"\(name)\" is not the name of a variable; accepted: NAME=VALUE", path: arguments.path)
    }
    if name.count < text.count { return (name, String(text.dropFirst(name.count + 1))) }
    return getenv(name).map { (name, String(cString: $0)) }
  }

  /// Returns the lines of a file, without comments and empty lines. Quotes are part of a value, as for Docker.
  static func lines(of file: String, option: String, _ arguments: ParsedArguments) throws -> [String] {
    let bytes = try File.read(file, mustExist: true) ?? []
    guard !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self) else {
      throw UsageError("--\(option) is \"\(file)\"; accepted: a file in UTF-8", path: arguments.path)
    }
    let lines = text.split { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }.map {
      String($0.drop { $0.isWhitespace || $0 == "\u{FEFF}" })
    }
    .filter { !$0.isEmpty && !$0.hasPrefix("#") }
    for line in lines where hasUnclosedQuote(line) {
      let name = line.prefix { $0 != "=" }
      Output.error("warning: \(file): the quote of \(name) is not closed; in this file, a value ends with its line")
    }
    return lines
  }

  /// Whether a line `NAME=VALUE` looks like the start of a quoted value of several lines.
  private static func hasUnclosedQuote(_ line: String) -> Bool {
    let value = line.drop { $0 != "=" }.dropFirst()
    guard let quote = value.first, quote == "\"" || quote == "'" else { return false }
    return !value.dropFirst().contains(quote)
  }

  /// Parses a size into bytes. As in container engines, 512m, 512M and 512MB all mean 512Mi.
  public static func size(_ text: String, option: String, _ arguments: ParsedArguments) throws(UsageError) -> JSON {
    let number = text.prefix { $0.isNumber || $0 == "." }
    let unit = text.dropFirst(number.count).lowercased()
    let power = ["", "k", "m", "g", "t"].firstIndex { [$0, $0 + "b", $0 + "i", $0 + "ib"].contains(unit) }
    guard let power, let value = Double(number),
      let bytes = Int64(exactly: (value * Double(1 << (10 * power))).rounded())
    else {
      throw UsageError("--\(option) is \"\(text)\"; accepted: a size such as 512m or 1.5g", path: arguments.path)
    }
    return .integer(bytes)
  }

  /// Parses `[[ADDRESS:]HOSTPORT:]PORT[/udp]`, where the ports may be ranges.
  private func ports(_ text: String) throws(UsageError) -> [V1.Cell.Spec.Port] {
    func range(_ text: Substring?) -> ClosedRange<UInt16>? {
      let ends = (text ?? "").split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) ?? 0 }
      return ends.count <= 2 && ends[0] > 0 && ends[0] <= ends[ends.count - 1] ? ends[0]...ends[ends.count - 1] : nil
    }
    let parts = text.lowercased().split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let numbers = parts[0].split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 1 || ["tcp", "udp"].contains(parts[1]), let inside = range(numbers.last),
      let outside = range(numbers.suffix(2).first), inside.count == outside.count
    else { throw refusal("publish", text, "HOSTPORT:PORT such as 8080:80, 0.0.0.0:8080:80 or 5353:53/udp") }
    let address = numbers.dropLast(2).joined(separator: ":").filter { $0 != "[" && $0 != "]" }
    let isLocal = address.isEmpty || address.hasPrefix("127.") || address == "::1"
    return zip(inside, outside).map { port, hostPort in
      .init(
        protocol: parts.last == "udp" ? .udp : nil, loopback: isLocal ? nil : arguments.flag("publish-loopback"),
        port: Int64(port), hostPort: Int64(hostPort), hostAddress: address.nonEmpty)
    }
  }

  /// Parses the value of `--tmpfs`: `TARGET[:SIZE]`, or `TARGET:OPTION,...` as for mount(8).
  private func tmpfsMount(_ text: String) throws(UsageError) -> V1.Cell.Spec.Mount {
    let tmpfs = DockerSyntax.Tmpfs(text)
    guard tmpfs.target.hasPrefix("/") else { throw refusal("tmpfs", text, "TARGET or TARGET:SIZE, such as /tmp:64m") }
    guard tmpfs.others.allSatisfy({ $0.first?.isLetter == false }) else {
      throw refusal("tmpfs", text, "a size after the target, such as /tmp:64m, or size=, mode=, uid=, gid= and noexec")
    }
    let size = try Self.size(tmpfs.others.last ?? tmpfs.size ?? Self.tmpfsSize, option: "tmpfs", arguments)
    return .init(
      target: tmpfs.target, permissions: tmpfs.permissions, user: tmpfs.user, group: tmpfs.group, tmpfs: size,
      noexec: tmpfs.noexec)
  }
}

extension ParsedArguments {
  /// Returns the `--egress` options as `network.egress` of a cell, or `nil` if there are none.
  public func egress() throws(UsageError) -> JSON? {
    let destinations = all("egress")
    if destinations.isEmpty { return nil }
    return destinations == ["all"] ? "all" : .array(try destinations.map(destination))
  }

  /// Parses `HOST[:PORT]` into an item of `network.egress`.
  private func destination(_ text: String) throws(UsageError) -> JSON {
    if text == "all" { throw UsageError("--egress is \"all\"; accepted: all alone, or destinations", path: path) }
    // More parts are an IPv6 address.
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, let port = Int64(parts[1]) else { return ["to": .string(text)] }
    return ["to": .string(String(parts[0])), "ports": [.integer(port)]]
  }
}
