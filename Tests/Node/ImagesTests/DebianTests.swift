import Checkout
import Foundation
import Testing

@testable import Images

/// Needs the archive of `scripts/testing/debian-root`, which the test runner creates while it has a network.
@Suite struct DebianTests {
  let scratch = Scratch()

  /// A minimal system of Debian's packages, with set-user-id programs, device files and links.
  @Test func loadsDebian() async throws {
    let store = try ImageStore.open(scratch("store"))
    let archive = try shell("printf %s \"$('\(checkout.path)/scripts/testing/debian-root')\"")
    let loaded = try await store.load(from: archive, owner: "anna")
    try shell("cd \(scratch.path); mkdir tree; tar -C tree --xattrs -xpf '\(archive)'; find tree/dev -type c -delete")
    let files = try listing(scratch("tree"))
    #expect(files.count > 1000)
    #expect(try withMounted(loaded.layers) { try listing($0) } == files)
    #expect(try withMounted(loaded.layers) { try shell("chroot \($0) /bin/echo works") } == "works\n")
  }
}
