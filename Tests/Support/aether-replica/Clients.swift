import Consensus
import JSON
import Net
import Replication
import System

/// Commands:
/// - `do CLIENT MILLISECONDS OPERATION...` with `r:REGISTER`, `w:REGISTER:VALUE` or `c:REGISTER:VALUE:EXPECTED`: prints
///   the values that were found, or why there are none. It does not hold up the next command.
/// - `load COUNT MILLISECONDS BYTES OPERATIONS`: COUNT clients send requests of writes in turn; prints the figures.
func runClients(of swarm: Swarm) async throws {
  let loop = try EventLoop(name: "clients")
  var clients: [Int: RemoteClient] = [:]
  func client(_ number: Int) throws -> RemoteClient {
    let client =
      try clients[number]
      ?? RemoteClient(
        swarm.cluster, genesis: swarm.genesis, contacts: swarm.contacts, parameters: swarm.parameters,
        key: Swarm.key("client \(number)"), loop: loop)
    clients[number] = client
    return client
  }

  emit("ready")
  while let command = await nextCommand() {
    let numbers = command.compactMap { Int($0) }
    switch (command.first, numbers.count) {
    case ("do", 2):
      let (client, payload) = (try client(numbers[0]), try encode(command.dropFirst(3)))
      Task(executorPreference: loop) {
        let result = await perform(payload, by: client, timeout: .milliseconds(numbers[1]), in: swarm.cluster)
        emit(["client": .integer(Int64(numbers[0])), "result": result])
      }
    case ("load", 4):
      while clients.count < numbers[0] {
        // A few at a time, since handshakes are limited. The first request opens the session.
        let next = try (clients.count..<min(numbers[0], clients.count + 16)).map(client)
        _ = try await load(next, for: .zero, payload: [0, 0], on: loop)
      }
      var encoder = WireEncoder()
      for register in 0..<numbers[3] {
        Registers.Operation.write(UInt8(register % 256), .init(repeating: 7, count: numbers[2])).write(to: &encoder)
      }
      emit(
        try await load((0..<numbers[0]).map(client), for: .milliseconds(numbers[1]), payload: encoder.bytes, on: loop))
    default: throw Usage()
    }
  }
  for client in clients.values { await client.close() }
}

private func encode(_ operations: ArraySlice<String>) throws -> [UInt8] {
  var encoder = WireEncoder()
  for operation in operations {
    let parts = operation.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count > 1, let register = UInt8(parts[1]) else { throw Usage() }
    let parsed: Registers.Operation =
      switch (parts[0], parts.count) {
      case ("r", 2): .read(register)
      case ("w", 3): .write(register, Array(parts[2].utf8))
      case ("c", 4): .compareAndSet(register, Array(parts[2].utf8), expected: Array(parts[3].utf8))
      default: throw Usage()
      }
    parsed.write(to: &encoder)
  }
  return encoder.bytes
}

private func perform(_ payload: [UInt8], by client: RemoteClient, timeout: Duration, in cluster: Cluster) async -> JSON
{
  do {
    let outcome = try await client.submit(payload, timeout: timeout).answer.outcome
    guard outcome.code == .ok else { return .string("\(outcome.code)") }
    var (decoder, values) = (WireDecoder(outcome.value, in: cluster), [JSON]())
    while decoder.remaining > 0 { values.append(.string(String(decoding: decoder.blob(max: .max), as: UTF8.self))) }
    return .array(values)
  } catch { return .string("\(error)") }
}

/// Every client sends at least one request. The time includes the wait for the last answer.
private func load(
  _ clients: [RemoteClient], for duration: Duration, payload: [UInt8], on loop: EventLoop
) async throws -> JSON {
  let (begin, processor, end) = (SystemClock.monotonic, SystemClock.process, MonotonicInstant.now + duration)
  var latencies: [Int64] = []
  try await withThrowingTaskGroup(of: [Int64].self) { group in
    for client in clients {
      group.addTask(executorPreference: loop) {
        var latencies: [Int64] = []
        repeat {
          let sent = SystemClock.monotonic
          guard try await client.submit(payload, timeout: .seconds(60)).answer.outcome.code == .ok else {
            throw Usage()
          }
          latencies.append(SystemClock.monotonic - sent)
        } while MonotonicInstant.now < end
        return latencies
      }
    }
    for try await part in group { latencies += part }
  }
  let (elapsed, used) = (SystemClock.monotonic - begin, SystemClock.process - processor)
  latencies.sort()
  return [
    "requests": .integer(Int64(latencies.count)), "nanoseconds": .integer(elapsed),
    "processorNanoseconds": .integer(used), "p50": .integer(latencies[latencies.count / 2]),
    "p99": .integer(latencies[latencies.count * 99 / 100]),
  ]
}
