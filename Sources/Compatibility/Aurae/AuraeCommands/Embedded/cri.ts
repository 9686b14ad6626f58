// deno-fmt-ignore-file
// Written by scripts/generate from proto/runtime/v1/api.proto; do not edit.

import { ServiceClient } from "./calls.ts";
import { enumFromJSON, enumToJSON, type Message, MessageType } from "./messages.ts";

export const protobufPackage = "runtime.v1";

export enum Protocol {
  TCP = 0,
  UDP = 1,
  SCTP = 2,
  UNRECOGNIZED = -1,
}
export const protocolFromJSON = (value: unknown): Protocol => enumFromJSON(Protocol, value);
export const protocolToJSON = (value: Protocol): string => enumToJSON(Protocol, value);

export enum MountPropagation {
  PROPAGATION_PRIVATE = 0,
  PROPAGATION_HOST_TO_CONTAINER = 1,
  PROPAGATION_BIDIRECTIONAL = 2,
  UNRECOGNIZED = -1,
}
export const mountPropagationFromJSON = (value: unknown): MountPropagation => enumFromJSON(MountPropagation, value);
export const mountPropagationToJSON = (value: MountPropagation): string => enumToJSON(MountPropagation, value);

export enum NamespaceMode {
  POD = 0,
  CONTAINER = 1,
  NODE = 2,
  TARGET = 3,
  UNRECOGNIZED = -1,
}
export const namespaceModeFromJSON = (value: unknown): NamespaceMode => enumFromJSON(NamespaceMode, value);
export const namespaceModeToJSON = (value: NamespaceMode): string => enumToJSON(NamespaceMode, value);

export enum SupplementalGroupsPolicy {
  Merge = 0,
  Strict = 1,
  UNRECOGNIZED = -1,
}
export const supplementalGroupsPolicyFromJSON = (value: unknown): SupplementalGroupsPolicy => enumFromJSON(SupplementalGroupsPolicy, value);
export const supplementalGroupsPolicyToJSON = (value: SupplementalGroupsPolicy): string => enumToJSON(SupplementalGroupsPolicy, value);

export enum PodSandboxState {
  SANDBOX_READY = 0,
  SANDBOX_NOTREADY = 1,
  UNRECOGNIZED = -1,
}
export const podSandboxStateFromJSON = (value: unknown): PodSandboxState => enumFromJSON(PodSandboxState, value);
export const podSandboxStateToJSON = (value: PodSandboxState): string => enumToJSON(PodSandboxState, value);

export enum Signal {
  RUNTIME_DEFAULT = 0,
  SIGABRT = 1,
  SIGALRM = 2,
  SIGBUS = 3,
  SIGCHLD = 4,
  SIGCLD = 5,
  SIGCONT = 6,
  SIGFPE = 7,
  SIGHUP = 8,
  SIGILL = 9,
  SIGINT = 10,
  SIGIO = 11,
  SIGIOT = 12,
  SIGKILL = 13,
  SIGPIPE = 14,
  SIGPOLL = 15,
  SIGPROF = 16,
  SIGPWR = 17,
  SIGQUIT = 18,
  SIGSEGV = 19,
  SIGSTKFLT = 20,
  SIGSTOP = 21,
  SIGSYS = 22,
  SIGTERM = 23,
  SIGTRAP = 24,
  SIGTSTP = 25,
  SIGTTIN = 26,
  SIGTTOU = 27,
  SIGURG = 28,
  SIGUSR1 = 29,
  SIGUSR2 = 30,
  SIGVTALRM = 31,
  SIGWINCH = 32,
  SIGXCPU = 33,
  SIGXFSZ = 34,
  SIGRTMIN = 35,
  SIGRTMINPLUS1 = 36,
  SIGRTMINPLUS2 = 37,
  SIGRTMINPLUS3 = 38,
  SIGRTMINPLUS4 = 39,
  SIGRTMINPLUS5 = 40,
  SIGRTMINPLUS6 = 41,
  SIGRTMINPLUS7 = 42,
  SIGRTMINPLUS8 = 43,
  SIGRTMINPLUS9 = 44,
  SIGRTMINPLUS10 = 45,
  SIGRTMINPLUS11 = 46,
  SIGRTMINPLUS12 = 47,
  SIGRTMINPLUS13 = 48,
  SIGRTMINPLUS14 = 49,
  SIGRTMINPLUS15 = 50,
  SIGRTMAXMINUS14 = 51,
  SIGRTMAXMINUS13 = 52,
  SIGRTMAXMINUS12 = 53,
  SIGRTMAXMINUS11 = 54,
  SIGRTMAXMINUS10 = 55,
  SIGRTMAXMINUS9 = 56,
  SIGRTMAXMINUS8 = 57,
  SIGRTMAXMINUS7 = 58,
  SIGRTMAXMINUS6 = 59,
  SIGRTMAXMINUS5 = 60,
  SIGRTMAXMINUS4 = 61,
  SIGRTMAXMINUS3 = 62,
  SIGRTMAXMINUS2 = 63,
  SIGRTMAXMINUS1 = 64,
  SIGRTMAX = 65,
  UNRECOGNIZED = -1,
}
export const signalFromJSON = (value: unknown): Signal => enumFromJSON(Signal, value);
export const signalToJSON = (value: Signal): string => enumToJSON(Signal, value);

