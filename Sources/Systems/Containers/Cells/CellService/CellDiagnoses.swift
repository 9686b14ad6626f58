import Dialer
import Gateway
import Glibc
import HostPrograms
import Linux
import Node
import System

/// The checks of `aether doctor` for what cells need from the host.
struct CellDiagnoses {
  let network: NetworkOptions
  let pools: [IPNetwork]
  private let distribution = Distribution.current

  init(_ network: NetworkOptions) {
    self.network = network
    pools = [network.pool, network.pool6]
  }

  var all: [Diagnosis] { [kernel, userNamespaces, cgroups] + packetFilter + addresses + [appArmor] + supervisor }

  private func sysctl(_ name: String) -> String? { try? Files.text("/proc/sys/\(name)") }

  private var kernel: Diagnosis {
    let release = sysctl("kernel/osrelease") ?? ""
    let numbers = release.split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
    let fix = distribution.kernelUpgrade
    if numbers.lexicographicallyPrecedes([5, 19]) {
      return Diagnosis("kernel", "Linux \(release); container images need 5.19 or newer", .failed(fix: fix))
    }
    let features = NodeFeatures.probe()
    if let reason = ["overlay", "seccomp"].compactMap({ features[$0]?.reason }).first {
      return Diagnosis("kernel", "Linux \(release): \(reason)", .failed(fix: fix))
    }
    return Diagnosis("kernel", "Linux \(release)")
  }

  private var supervisor: [Diagnosis] {
    guard let reason = NodeFeatures.probe()["supervisor"]?.reason else { return [] }
    return [
      Diagnosis("programs", reason, .failed(fix: "apt-get install --reinstall aether  # or: install.sh, make helper"))
    ]
  }

  private var userNamespaces: Diagnosis {
    func fix(_ setting: String) -> String { "echo \(setting) >>/etc/sysctl.d/60-aether.conf && sysctl --system" }
    guard let count = sysctl("user/max_user_namespaces") else {
      return Diagnosis("namespaces", "the kernel has no user namespaces", .failed(fix: distribution.kernelUpgrade))
    }
    if count == "0" {
      return Diagnosis("namespaces", "user namespaces are off", .failed(fix: fix("user.max_user_namespaces=65536")))
    }
    if sysctl("kernel/unprivileged_userns_clone") == "0" {
      return Diagnosis(
        "namespaces", "only root may create user namespaces, so a daemon without root cannot run cells",
        .warning(fix: fix("kernel.unprivileged_userns_clone=1")))
    }
    return Diagnosis("namespaces", "user namespaces are on")
  }

  private var cgroups: Diagnosis {
    let enableUnifiedHierarchy = distribution.boot(with: "systemd.unified_cgroup_hierarchy=1")
    guard let hierarchy = try? CgroupHierarchy.detect() else {
      return Diagnosis("cgroups", "cgroup v2 is not mounted", .failed(fix: enableUnifiedHierarchy))
    }
    if geteuid() == 0, access(hierarchy.unified, W_OK) != 0 {
      return Diagnosis(
        "cgroups", "\(hierarchy.unified) is read-only, as in a container",
        .failed(fix: "mount -o remount,bind,rw \(hierarchy.unified)"))
    }
    let missing = ["cpu", "memory", "pids"].filter { !hierarchy.offers($0) }
    guard missing.isEmpty else {
      let fix = distribution.boot(with: missing.map { "cgroup_enable=\($0)" }.joined(separator: " "))
      return Diagnosis(
        "cgroups", "controllers that limits need are off: \(missing.joined(separator: ", "))", .failed(fix: fix))
    }
    guard hierarchy.isHybrid else { return Diagnosis("cgroups", "v2") }
    return Diagnosis(
      "cgroups", "v1 beside v2: limits such as memoryHigh are not available", .warning(fix: enableUnifiedHierarchy))
  }

  private var addresses: [Diagnosis] {
    pools.compactMap { pool in
      guard let route = pool.overlappingRoute else { return nil }
      let field = pool.isIPv6 ? "network.pool6" : "network.pool"
      return Diagnosis(
        "addresses", "the address pool of cells, \(pool), overlaps the route to \(route)",
        .failed(fix: "editor /etc/aether/aetherd.yaml  # set \(field) to a range that is free"))
    }
  }

  /// The checks that run nft. If the program itself does not work, only that is reported.
  private var packetFilter: [Diagnosis] {
    guard let path = PacketFilter.program else {
      let fix = distribution.install(["nftables"])
      return [Diagnosis("firewall", "the program nft is missing, so cells have no network", .failed(fix: fix))]
    }
    let version: ProgramVersion?
    do { version = try HostProgram.nft.queryVersion(at: path) } catch {
      let fix = HostProgram.nft.repairCommand(on: distribution)
      return [Diagnosis("firewall", "its rules cannot be read: \(error)", .failed(fix: fix))]
    }
    return firewall + rules(nftVersion: version)
  }

