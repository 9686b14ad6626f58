// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct SwarmState: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, id: String, fingerprint: String, epoch: Int64, view: Int64, primary: String, height: Int64, logHash: String, quorum: Bool, members: [JSON], voters: [JSON], validators: [JSON], evidence: [JSON], problems: [String]? = nil) {
      object = [:]
      object.add("name", name)
      object.add("id", id)
      object.add("fingerprint", fingerprint)
      object.add("epoch", epoch)
      object.add("view", view)
      object.add("primary", primary)
      object.add("height", height)
      object.add("logHash", logHash)
      object.add("quorum", quorum)
      object.add("members", members)
      object.add("voters", voters)
      object.add("validators", validators)
      object.add("evidence", evidence)
      object.add("problems", problems)
    }
    public enum Field: String, CaseIterable, Sendable { case name, id, fingerprint, epoch, view, primary, height, logHash, quorum, members, voters, validators, evidence, problems }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// What ballots are bound to
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    /// What receipts are checked against
    public var fingerprint: String { get { object.value("fingerprint", or: nil) } set { object.set("fingerprint", newValue) } }
    public var epoch: Int64 { get { object.value("epoch", or: nil) } set { object.set("epoch", newValue) } }
    public var view: Int64 { get { object.value("view", or: nil) } set { object.set("view", newValue) } }
    public var primary: String { get { object.value("primary", or: nil) } set { object.set("primary", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// Equal at all honest members at one height
    public var logHash: String { get { object.value("logHash", or: nil) } set { object.set("logHash", newValue) } }
    /// Whether this node hears enough members
    public var quorum: Bool { get { object.value("quorum", or: nil) } set { object.set("quorum", newValue) } }
    public var members: [JSON] { get { object.value("members", or: nil) } set { object.set("members", newValue) } }
    public var voters: [JSON] { get { object.value("voters", or: nil) } set { object.set("voters", newValue) } }
    public var validators: [JSON] { get { object.value("validators", or: nil) } set { object.set("validators", newValue) } }
    public var evidence: [JSON] { get { object.value("evidence", or: nil) } set { object.set("evidence", newValue) } }
    public var problems: [String] { get { object.value("problems", or: nil) } set { object.set("problems", newValue) } }
  }
  public struct SwarmList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [JSON], height: Int64) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height }
    public var items: [JSON] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
  }
  public struct Initiative: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: Int64, title: String, phase: String, proposer: String, proposal: String, swarm: String, tally: JSON? = nil, votes: [V1.Ballot], attestations: [V1.Ballot], tasks: [JSON]) {
      object = [:]
      object.add("id", id)
      object.add("title", title)
      object.add("phase", phase)
      object.add("proposer", proposer)
      object.add("proposal", proposal)
      object.add("swarm", swarm)
      object.add("tally", tally)
      object.add("votes", votes)
      object.add("attestations", attestations)
      object.add("tasks", tasks)
    }
    public enum Field: String, CaseIterable, Sendable { case id, title, phase, proposer, proposal, swarm, tally, votes, attestations, tasks }
    public var id: Int64 { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var title: String { get { object.value("title", or: nil) } set { object.set("title", newValue) } }
    public var phase: String { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
    public var proposer: String { get { object.value("proposer", or: nil) } set { object.set("proposer", newValue) } }
    /// JSON; ballots are signed over these bytes
    public var proposal: String { get { object.value("proposal", or: nil) } set { object.set("proposal", newValue) } }
    public var swarm: String { get { object.value("swarm", or: nil) } set { object.set("swarm", newValue) } }
    public var tally: JSON? { get { object.value("tally") } set { object.set("tally", newValue) } }
    public var votes: [V1.Ballot] { get { object.value("votes", or: nil) } set { object.set("votes", newValue) } }
    public var attestations: [V1.Ballot] { get { object.value("attestations", or: nil) } set { object.set("attestations", newValue) } }
    public var tasks: [JSON] { get { object.value("tasks", or: nil) } set { object.set("tasks", newValue) } }
  }
  public struct Ballot: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(text: String, signature: String) {
      object = [:]
      object.add("text", text)
      object.add("signature", signature)
    }
    public enum Field: String, CaseIterable, Sendable { case text, signature }
    /// JSON with subject, role, name, choice, number, and optionally reason, feasibility, impact
    public var text: String { get { object.value("text", or: nil) } set { object.set("text", newValue) } }
    /// Ed25519 in hex, over `aether ballot`, a line feed and the text
    public var signature: String { get { object.value("signature", or: nil) } set { object.set("signature", newValue) } }
  }
  public struct Receipt: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(format: String, fingerprint: String, initiative: JSON, proposal: String, certificate: String) {
      object = [:]
      object.add("format", format)
      object.add("fingerprint", fingerprint)
      object.add("initiative", initiative)
      object.add("proposal", proposal)
      object.add("certificate", certificate)
    }
    public enum Field: String, CaseIterable, Sendable { case format, fingerprint, initiative, proposal, certificate }
    public var format: String { get { object.value("format", or: nil) } set { object.set("format", newValue) } }
    public var fingerprint: String { get { object.value("fingerprint", or: nil) } set { object.set("fingerprint", newValue) } }
    public var initiative: JSON { get { object.value("initiative", or: nil) } set { object.set("initiative", newValue) } }
    public var proposal: String { get { object.value("proposal", or: nil) } set { object.set("proposal", newValue) } }
    /// Base64; the other fields only repeat what it proves
    public var certificate: String { get { object.value("certificate", or: nil) } set { object.set("certificate", newValue) } }
  }
}
