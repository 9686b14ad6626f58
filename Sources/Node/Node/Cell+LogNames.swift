import Glibc
import System

/// Links with readable names to the logs of declared processes, for log shippers: `OWNER_CELL_PROCESS.log`.
extension Cell {
  /// Names of resources contain neither `_` nor `.`, which stands for `/` in the name of a cell.
  private func namedLog(of process: ProcessConfiguration) -> String? {
    guard configuration.role == .declared, process.name.hasPrefix(configuration.name + "/") else { return nil }
    let owner = configuration.owner.utf8.map { byte in
      isalnum(Int32(byte)) != 0 && byte < 0x80 || "-.@".utf8.contains(byte)
        ? String(UnicodeScalar(byte)) : "%" + String(0x100 + Int(byte), radix: 16, uppercase: true).dropFirst()
    }
    let parts = process.name.split(separator: "/")
    let name = [owner.joined(), parts.dropLast().joined(separator: "."), parts.suffix(1).joined()]
    return "\(context.directories.namedLogs)/\(name.joined(separator: "_")).log"
  }

  func linkLog(of process: ProcessConfiguration) {
    guard let path = namedLog(of: process) else { return }
    let target = "../cells/\(id)/logs/\(process.id).log"
    guard symlink(target, path) != 0, errno == EEXIST else { return }
    unlink(path)
    symlink(target, path)
  }

  func unlinkLog(of process: ProcessConfiguration) { if let path = namedLog(of: process) { unlink(path) } }
}
