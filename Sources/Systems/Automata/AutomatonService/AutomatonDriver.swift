import AutomataHost
import AutomataSchema
import Control
import JSON
import Logging
import Model
import Wiring

/// Executes commands about automata on the host.
public struct AutomatonDriver: Driver {
  private let host: AutomatonHost
  private let placements: (any Placements)?
  private let logger = Logger("automata")
  var unloaded = UnloadedAutomata()

  public init(_ host: AutomatonHost, placements: (any Placements)? = nil) {
    self.host = host
    self.placements = placements
  }

  public static let kinds = [
    ControlledKind(
      AutomatonKind.definition,
      counters: PlacementObservation.counters.union([
        "restarts", "states", "ticks", "lastError", DataLocation.statusField,
      ])
    ) { PlaceableCore<AutomatonCore>(resource: $0) }
  ]

  public func perform(_ command: AutomatonCommand) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    switch command {
    case .applyAutomaton(let id, let key, let spec):
      // The status may not have recorded a recent first snapshot, so a damaged file is evidence of state too.
      let hasSnapshot = host.hasSnapshot(of: id)
      if spec.hasState || hasSnapshot, await !host.hasState(of: id) {
        return .failure(missingData(of: id, "is missing or unreadable; put it back"))
      }
      var hosted: HostedSpec
      do throws(APIError) { hosted = try spec.hosted(id, key, compile: host.compiled) } catch {
        return .failure(NodeFailure(.node, code: "InvalidSpec", message: error.message))
      }
      if spec.hasRunBefore, !hasSnapshot { hosted.isStartedOver = await !host.hasState(of: id) }
      do throws(HostError) {
        let status = try await host.apply(hosted)
        if hosted.isStartedOver {
          logger.warning(
            "automaton has no snapshot, and starts over from its initial state",
            ["owner": .string(key.owner), "automaton": .string(key.name)])
        }
        unloaded.remove(id)
        await placements?.connect(key, spec.connections(to: hosted.automaton.model))
        return .success(AutomatonObservation(status, on: host))
      } catch .unusableSnapshot {
        let problem = "was written by another version or for another automaton; go back to that version or file"
        return .failure(missingData(of: id, problem))
      } catch {
        return .failure(NodeFailure(.node, code: error.code, message: error.description))
      }
    case .restartAutomaton(let id):
      do throws(HostError) {
        let status = try await host.status(id)
        guard status.execution == .error else { return .success(AutomatonObservation(status, on: host)) }
        return .success(AutomatonObservation(try await host.perform(.start, on: id)))
      } catch {
        // It was removed or restarted in the meantime: observe again.
        return .failure(NodeFailure(.conflict, code: error.code, message: error.description))
      }
    case .removeAutomaton(let id), .suspendAutomaton(let id):
      do {
        if let spec = await host.spec(of: id) {
          await placements?.connect(ResourceKey(owner: spec.owner, kind: V1.Automaton.kind, name: spec.name), [])
        }
        if command.isRemoval { try await host.remove(id) } else { try await host.suspend([id]) }
        unloaded.remove(id)
        return .success(nil)
      } catch {
        return .failure(NodeFailure(.node, code: (error as? HostError)?.code ?? "NotSaved", message: "\(error)"))
      }
    }
  }

  /// Returns the failure of an automaton that waits for its snapshot instead of starting over.
  private func missingData(of id: String, _ problem: String) -> NodeFailure {
    let path = host.paths(of: id)?.snapshot ?? ""
    let message =
      "its snapshot \(path) \(problem), or delete the automaton and create it again to start from the initial state"
    return NodeFailure(.node, code: DataLocation.missingReason, message: message)
  }

  public func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    // An automaton that is loaded in between is in both lists, and the first entry counts.
    let stored: [any WorkloadObservation] = unloaded.observations
    let loaded: [any WorkloadObservation] = await host.statuses().map { AutomatonObservation($0, on: host) }
    return .success(loaded + stored)
  }

  public func reports() -> AsyncStream<NodeReport> {
    let host = host
    return AsyncStream { continuation in
      let task = Task {
        for await report in await host.reports() {
          switch report {
          case .changed(let status): continuation.yield(.observed(AutomatonObservation(status, on: host)))
          case .removed(let id): continuation.yield(.vanished(id))
          }
        }
        continuation.finish()
      }
      continuation.onTermination = { _ in task.cancel() }
    }
  }

  public func liveStatus(of workloads: [WorkloadID]) async -> [WorkloadID: JSONObject] {
    Dictionary(await host.statuses(of: workloads).map { ($0.id, $0.live) }) { $1 }
  }
}
