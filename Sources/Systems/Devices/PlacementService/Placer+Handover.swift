import Automata
import DeviceProtocol
import Model

/// A new version of an automaton goes on where the old one was. That one runs until the transfer ends.
enum Handover {
  /// The version with that ``Work/mark`` is on its way.
  case awaited(mark: Int64)
  /// The device has it, and has not started it. These are the last reports of the old one.
  case due(state: String, values: [String: AutomatonValue])
}

extension Placer {
  private static let handoverRetries = 2

  /// Call it before the instance forgets what the old version has reported.
  func noteReplacement(of instance: Instance, by mark: Int64?) {
    if case .awaited(let awaited) = instance.handover, awaited == mark {
      instance.handover = .due(state: instance.state, values: instance.values)
    } else {
      instance.handover = nil
    }
  }

  /// After a failure, the next pass tries again. Without it, the new version starts in its initial state.
  func completeHandover(_ instance: Instance) async throws(APIError) {
    try await restoreReplacedState(instance)
    try await pauseIfHeld(instance)
  }

  private func restoreReplacedState(_ instance: Instance) async throws(APIError) {
    guard case .due(let name, let reported) = instance.handover, let model = instance.model else { return }
    let (work, site, state) = (instance.work, instance.site, Array(name.utf8))
    // From version 2 on, the device has kept the values, and reports may lag behind them.
    if !site.isVersion1 { try await refresh(instance) }
    guard !instance.isOn, !work.isStopped, model.state(named: state) != nil else {
      if !instance.isOn { hold(work, work.held.subtracting([site.name])) }
      instance.handover = nil
      return
    }
    let known = site.isVersion1 ? reported : instance.values
    let values = model.variables.filter { $0.direction != .input }.compactMap { variable in
      known[variable.name.string].flatMap { $0.type == variable.type ? NamedValue(variable.name, $0) : nil }
    }
    // Before the request, since the device may act although its answer is lost.
    instance.mayNeedPause = true
    do {
      _ = try await exchange(.restoreState(run: instance.run, state: state, variables: values), with: site)
    } catch {
      // Some devices of version 1 ignore the message.
      let isHopeless = site.failures >= Self.handoverRetries && site.connection != nil
      let refusal: String? = if case .refused(let reason) = error.cause { reason } else { nil }
      guard let reason = refusal ?? (isHopeless ? error.message : nil) else { throw error }
      let message = "it cannot go on in \(name), and starts anew: \(reason.prefix(400))"
      record(["type": "refused", "message": .string(message)], of: work.name, on: site)
    }
    instance.handover = nil
    instance.isStale = true
  }

  /// Some devices of version 1 run an automaton after they have restored it.
  private func pauseIfHeld(_ instance: Instance) async throws(APIError) {
    if instance.mayNeedPause, instance.work.held.contains(instance.site.name) {
      do {
        _ = try await exchange(.pause(run: instance.run), with: instance.site)
        instance.isStale = true
      } catch {
        // A device refuses to pause one that does not run.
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
