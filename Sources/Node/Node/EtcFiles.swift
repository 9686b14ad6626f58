import Dialer
import System
import CLinux
import Glibc

/// Files in /etc that each cell has of its own, whatever its root contains.
///
/// They lie in the cell's run directory and are mounted over those of the root, so that rewriting one with `write`
/// changes it in a running cell. With a root in overlay mode the cell gets copies, which it may change.
struct EtcFiles: Equatable {
  /// Contents by file name in /etc.
  var texts: [String: String] = [:]

  /// - Parameter hosts: the node's /etc/hosts, which a cell gets if it shares the node's network.
  /// - Parameter address: what its host name stands for, if not loopback.
  init(
    _ cell: CellConfiguration, nodeName: @autoclosure () -> String, hosts: @autoclosure () -> String,
    address: IPNetwork? = nil
  ) {
    let name = cell.namespaces.contains(.uts) ? cell.effectiveHostname : nodeName()
    guard cell.namespaces.contains(.mount), cell.namespaces.contains(.uts) || cell.namespaces.contains(.network) else {
      return
    }
    if cell.root == .empty || (cell.root.isShared && cell.network == nil) { return }
    texts["hostname"] = name + "\n"
    var lines =
      cell.namespaces.contains(.network) ? "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n" : hosts()
    if !lines.isEmpty, !lines.hasSuffix("\n") { lines += "\n" }
    // The first is what `hostname -f` prints. Both are free text, but hosts(5) separates names by white space.
    let names = [cell.domainname.map { "\(name).\($0)" }, name].compactMap { $0 }.filter { name in
      name.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7f && $0 != UInt8(ascii: "#") }
    }
    if !names.isEmpty { lines += "\(address?.description ?? "127.0.1.1") \(names.joined(separator: " "))\n" }
    texts["hosts"] = lines
    // Also when the cell has no network yet: it can get one while it runs.
    if cell.namespaces.contains(.network) {
      texts["resolv.conf"] = CellResolver.configuration
    } else if cell.root.isImage {
      texts["resolv.conf"] = (try? Files.text("/etc/resolv.conf")).map { $0 + "\n" }
    }
  }

  /// Creates the files in `directory` and returns the steps that mount or copy them into the cell.
  func write(to directory: String, for root: RootFileSystem) throws(SystemError) -> [MountStep] {
    for (name, text) in texts { try EtcFiles.write(text, to: "\(directory)/\(name)") }
    return texts.keys.sorted().map { name in
      if case .overlay = root.mode {
        return MountStep(AI_MOUNT_COPY, .create, source: "\(directory)/\(name)", target: "/etc/\(name)")
      }
      return MountStep(AI_MOUNT_BIND, [.readOnly, .create], source: "\(directory)/\(name)", target: "/etc/\(name)")
    }
  }

  /// Writes in place: replacing the file would not change the one that is mounted.
  static func write(_ text: String, to path: String) throws(SystemError) {
    let file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644)
    // Independent of the daemon's umask.
    if fchmod(file.raw, 0o644) != 0 { throw SystemError("chmod", path, errno: errno) }
    try file.writeAll(Array(text.utf8))
  }
}

extension CellConfiguration {
  /// The hostname of a cell with a uts namespace.
  var effectiveHostname: String { hostname ?? String(id.prefix(64)) }
}
