import AgentService
import AlertService
import MachineService
import Guest
import AppService
import AuraeAPI
import AutomatonService
import CellService
import ConsoleService
import Discovery
import Gateway
import HostService
import ImageService
import JobService
import SecretService
import SwarmService
import WireService

/// The systems of this daemon, in the order of their start: those that others use come first.
let systems: [any ServicePlan] = [
  Planned<SecretService>(), Planned<ImageService>(), Planned<HostService>(), Planned<CellService>(),
  Planned<DeploymentService>(), Planned<MachineService>(), Planned<DiscoveryService>(), Planned<AuraeService>(),
  Planned<GuestService>(),
  Planned<AutomatonService>(), Planned<AppService>(), Planned<AgentService>(), Planned<SwarmService>(),
  Planned<JobService<CellService>>(), Planned<AlertService>(), Planned<ConsoleService>(),
  // Last, and so stopped first: wires deliver safe values to apps and cells that still run.
  Planned<WireService>(),
]
