import Automata
import DeviceProtocol
import Model

/// The progress of an update in which the new version of an automaton continues from the old one's state. The old
/// version runs until the transfer ends. Current firmware does this by itself, without a gap.
enum Handover {
  /// The version with this ``Work/mark`` is being transferred to the device.
  case awaited(mark: Int64)
  /// The device has the new version but has not started it. The payload is what the old version last reported.
  case due(state: String, values: [String: AutomatonValue])
}

extension Placer {
  private static let handoverRetries = 2

  /// Records that the device now has the version `mark`, and saves the old state if a handover awaits that version.
  ///
  /// Call it before the instance forgets what the old version has reported.
  func noteReplacement(of instance: Instance, by mark: Int64?) {
    if case .awaited(let awaited) = instance.handover, awaited == mark {
      instance.handover = .due(state: instance.state, values: instance.values)
    } else {
      instance.handover = nil
    }
  }

  /// Puts the new version into the old one's state. After a failure the next pass tries again. Without a handover, the
  /// new version starts in its initial state.
  func completeHandover(_ instance: Instance) async throws(APIError) {
    try await restoreReplacedState(instance)
    try await pauseIfHeld(instance)
  }

  /// Sends the old version's state and values to the device, if a handover is due and the new version has that state.
  private func restoreReplacedState(_ instance: Instance) async throws(APIError) {
    guard case .due(let name, let reported) = instance.handover, let model = instance.model else { return }
    let work = instance.work
    let site = instance.site
    let state = Array(name.utf8)
    // From protocol version 2 on, the device keeps the values itself, and its reports may lag behind them.
    if !site.isVersion1 { try await refresh(instance) }
    guard !instance.isOn, !work.isStopped, model.state(named: state) != nil else {
      if !instance.isOn { hold(work, work.held.subtracting([site.name])) }
      instance.handover = nil
      return
    }
    let oldValues = site.isVersion1 ? reported : instance.values
    let values = model.variables.filter { $0.direction != .input }.compactMap { variable -> NamedValue? in
      guard let old = oldValues[variable.name.string], Migration.widens(old.type, to: variable.type) else { return nil }
      return old.converted(to: variable.type).map { NamedValue(variable.name, $0) }
    }
    // This is set before the request, since the device may act on it even if its reply is lost.
    instance.mayNeedPause = true
    instance.awaitsResume = true
    do {
      _ = try await exchange(.restoreState(run: instance.run, state: state, variables: values), with: site)
    } catch {
      // Some devices of protocol version 1 ignore the message, so give up after a few failures.
      let hasRunOutOfRetries = site.failures >= Self.handoverRetries && site.connection != nil
      let refusal: String? = if case .refused(let reason) = error.cause { reason } else { nil }
      guard let reason = refusal ?? (hasRunOutOfRetries ? error.message : nil) else { throw error }
      let message = "it cannot go on in \(name), and starts anew: \(reason.prefix(400))"
      record(["type": "refused", "message": .string(message)], of: work.name, on: site)
    }
    instance.handover = nil
    instance.isStale = true
  }

  /// Pauses an automaton that a user has paused or reset, because some devices of protocol version 1 run it after a
  /// restore.
  private func pauseIfHeld(_ instance: Instance) async throws(APIError) {
    if instance.mayNeedPause, instance.work.held.contains(instance.site.name) {
      do {
        _ = try await exchange(.pause(run: instance.run), with: instance.site)
        instance.isStale = true
      } catch {
        // A device refuses to pause an automaton that is not running.
        try await refresh(instance)
        if instance.execution == .running {
          guard instance.site.failures >= Self.handoverRetries else { throw error }
          let message = "it runs after its update, since it cannot be paused: \(error.message.prefix(400))"
          record(["type": "refused", "message": .string(message)], of: instance.work.name, on: instance.site)
        }
      }
    }
    instance.mayNeedPause = false
  }
}
