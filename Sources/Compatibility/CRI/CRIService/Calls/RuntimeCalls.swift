import GRPC
import JSON
import Version

/// `RuntimeService`. The calls that connect to a container are in RuntimeCalls+Streams.swift.
struct RuntimeCalls: CRI.RuntimeServiceService {
  let runtime: PodRuntime
  let streams: StreamURLs

  // MARK: Runtime

  func version(_ request: CRI.VersionRequest, _ context: GRPCContext) -> CRI.VersionResponse {
    // The first is that of the kubelet's API, which has never changed.
    .init(
      version: "0.1.0", runtimeName: "aether", runtimeVersion: Version.current,
      runtimeApiVersion: context.path.hasPrefix("/runtime.v1alpha2.") ? "v1alpha2" : "v1")
  }

  func status(_ request: CRI.StatusRequest, _ context: GRPCContext) async -> CRI.StatusResponse {
    let network = await runtime.networkCondition()
    let configuration: JSON = [
      "owner": .string(runtime.traits.owner), "cni": runtime.cni.map { .string($0.configurations) } ?? .null,
      "podCIDRs": .array(await runtime.ranges.map { .string($0) }),
    ]
    return .init(
      status: .init(conditions: [.init(type: "RuntimeReady", status: true), network]),
      info: request.verbose ? ["config": configuration.text()] : [:],
      runtimeHandlers: RuntimeHandler.allCases.map { .init(name: $0.rawValue, features: $0.features) },
      features: .init(supplementalGroupsPolicy: true))
  }

  func runtimeConfig(_ request: CRI.RuntimeConfigRequest, _ context: GRPCContext) -> CRI.RuntimeConfigResponse {
    .init(linux: .init(cgroupDriver: .cgroupfs))
  }

  func updateRuntimeConfig(_ request: CRI.UpdateRuntimeConfigRequest, _ context: GRPCContext) async throws
    -> CRI.UpdateRuntimeConfigResponse
  {
    try await runtime.setRanges(request.runtimeConfig?.networkConfig?.podCidr ?? "")
    return .init()
  }

  func getContainerEvents(
    _ request: CRI.GetEventsRequest, _ responses: GRPCResponses<CRI.ContainerEventResponse>, _ context: GRPCContext
  ) async throws {
    let events = await runtime.events()
    try await responses.begin()
    for await event in events { try await responses.send(event) }
    throw GRPCError(.unavailable, "events may be missing from here on; list the containers again")
  }

  // MARK: Sandboxes

  func runPodSandbox(_ request: CRI.RunPodSandboxRequest, _ context: GRPCContext) async throws
    -> CRI.RunPodSandboxResponse
  {
    .init(podSandboxId: try await runtime.runSandbox(request.config ?? .init(), handler: request.runtimeHandler))
  }

  func stopPodSandbox(_ request: CRI.StopPodSandboxRequest, _ context: GRPCContext) async throws
    -> CRI.StopPodSandboxResponse
  {
    try await runtime.stopSandbox(request.podSandboxId)
    return .init()
  }

  func removePodSandbox(_ request: CRI.RemovePodSandboxRequest, _ context: GRPCContext) async throws
    -> CRI.RemovePodSandboxResponse
  {
    try await runtime.removeSandbox(request.podSandboxId)
    return .init()
  }

  func podSandboxStatus(_ request: CRI.PodSandboxStatusRequest, _ context: GRPCContext) async throws
    -> CRI.PodSandboxStatusResponse
  {
    let (time, sandbox) = (PodRuntime.now, try await runtime.sandbox(request.podSandboxId))
    let pid = request.verbose ? try? await runtime.node.status(cell: sandbox.id).supervisorPid : nil
    return .init(
      status: sandbox.status, info: request.verbose ? Self.info(pid: pid) : [:],
      containersStatuses: await runtime.containers(of: sandbox.id).map(\.status), timestamp: time)
  }

  /// Where tools look for the process.
  private static func info(pid: Int32?) -> [String: String] { ["info": "{\"pid\":\(pid ?? 0)}"] }

  func listPodSandbox(_ request: CRI.ListPodSandboxRequest, _ context: GRPCContext) async -> CRI.ListPodSandboxResponse
  {
    .init(items: await runtime.list(request.filter ?? CRI.PodSandboxFilter()).map(\.summary))
  }

  func updatePodSandboxResources(_ request: CRI.UpdatePodSandboxResourcesRequest, _ context: GRPCContext) async throws
    -> CRI.UpdatePodSandboxResourcesResponse
  {
    try await runtime.noteResources(request)
    return .init()
  }

  // MARK: Containers

