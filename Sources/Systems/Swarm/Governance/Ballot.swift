import Bytes
import Consensus
import Crypto
import JSON
import Model

/// The word of a voter or validator. People sign it with a key that no member and no daemon holds.
public struct Ballot: Sendable {
  public enum Role: String, Sendable, CaseIterable { case voter, validator, proposer }

  public static let textBytesMax = 2048

  /// What is signed.
  public let text: String
  public let signature: String
  public let role: Role
  public let name: String
  public let choice: Choice
  /// Of two ballots by one person, only the one with the higher number is accepted after the other.
  public let number: UInt64
  let subject: String
  /// Everything in the text.
  public let fields: JSON

  /// - Parameters:
  ///   - subject: ``subject(swarm:initiative:proposal:)``.
  ///   - details: `reason`, and for validators `feasibility` and `impact`.
  public init(
    _ role: Role, _ name: String, _ choice: Choice, on subject: String, number: UInt64, details: JSON = [:],
    key: PrivateKey?
  ) throws {
    let text = details.with([
      "subject": .string(subject), "role": .string(role.rawValue), "name": .string(name),
      "choice": .string(choice.rawValue), "number": .count(number),
    ]).text()
    try self.init(["text": .string(text), "signature": .string(Hex.encode(try key?.sign(Self.message(text)) ?? []))])
  }

  public init(_ json: JSON) throws(APIError) {
    var outer = try FieldReader(json, path: "")
    (text, signature) = (try outer.string("text"), try outer.string("signature"))
    try outer.refuseUnknown()
    guard text.utf8.count <= Self.textBytesMax, signature.utf8.count <= 128, let fields = try? JSON.parse(text) else {
      throw .invalid(
        "text", "is not a ballot", accepted: "JSON of up to \(Self.textBytesMax) bytes, including the reason")
    }
    var reader = try FieldReader(fields, path: "text")
    guard let role = Role(rawValue: try reader.string("role")),
      let choice = Choice(rawValue: try reader.string("choice"))
    else {
      throw .invalid("text", "has an unknown role or choice", accepted: "voter, validator; approve, reject, abstain")
    }
    (self.fields, self.role, self.choice) = (fields, role, choice)
    (name, subject) = (try reader.string("name"), try reader.string("subject"))
    number = UInt64(clamping: try reader.optionalInteger("number") ?? 0)
    _ = try reader.optionalString("reason")
    for score in ["feasibility", "impact"] {
      guard let value = try reader.optionalInteger(score), !(0...100).contains(value) else { continue }
      throw .invalid(score, "is \(value)", accepted: "0 to 100")
    }
    try reader.refuseUnknown()
  }

  public var json: JSON { ["text": .string(text), "signature": .string(signature)] }

  /// Binds a ballot to one swarm, one initiative and the very words of its proposal. A proposer does not know the id yet.
  public static func subject(swarm: ID, initiative: UInt64 = 0, proposal: String) -> String {
    Hex.encode(Digest.sha256(ReceiptDocument.subject(swarm: swarm, initiative: initiative, proposal: proposal)))
  }

  public func isSigned(by key: Key) -> Bool { key.hasSigned(Self.message(text), signature: signature) }

  private static func message(_ text: String) -> [UInt8] { Array("aether ballot\n\(text)".utf8) }
}

extension Key {
  /// - Parameter signature: in hex.
  func hasSigned(_ message: [UInt8], signature: String) -> Bool {
    guard let key = try? PublicKey(ed25519: bytes), let signature = try? Hex.decode(signature) else { return false }
    return key.verifies(signature, of: message)
  }
}
