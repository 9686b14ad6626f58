import System
import CLinux
import Glibc

/// Runs `nft`, which configures packet filtering and address translation (nftables). A run takes 1 to 2 ms.
public enum PacketFilter {
  /// The path of the program; nil if the package `nftables` is missing.
  public static let program: String? = ["/usr/sbin/nft", "/sbin/nft", "/usr/bin/nft"].first { access($0, X_OK) == 0 }
  /// Callers hold the lock of the node's networks, so a run that hangs must end. A killed run commits all or nothing.
  private static let timeoutMilliseconds: Int32 = 120_000

  /// Executes commands atomically.
  ///
  /// - Parameter namespace: descriptor of a network namespace; `nil`: the daemon's own.
  public static func apply(_ commands: String, namespace: Int32? = nil) throws(SystemError) {
    let (status, output) = try run(["-f", "-"], input: commands, namespace)
    if status != 0 { throw SystemError("nft", String(output.prefix(500)), errno: EINVAL) }
  }

  /// Has nft and the kernel process commands as ``apply(_:namespace:)`` does, but without committing them.
  ///
  /// - Returns: the error that nft prints, or `nil` if both accept the commands.
  public static func refusal(of commands: String) throws(SystemError) -> String? {
    let (status, output) = try run(["--check", "-f", "-"], input: commands, nil)
    return status == 0 ? nil : output
  }

  /// A table as JSON, with its elements and their timeouts; nil if it does not exist.
  public static func table(_ name: String) throws(SystemError) -> String? {
    // nft would load the kernel's modules only to find nothing, which takes long in an emulated machine.
    let sockets = (try? Files.read("/proc/thread-self/net/netlink")) ?? []
    if lacksNetfilter(sockets: String(decoding: sockets, as: UTF8.self)) { return nil }
    let (status, output) = try run(["-j", "list", "table", "inet", name], input: "", nil)
    return status == 0 ? output : nil
  }

  /// Whether the kernel answers netlink for routes (0), but not for netfilter (12).
  ///
  /// - Parameter sockets: as in `/proc/net/netlink`.
  static func lacksNetfilter(sockets: String) -> Bool {
    let protocols = sockets.split(separator: "\n").compactMap { $0.split(separator: " ").dropFirst().first }
    return protocols.contains("0") && !protocols.contains("12")
  }

  /// All tables of this machine as text, without the elements of sets.
  ///
  /// - Throws: If nft reports a failure, the error's call is `nft`, and its subject is the first line of the message.
  public static func everything() throws(SystemError) -> String {
    let (status, output) = try run(["-s", "-t", "list", "ruleset"], input: "", nil)
    guard status == 0 else {
      let message = output.prefix(500).split(separator: "\n").first ?? "nft exited with status \(status)"
      throw SystemError("nft", String(message), errno: geteuid() == 0 ? EIO : EPERM)
    }
    return output
  }

  private static func run(
    _ arguments: [String], input: String, _ namespace: Int32?
  ) throws(SystemError) -> (Int32, String) {
    guard let program else { throw SystemError("nft", "the package nftables is missing", errno: ENOENT) }
    let text = Array(input.utf8)
    let source = FileDescriptor(owning: try check(clinux_sealed_memory("nft", text, text.count), "memory file"))
    let words = ([program] + arguments).map { strdup($0) } + [nil]
    defer { for word in words { free(word) } }
    var output: Int32 = -1
    let result = clinux_run_within(namespace ?? -1, program, words, source.raw, &output, timeoutMilliseconds)
    guard result != -ETIMEDOUT else {
      throw SystemError("nft", "it was killed after \(timeoutMilliseconds / 1000) seconds", errno: ETIMEDOUT)
    }
    let status = try check(result, "start", program)
    let target = FileDescriptor(owning: output)
    return (status, String(decoding: try target.readAll(limit: 64 << 20), as: UTF8.self))
  }
}

/// Notifies of changes to nftables tables, chains and rules; changes of set elements are not reported.
public struct PacketFilterChanges: ~Copyable, Sendable {
  /// Readable when there are notifications. Non-blocking.
  public let descriptor: FileDescriptor

  public init() throws(SystemError) {
    // 12: NETLINK_NETFILTER.
    let raw = clinux_socket_in(-1, AF_NETLINK, Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue), 12)
    let opened = FileDescriptor(owning: try check(raw, "netlink"))
    // struct sockaddr_nl: family, port, and the bit of the group NFNLGRP_NFTABLES (7). An unbound socket receives
    // nothing.
    let address: [UInt32] = [UInt32(AF_NETLINK), 0, 1 << 6]
    let isBound = address.withUnsafeBytes { bytes in
      bytes.withMemoryRebound(to: sockaddr.self) { bind(opened.raw, $0.baseAddress, socklen_t(bytes.count)) == 0 }
    }
    if !isBound { throw SystemError("netlink", errno: errno) }
    descriptor = opened
  }

  /// Reads all pending notifications.
  public func read() -> Bool {
    var isChanged = false
    while true {
      var count = 0
      let buffer = [UInt8](unsafeUninitializedCapacity: 65_536) { buffer, used in
        count = recv(descriptor.raw, buffer.baseAddress, buffer.count, 0)
        used = max(0, count)
      }
      if count <= 0 {
        if count < 0, errno == EINTR { continue }
        // The socket's buffer has overflowed.
        if count < 0, errno == ENOBUFS {
          isChanged = true
          continue
        }
        return isChanged
      }
      var at = 0
      while at + NetlinkMessage.headerBytes <= buffer.count {
        // Subsystem 10 in the high byte; 0 to 8: tables, chains, rules.
        if (0x0a00...0x0a08).contains(buffer.number(UInt16.self, at: at + 4)) { isChanged = true }
        at += max(NetlinkMessage.headerBytes, (Int(buffer.number(UInt32.self, at: at)) + 3) & ~3)
      }
    }
  }
}
