import Control
import Gateway
import Logging
import Model
import Store
import Synchronization

/// Creates and deletes the cells and processes of deployments in the store, where they are resources like any other.
final class DeploymentDriver: Driver {
  static let kinds = [ControlledKind(DeploymentKind.definition) { DeploymentCore(resource: $0) }]

  let store: ResourceStore
  /// Has the quotas and the policy. It exists a moment after the control loop has started.
  let gateway = Mutex<Gateway?>(nil)

  init(_ store: ResourceStore) { self.store = store }

  func perform(_ command: DeploymentCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    do throws(StoreError) {
      switch command.step {
      case .create(var resources):
        for _ in 0..<500 where gateway.withLock({ $0 == nil }) { try? await Task.sleep(for: .milliseconds(10)) }
        guard let gateway = gateway.withLock({ $0 }) else { throw .closed }
        if let approval = gateway.configuration.policy.approvals.approval(of: command.key) {
          for index in resources.indices { resources[index].metadata.approval = approval }
        }
        // One by one, so that those are created that a quota allows.
        for index in stride(from: 0, to: resources.count, by: 2) {
          let writes = resources[index..<index + 2].map(Write.create)
          _ = try await store.transaction(writes, within: gateway.storeQuota(of: command.key.owner))
        }
      case .remove(let replicas):
        // The control loop deletes their processes.
        for replica in replicas {
          do throws(StoreError) { _ = try await store.delete(replica.key, uid: replica.uid) } catch {
            if try await store.find(replica.key)?.metadata.uid == replica.uid { throw error }
          }
        }
      }
      return .success(try await observe(command.key).flatMap { $0.workload == command.workload ? $0 : nil })
    } catch {
      return .failure(NodeFailure(.node, code: "ReplicasRefused", message: error.apiError.message))
    }
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    do throws(StoreError) {
      var all: [any WorkloadObservation] = []
      for deployment in try await store.all(kind: DeploymentKind.name) {
        if let observed = try await observe(deployment.key) { all.append(observed) }
      }
      return .success(all)
    } catch { return .failure(NodeFailure(.node, code: "Store", message: error.description)) }
  }

  func reports() -> AsyncStream<NodeReport> {
    let (stream, continuation) = AsyncStream.makeStream(of: NodeReport.self)
    let start = store.revision
    let tasks = ["Cell", "Process"].map { kind in Task { await follow(kind, since: start, continuation) } }
    continuation.onTermination = { _ in for task in tasks { task.cancel() } }
    return stream
  }

  private func follow(_ kind: String, since start: Int64, _ reports: AsyncStream<NodeReport>.Continuation) async {
    let filter = ChangeFilter(kind: kind, selector: LabelSelector(terms: [.exists(Replica.deploymentLabel)]))
    var revision = start
    while true {
      do throws(StoreError) {
        var last: DeploymentObservation?
        for try await change in try store.changes(since: revision, filter: filter) {
          let metadata = change.resource.metadata
          let key = ResourceKey(
            owner: metadata.owner, kind: DeploymentKind.name, name: metadata.labels[Replica.deploymentLabel] ?? "")
          // Changes come in bursts, and one reading has seen them all.
          if let last, last.key == key, last.revision >= change.revision { continue }
          last = try await observe(key)
          if let last { reports.yield(.observed(last)) }
        }
      } catch .closed {
        return
      } catch {
        Logger("deployments").warning("watching failed; listing replicas again", ["error": .init(error)])
      }
      guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
      revision = store.revision
      reports.yield(.stale)
    }
  }

  /// - Returns: `nil` if there is no such deployment.
  func observe(_ key: ResourceKey) async throws(StoreError) -> DeploymentObservation? {
    let revision = store.revision
    guard ResourceName.isValid(key.name), let deployment = try await store.find(key) else { return nil }
    var replicas: [Replica] = []
    for name in try await store.keys(of: "Cell", inside: key) where ResourceName.parent(name.name) == key.name {
      guard let cell = try await store.find(name), cell.metadata.labels[Replica.deploymentLabel] == key.name else {
        continue
      }
      replicas.append(Replica(cell: cell, process: try await store.find(Replica.process(of: name))))
    }
    return DeploymentObservation(workload: deployment.metadata.uid, key: key, revision: revision, replicas: replicas)
  }
}