export enum ContainerState {
  CONTAINER_CREATED = 0,
  CONTAINER_RUNNING = 1,
  CONTAINER_EXITED = 2,
  CONTAINER_UNKNOWN = 3,
  UNRECOGNIZED = -1,
}
export const containerStateFromJSON = (value: unknown): ContainerState => enumFromJSON(ContainerState, value);
export const containerStateToJSON = (value: ContainerState): string => enumToJSON(ContainerState, value);

export enum ContainerEventType {
  CONTAINER_CREATED_EVENT = 0,
  CONTAINER_STARTED_EVENT = 1,
  CONTAINER_STOPPED_EVENT = 2,
  CONTAINER_DELETED_EVENT = 3,
  UNRECOGNIZED = -1,
}
export const containerEventTypeFromJSON = (value: unknown): ContainerEventType => enumFromJSON(ContainerEventType, value);
export const containerEventTypeToJSON = (value: ContainerEventType): string => enumToJSON(ContainerEventType, value);

export enum MetricType {
  COUNTER = 0,
  GAUGE = 1,
  UNRECOGNIZED = -1,
}
export const metricTypeFromJSON = (value: unknown): MetricType => enumFromJSON(MetricType, value);
export const metricTypeToJSON = (value: MetricType): string => enumToJSON(MetricType, value);

export enum CgroupDriver {
  SYSTEMD = 0,
  CGROUPFS = 1,
  UNRECOGNIZED = -1,
}
export const cgroupDriverFromJSON = (value: unknown): CgroupDriver => enumFromJSON(CgroupDriver, value);
export const cgroupDriverToJSON = (value: CgroupDriver): string => enumToJSON(CgroupDriver, value);

export const VersionRequest: MessageType = new MessageType(() => ({
  version: [1, "string"],
}));

export const VersionResponse: MessageType = new MessageType(() => ({
  version: [1, "string"],
  runtimeName: [2, "string"],
  runtimeVersion: [3, "string"],
  runtimeApiVersion: [4, "string"],
}));

export const DNSConfig: MessageType = new MessageType(() => ({
  servers: [1, "string", "repeated"],
  searches: [2, "string", "repeated"],
  options: [3, "string", "repeated"],
}));

export const PortMapping: MessageType = new MessageType(() => ({
  protocol: [1, Protocol],
  containerPort: [2, "int32"],
  hostPort: [3, "int32"],
  hostIp: [4, "string"],
}));

export const Mount: MessageType = new MessageType(() => ({
  containerPath: [1, "string"],
  hostPath: [2, "string"],
  readonly: [3, "bool"],
  selinuxRelabel: [4, "bool"],
  propagation: [5, MountPropagation],
  uidMappings: [6, IDMapping, "repeated"],
  gidMappings: [7, IDMapping, "repeated"],
  recursiveReadOnly: [8, "bool"],
  image: [9, ImageSpec],
  imageSubPath: [10, "string"],
}));

export const IDMapping: MessageType = new MessageType(() => ({
  hostId: [1, "uint32"],
  containerId: [2, "uint32"],
  length: [3, "uint32"],
}));

export const UserNamespace: MessageType = new MessageType(() => ({
  mode: [1, NamespaceMode],
  uids: [2, IDMapping, "repeated"],
  gids: [3, IDMapping, "repeated"],
}));

export const NamespaceOption: MessageType = new MessageType(() => ({
  network: [1, NamespaceMode],
  pid: [2, NamespaceMode],
  ipc: [3, NamespaceMode],
  targetId: [4, "string"],
  usernsOptions: [5, UserNamespace],
}));

export const Int64Value: MessageType = new MessageType(() => ({
  value: [1, "int64"],
}));

export const LinuxSandboxSecurityContext: MessageType = new MessageType(() => ({
  namespaceOptions: [1, NamespaceOption],
  selinuxOptions: [2, SELinuxOption],
  runAsUser: [3, Int64Value],
  readonlyRootfs: [4, "bool"],
  supplementalGroups: [5, "int64", "repeated"],
  privileged: [6, "bool"],
  seccompProfilePath: [7, "string"],
  runAsGroup: [8, Int64Value],
  seccomp: [9, SecurityProfile],
  apparmor: [10, SecurityProfile],
  supplementalGroupsPolicy: [11, SupplementalGroupsPolicy],
}));

