import CellService
import ContainersSchema
import Control
import JSON
import Logging
import Model
import Net
import Node
import Store

/// The declared services and their health. Nothing of it is stored: a new daemon checks them all at once.
actor ServiceRegistry {
  private struct Instance {
    var spec: ServiceSpec
    var checks: Task<Void, Never>?
    var isHealthy = false
    var since = Timestamp.now()
    /// Failed checks in a row.
    var failures = 0
    var problem: String?
  }

  private struct Cell {
    var key: ResourceKey
    var spec: CellSpec
    /// By name.
    var instances: [String: Instance] = [:]
  }

  /// A service that is starting is found soon, whatever its interval.
  private static let firstPause = Duration.milliseconds(100)

  private let node: NodeRuntime
  private let logger = Logger("discovery")
  /// By uid; only those with services.
  private var cells: [String: Cell] = [:]

  init(node: NodeRuntime) { self.node = node }

  /// Follows the cells of this node until the task is cancelled.
  func follow(_ store: ResourceStore, _ membership: Membership, on loop: EventLoop) async {
    await store.follow(ChangeFilter(kind: V1.Cell.kind), logger: logger) {
      let all = try await store.all(V1.Cell.self).filter { membership.hosts($0.untyped) }
      for uid in Set(cells.keys).subtracting(all.map(\.metadata.uid)) { take(nil, uid, loop) }
      for cell in all { take(cell, cell.metadata.uid, loop) }
    } take: { changes in
      for change in changes {
        let isHere = change.type != .deleted && membership.hosts(change.resource)
        take(isHere ? Typed(change.resource) : nil, change.resource.metadata.uid, loop)
      }
    }
    // The services stay announced, since DNS goes on while the daemon is down.
    for instance in cells.values.flatMap(\.instances.values) { instance.checks?.cancel() }
  }

  /// Services keep their health, also when their check changes.
  private func take(_ resource: Typed<V1.Cell>?, _ uid: String, _ loop: EventLoop) {
    guard cells[uid] != nil || resource?.spec.has(.services) == true else { return }
    var earlier = cells.removeValue(forKey: uid)?.instances ?? [:]
    defer {
      for instance in earlier.values { instance.checks?.cancel() }
      announce(uid)
    }
    guard let resource, !resource.isDeleting, let spec = try? CellSpec(resource.untyped.spec), !spec.services.isEmpty
    else {
      return
    }
    var cell = Cell(key: resource.key, spec: spec)
    for service in spec.services {
      let name = service.announced.name
      if resource.phase != "Running", resource.phase != "Degraded" {
        cell.instances[name] = Instance(spec: service, problem: "the cell is \(resource.phase ?? "Pending")")
      } else if earlier[name]?.spec == service, earlier[name]?.checks != nil {
        cell.instances[name] = earlier.removeValue(forKey: name)
      } else {
        let check = service.probe.map { HealthCheck($0, cell: uid, node: node, loop: loop) }
        cell.instances[name] = Instance(
          spec: service, checks: Task { await keepChecking(service, of: uid, check) }, problem: "not checked yet")
        if let old = earlier[name], old.spec.announced == service.announced, old.isHealthy {
          cell.instances[name]?.isHealthy = true
          cell.instances[name]?.since = old.since
        }
      }
    }
    cells[uid] = cell
  }

  private func keepChecking(_ service: ServiceSpec, of uid: String, _ check: HealthCheck?) async {
    var pause = ServiceRegistry.firstPause / 2
    repeat {
      let problem = await check?.problem()
      guard !Task.isCancelled, var instance = cells[uid]?.instances[service.announced.name] else { return }
      let wasHealthy = instance.isHealthy
      instance.problem = problem
      instance.failures = problem == nil ? 0 : instance.failures + 1
      instance.isHealthy = problem == nil || (wasHealthy && instance.failures < service.probe?.failuresMax ?? 1)
      if instance.isHealthy != wasHealthy { instance.since = .now() }
      cells[uid]?.instances[service.announced.name] = instance
      if instance.isHealthy != wasHealthy, let key = cells[uid]?.key {
        // Without the reason, which may be the output of a command.
        logger.info(
          instance.isHealthy ? "service is healthy" : "service is unhealthy",
          ["resource": .init(key), "service": .string(service.announced.name)])
        announce(uid)
      }
      guard let interval = service.probe?.interval else { return }
      pause = instance.isHealthy ? interval : min(pause * 2, interval)
    } while (try? await Task.sleep(for: pause)) != nil
  }

  private func announce(_ uid: String) {
    node.announce(cells[uid]?.instances.values.filter(\.isHealthy).map(\.spec.announced) ?? [], cell: uid)
  }

  /// Ordered by service and cell.
  func list(owner: String, where wants: @Sendable (_ cell: String, _ service: String) -> Bool) -> [JSON] {
    var items: [(order: (String, String), json: JSON)] = []
    for (uid, cell) in cells where cell.key.owner.isExactly(owner) {
      for (name, instance) in cell.instances where wants(cell.key.name, name) {
        let service = instance.spec.announced
        let published = cell.spec.publishedPorts.filter {
          $0.cellPort == service.port && $0.transport == service.transport
        }
        .compactMap { SocketAddress(literal: $0.hostAddress, port: $0.hostPort) }
        let item = V1.ServicesAnswer.Item(
          name: name, cell: cell.key.name, network: cell.spec.network?.name, port: Int64(service.port),
          protocol: service.transport.rawValue, addresses: node.addresses(cell: uid).map(\.description),
          published: published.map(\.description), healthy: instance.isHealthy, since: instance.since,
          message: instance.problem)
        items.append(((name, cell.key.name), item.json))
      }
    }
    return items.sorted { $0.order < $1.order }.map(\.json)
  }
}
