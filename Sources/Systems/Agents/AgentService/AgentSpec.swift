import AgentsSchema
import Control
import Egress
import HTTP
import JSON
import Model
import NodeAPI

/// The specification of an agent, validated and with every default filled in (schemas/agent.json).
package struct AgentSpec: WorkloadSpec {
  package static let memoryMebibytes: ClosedRange<Int64> = 128...8192
  package static let millicores: ClosedRange<Int64> = 100...4000

  package let fields: V1.Agent.Spec
  package let size: Sandbox.Size
  let diskBytes: Int64
  let dependencies: Dependencies
  /// The private network that the agent joins. It has no egress: the proxy stays the only way out.
  let network: CellNetworkSpec?
  /// The desired state, without its generation, which comes from the resource's metadata.
  package let desired: DesiredState

  /// Whether the image has a server of its own for the chat protocols.
  package var servesItself: Bool { fields.speaks == .websocket }

  package init(_ declared: JSON) throws(APIError) {
    fields = V1.Agent.schema.completed(try V1.Agent.schema.validated(declared, as: V1.Agent.Spec.self))
    size = Sandbox.Size(memoryBytes: (fields.memory >> 20) << 20, millicores: fields.cpu)
    diskBytes = (fields.disk >> 20) << 20
    dependencies = fields.dependencies
    // Such a program takes chats from whoever can connect to it.
    guard fields.network == nil || fields.speaks != .websocket else {
      throw .invalid(
        "spec.network", "would let its members chat with a program that speaks websocket",
        accepted: "no network, or another value of spec.speaks")
    }
    network = try fields.network.map { network throws(APIError) in
      try CellNetworkSpec(.init(network.json), path: "spec.network")
    }
    let mounts = fields.mounts.isEmpty ? "" : " " + Fingerprint(fields.only(.mounts).json).text
    let program = fields.speaks == .websocket ? Fingerprint(fields.only(.command, .environment).json).text : ""
    // A runtime of an earlier release would not ask.
    let approval = fields.tools?.approval == nil ? "" : " approval"
    let identity = fields.identity == true ? " identity" : ""
    let configuration = fields.only(
      .model, .tools, .egress, .speaks, .command, .environment, .permissions, .permissionTimeout, .network,
      .e2bProcess, .e2bEgress)
    desired = DesiredState(
      state: DesiredState.RunState(rawValue: fields.state.rawValue) ?? .running,
      boot: "\(size.memoryBytes) \(size.millicores) \(program)\(mounts)\(approval)\(identity)",
      diskBytes: diskBytes, configuration: Fingerprint(configuration.json).text, restartedAt: fields.restartedAt ?? "",
      sleepAfter: fields.sleepAfter == .zero ? nil : fields.sleepAfter, isFork: fields.from != nil)
  }

  /// Returns the rules of `spec.egress`, and throws if one is invalid.
  ///
  /// - Parameter owner: The owner of the secrets that the rules name.
  func egressRules(owner: String) throws(APIError) -> [EgressRule] {
    try EgressRule.all(fields.egress, "spec.egress", owner: owner)
  }
}

extension V1.Agent.Spec {
  /// Whether the agent is a sandbox or a template of E2B's API.
  var isForE2B: Bool { e2b != nil || e2bTemplate != nil }
  var dependencies: Dependencies { Dependencies(mounts: self[.mounts], environment: self[.environment]) }
}

/// An item of `egress`. A model and a remote tool server have the same fields, but for `host`.
package typealias Endpoint = V1.Agent.Spec.EgressItem