export const SecurityProfile: MessageType = new MessageType(() => ({
  profileType: [1, SecurityProfile_ProfileType],
  localhostRef: [2, "string"],
}));

export enum SecurityProfile_ProfileType {
  RuntimeDefault = 0,
  Unconfined = 1,
  Localhost = 2,
  UNRECOGNIZED = -1,
}
export const securityProfile_ProfileTypeFromJSON = (value: unknown): SecurityProfile_ProfileType => enumFromJSON(SecurityProfile_ProfileType, value);
export const securityProfile_ProfileTypeToJSON = (value: SecurityProfile_ProfileType): string => enumToJSON(SecurityProfile_ProfileType, value);

export const LinuxPodSandboxConfig: MessageType = new MessageType(() => ({
  cgroupParent: [1, "string"],
  securityContext: [2, LinuxSandboxSecurityContext],
  sysctls: [3, "string", "map"],
  overhead: [4, LinuxContainerResources],
  resources: [5, LinuxContainerResources],
}));

export const PodSandboxMetadata: MessageType = new MessageType(() => ({
  name: [1, "string"],
  uid: [2, "string"],
  namespace: [3, "string"],
  attempt: [4, "uint32"],
}));

export const PodSandboxConfig: MessageType = new MessageType(() => ({
  metadata: [1, PodSandboxMetadata],
  hostname: [2, "string"],
  logDirectory: [3, "string"],
  dnsConfig: [4, DNSConfig],
  portMappings: [5, PortMapping, "repeated"],
  labels: [6, "string", "map"],
  annotations: [7, "string", "map"],
  linux: [8, LinuxPodSandboxConfig],
  windows: [9, WindowsConfig],
}));

export const RunPodSandboxRequest: MessageType = new MessageType(() => ({
  config: [1, PodSandboxConfig],
  runtimeHandler: [2, "string"],
}));

export const RunPodSandboxResponse: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
}));

export const StopPodSandboxRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
}));

export const StopPodSandboxResponse: MessageType = new MessageType(() => ({}));

export const RemovePodSandboxRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
}));

export const RemovePodSandboxResponse: MessageType = new MessageType(() => ({}));

export const PodSandboxStatusRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
  verbose: [2, "bool"],
}));

export const PodIP: MessageType = new MessageType(() => ({
  ip: [1, "string"],
}));

export const PodSandboxNetworkStatus: MessageType = new MessageType(() => ({
  ip: [1, "string"],
  additionalIps: [2, PodIP, "repeated"],
}));

export const Namespace: MessageType = new MessageType(() => ({
  options: [2, NamespaceOption],
}));

export const LinuxPodSandboxStatus: MessageType = new MessageType(() => ({
  namespaces: [1, Namespace],
}));

export const PodSandboxStatus: MessageType = new MessageType(() => ({
  id: [1, "string"],
  metadata: [2, PodSandboxMetadata],
  state: [3, PodSandboxState],
  createdAt: [4, "int64"],
  network: [5, PodSandboxNetworkStatus],
  linux: [6, LinuxPodSandboxStatus],
  labels: [7, "string", "map"],
  annotations: [8, "string", "map"],
  runtimeHandler: [9, "string"],
}));

export const PodSandboxStatusResponse: MessageType = new MessageType(() => ({
  status: [1, PodSandboxStatus],
  info: [2, "string", "map"],
  containersStatuses: [3, ContainerStatus, "repeated"],
  timestamp: [4, "int64"],
}));

export const PodSandboxStateValue: MessageType = new MessageType(() => ({
  state: [1, PodSandboxState],
}));

export const PodSandboxFilter: MessageType = new MessageType(() => ({
  id: [1, "string"],
  state: [2, PodSandboxStateValue],
  labelSelector: [3, "string", "map"],
}));

export const ListPodSandboxRequest: MessageType = new MessageType(() => ({
  filter: [1, PodSandboxFilter],
}));

export const PodSandbox: MessageType = new MessageType(() => ({
  id: [1, "string"],
  metadata: [2, PodSandboxMetadata],
  state: [3, PodSandboxState],
  createdAt: [4, "int64"],
  labels: [5, "string", "map"],
  annotations: [6, "string", "map"],
  runtimeHandler: [7, "string"],
}));

export const ListPodSandboxResponse: MessageType = new MessageType(() => ({
  items: [1, PodSandbox, "repeated"],
}));

export const PodSandboxStatsRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
}));

export const PodSandboxStatsResponse: MessageType = new MessageType(() => ({
  stats: [1, PodSandboxStats],
}));

export const PodSandboxStatsFilter: MessageType = new MessageType(() => ({
  id: [1, "string"],
  labelSelector: [2, "string", "map"],
}));

export const ListPodSandboxStatsRequest: MessageType = new MessageType(() => ({
  filter: [1, PodSandboxStatsFilter],
}));

