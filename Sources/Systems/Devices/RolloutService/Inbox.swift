import Async
import Model
import Synchronization

/// What has happened since the runner last looked. Any thread adds to it.
final class Inbox: Sendable {
  struct Contents {
    var devices: Set<ResourceKey> = []
    var outcomes: [(owner: String, order: DeviceOrder, outcome: DeviceOrder.Outcome)] = []
  }

  let rounds = WorkQueue<Never>()
  private let contents = Mutex(Contents())

  @Sendable func touch(_ device: ResourceKey) {
    if contents.withLock({ $0.devices.insert(device).inserted }) { rounds.wake() }
  }

  func add(_ outcome: DeviceOrder.Outcome, of order: DeviceOrder, owner: String) {
    contents.withLock { $0.outcomes.append((owner, order, outcome)) }
    rounds.wake()
  }

  func take() -> Contents { contents.withLock { exchange(&$0, with: Contents()) } }
}
