import AgentsSchema
import Crypto
import Dialer
import Egress
import JSON
import Model
import Node
import NodeAPI

/// Sends a runtime its configuration, and remembers the parts of it that do not follow from the specification.
final class RuntimeConfigurator {
  /// The values of `spec.environment` that come from secrets and configs, as the runtime has them.
  private(set) var secretVariables: [String: String] = [:]
  /// The destinations of the egress rules that the runtime forwards from local ports.
  private var forwardedDestinations: [String] = []

  private let context: AgentContext
  private let recordFile: RecordFile
  private let location: SandboxLocation
  private let network: SandboxNetwork
  private let monitor: RuntimeMonitor

  init(
    _ context: AgentContext, _ recordFile: RecordFile, _ location: SandboxLocation, _ network: SandboxNetwork,
    _ monitor: RuntimeMonitor
  ) {
    self.context = context
    self.recordFile = recordFile
    self.location = location
    self.network = network
    self.monitor = monitor
  }

  /// Waits until the runtime answers, and configures it.
  ///
  /// - Parameter wasRunning: Whether the runtime ran before. It then keeps a variable whose secret has been deleted.
  func configure(_ spec: AgentSpec, wasRunning: Bool, isolation: isolated (any Actor)? = #isolation) async throws {
    let link = network.link
    let lineage = recordFile.record.lineage ?? .init()
    try await readSecretVariables(of: spec, wasRunning: wasRunning)
    let ports = try await forwardPorts(for: spec)
    let configuration = try configuration(of: spec, lineage, ports)
    let answer = try await link.untilAnswered(on: location.host) {
      try await link.call(.put, "/configuration", body: configuration)
    }
    monitor.record(RuntimeReport(answer))
    guard spec.servesItself else { return }
    try await link.untilAnswered(on: location.host) {
      try await link.call(.get, "/health", port: RuntimeLink.foreignPort)
    }
  }

  /// Returns the environment of the programs in the sandbox, without ``secretVariables``.
  func environment(of spec: AgentSpec) throws -> [String: String] {
    let model = try context.model(of: spec).fields
    var variables = RuntimeLink.main.environment
    variables["AGENT_ID"] = context.id
    variables["USER_ID"] = context.userID
    variables["CONTROL_PLANE_URL"] = ProxyEnvironment.url
    let proxiedRules = network.rules.filter { !isForwarded($0) }
    variables.merge(ProxyEnvironment.variables(for: proxiedRules, network: spec.network?.name)) { $1 }
    // The node's root is read-only, and so is a pod's.
    if spec.fields.image == nil || location.isRemote { variables["HOME"] = RuntimeLink.state + "/home" }
    if spec.servesItself { variables["AURA_LISTEN_ADDR"] = "0.0.0.0:\(RuntimeLink.foreignPort)" }
    if spec.fields.identity == true { variables[WorkloadSocket.variable] = WorkloadSocket.address }
    if additionalCAs != nil {
      for name in ProxyEnvironment.caBundleVariables { variables[name] = RuntimeLink.state + "/config/authorities.pem" }
      variables["WGETRC"] = RuntimeLink.state + "/config/wgetrc"
      variables["APT_CONFIG"] = RuntimeLink.state + "/config/apt.conf"
    }
    if let model {
      let provider = model.provider.rawValue
      variables[provider.uppercased() + "_BASE_URL"] = model.url ?? ""
      // Clients refuse to start without a key.
      variables[provider.uppercased() + "_API_KEY"] = "added-by-the-egress-proxy"
      variables["AURA_MODEL_PROVIDER"] = provider
      variables["AURA_MODEL_NAME"] = model.name ?? ""
    }
    for (name, value) in spec.fields.environment { variables[name] = value.text }
    return variables
  }

  /// Whether the runtime listens on this port to forward connections for an egress rule.
  func isForwarding(port: UInt16) -> Bool { forwardedDestinations.contains { $0.hasSuffix(":\(port)") } }

