import ACPCommands
import AetherSwarmCommands
import AgentCommands
import AlertCommands
import AppCommands
import AuraeCommands
import AutomatonCommands
import CellCommands
import Client
import ClusterCommands
import ComposeCommands
import ConsoleCommands
import DeviceCommands
import E2BCommands
import HostCommands
import ImageCommands
import JobCommands
import MCPCommands
import MachineCommands
import OpenAICommands
import RecoveryCommands
import SecretCommands
import SwarmCommands
import VolumeCommands

/// The systems that this command line supports.
let systems: [CommandSet] = [
  CellCommands.all, MachineCommands.all, AgentCommands.all, AutomatonCommands.all, AppCommands.all, ImageCommands.all,
  SwarmCommands.all, SecretCommands.all, HostCommands.all, JobCommands.all, AlertCommands.all, ConsoleCommands.all,
  DeviceCommands.all, MCPCommands.all, VolumeCommands.all, ComposeCommands.all, ClusterCommands.all,
  RecoveryCommands.all, ACPCommand.all, E2BCommands.all, OpenAICommands.all, AetherSwarmCommands.all,
  AuraeCommands.all,
]
