import Bytes
import Crypto
import Mosquitto
import Synchronization

/// Links by MQTT. Those to one broker share a connection, since each connection takes a thread.
final class Brokers: Sendable {
  private let brokers = Mutex<[String: Broker]>([:])

  func attach(_ link: Link, host: String, port: UInt16) throws {
    try brokers.withLock { brokers in
      let broker = try brokers["\(host):\(port)"] ?? Broker(host: host, port: port)
      brokers["\(host):\(port)"] = broker
      return broker
    }.attach(link)
  }

  /// Blocks until the connections are closed.
  func close() {
    for broker in brokers.withLock({ Array($0.values) }) { broker.client?.close() }
  }
}

private final class Broker: Sendable {
  private struct State {
    var client: MosquittoClient?
    /// By the topic to which each listens.
    var links: [String: Link] = [:]
    /// Until the broker is connected.
    var waiting: [Link] = []
  }

  private let state = Mutex(State())

  var client: MosquittoClient? { state.withLock { $0.client } }

  init(host: String, port: UInt16) throws {
    let options = MosquittoClient.Options(host: host, port: port, retryDelayMax: .seconds(5))
    try state.withLock { $0.client = try MosquittoClient(options) { self.take($0) } }
  }

  func attach(_ link: Link) {
    let topic = "aether/link/" + Hex.encode(SecureRandom.bytes(8))
    let client: MosquittoClient? = state.withLock { state in
      guard let client = state.client, client.isConnected else {
        state.waiting.append(link)
        return nil
      }
      state.links[topic + "/down"] = link
      return client
    }
    guard let client else { return }
    try? client.subscribe(topic + "/down", quality: 0)
    link.attach(
      transmit: { try? client.publish($0, to: topic + "/up", quality: 0, isRetained: false) },
      release: {
        self.state.withLock { $0.links[topic + "/down"] = nil }
        try? client.unsubscribe(topic + "/down")
      })
  }

  private func take(_ event: MosquittoClient.Event) {
    switch event {
    case .message(let message): state.withLock { $0.links[message.topic] }?.post(.frame(message.payload))
    case .connected: for link in takeWaiting() { attach(link) }
    case .failed(let reason): for link in takeWaiting() { link.post(.closed(reason: reason)) }
    case .lost:
      for link in state.withLock({ Array($0.links.values) }) {
        link.post(.closed(reason: "the connection to the broker was lost"))
      }
    case .subscribed(let filter, isGranted: false):
      state.withLock { $0.links[filter] }?.post(.closed(reason: "the broker refuses the subscription to \(filter)"))
    case .delivered, .subscribed: break
    }
  }

  private func takeWaiting() -> [Link] {
    state.withLock { state in
      defer { state.waiting = [] }
      return state.waiting
    }
  }
}
