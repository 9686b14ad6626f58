import Arguments
import Client
import Consensus
import Governance
import JSON
import Model
import Replication
import YAML

enum Receipts {
  static let receipt = Command(
    "receipt", "Print a receipt of an initiative's status, signed by a quorum of the members", options: [.alwaysJSON],
    operands: [SwarmClient.operand, SwarmClient.initiative]
  ) { arguments in
    try Output.write(
      try await SwarmClient(arguments).call("GET", SwarmClient.path(arguments) + "/receipt").text(.pretty) + "\n")
    return 0
  }

  static let verify = Command(
    "verify", "Verify a receipt; needs no daemon",
    discussion: """
      Anyone can create a swarm, so a receipt is only proof if you check it against a fingerprint that you
      trust.
      """,
    options: [
      .value("fingerprint", nil, "HEX", "The swarm's fingerprint, from aether swarm status"), SwarmClient.output,
    ],
    operands: [Operand("FILE", "the receipt, or - for standard input", completion: .files)]
  ) { arguments in
    let file = arguments.operand("FILE") ?? ""
    let content = try File.read(file) ?? []
    // YAML's reader also knows UTF-16.
    let json = (try? JSON.parse(content)) ?? (try? YAML.parse(content))?.first?.value
    let receipt: ReceiptDocument
    do throws(ReceiptDocument.Refusal) {
      receipt = try ReceiptDocument(json, expecting: arguments.value("fingerprint"), cryptography: Verifier().cluster)
    } catch { throw APIError(.invalid, "\(file): \(error.reason)") }
    let (finding, result) = (receipt.finding, receipt.initiative)
    let (weight, members) = (receipt.stake, finding.configuration)
    let votes = result["votes"]?.objectValue?.members.map { "\($0.name) \(Reports.shown($0.value))" } ?? []
    try Output.write(
      receipt.json, arguments,
      or: Reports.fields([
        "Valid":
          "signed by \(finding.signers.count) of \(members.members.count) members, with \(weight) of \(members.totalWeight) stake, at height \(finding.seq)",
        "Fingerprint": finding.fingerprint.hex
          + (arguments.isGiven("fingerprint") ? ", as expected" : " (compare it with the swarm's)"),
        "Initiative": "\(Reports.shown(result["id"])), \(result["title"].text)", "Phase": result["phase"].text,
        "Votes": votes.joined(separator: ", "),
      ]))
    return 0
  }
}