  /// Whether the runtime forwards all ports of a rule, so that programs need no proxy setting for it.
  private func isForwarded(_ rule: EgressRule) -> Bool {
    let ports = rule.forwardedPorts
    return !ports.isEmpty && ports.allSatisfy { forwardedDestinations.contains($0.destination) }
  }

  /// The CAs that programs trust besides those of their image, in PEM: the egress proxy's and the company's.
  private var additionalCAs: String? {
    let own = recordFile.record.lineage.flatMap { $0.authority.isEmpty ? nil : PEM.text("CERTIFICATE", $0.authority) }
    let all = [own, Dialer.shared.companyAuthorities].compactMap(\.self)
    return all.isEmpty ? nil : all.joined(separator: "\n")
  }

  /// Reads the current values into ``secretVariables``. For a runtime that was running, a variable that cannot be read
  /// keeps its value.
  private func readSecretVariables(
    of spec: AgentSpec, wasRunning: Bool, isolation: isolated (any Actor)? = #isolation
  ) async throws {
    let supply = ValueSupply(context.fleet.secrets)
    var values: [String: String] = [:]
    for (name, reference) in spec.dependencies.variables {
      do {
        values[name] = try await supply.variables([name: reference], owner: context.key.owner)[name]
      } catch {
        guard wasRunning else { throw error }
        values[name] = secretVariables[name]
        context.journal.add("cannot update the variable \(name): \(error.message)", level: "warn")
      }
    }
    secretVariables = values
  }

  /// Asks the runtime to forward the ports of the egress rules. This comes before the configuration, because the
  /// environment depends on which of them it can listen on.
  ///
  /// - Returns: The ports that the runtime was asked to forward.
  private func forwardPorts(for spec: AgentSpec, isolation: isolated (any Actor)? = #isolation) async throws
    -> [ForwardedPort]
  {
    let link = network.link
    let ports = network.rules.flatMap(\.forwardedPorts).filter {
      !spec.servesItself || $0.port != RuntimeLink.foreignPort
    }
    guard !ports.isEmpty else {
      forwardedDestinations = []
      return []
    }
    let features = try await link.untilAnswered(on: location.host) { try await link.call(.get, "/health?features") }
    guard features["forwards"] == true else {
      forwardedDestinations = []
      context.journal.add("its runtime is too old to forward ports for spec.egress; restart the agent", level: "warn")
      return []
    }
    let request: JSON = ["proxy": .string(EgressProxy.address), "forwards": .array(ports.map(\.json))]
    forwardedDestinations = try await link.call(.put, "/forwards", body: request)["destinations"].words
    return ports
  }

  /// Returns the body of `PUT /configuration`.
  private func configuration(of spec: AgentSpec, _ lineage: Kept.Lineage, _ ports: [ForwardedPort]) throws -> JSON {
    let tools = spec.fields.tools ?? .empty
    let variables = try environment(of: spec).merging(secretVariables) { $1 }
    let model = try context.model(of: spec)
    let hosts = network.rules.filter { $0.model == nil }.map(\.pattern)
    return JSON.null.with([
      "agentId": .string(context.id), "proxy": .string(EgressProxy.address), "ownsDisk": .bool(lineage.isMachine),
      "seqFloor": .integer(lineage.seqFloor),
      "model": model.fields?.json ?? [:], "turnTime": model.turnTime?.inMilliseconds.json, "hosts": hosts.json,
      "tools": tools.json.with([
        "timeout": tools.timeout?.inMilliseconds.json,
        // The agent learns only the names of its tool servers.
        "servers": tools.serverNames.json,
      ]),
      "speaks": spec.fields[.speaks], "command": spec.fields[.command] ?? lineage.command.json,
      "permissions": spec.fields[.permissions], "permissionTimeout": spec.fields.permissionTimeout?.inMilliseconds.json,
      "directory": lineage.directory.isEmpty ? .none : .string(lineage.directory),
      "environment": .object(JSONObject(variables.map { ($0, .string($1)) })),
      "authority": additionalCAs.map(JSON.string), "forwards": .array(ports.map(\.json)),
      "e2bProcess": spec.fields[.e2bProcess],
    ])
  }
}
