import Checkout
import Foundation
import JSON
import Model
import Testing
import YAML

@testable import Gateway

@Suite struct ContractTests {
  private static let root = checkout

  /// Every route of a system is in its part of the OpenAPI description, and vice versa. The end-to-end tests call
  /// everything in the description.
  @Test(arguments: [
    ("Compatibility/AetherSwarm/AetherSwarmAPI", "aether-swarm"),
    ("Compatibility/Aetherium/AetheriumAPI", "aetherium"),
    ("Compatibility/Compose/ComposeService", "compose"),
    ("ControlPlane/Gateway", "openapi"),
    ("Systems/Agents/AgentService", "agents"),
    ("Systems/Apps/AppService", "apps"),
    ("Systems/Automata/AutomatonService", "automata"),
    ("Systems/Automata/Wires/WireService", "wires"),
    ("Systems/Cluster/ClusterService", "cluster"),
    ("Systems/Containers/Cells/CellService", "cells"),
    ("Systems/Containers/Cells/Discovery", "discovery"),
    ("Systems/Containers/Images/BuildService", "builds"),
    ("Systems/Containers/Images/ImageService", "images"),
    ("Systems/Containers/Jobs/JobService", "jobs"),
    ("Systems/Containers/Volumes/VolumeService", "volumes"),
    ("Systems/Devices/DeviceService", "devices"),
    ("Systems/Devices/DeviceTelemetry", "device-telemetry"),
    ("Systems/Devices/PlacementService", "placements"),
    ("Systems/Devices/RolloutService", "rollouts"),
    ("Systems/Machines/MachineService", "machines"),
    ("Systems/Operations/Alerts/AlertService", "alerts"),
    ("Systems/Operations/Console/ConsoleService", "console"),
    ("Systems/Operations/History/HistoryService", "history"),
    ("Systems/Operations/Host/HostService", "host"),
    ("Systems/Operations/Recovery/BackupService", "backups"),
    ("Systems/Operations/Recovery/TrashService", "trash"),
    ("Systems/Operations/Secrets/SecretService", "secrets"),
    ("Systems/Swarm/SwarmService", "swarms"),
  ])
  func routesAndContractAgree(_ module: String, _ part: String) throws {
    let folder = ContractTests.root.appendingPathComponent("Sources/\(module)").path
    let route = try Regex(#"Route\(\s*\.([a-z]+),\s*"([^"]+)""#, as: (Substring, Substring, Substring).self)
    let constant = try Regex(#"static let (\w+) = ("/v1/[^"]+")"#, as: (Substring, Substring, Substring).self)
    var routes: Set<String> = []
    var hasWorkloads = false
    let foldersWithRoutes = ["Workloads/", "Spending/", "Passwords/"]
    for file in try FileManager.default.subpathsOfDirectory(atPath: folder)
    where file.hasSuffix(".swift") && file != "ControlSocket.swift"
      && (!file.contains("/") || foldersWithRoutes.contains(where: file.hasPrefix) || module == "ControlPlane/Gateway")
    {
      var text = try String(contentsOfFile: "\(folder)/\(file)", encoding: .utf8)
      // A route may take its path from a constant in the same file.
      for match in text.matches(of: constant) { text.replace("Self.\(match.output.1)", with: match.output.2) }
      hasWorkloads = hasWorkloads || text.contains("Workload(")
      for match in text.matches(of: route) { routes.insert("\(match.output.1) \(match.output.2)") }
    }
    let file = ContractTests.root.appendingPathComponent("schemas/\(part).yaml")
    let contract = try #require(try YAML.parse([UInt8](Data(contentsOf: file))).first).value
    var documented: Set<String> = []
    for path in contract["paths"]?.objectValue?.members ?? [] {
      for method in path.value.objectValue?.names ?? [] { documented.insert("\(method) \(path.name)") }
    }
    // The gateway makes the routes of verbs; the scenarios of verbs compare those with the description.
    let verbs = Set(Verb.allCases.filter { $0 != .events }.map { "/{name}/" + $0.segment })
    if hasWorkloads { routes.formUnion(documented.filter { verbs.contains(where: $0.hasSuffix) }) }
    #expect(!routes.isEmpty)
    #expect(routes.subtracting(documented).sorted() == [], "routes that the contract lacks")
    #expect(documented.subtracting(routes).sorted() == [], "what the contract has and no route does")
  }

  /// The parts are merged, so a name in two of them would change both.
  @Test func namesAreUnique() throws {
    let folder = ContractTests.root.appendingPathComponent("schemas")
    var names: [String] = []
    for file in try FileManager.default.contentsOfDirectory(atPath: folder.path) where file.hasSuffix(".yaml") {
      let part = try #require(try YAML.parse([UInt8](Data(contentsOf: folder.appendingPathComponent(file)))).first)
      for group in part.value["components"]?.objectValue?.members ?? [] {
        names += (group.value.objectValue?.names ?? []).map { "\(group.name)/\($0)" }
      }
      for path in part.value["paths"]?.objectValue?.members ?? [] {
        names += (path.value.objectValue?.members ?? []).compactMap { $0.value["operationId"]?.stringValue }
      }
    }
    #expect(Dictionary(grouping: names) { $0 }.filter { $0.value.count > 1 }.keys.sorted() == [])
  }
}
