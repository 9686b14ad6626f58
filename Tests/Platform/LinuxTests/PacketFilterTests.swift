import Testing

@testable import Linux

@Suite struct PacketFilterTests {
  @Test(arguments: [([0, 4, 16], true), ([0, 12, 16], false), ([], false)] as [([Int], Bool)])
  func netfilterIsMissingOnlyIfTheKernelSaysSo(protocols: [Int], isMissing: Bool) {
    let lines = protocols.map { "000000004fecf0fa \($0)   0          00000000 0        12       0     2" }
    let text = (["sk               Eth Pid        Groups   Rmem     Wmem     Dump  Locks"] + lines)
      .joined(separator: "\n")
    #expect(PacketFilter.lacksNetfilter(sockets: text) == isMissing)
  }
}
