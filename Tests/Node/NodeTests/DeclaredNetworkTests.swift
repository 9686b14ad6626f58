import Dialer
import Foundation
import JSON
import System
import Testing

@testable import Node

@Suite struct DeclaredNetworkTests {
  @Test(arguments: ["10.0.0.8/29", "172.27.0.0/24", "fd27::/124"])
  func everyAddressIsChosenOnce(text: String) throws {
    let range = try #require(IPNetwork(text))
    let definition = try NetworkDefinition(NetworkKey(owner: "ada", name: "n"), spec: [:])
    let network = DeclaredNetwork(definition: definition, number: 1, ranges: [range])
    var taken: Set<IPNetwork> = []
    for index in 0..<300 {
      guard let address = DeclaredNetwork.freeAddress(in: range, for: "c\(index)", isTaken: taken.contains) else {
        break
      }
      #expect(taken.insert(address).inserted && network.refusal(of: address) == nil)
    }
    #expect(taken.count == (1 << (range.address.count * 8 - range.length)) - 3)
  }

  @Test(arguments: [(ENOBUFS, false), (EPROTONOSUPPORT, true)])
  func anAddressIsNotReusedWithItsConnections(code: Int32, isReused: Bool) throws {
    let address = try #require(IPNetwork("10.208.0.2"))
    var used: Set = [address]
    let outcome: Void? = try? CellNetworks.forgetConnections(of: [address], among: &used) { _ throws(SystemError) in
      throw SystemError("netlink", errno: code)
    }
    #expect((outcome != nil) == isReused && used.isEmpty == isReused)
  }

  @Test func chosenRangesOverlapNothing() throws {
    let pool = try #require(IPNetwork("10.208.0.0/20"))
    var taken = [try #require(IPNetwork("10.208.5.7"))]
    for _ in 0..<5 {
      if let range = DeclaredNetwork.freeRange(in: pool, length: 22, start: .max, taken: taken) { taken.append(range) }
    }
    #expect(taken.dropFirst().map(\.description) == ["10.208.12.0/22", "10.208.0.0/22", "10.208.8.0/22"])
  }

  @Test func whatIsStoredIsReadAgain() throws {
    let text = """
      {"name": "a", "aliases": ["My_DB"], "address": "10.0.0.5", "address6": "fd00::5", "others": [{"name": "b"}],
       "hosts": {"x": "gateway", "y": "::2"}, "bandwidth": {"egress": 4096}, "labels": {"tier": "web"}, "egress": "all",
       "dns": ["192.0.2.53"]}
      """
    let network = try CellNetwork(JSON.parse(Array(text.utf8)), owner: "ada", cell: "c", field: "network")
    #expect(network.memberships.map(\.aliases) == [["my_db"], []] && network.hosts.count == 2)
    #expect(network.nameServers == [IPNetwork([192, 0, 2, 53])])
    #expect(CellNetwork(json: network.json) == network)
  }

  @Test func reverseNames() {
    #expect(IPNetwork(reverseName: "5.0.27.172.in-addr.arpa") == IPNetwork("172.27.0.5"))
    let zeros = String(repeating: "0.", count: 27)
    #expect(IPNetwork(reverseName: "5.\(zeros)7.2.d.f.ip6.arpa") == IPNetwork("fd27::5"))
    for name in ["", "arpa", "0.27.172.in-addr.arpa", "5/8.0.27.172.in-addr.arpa", "x.\(zeros)7.2.d.f.ip6.arpa"] {
      #expect(IPNetwork(reverseName: name) == nil)
    }
  }
}

extension OutsideWorld {
  /// Stands for a hypervisor and its guest: passes frames between the jail's tap device and that of another namespace,
  /// in which a server answers with the address of its client.
  private static let guest = """
    import ctypes, fcntl, os, select, socket, struct, subprocess, sys
    def tap(name):
      fd = os.open("/dev/net/tun", os.O_RDWR)
      fcntl.ioctl(fd, 0x400454ca, struct.pack("16sH22x", name, 0x1002))
      return fd
    jail = tap(b"tap0")
    assert ctypes.CDLL(None).unshare(0x40000000) == 0
    own = tap(b"eth0")
    script = "link set eth0 address \(GuestLink.hardwareAddress) up\\n"
    for address, gateway in zip(sys.argv[1:], ["169.254.0.1", "fe80::1"]):
      script += f"addr add {address} dev eth0 {'nodad' * (':' in address)}\\n"
      script += f"neigh add {gateway} lladdr 02:ae:00:00:00:00 dev eth0\\nroute add default via {gateway} dev eth0 onlink\\n"
    server = socket.create_server(("::", 7000), family=socket.AF_INET6, dualstack_ipv6=True)
    subprocess.run(["ip", "-batch", "-"], input=script, text=True, check=True)
    print(flush=True)
    while ready := select.select([jail, own, server], [], [], 300)[0]:
      if jail in ready: os.write(own, os.read(jail, 65536))
      if own in ready: os.write(jail, os.read(own, 65536))
      if server in ready:
        client, peer = server.accept()
        client.sendall(peer[0].removeprefix("::ffff:").encode())
        client.close()
    """

  @Test func aGuestIsAMemberOfADeclaredNetwork() async throws {
    try await with { node, _ in
      let (key, pool) = (NetworkKey(owner: "ada", name: "lan"), IPNetwork([10, 208, 0, 0], length: 12))
      try node.networks.declare(NetworkDefinition(key, spec: ["ipv6": true]), pool: pool)
      var jail = cell("jail", "lan")
      jail.role = .jail
      let pid = try await node.createCell(jail).supervisorPid
      _ = try await node.createCell(cell("web", "lan"))
      let (process, output) = (Foundation.Process(), Pipe())
      process.executableURL = URL(fileURLWithPath: "/usr/bin/nsenter")
      process.arguments =
        ["-n", "-t", "\(pid)", "/usr/bin/python3", "-c", Self.guest] + node.addresses(cell: "jail").map(\.description)
      process.standardOutput = output
      try process.run()
      defer { kill(process.processIdentifier, SIGKILL) }
      try #require(!output.fileHandleForReading.availableData.isEmpty)
      let own = node.addresses(cell: "web").map(\.description)
      let wanted = ["jail,7000,tcp,4": own[0], "jail,7000,tcp,6": own[1]]
      try await expect(node, "web", wanted)
      for (port, results) in [(7000, wanted), (7001, wanted.mapValues { _ in "ECONNREFUSED" })] {
        let policy: JSON = ["default": "deny", "rules": [["ports": [.integer(Int64(port))]]]]
        try node.networks.declare(NetworkDefinition(key, spec: ["ipv6": true, "policy": policy]), pool: pool)
        try await expect(node, "web", results)
      }
      return nil
    }
  }
}
