import Arguments
import Client
import JSON
import Model
import OperationsSchema

/// Commands for alerts, beyond those that every kind has.
public enum AlertCommands {
  public static let all = CommandSet([Command("alert", "Test the receivers of alerts", subcommands: [test])])

  private static let test = Command(
    "test", "Send a test notification to each receiver of an alert",
    discussion: "The exit status is 1 if a receiver does not accept it.",
    operands: [Operand("NAME", "name of the alert")]
  ) { arguments in
    let path = "/v1/alerts/\(APIClient.segment(arguments.operand("NAME") ?? ""))/control"
    let results = V1.AlertTest(try await APIClient(arguments).call("POST", path, body: ["action": "test"])).items
    for result in results {
      if let error = result.error {
        Output.error("\(result.receiver): \(error)")
      } else {
        try Output.write("\(result.receiver): sent\n")
      }
    }
    return results.contains { $0.error != nil } ? 1 : 0
  }
}
