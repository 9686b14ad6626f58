import AgentCommands
import Arguments
import Bytes
import Client

/// `aether agent e2b-env`
public enum E2BCommands {
  public static let all = AgentCommands.extended(by: environment)

  private static let environment = Command(
    "e2b-env", "Print the environment variables that point E2B's SDKs at this daemon",
    discussion: "example:\n  eval \"$(aether agent e2b-env)\"; python my_e2b_script.py",
    options: ClientEnvironment.options
  ) { arguments in
    let environment = try await ClientEnvironment(arguments)
    // Some versions of the SDKs accept only keys of this form.
    let key = "e2b_" + Hex.encode(Array(environment.token.utf8))
    try environment.print(
      [
        ("E2B_API_KEY", key), ("E2B_API_URL", environment.origin + "/e2b"),
        ("E2B_SANDBOX_URL", environment.origin + "/e2b/envd"),
      ], domains: [".localhost"], arguments)
    return 0
  }
}