export const ListPodSandboxStatsResponse: MessageType = new MessageType(() => ({
  stats: [1, PodSandboxStats, "repeated"],
}));

export const PodSandboxAttributes: MessageType = new MessageType(() => ({
  id: [1, "string"],
  metadata: [2, PodSandboxMetadata],
  labels: [3, "string", "map"],
  annotations: [4, "string", "map"],
}));

export const PodSandboxStats: MessageType = new MessageType(() => ({
  attributes: [1, PodSandboxAttributes],
  linux: [2, LinuxPodSandboxStats],
}));

export const LinuxPodSandboxStats: MessageType = new MessageType(() => ({
  cpu: [1, CpuUsage],
  memory: [2, MemoryUsage],
  network: [3, NetworkUsage],
  process: [4, ProcessUsage],
  containers: [5, ContainerStats, "repeated"],
}));

export const NetworkUsage: MessageType = new MessageType(() => ({
  timestamp: [1, "int64"],
  defaultInterface: [2, NetworkInterfaceUsage],
  interfaces: [3, NetworkInterfaceUsage, "repeated"],
}));

export const NetworkInterfaceUsage: MessageType = new MessageType(() => ({
  name: [1, "string"],
  rxBytes: [2, UInt64Value],
  rxErrors: [3, UInt64Value],
  txBytes: [4, UInt64Value],
  txErrors: [5, UInt64Value],
}));

export const ProcessUsage: MessageType = new MessageType(() => ({
  timestamp: [1, "int64"],
  processCount: [2, UInt64Value],
}));

export const ImageSpec: MessageType = new MessageType(() => ({
  image: [1, "string"],
  annotations: [2, "string", "map"],
  userSpecifiedImage: [18, "string"],
  runtimeHandler: [19, "string"],
}));

export const KeyValue: MessageType = new MessageType(() => ({
  key: [1, "string"],
  value: [2, "string"],
}));

export const LinuxContainerResources: MessageType = new MessageType(() => ({
  cpuPeriod: [1, "int64"],
  cpuQuota: [2, "int64"],
  cpuShares: [3, "int64"],
  memoryLimitInBytes: [4, "int64"],
  oomScoreAdj: [5, "int64"],
  cpusetCpus: [6, "string"],
  cpusetMems: [7, "string"],
  hugepageLimits: [8, HugepageLimit, "repeated"],
  unified: [9, "string", "map"],
  memorySwapLimitInBytes: [10, "int64"],
}));

export const HugepageLimit: MessageType = new MessageType(() => ({
  pageSize: [1, "string"],
  limit: [2, "uint64"],
}));

export const SELinuxOption: MessageType = new MessageType(() => ({
  user: [1, "string"],
  role: [2, "string"],
  type: [3, "string"],
  level: [4, "string"],
}));

export const Capability: MessageType = new MessageType(() => ({
  addCapabilities: [1, "string", "repeated"],
  dropCapabilities: [2, "string", "repeated"],
  addAmbientCapabilities: [3, "string", "repeated"],
}));

export const LinuxContainerSecurityContext: MessageType = new MessageType(() => ({
  capabilities: [1, Capability],
  privileged: [2, "bool"],
  namespaceOptions: [3, NamespaceOption],
  selinuxOptions: [4, SELinuxOption],
  runAsUser: [5, Int64Value],
  runAsUsername: [6, "string"],
  readonlyRootfs: [7, "bool"],
  supplementalGroups: [8, "int64", "repeated"],
  apparmorProfile: [9, "string"],
  seccompProfilePath: [10, "string"],
  noNewPrivs: [11, "bool"],
  runAsGroup: [12, Int64Value],
  maskedPaths: [13, "string", "repeated"],
  readonlyPaths: [14, "string", "repeated"],
  seccomp: [15, SecurityProfile],
  apparmor: [16, SecurityProfile],
  supplementalGroupsPolicy: [17, SupplementalGroupsPolicy],
}));

export const LinuxContainerConfig: MessageType = new MessageType(() => ({
  resources: [1, LinuxContainerResources],
  securityContext: [2, LinuxContainerSecurityContext],
}));

export const ContainerMetadata: MessageType = new MessageType(() => ({
  name: [1, "string"],
  attempt: [2, "uint32"],
}));

export const Device: MessageType = new MessageType(() => ({
  containerPath: [1, "string"],
  hostPath: [2, "string"],
  permissions: [3, "string"],
}));

export const CDIDevice: MessageType = new MessageType(() => ({
  name: [1, "string"],
}));

