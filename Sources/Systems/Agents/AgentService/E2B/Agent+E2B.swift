import AgentsSchema
import Gateway
import JSON
import Model
import Store

/// The operations of E2B's API that only read the agent's state or change its specification.
extension Agent {
  /// The kinds of access token: for the sandbox's envd, and for traffic to its ports.
  package enum Token: String { case envd, traffic }

  /// Sets the sandbox's timeout to end `seconds` from now.
  ///
  /// - Parameters:
  ///   - shortens: Whether a running sandbox may end earlier than before.
  ///   - resumes: Whether a paused sandbox is resumed. Otherwise it is an error if the sandbox is paused.
  ///   - reboots: Whether a paused sandbox boots again, and so loses its memory.
  /// - Returns: Whether the sandbox was paused.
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

  /// Waits until the sandbox's specification is in effect.
  ///
  /// - Throws: If the sandbox has failed or is being deleted.
  package func untilReady() async throws {
    try await wait {
      if isLeaving { throw E2BSandbox.missing(key.name) }
      if lifecycle.state == .error { throw APIError(.failedPrecondition, lifecycle.message(observed)) }
      return lifecycle.isSettled
    }
  }

  /// Returns a signed access token that begins with the sandbox's id, or `nil` if the agent has no port key. Like the
  /// URLs of its ports, tokens are revoked by `aether agent ports --revoke`.
  package func token(_ token: Token, tenure: String?) -> String? {
    record.portKey.isEmpty ? nil : PortTicket.sign("\(key.name)-\(token)", tenure: tenure, key: record.portKey)
  }

  /// Deletes or pauses the sandbox, unless its timeout has been changed from `endsAt`.
  func expire(at endsAt: Timestamp) async throws {
    var needsApproval = false
    while let stored = try await context.fleet.store.find(key), stored.metadata.uid == uid,
      let sandbox = E2BSandbox(stored), sandbox.isRunning, sandbox.endsAt == endsAt
    {
      let gateway = try context.fleet.gateway().gateway
      let state = sandbox.fields.onTimeout ?? .deleted
      do {
        if state == .deleted, !needsApproval {
          try await gateway.commit([.delete(key, uid: uid, expected: stored.metadata.revision)], by: nil)
        } else {
          var paused = sandbox.resource
          paused.spec.state = needsApproval || state == .hibernated ? .hibernated : .stopped
          take(try await gateway.declare(paused.untyped, expected: stored.metadata.revision, isControl: true))
          journal.add("paused at its timeout")
        }
      } catch StoreError.conflict {
      } catch let error as APIError where error.code == .approvalPending && !needsApproval {
        // The sandbox hibernates until its deletion is approved.
        needsApproval = true
      }
    }
  }
}
