import Automata
import DataItems
import DeviceProtocol
import Gateway
import JSON
import Model
import System

/// Carries out `spec.stopped`. It is no part of a version, and so waits for no maintenance window.
extension Placer {
  /// Needs no content, so that work that cannot be compiled stops too.
  func followStop(of resource: Resource) {
    guard let work = works[resource.metadata.uid], work.isStopped != resource.isDeclaredStopped else { return }
    work.isStopped = resource.isDeclaredStopped
    if work.isStopped { work.stoppedOn.formUnion(work.instances.keys) }
    saveStops(of: work)
    for instance in work.instances.values {
      instance.hasStopped = false
      schedule(instance.site)
    }
  }

  /// Stops the version that the device has, also for the time after its next reset.
  func keepStopped(_ instance: Instance) async throws(APIError) {
    let (work, site) = (instance.work, instance.site)
    guard work.isStopped, instance.mark != nil, instance.isPlaced, !instance.isRewinding else { return }
    if work.isApp {
      guard !instance.hasStopped || site.apps[work.name]?.phase != "Stopped" else { return }
      try await controlApp("stop", instance)
    } else {
      try await stopAutomaton(instance)
    }
    instance.hasStopped = work.isStopped
  }

  private func stopAutomaton(_ instance: Instance) async throws(APIError) {
    let site = instance.site
    if instance.isStale { try await refresh(instance) }
    if instance.isOn {
      _ = try await exchange(.stop(run: instance.run, savesState: false), with: site)
      return try await refresh(instance)
    }
    guard !instance.hasStopped, !site.isVersion1, instance.mark != nil else { return }
    // It may be waiting for the time of day.
    _ = try await exchange(.stop(run: instance.run, savesState: false), with: site)
    // After a reset, a device starts one that has ended by itself or failed, unless it was restored in that state.
    let run = DataItem.integer(Int64(instance.run))
    do {
      let snapshot = try await call(.saveAutomaton, ["run": run], on: site)["snapshot"]
      _ = try await call(.restoreAutomaton, ["run": run, "snapshot": snapshot], on: site)
    } catch {
      // The next pass tries again, which is of no use after a refusal.
      guard case .refused(let reason) = error.cause else { throw error }
      let message = "the device may start it after a reset, until it reconnects: \(reason.prefix(400))"
      record(["type": "refused", "message": .string(message)], of: instance.work.name, on: site)
    }
  }

  /// Starts work whose `spec.stopped` was removed, as a user would.
  func startAgain(_ instance: Instance) async throws(APIError) {
    let (work, site) = (instance.work, instance.site)
    guard instance.awaitsStart, instance.mark != nil, instance.isPlaced, work.automaton?.isSuspended != true else {
      return
    }
    if work.isApp {
      do { try await controlApp("start", instance) } catch {
        // The device tries again by itself, and reports the failure.
        guard case .refused = error.cause else { throw error }
      }
    } else {
      hold(work, work.held.subtracting([site.name]))
      if instance.isStale { try await refresh(instance) }
      if !instance.isOn, !work.isStopped {
        _ = try await exchange(.start(run: instance.run, state: nil), with: site)
        instance.isUnfed = true
        try await refresh(instance)
      }
    }
    if !work.isStopped { work.stoppedOn.remove(site.name) }
  }

  func controlApp(_ action: DataItem, _ instance: Instance) async throws(APIError) {
    let site = instance.site
    _ = try await call(.controlApp, ["name": DataItem(text: instance.work.name), "action": action], on: site)
    site.readApps(try await call(.describe, [:], on: site))
  }

  // MARK: Files

  private func stopsPath(_ work: Work) -> String { "\(surroundings.folder)/\(work.id).stopped.json" }

  func readStops(of work: Work) {
    guard let bytes = try? Files.read(stopsPath(work), limit: 16 << 20) else { return }
    work.stoppedOn = Set((try? JSON.parse(bytes)).words)
    work.savedStops = work.stoppedOn
  }

  /// Called with each report and not for each device, since it writes the names of all.
  func saveStops(of work: Work) {
    guard work.stoppedOn != work.savedStops else { return }
    work.savedStops = work.stoppedOn
    store(work.stoppedOn, at: stopsPath(work))
  }
}

extension Instance {
  var isOn: Bool { execution == .running || execution == .paused }
  /// `spec.stopped` was removed, and it has not been started since.
  var awaitsStart: Bool { !work.isStopped && work.stoppedOn.contains(site.name) }
  /// Whether a new version may start as soon as it is loaded.
  var startsWithLoad: Bool { !work.isStopped && !awaitsStart }
}
