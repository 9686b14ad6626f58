import ComposePlanning
import ContainersSchema
import Model

/// Frees the host ports that a run moves from one of its pods to another.
///
/// A revision is refused while another pod declares one of its ports, and a run updates its pods in the order of their
/// dependencies, which may put the new holder first. So the pod that gives a port up is stopped before either of the
/// two is started.
struct PortHandover: Sendable {
  private struct Port: Hashable {
    var number: Int64
    var isUDP: Bool

    static func all(in ports: [V1.Cell.Spec.Port]) -> Set<Port> {
      Set(ports.flatMap { port in port.hostPorts.map { Port(number: $0, isUDP: port.protocol == .udp) } })
    }
  }

  private struct Move {
    var giver: PodUpdate
    var taker: String
    var ports: Set<Port>
  }

  private let api: CallersAPI
  private var moves: [Move] = []

  init(among updates: [PodUpdate], _ api: CallersAPI) async throws {
    self.api = api
    let wanted = Dictionary(updates.map { ($0.name, Port.all(in: $0.wantedSpec.ports)) }) { $1 }
    guard updates.count > 1, wanted.values.contains(where: { !$0.isEmpty }) else { return }
    let held = try await heldPorts()
    for giver in updates where !giver.keepsExisting {
      let givenUp = held[giver.name, default: []].subtracting(wanted[giver.name, default: []])
      for (taker, ports) in wanted where !ports.isDisjoint(with: givenUp) {
        moves.append(Move(giver: giver, taker: taker, ports: ports.intersection(givenUp)))
      }
    }
  }

  /// Stops the pods that still have a port which moves to or from `pod`, and waits until those ports are free.
  ///
  /// - Parameter exclusively: Runs the work on a pod while no other run changes that pod.
  func prepare(_ pod: String, exclusively: (PodUpdate, () async throws -> Void) async throws -> Void) async throws {
    for move in moves where move.taker == pod || move.giver.name == pod {
      let name = move.giver.name
      func isFree() async throws -> Bool { try await heldPorts()[name, default: []].isDisjoint(with: move.ports) }
      try await exclusively(move.giver) {
        guard try await !isFree(), let giver = try await api.pod(named: name) else { return }
        api.report("pod \(name) stops first, because pod \(move.taker) takes over its port")
        if let grace = move.giver.grace { try await api.stop([giver], grace: grace) }
        try await move.giver.declareStopped()
        try await api.poll(giver.deadline) { (try await isFree(), "pod \(name) has not given up its port") }
      }
    }
  }

  /// Returns the ports that each pod declares or that its cells still publish, by the name of the pod.
  private func heldPorts() async throws -> [String: Set<Port>] {
    var held: [String: Set<Port>] = [:]
    for pod in try await api.list(V1.Pod.self) { held[pod.name] = Port.all(in: pod.spec.ports) }
    for cell in try await api.list(V1.Cell.self) {
      let isStopped = cell.spec.stopped == true && cell.phase == "Stopped"
      guard !isStopped, let pod = ResourceName.parent(cell.name) else { continue }
      held[pod]?.formUnion(Port.all(in: cell.spec.ports))
    }
    return held
  }
}
