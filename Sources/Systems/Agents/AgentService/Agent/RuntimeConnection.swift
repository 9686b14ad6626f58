import AgentsSchema
import Egress
import Model

/// Opens and closes, in the right order, everything that the node keeps open for a running runtime.
struct RuntimeConnection {
  /// What a connection needs of the actor that owns it.
  struct Callbacks: Sendable {
    let proxyDelegate: any EgressDelegate
    /// Supervises the runtime until its task is cancelled.
    let heartbeatLoop: @Sendable () async -> Void
  }

  private let tracker: StateTracker
  private let leases: LeaseTable
  private let network: SandboxNetwork
  private let monitor: RuntimeMonitor
  private let configurator: RuntimeConfigurator
  private let tools: AgentTools

  init(
    _ tracker: StateTracker, _ leases: LeaseTable, _ network: SandboxNetwork, _ monitor: RuntimeMonitor,
    _ configurator: RuntimeConfigurator, _ tools: AgentTools
  ) {
    self.tracker = tracker
    self.leases = leases
    self.network = network
    self.monitor = monitor
    self.configurator = configurator
    self.tools = tools
  }

  var link: RuntimeLink { network.link }

  func openProxy(_ callbacks: Callbacks, isolation: isolated (any Actor)? = #isolation) async throws {
    try await network.openProxy(delegate: callbacks.proxyDelegate)
  }

  /// Configures the runtime if it needs that, marks it as ready, and starts its heartbeats. The proxy must be open.
  func makeReady(_ start: SandboxStart, _ callbacks: Callbacks, isolation: isolated (any Actor)? = #isolation)
    async throws
  {
    let configuration = start.spec.desired.configuration
    let dependencies = start.dependencies.version
    let observed = tracker.observed
    // A runtime that wakes still has its configuration.
    let isConfigured =
      start.presence == .asleep && observed.configuration == configuration
      && observed.appliedDependencies == dependencies
    if !isConfigured { try await configurator.configure(start.spec, wasRunning: start.wasRunning) }
    tracker.apply(.runtimeConfigured(configuration: configuration, dependencies: dependencies))
    if start.presence != .ready { monitor.startHeartbeats(callbacks.heartbeatLoop) }
  }

  /// Ends the streams, the heartbeats, the proxy and the tool servers of a runtime that is going away or has gone.
  func close(_ end: StreamEnd, isolation: isolated (any Actor)? = #isolation) async {
    tracker.apply(.runtimeDisconnected)
    leases.endStreams(end)
    monitor.stopHeartbeats()
    let proxyTask = network.closeProxy()
    tools.pruneServers()
    await proxyTask?.value
    await tools.waitForPrunedServers()
    monitor.endUptime()
  }
}
