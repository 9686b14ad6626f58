import Arguments
import Client
import JSON

/// Commands for alerts, beyond those that every kind has.
public enum AlertCommands {
  public static let all = CommandSet([Command("alert", "Try the receivers of alerts", subcommands: [test])])

  private static let test = Command(
    "test", "Send a test notice to each receiver of an alert",
    discussion: "The exit status is 1 if a receiver does not accept it.",
    operands: [Operand("NAME", "name of the alert")]
  ) { arguments in
    let path = "/v1/alerts/\(APIClient.segment(arguments.operand("NAME") ?? ""))/control"
    let results = try await APIClient(arguments).call("POST", path, body: ["action": "test"])["items"].items
    for result in results {
      if let error = result["error"]?.stringValue {
        Output.error("\(result["receiver"].text): \(error)")
      } else {
        try Output.write("\(result["receiver"].text): sent\n")
      }
    }
    return results.contains { $0["error"] != nil } ? 1 : 0
  }
}
