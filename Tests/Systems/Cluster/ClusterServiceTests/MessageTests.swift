import JSON
import Model
import Testing

@testable import ClusterAPI
@testable import ClusterService

/// The samples are written as released versions write them, with the members in the same order.
@Suite struct MessageTests {
  private static let version = #""owner":"ada","kind":"Cell","name":"web","uid":"u1","generation":2"#
  private static let caller = #"{"account":"ada","roles":["admin"],"spiffeID":"spiffe://a/b","expiresAt":5}"#
  private static let peer = #""name":"w1","range":"10.64.4.0/22","publicKey":"k","host":"w1.test","port":51820"#

  /// Checks that a sample is encoded to the same bytes again, and is refused without any member that is not optional.
  private func check(
    _ sample: String, optional: Set<String> = [], sourceLocation: SourceLocation = #_sourceLocation,
    _ recode: (JSON) throws -> JSON?
  ) throws {
    let json = try JSON.parse(Array(sample.utf8))
    let recoded = try recode(json)
    #expect(recoded?.bytes() == json.bytes(), sourceLocation: sourceLocation)
    let object = try #require(json.objectValue)
    for member in object.members {
      var incomplete = object
      incomplete[member.name] = .none
      let decoded = try? recode(.object(incomplete))
      let isAccepted = decoded?.objectValue != nil
      #expect(isAccepted == optional.contains(member.name), "without \(member.name)", sourceLocation: sourceLocation)
    }
  }

  @Test func relayedRequests() throws {
    let request = """
      "method":"GET","path":"/v1/cells","query":"a=b","authority":"host","headers":[["accept","text/plain"]],
      "http2":false,"address":"127.0.0.1:80","secure":true,"ticket":"t","identified":\(Self.caller),
      "resource":{\(Self.version)}
      """
    let optional: Set = ["query", "identified", "resource"]
    try check("{\(request)}", optional: optional) { try RelayedRequest($0).json }
    try check("{\(request),\"content\":\"YWJj\"}", optional: optional) {
      try JSON.parse(ShortRequest(line: $0.bytes()).line)
    }
    try check(Self.caller, optional: ["spiffeID"]) { try IdentifiedCaller($0).json }
    try check(#"{"ticket":"t"}"#) { AdmissionRequest($0)?.json }
    try check(#"{"cell":"u1","port":80}"#) { try PortRequest($0).json }
    #expect(throws: APIError.self) { try PortRequest(["cell": "u1", "port": 65536]) }
  }

  @Test func questionsAndReports() throws {
    try check(#"{"owner":"ada"}"#) { try Question(request: ["about": "usage"], content: $0)?.content }
    try check(#"{"owner":"ada","kind":"Cell","name":"web"}"#, optional: ["kind"]) {
      try Question(request: ["about": "events"], content: $0)?.content
    }
    let unknown = try Question(request: ["about": "weather"], content: [:])
    #expect(unknown == nil)
    try check("{\(Self.version),\"node\":\"w1\"}", optional: ["node"]) { try StatusSubject($0).json }
    let usage = #"{"kind":"Cell","name":"web","cpu":1,"cpuNanoseconds":2,"tasks":3,"memory":4,"limit":5}"#
    try check(usage, optional: ["cpu", "limit"]) { UsageReport($0, owner: "ada")?.json }
    let event = """
      {"kind":"Cell","name":"web","uid":"u1","time":"\(Timestamp(milliseconds: 1500))","warning":false,
      "reason":"Started","message":"it runs"}
      """
    try check(event) { EventReport($0, owner: "ada")?.json }
  }

  @Test func libraryAndMoves() throws {
    try check(#"{"name":"web","owner":"ada","pull":"never","architecture":"amd64"}"#) {
      try Library.ImageRequest($0).json
    }
    try check(#"{"image":{"digest":"d"},"login":{"user":"u","password":"p"}}"#, optional: ["image", "login"]) {
      try Library.ImageAnswer($0, owner: "ada").json
    }
    try check(#"{"store":"","owner":"ada","name":"web","digest":"d","at":7}"#) { try Library.ListedItem($0).json }
    try check(#"{"target":"w1"}"#) { try MoveRequest($0).json }
    try check(#"{"uid":"u1","parts":["data"]}"#) { MoveHeader($0)?.json }
    #expect(MoveHeader(["uid": "u1", "parts": ["data", 1]]) == nil)
  }

  @Test func overlay() throws {
    try check(#"{"port":51820,"peers":["w2"],"range":"10.64.0.0/22","members":[]}"#, optional: ["range", "members"]) {
      try OverlayReport($0).json
    }
    let entry = "{\(Self.peer),\"planePort\":7443,\"away\":false,\"members\":[]}"
    try check(entry, optional: ["planePort", "members"]) { try OverlayDocument.Entry($0).json }
    try check(#"{"pool":"10.64.0.0/14","nodes":[\#(entry)],"range":"10.64.0.0/20"}"#, optional: ["range"]) {
      try OverlayDocument($0).json
    }
    try check(#"{"link":"wg0","peers":[{\#(Self.peer)}]}"#) { SavedPeers($0)?.json }
  }

  @Test func records() throws {
    let worker = """
      {"certificate":"c","authority":"a","addresses":["a:1"],"firstAddresses":["b:1"],"through":[],
      "labels":{"zone":"a"},"epoch":1}
      """
    try check(worker) { SavedNode.Worker($0)?.json }
    let node = #"{"name":"w1","configuration":{},"uid":"u1","removed":true,"worker":\#(worker)}"#
    try check(node, optional: ["uid", "removed", "worker"]) { SavedNode($0)?.json }
    #expect(SavedNode(["name": "w1", "configuration": [:], "worker": [:]]) == nil)
    let token = """
      {"hash":"h","uses":1,"expiresAt":"\(Timestamp(milliseconds: 1500))","labels":{},"controlPlane":false,
      "createdBy":"ada"}
      """
    try check(token) { TokenRecord.Spec($0)?.json }
  }

  @Test func aMalformedIndexIsNotAnEmptyOne() throws {
    try check(#"{"mode":384,"pieces":["p1"]}"#) { SealedFiles.File($0)?.json }
    try check(#"{"a":{"mode":384,"pieces":[]}}"#, optional: ["a"]) { try SealedFiles.Index($0).json }
    let malformed: [JSON] = [.array([]), ["a": ["mode": 384]]]
    for json in malformed { #expect(throws: (any Error).self) { try SealedFiles.Index(json) } }
  }

  @Test func progressLines() throws {
    try check(#"{"progress":"copying"}"#) { ProgressLine($0)?.json }
    try check(#"{"result":null}"#) { ProgressLine($0)?.json }
  }
}