  /// Returns the command that fixes what nft has reported when it could not list the rules.
  private func fix(forListingError message: String) -> String {
    if message.contains("Operation not permitted") {
      return "aether doctor  # with the capability CAP_NET_ADMIN, which a container may lack"
    }
    // A kernel without nftables refuses either the netlink socket or the first request on it.
    let kernelPhrases = ["Protocol not supported", "Operation not supported", "cache initialization failed"]
    let lacksModule = kernelPhrases.contains { message.contains($0) }
    return lacksModule ? "modprobe nf_tables" : HostProgram.nft.repairCommand(on: distribution)
  }

  private var firewall: [Diagnosis] {
    var rules: String
    do { rules = try PacketFilter.everything() } catch {
      guard geteuid() == 0 else {
        return [Diagnosis("firewall", "only root can read its rules", .warning(fix: "aether doctor"))]
      }
      let reason = error.call == "nft" ? error.subject : error.description
      return [Diagnosis("firewall", "its rules cannot be read: \(reason)", .failed(fix: fix(forListingError: reason)))]
    }
    var found: [Diagnosis] = []
    do { rules += try ForeignFilter.legacyRules() } catch {
      let message = "there are rules of iptables-legacy that cannot be read: \(error)"
      found = [Diagnosis("firewall", message, .warning(fix: distribution.install(["iptables"])))]
    }
    found += ForeignFilter.blocks(rules, pools: pools).map {
      let message = "\($0.firewall.rawValue) blocks the traffic of cells (table \($0.table), chain \($0.chain))"
      return Diagnosis("firewall", message, .failed(fix: $0.command))
    }
    if found.isEmpty { found = [Diagnosis("firewall", "nothing blocks the traffic of cells")] }
    return found + ForeignFilter.blocks(rules, hook: "input", pools: pools).prefix(1).map(incoming)
  }

  /// Checks that nft and the kernel accept the daemon's own rules. A missing permission is reported by
  /// ``firewall``.
  private func rules(nftVersion: ProgramVersion?) -> [Diagnosis] {
    guard geteuid() == 0 else { return [] }
    let upgradeOfProgram = HostProgram.nft.upgradeCommand(on: distribution)
    let refusal: RuleTrial.Refusal?
    do { refusal = try RuleTrial(network).firstRefusal() } catch {
      return [Diagnosis("rules", "they cannot be tried: \(error)", .failed(fix: upgradeOfProgram))]
    }
    guard let refusal else { return [Diagnosis("rules", "nft and the kernel accept all rules for cells")] }
    let program = nftVersion.map { "nft \($0)" } ?? "nft"
    let message = "\(refusal.isFromKernel ? "the kernel" : program) refuses the rules for \(refusal.feature)"
    let fix = refusal.isFromKernel ? distribution.kernelUpgrade : upgradeOfProgram
    return [Diagnosis("rules", "\(message): \(refusal.reason)", .failed(fix: fix))]
  }

  /// Explains how to open a published port. Filtering incoming connections is a firewall's job, so this is not a
  /// warning.
  private func incoming(_ block: ForeignFilter.Block) -> Diagnosis {
    let command =
      switch block.firewall {
      case .ufw: "ufw allow PORT/tcp"
      case .firewalld: "firewall-cmd --permanent --add-port=PORT/tcp && firewall-cmd --reload"
      case .docker, .iptables: "\(block.iptables) -I INPUT -p tcp --dport PORT -j ACCEPT"
      case .nftables: "nft insert rule \(block.table) \(block.chain) tcp dport PORT accept"
      }
    return Diagnosis("firewall", "incoming connections are filtered; open a published port with: \(command)")
  }

  private var appArmor: Diagnosis {
    guard (try? Files.text("/sys/module/apparmor/parameters/enabled")) == "Y" else {
      return Diagnosis("apparmor", "off")
    }
    guard NodeFeatures.isRestrictedByAppArmor else { return Diagnosis("apparmor", "on, and does not restrict aetherd") }
    // The supervisors of cells inherit the profile.
    let profile = "abi <abi/4.0>, profile aetherd \"\(Files.runningExecutable() ?? "")\" flags=(unconfined) { userns, }"
    let file = "/etc/apparmor.d/aetherd"
    return Diagnosis(
      "apparmor", "it restricts user namespaces, so a daemon without root cannot run cells",
      .warning(fix: "echo '\(profile)' >\(file) && apparmor_parser --replace \(file)"))
  }
}
