import Automata
import AutomataHost
import AutomataSchema
import AutomatonRuns
import JSON
import Model
import Store
import Wiring

extension AutomatonService: AutomatonPorts {
  public func port(_ address: PortAddress) async throws(APIError) -> PortState {
    let (spec, index) = try await find(address)
    let variable = spec.automaton.model.variables[index]
    let type: PortState.ValueType
    switch variable.type {
    case .bool: type = .bool
    case .int32, .int64: type = .integer
    case .float32, .float64: type = .number
    case .string, .binary: type = .text
    case .void, .table: throw APIError(.notFound, "\(address.name) has a type without values that can be sent")
    }
    guard let present = try? await host.status(spec.id).variables.first(where: { $0.name == address.name }) else {
      throw Self.absent(address)
    }
    var port = PortState(type: type, value: present.value.json, safe: variable.safe?.json)
    port.notesSilence = variable.silentAfter > 0
    return port
  }

  public func write(_ value: JSON, to address: PortAddress, isNews: Bool) async throws(APIError) {
    let (spec, _) = try await find(address)
    let inputs = try HostedSpec.Input.read([address.name: value], of: spec.automaton.model, areInputs: true)
    do { _ = try await host.perform(.receive(inputs, isNews: isNews), on: spec.id) } catch {
      if case .value = error { throw APIError(.invalid, error.description) }
      throw APIError(.failedPrecondition, error.description)
    }
  }

  public func changes(of address: PortAddress, buffered: Int) async throws(APIError) -> AsyncStream<JSON> {
    let (spec, _) = try await find(address)
    let filter = TraceFilter(kinds: address.isInput ? ["input", "keep"] : ["output"])
    guard let lines = try? await host.trace(of: spec.id, filter, tail: 0, follows: true) else {
      throw Self.absent(address)
    }
    return AsyncStream(bufferingPolicy: .bufferingNewest(buffered)) { values in
      values.onTermination = { _ in lines.cancel() }
      Task {
        for await part in lines {
          for line in part.split(separator: 10) {
            guard let json = try? JSON.parse(Array(line)) else { continue }
            // The last value may be among those lines.
            if json["kind"] == "dropped" { host.edits.signal(spec) }
            if json["name"]?.stringValue == address.name, let value = json["value"] { values.yield(value) }
          }
        }
        values.finish()
      }
    }
  }

  public func edits(of address: PortAddress) -> AsyncStream<Void> {
    host.edits.signals(of: address.automaton, owner: address.owner)
  }

  public func halt() async { await host.halt() }

  private func find(_ address: PortAddress) async throws(APIError) -> (spec: HostedSpec, variable: Int) {
    guard
      let resource = try? await store.get(
        ResourceKey(owner: address.owner, kind: V1.Automaton.kind, name: address.automaton)),
      let spec = await host.spec(of: resource.metadata.uid)
    else { throw Self.absent(address) }
    let (model, direction) = (spec.automaton.model, address.isInput ? Variable.Direction.input : .output)
    guard let index = model.variable(named: Array(address.name.utf8)), model.variables[index].direction == direction
    else {
      let known = model.variables.filter { $0.direction == direction }.map { String(decoding: $0.name, as: UTF8.self) }
      throw APIError(
        .notFound,
        "automaton \(address.automaton) has no \(address.isInput ? "input" : "output") \(address.name); it has: "
          + (known.isEmpty ? "none" : known.prefix(40).joined(separator: ", ")))
    }
    return (spec, index)
  }

  private static func absent(_ address: PortAddress) -> APIError {
    APIError(.notFound, "there is no automaton \(address.automaton) on the node")
  }
}
