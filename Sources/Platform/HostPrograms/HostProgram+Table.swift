import Glibc

/// The oldest usable version of each program. A test compares this table with the one in docs/guides/install.md.
extension HostProgram {
  public static let all = [
    nft,
    HostProgram(
      name: "iptables-legacy-save", package: "iptables", purpose: "checks of other firewalls",
      minimum: ProgramVersion(1, 8), reason: "older versions have no program of this name"),
    wg,
    HostProgram(
      name: "wireguard-go", package: "wireguard-go", purpose: "tunnels on a kernel without WireGuard",
      minimum: ProgramVersion(0, 0, 20_190_908), reason: "older versions refuse to run on Linux"),
    etcd,
    HostProgram(
      name: "qemu-system-x86_64", folders: searchFolders, package: "qemu-system-x86", purpose: "machines",
      minimum: ProgramVersion(7, 2), reason: "the driver is tested with no older version"),
    HostProgram(
      name: "firecracker", folders: searchFolders, package: nil, purpose: "machines with this driver",
      minimum: ProgramVersion(1, 14), broken: [ProgramVersion(1, 16, 0), ProgramVersion(1, 16, 1)],
      reason: "older versions lack free page reporting, and in those two vsock hangs after a pause"),
    HostProgram(
      name: "cloud-hypervisor", folders: searchFolders, package: nil, purpose: "machines with this driver",
      minimum: ProgramVersion(52), reason: "the driver is written for the API of that version"),
    virtiofsd,
    HostProgram(
      name: "mke2fs", package: "e2fsprogs", purpose: "machines and volumes with a size", versionArgument: "-V",
      minimum: ProgramVersion(1, 43), reason: "older versions do not know the feature metadata_csum"),
    HostProgram(
      name: "restic", folders: [localFolder] + systemFolders, package: "restic", purpose: "backups",
      versionArgument: "version", minimum: ProgramVersion(0, 14),
      reason: "older versions cannot open the compressed repositories that newer ones create"),
    HostProgram(
      name: "lego", folders: [localFolder] + systemFolders, package: "lego", purpose: "certificates by DNS",
      needsPackageVersion: true, minimum: ProgramVersion(4, 9), reason: "certificates are tested with no older version"),
    HostProgram(
      name: "git", folders: ["/usr/local/sbin", localFolder] + systemFolders, package: "git",
      purpose: "builds and projects from repositories", minimum: ProgramVersion(2, 31),
      reason: "older versions ignore settings in the environment, including the proxy"),
    HostProgram(
      name: "setpriv", package: "util-linux", purpose: "backups and agents in cells", minimum: ProgramVersion(2, 33),
      reason: "older versions lack --pdeathsig"),
    HostProgram(
      name: "sync", package: "coreutils", purpose: "restores and agents in cells", implementation: "GNU coreutils",
      minimum: ProgramVersion(8, 24), reason: "older versions lack --file-system"),
    HostProgram(
      name: "ssh", folders: searchFolders, package: "openssh-client", purpose: "SSH sessions", versionArgument: "-V",
      implementation: "OpenSSH", minimum: ProgramVersion(6, 5), reason: "older versions lack Ed25519 keys"),
    HostProgram(
      name: "qemu-system-arm", folders: searchFolders, package: "qemu-system-arm", purpose: "emulated boards",
      minimum: ProgramVersion(5, 2), reason: "older versions lack the board mps2-an386"),
  ]

  public static let nft = HostProgram(
    name: "nft", package: "nftables", purpose: "networks of cells", minimum: ProgramVersion(0, 9, 8),
    reason: "the rules are tested with no older version")

  public static let wg = HostProgram(
    name: "wg", package: "wireguard-tools", purpose: "tunnels between nodes",
    minimum: ProgramVersion(1, 0, 20_191_226), reason: "older versions are development snapshots")

  public static let etcd = HostProgram(
    name: "etcd", folders: [localFolder] + systemFolders, package: "etcd-server", purpose: "several control planes",
    minimum: ProgramVersion(3, 4, 23), reason: "joins and recoveries are tested with no older version")

  /// Up to version 7.2, QEMU included a program of this name. That one has QEMU's version, and so counts as newer.
  public static let virtiofsd = HostProgram(
    name: "virtiofsd", folders: ["/usr/libexec", "/usr/lib/qemu"], package: "virtiofsd",
    purpose: "pods and mounts in machines", minimum: ProgramVersion(1, 10),
    reason: "no supported system has an older version")

  /// The absolute folders of `PATH`, and then the usual ones.
  private static var searchFolders: [String] {
    let searchPath = getenv("PATH").map { String(cString: $0) } ?? ""
    return searchPath.split(separator: ":").filter { $0.hasPrefix("/") }.map(String.init) + [localFolder, "/usr/bin"]
  }
}
