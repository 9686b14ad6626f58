import Arguments
import Client
import JSON
import Model
import SwarmSchema
import Synchronization

/// Commands for swarms, beyond those that every kind has.
public enum SwarmCommands {
  public static let all = CommandSet([
    Command(
      "swarm", "Manage swarms: voting groups with Byzantine fault tolerant consensus",
      subcommands: [
        Founding.create, Reports.status, Deciding.propose, Deciding.attest, Deciding.vote, Deciding.withdraw,
        Reports.show,
        Deciding.wait, Reports.tasks, Reports.agents, Reports.messages, Reports.audit, Receipts.receipt,
        Receipts.verify, Membership.member,
        Membership.join,
        Keyring.command, Administration.override, Administration.upgrade, KindCommands.delete("swarms"),
      ])
  ])
}

/// A client for the API routes of the swarm that a command names.
package struct SwarmClient {
  package static let operand = Operand("SWARM", "name of the swarm", completion: .dynamic("kind:swarms"))
  static let initiative = Operand("ID", "number of the initiative")
  package static let output = Option.value("output", "o", "FORMAT", "Output format", choices: ["json", "yaml"])
  static let staleNotice = "this node is not in contact with a quorum, and the other members may have decided more"
  /// Whether the command has warned of a stale answer. One that waits gets many of them.
  private static let hasWarned = Atomic(false)

  package let name: String
  package let client: APIClient

  package init(_ arguments: ParsedArguments, name: String? = nil) throws {
    self.name = name ?? arguments.operand("SWARM") ?? ""
    client = try APIClient(arguments)
  }

  package init(name: String, _ client: APIClient) {
    self.name = name
    self.client = client
  }

  /// Sends a request to a path below `/v1/swarms/NAME/`, and returns the body of the response. It prints a warning if
  /// the answer to a read may be stale.
  @discardableResult
  package func call(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> JSON {
    let answer = try await client.call(method, target(path), body: body)
    if method == "GET", answer["stale"] == true, !Self.hasWarned.exchange(true, ordering: .relaxed) {
      Output.error("warning: this answer of swarm \(name) may be stale: \(Self.staleNotice)")
    }
    return answer
  }

  /// Returns the state without a warning, since commands also use it to wait for a quorum.
  package func state(withGenesis: Bool = false) async throws -> V1.SwarmState {
    V1.SwarmState(try await client.call("GET", target(withGenesis ? "state?genesis=true" : "state")))
  }

  private func target(_ path: String) -> String { "/v1/swarms/\(APIClient.segment(name))/\(path)" }

  /// Returns the path, below the swarm, of the initiative that the operand `ID` names.
  package static func path(_ arguments: ParsedArguments) -> String {
    "initiatives/" + APIClient.segment(arguments.operand("ID") ?? "")
  }

}

extension ParsedArguments {
  /// Returns the value of an option as a JSON integer, or `nil` if it has none. Any other text is a usage error.
  package func integer(_ name: String) throws -> JSON? {
    guard let text = value(name) else { return nil }
    guard let number = Int64(text) else {
      throw UsageError("--\(name) is \"\(text)\"; accepted: a whole number", path: path)
    }
    return .integer(number)
  }
}
