import CMachines
import Crypto
import Glibc
import GuestProtocol
import Node
import System

/// Makes a guest the machine that its node says it is. A clone's work stays frozen until all of it is in place.
struct Presence {
  /// A clock that is this close is left alone: the order itself takes time.
  private static let driftMax: Int64 = 100_000_000

  private var last = Wire.Presence()

  mutating func take(_ new: Wire.Presence) throws {
    if abs(new.time - SystemClock.wall) > Self.driftMax {
      var time = timespec(tv_sec: Int(new.time / 1_000_000_000), tv_nsec: Int(new.time % 1_000_000_000))
      if clock_settime(CLOCK_REALTIME, &time) != 0 { throw SystemError("set clock", errno: errno) }
    }
    let status = cmachines_reseed(new.entropy, new.entropy.count)
    if status < 0 { throw SystemError("reseed", errno: -status) }
    // What the guest's root has broken of the rest must not leave its work frozen.
    var isDone = false
    defer { if !isDone { try? Self.setFrozen(new.staysFrozen) } }
    if new.isRestored {
      NetworkAPI.close()
      if GuestDaemon.hasStarted { SecureRandom.reseed() }
      try GuestLink.abortConnections()
    }
    if new.addresses != last.addresses {
      try GuestLink.readdress(from: last.addresses, to: new.addresses, mtu: new.mtu)
    }
    if new.hostname != last.hostname { try name(new.hostname) }
    for cpu in min(last.cpuCount, new.cpuCount)..<max(last.cpuCount, new.cpuCount) where last.cpuCount > 0 {
      try Files.write(cpu < new.cpuCount ? "1" : "0", to: "/sys/devices/system/cpu/cpu\(cpu)/online")
    }
    if !new.identity.isEmpty { try Files.makeDirectory(InGuest.identity, mode: 0o700) }
    for (name, bytes) in new.identity {
      try Files.replace("\(InGuest.identity)/\(name)", with: bytes, mode: 0o600, durable: false)
    }
    (last, isDone) = (new, true)
    try Self.setFrozen(new.staysFrozen)
  }

  private func name(_ name: String) throws {
    if sethostname(name, name.utf8.count) != 0 { throw SystemError("set hostname", errno: errno) }
    try Files.makeDirectory(InGuest.etc, mode: 0o755)
    // Servers that listen on "localhost" must take 127.0.0.1, where ports of the node lead.
    let hosts = "127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback\n127.0.1.1 \(name)"
    for (file, text) in zip(InGuest.etcFiles, [name, hosts, "nameserver 127.0.0.53\noptions attempts:5"]) {
      // In place, since they are mounted in the cell.
      try FileDescriptor.open("\(InGuest.etc)/\(file)", O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644).writeAll(
        "\(text)\n".utf8)
    }
  }

  /// All control groups but the daemon's own: the guest's root may have made further ones.
  static func setFrozen(_ isFrozen: Bool) throws {
    let status = cmachines_set_frozen(isFrozen ? 1 : 0)
    if status < 0 { throw SystemError("freeze", errno: -status) }
  }
}
