import Confinement
import Model
import Mosquitto
import Net
import Synchronization

/// The services that apps in the child process get from the daemon. Each call becomes a request on the channel.
///
/// The functions that block are called on the threads of apps.
final class DaemonServices: Sendable {
  private let daemon: Channel
  private let isBrokerConnected = Atomic(false)

  init(_ daemon: Channel) { self.daemon = daemon }

  /// Makes the runtime use the daemon for app control, updates, permissions, DNS and MQTT.
  func attach(to services: AppServices, _ setup: AppMessage.Setup) throws {
    services.control = self
    services.updater = setup.hasUpdater ? self : nil
    services.ownerRights.withLock { $0 = { self.wait(for: .checkPermission($0)) == true } }
    var network = NetworkHost.Options()
    network.resolve = { [daemon] host, port async throws(NetError) in
      do { return try await daemon.ask(AppRequest.resolve(host: host, port: port)) } catch {
        throw .resolution(host: host, reason: "\(error)")
      }
    }
    services.network.configure(network)
    guard let topics = setup.broker else { return }
    var options = MQTTOptions(
      client: .init(host: ""), node: topics.node, topics: topics.topics, topicsOfApps: topics.topicsOfApps)
    let names = try BrokerNames()
    names.source.withLock { $0 = { self.wait(for: .broker(.take($0, $1))) } }
    options.owner = setup.owner
    options.names = names
    services.mqtt.use(self, options)
  }

  /// Sends a request and blocks until the reply arrives. Returns `nil` if the request fails.
  private func wait<Answer: Decodable & Sendable>(for request: AppRequest) -> Answer? {
    try? daemon.begin(request, for: Answer.self).wait()
  }
}

extension DaemonServices: AppControl {
  func apps() async -> [AppListing] { (try? await daemon.ask(AppRequest.list, for: [AppListing].self)) ?? [] }
  func start(_ name: String) async throws(AppControlError) { try await control(.start(name)) }
  func stop(_ name: String) async throws(AppControlError) { try await control(.stop(name)) }
  func switchApp(from: String, to: String) async throws(AppControlError) {
    try await control(.switchApp(from: from, to: to))
  }

  private func control(_ request: AppRequest.Control) async throws(AppControlError) {
    let outcome = try? await daemon.ask(AppRequest.control(request), for: Outcome<Bool, AppControlError>.self)
    // Without a reply, the app gets EIO.
    _ = try (outcome ?? .failure(AppControlError(errno: 5))).get()
  }
}

extension DaemonServices: HostUpdater {
  private typealias UpdateOutcome = Outcome<Bool, HostUpdateError>

  var state: HostUpdateState { wait(for: .update(.state)) ?? .idle }
  func check(_ url: String) async throws(HostUpdateError) -> Bool { try await update(.check(url)) }
  func apply(_ url: String) async throws(HostUpdateError) { _ = try await update(.apply(url)) }
  func confirm() throws(HostUpdateError) {
    _ = try (wait(for: .update(.confirm)) ?? UpdateOutcome.failure(.failed)).get()
  }
  func rollback() throws(HostUpdateError) {
    _ = try (wait(for: .update(.rollback)) ?? UpdateOutcome.failure(.failed)).get()
  }

  private func update(_ request: AppRequest.Update) async throws(HostUpdateError) -> Bool {
    try ((try? await daemon.ask(AppRequest.update(request), for: UpdateOutcome.self)) ?? .failure(.failed)).get()
  }
}

extension DaemonServices: BrokerConnection {
  var isConnected: Bool { isBrokerConnected.load(ordering: .relaxed) }

  /// Tracks whether the daemon is connected to the broker.
  func updateConnectionState(_ event: MosquittoClient.Event) {
    if case .connected = event { isBrokerConnected.store(true, ordering: .relaxed) }
    if case .lost = event { isBrokerConnected.store(false, ordering: .relaxed) }
  }

  func publish(_ payload: [UInt8], to topic: String, quality: Int, isRetained: Bool) throws(MosquittoError) {
    try MosquittoClient.check(topic: topic)
    try post(.publish(.init(topic: topic, payload: payload, isRetained: isRetained), quality: UInt8(clamping: quality)))
  }

  func subscribe(_ filter: String, quality: Int) throws(MosquittoError) { try post(.subscribe(filter)) }
  func unsubscribe(_ filter: String) throws(MosquittoError) { try post(.unsubscribe(filter)) }
  func close() {}

  private func post(_ request: AppRequest.Broker) throws(MosquittoError) {
    guard isConnected else { throw .notConnected }
    daemon.post(AppRequest.broker(request))
  }
}
