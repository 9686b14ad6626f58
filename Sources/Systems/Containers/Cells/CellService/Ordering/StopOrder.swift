import ContainersSchema
import JSON
import Logging
import Model
import Node
import Store
import System

/// The order in which the services of Compose projects stop with their node: each before those that it depends on.
struct StopOrder: Equatable {
  /// How long a service waits for its dependents at most. It then still has its own grace period before systemd ends
  /// the shutdown after five minutes.
  static let waitMax = Duration.seconds(180)

  /// The replicas that must have ended before a replica is stopped, by their ids.
  private(set) var dependents: [String: [String]] = [:]

  /// Creates an order in which all services stop at once.
  init() {}

  /// Reads the order of the cells on this node from the store. If that fails, they stop at once.
  init(of cells: [CellStatus], in store: ResourceStore) async {
    let local = Set(cells.map(\.configuration.id))
    do throws(StoreError) {
      let all = try await store.all(kind: V1.Cell.kind, selector: ProjectKey.anyProject)
      for case (let project?, let cells) in Dictionary(grouping: all, by: ProjectKey.init(of:)) {
        var replicas: [String: [String]] = [:]
        for cell in cells where local.contains(cell.metadata.uid) {
          if let pod = cell.podOfReplica { replicas[pod, default: []].append(cell.metadata.uid) }
        }
        add(replicas, DependencyGraph(try await store.dependencies(of: project, cells: cells)))
      }
    } catch {
      Logger("aetherd").error("cannot read the order in which services stop", ["error": .init(error)])
    }
  }

  /// Adds the replicas of a project.
  ///
  /// - Parameter replicas: The ids of the replicas on this node, by pod.
  mutating func add(_ replicas: [String: [String]], _ graph: DependencyGraph) {
    for (pod, ids) in replicas {
      for dependency in graph.dependencies(of: pod, skipping: { replicas[$0.pod] == nil }) {
        for id in replicas[dependency.pod] ?? [] { dependents[id, default: []] += ids }
      }
    }
  }

  // MARK: Handover

  // At a shutdown, systemd stops the daemon first and runs `aetherd end-work` afterwards, which cannot rely on etcd.
  // So the daemon leaves the order in its runtime directory.

  private static func path(in runtime: String) -> String { runtime + "/stop-order.json" }

  /// Reads the order that the last daemon has left, if it has.
  init?(savedIn runtime: String) {
    guard let bytes = try? Files.read(Self.path(in: runtime), limit: 64 << 20), let json = try? JSON.parse(bytes) else {
      return nil
    }
    for member in json.objectValue?.members ?? [] {
      dependents[member.name] = member.value.arrayValue?.compactMap(\.stringValue)
    }
  }

  func save(in runtime: String) {
    guard !dependents.isEmpty else { return }
    let json = JSON.object(JSONObject(dependents.map { ($0.key, JSON.array($0.value.map(JSON.string))) }))
    do { try Files.replace(Self.path(in: runtime), with: json.bytes(), durable: false) } catch {
      Logger("aetherd").error("cannot save the order in which services stop", ["error": .init(error)])
    }
  }

  /// Removes a saved order, which goes out of date as soon as a daemon runs.
  static func discard(savedIn runtime: String) { try? Files.removeTree(path(in: runtime)) }
}

extension NodeRuntime {
  func endWork(in order: StopOrder) async { await endWork(after: order.dependents, waitingAtMost: StopOrder.waitMax) }
}
