import Arguments
import Client
import JSON
import Model
import OperationsSchema

/// `aether console password`.
enum PasswordCommands {
  private static let name = Operand("NAME", "user name", completion: .dynamic("users"))
  private static let lifetimeSeconds: ClosedRange<Int64> = 1...(30 * 86_400)

  static let password = Command(
    "password", "Invite users to sign in with a password, and reset passwords",
    discussion: """
      For administrators. It needs `console: {passwords: true}` in the daemon's configuration.
        aether user add ada --team shop
        aether console password invite ada --email ada@example.com
      Send the link that this prints to Ada, who chooses her password there.
      """,
    subcommands: [invite, reset, disable, list])

  private static let invite = Command(
    "invite", "Print a one-time link with which a user chooses a password",
    options: [
      .value("email", nil, "ADDRESS", "Address with which the user signs in; default: the user's name"),
      lifetimeOption(default: "3d"), .json,
    ], operands: [name]
  ) { arguments in
    let body = V1.PasswordInvitation(email: arguments.value("email"), lifetimeSeconds: try lifetime(arguments))
    return try await printLink(from: "invitation", body.json, arguments)
  }

  private static let reset = Command(
    "reset", "Remove a user's password, end their sessions, and print a link to choose a new one",
    options: [
      .flag("clear-totp", nil, "Also remove the user's authenticator app, if they have lost it"),
      .value("email", nil, "ADDRESS", "Change the address with which the user signs in"),
      lifetimeOption(default: "1d"), .json,
    ], operands: [name]
  ) { arguments in
    let body = V1.PasswordReset(
      email: arguments.value("email"), clearTotp: arguments.flag("clear-totp"), lifetimeSeconds: try lifetime(arguments)
    )
    return try await printLink(from: "password-reset", body.json, arguments)
  }

  private static let disable = Command(
    "disable", "Remove a user's password, authenticator app and link, and end their sessions", options: [.json],
    operands: [name]
  ) { arguments in
    let answer = try await APIClient(arguments).call("DELETE", path("password", arguments))
    let text = "\(arguments.operand("NAME") ?? "") can no longer sign in with a password\n"
    try Output.write(answer, arguments, or: text)
    return 0
  }

  private static let list = Command("list", "List the users who have a password or a link", options: [.json]) {
    arguments in
    let answer = try await APIClient(arguments).call("GET", "/v1/passwords")
    var table = Table(["USER", "EMAIL", "PASSWORD", "TOTP", "LINK"])
    for account in V1.PasswordAccountList(answer).items {
      let link = account.linkExpiresAt.map { $0 > .now() ? "expires in \(Readable.age($0 - .now()))" : "expired" }
      let facts = [account.hasPassword, account.hasTotp].map { $0 ? "yes" : "no" }
      table.add([account.user, account.email].map { Readable.line($0) } + facts + [link ?? ""])
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }

  private static func lifetimeOption(default value: String) -> Option {
    .value("ttl", nil, "TIME", "How long the link is valid, up to 30d", default: value).aliased("for")
  }

  /// Returns the value of `--ttl` in seconds.
  private static func lifetime(_ arguments: ParsedArguments) throws -> Int64 {
    let text = arguments.value("ttl") ?? ""
    guard let milliseconds = Quantity.parse(text, .duration), lifetimeSeconds.contains(milliseconds / 1000) else {
      throw UsageError("--ttl is \"\(text)\"; accepted: a time from 1s to 30d, such as 12h or 3d", path: arguments.path)
    }
    return milliseconds / 1000
  }

  private static func path(_ operation: String, _ arguments: ParsedArguments) -> String {
    "/v1/users/\(APIClient.segment(arguments.operand("NAME") ?? ""))/\(operation)"
  }

  private static func printLink(from operation: String, _ body: JSON, _ arguments: ParsedArguments) async throws
    -> Int32
  {
    let answer = try await APIClient(arguments).call("POST", path(operation, arguments), body: body)
    let link = V1.PasswordLink(answer)
    try Output.write(answer, arguments, or: link.url + "\n")
    Output.error("send this link to \(Readable.line(link.email)); it works once, until \(link.expiresAt)")
    if ConsoleCommands.isLoopback(link.url) {
      Output.error("for another computer, replace the link's host and port by those at which it reaches the console")
    }
    return 0
  }
}
