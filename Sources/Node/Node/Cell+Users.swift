import System
import CLinux
import Glibc
import Linux

/// Users of a cell and their ids on the node.
///
/// The supervisors of a root daemon stay outside of the cell's user namespace, which only the processes enter. Without
/// root the supervisor itself has to live in the namespace, where the daemon's user is the only one.
extension Cell {
  var hasUsers: Bool { configuration.namespaces.contains(.user) }
  var isTwoStage: Bool { hasUsers && !context.isRoot }

  var userMap: [IDMapping] {
    configuration.userMap.isEmpty ? [IDMapping(inside: 0, outside: geteuid(), count: 1)] : configuration.userMap
  }

  var groupMap: [IDMapping] {
    configuration.groupMap.isEmpty ? [IDMapping(inside: 0, outside: getegid(), count: 1)] : configuration.groupMap
  }

  /// Lets the supervisor start processes in a control group. A supervisor of an earlier version lives in the cell's
  /// user namespace and owns no control groups.
  func allowStart(in group: Cgroup?) throws(SystemError) {
    guard context.isRoot, supervisorUser != 0, let group else { return }
    try group.allowStart(user: supervisorUser, group: supervisorUser)
  }

  /// What an error says about an id that is not in the map.
  static func expectation(of map: [IDMapping]) -> String {
    let more =
      map.dropFirst().first?.outside == UserRanges.Share.large.first
      ? "" : "new cells of the owner in the daemon's setting images.allUsersFor get more ids, and "
    return "expected \(map.insideText); \(more)a cell with namespaces.user: false accepts every id of the node"
  }

  /// Rejects owners of a tmpfs that do not exist in the cell.
  func checkOwnersOfMounts() throws(NodeError) {
    guard hasUsers else { return }
    for case .memory(_, _, let access) in configuration.mounts {
      for (field, id, map) in [("user", access.user, userMap), ("group", access.group, groupMap)]
      where map.outside(id) == nil {
        throw .invalid(field: "mounts.\(field)", message: Cell.expectation(of: map))
      }
    }
  }

  /// Rejects users that do not exist in the cell, and capabilities that would have no effect.
  func checkUser(_ process: ProcessConfiguration) throws(NodeError) {
    guard hasUsers, context.isRoot, supervisorUser == 0 else { return }
    // Without an explicit group the supervisor looks up the user's primary group.
    let user = process.userName == nil ? process.user : 0
    let ids =
      [("user", user, userMap), ("group", process.group ?? 0, groupMap)]
      + process.supplementaryGroups.map { ("supplementaryGroups", $0, groupMap) }
    for (field, id, map) in ids where map.outside(id) == nil {
      throw .invalid(field: field, message: Cell.expectation(of: map))
    }
    let network = process.capabilities.intersection([.netBindService, .netAdmin, .netRaw])
    if !network.isEmpty, !process.areCapabilitiesForRoot, !configuration.namespaces.contains(.network) {
      throw .invalid(
        field: "capabilities",
        message: "\(network.memberNames.joined(separator: ", ")) in the node's own network needs a cell with "
          + "namespaces.user: false")
    }
  }
}
