import CDI
import ContainersSchema
import Control
import JSON
import Linux
import Model
import Node

/// `sysctls` and `devices` of a cell.
struct KernelAccess: Sendable, Equatable {
  /// The sysctls that need no rights, since they cannot make the kernel use more of the node than it would anyway.
  private static let harmless: Set = [
    "kernel.shm_rmid_forced", "net.core.somaxconn", "net.ipv4.ip_local_port_range", "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.ip_unprivileged_port_start", "net.ipv4.ping_group_range", "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_syncookies",
  ]

  let sysctls: [String: String]
  /// All declared devices, whether by path or by CDI name.
  private let declared: [CellDevice]

  /// The devices that are declared by path.
  var devices: [CellDevice] { declared.filter { !DeviceRegistry.isName($0.source) } }

  init(_ spec: V1.Cell.Spec) {
    sysctls = spec.sysctls.dictionary
    declared = spec.devices.map { CellDevice(source: $0.source, target: $0.target ?? $0.source) }
  }

  var rights: [NodeRight.Request] {
    let settings = sysctls.keys.sorted().filter { !Self.harmless.contains($0) }.map {
      NodeRight.Request("spec.sysctls.\($0)", .capability($0.hasPrefix("net") ? "NET_ADMIN" : "SYS_RESOURCE"))
    }
    let registry = devices.count == declared.count ? nil : DeviceRegistry()
    return settings
      + declared.enumerated().flatMap { index, device in
        Self.rights(to: device.source, registry).map { NodeRight.Request("spec.devices[\(index)].source", $0) }
      }
  }

  /// Returns the rights that a device needs. A CDI name needs those of its devices and mounts; a name that only another
  /// node knows could be any device.
  private static func rights(to source: String, _ registry: DeviceRegistry?) -> [NodeRight] {
    guard DeviceRegistry.isName(source) else { return [.path(source, isModest: false)] }
    guard let edits = try? registry?.edits(for: [source]) else { return [.path("/dev", isModest: false)] }
    var rights = edits.devices.map { NodeRight.path($0.source, isModest: false) }
    for case .bind(let path, _, let readOnly, _, _) in edits.mounts { rights.append(.path(path, isModest: readOnly)) }
    return rights
  }

  /// Adds what the node's CDI files say about the devices with names.
  func addNamedDevices(to cell: inout CellConfiguration) throws(NodeFailure) {
    let names = declared.map(\.source).filter(DeviceRegistry.isName)
    guard !names.isEmpty else { return }
    do throws(CDIError) {
      let edits = try DeviceRegistry().edits(for: names)
      edits.apply(to: &cell)
      // The node's administrator has chosen these paths.
      cell.pathLimit?.exempt += edits.devices.map(\.source)
    } catch {
      throw NodeFailure(.node, code: "DeviceUnavailable", message: "spec.devices: \(error.message)")
    }
  }

  func check(_ spec: CellSpec) throws(APIError) {
    for (index, device) in declared.enumerated() {
      let isName = DeviceRegistry.isName(device.source)
      guard isName || device.source.hasPrefix("/") && !device.source.split(separator: "/").contains(".") else {
        throw .invalid(
          "spec.devices[\(index)].source", "is \"\(device.source.prefix(100))\"",
          accepted: "an absolute path without . or .. components, or a CDI name such as nvidia.com/gpu=all")
      }
      if isName, device.target != device.source {
        throw .invalid("spec.devices[\(index)].target", "is not accepted for a CDI name")
      }
      if isName, !spec.namespaces.mount {
        throw .invalid("spec.devices", "needs {}", otherFields: ["spec.namespaces.mount"])
      }
    }
    if spec.isInMachine, !declared.isEmpty {
      throw .invalid("spec.devices", "of the node are not in a machine", accepted: "isolation: namespaces")
    }
    var cell = CellConfiguration(id: "checked")
    cell.sysctls = sysctls
    cell.devices = devices
    let own: [(Bool, Namespaces)] = [
      (spec.namespaces.network, .network), (spec.namespaces.ipc, .ipc), (spec.namespaces.uts, .uts),
      (spec.namespaces.mount, .mount),
    ]
    cell.namespaces = Namespaces(own.filter(\.0).map(\.1))
    do throws(NodeError) { try cell.validate() } catch {
      guard case .invalid(let field, let message) = error else { throw APIError(.invalid, error.description) }
      throw .invalid("spec.\(field)", message)
    }
  }
}