  func createContainer(_ request: CRI.CreateContainerRequest, _ context: GRPCContext) async throws
    -> CRI.CreateContainerResponse
  {
    let id = try await runtime.createContainer(request.config ?? .init(), in: request.podSandboxId)
    // Its name must be free when the caller tries again.
    if Task.isCancelled {
      try await runtime.removeContainer(id)
      throw GRPCError(.cancelled)
    }
    return .init(containerId: id)
  }

  func startContainer(_ request: CRI.StartContainerRequest, _ context: GRPCContext) async throws
    -> CRI.StartContainerResponse
  {
    try await runtime.startContainer(request.containerId)
    return .init()
  }

  func stopContainer(_ request: CRI.StopContainerRequest, _ context: GRPCContext) async throws
    -> CRI.StopContainerResponse
  {
    try await runtime.stopContainer(request.containerId, grace: Duration(timeout: request.timeout))
    return .init()
  }

  func removeContainer(_ request: CRI.RemoveContainerRequest, _ context: GRPCContext) async throws
    -> CRI.RemoveContainerResponse
  {
    try await runtime.removeContainer(request.containerId)
    return .init()
  }

  func listContainers(_ request: CRI.ListContainersRequest, _ context: GRPCContext) async -> CRI.ListContainersResponse
  {
    .init(containers: await runtime.list(request.filter ?? CRI.ContainerFilter()).map(\.summary))
  }

  func containerStatus(_ request: CRI.ContainerStatusRequest, _ context: GRPCContext) async throws
    -> CRI.ContainerStatusResponse
  {
    let container = try await runtime.container(request.containerId)
    guard request.verbose else { return .init(status: container.status) }
    let process = try? await runtime.node.status(cell: container.id, process: ContainerPlan.processID)
    return .init(status: container.status, info: Self.info(pid: process?.state.pid))
  }

  func updateContainerResources(_ request: CRI.UpdateContainerResourcesRequest, _ context: GRPCContext) async throws
    -> CRI.UpdateContainerResourcesResponse
  {
    try await runtime.update(request.containerId, request.linux ?? .init())
    return .init()
  }

  func reopenContainerLog(_ request: CRI.ReopenContainerLogRequest, _ context: GRPCContext) async throws
    -> CRI.ReopenContainerLogResponse
  {
    try await runtime.reopenLog(request.containerId)
    return .init()
  }

  func checkpointContainer(_ request: CRI.CheckpointContainerRequest, _ context: GRPCContext) throws
    -> CRI.CheckpointContainerResponse
  {
    throw GRPCError(.unimplemented, "checkpoints of containers need CRIU, which this runtime does not use")
  }

  // MARK: Figures

  func containerStats(_ request: CRI.ContainerStatsRequest, _ context: GRPCContext) async throws
    -> CRI.ContainerStatsResponse
  {
    .init(stats: await runtime.stats(of: try await runtime.container(request.containerId)))
  }

  func listContainerStats(_ request: CRI.ListContainerStatsRequest, _ context: GRPCContext) async
    -> CRI.ListContainerStatsResponse
  {
    .init(stats: await runtime.stats(request.filter ?? CRI.ContainerStatsFilter()))
  }

  func podSandboxStats(_ request: CRI.PodSandboxStatsRequest, _ context: GRPCContext) async throws
    -> CRI.PodSandboxStatsResponse
  {
    .init(stats: await runtime.stats(of: try await runtime.readySandbox(request.podSandboxId)))
  }

  func listPodSandboxStats(_ request: CRI.ListPodSandboxStatsRequest, _ context: GRPCContext) async
    -> CRI.ListPodSandboxStatsResponse
  {
    .init(stats: await runtime.stats(request.filter ?? CRI.PodSandboxStatsFilter()))
  }

  func listMetricDescriptors(_ request: CRI.ListMetricDescriptorsRequest, _ context: GRPCContext)
    -> CRI.ListMetricDescriptorsResponse
  {
    .init(descriptors: PodMetrics.descriptors)
  }

  func listPodSandboxMetrics(_ request: CRI.ListPodSandboxMetricsRequest, _ context: GRPCContext) async
    -> CRI.ListPodSandboxMetricsResponse
  {
    .init(podMetrics: await runtime.stats(CRI.PodSandboxStatsFilter()).map(PodMetrics.metrics))
  }
}

extension PodRuntime {
  fileprivate func networkCondition() -> CRI.RuntimeCondition {
    do throws(GRPCError) { _ = try cni?.network() } catch {
      return .init(type: "NetworkReady", status: false, reason: "NetworkPluginNotReady", message: error.message)
    }
    return .init(type: "NetworkReady", status: true)
  }
}

extension Duration {
  /// At most ten years, with which clocks can still calculate.
  init(timeout seconds: Int64) { self = .seconds(min(max(0, seconds), 10 * 365 * 86400)) }
}
