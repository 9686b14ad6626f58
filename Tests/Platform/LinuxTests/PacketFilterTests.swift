import CLinux
import Glibc
import System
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

  @Test func aProgramThatHangsIsKilled() throws {
    let input = try FileDescriptor.open("/dev/null")
    func run(_ script: String, timeoutMilliseconds: Int32) -> Int32 {
      let words = ["sh", "-c", script].map { (word: String) in strdup(word) } + [nil]
      defer { for word in words { free(word) } }
      var output: Int32 = -1
      defer { if output >= 0 { close(output) } }
      return clinux_run_within(-1, "/bin/sh", words, input.raw, &output, timeoutMilliseconds)
    }
    #expect(run("exec sleep 600", timeoutMilliseconds: 50) == -ETIMEDOUT)
    #expect(run("exit 3", timeoutMilliseconds: 600_000) == 3)
  }
}
