import Bytes
import Consensus
import JSON
import YAML

/// The host's answers about signatures, in the order in which the rules ask. The module is single-threaded.
private final class SignatureChecks: @unchecked Sendable {
  let answers: [Bool]
  private(set) var asked: [JSON] = []

  init(_ answers: [Bool]) { self.answers = answers }

  /// What is not answered yet counts as valid, so that the rules go on and ask for the rest.
  func verifies(_ signed: Signed, _ key: Key) -> Bool {
    asked.append([
      "key": .string(key.hex), "message": .string(Hex.encode(signed.statement.bytes)),
      "signature": .string(signed.signature.hex),
    ])
    return asked.count > answers.count || answers[asked.count - 1]
  }
}

extension Operations {
  /// `aether swarm verify`. Answers with `signatures` until the request has a result for each of them in `checked`.
  static func receipt(_ request: Request) throws(Refusal) -> JSON {
    let (content, expected) = (try request.bytes("receipt"), try request.string("fingerprint"))
    let checks = SignatureChecks(request["checked"].items.map { $0.boolValue == true })
    let json = (try? JSON.parse(content)) ?? (try? YAML.parse(content))?.first?.value
    let verdict: JSON
    do throws(ReceiptDocument.Refusal) {
      let receipt = try ReceiptDocument(json, expecting: expected) { id in
        Cluster(id: id, sha256: { Hash(padding: SHA256.digest($0 + $1)) }, verifies: { checks.verifies($0, $1) })
      }
      let members = receipt.finding.configuration.members.map { member -> JSON in
        [
          "id": .string(member.id.hex), "key": .string(member.key.hex),
          "stake": .integer(Int64(clamping: member.weight)), "signed": .bool(receipt.finding.signers.contains(member)),
        ]
      }
      verdict = receipt.json.with(["valid": .bool(true), "members": .array(members)])
    } catch { verdict = ["valid": .bool(false), "reason": .string(error.reason)] }
    return checks.asked.count > checks.answers.count ? ["signatures": .array(checks.asked)] : verdict
  }
}
