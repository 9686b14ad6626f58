import Arguments
import Client
import JSON
import Model
import OperationsSchema

/// Commands for alerts, beyond those that every kind has.
public enum AlertCommands {
  public static let all = CommandSet([
    Command(
      "alert", "List and delete alerts, and test their receivers", subcommands: [test] + KindCommands.all("alerts"))
  ])

  private static let test = Command(
    "test", "Send a test notification to each receiver of an alert",
    discussion: "The exit status is 1 if a receiver does not accept it.",
    options: [.json], operands: [Operand("NAME", "name of the alert", completion: .dynamic("kind:alerts"))]
  ) { arguments in
    let path = "/v1/alerts/\(APIClient.segment(arguments.operand("NAME") ?? ""))/control"
    let answer = try await APIClient(arguments).call("POST", path, body: ["action": "test"])
    let results = V1.AlertTest(answer).items
    for result in results {
      if let error = result.error { Output.error("\(result.receiver): \(error)") }
    }
    try Output.write(
      answer, arguments, or: results.filter { $0.error == nil }.map { "\($0.receiver): sent\n" }.joined())
    return results.contains { $0.error != nil } ? 1 : 0
  }
}
