import Dialer

/// Network access of a cell.
extension Cell {
  /// Connects a running cell to its declared network.
  func connectNetwork() async throws(NodeError) {
    guard let network, network.needsLink else { return }
    await context.networks.state.withLock { $0.source }?.prepare(network.keys)
    try alignNetwork()
  }

  private func alignNetwork() throws(NodeError) {
    guard life == .running else { throw .notRunning(id) }
    guard let network, network.needsLink else {
      context.networks.disconnect(id, removesLink: true)
      return noteNetwork(nil)
    }
    let request = CellNetworks.Request(
      id: id, network: network, pid: supervisorPid, isJail: configuration.role == .jail,
      replicaOf: configuration.replicaOf
    ) { [weak self] event in Task { await self?.handle(event) } }
    try context.networks.connect(request)
  }

  private func handle(_ event: CellNetworks.Event) {
    switch event {
    case .advice(let advice): noteNetwork(advice)
    case .networkChanged:
      guard life == .running, context.networks.state.withLock({ $0.members[id] != nil }) else { return }
      do throws(NodeError) { try alignNetwork() } catch {
        noteNetwork("cannot apply a network change to the cell, retrying: \(error)")
        if !exchange(&isTryingNetwork, with: true) {
          loop.schedule(after: .seconds(1)) { [weak self] in Task { await self?.retryNetwork() } }
        }
      }
      // Its addresses may be new.
      events.send(.cellChanged(id))
    }
  }

  private func retryNetwork() {
    isTryingNetwork = false
    handle(.networkChanged)
  }

  /// Reconnects a cell after a restart of the daemon. If that fails, its processes keep running without a network.
  func takeOverNetwork() async {
    do throws(NodeError) { try await connectNetwork() } catch { noteNetwork("the cell has no network: \(error)") }
  }

  /// Replaces the network of a running cell.
  func changeNetwork(to wanted: CellNetwork?) async throws(NodeError) {
    guard wanted != network else { return }
    let earlier = network
    await context.networks.state.withLock { $0.source }?.prepare(wanted?.keys ?? [])
    network = wanted
    do throws(NodeError) { try alignNetwork() } catch {
      network = earlier
      // The first error is the one to report.
      try? alignNetwork()
      throw error
    }
  }

  /// For a container: the address of its pod in a declared network. Servers that listen at their host name, or tell it
  /// to others, expect it to lead there.
  var podAddress: IPNetwork? {
    guard configuration.podNamespaces.contains(.network), let pod = configuration.ancestors.last else { return nil }
    return context.networks.hostAddress(pod: pod)
  }

  private func noteNetwork(_ notice: String?) {
    guard notice != networkNotice else { return }
    networkNotice = notice
    events.send(.cellChanged(id))
  }
}

extension CellNetworks {
  func hostAddress(pod: String) -> IPNetwork? {
    state.withLock { $0.members[pod]?.rules.attachments.first { $0.bridge != nil } }?.addresses.first
  }
}
