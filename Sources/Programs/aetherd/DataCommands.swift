import AppsSchema
import Arguments
import CellService
import ClusterService
import ContainersSchema
import Control
import DataRecords
import EtcdStore
import Gateway
import Model
import Store
import System

/// The `aetherd data` commands, which handle orphaned data: data on this node whose resource is not in the store.
enum DataCommands {
  private typealias Orphan = DataRecords.Orphan

  static let command = Command(
    "data", "List, adopt or erase orphaned data that has no resource in the store, such as after a restore",
    subcommands: [list, adopt, erase])

  private static let operands = [Operand("WHICH", "KIND/NAME or a UID from `aetherd data list`", .any)]
  private static let all = Option.flag("all", nil, "All orphaned data")

  private static let list = Command("list", "List data that has no resource in the store") { arguments in
    printOut(try await table(try Configuration(arguments)) ?? "the store knows all data of this node")
    return 0
  }

  private static let adopt = Command(
    "adopt", "Recreate the resource for orphaned data, as it was last declared",
    discussion: "The daemon must be stopped; workloads may keep running. If the store is missing, it is created.",
    options: [all, .value("as", nil, "NAME", "Adopt it under a different name")], operands: operands
  ) { arguments in
    guard try ClusterSettings.savedNode(state: Configuration(arguments).paths.state)?.isWorker != true else {
      throw APIError(.failedPrecondition, "this node is a worker; run `aether node recover` for its cluster instead")
    }
    let name = arguments.value("as")
    if let name, !ResourceName.isValid(name) || name.contains("/") || arguments.allOperands("WHICH").count != 1 {
      throw UsageError("--as is for one WHICH; accepted: 1 to 63 of a-z, A-Z, 0-9 and -", path: arguments.path)
    }
    try await declare(arguments, outcome: "adopted") { $0.name = name ?? $0.name }
    return 0
  }

  private static let erase = Command(
    "erase", "Mark orphaned data to be erased at the daemon's next start", discussion: "The daemon must be stopped.",
    options: [all], operands: operands
  ) { arguments in
    try await declare(arguments, outcome: "is erased when the daemon starts") { metadata in
      // Another resource may have its name by now.
      metadata.name = "erased-" + metadata.uid
      metadata.deletedAt = .now()
      metadata.skipsTrash = true
    }
    return 0
  }

  /// Returns a table of the orphaned data, or `nil` if there is none.
  static func table(_ configuration: Configuration) async throws -> String? {
    let rows = try await orphans(configuration).map { [$0.uid, $0.resource?.metadata.owner ?? "", $0.title] }
    guard !rows.isEmpty else { return nil }
    let lines = [["UID", "OWNER", "RESOURCE"]] + rows.sorted { ($0[1], $0[2]) < ($1[1], $1[2]) }
    let widths = (0..<2).map { column in lines.map { $0[column].count + 2 }.max() ?? 0 }
    return lines.map { line in
      zip(line, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }.joined() + line[2]
    }.joined(separator: "\n")
  }

  /// Returns the orphaned data. If a store exists and no daemon has it open, the records are first reconciled with it.
  private static func orphans(_ configuration: Configuration) async throws -> [Orphan] {
    // This throws for a mistyped --root, and for a user who may not read the state.
    _ = try Files.names(in: configuration.paths.state)
    let records = try configuration.dataRecords()
    guard configuration.hasStore else { return try await records.orphans(withoutStore: true) }
    do {
      let store = try await configuration.store.open(name: nil)
      defer { store.close() }
      try await records.reconcile(store)
    } catch StoreError.locked {
      // The running daemon holds the lock, and has already compared the records with the store.
    }
    return try await records.orphans()
  }

  /// Returns the orphans that the operands or `--all` select.
  private static func chosen(_ arguments: ParsedArguments, among orphans: [Orphan]) throws -> [Orphan] {
    let selectors = arguments.allOperands("WHICH")
    guard selectors.isEmpty == arguments.flag("all") else {
      throw UsageError("either WHICH or --all", path: arguments.path)
    }
    let uids = try selectors.map { selector in
      let found = orphans.filter { $0.uid == selector || $0.title == selector }
      guard found.count == 1 else {
        let problem = found.isEmpty ? "is not in `aetherd data list`" : "is listed \(found.count) times; give its uid"
        throw APIError(.notFound, "\"\(selector.prefix(80))\" \(problem)")
      }
      return found[0].uid
    }
    return orphans.filter { selectors.isEmpty || uids.contains($0.uid) }
  }

