import AgentsSchema
import AppsSchema
import AutomataSchema
import Control
import Egress
import Gateway
import Images
import JSON
import Model
import NodeAPI
import OperationsSchema
import SwarmSchema

/// The definition and validation of the kind `Agent`: a long-lived program to talk to, in a sandbox of its own.
package enum AgentKind {
  /// The fields that a fork takes from its source unless it sets them itself.
  static let inherited: [V1.Agent.Spec.Field] = [
    .image, .isolation, .disk, .memory, .cpu, .model, .tools, .egress, .speaks, .command, .environment, .sleepAfter,
    .permissions, .permissionTimeout, .mounts, .identity, .e2bProcess,
  ]

  static let definition: KindDefinition = {
    var definition = KindDefinition.embedded(
      V1.Agent.kind, plural: "agents", singular: "agent", shortNames: [],
      summary: "A long-lived AI agent in a sandbox, which hibernates when idle.",
      schema: V1.Agent.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("ISOLATION", "status.isolation"),
        PrinterColumn("BUSY", "status.busy", .list), PrinterColumn("MEMORY", "status.usage.memory", .bytes),
        PrinterColumn("AGE", "metadata.createdAt", .age), PrinterColumn("MODEL", "spec.model.name", isWide: true),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ],
      validate: { (agent, previous) throws(APIError) in
        try validate(Typed(expecting: agent), previous.map(Typed.init(expecting:)))
      }, rights: { rights(Typed(expecting: $0)) }, consequence: consequence)
    definition.lendsPath = true
    definition.stopsWithOwner = true
    definition.allowsUnderscores = true
    definition.site = .node { resource in
      var needs = NodeNeeds(cellOrMachine: resource)
      let spec = Typed<V1.Agent>(expecting: resource).spec
      needs.tie(resource, to: V1.Agent.kind, spec.from?.agent)
      for automaton in spec.tools?.automata ?? [] { needs.tie(resource, to: V1.Automaton.kind, automaton) }
      for app in spec.tools?.apps ?? [] { needs.tie(resource, to: V1.App.kind, app) }
      needs.keepsData = true
      return needs
    }
    definition.amounts = { json in
      let spec = V1.Agent.Spec(json)
      var amounts = QuotaAmounts()
      amounts[.agents] = 1
      guard spec.state == .running else { return amounts }
      amounts[.memory] = QuotaAmounts.bounded(spec.memory)
      amounts[.cpu] = QuotaAmounts.bounded(spec.cpu)
      for size in (spec.tools?.servers ?? []).map(ToolServerSpec.size) {
        amounts[.memory] += QuotaAmounts.bounded(size.memoryBytes)
        amounts[.cpu] += QuotaAmounts.bounded(size.millicores)
      }
      return amounts
    }
    return definition
  }()

  /// Checks an agent's name and specification. The specification of a fork is checked later, once it has the fields
  /// that it inherits.
  private static func validate(_ resource: Typed<V1.Agent>, _ previous: Typed<V1.Agent>?) throws(APIError) {
    if resource.metadata.name.contains("/") {
      throw .invalid("metadata.name", "has a /", accepted: "1 to 63 of a-z, A-Z, 0-9, - and _")
    }
    if resource.spec.from == nil { try check(resource.spec.json, against: previous?.spec.json) }
  }

  /// Throws if a specification is invalid, or changes what is fixed once the sandbox exists.
  ///
  /// - Parameter earlier: The specification that the sandbox was created for, if there is one.
  static func check(_ declared: JSON, against earlier: JSON?) throws(APIError) {
    let spec = try AgentSpec(declared)
    let fields = spec.fields
    let bounds: [(String, Int64?, ClosedRange<Int64>, String)] = [
      ("memory", spec.size.memoryBytes >> 20, AgentSpec.memoryMebibytes, "128Mi to 8Gi"),
      ("cpu", spec.size.millicores, AgentSpec.millicores, "100m to 4"),
      ("disk", spec.diskBytes >> 20, 256...100 << 10, "256Mi to 100Gi"),
      ("sleepAfter", fields.sleepAfter.inMilliseconds, 0...365 * 86_400_000, "up to 365d; 0s for never"),
      ("tools.timeout", fields.tools?.timeout?.inMilliseconds, 1000...86_400_000, "1s to 24h"),
      ("permissionTimeout", fields.permissionTimeout?.inMilliseconds, 1000...86_400_000, "1s to 24h"),
    ]
    for case (let field, let value?, let range, let accepted) in bounds where !range.contains(value) {
      throw .invalid("spec." + field, value < range.lowerBound ? "is too small" : "is too large", accepted: accepted)
    }
    try check(image: fields.image, "spec.image")
    if fields.speaks == nil, fields.has(.command) {
      throw .invalid("spec.command", "needs spec.speaks", accepted: "text, json, acp, websocket")
    }
    if fields.permissions == .ask, fields.speaks != .acp {
      throw .invalid(
        "spec.permissions", "is ask, but only a program that speaks acp asks", accepted: "allow, or spec.speaks: acp")
    }
    if let budget = fields.model?.budget, fields.speaks != nil, !budget.without(.time).object.isEmpty {
      throw .invalid(
        "spec.model.budget", "cannot limit a program that uses the model itself",
        accepted: "only time, or no spec.speaks; the quota tokens limits what a program spends")
    }
    if fields.model?.budget != nil, spec.servesItself {
      throw .invalid(
        "spec.model.budget", "cannot end the turns of a program that speaks websocket",
        accepted: "another value of spec.speaks")
    }
    if fields.speaks != nil, !fields.has(.command), fields.image == nil {
      throw .invalid("spec.speaks", "needs spec.command or spec.image")
    }
    try check(variables: fields.environment.object, "spec.environment")
    try checkMounts(fields)
    if let name = fields.displayName, let problem = PlatformName.problem(name) {
      throw .invalid("spec.displayName", problem)
    }
    var rules = try spec.egressRules(owner: "")
    _ = try ToolServerSpec.all(of: fields, owner: "")
    try ToolApproval.check(fields)
    if let model = fields.model, let rule = try ModelSpec(model, path: "spec.model", owner: "").rule {
      rules.append(rule)
    }
    try checkLocalPorts(of: rules)

    guard let old = earlier.flatMap({ try? AgentSpec($0) }) else { return }
    let fixed: [V1.Agent.Spec.Field] = [.image, .isolation, .from, .displayName]
    if spec.diskBytes < old.diskBytes {
      throw .invalid("spec.disk", "cannot shrink", accepted: "\(old.diskBytes >> 20)Mi or more")
    }
    if let field = fixed.first(where: { fields[$0] != old.fields[$0] }) {
      throw .invalid(
        "spec.\(field)", "cannot be changed", accepted: "\(old.fields[field]?.text() ?? "no value"); or a new agent")
    }
  }

  /// Throws if a TCP rule would be forwarded from the same local port as a rule for another destination. Destinations
  /// without a name of their own are all reached at localhost.
  private static func checkLocalPorts(of rules: [EgressRule]) throws(APIError) {
    func ports(_ rule: EgressRule) -> Set<UInt16> {
      Set(rule.forwardedPorts.filter { $0.name == nil }.map(\.port))
    }
    for (index, rule) in rules.enumerated() where rule.isRaw {
      guard
        let other = rules.first(where: {
          $0.destination != rule.destination && !ports($0).isDisjoint(with: ports(rule))
        })
      else { continue }
      throw .invalid(
        "spec.egress[\(index)].host", "would be reached at the same port of localhost as \(other.destination)",
        accepted: "a name instead of an address")
    }
  }

  /// Throws if a mount is invalid, overlaps a path that the runtime needs, or has the same target as another.
  private static func checkMounts(_ spec: V1.Agent.Spec) throws(APIError) {
    try Dependencies.check(mounts: spec[.mounts])
    let needed = [Sandbox.runtime, RuntimeLink.state + "/db", RuntimeLink.state + "/config"]
    var seen: Set<[Substring]> = []
    for (index, mount) in spec.mounts.enumerated() {
      let field = "spec.mounts[\(index)].target"
      let parts = mount.target.split(separator: "/").filter { $0 != "." }
      for path in needed where zip(parts, path.split(separator: "/")).allSatisfy({ $0 == $1 }) {
        throw .invalid(
          field, "is \(mount.target), but the runtime needs \(path)",
          accepted: "another path, such as /data or \(RuntimeLink.state)/workspaces/default")
      }
      if !seen.insert(parts).inserted { throw .invalid(field, "is \(mount.target), where something else is mounted") }
    }
  }

  /// Throws if the agent mounts a volume. A copy of a sandbox does not include the volume, whose files would be from
  /// another moment than the rest.
  static func refuseCopies(of agent: Typed<V1.Agent>, _ action: String) throws(APIError) {
    guard let volume = agent.spec.dependencies.volumes.first else { return }
    throw APIError(
      .failedPrecondition,
      "agent \(agent.metadata.name) cannot \(action) while it mounts the volume \(volume.name), which is not part of "
        + "its sandbox; remove it from spec.mounts first")
  }

  /// Throws if `image` is neither a digest nor a valid image reference. The error names the field at `path`.
  static func check(image: String?, _ path: String) throws(APIError) {
    if let image, !image.trimmingPrefix("sha256:").allSatisfy(\.isHexDigit) {
      do { _ = try ImageReference(image) } catch { throw .invalid(path, "cannot be used: \(error.message)") }
    }
  }

  /// Throws if the name of an environment variable is empty or contains `=`, or if a name or value contains NUL.
  static func check(variables: JSONObject, _ path: String) throws(APIError) {
    for member in variables.members
    where member.name.isEmpty || member.name.contains("=")
      || (member.name + Optional(member.value).text).utf8.contains(0)
    {
      throw .invalid(
        "\(path).\(member.name.prefix(80))", "cannot be a variable", accepted: "a name without =, and no NUL")
    }
  }

  /// Returns every part of the specification that may name a secret or a private host, with the path of its field.
  private static func endpoints(_ spec: V1.Agent.Spec) -> [(field: String, endpoint: Endpoint)] {
    func items(_ list: [Endpoint], _ path: String) -> [(field: String, endpoint: Endpoint)] {
      list.enumerated().map { ("\(path)[\($0)]", $1) }
    }
    var all = [("spec.model", Endpoint(spec[.model]))] + items(spec.egress, "spec.egress")
    for (index, server) in (spec.tools?.servers ?? []).enumerated() {
      let path = "spec.tools.servers[\(index)]"
      all += [(path, Endpoint(server.json))] + items(server.egress.map { Endpoint($0.json) }, path + ".egress")
      for (_, secret) in server.secrets { all.append((path + ".secrets", Endpoint(secret.json))) }
    }
    return all
  }

  /// Returns the permissions on the node that an agent needs: for private hosts, and for a writable overlay of the
  /// node's root.
  private static func rights(_ resource: Typed<V1.Agent>) -> [NodeRight.Request] {
    endpoints(resource.spec).filter { $1.private == true }.map {
      .init($0.field + ".private", .namespace("network"))
    }
      + (writesOverNode(resource.spec)
        ? [.init(resource.spec.e2b == nil ? "spec.e2bTemplate" : "spec.e2b", .overlay)] : [])
  }

  /// Returns whether the sandbox is a cell that needs a writable overlay of the node's root. Scripts for E2B install
  /// packages, and write anywhere.
  static func writesOverNode(_ spec: V1.Agent.Spec) -> Bool {
    spec.isForE2B && spec.isolation == .cell && spec.image == nil && spec.from == nil
  }

  /// Returns the names of the secrets that the proxy adds to requests and that the agent cannot read. A tool server's
  /// own secrets count as readable, since it may reveal them to the agent.
  static func concealedSecrets(of spec: V1.Agent.Spec) -> [String] {
    let readable =
      spec.dependencies.accesses.filter { $0.kind == V1.Secret.kind }.map(\.name)
      + endpoints(spec).filter { $0.field.hasSuffix(".secrets") }.compactMap(\.endpoint.secret)
    return endpoints(spec).compactMap(\.endpoint.secret).filter { !readable.contains($0) }
  }

  /// Returns the accesses to other resources that the specification involves, such as reading secrets and calling apps.
  /// Only a new fork needs access to its source.
  static func accesses(of json: JSON, isNew: Bool) -> [ResourceAccess] {
    let spec = V1.Agent.Spec(json)
    var accesses: [ResourceAccess] = endpoints(spec).compactMap(\.endpoint.secret).map { (.get, V1.Secret.kind, $0) }
    for (names, kind) in [(spec.tools?.automata, V1.Automaton.kind), (spec.tools?.apps, V1.App.kind)] {
      accesses += (names ?? []).flatMap { [(.send, kind, $0), (.get, kind, $0)] }
    }
    accesses += spec.dependencies.accesses
    if let swarm = spec.tools?.approval?.swarm { accesses.append((.send, V1.Swarm.kind, swarm)) }
    if isNew, let source = spec.from?.agent { accesses.append((.exec, V1.Agent.kind, source)) }
    return accesses
  }

  /// Returns a warning for the user if the change from `previous` restarts the agent.
  @Sendable private static func consequence(_ resource: Resource, _ previous: Resource) -> String? {
    let boots = [resource, previous].map {
      (try? AgentSpec($0.spec).desired).map { "\($0.boot) \($0.diskBytes) \($0.restartedAt)" }
    }
    return boots[0] == boots[1]
      ? nil : "the agent is restarted: it keeps its files and its conversation, and loses its processes"
  }
}
