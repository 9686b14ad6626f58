import Arguments
import ContainersSchema
import DockerSyntax
import JSON
import Model

extension DockerOptions {
  static let processOptions: [Option] =
    [
      .value("cap-add", nil, "NAME", "Add a Linux capability, or ALL", isRepeatable: true),
      .value("cap-drop", nil, "NAME", "Drop a Linux capability, or ALL", isRepeatable: true),
      .value("security-opt", nil, "OPTION", "seccomp=unconfined, or no-new-privileges", isRepeatable: true),
      .value("group-add", nil, "ID", "Add a supplementary group, by number", isRepeatable: true),
      .value("ulimit", nil, "NAME=SOFT[:HARD]", "Set a resource limit, such as nofile=4096", isRepeatable: true),
      .flag("no-healthcheck", nil, "Do not run the image's HEALTHCHECK"),
    ] + detachedProcessOptions

  /// The options that need `-d`. A command in the foreground has no log and no probes, and ends with its connection.
  private static let detachedProcessOptions: [Option] =
    [
      .value("stop-signal", nil, "SIGNAL", "With -d: signal that stops the command"),
      .value("stop-timeout", nil, "SECONDS", "With -d: time between that signal and SIGKILL"),
      .value("log-opt", nil, "NAME=VALUE", "With -d: max-size=SIZE or max-file=COUNT", isRepeatable: true),
    ] + healthOptions

  private static let healthOptions: [Option] = [
    .value("health-cmd", nil, "COMMAND", "With -d: shell command that checks health"),
    .value("health-interval", nil, "TIME", "Time between checks [default: 30s]"),
    .value("health-timeout", nil, "TIME", "Time after which a check fails [default: 30s]"),
    .value("health-start-period", nil, "TIME", "Time after the start in which failed checks do not count"),
    .value("health-start-interval", nil, "TIME", "Time between checks in that period [default: 5s]"),
    .value("health-retries", nil, "COUNT", "Failed checks in a row that make it unready [default: 3]"),
  ]

  static let healthOptionNames = healthOptions.map(\.name)

  /// Adds the settings that do not depend on the image, and validates the others.
  func add(to process: inout V1.Process.Spec) throws(UsageError) {
    if !arguments.flag("detach"), let option = Self.detachedProcessOptions.map(\.name).first(where: arguments.isGiven) {
      throw UsageError("--\(option) needs -d", path: arguments.path)
    }
    for text in arguments.all("security-opt") {
      guard let option = DockerSyntax.SecurityOption(text) else {
        throw arguments.refusal("security-opt", text, DockerSyntax.SecurityOption.accepted)
      }
      if option == .unconfinedSeccomp { process.seccomp = .unconfined }
    }
    for text in arguments.all("group-add") {
      guard let group = UInt32(text) else { throw arguments.refusal("group-add", text, "the number of a group") }
      process.supplementaryGroups.append(Int64(group))
    }
    for text in arguments.all("ulimit") {
      let (name, value) = Self.pair(text)
      let amounts = (value ?? "").split(separator: ":", omittingEmptySubsequences: false).map { Int64($0) }
      guard amounts.count <= 2, let soft = amounts[0], let hard = amounts[amounts.count - 1] else {
        throw arguments.refusal("ulimit", text, "NAME=SOFT[:HARD], such as nofile=1024:4096; -1 is unlimited")
      }
      process.limits.ulimits[name] = .init(soft: soft, hard: hard)
    }
    if let text = arguments.value("stop-signal") {
      guard SignalName.number(text) != nil else {
        throw arguments.refusal("stop-signal", text, "a signal such as SIGTERM, HUP or SIGRTMIN+3, or its number")
      }
      process.stop.signal = .text(text)
    }
    if arguments.isGiven("stop-timeout") { process.stop[.gracePeriod] = .integer(try count("stop-timeout") ?? 0) }
    for text in arguments.all("log-opt") {
      switch Self.pair(text) {
      case ("max-size", let size?): process.log[.maxSize] = try RunOptions.size(size, option: "log-opt", arguments)
      case ("max-file", let count?) where Int64(count) != nil: process.log[.maxFiles] = Int64(count)?.json
      default: throw arguments.refusal("log-opt", text, "max-size=SIZE, max-file=COUNT")
      }
    }
    // Mistakes are reported before an image is pulled.
    _ = try capabilityNames("cap-add")
    _ = try capabilityNames("cap-drop")
    for option in ["interval", "timeout", "start-period", "start-interval"] { _ = try milliseconds("health-" + option) }
    _ = try count("health-retries")
    if arguments.flag("no-healthcheck"), let option = Self.healthOptionNames.first(where: arguments.isGiven) {
      throw UsageError("use either --no-healthcheck or --\(option)", path: arguments.path)
    }
  }

