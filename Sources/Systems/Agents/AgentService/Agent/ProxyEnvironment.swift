import Egress
import JSON

/// The environment variables that make programs in a sandbox use the egress proxy and trust its CA.
enum ProxyEnvironment {
  static let url = "http://" + EgressProxy.address

  /// The variables in which common programs look for a file of trusted CAs.
  static let caBundleVariables = [
    "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "NODE_EXTRA_CA_CERTS", "GIT_SSL_CAINFO",
    "npm_config_cafile", "PIP_CERT",
  ]

  /// Returns the variables for a proxy with these rules.
  ///
  /// - Parameter network: The network whose members are reached directly as `NAME.NETWORK`, unless a rule has a host in
  ///   that domain.
  static func variables(for rules: [EgressRule], network: String? = nil) -> [String: String] {
    // A rule for the node's own loopback takes precedence over the sandbox's loopback.
    var direct = ["localhost", "127.0.0.1", "::1"].filter { host in !rules.contains { $0.destination.host == host } }
    if let domain = network.map({ "." + $0.lowercased() }),
      !rules.contains(where: { ("." + $0.destination.host).hasSuffix(domain) })
    {
      direct.append(domain)
    }
    var variables = ["NODE_USE_ENV_PROXY": "1"]
    for (name, value) in [("http_proxy", url), ("https_proxy", url), ("no_proxy", direct.joined(separator: ","))] {
      variables[name] = value
      variables[name.uppercased()] = value
    }
    return variables
  }
}

/// A port in the sandbox whose connections the runtime sends through the proxy, for programs that do not use one.
struct ForwardedPort {
  /// The host and the port, such as `db.example:5432`.
  let destination: String
  let port: UInt16
  /// The host name that resolves to the listener, or `nil` if that listens at 127.0.0.1.
  let name: String?

  var json: JSON {
    JSON.null.with(["destination": .string(destination), "port": .integer(Int64(port)), "name": name.map(JSON.string)])
  }
}

extension EgressRule {
  /// The ports to forward for a TCP rule or a rule for the node's loopback. Other loopback ports are the agent's own.
  var forwardedPorts: [ForwardedPort] {
    let isLoopback = ["localhost", "127.0.0.1"].contains(destination.host)
    guard isRaw || isLoopback else { return [] }
    let name = isLoopback || destination.isAddress ? nil : destination.host
    if let port = destination.port {
      return [ForwardedPort(destination: destination.description, port: port, name: name)]
    }
    return [80, 443].map { ForwardedPort(destination: destination.description + ":\($0)", port: $0, name: name) }
  }
}
