import Node
import NodeAPI
import Control
import Images
import JSON
import Model

/// An isolated environment on a node, shared by its processes.
enum CellKind {
  static let definition = {
    var definition = embedded
    definition.nests = true
    definition.hasOwnFiles = hasOwnFiles
    definition.site = .node(NodeNeeds.init(cellOrMachine:))
    definition.peers = PodCell.containerRule
    definition.quotaFields = [(.memory, "limits.memory"), (.cpu, "limits.cpu")]
    definition.amounts = { spec in
      var amounts = QuotaAmounts()
      if spec["stopped"] == true { return amounts }
      amounts[.memory] = QuotaAmounts.bounded(spec["limits"]?.quantity("memory", .bytes))
      amounts[.cpu] = QuotaAmounts.bounded(spec["limits"]?.quantity("cpu", .cpu))
      return amounts
    }
    return definition
  }()

  private static let embedded = KindDefinition.embedded(
    "Cell", plural: "cells", singular: "cell", shortNames: ["c"],
    summary: "An isolated environment on a node: namespaces, a root file system and limits that its processes share.",
    schema: PackageResources.cell_json,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("CPU", "status.usage.cpu", .cpu),
      PrinterColumn("MEMORY", "status.usage.memory", .bytes),
      PrinterColumn("RESTARTS", "status.restarts", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("PROCESSES", "status.processes.running", .integer, isWide: true),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: validate, rights: rights, consequence: consequence)

  @Sendable static func hasOwnFiles(_ cell: Resource) -> Bool {
    cell.spec["root"]?["image"] != nil && cell.spec["root"]?["mode"] != "readOnly" && cell.spec["autoRemove"] != true
  }

  static let lossOfFiles = "; what it has written over its image moves to the trash"

  /// No field is immutable: limits, ports and `paused` change in place, everything else by recreating the cell, which
  /// its status announces.
  @Sendable static func consequence(_ resource: Resource, _ previous: Resource) -> String? {
    guard let new = try? CellSpec(resource.spec), let old = try? CellSpec(previous.spec),
      new.fingerprint != old.fingerprint
    else { return nil }
    return "the cell is recreated: its processes restart and lose what they keep in memory"
      + (hasOwnFiles(previous) ? lossOfFiles : "")
  }

  private static func checkMachine(_ spec: CellSpec, _ json: JSON) throws(APIError) {
    var fields = (json["namespaces"]?.objectValue?.members ?? []).filter { $0.value == false }.map {
      "namespaces.\($0.name)"
    }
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

  @Sendable static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    let spec = try CellSpec(resource.spec)
    try spec.limits.check(resource.spec["limits"], path: "spec.limits")
    let root = resource.spec["root"]
    if root?["image"] != nil, root?["path"] != nil {
      throw .invalid("spec.root.image", "cannot be combined with spec.root.path", accepted: "one of them")
    }
    if root?["pull"] != nil, root?["image"] == nil { throw .invalid("spec.root.pull", "needs spec.root.image") }
    if root?["image"] != nil, !spec.namespaces.mount {
      throw .invalid("spec.root.image", "needs spec.namespaces.mount")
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
      throw .invalid("spec.daemon", "needs the default spec.root, spec.namespaces.mount and spec.namespaces.user")
    }
    try PodCell.check(resource, spec)
    if spec.isInMachine { try checkMachine(spec, resource.spec) }
    try PublishedPort.check(spec.publishedPorts)
    try spec.checkNetwork(resource.spec)
    for (index, port) in spec.publishedPorts.enumerated() {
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
        "spec.ports", "cannot be published without spec.namespaces.network",
        accepted: "no ports: servers in this cell listen directly on the node")
    }
    if let bytes = spec.limits.memoryBytes, bytes < 1 << 20, previous?.spec["limits"] != resource.spec["limits"] {
      throw .invalid(
        "spec.limits.memory", "is \(bytes) bytes, too little for any program to start",
        accepted: "1Mi or more, such as 128Mi")
    }
    if spec.limits.swapBytes != nil, spec.limits.memoryBytes == nil {
      throw .invalid("spec.limits.swap", "needs spec.limits.memory")
    }
    if spec.network != nil, !spec.namespaces.network {
      throw .invalid(
        "spec.network", "needs spec.namespaces.network", accepted: "no network: this cell uses the network of the node")
    }
    try spec.kernel.check(spec)
    for field in ["hostname", "domainname"] where resource.spec[field] != nil && !spec.namespaces.uts {
      throw .invalid("spec.\(field)", "needs spec.namespaces.uts")
    }
    if !spec.mounts.isEmpty, !spec.namespaces.mount {
      throw .invalid("spec.mounts", "needs spec.namespaces.mount")
    }
    try VolumeMount.check(resource.spec["mounts"], path: "spec.mounts")
    try SecretFiles.Access.check(mounts: resource.spec["mounts"])
    var targets: [String: Int] = [:]
    for (index, mount) in spec.mounts.enumerated() {
      if let first = targets.updateValue(index, forKey: mount.target) {
        throw .invalid("spec.mounts[\(index)].target", "is also the target of spec.mounts[\(first)]")
      }
    }
  }
}