  /// Adds the settings that depend on the image: the capabilities and the health check.
  ///
  /// - Parameter image: The image's configuration, or `nil` if the process is a program of the node.
  func complete(_ process: inout V1.Process.Spec, in image: V1.Image.Configuration?) throws(UsageError) {
    var added = try capabilityNames("cap-add")
    var dropped = try capabilityNames("cap-drop")
    if !added.isEmpty || !dropped.isEmpty {
      if added.contains("ALL") { added = LinuxCapability.names.subtracting(dropped) }
      // Only images have a default set.
      if image == nil { dropped.insert("ALL") }
      let user = arguments.value("user") ?? image?.user ?? ""
      process.capabilities = DockerSyntax.capabilities(adding: added, dropping: dropped, user: user)
      process[.setuidCapabilities] =
        DockerSyntax.setuidCapabilities(adding: added, dropping: dropped, user: user).nonEmpty?.json
    }
    guard arguments.flag("detach"), !arguments.flag("no-healthcheck"),
      let probe = try healthCheck(over: image?.healthCheck ?? .empty)
    else { return }
    // Clients are not held back, because Docker passes them on to an unhealthy container too.
    process.probes = .init(holdClients: false, readiness: probe)
  }

  /// Returns the image's health check with the options applied. Values from the image are clamped to the limits of
  /// probes.
  private func healthCheck(over inherited: V1.Image.Configuration.HealthCheck) throws(UsageError)
    -> V1.Process.Spec.Probes.Readiness?
  {
    let test = arguments.value("health-cmd")?.nonEmpty.map { ["CMD-SHELL", $0] } ?? inherited.test
    guard test.count > 1, test[0] != "NONE" else {
      guard let option = Self.healthOptionNames.first(where: arguments.isGiven) else { return .none }
      throw UsageError("--\(option) needs --health-cmd, or an image with a HEALTHCHECK", path: arguments.path)
    }
    func duration(_ option: String, or imageValue: Int64?, _ defaultValue: Int64, atMost longest: Int64 = 3_600_000)
      throws(UsageError) -> JSON
    {
      if let given = try milliseconds(option), given > 0 { return Duration.milliseconds(given).json }
      guard let imageValue, imageValue > 0 else { return Duration.milliseconds(defaultValue).json }
      return Duration.milliseconds(min(max(imageValue, 100), longest)).json
    }
    return V1.Process.Spec.Probes.Readiness(
      exec: (test[0] == "CMD" ? [] : ["/bin/sh", "-c"]) + test.dropFirst(),
      interval: try duration("health-interval", or: inherited.intervalMilliseconds, 30_000),
      timeout: try duration("health-timeout", or: inherited.timeoutMilliseconds, 30_000),
      failures: try count("health-retries") ?? inherited.retries.flatMap { $0 > 0 ? min($0, 1000) : nil },
      startPeriod: try duration("health-start-period", or: inherited.startPeriodMilliseconds, 0, atMost: 86_400_000),
      startInterval: try duration("health-start-interval", or: inherited.startIntervalMilliseconds, 5000))
  }

  private func capabilityNames(_ option: String) throws(UsageError) -> Set<String> {
    let names = DockerSyntax.capabilityNames(arguments.all(option))
    if let unknown = names.subtracting(LinuxCapability.names).subtracting(["ALL"]).min() {
      throw arguments.refusal(option, unknown, "ALL, " + LinuxCapability.names.sorted().joined(separator: ", "))
    }
    return names
  }

  /// Returns the value of a duration option in milliseconds.
  private func milliseconds(_ option: String) throws(UsageError) -> Int64? {
    guard let text = arguments.value(option) else { return nil }
    guard let value = Quantity.parse(text, .duration) else {
      throw arguments.refusal(option, text, Quantity.Unit.duration.accepted)
    }
    return value
  }
}
