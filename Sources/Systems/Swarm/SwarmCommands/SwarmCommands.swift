import Arguments
import Client
import JSON
import Model
import SwarmSchema
import YAML

/// Commands for swarms, beyond those that every kind has.
public enum SwarmCommands {
  public static let all = CommandSet([
    Command(
      "swarm", "Manage swarms: voting groups with Byzantine fault tolerant consensus",
      subcommands: [
        Founding.create, Reports.status, Deciding.propose, Deciding.attest, Deciding.vote, Deciding.withdraw,
        Reports.show,
        Deciding.wait, Reports.tasks, Reports.audit, Receipts.receipt, Receipts.verify, Membership.member,
        Membership.join,
        Keyring.command,
      ])
  ])
}

/// The swarm that a command names.
package struct SwarmClient {
  package static let operand = Operand("SWARM", "name of the swarm")
  static let initiative = Operand("ID", "number of the initiative")
  package static let output = Option.value("output", "o", "FORMAT", "Output format", choices: ["json", "yaml"])

  package let name: String
  package let client: APIClient

  package init(_ arguments: ParsedArguments, name: String? = nil) throws {
    (self.name, client) = (name ?? arguments.operand("SWARM") ?? "", try APIClient(arguments))
  }

  @discardableResult
  package func call(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> JSON {
    try await client.call(method, "/v1/swarms/\(APIClient.segment(name))/\(path)", body: body)
  }

  package func state() async throws -> V1.SwarmState { V1.SwarmState(try await call("GET", "state")) }

  package static func path(_ arguments: ParsedArguments) -> String {
    "initiatives/" + APIClient.segment(arguments.operand("ID") ?? "")
  }

  /// Prints the value in the format of `--output`, or else the text.
  package static func print(_ json: JSON, _ arguments: ParsedArguments, or text: @autoclosure () throws -> String)
    throws
  {
    switch arguments.value("output") {
    case "json": try Output.write(json.text(.pretty) + "\n")
    case "yaml": try Output.write(YAML.text(json))
    default: try Output.write(try text())
    }
  }
}

extension ParsedArguments {
  package func integer(_ name: String) throws -> JSON? {
    guard let text = value(name) else { return nil }
    guard let number = Int64(text) else {
      throw UsageError("--\(name) is \"\(text)\"; accepted: a whole number", path: path)
    }
    return .integer(number)
  }
}
