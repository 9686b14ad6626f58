import AppsSchema
import Async
import AutomataSchema
import Control
import DeviceModel
import DevicesSchema
import Gateway
import Logging
import Model
import Store
import Synchronization
import Wiring

/// What the placers of all owners share.
final class Surroundings: Sendable {
  let links: any DeviceLinks
  let history: any DeviceHistory
  let folder: String
  let automata = Monitor<(any AutomatonCompiler)?>(nil)
  let apps = Mutex<(any AppCompiler)?>(nil)
  let approvals = Mutex(ApprovalPolicy())
  let listener = Mutex<AsyncStream<NodeReport>.Continuation?>(nil)
  /// Counts the changes of what is known about placed work.
  let changes = Monitor(0)
  /// Numbers the observations.
  let reportCount = Atomic<UInt64>(0)

  init(links: any DeviceLinks, history: any DeviceHistory, folder: String) {
    self.links = links
    self.history = history
    self.folder = folder
  }
}

/// A ``Placer`` for each owner, so that the devices of one cannot hold up those of another.
final class Placers: Driver {
  static let kinds: [ControlledKind] = []

  let surroundings: Surroundings
  private let store: ResourceStore
  private let state = Mutex<(byOwner: [ExactString: Placer], isServing: Bool, revision: Int64)>(([:], false, 0))
  private let owners = Mutex<[WorkloadID: String]>([:])

  init(_ surroundings: Surroundings, store: ResourceStore) {
    self.surroundings = surroundings
    self.store = store
  }

  var all: [Placer] { state.withLock { Array($0.byOwner.values) } }
  func existing(_ owner: String) -> Placer? { state.withLock { $0.byOwner[ExactString(owner)] } }

  subscript(owner: String) -> Placer {
    state.withLock { state in
      if let placer = state.byOwner[ExactString(owner)] { return placer }
      let placer = Placer(owner: owner, surroundings, isActive: state.isServing)
      state.byOwner[ExactString(owner)] = placer
      return placer
    }
  }

  /// Reads what is declared, so that nothing of it is taken for an orphan before it has been compiled again.
  func open() async throws(StoreError) {
    let revision = try await listDevices()
    state.withLock { $0.revision = revision }
    for kind in [V1.Automaton.kind, V1.App.kind] {
      for work in try await store.all(kind: kind, passing: .specHas("device")) where work.isPlaced {
        guard let target = try? DeviceTarget(work.spec) else { continue }
        owners.withLock { $0[work.metadata.uid] = work.metadata.owner }
        _ = await self[work.metadata.owner].place(work, on: target, content: nil)
      }
    }
    surroundings.links.observe { [weak self] device, event in self?[device.owner].take(event, from: device.name) }
  }

  /// Follows the resources of devices until the task is cancelled.
  func run() async {
    let revision = state.withLock { state in
      state.isServing = true
      return state.revision
    }
    await withTaskGroup(of: Void.self) { group in
      for placer in all { group.addTask { await placer.begin() } }
      await store.follow(ChangeFilter(kind: V1.Device.kind), listedAt: revision, logger: Logger("placements")) {
        _ = try await listDevices()
      } take: { changes in
        for change in changes {
          let device = change.resource
          let isGone = change.type == .deleted || device.isDeleting
          await self[device.metadata.owner].update(device.metadata.name, isGone ? nil : device)
        }
      }
    }
  }

  private func listDevices() async throws(StoreError) -> Int64 {
    let revision = store.revision
    let devices = Dictionary(grouping: try await store.all(kind: V1.Device.kind).filter { !$0.isDeleting }) {
      ExactString($0.metadata.owner)
    }
    for owner in Set(devices.keys).union(all.map { ExactString($0.owner) }) {
      await self[owner.text].replaceDevices(devices[owner] ?? [])
    }
    return revision
  }

  // MARK: Driver

  func perform(_ command: PlacementCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    switch command {
    case .place(let work):
      if work.isDeclaredStopped { await existing(work.metadata.owner)?.followStop(of: work) }
      do {
        let (target, content) = (try DeviceTarget(work.spec), try await compile(work))
        owners.withLock { $0[work.metadata.uid] = work.metadata.owner }
        return .success(await self[work.metadata.owner].place(work, on: target, content: content))
      } catch {
        let message = (error as? APIError)?.message ?? "\(error)"
        return .failure(error as? NodeFailure ?? NodeFailure(.node, code: "InvalidSpec", message: message))
      }
    case .withdraw(let id):
      if let owner = owners.withLock({ $0.removeValue(forKey: id) }) { await self[owner].withdraw(id) }
      return .success(nil)
    }
  }

  private func compile(_ work: Resource) async throws -> Work.Content {
    if work.kind == V1.App.kind, let apps = surroundings.apps.withLock({ $0 }) {
      return .app(try await apps.compile(work))
    }
    if let automata = surroundings.automata.value { return .automaton(try automata.compile(work)) }
    throw NodeFailure(.node, code: "Unavailable", message: "the daemon is stopping")
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    var found: [any WorkloadObservation] = []
    for placer in all { found += await placer.observations() }
    return .success(found)
  }

  func reports() -> AsyncStream<NodeReport> {
    AsyncStream { continuation in surroundings.listener.withLock { $0 = continuation } }
  }
}
