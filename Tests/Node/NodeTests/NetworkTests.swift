import Dialer
import JSON
import Testing

@testable import Node

@Suite struct NetworkTests {
  @Test func networksAreReadAndCompared() throws {
    let ten = try #require(IPNetwork("10.1.2.3/16"))
    #expect("\(ten)" == "10.1.0.0/16")
    #expect(ten.contains(try #require(IPNetwork("10.1.255.1"))))
    #expect(!ten.contains(try #require(IPNetwork("10.2.0.1"))))
    #expect(ten.overlaps(try #require(IPNetwork("10.0.0.0/8"))))
    #expect(IPNetwork("::ffff:192.0.2.1") == IPNetwork("192.0.2.1"))
    #expect("\(try #require(IPNetwork("2001:DB8::1/33")))" == "2001:db8::/33")
    #expect("\(ten.address(258))" == "10.1.1.2")
    for text in ["10.1", "10.0.0.0/33", "10.0.0.0/", "::1/129", "a", "1.2.3.4/+8"] { #expect(IPNetwork(text) == nil) }
  }

  @Test func destinationsAreReadAndRefused() throws {
    func read(_ text: String) throws(NodeError) -> CellNetwork.Egress {
      guard let json = try? JSON.parse(text) else { throw .invalid(field: "test", message: text) }
      return try CellNetwork.Egress(json, field: "egress")
    }
    #expect(try read("\"all\"") == .all)
    #expect(try read("[]") == .none)
    let list = try read(#"[{"to": "*.Example.org.", "ports": [443, "8000-8100"], "protocol": "tcp"}]"#)
    #expect(
      list == .only([.init(target: .name("*.example.org"), ports: [443...443, 8000...8100], transport: .tcp)]))
    guard case .only(let destinations) = list else { return }
    #expect(destinations[0].matches("a.b.example.org"))
    #expect(!destinations[0].matches("example.org"))
    #expect(!destinations[0].matches("badexample.org"))
    for (text, field) in [
      (#"[{"to": "10.0.0.256"}]"#, "egress[0].to"), (#"[{"to": "a b"}]"#, "egress[0].to"),
      (#"[{"to": "a.*.b"}]"#, "egress[0].to"), (#"[{"ports": [1]}]"#, "egress[0].to"),
      (#"[{"to": "a", "ports": ["9-8"]}]"#, "egress[0].ports[0]"),
      (#"[{"to": "a", "ports": [0]}]"#, "egress[0].ports[0]"),
      (#"[{"to": "a", "protocol": "icmp"}]"#, "egress[0].protocol"), (#"[{"to": "a", "port": 1}]"#, "egress[0].port"),
      (#""some""#, "egress"),
    ] {
      #expect(throws: NodeError.self) { try read(text) }
      do throws(NodeError) { _ = try read(text) } catch {
        guard case .invalid(let named, _) = error else { throw error }
        #expect(named == field)
      }
    }
    #expect(CellNetwork.Destination(target: .network(try #require(IPNetwork("169.254.1.1")))).refusal != nil)
    #expect(CellNetwork.Destination(target: .network(try #require(IPNetwork("0.0.0.0/0")))).refusal == nil)
  }

  /// A query for `name` with an EDNS record, like those of `dig`.
  private func query(_ name: String, _ type: UInt16) -> [UInt8] {
    var bytes: [UInt8] = [0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 1]
    for label in name.split(separator: ".") { bytes += [UInt8(label.utf8.count)] + Array(label.utf8) }
    return bytes + [0, 0, UInt8(type), 0, 1, 0, 0, 41, 0x10, 0, 0, 0, 0, 0, 0, 0]
  }

  @Test func questionsAndAnswersOfNames() throws {
    let asked = query("Web.Example.org", 1)
    let question = try #require(NameQuestion(asked))
    #expect((question.name, question.type, question.hasExtensions) == ("web.example.org", 1, true))
    // CNAME records before the addresses, with and without compression pointers.
    var answer = asked
    answer.replaceSubrange(2..<12, with: [0x81, 0x80, 0, 1, 0, 3, 0, 0, 0, 0])
    answer.removeLast(11)
    answer += [0xc0, 12, 0, 5, 0, 1, 0, 0, 0, 9, 0, 3, 1, 0x61, 0]
    answer += [1, 0x61, 0, 0, 1, 0, 1, 0, 0, 1, 4, 0, 4, 192, 0, 2, 1]
    answer += [1, 0x61, 0, 0, 28, 0, 1, 0, 0, 0, 7, 0, 16] + (IPNetwork("2001:db8::1")?.address ?? [])
    let found = NameMessage.addresses(answer, question)
    #expect(found.map { "\($0.address) \($0.seconds)" } == ["192.0.2.1 260", "2001:db8::1 7"])
    // Truncated and invalid messages must not crash the parser.
    for count in 0..<answer.count {
      _ = NameMessage.addresses(Array(answer[..<count]), question)
      _ = NameQuestion(Array(asked[..<min(count, asked.count)]))
      _ = NameMessage.reply(to: Array(answer[..<count]), nil, .malformed)
    }
    let own = NameMessage.reply(
      to: asked, question, .success, records: [IPNetwork([10, 0, 0, 7])].map { .address($0) })
    let read = try #require(NameQuestion(own, isAnswer: true))
    #expect(NameMessage.addresses(own, read).map { "\($0.address)" } == ["10.0.0.7"])
  }

  @Test func firewallsOfOthersAreSeen() {
    let docker = """
      table ip filter {
      	chain DOCKER-USER {
      	}
      	chain FORWARD {
      		type filter hook forward priority filter; policy drop;
      		counter jump DOCKER-USER
      	}
      }
      """
    let pools = [IPNetwork([10, 203, 0, 0], length: 16)]
    #expect(ForeignFilter.advice(docker, pools: pools)?.contains("iptables -I DOCKER-USER -i ae+ -j ACCEPT") == true)
    let oneWay = docker.replacing("DOCKER-USER {\n", with: "DOCKER-USER {\n\t\tiifname \"ae*\" accept\n")
    #expect(ForeignFilter.advice(oneWay, pools: pools) != nil)
    let opened = oneWay.replacing("DOCKER-USER {\n", with: "DOCKER-USER {\n\t\toifname \"ae*\" accept\n")
    #expect(ForeignFilter.advice(opened, pools: pools) == nil)
    #expect(ForeignFilter.advice(docker.replacing("policy drop", with: "policy accept"), pools: pools) == nil)
    // A chain that is not reached neither helps nor tells whose firewall it is.
    let cut = opened.replacing("counter jump DOCKER-USER", with: "")
    #expect(ForeignFilter.advice(cut, pools: pools)?.contains("iptables -I FORWARD -i ae+") == true)
    let both = opened + "\n" + docker.replacing("table ip ", with: "table ip6 ")
    let dual = pools + [NetworkOptions().pool6]
    let blocks = ForeignFilter.blocks(both, pools: dual, in: Surroundings(exit6: "eth0"))
    #expect(blocks.map { $0.command.prefix(24) } == ["ip6tables -I DOCKER-USER"])
    #expect(ForeignFilter.blocks(both, pools: dual, in: Surroundings()).isEmpty)
  }

  @Test(arguments: [
    ("accept", #"log prefix "do not accept " counter drop"#, true), ("accept", "counter jump rejects", true),
    ("accept", "ct state invalid drop", false), ("accept", #"oifname "virbr0" counter reject"#, false),
    ("accept", "ct state new drop", true), ("accept", #"iifname "ae*" tcp dport 25 drop"#, false),
    ("drop", #"iifname { "ae*", "virbr0" } accept"#, false), ("drop", "ip saddr 10.0.0.0/8 counter accept", false),
    ("drop", "ip saddr 10.1.0.0/16 accept", true), ("drop", #"iifname != "ae*" accept"#, true),
    ("drop", #"iifname "ae*" oifname "eth0" goto opens"#, true), ("drop", #"iifname "ae*" goto opens"#, false),
    ("drop", "ip saddr 10.203.0.0/16 accept", true), ("drop", #"iifname "ae*" meta mark 1 accept"#, false),
    ("accept", #"iifname "eth0" ip saddr != 192.168.77.9 drop"#, true), ("accept", #"iifname "eth1" drop"#, false),
    ("accept", #"iifname "eth*" ct state new drop"#, false), ("accept", "ip saddr @banned drop", false),
    ("accept", "ip daddr 169.254.169.254 drop", false), ("accept", "ip6 saddr != fd00::/8 drop", false),
    ("drop", "ct state established,related accept", true),
    ("accept", "goto returns\ndrop", false), ("accept", "jump returns\ndrop", true), ("accept", "jump loops", false),
  ]) func chainsAreFollowed(policy: String, rules: String, blocks: Bool) {
    let replies = policy == "drop" ? "ct state vmap { invalid : drop, established : accept }" : ""
    let chains = [
      "opens": "accept", "rejects": "counter reject", "returns": "return\naccept", "loops": "jump loops\njump loops",
      "main": "type filter hook forward priority filter; policy \(policy);\n\(replies)\n\(rules)",
    ]
    let table = "table inet own {\n" + chains.map { "chain \($0) {\n\($1)\n}\n" }.joined() + "}"
    let node = Surroundings(exit: "eth0", bridges: [(IPNetwork([10, 208, 4, 0], length: 22), "aemain-n1")])
    #expect(ForeignFilter.blocks(table, pools: [IPNetwork([10, 203, 0, 0], length: 16)], in: node).isEmpty != blocks)
  }
}
