import Automata
import DevicesSchema
import JSON
import Model
import Wiring

struct Port: Hashable {
  let automaton: String
  let name: String

  init(_ automaton: String, _ name: String) {
    self.automaton = automaton
    self.name = name
  }
}

/// A value of an output.
struct Sample {
  var value: AutomatonValue
  /// Where it came from, and its record there; `nil` on the node.
  var device: String?
  var cursor: Int64?
}

struct Delivery {
  let channel: Channel
  let sample: Sample
  let value: AutomatonValue
  let since = ContinuousClock.now
}

/// The values that are on their way to one automaton, which gets them in order.
struct Inbox {
  static let countMax = 64

  var waiting: [Delivery] = []
  /// Runs until nothing waits.
  var sender: Task<Void, Never>?

  /// Drops the oldest value of the same connection if it is full, so that the last value of each always arrives.
  mutating func add(_ delivery: Delivery) {
    if waiting.count >= Inbox.countMax, let oldest = waiting.firstIndex(where: { $0.channel === delivery.channel }) {
      waiting.remove(at: oldest).channel.dropped += 1
    }
    waiting.append(delivery)
  }
}

/// One entry of `spec.connections`, between all that run its source and all that run its target.
final class Channel {
  let target: String
  var connection: PlacedConnection
  /// The targets on devices without the source, as of a ``Channels/placementCount``.
  var remoteTargets: (all: [Instance], asOf: Int) = ([], -1)
  /// The value that waits for the next round, if it has many targets.
  var sampled: Sample?

  var last: (value: AutomatonValue, at: Timestamp)?
  var delivered: Int64 = 0
  var failed: Int64 = 0
  var dropped: Int64 = 0
  var lastError: String?
  /// In milliseconds, from the arrival of a value to the answer of its target.
  var latency = (last: 0.0, sum: 0.0, most: 0.0)

  init(target: String, _ connection: PlacedConnection) {
    self.target = target
    self.connection = connection
  }

  var source: Port { Port(connection.source, connection.output) }

  /// `nil`, and counted, if the value does not fit the input.
  func delivery(of sample: Sample) -> Delivery? {
    if let value = connection.convert(sample.value) { return Delivery(channel: self, sample: sample, value: value) }
    failed += 1
    lastError = "\(sample.value.shown.text().prefix(80)) does not fit the input"
    return nil
  }

  func note(_ delivery: Delivery, error: APIError?) {
    if let error {
      failed += 1
      lastError = String(error.message.prefix(500))
      return
    }
    let milliseconds = delivery.since.duration(to: .now) / .milliseconds(1)
    delivered += 1
    last = (delivery.value, .now())
    latency = (milliseconds, latency.sum + milliseconds, max(latency.most, milliseconds))
  }

  var figures: V1.DeviceConnection {
    func rounded(_ value: Double) -> Double { (value * 10).rounded() / 10 }
    return .init(
      from: .empty, to: .empty, delivered: delivered, failed: failed, dropped: dropped, lastError: lastError,
      value: last?.value.shown, valueAt: last?.at,
      latencyMilliseconds: last.map { _ in
        .init(
          last: rounded(latency.last), average: rounded(latency.sum / Double(delivered)), max: rounded(latency.most))
      })
  }
}

/// The connections of one owner, by the names of automata. Those with both ends on the node are carried by the node.
struct Channels {
  var byTarget: [String: [Channel]] = [:]
  var bySource: [String: [Channel]] = [:]
  /// The newest value of each output, of whichever device.
  var latest: [String: [String: Sample]] = [:]
  var nodeReaders: [Port: Task<Void, Never>] = [:]
  var nodeInboxes: [String: Inbox] = [:]
  /// Changes when work is placed on a device or taken from it.
  var placementCount = 0
}