export const ContainerConfig: MessageType = new MessageType(() => ({
  metadata: [1, ContainerMetadata],
  image: [2, ImageSpec],
  command: [3, "string", "repeated"],
  args: [4, "string", "repeated"],
  workingDir: [5, "string"],
  envs: [6, KeyValue, "repeated"],
  mounts: [7, Mount, "repeated"],
  devices: [8, Device, "repeated"],
  labels: [9, "string", "map"],
  annotations: [10, "string", "map"],
  logPath: [11, "string"],
  stdin: [12, "bool"],
  stdinOnce: [13, "bool"],
  tty: [14, "bool"],
  linux: [15, LinuxContainerConfig],
  windows: [16, WindowsConfig],
  CDIDevices: [17, CDIDevice, "repeated"],
  stopSignal: [18, Signal],
}));

export const CreateContainerRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
  config: [2, ContainerConfig],
  sandboxConfig: [3, PodSandboxConfig],
}));

export const CreateContainerResponse: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
}));

export const StartContainerRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
}));

export const StartContainerResponse: MessageType = new MessageType(() => ({}));

export const StopContainerRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  timeout: [2, "int64"],
}));

export const StopContainerResponse: MessageType = new MessageType(() => ({}));

export const RemoveContainerRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
}));

export const RemoveContainerResponse: MessageType = new MessageType(() => ({}));

export const ContainerStateValue: MessageType = new MessageType(() => ({
  state: [1, ContainerState],
}));

export const ContainerFilter: MessageType = new MessageType(() => ({
  id: [1, "string"],
  state: [2, ContainerStateValue],
  podSandboxId: [3, "string"],
  labelSelector: [4, "string", "map"],
}));

export const ListContainersRequest: MessageType = new MessageType(() => ({
  filter: [1, ContainerFilter],
}));

export const Container: MessageType = new MessageType(() => ({
  id: [1, "string"],
  podSandboxId: [2, "string"],
  metadata: [3, ContainerMetadata],
  image: [4, ImageSpec],
  imageRef: [5, "string"],
  state: [6, ContainerState],
  createdAt: [7, "int64"],
  labels: [8, "string", "map"],
  annotations: [9, "string", "map"],
  imageId: [10, "string"],
}));

export const ListContainersResponse: MessageType = new MessageType(() => ({
  containers: [1, Container, "repeated"],
}));

export const ContainerStatusRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  verbose: [2, "bool"],
}));

export const ContainerStatus: MessageType = new MessageType(() => ({
  id: [1, "string"],
  metadata: [2, ContainerMetadata],
  state: [3, ContainerState],
  createdAt: [4, "int64"],
  startedAt: [5, "int64"],
  finishedAt: [6, "int64"],
  exitCode: [7, "int32"],
  image: [8, ImageSpec],
  imageRef: [9, "string"],
  reason: [10, "string"],
  message: [11, "string"],
  labels: [12, "string", "map"],
  annotations: [13, "string", "map"],
  mounts: [14, Mount, "repeated"],
  logPath: [15, "string"],
  resources: [16, ContainerResources],
  imageId: [17, "string"],
  stopSignal: [19, Signal],
}));

export const ContainerStatusResponse: MessageType = new MessageType(() => ({
  status: [1, ContainerStatus],
  info: [2, "string", "map"],
}));

export const ContainerResources: MessageType = new MessageType(() => ({
  linux: [1, LinuxContainerResources],
}));

export const UpdateContainerResourcesRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  linux: [2, LinuxContainerResources],
  annotations: [4, "string", "map"],
}));

export const UpdateContainerResourcesResponse: MessageType = new MessageType(() => ({}));

export const ExecSyncRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  cmd: [2, "string", "repeated"],
  timeout: [3, "int64"],
}));

export const ExecSyncResponse: MessageType = new MessageType(() => ({
  stdout: [1, "bytes"],
  stderr: [2, "bytes"],
  exitCode: [3, "int32"],
}));

export const ExecRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  cmd: [2, "string", "repeated"],
  tty: [3, "bool"],
  stdin: [4, "bool"],
  stdout: [5, "bool"],
  stderr: [6, "bool"],
}));

export const ExecResponse: MessageType = new MessageType(() => ({
  url: [1, "string"],
}));

export const AttachRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  stdin: [2, "bool"],
  tty: [3, "bool"],
  stdout: [4, "bool"],
  stderr: [5, "bool"],
}));

export const AttachResponse: MessageType = new MessageType(() => ({
  url: [1, "string"],
}));

export const PortForwardRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
  port: [2, "int32", "repeated"],
}));

export const PortForwardResponse: MessageType = new MessageType(() => ({
  url: [1, "string"],
}));

export const ImageFilter: MessageType = new MessageType(() => ({
  image: [1, ImageSpec],
}));

export const ListImagesRequest: MessageType = new MessageType(() => ({
  filter: [1, ImageFilter],
}));

export const Image: MessageType = new MessageType(() => ({
  id: [1, "string"],
  repoTags: [2, "string", "repeated"],
  repoDigests: [3, "string", "repeated"],
  size: [4, "uint64"],
  uid: [5, Int64Value],
  username: [6, "string"],
  spec: [7, ImageSpec],
  pinned: [8, "bool"],
}));

