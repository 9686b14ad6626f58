import GRPC
import GuestProtocol
import Hypervisors
import Net
import Node
import NodeAPI

/// The SPIFFE Workload API in a guest.
///
/// The guest only listens. The node carries each connection to the socket that it serves for this machine, so a guest
/// cannot choose its identity, and a clone does not get that of its origin.
extension Machine {
  private static let workloadConnectionsMax = 32
  /// No setup has this version, so the next one is always sent.
  private static let unknownIdentityVersion = "unknown"

  /// Tells a running guest what to do with its identity, unless it has that setup already.
  public func setUpIdentity(_ setup: Wire.IdentitySetup) async throws {
    try await enqueue { machine in
      guard machine.record.state == .running, machine.record.identityVersion != setup.version else { return }
      try await machine.send(setup, to: machine.running())
      try machine.change { $0.identityVersion = setup.version }
      if !setup.hasSocket { machine.forwardingIdentity.take()?.cancel() }
      machine.forwardIdentity()
    }.value
  }

  func send(_ setup: Wire.IdentitySetup, to up: Up) async throws {
    let report: Wire.Report
    do { report = try await up.calls.setUpIdentity(setup, options: Self.patience) } catch {
      guard error.code == .unimplemented else { throw error }
      throw MachineError("spec.identity: the machine has the guest of an earlier version; stop and start it")
    }
    if let failure = report.failure { throw failure.error }
  }

  /// Makes the machine's system set up the identity again. A restored guest has closed its API, and may be a clone.
  /// An earlier daemon may have been killed right after it had restored one.
  func invalidateIdentity() {
    if !record.identityVersion.isEmpty { record.identityVersion = Self.unknownIdentityVersion }
  }

  /// Returns the process with the variable that names the socket, if the guest has one.
  func withWorkloadSocket(_ process: ProcessConfiguration) -> ProcessConfiguration {
    guard !record.identityVersion.isEmpty, process.environment[WorkloadSocket.variable] == nil else { return process }
    var process = process
    process.environment[WorkloadSocket.variable] = WorkloadSocket.address
    return process
  }

  /// Takes the guest's connections to the Workload API for as long as the machine runs.
  func forwardIdentity() {
    guard let up, forwardingIdentity == nil, !record.identityVersion.isEmpty else { return }
    forwardingIdentity = Task {
      while record.state == .running, !Task.isCancelled {
        let isForwarded = await forwardNextClient(of: up.calls)
        // The short pause bounds what a guest can make the node do.
        try? await Task.sleep(for: .milliseconds(isForwarded ? 5 : 200))
      }
      // Whoever lets the machine run again calls this again. After a cancellation, there may be another task already.
      if !Task.isCancelled { forwardingIdentity = nil }
    }
  }

  /// Waits for a client in the guest, and starts to carry its connection. Returns `false` if that is not possible now.
  private func forwardNextClient(of guest: Wire.GuestClient) async -> Bool {
    guard workloadConnectionCount < Self.workloadConnectionsMax,
      let client = try? await GuestSession(.workloadClient(.init()), guest)
    else { return false }
    guard let server = try? await fleet.workloadSockets.connect(toSocketOf: record.workload, on: fleet.loop) else {
      await client.kill()
      return false
    }
    workloadConnectionCount += 1
    Task {
      await Self.carry(client, to: server)
      workloadConnectionCount -= 1
    }
    return true
  }

  /// Copies both ways until either side ends or fails, and then closes both.
  private static func carry(_ client: GuestSession, to server: ByteStream) async {
    async let responses: Void = copyResponses(from: server, to: client)
    while case .output(let bytes)? = await client.read() {
      do { try await server.write(bytes) } catch { break }
    }
    server.abort()
    await client.kill()
    await responses
  }

  private static func copyResponses(from server: ByteStream, to client: GuestSession) async {
    while let bytes = try? await server.read() {
      do { try await client.write(bytes) } catch { break }
    }
    await client.kill()
  }
}
