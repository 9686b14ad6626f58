import ContainersSchema
import Control
import Images
import JSON
import Model
import Node
import NodeAPI

/// An isolated environment on a node, shared by its processes.
enum CellKind {
  static let definition = {
    var definition = embedded
    definition.nests = true
    definition.hasOwnFiles = { hasOwnFiles(Typed(expecting: $0)) }
    definition.writtenHostPaths = { writtenHostPaths(Typed(expecting: $0)) }
    definition.readHostPaths = { readHostPaths(Typed(expecting: $0)) }
    definition.site = .node { cell in
      var needs = NodeNeeds(cellOrMachine: cell)
      if writesToRootDirectory(Typed(expecting: cell)) { needs.writesToHost = true }
      return needs
    }
    definition.peers = PodCell.containerRule
    definition.quotaFields = [(.memory, "limits.memory"), (.cpu, "limits.cpu")]
    definition.amounts = { json in
      let spec = V1.Cell.Spec(json)
      var amounts = QuotaAmounts()
      if spec.stopped == true { return amounts }
      amounts[.memory] = QuotaAmounts.bounded(spec.limits.memory)
      amounts[.cpu] = QuotaAmounts.bounded(spec.limits.cpu)
      return amounts
    }
    return definition
  }()

  private static let embedded = KindDefinition.embedded(
    V1.Cell.kind, plural: "cells", singular: "cell", shortNames: ["c"],
    summary: "An isolated environment on a node: namespaces, a root file system and limits that its processes share.",
    schema: V1.Cell.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("PROCESSES", "status.processes.summary"),
      PrinterColumn("CPU", "status.usage.cpu", .cpu),
      PrinterColumn("MEMORY", "status.usage.memory", .bytes),
      PrinterColumn("RESTARTS", "status.restarts", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: { (cell, previous) throws(APIError) in
      try validate(Typed(expecting: cell), previous.map(Typed.init(expecting:)))
    },
    rights: { rights(Typed(expecting: $0)) },
    consequence: { consequence(Typed(expecting: $0), Typed(expecting: $1)) })

  /// Returns whether the cell has a writable layer over an image that outlasts its processes.
  @Sendable static func hasOwnFiles(_ cell: Typed<V1.Cell>) -> Bool {
    let spec = cell.spec
    return spec.root.image != nil && spec.root.mode != .readOnly && spec.autoRemove != true
  }

  /// Returns whether the cell's root is a writable directory of the node.
  static func writesToRootDirectory(_ cell: Typed<V1.Cell>) -> Bool {
    cell.spec.root.image == nil && cell.spec.root.mode == .readWrite
  }

  /// Returns the paths of the node that the cell can write to: its mounts, and its root.
  static func writtenHostPaths(_ cell: Typed<V1.Cell>) -> [String] {
    let root = writesToRootDirectory(cell) ? [cell.spec.root.path ?? "/"] : []
    return root + cell.untyped.writableMountSources
  }

  /// Returns the paths of the node that the cell mounts read-only.
  static func readHostPaths(_ cell: Typed<V1.Cell>) -> [String] {
    cell.spec.only(.mounts).mounts.filter { $0.mode != .readWrite }.compactMap(\.source)
  }

  static let lossOfFiles = "; its writable layer moves to the trash"

  /// Returns a warning if a change recreates the cell, and `nil` otherwise. No field is immutable: limits, ports and
  /// `paused` change in place, everything else by recreating the cell, which its status announces.
  @Sendable static func consequence(_ resource: Typed<V1.Cell>, _ previous: Typed<V1.Cell>) -> String? {
    guard let new = try? CellSpec(resource.untyped.spec), let old = try? CellSpec(previous.untyped.spec),
      new.fingerprint != old.fingerprint
    else { return nil }
    return "the cell is recreated: its processes restart and lose what they keep in memory"
      + (hasOwnFiles(previous) ? lossOfFiles : "")
  }

  /// Refuses the settings that a cell with `isolation: machine` cannot have.
  private static func checkMachine(_ spec: CellSpec) throws(APIError) {
    var fields = spec.namespaces.shared.map { "namespaces.\($0)" }
    if spec.container?.isPrivileged == true { fields = ["privileged"] }
    if spec.hasDaemon { fields.append("daemon") }
    if spec.root == .path("/"), spec.rootMode != .readOnly { fields.append("root.mode") }
    if let field = fields.first {
      throw .invalid(
        "spec.\(field)", "shares something of the node that a machine cannot share",
        accepted: "its default, or isolation: namespaces")
    }
    for (index, directory) in spec.emptyDirs.enumerated() {
      guard case .disk(.some) = directory.medium else { continue }
      throw .invalid(
        "spec.emptyDirs[\(index)].size", "cannot be enforced on the disk of a machine",
        accepted: "no size, medium: memory, or a volume with a size")
    }
  }

  @Sendable static func validate(_ resource: Typed<V1.Cell>, _ previous: Typed<V1.Cell>?) throws(APIError) {
    let spec = try CellSpec(resource.untyped.spec)
    let declared = resource.spec
    try spec.limits.check(path: "spec.limits")
    let root = declared.root
    if root.image != nil, root.path != nil {
      throw .invalid(
        "spec.root.image", "cannot be combined with {}", otherFields: ["spec.root.path"], accepted: "one of them")
    }
    if root.pull != nil, root.image == nil {
      throw .invalid("spec.root.pull", "needs {}", otherFields: ["spec.root.image"])
    }
    if root.image != nil, !spec.namespaces.mount {
      throw .invalid("spec.root.image", "needs {}", otherFields: ["spec.namespaces.mount"])
    }
    if case .image(let name, _) = spec.root {
      if !name.trimmingPrefix("sha256:").allSatisfy(\.isHexDigit) {
        do { _ = try ImageReference(name) } catch {
          throw .invalid("spec.root.image", "cannot be used: \(error.message)")
        }
      }
      if spec.rootMode == .readWrite {
        throw .invalid("spec.root.mode", "is readWrite, but images do not change", accepted: "overlay, readOnly")
      }
    }
    if spec.hasDaemon,
      spec.root != .path("/") || spec.rootMode != .readOnly || !spec.namespaces.mount || !spec.namespaces.user
    {
      throw .invalid(
        "spec.daemon", "needs the default {}, {} and {}",
        otherFields: ["spec.root", "spec.namespaces.mount", "spec.namespaces.user"])
    }
    try PodCell.check(resource, spec)
    try ContainerSettings.check(declared)
    if spec.isInMachine { try checkMachine(spec) }
    try PublishedPort.check(declared.ports)
    try MountPropagation.check(declared.mounts, isInMachine: spec.isInMachine)
    try spec.checkNetwork(declared)
    for (index, port) in declared.ports.map(PublishedPort.init(spec:)).enumerated() {
      let field = "spec.ports[\(index)].clientAddress"
      if port.clientAddress == .proxyProtocol, port.transport == .udp {
        throw .invalid(field, "is proxyProtocol, which needs TCP", accepted: "keep, hidden")
      }
    }
    if spec.isReplica, ResourceName.parent(resource.metadata.name) == nil {
      throw .invalid("spec.replica", "needs a name with two parts", accepted: "names such as web/a and web/b")
    }
    if !spec.publishedPorts.isEmpty, !spec.namespaces.network {
      throw .invalid(
        "spec.ports", "cannot be published without {}", otherFields: ["spec.namespaces.network"],
        accepted: "no ports: servers in this cell listen directly on the node")
    }
    if let bytes = spec.limits.memory, bytes < 1 << 20, previous?.spec.limits != declared.limits {
      throw .invalid(
        "spec.limits.memory", "is \(Quantity.text(bytes: bytes)), too little for any program to start",
        accepted: "1Mi or more, such as 128Mi")
    }
    if spec.limits.swap != nil, spec.limits.memory == nil {
      throw .invalid("spec.limits.swap", "needs {}", otherFields: ["spec.limits.memory"])
    }
    if spec.network != nil, !spec.namespaces.network {
      throw .invalid(
        "spec.network", "needs {}", otherFields: ["spec.namespaces.network"],
        accepted: "no network: this cell uses the network of the node")
    }
    try spec.kernel.check(spec)
    for field in [V1.Cell.Spec.Field.hostname, .domainname] where declared.has(field) && !spec.namespaces.uts {
      throw .invalid("spec.\(field)", "needs {}", otherFields: ["spec.namespaces.uts"])
    }
    if !spec.mounts.isEmpty, !spec.namespaces.mount {
      throw .invalid("spec.mounts", "needs {}", otherFields: ["spec.namespaces.mount"])
    }
    if spec.hasIdentity, !spec.namespaces.mount {
      throw .invalid("spec.identity", "needs {}", otherFields: ["spec.namespaces.mount"])
    }
    try VolumeMount.check(declared.mounts, path: "spec.mounts")
    try ValueMount.check(declared.mounts)
    for (index, mount) in declared.mounts.enumerated() where mount.has(.tmpfs) {
      guard let text = mount.permissions, UInt32(text, radix: 8) == nil else { continue }
      throw .invalid("spec.mounts[\(index)].permissions", "is \"\(text)\"", accepted: "\"000\" to \"7777\", in octal")
    }
    var targets: [String: Int] = [:]
    for (index, mount) in spec.mounts.enumerated() {
      if let first = targets.updateValue(index, forKey: mount.target) {
        throw .invalid(
          "spec.mounts[\(index)].target", "is also the target of {}", otherFields: ["spec.mounts[\(first)]"])
      }
    }
  }
}
