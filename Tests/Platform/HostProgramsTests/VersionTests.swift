import Glibc
import System
import Testing

@testable import HostPrograms

@Suite struct VersionTests {
  /// The name of a program, what it prints, the version in that, and whether the version is accepted.
  private static let outputs: [(String, String, String, Bool)] = [
    ("nft", "nftables v0.9.3 (Topsy)\n", "0.9.3", false),
    ("nft", "nftables v0.9.8 (E.D.S.)\n", "0.9.8", true),
    ("nft", "nftables v1.0.2 (Lester Gooch)\n", "1.0.2", true),
    ("nft", "nftables v1.0.6 (Lester Gooch #5)\n", "1.0.6", true),
    ("iptables-legacy-save", "iptables-save v1.8.9 (legacy)\n", "1.8.9", true),
    ("wg", "wireguard-tools v1.0.20210914 - https://git.zx2c4.com/wireguard-tools/\n", "1.0.20210914", true),
    ("wireguard-go", "wireguard-go v0.0.20220316\n\nUserspace WireGuard daemon for linux-amd64.", "0.0.20220316", true),
    ("etcd", "etcd Version: 3.3.25\nGit SHA: Not provided\n", "3.3.25", false),
    ("etcd", "etcd Version: 3.4.23\nGit SHA: Not provided\nGo Version: go1.19.8\n", "3.4.23", true),
    ("etcd", "etcd Version: 3.5.16\n", "3.5.16", true),
    ("qemu-system-x86_64", "QEMU emulator version 6.2.0 (Debian 1:6.2+dfsg-2ubuntu6)", "6.2.0", false),
    ("qemu-system-x86_64", "QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7)\nCopyright 1.0", "7.2.22", true),
    ("qemu-system-x86_64", "QEMU emulator version 10.0.2", "10.0.2", true),
    ("qemu-system-arm", "QEMU emulator version 6.2.0 (Debian 1:6.2+dfsg-2ubuntu6)", "6.2.0", true),
    ("firecracker", "Firecracker v1.13.9", "1.13.9", false),
    ("firecracker", "Firecracker v1.14.0", "1.14.0", true),
    ("firecracker", "Firecracker v1.16.0", "1.16.0", false),
    ("firecracker", "Firecracker v1.16.1", "1.16.1", false),
    ("firecracker", "Firecracker v1.16.2-dev", "1.16.2", true),
    ("cloud-hypervisor", "cloud-hypervisor v51.1", "51.1", false),
    ("cloud-hypervisor", "cloud-hypervisor v52.0", "52.0", true),
    ("virtiofsd", "virtiofsd backend 1.7.0\n", "1.7.0", false),
    ("virtiofsd", "virtiofsd 1.13.2\n", "1.13.2", true),
    ("virtiofsd", "virtiofsd version 7.2.22 (Debian 1:7.2+dfsg-7+deb12u18+b3)\n", "7.2.22", true),
    ("mke2fs", "mke2fs 1.47.0 (5-Feb-2023)\n\tUsing EXT2FS Library version 1.47.0\n", "1.47.0", true),
    ("restic", "restic 0.11.0 compiled with go1.15.9 on linux/amd64\n", "0.11.0", false),
    ("restic", "restic 0.14.0 compiled with go1.19.8 on linux/amd64\n", "0.14.0", true),
    ("restic", "restic 0.18.0 compiled with go1.24.4 on linux/amd64\n", "0.18.0", true),
    ("lego", "lego version 4.8.0 linux/amd64\n", "4.8.0", false),
    ("lego", "4.9.1", "4.9.1", true),
    ("git", "git version 2.30.2\n", "2.30.2", false),
    ("git", "git version 2.39.5\n", "2.39.5", true),
    ("setpriv", "setpriv from util-linux 2.38.1\n", "2.38.1", true),
    ("sync", "sync (GNU coreutils) 9.1\n", "9.1", true),
    ("ssh", "OpenSSH_9.2p1 Debian-2+deb12u10, OpenSSL 3.0.19 27 Jan 2026\n", "9.2", true),
  ]

  @Test(arguments: outputs)
  func versionsAreReadAndJudged(name: String, output: String, expected: String, isAccepted: Bool) throws {
    let program = try #require(HostProgram.named(name))
    let version = try #require(program.version(inOutput: output))
    #expect(version.description == expected)
    #expect(program.accepts(version) == isAccepted)
  }

  @Test func everyProgramHasAnExample() {
    #expect(Set(Self.outputs.map(\.0)) == Set(HostProgram.all.map(\.name)))
  }

  @Test(arguments: ["", "Usage: wg <cmd> [<args>]", "version 7", "no version\n1.2", "v99999999999999999999.1"])
  func otherTextHasNoVersion(output: String) {
    #expect(ProgramVersion(output: output) == nil)
  }

  /// Ubuntu has replaced GNU coreutils with a project whose version numbers are lower.
  @Test func anotherImplementationIsNotJudged() throws {
    let program = try #require(HostProgram.named("sync"))
    #expect(program.version(inOutput: "sync (uutils coreutils) 0.2.2\n") == nil)
  }

  /// Runs a shell script in place of a program's version command.
  private func query(_ script: String, timeout: Duration = .seconds(60)) throws -> String {
    let path = "/tmp/aether-version-\(UInt64.random(in: 0...UInt64.max))"
    try Files.replace(path, with: Array(script.utf8), mode: 0o600, durable: false)
    defer { unlink(path) }
    var program = HostProgram.wg
    program.versionArgument = path
    do { return try program.queryVersion(at: "/bin/sh", timeout: timeout)?.description ?? "unknown" } catch {
      return error.description.replacing("`/bin/sh \(path)` ", with: "")
    }
  }

  @Test(arguments: [
    ("echo wg v1.2", "1.2"),
    ("echo wg v1.2 >&2; exit 1", "1.2"),
    ("echo wg v1.2; head -c 200000 /dev/zero", "1.2"),
    ("echo wg", "unknown"),
    ("exit 3", "exited with status 3"),
    ("echo 'wg: libx.so.1.2 is missing' >&2; exit 127", "exited with status 127: wg: libx.so.1.2 is missing"),
    ("echo 'wg: version GLIBC_2.38 not found'; exit 1", "exited with status 1: wg: version GLIBC_2.38 not found"),
    ("kill -KILL $$", "was killed by signal 9"),
  ])
  func aFailureWithoutAVersionIsReported(script: String, expected: String) throws {
    #expect(try query(script) == expected)
  }

  @Test func aProgramThatHangsIsGivenUp() throws {
    #expect(try query("sleep 600", timeout: .seconds(1)) == "did not finish within 1 s")
  }

  @Test func aMissingProgramHasNoVersion() {
    #expect(throws: HostProgram.Failure.self) { try HostProgram.nft.queryVersion(at: "/missing") }
    #expect(HostProgram.nft.version(at: "/missing") == nil)
  }
}
