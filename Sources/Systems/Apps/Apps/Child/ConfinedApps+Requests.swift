import Confinement
import Model
import Mosquitto
import Net
import Synchronization

/// Handles the child's reports and requests. The owner's permissions are checked here, in the daemon.
extension ConfinedApps {
  private static let brokerMessageBytesMax = 1 << 20

  @Sendable func handle(_ request: AppRequest, _ call: Channel.Call) {
    switch request {
    case .exited(let run, let exit): state.withLock { $0.runs.removeValue(forKey: run) }?.end(exit)
    case .log(let app, let level, let text): state.withLock { $0.logs[app] }?.write(level, text)
    case .report(let runs, let events, let code):
      state.withLock { state in
        state.code.current = code
        for (run, statistics) in runs { state.runs[run]?.update(statistics) }
      }
      for entry in events {
        audit.note(
          entry.event, app: String(entry.app.prefix(64)), detail: String(entry.detail.prefix(4096)), count: entry.count)
      }
    case .message(let number, let bytes): state.withLock { $0.subscriptions[number] }?.receive(bytes)
    case .resolve(let host, let port):
      call.run { try await Resolver.addresses(of: host, port: port, by: .now + Self.replyTimeout) }
    case .checkPermission(let use): call.run { await self.permissions.ownerMay(use) }
    case .list: call.run { await self.state.withLock { $0.control }?.apps() ?? [] }
    case .control(let request):
      call.run { try await Outcome<Bool, AppControlError> { try await self.control(request) } }
    case .update(.state): call.answer(permissions.updater?.state ?? .idle)
    case .update(let request): call.run { try await Outcome<Bool, HostUpdateError> { try await self.update(request) } }
    case .broker(let request): useBroker(request, call)
    }
  }

  /// Starts, stops or switches apps for another app. It returns `true` or throws.
  private func control(_ request: AppRequest.Control) async throws -> Bool {
    guard let control = state.withLock({ $0.control }) else { throw AppControlError.notSupported }
    switch request {
    case .start(let name): try await control.start(name)
    case .stop(let name): try await control.stop(name)
    case .switchApp(let from, let to): try await control.switchApp(from: from, to: to)
    }
    return true
  }

  /// Carries out a request to update the host, if the owner has permission. Returns the result of a check, and
  /// otherwise `true`.
  private func update(_ request: AppRequest.Update) async throws -> Bool {
    guard let updater = permissions.updater, await permissions.ownerMay(.update) else {
      throw HostUpdateError.notTrusted
    }
    switch request {
    case .check(let url): return try await updater.check(url)
    case .apply(let url): try await updater.apply(url)
    case .confirm: try updater.confirm()
    case .rollback: try updater.rollback()
    case .state: break
    }
    return true
  }

  private func useBroker(_ request: AppRequest.Broker, _ call: Channel.Call) {
    let client = state.withLock { $0.broker }
    do {
      switch request {
      case .publish(let message, let quality):
        try client?.publish(message.payload, to: message.topic, quality: Int(quality), isRetained: message.isRetained)
      case .subscribe(let filter): try client?.subscribe(filter)
      case .unsubscribe(let filter): try client?.unsubscribe(filter)
      case .take(let name, let kind):
        call.answer(try permissions.broker?.names?.take(String(name.prefix(1024)), kind, for: owner) ?? true)
      }
    } catch {
      // Except for `take`, an error means that the connection is lost, which the child learns through an event.
      call.fail("\(error)")
    }
  }

  /// Passes an event of the broker on to the child. It blocks the thread of the broker's client while the child is
  /// behind with reading.
  func forwardBrokerEvent(_ event: MosquittoClient.Event) {
    // The limit is far above what an app accepts.
    if case .message(let message) = event, message.payload.count > Self.brokerMessageBytesMax { return }
    guard let channel else { return }
    channel.post(AppMessage.broker(event))
    channel.flush()
  }
}
