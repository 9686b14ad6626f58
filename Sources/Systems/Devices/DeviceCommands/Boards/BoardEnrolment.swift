import Arguments
import Client
import DeviceRuntime
import DevicesSchema
import HTTP
import JSON
import Model

/// An enrolment token that the daemon has issued for one board, and the address at which the board finds the daemon.
struct BoardEnrolment {
  static let options = options(link: "udp")

  /// Returns the options `--link` and `--label`.
  ///
  /// - Parameter link: The default of `--link`, or `nil` if that depends on the board.
  static func options(link: String?) -> [Option] {
    let remark = link == nil ? " [default: udp if it has a network, else serial]" : ""
    return [
      .value(
        "link", nil, "KIND", "Transport that the board uses to reach the daemon" + remark, default: link,
        choices: ["udp", "websocket", "mqtt", "serial"]),
      .value("label", "l", "NAME=VALUE", "Label for the device", isRepeatable: true),
    ]
  }

  /// Throws if options contradict each other or the board, or if `--address` is not a valid address.
  static func check(_ arguments: ParsedArguments, hasNetwork: Bool = true) throws(UsageError) {
    for option in ["link", "address"] where !hasNetwork && arguments.value(option) ?? "serial" != "serial" {
      throw UsageError(
        "--\(option) is \"\(arguments.value(option) ?? "")\"; accepted: serial, since the board has no network",
        path: arguments.path)
    }
    let exclusions = [("no-enrol", ["name", "link", "label", "address"]), ("address", ["link"])]
    for (option, others) in exclusions where arguments.isGiven(option) {
      if let other = others.first(where: arguments.isGiven) {
        throw UsageError("--\(option) and --\(other) cannot be combined", path: arguments.path)
      }
    }
    if let address = arguments.value("address"), ServerAddress(Array(address.utf8)) == nil {
      throw UsageError("--address is \"\(address)\"; accepted: \(ServerAddress.accepted)", path: arguments.path)
    }
  }

  private let client: APIClient
  private let answer: JSON
  private let link: String

  /// Asks the daemon to issue a token.
  ///
  /// - Parameters:
  ///   - name: The name of the device, or `nil` to let the daemon choose.
  ///   - labels: The labels of the device if `--label` is not given.
  init(
    name: String?, labels: JSONObject = [:], hasNetwork: Bool = true, _ arguments: ParsedArguments, _ client: APIClient
  ) async throws {
    var request: JSONObject = ["labels": .object(arguments.isGiven("label") ? try Self.labels(arguments) : labels)]
    request["name"] = name.map(JSON.string)
    answer = try await client.call("POST", "/v1/device-tokens", body: .object(request))
    self.client = client
    link = arguments.value("link") ?? (hasNetwork ? "udp" : "serial")
  }

  private static func labels(_ arguments: ParsedArguments) throws(UsageError) -> JSONObject {
    var labels: JSONObject = [:]
    for word in arguments.all("label") {
      guard let equals = word.firstIndex(of: "=") else {
        throw UsageError("--label is \"\(word)\"; accepted: NAME=VALUE", path: arguments.path)
      }
      labels[String(word[..<equals])] = .string(String(word[equals...].dropFirst()))
    }
    return labels
  }

  var token: String { V1.IssuedDeviceToken(answer).token }
  /// Returns the daemon's URL for a kind of link, such as `udp`, or `nil` if it has no such link.
  func url(_ kind: String) -> String? { V1.IssuedDeviceToken(answer).servers[kind] }

  /// Returns the value for the board's `server` setting, and throws if the board cannot reach the daemon over its link.
  ///
  /// - Parameter loopback: The address at which the board reaches this host's loopback, or `nil` if it cannot.
  func server(loopback: String?) throws(APIError) -> String {
    if link == "serial" { return link }
    guard let url = url(link), var parts = AbsoluteURL(url) else {
      throw APIError(.failedPrecondition, "the daemon has no \(link) for devices; configure devices.\(link)")
    }
    let address = HostAndPort(parts.authority)
    guard !address.isBracketed, parts.scheme != "wss", parts.scheme != "mqtts" else {
      throw APIError(.failedPrecondition, "devices.\(link) is \(url); boards have neither IPv6 nor TLS")
    }
    guard address.host == "localhost" || address.host.hasPrefix("127.") else { return url }
    guard let loopback else {
      throw APIError(
        .failedPrecondition,
        "a board cannot reach \(url); configure another address as devices.\(link), or give --address or --link serial")
    }
    parts.authority = loopback + address.portSuffix
    return parts.description
  }

  /// Deletes a token that is not needed after all. A failure is ignored, since the token also expires.
  func revoke() async {
    _ = try? await client.call("DELETE", "/v1/device-tokens/\(APIClient.segment(V1.DeviceToken(answer).id))")
  }
}
