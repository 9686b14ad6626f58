import Arguments
import Client
import Glibc
import JSON
import MachinesSchema
import Model
import NodeClient

/// `aether machine run`
enum MachineRun {
  static let sizeOptions: [Option] = [
    .value("memory", "m", "SIZE", "Memory, such as 512Mi"),
    .value("cpu", nil, "COUNT", "Number of virtual CPUs").aliased("cpus"),
  ]
  private static let sharedWithCells = [
    "env-file", "secret", "publish", "publish-all", "publish-loopback", "volume", "tmpfs", "entrypoint", "egress",
    "pull",
  ]

  static let command = Command(
    "run", "Boot a new machine, or clone a snapshot",
    discussion: """
      examples:
        aether machine run --name dev --memory 512Mi --cpu 2 --image debian:12 -- bash
        aether machine run -d --image nginx -p 8080:80
        aether machine run --rm --from base -- make test

      Without --rm, the machine keeps running after the command exits. If you run this in a terminal, the
      command gets one too. With neither a command nor an image, the machine's name is printed. Outbound
      traffic is blocked without --egress.
      """,
    options: [
      .value("name", nil, "NAME", "Name of the machine"),
      .value(
        "image", nil, "IMAGE", "Container image, such as debian:12 or app.tar [default: BusyBox]", completion: .files),
      .value("from", nil, "SNAPSHOT", "Clone this snapshot", completion: .dynamic("kind:machinesnapshots")),
      .value("disk", nil, "SIZE", "Writable disk space [default: 16Gi]"),
      .value("driver", nil, "NAME", "Hypervisor", choices: ["qemu", "firecracker", "cloud-hypervisor"]),
      .flag("detach", "d", "Run the command in the background, at each boot; print the machine's name"),
      .flag("rm", nil, "Delete the machine when the command exits"),
      .value("network", nil, "NAME", "Join a private network shared with cells, agents and other machines"),
    ] + sizeOptions + Attachment.options + RunOptions.all.filter { sharedWithCells.contains($0.name) }
  ) { arguments in
    let client = try APIClient(arguments)
    var options = try RunOptions(
      arguments, image: arguments.value("image") ?? arguments.value("from") ?? "machine",
      isAdministrator: client.context.isLocalAdministrator || client.context.isDevelopmentAdministrator)
    let hasCommand = !arguments.rest.isEmpty || arguments.isGiven("image") || arguments.isGiven("entrypoint")
    try check(arguments, hasCommand: hasCommand)
    if arguments.isGiven("image") { try await options.fetchImage(client, isWaitedFor: true) }
    let spec = try spec(arguments, options, hasProcess: hasCommand && arguments.flag("detach"))
    try await options.createVolumes(client)
    if arguments.flag("detach") || !hasCommand {
      try await MachineCommands.create(V1.Machine.kind, options.name, spec, client) { path in
        // With --rm a short command may be over already.
        do { try await MachineCommands.settle(path, client) } catch let error as APIError
          where error.code == .notFound && arguments.flag("rm")
        {}
      }
      try Output.write(options.name + "\n")
      return 0
    }
    let isInteractive = isatty(STDOUT_FILENO) == 1 && tcgetpgrp(STDIN_FILENO) == getpgrp()
    let query =
      try Attachment.query(ofCommand: arguments) + [
        "entrypoint=\(!arguments.isGiven("entrypoint"))", "remove=\(arguments.flag("rm"))",
      ]
    return try await MachineCommands.create(
      V1.Machine.kind, options.name, spec, client, skipsTrash: arguments.flag("rm")
    ) {
      path in
      let attachment = try await Attachment(
        path + "/exec", query: query, hasInput: options.hasInput || isInteractive, wantsTerminal: isInteractive,
        arguments, client)
      _ = try await attachment.receive()
      return attachment
    }.run(forwardsSignals: true)
  }

  private static func check(_ arguments: ParsedArguments, hasCommand: Bool) throws(UsageError) {
    let needs = [
      ("--image", arguments.isGiven("image"), ["pull", "publish-all"]),
      ("a command", hasCommand, ["rm", "env", "env-file", "user", "workdir", "stdin", "tty"]),
    ]
    for (needed, isThere, options) in needs where !isThere {
      if let option = options.first(where: arguments.isGiven) {
        throw UsageError("--\(option) needs \(needed)", path: arguments.path)
      }
    }
    if try !arguments.secretVariables().isEmpty, !hasCommand || !arguments.flag("detach") {
      throw UsageError(
        "--secret VARIABLE=NAME:KEY needs -d and a command; --secret NAME mounts the secret", path: arguments.path)
    }
    if arguments.value("network") == "host" {
      throw UsageError("a machine cannot share the node's network; use -p and --egress", path: arguments.path)
    }
  }

  private static func spec(_ arguments: ParsedArguments, _ options: RunOptions, hasProcess: Bool) throws -> JSON {
    var spec = try size(arguments)
    let cell = options.cell
    spec[.ports] = cell[.ports]
    spec[.network] = cell[.network]
    let mounts = cell.mounts.map { $0.has(.tmpfs) ? $0.only(.tmpfs, .target) : $0 }
    if mounts != cell.mounts { Output.error("--tmpfs: mode, uid, gid and noexec have no effect in a machine") }
    spec[.mounts] = mounts.nonEmpty?.json
    if arguments.isGiven("image") {
      spec.image = cell.root.image
      spec[.pull] = cell.root[.pull]
    }
    spec.from = arguments.value("from")
    spec[.driver] = arguments.value("driver")?.json
    if hasProcess {
      spec[.process] = options.process.only(.command, .args, .environment, .directory, .user, .tty).json
      spec.autoRemove = cell.autoRemove
    }
    return spec.json
  }

  static func size(_ arguments: ParsedArguments) throws -> V1.Machine.Spec {
    var spec = V1.Machine.Spec()
    for field in [V1.Machine.Spec.Field.memory, .disk] {
      spec[field] = try arguments.value("\(field)").map { try RunOptions.size($0, option: "\(field)", arguments) }
    }
    if let text = arguments.value("cpu") {
      guard let count = Int64(text) else {
        throw UsageError("--cpu is \"\(text)\"; accepted: a whole number", path: arguments.path)
      }
      spec.cpus = count
    }
    return spec
  }
}
