import Automata
import DataItems
import DeviceProtocol
import Gateway
import JSON
import Model
import System

/// Carries out `spec.stopped`. The field is not part of a version, so a change does not wait for a maintenance window.
extension Placer {
  /// Records a change of `spec.stopped` and schedules the devices. It does not need the workload's content, so one that
  /// fails to compile can be stopped too.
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

  /// Stops the version that the device has, in a way that lasts beyond the device's next reset.
  func keepStopped(_ instance: Instance) async throws(APIError) {
    let work = instance.work
    let site = instance.site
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
    // The automaton may be waiting for the time of day before it starts.
    _ = try await exchange(.stop(run: instance.run, savesState: false), with: site)
    // After a reset, a device starts an automaton that had finished or failed, unless it was restored in that state.
    let run = DataItem.integer(Int64(instance.run))
    do {
      let snapshot = try await call(.saveAutomaton, ["run": run], on: site)["snapshot"]
      _ = try await call(.restoreAutomaton, ["run": run, "snapshot": snapshot], on: site)
    } catch {
      // Throwing makes the next pass try again, which is pointless after a refusal.
      guard case .refused(let reason) = error.cause else { throw error }
      let message = "the device may start it after a reset, until it reconnects: \(reason.prefix(400))"
      record(["type": "refused", "message": .string(message)], of: instance.work.name, on: site)
    }
  }

  /// Starts a workload whose `spec.stopped` was removed, just as if a user had started it.
  func startAgain(_ instance: Instance) async throws(APIError) {
    let work = instance.work
    let site = instance.site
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

  /// Tells the device to start or stop an app, then reads the state of its apps.
  func controlApp(_ action: DataItem, _ instance: Instance) async throws(APIError) {
    let site = instance.site
    _ = try await call(.controlApp, ["name": DataItem(text: instance.work.name), "action": action], on: site)
    site.readApps(try await call(.describe, [:], on: site))
  }

  // MARK: Files

  private func stopsPath(_ work: Work) -> String { "\(surroundings.folder)/\(work.id).stopped.json" }

  /// Loads the names of the devices on which the workload is to be started once `spec.stopped` is removed.
  func readStops(of work: Work) {
    guard let bytes = try? Files.read(stopsPath(work), limit: 16 << 20) else { return }
    work.stoppedOn = Set((try? JSON.parse(bytes)).words)
    work.savedStops = work.stoppedOn
  }

  /// Saves those names if they have changed. It writes all of them, so it is called once per report and not once per
  /// device.
  func saveStops(of work: Work) {
    guard work.stoppedOn != work.savedStops else { return }
    work.savedStops = work.stoppedOn
    store(work.stoppedOn, at: stopsPath(work))
  }
}

extension Instance {
  /// Whether the automaton is running or paused.
  var isOn: Bool { execution == .running || execution == .paused }
  /// Whether `spec.stopped` was removed and the instance has not been started since.
  var awaitsStart: Bool { !work.isStopped && work.stoppedOn.contains(site.name) }
  /// Whether a new version may start as soon as it is loaded.
  var startsWithLoad: Bool { !work.isStopped && !awaitsStart }
}