export const ListImagesResponse: MessageType = new MessageType(() => ({
  images: [1, Image, "repeated"],
}));

export const ImageStatusRequest: MessageType = new MessageType(() => ({
  image: [1, ImageSpec],
  verbose: [2, "bool"],
}));

export const ImageStatusResponse: MessageType = new MessageType(() => ({
  image: [1, Image],
  info: [2, "string", "map"],
}));

export const AuthConfig: MessageType = new MessageType(() => ({
  username: [1, "string"],
  password: [2, "string"],
  auth: [3, "string"],
  serverAddress: [4, "string"],
  identityToken: [5, "string"],
  registryToken: [6, "string"],
}));

export const PullImageRequest: MessageType = new MessageType(() => ({
  image: [1, ImageSpec],
  auth: [2, AuthConfig],
  sandboxConfig: [3, PodSandboxConfig],
}));

export const PullImageResponse: MessageType = new MessageType(() => ({
  imageRef: [1, "string"],
}));

export const RemoveImageRequest: MessageType = new MessageType(() => ({
  image: [1, ImageSpec],
}));

export const RemoveImageResponse: MessageType = new MessageType(() => ({}));

export const NetworkConfig: MessageType = new MessageType(() => ({
  podCidr: [1, "string"],
}));

export const RuntimeConfig: MessageType = new MessageType(() => ({
  networkConfig: [1, NetworkConfig],
}));

export const UpdateRuntimeConfigRequest: MessageType = new MessageType(() => ({
  runtimeConfig: [1, RuntimeConfig],
}));

export const UpdateRuntimeConfigResponse: MessageType = new MessageType(() => ({}));

export const RuntimeCondition: MessageType = new MessageType(() => ({
  type: [1, "string"],
  status: [2, "bool"],
  reason: [3, "string"],
  message: [4, "string"],
}));

export const RuntimeStatus: MessageType = new MessageType(() => ({
  conditions: [1, RuntimeCondition, "repeated"],
}));

export const StatusRequest: MessageType = new MessageType(() => ({
  verbose: [1, "bool"],
}));

export const RuntimeHandlerFeatures: MessageType = new MessageType(() => ({
  recursiveReadOnlyMounts: [1, "bool"],
  userNamespaces: [2, "bool"],
}));

export const RuntimeHandler: MessageType = new MessageType(() => ({
  name: [1, "string"],
  features: [2, RuntimeHandlerFeatures],
}));

export const RuntimeFeatures: MessageType = new MessageType(() => ({
  supplementalGroupsPolicy: [1, "bool"],
}));

export const StatusResponse: MessageType = new MessageType(() => ({
  status: [1, RuntimeStatus],
  info: [2, "string", "map"],
  runtimeHandlers: [3, RuntimeHandler, "repeated"],
  features: [4, RuntimeFeatures],
}));

export const ImageFsInfoRequest: MessageType = new MessageType(() => ({}));

export const UInt64Value: MessageType = new MessageType(() => ({
  value: [1, "uint64"],
}));

export const FilesystemIdentifier: MessageType = new MessageType(() => ({
  mountpoint: [1, "string"],
}));

export const FilesystemUsage: MessageType = new MessageType(() => ({
  timestamp: [1, "int64"],
  fsId: [2, FilesystemIdentifier],
  usedBytes: [3, UInt64Value],
  inodesUsed: [4, UInt64Value],
}));

export const ImageFsInfoResponse: MessageType = new MessageType(() => ({
  imageFilesystems: [1, FilesystemUsage, "repeated"],
  containerFilesystems: [2, FilesystemUsage, "repeated"],
}));

export const ContainerStatsRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
}));

export const ContainerStatsResponse: MessageType = new MessageType(() => ({
  stats: [1, ContainerStats],
}));

export const ListContainerStatsRequest: MessageType = new MessageType(() => ({
  filter: [1, ContainerStatsFilter],
}));

export const ContainerStatsFilter: MessageType = new MessageType(() => ({
  id: [1, "string"],
  podSandboxId: [2, "string"],
  labelSelector: [3, "string", "map"],
}));

export const ListContainerStatsResponse: MessageType = new MessageType(() => ({
  stats: [1, ContainerStats, "repeated"],
}));

export const ContainerAttributes: MessageType = new MessageType(() => ({
  id: [1, "string"],
  metadata: [2, ContainerMetadata],
  labels: [3, "string", "map"],
  annotations: [4, "string", "map"],
}));

export const ContainerStats: MessageType = new MessageType(() => ({
  attributes: [1, ContainerAttributes],
  cpu: [2, CpuUsage],
  memory: [3, MemoryUsage],
  writableLayer: [4, FilesystemUsage],
  swap: [5, SwapUsage],
}));