/// A validated `spec.model`, or `agents.model` of the daemon's configuration.
package struct ModelSpec {
  private static let urls = ["openai": "https://api.openai.com/v1", "anthropic": "https://api.anthropic.com"]

  /// The settings that are sent to the runtime, or `nil` for the scripted model.
  package private(set) var fields: V1.Agent.Spec.Model?
  /// The egress rule that lets the sandbox reach the model, and that adds its API key.
  private(set) var rule: EgressRule?
  /// The time after which the runtime ends a turn.
  private(set) var turnTime: Duration?

  /// Creates the scripted model, which needs no provider.
  init() {}

  /// Validates the model at `path`, and derives its egress rule and the runtime's settings.
  ///
  /// - Parameter isShared: Whether users share the key, and so must not reach the rest of the provider's API.
  init(_ model: V1.Agent.Spec.Model, path: String, owner: String, isShared: Bool = false) throws(APIError) {
    if let time = model.budget?.time, !(.seconds(1) ... .seconds(30 * 86_400)).contains(time) {
      throw .invalid(path + ".budget.time", "is out of range", accepted: "1s to 30d")
    }
    turnTime = model.budget?.time
    guard let defaultURL = Self.urls[model.provider.rawValue] else {
      let budgetFields = model.budget?.without(.time).object.names.map { "budget." + $0 } ?? []
      if let other = (model.without(.provider, .budget).object.names + budgetFields).first {
        throw .invalid(
          "\(path).\(other)", "has no effect with the provider scripted", accepted: "the provider openai or anthropic")
      }
      return
    }
    guard model.name != nil else {
      throw .invalid(path + ".name", "is missing", accepted: "the provider's name of a model")
    }
    let context = model.context ?? (model.window == nil ? 256 << 10 : 2 << 20)
    guard (1024...8 << 20).contains(context) else {
      throw .invalid(path + ".context", "is \(Quantity.text(bytes: context))", accepted: "1Ki to 8Mi")
    }
    if model.api != nil, model.provider != .openai {
      throw .invalid(path + ".api", "has no effect with the provider anthropic", accepted: "the provider openai")
    }
    if let time = model.retryFor, !(.zero ... .seconds(86_400)).contains(time) {
      throw .invalid(path + ".retryFor", "is out of range", accepted: "0s to 24h")
    }
    // The proxy closes a connection that has been silent for 15 minutes.
    if let time = model.idleTimeout, !(.seconds(1) ... .seconds(840)).contains(time) {
      throw .invalid(path + ".idleTimeout", "is out of range", accepted: "1s to 14m")
    }
    for (index, pattern) in model.allowed.enumerated() {
      try ModelCatalog.check(pattern, at: "\(path).allowed[\(index)]")
    }
    let url = Self.baseURL(of: model.url ?? defaultURL, isAnthropic: model.provider == .anthropic)
    var rule = try EgressRule.of(
      url: url, Endpoint(model.json), path, header: model.provider == .anthropic ? "x-api-key" : "authorization",
      owner: owner)
    let base = (AbsoluteURL(url)?.tail ?? "").prefix { $0 != "?" }.split(separator: "/").map { "/" + $0 }.joined()
    // That API also reads what the account has stored, so a shared key reaches it only on request.
    let paths = ["/chat/completions", "/v1/messages"] + (model.api == .responses ? ["/responses"] : [])
    if isShared { rule.paths = paths.map { base + $0 } }
    rule.isShared = isShared
    rule.model = ModelPolicy()
    if model.has(.allowed) { rule.model?.allowed = [model.name ?? ""] + model.allowed }
    self.rule = rule
    var settings = model.only(.provider, .name, .api, .instructions, .maxTokens, .window, .options)
    if isShared, model.provider == .openai { settings.api = model.api ?? .chat }
    settings.url = url
    settings[.retryFor] = model.retryFor?.inMilliseconds.json
    settings[.idleTimeout] = model.idleTimeout?.inMilliseconds.json
    settings[.budget] = model.budget.map { $0.json.with(["time": $0.time?.inMilliseconds.json]) }
    settings[.context] = context.json
    fields = settings
  }

  /// Removes the end of the path that the provider's SDKs add themselves. A query, such as Azure's `api-version`, stays.
  private static func baseURL(of url: String, isAnthropic: Bool) -> String {
    var base = url.prefix { $0 != "?" }
    let query = url[base.endIndex...]
    for ending in ["/"] + (isAnthropic ? ["/messages", "/v1"] : ["/chat/completions"]) where base.hasSuffix(ending) {
      base.removeLast(ending.count)
    }
    return String(base + query)
  }
}

