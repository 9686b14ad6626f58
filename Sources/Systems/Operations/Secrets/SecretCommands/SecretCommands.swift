import Arguments
import Client
import CommonSchema
import JSON
import Model
import OperationsSchema
import Secrets

/// Commands for secrets, beyond those that every kind has.
public enum SecretCommands {
  public static let all = CommandSet([
    Command(
      "secret", "Manage passwords and keys, which the daemon stores encrypted",
      subcommands: [create, rotate] + KindCommands.all("secrets"))
  ])

  private static let create = Command(
    "create", "Create a secret from standard input, files or the command line",
    discussion: """
      examples:
        aether secret create db user=shop password=-          asks for the password
        pwgen 32 1 | aether secret create db password=-       or reads it from another program
        aether secret create tls key=@server.key certificate=@server.pem
        aether secret create ghcr --registry ghcr.io --username ada

      Command-line arguments are visible to other accounts on this host and are saved in shell history.
      For sensitive values, use KEY=- or KEY=@FILE.
      """,
    options: [
      .flag("replace", nil, "Replace the whole secret if it exists"),
      .value("registry", nil, "HOST", "Credentials for a container registry; asks for the password"),
      .value("username", nil, "NAME", "User name for the registry"),
    ],
    operands: [
      Operand("NAME", "name of the secret"),
      Operand(
        "KEY=VALUE",
        "a literal value; KEY=@FILE reads a file; KEY=- reads standard input, or prompts on a terminal",
        .any),
    ]
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let values = try SecretValues.read(try words(arguments), path: arguments.path)
    let resource: JSON = [
      "kind": .string(V1.Secret.kind), "metadata": ["name": .string(name)],
      "spec": SecretSpec.declaring(values, registry: arguments.value("registry")),
    ]
    let client = try APIClient(arguments)
    guard arguments.flag("replace") else {
      _ = try await client.call("POST", "/v1/secrets", body: resource)
      try Output.write("secret \(name) created\n")
      return 0
    }
    let answer = try await client.call("POST", "/v1/apply", body: [resource])
    try Output.write("secret \(name) \(V1.ApplyResults(answer).results.first?.action ?? "")\n")
    return 0
  }

  /// The values to read, including those of a registry.
  private static func words(_ arguments: ParsedArguments) throws(UsageError) -> [String] {
    var words = arguments.allOperands("KEY=VALUE")
    if let username = arguments.value("username") { words.append("username=\(username)") }
    guard arguments.isGiven("registry") == arguments.isGiven("username") else {
      throw UsageError("--registry HOST and --username NAME must be given together", path: arguments.path)
    }
    guard !words.isEmpty else {
      throw UsageError("a value is missing: KEY=VALUE, KEY=@FILE or KEY=-", path: arguments.path)
    }
    if arguments.isGiven("registry"), !words.contains(where: { $0.hasPrefix("password=") }) {
      words.append("password=-")
    }
    return words
  }

  private static let rotate = Command(
    "rotate", "Create a new encryption key and re-encrypt all secrets with it",
    discussion: """
      For administrators. Old keys are kept in secrets.key in the daemon's state directory, for backups.
      To discard one, delete its line and restart the daemon.
      """
  ) { arguments in
    let answer = try await APIClient(arguments).call("POST", "/v1/secret-keys")
    func secrets(_ count: Int64) -> String { "\(count) \(count == 1 ? "secret" : "secrets")" }
    let rotation = V1.SecretRotation(answer)
    try Output.write("\(secrets(rotation.sealed)) encrypted with a new key\n")
    guard rotation.unreadable != 0 else { return 0 }
    Output.error("\(secrets(rotation.unreadable)) cannot be decrypted with any key of the daemon; its log names them")
    return 1
  }
}