  /// Stores the resources of the selected orphans with their old UIDs, by which their services find the data.
  ///
  /// - Parameters:
  ///   - outcome: The words that are printed after each resource's name.
  ///   - change: Modifies a resource's metadata before it is stored.
  private static func declare(_ arguments: ParsedArguments, outcome: String, _ change: (inout Metadata) -> Void)
    async throws
  {
    let configuration = try Configuration(arguments)
    let orphans = try chosen(arguments, among: await orphans(configuration))
    guard !orphans.isEmpty else { return printOut("the store knows all data of this node") }
    let node = try ClusterSettings.savedNode(state: configuration.paths.state)?.name
    let resources = try orphans.map { orphan in
      guard var resource = orphan.resource else {
        throw APIError(.failedPrecondition, "the record of \(orphan.uid) cannot be read; name the others")
      }
      if resource.kind == V1.Cell.kind, resource.isPartOfReplica {
        resource = resource.bareCell
        resource.metadata.name = resource.bareName
      }
      change(&resource.metadata)
      resource.metadata.node = node
      guard resource.kind != V1.App.kind || resource.isDeleting || resource.key == orphan.resource?.key else {
        throw APIError(
          .failedPrecondition, "an app has its data under its name; delete the new app and adopt without --as")
      }
      guard !resource.isDeleting || !resource.metadata.finalizers.isEmpty else {
        throw APIError(.failedPrecondition, "\(orphan.title) cannot be erased here; adopt it, then use `aether delete`")
      }
      return resource
    }
    let store: ResourceStore
    do { store = try await configuration.store.open(name: nil) } catch StoreError.locked {
      throw APIError(.failedPrecondition, "the daemon is running; stop it first (systemctl stop aetherd)")
    }
    defer { store.close() }
    var keys: Set<ResourceKey> = []
    for resource in resources {
      guard try await store.find(resource.key) == nil, keys.insert(resource.key).inserted else {
        throw APIError(
          .alreadyExists,
          "another \(resource.kind.lowercased()) is called \(resource.metadata.name); use "
            + "`aetherd data adopt \(resource.metadata.uid) --as NAME`")
      }
    }
    for (orphan, resource) in zip(orphans, resources) {
      var parts = resource.isDeleting ? [] : LayerFolder(ofCell: orphan.uid, state: configuration.paths.state).parts()
      for index in parts.indices {
        parts[index].metadata.name = "\(resource.metadata.name)/\(parts[index].metadata.name)"
      }
      _ = try await store.transaction([.mirror(resource)] + parts.map(Write.create))
      let isRenamed = !resource.isDeleting && resource.key != orphan.resource?.key
      printOut(
        "\(orphan.title) of \(resource.metadata.owner) \(outcome)" + (isRenamed ? " as \(resource.metadata.name)" : ""))
    }
    try await configuration.dataRecords().reconcile(store)
  }
}

extension DataRecords.Orphan {
  /// The resource as `KIND/NAME`.
  fileprivate var title: String { resource.map { "\($0.kind.lowercased())/\($0.metadata.name)" } ?? "(unreadable)" }
}

extension Configuration {
  /// Whether a store exists. A store in etcd is assumed to, because it makes its own check.
  var hasStore: Bool { etcd != nil || Files.exists(store.own + "/CURRENT") || Files.exists(store.cache) }

  func dataRecords() throws -> DataRecords {
    let node = try services.compactMap(\.membership).first?.node ?? ClusterSettings.savedNode(state: paths.state)?.name
    return DataRecords(state: paths.state, kinds: services.flatMap(\.kinds).map(\.definition), node: node)
  }

  /// Throws if the store is missing although the node has data, unless `--new-store` is given. A worker is exempt,
  /// because it gets its store back from its control plane.
  func refuseNewStore(beside records: DataRecords) async throws {
    guard !hasStore, !arguments.flag("new-store"), try ClusterSettings.savedNode(state: paths.state)?.isWorker != true,
      try await records.declaredCount() > 0
    else { return }
    throw APIError(
      .failedPrecondition,
      "the store \(store.own) is missing, but this node has data (`aetherd data list`). Put the store back, restore it "
        + "(`aetherd restore`), or declare that data again (`aetherd data adopt --all`). --new-store starts with an "
        + "empty store and keeps the data")
  }
}
