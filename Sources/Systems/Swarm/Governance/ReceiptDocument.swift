// The WebAssembly module compiles this file too, so it is Embedded Swift and uses nothing else of this module.
import Bytes
import Consensus
import JSON

/// What `aether swarm receipt` prints, once it has been verified.
public struct ReceiptDocument {
  public struct Refusal: Error {
    public let reason: String
  }

  public let finding: Receipt.Finding
  /// The initiative as the members have signed it.
  public let initiative: JSON

  /// - Parameters:
  ///   - json: `nil` if the file could not be parsed.
  ///   - fingerprint: in hex; `nil` accepts any swarm.
  ///   - cryptography: lends hashes and signature checks for a swarm's id.
  public init(_ json: JSON?, expecting fingerprint: String?, cryptography: (ID) -> Cluster) throws(Refusal) {
    guard let json, json["format"].text == "aether-receipt/1" else {
      throw Refusal(reason: "is not a receipt; accepted: what aether swarm receipt prints")
    }
    let bytes = (try? Base64.decode(json["certificate"].text)) ?? []
    let cluster = cryptography(ID(padding: bytes))
    guard let receipt = Receipt(bytes: bytes, in: cluster) else { throw Refusal(.malformed) }
    let finding: Receipt.Finding
    do throws(Receipt.Flaw) { finding = try receipt.verify(in: cluster) } catch { throw Refusal(error) }
    guard let result = try? JSON.parse(receipt.result),
      result.bytes(.canonical) == json["initiative"]?.bytes(.canonical),
      json["fingerprint"].text == finding.fingerprint.hex,
      result["subject"].text
        == cluster.hash(
          Self.subject(
            swarm: cluster.id, initiative: UInt64(clamping: result["id"].whole), proposal: json["proposal"].text)
        ).hex
    else { throw Refusal(reason: "its fields differ from what the members have signed") }
    if let fingerprint, Hash(hex: fingerprint) != finding.fingerprint {
      throw Refusal(reason: "it is from another swarm, whose fingerprint is \(finding.fingerprint.hex)")
    }
    (self.finding, initiative) = (finding, result)
  }

  /// Of the members that have signed.
  public var stake: UInt64 { finding.signers.reduce(0) { $0 + $1.weight } }

  public var json: JSON {
    [
      "fingerprint": .string(finding.fingerprint.hex), "epoch": .integer(Int64(clamping: finding.configuration.epoch)),
      "height": .integer(Int64(clamping: finding.seq)), "stake": .integer(Int64(clamping: stake)),
      "totalStake": .integer(Int64(clamping: finding.configuration.totalWeight)), "initiative": initiative,
    ]
  }

  /// The bytes whose SHA-256 binds ballots and receipts to one swarm, one initiative and the words of its proposal.
  static func subject(swarm: ID, initiative: UInt64, proposal: String) -> [UInt8] {
    Array("\(swarm.hex) \(initiative) \(proposal)".utf8)
  }
}

extension ReceiptDocument.Refusal {
  fileprivate init(_ flaw: Receipt.Flaw) {
    reason =
      switch flaw {
      case .malformed: "the certificate is damaged"
      case .brokenHandover: "a change of the members is not signed by a quorum of the earlier ones"
      case .otherResult: "the members have signed something else"
      case .noQuorum: "it is not signed by members with more than two thirds of the stake"
      }
  }
}
