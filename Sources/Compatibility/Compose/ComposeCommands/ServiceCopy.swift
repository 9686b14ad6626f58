import Arguments
import ComposeFormat
import ComposePlanning
import VolumeCommands

/// The `aether compose cp` command, which runs `aether cp` on the containers of a service.
enum ServiceCopy {
  static let command = Command(
    "cp", "Copy files and directories into or out of a service's containers",
    discussion: """
      One side is SERVICE:PATH. Files go to all replicas, and come from the first. Otherwise it works
      like aether cp.
      """,
    options: CopyCommand.command.options + [.value("index", nil, "N", "Only this replica")],
    operands: [
      Operand("SOURCE", "PATH, SERVICE:PATH, or - for standard input", completion: .files),
      Operand("DESTINATION", "PATH, SERVICE:PATH, or - for standard output", completion: .files),
    ]
  ) { arguments in
    let paths = [arguments.operand("SOURCE") ?? "", arguments.operand("DESTINATION") ?? ""]
    let serviceSides = paths.indices.filter {
      paths[$0].contains(":") && !["/", ".", ":"].contains(paths[$0].prefix(1))
    }
    guard serviceSides.count == 1, let side = serviceSides.first else {
      throw UsageError("exactly one of SOURCE and DESTINATION must be SERVICE:PATH", path: arguments.path)
    }
    let service = String(paths[side].prefix { $0 != ":" })
    let application = try await Application(try Project.name(arguments), arguments)
    let replicas = try await application.replicas(of: service, arguments, mustRun: false)
    if paths[0] == "-", replicas.count > 1 {
      throw UsageError("standard input can go to only one replica; add --index", path: arguments.path)
    }
    for process in replicas.prefix(side == 0 ? 1 : replicas.count) {
      var operands = paths
      operands[side] = "cell/\(process.cell)\(paths[side].dropFirst(service.count))"
      _ = try await CopyCommand.command.run?(try arguments.replacingOperands(operands, for: CopyCommand.command))
    }
    return 0
  }
}