export const CpuUsage: MessageType = new MessageType(() => ({
  timestamp: [1, "int64"],
  usageCoreNanoSeconds: [2, UInt64Value],
  usageNanoCores: [3, UInt64Value],
}));

export const MemoryUsage: MessageType = new MessageType(() => ({
  timestamp: [1, "int64"],
  workingSetBytes: [2, UInt64Value],
  availableBytes: [3, UInt64Value],
  usageBytes: [4, UInt64Value],
  rssBytes: [5, UInt64Value],
  pageFaults: [6, UInt64Value],
  majorPageFaults: [7, UInt64Value],
}));

export const SwapUsage: MessageType = new MessageType(() => ({
  timestamp: [1, "int64"],
  swapAvailableBytes: [2, UInt64Value],
  swapUsageBytes: [3, UInt64Value],
}));

export const ReopenContainerLogRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
}));

export const ReopenContainerLogResponse: MessageType = new MessageType(() => ({}));

export const CheckpointContainerRequest: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  location: [2, "string"],
  timeout: [3, "int64"],
}));

export const CheckpointContainerResponse: MessageType = new MessageType(() => ({}));

export const GetEventsRequest: MessageType = new MessageType(() => ({}));

export const ContainerEventResponse: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  containerEventType: [2, ContainerEventType],
  createdAt: [3, "int64"],
  podSandboxStatus: [4, PodSandboxStatus],
  containersStatuses: [5, ContainerStatus, "repeated"],
}));

export const ListMetricDescriptorsRequest: MessageType = new MessageType(() => ({}));

export const ListMetricDescriptorsResponse: MessageType = new MessageType(() => ({
  descriptors: [1, MetricDescriptor, "repeated"],
}));

export const MetricDescriptor: MessageType = new MessageType(() => ({
  name: [1, "string"],
  help: [2, "string"],
  labelKeys: [3, "string", "repeated"],
}));

export const ListPodSandboxMetricsRequest: MessageType = new MessageType(() => ({}));

export const ListPodSandboxMetricsResponse: MessageType = new MessageType(() => ({
  podMetrics: [1, PodSandboxMetrics, "repeated"],
}));

export const PodSandboxMetrics: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
  metrics: [2, Metric, "repeated"],
  containerMetrics: [3, ContainerMetrics, "repeated"],
}));

export const ContainerMetrics: MessageType = new MessageType(() => ({
  containerId: [1, "string"],
  metrics: [2, Metric, "repeated"],
}));

export const Metric: MessageType = new MessageType(() => ({
  name: [1, "string"],
  timestamp: [2, "int64"],
  metricType: [3, MetricType],
  labelValues: [4, "string", "repeated"],
  value: [5, UInt64Value],
}));

export const RuntimeConfigRequest: MessageType = new MessageType(() => ({}));

export const RuntimeConfigResponse: MessageType = new MessageType(() => ({
  linux: [1, LinuxRuntimeConfiguration],
}));

export const LinuxRuntimeConfiguration: MessageType = new MessageType(() => ({
  cgroupDriver: [1, CgroupDriver],
}));

export const UpdatePodSandboxResourcesRequest: MessageType = new MessageType(() => ({
  podSandboxId: [1, "string"],
  overhead: [2, LinuxContainerResources],
  resources: [3, LinuxContainerResources],
}));

export const UpdatePodSandboxResourcesResponse: MessageType = new MessageType(() => ({}));

export const WindowsConfig: MessageType = new MessageType(() => ({}));

