import AgentsSchema
import Gateway
import JSON
import Model
import Store

/// The operations of E2B's API that only read the agent's state or change its specification.
extension Agent {
  package enum Token: String { case envd, traffic }

  /// Resumes it if it is paused.
  ///
  /// - Parameters:
  ///   - shortens: whether a running sandbox may end earlier than before.
  ///   - reboots: a paused one loses its memory.
  /// - Returns: whether it was paused.
  @discardableResult
  package func run(for seconds: Int64, shortens: Bool, resumes: Bool = false, reboots: Bool = false) async throws
    -> Bool
  {
    var wasPaused = false
    try await updateSpec { spec in
      guard let sandbox else { throw E2BSandbox.missing(key.name) }
      wasPaused = !sandbox.isRunning
      if wasPaused, !resumes { throw APIError(.notFound, "sandbox \(key.name) is paused; connect resumes it") }
      guard wasPaused || shortens || sandbox.endsAt ?? .now() < .now() + .seconds(seconds) else { return .none }
      let running = E2BSandbox.spec(spec, endingIn: seconds).with(["state": .none])
      return wasPaused && reboots ? running.with(["restartedAt": .string(Timestamp.now().description)]) : running
    }
    return wasPaused
  }

  /// Waits until its specification is in effect.
  ///
  /// - Throws: why it is not.
  package func untilReady() async throws {
    try await wait {
      if isLeaving { throw E2BSandbox.missing(key.name) }
      if lifecycle.state == .error { throw APIError(.failedPrecondition, lifecycle.message(observed)) }
      return lifecycle.isSettled
    }
  }

  /// Like the URLs of its ports, they end with `aether agent ports --revoke`. Each begins with the sandbox's id.
  package func token(_ token: Token, tenure: String?) -> String? {
    record.portKey.isEmpty ? nil : PortTicket.sign("\(key.name)-\(token)", tenure: tenure, key: record.portKey)
  }

  /// Deletes or pauses the sandbox, unless its timeout has been changed from `endsAt`.
  func expire(at endsAt: Timestamp) async throws {
    var isGuarded = false
    while let stored = try await context.fleet.store.find(key), stored.metadata.uid == uid,
      let sandbox = E2BSandbox(stored), sandbox.isRunning, sandbox.endsAt == endsAt
    {
      let (gateway, state) = (try context.fleet.gateway().gateway, sandbox.fields.onTimeout ?? .deleted)
      do {
        if state == .deleted, !isGuarded {
          try await gateway.commit([.delete(key, uid: uid, expected: stored.metadata.revision)], by: nil)
        } else {
          var paused = sandbox.resource
          paused.spec.state = isGuarded || state == .hibernated ? .hibernated : .stopped
          take(try await gateway.declare(paused.untyped, expected: stored.metadata.revision, isControl: true))
          journal.add("paused at its timeout")
        }
      } catch StoreError.conflict {
      } catch let error as APIError where error.code == .approvalPending && !isGuarded {
        // It sleeps until its deletion is approved.
        isGuarded = true
      }
    }
  }
}
