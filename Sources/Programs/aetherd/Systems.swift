import AetherSwarmAPI
import AetheriumAPI
import AgentService
import AlertService
import AppService
import Apps
import AuraeAPI
import AutomatonService
import BackupService
import BuildService
import CRIService
import CellService
import ClusterService
import ComposeService
import Confinement
import ConsoleService
import DeviceService
import DeviceTelemetry
import Discovery
import DiskService
import E2BService
import Egress
import Gateway
import Guest
import HistoryService
import HostService
import IdentityService
import ImageService
import Images
import JobService
import KubernetesService
import MCPService
import MachineService
import Node
import OpenAIService
import PlacementService
import RolloutService
import RouteService
import SecretService
import SwarmService
import TrashService
import VolumeService
import WireService

/// The systems of this daemon, in the order of their start: those that others use come first.
let systems: [any ServicePlan] = [
  Planned<SecretService>(), Planned<ImageService>(), Planned<HostService>(), Planned<VolumeService>(),
  Planned<IdentityService>(),
  Planned<CellService>(), Planned<NetworkService>(), Planned<DeploymentService>(),
  Planned<MachineService>(), Planned<DiscoveryService>(), Planned<CRIService>(), Planned<AuraeService>(),
  Planned<GuestService>(),
  Planned<BuildService>(), Planned<RouteService>(), Planned<KubernetesService>(),
  Planned<DeviceService>(), Planned<DeviceTelemetryService>(), Planned<PlacementService>(), Planned<RolloutService>(),
  Planned<AutomatonService>(), Planned<AppService>(),
  // First, since no other adapter may see the requests for the inside of a sandbox.
  Planned<E2BService>(), Planned<AgentService>(), Planned<OpenAIService>(),
  Planned<SwarmService>(), Planned<AetherSwarmService>(),
  Planned<JobService<CellService>>(), Planned<AlertService>(), Planned<ConsoleService>(),
  Planned<AetheriumService>(), Planned<MCPService>(), Planned<ComposeService>(),
  // Stopped before those above: wires deliver safe values to apps and cells that still run.
  Planned<WireService>(),
  Planned<HistoryService>(),
  // After all that have data.
  Planned<TrashService>(), Planned<BackupService>(), Planned<DiskService>(),
  // Last: a node offers and mirrors the kinds of the systems before it.
  Planned<ClusterService>(),
]

/// What runs in confined children.
let roles: [Role] = [.routes, .dialer, .names, .egress, .unpacker, .apps]
