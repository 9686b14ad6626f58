import Linux
import Testing

@testable import Node

@Suite struct UserRangeTests {
  @Test func ownersShareNoId() throws {
    var taken: [UInt32: String] = [:]
    var all: [IDMapping] = []
    var shareCount = 0
    for index in 0..<100 {
      let owner = "owner-\(index)"
      let named = Set<UInt32>(3_000_000_000..<3_000_000_200).union([7, 197_609, .max])
      let map = try #require(UserRanges().map(of: owner, isPreferred: index == 3, naming: named, taken: taken))
      for line in map.prefix(2) { taken[line.outside] = owner }
      #expect(UserRanges().map(of: owner, isPreferred: index == 3, naming: named, taken: taken) == map)
      #expect(IDMapping.text(map).utf8.count < 4096)
      #expect((map.outside(321_851_968) != nil) == (index == 3))
      let ids: [UInt32] = [197_609, 1_000_680_000, 3_000_000_000]
      if ids.allSatisfy({ map.outside($0) != nil }) { shareCount += 1 }
      all += map
    }
    #expect(shareCount == 70)
    all.sort { $0.outside < $1.outside }
    #expect(zip(all, all.dropFirst()).allSatisfy { $0.outside + $0.count <= $1.outside })
  }

  @Test func idsOfOthersAreLeftAlone() {
    let podman = UserRanges(reserved: UserRanges.reserved(subordinate: "containers:2147483647:2147483648"))
    #expect(podman.map(of: "ada", isPreferred: true, naming: [70_000], taken: [:])?.insideText == "0 to 65535")
    let map = UserRanges().map(of: "ada", isPreferred: true, naming: [], taken: [UserRanges.Share.large.first: "bob"])
    #expect(map?.insideText == "0 to 1114111, 1000000000 to 1000999999")
  }
}