export class RuntimeServiceClient extends ServiceClient {
  protected readonly service = "runtime.v1.RuntimeService";
  version(request: Message = {}): Promise<Message> {
    return this.unary("Version", VersionRequest, VersionResponse, request);
  }
  runPodSandbox(request: Message = {}): Promise<Message> {
    return this.unary("RunPodSandbox", RunPodSandboxRequest, RunPodSandboxResponse, request);
  }
  stopPodSandbox(request: Message = {}): Promise<Message> {
    return this.unary("StopPodSandbox", StopPodSandboxRequest, StopPodSandboxResponse, request);
  }
  removePodSandbox(request: Message = {}): Promise<Message> {
    return this.unary("RemovePodSandbox", RemovePodSandboxRequest, RemovePodSandboxResponse, request);
  }
  podSandboxStatus(request: Message = {}): Promise<Message> {
    return this.unary("PodSandboxStatus", PodSandboxStatusRequest, PodSandboxStatusResponse, request);
  }
  listPodSandbox(request: Message = {}): Promise<Message> {
    return this.unary("ListPodSandbox", ListPodSandboxRequest, ListPodSandboxResponse, request);
  }
  createContainer(request: Message = {}): Promise<Message> {
    return this.unary("CreateContainer", CreateContainerRequest, CreateContainerResponse, request);
  }
  startContainer(request: Message = {}): Promise<Message> {
    return this.unary("StartContainer", StartContainerRequest, StartContainerResponse, request);
  }
  stopContainer(request: Message = {}): Promise<Message> {
    return this.unary("StopContainer", StopContainerRequest, StopContainerResponse, request);
  }
  removeContainer(request: Message = {}): Promise<Message> {
    return this.unary("RemoveContainer", RemoveContainerRequest, RemoveContainerResponse, request);
  }
  listContainers(request: Message = {}): Promise<Message> {
    return this.unary("ListContainers", ListContainersRequest, ListContainersResponse, request);
  }
  containerStatus(request: Message = {}): Promise<Message> {
    return this.unary("ContainerStatus", ContainerStatusRequest, ContainerStatusResponse, request);
  }
  updateContainerResources(request: Message = {}): Promise<Message> {
    return this.unary("UpdateContainerResources", UpdateContainerResourcesRequest, UpdateContainerResourcesResponse, request);
  }
  reopenContainerLog(request: Message = {}): Promise<Message> {
    return this.unary("ReopenContainerLog", ReopenContainerLogRequest, ReopenContainerLogResponse, request);
  }
  execSync(request: Message = {}): Promise<Message> {
    return this.unary("ExecSync", ExecSyncRequest, ExecSyncResponse, request);
  }
  exec(request: Message = {}): Promise<Message> {
    return this.unary("Exec", ExecRequest, ExecResponse, request);
  }
  attach(request: Message = {}): Promise<Message> {
    return this.unary("Attach", AttachRequest, AttachResponse, request);
  }
  portForward(request: Message = {}): Promise<Message> {
    return this.unary("PortForward", PortForwardRequest, PortForwardResponse, request);
  }
  containerStats(request: Message = {}): Promise<Message> {
    return this.unary("ContainerStats", ContainerStatsRequest, ContainerStatsResponse, request);
  }
  listContainerStats(request: Message = {}): Promise<Message> {
    return this.unary("ListContainerStats", ListContainerStatsRequest, ListContainerStatsResponse, request);
  }
  podSandboxStats(request: Message = {}): Promise<Message> {
    return this.unary("PodSandboxStats", PodSandboxStatsRequest, PodSandboxStatsResponse, request);
  }
  listPodSandboxStats(request: Message = {}): Promise<Message> {
    return this.unary("ListPodSandboxStats", ListPodSandboxStatsRequest, ListPodSandboxStatsResponse, request);
  }
  updateRuntimeConfig(request: Message = {}): Promise<Message> {
    return this.unary("UpdateRuntimeConfig", UpdateRuntimeConfigRequest, UpdateRuntimeConfigResponse, request);
  }
  status(request: Message = {}): Promise<Message> {
    return this.unary("Status", StatusRequest, StatusResponse, request);
  }
  checkpointContainer(request: Message = {}): Promise<Message> {
    return this.unary("CheckpointContainer", CheckpointContainerRequest, CheckpointContainerResponse, request);
  }
  getContainerEvents(request: Message = {}): Promise<AsyncIterable<Message>> {
    return this.stream("GetContainerEvents", GetEventsRequest, ContainerEventResponse, request);
  }
  listMetricDescriptors(request: Message = {}): Promise<Message> {
    return this.unary("ListMetricDescriptors", ListMetricDescriptorsRequest, ListMetricDescriptorsResponse, request);
  }
  listPodSandboxMetrics(request: Message = {}): Promise<Message> {
    return this.unary("ListPodSandboxMetrics", ListPodSandboxMetricsRequest, ListPodSandboxMetricsResponse, request);
  }
  runtimeConfig(request: Message = {}): Promise<Message> {
    return this.unary("RuntimeConfig", RuntimeConfigRequest, RuntimeConfigResponse, request);
  }
  updatePodSandboxResources(request: Message = {}): Promise<Message> {
    return this.unary("UpdatePodSandboxResources", UpdatePodSandboxResourcesRequest, UpdatePodSandboxResourcesResponse, request);
  }
}

export class ImageServiceClient extends ServiceClient {
  protected readonly service = "runtime.v1.ImageService";
  listImages(request: Message = {}): Promise<Message> {
    return this.unary("ListImages", ListImagesRequest, ListImagesResponse, request);
  }
  imageStatus(request: Message = {}): Promise<Message> {
    return this.unary("ImageStatus", ImageStatusRequest, ImageStatusResponse, request);
  }
  pullImage(request: Message = {}): Promise<Message> {
    return this.unary("PullImage", PullImageRequest, PullImageResponse, request);
  }
  removeImage(request: Message = {}): Promise<Message> {
    return this.unary("RemoveImage", RemoveImageRequest, RemoveImageResponse, request);
  }
  imageFsInfo(request: Message = {}): Promise<Message> {
    return this.unary("ImageFsInfo", ImageFsInfoRequest, ImageFsInfoResponse, request);
  }
}
