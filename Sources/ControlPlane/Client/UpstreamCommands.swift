import Arguments
import CommonSchema
import JSON
import Model

/// The commands that make the daemon's CA an intermediate of another CA.
enum UpstreamCommands {
  private static let path = "/v1/identities/upstream"

  static let upstream = Command(
    "upstream", "Make the daemon's CA an intermediate of another CA",
    discussion: """
      The identities of workloads then chain to the other CA's root. The key of the daemon's CA never
      leaves the daemon:
        aether pki upstream request > aether.csr
        cat aether.pem root.pem | aether pki upstream set -     after the other CA has issued aether.pem
      """,
    subcommands: [request, install, show, remove])

  private static let request = Command("request", "Print a signing request for the daemon's CA", options: [.json]) {
    arguments in
    let answer = try await APIClient(arguments).call("GET", path)
    try Output.write(answer, arguments, or: V1.Upstream(answer).request)
    return 0
  }

  private static let install = Command(
    "set", "Install or renew the chain to the other CA", options: [.json],
    operands: [
      Operand("FILE", "PEM file, or -: the issued certificate, further intermediates, and roots", completion: .files)
    ]
  ) { arguments in
    let bytes = try File.read(arguments.operand("FILE") ?? "", sizeMax: 256 << 10) ?? []
    let body: JSON = ["certificates": .string(String(decoding: bytes, as: UTF8.self))]
    try report(try await APIClient(arguments).call("PUT", path, body: body), arguments)
    return 0
  }

  private static let show = Command("show", "Show whether a chain is in use, and until when", options: [.json]) {
    arguments in
    try report(try await APIClient(arguments).call("GET", path), arguments)
    return 0
  }

  private static let remove = Command("remove", "Remove the chain to the other CA", options: [.json]) { arguments in
    try report(try await APIClient(arguments).call("DELETE", path), arguments)
    return 0
  }

  private static func report(_ answer: JSON, _ arguments: ParsedArguments) throws {
    let status = V1.Upstream(answer)
    var text = "the daemon's CA is not an intermediate\n"
    if let expiresAt = status.expiresAt {
      text =
        status.inUse
        ? "the daemon's CA is an intermediate until \(expiresAt)\n"
        : "the chain is not in use, because it has expired or is for an earlier key; set a new one\n"
    }
    try Output.write(answer, arguments, or: text)
  }
}
