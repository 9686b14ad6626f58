import JSON
import Node

/// The device files, mounts, variables and groups that a container needs for its CDI devices.
public struct ContainerEdits: Sendable, Equatable {
  public private(set) var devices: [CellDevice] = []
  public private(set) var mounts: [Mount] = []
  var environment: [String: String] = [:]
  var groups: [UInt32] = []
  var driverFiles = DriverFiles()

  /// Adds the edits to a cell, which must already have the defaults of its image.
  public func apply(to cell: inout CellConfiguration) {
    cell.devices += devices
    // Parent directories are mounted first, or they would hide the mounts below them.
    cell.provided += mounts.sorted { $0.target < $1.target }
    cell.defaults.environment.merge(environment) { $1 }
    cell.defaults.supplementaryGroups += groups
    cell.driverFiles = driverFiles
  }

  /// Adds a `containerEdits` object of a CDI file. It replaces earlier devices and mounts at the same paths.
  mutating func add(_ edits: JSON?) throws(CDIError) {
    for member in edits?.objectValue?.members ?? [] where !member.value.isNull {
      guard ["env", "deviceNodes", "mounts", "hooks", "additionalGids"].contains(member.name) else {
        throw CDIError("\(member.name) is not supported; accepted: env, deviceNodes, mounts, hooks, additionalGids")
      }
      guard let items = member.value.arrayValue else { throw CDIError("\(member.name) is not a list") }
      for item in items {
        switch member.name {
        case "env": try add(variable: item)
        case "deviceNodes": try add(device: item)
        case "mounts": try add(mount: item)
        case "hooks": try driverFiles.add(hook: item)
        default:
          if let group = try Self.number(item, member.name), group != 0, !groups.contains(group) {
            groups.append(group)
          }
        }
      }
    }
  }

  private mutating func add(variable: JSON) throws(CDIError) {
    let parts = (variable.stringValue ?? "").split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, !parts[0].isEmpty else { throw CDIError("env has an item that is not NAME=VALUE") }
    environment[String(parts[0])] = String(parts[1])
  }

  private mutating func add(device node: JSON) throws(CDIError) {
    let target = try Self.path(node["path"].text, "deviceNodes.path")
    let source = node["hostPath"].text.isEmpty ? target : try Self.path(node["hostPath"].text, "deviceNodes.hostPath")
    let access = node["permissions"].text
    guard access.isEmpty || "rw".allSatisfy(access.contains) else {
      throw CDIError("the permissions of \(target) are \(access), but access cannot be limited; accepted: rw, rwm")
    }
    var device = CellDevice(source: source, target: target)
    device.permissions = try Self.number(node["fileMode"], "deviceNodes.fileMode")
    device.user = try Self.number(node["uid"], "deviceNodes.uid")
    device.group = try Self.number(node["gid"], "deviceNodes.gid")
    devices.removeAll { $0.target == target }
    devices.append(device)
  }

  private mutating func add(mount: JSON) throws(CDIError) {
    let target = try Self.path(mount["containerPath"].text, "mounts.containerPath")
    guard ["", "bind", "none"].contains(mount["type"].text) else {
      throw CDIError("the mount at \(target) has the type \(mount["type"].text); accepted: bind")
    }
    let source = try Self.path(mount["hostPath"].text, "mounts.hostPath")
    let options = mount["options"].words
    mounts.removeAll { $0.target == target }
    mounts.append(
      .bind(
        source: source, target: target, readOnly: options.contains("ro"), recursive: options.contains("rbind"),
        keepsOwners: false))
  }

  /// Validates an absolute path, and returns it without doubled or trailing slashes.
  static func path(_ text: String, _ field: String) throws(CDIError) -> String {
    let parts = text.split(separator: "/")
    guard text.hasPrefix("/"), !parts.isEmpty, !parts.contains(".."), !text.utf8.contains(0) else {
      throw CDIError("\(field) is \"\(text.prefix(100))\"; accepted: an absolute path without ..")
    }
    return "/" + parts.joined(separator: "/")
  }

  /// Parses a user ID, group ID or file mode. Returns `nil` if the field is absent or null.
  private static func number(_ json: JSON?, _ field: String) throws(CDIError) -> UInt32? {
    guard let json, !json.isNull else { return nil }
    guard let number = json.integerValue.flatMap({ UInt32(exactly: $0) }), number != .max else {
      throw CDIError("\(field) is not a number from 0 to 4294967294")
    }
    return number
  }
}