extension EgressRule {
  /// Returns the rules for a list such as `spec.egress`, and throws if an item is invalid.
  package static func all(_ list: [Endpoint], _ path: String, owner: String) throws(APIError) -> [EgressRule] {
    try list.enumerated().map { index, item throws(APIError) in
      let field = "\(path)[\(index)]"
      let host = item.host
      guard var rule = EgressRule(host) else {
        throw .invalid(
          field + ".host", "is \"\(host.prefix(80))\"",
          accepted: "NAME, *.NAME, * or NAME:PORT, in ASCII and without a scheme")
      }
      try rule.configure(from: item, field, header: "authorization", owner: owner)
      rule.isRaw = item.tcp == true
      if rule.isRaw, rule.isWildcard || rule.destination.port == nil {
        throw .invalid(field + ".host", "is \"\(host.prefix(80))\", but tcp is set", accepted: "HOST:PORT, without *")
      }
      if rule.isRaw, rule.credential != nil {
        throw .invalid(field + ".secret", "cannot be added to connections with tcp", accepted: "one of them")
      }
      return rule
    }
  }

  /// Returns the rule that allows the host of a model's or a tool server's URL. The endpoint's secret is sent in
  /// `header`, unless the endpoint names another.
  static func of(url: String, _ endpoint: Endpoint, _ path: String, header: String, owner: String) throws(APIError)
    -> EgressRule
  {
    let isTLS = url.hasPrefix("https://")
    guard let parts = AbsoluteURL(url), parts.isHTTPOrHTTPS, parts.userInfo == nil, !parts.tail.hasPrefix("#"),
      var rule = EgressRule(parts.authority, port: isTLS ? 443 : 80), !rule.isWildcard,
      url.utf8.allSatisfy({ (33..<127).contains($0) })
    else {
      throw .invalid(
        path + ".url", "is not such a URL", accepted: "http:// or https://, a host and a path, without a password")
    }
    try rule.configure(from: endpoint, path, header: header, owner: owner)
    guard isTLS || rule.isPrivate || rule.credential == nil else {
      throw .invalid(path + ".url", "would send the secret without TLS", accepted: "https://, or private: true")
    }
    rule.allowsPlainText = !isTLS
    return rule
  }

  /// Sets `isPrivate` and the credential from an endpoint's fields, and throws if they do not suit the destination.
  private mutating func configure(from endpoint: Endpoint, _ path: String, header defaultHeader: String, owner: String)
    throws(APIError)
  {
    isPrivate = endpoint.private == true
    if isForAll, isPrivate || endpoint.secret != nil {
      throw .invalid(
        path + ".host", "is *, which is for public hosts and cannot have a secret", accepted: "NAME or *.NAME")
    }
    guard isPrivate || !destination.isAddress else {
      throw .invalid(path, "has an address instead of a name", accepted: "a name, or private: true")
    }
    guard let secret = endpoint.secret else {
      if let field = endpoint.only(.key, .header, .prefix, .user).object.names.first {
        throw .invalid("\(path).\(field)", "needs \(path).secret")
      }
      return
    }
    let header = endpoint.header?.lowercased() ?? defaultHeader
    let prefix = endpoint.prefix ?? (endpoint.user != nil ? "Basic " : header == "authorization" ? "Bearer " : "")
    var headers = HTTPHeaders()
    guard headers.add(header, prefix + "x"), !headers.endToEnd.isEmpty else {
      throw .invalid(
        path + ".header", "cannot be sent with that prefix",
        accepted: "the name of an end-to-end header, and one line of text")
    }
    credential = Credential(owner: owner, secret: secret, key: endpoint.key, header: header, prefix: prefix)
    credential?.user = endpoint.user
  }
}
