import Glibc
import HTTP
import System

/// Links with readable names to the logs of declared processes, for log shippers: `OWNER_CELL_PROCESS.log`.
extension Cell {
  /// Names of resources contain neither `_` nor `.`, which stands for `/` in the name of a cell.
  private func namedLog(of process: ProcessConfiguration) -> String? {
    guard configuration.role == .declared, process.name.hasPrefix(configuration.name + "/") else { return nil }
    let owner = PercentCoding.encode(configuration.owner, keepingAlphanumericsAnd: "-.@")
    let parts = process.name.split(separator: "/")
    let name = [owner, parts.dropLast().joined(separator: "."), parts.suffix(1).joined()]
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
