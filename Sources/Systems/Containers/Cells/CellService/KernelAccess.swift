import ContainersSchema
import JSON
import Linux
import Model
import Node

/// `sysctls` and `devices` of a cell.
struct KernelAccess: Sendable, Equatable {
  /// They cannot make the kernel use more of the node than it would anyway.
  private static let harmless: Set = [
    "kernel.shm_rmid_forced", "net.core.somaxconn", "net.ipv4.ip_local_port_range", "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.ip_unprivileged_port_start", "net.ipv4.ping_group_range", "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_syncookies",
  ]

  let sysctls: [String: String]
  let devices: [CellDevice]

  init(_ spec: V1.Cell.Spec) {
    sysctls = spec.sysctls.dictionary
    devices = spec.devices.map { CellDevice(source: $0.source, target: $0.target ?? $0.source) }
  }

  var rights: [NodeRight.Request] {
    let settings = sysctls.keys.sorted().filter { !Self.harmless.contains($0) }.map {
      NodeRight.Request("spec.sysctls.\($0)", .capability($0.hasPrefix("net") ? "NET_ADMIN" : "SYS_RESOURCE"))
    }
    return settings
      + devices.enumerated().map { .init("spec.devices[\($0)].source", .path($1.source, isModest: false)) }
  }

  func check(_ spec: CellSpec) throws(APIError) {
    if spec.isInMachine, !devices.isEmpty {
      throw .invalid("spec.devices", "of the node are not in a machine", accepted: "isolation: namespaces")
    }
    var cell = CellConfiguration(id: "checked")
    (cell.sysctls, cell.devices) = (sysctls, devices)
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
