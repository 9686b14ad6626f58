import Arguments
import Client
import Glibc
import JSON
import Model
import NodeClient
import System

/// Commands for volumes, beyond those that every kind has, and `aether cp`.
public enum VolumeCommands {
  public static let all = CommandSet([
    Command(
      "volume", "Manage volumes: persistent directories that outlive cells",
      subcommands: [create, backup, restore] + KindCommands.all("volumes") + [
        KindCommands.inspect("volumes"), PruneCommand.volumes,
      ]),
    CopyCommand.command,
  ])

  private static let nameOperand = Operand("VOLUME", "volume name, such as data", completion: .dynamic("kind:volumes"))

  private static func files(_ arguments: ParsedArguments) -> String {
    "/v1/volumes/\(APIClient.segment(arguments.operand("VOLUME") ?? ""))/files"
  }

  private static let create = Command(
    "create", "Create a volume",
    discussion: """
      examples:
        aether volume create data --size 10Gi
        aether run -v data:/var/lib/postgresql/data postgres:16
      `aether volume delete NAME` moves a volume to the trash.
      """,
    options: [
      .value("size", nil, "SIZE", "Size limit, such as 10Gi"),
      .flag("shared", nil, "Let several workloads write to it at once"),
    ],
    operands: [Operand("VOLUME", "volume name, such as data")]
  ) { arguments in
    let name = arguments.operand("VOLUME") ?? ""
    let size = try arguments.value("size").map { try RunOptions.size($0, option: "size", arguments) }
    let volume = NamedVolume(name, try APIClient(arguments))
    try await volume.create(size: size, isShared: arguments.flag("shared"))
    try await volume.untilReady()
    try Output.write("volume \(name) created\n")
    return 0
  }

  private static let backup = Command(
    "backup", "Write the files of a volume to a tar archive",
    discussion: """
      examples:
        aether volume backup data data.tar.zst --pause
        aether volume backup data - | tar t
      If FILE ends in .zst, it is compressed. Without --pause, files that change during the backup may be
      inconsistent.
      """,
    options: [.flag("pause", nil, "Pause the cells that can write to the volume during the backup")],
    operands: [nameOperand, Operand("FILE", "the archive; - for standard output", completion: .files)]
  ) { arguments in
    let file = arguments.operand("FILE") ?? ""
    if [".gz", ".tgz", ".xz", ".bz2"].contains(where: file.hasSuffix) {
      throw UsageError("FILE is \"\(file)\"; accepted: NAME.tar, NAME.tar.zst, or - and a pipe", path: arguments.path)
    }
    let transfer = Transfer(files(arguments) + (arguments.flag("pause") ? "?pause=true" : ""), try APIClient(arguments))
    let compresses = [".zst", ".zstd", ".tzst"].contains(where: file.hasSuffix)
    try await Transfer.explaining {
      try await write(file) { try await transfer.download(to: $0, compresses: compresses) }
    }
    return 0
  }

  /// An earlier backup is replaced only by a complete one.
  private static func write(_ file: String, _ fill: (Int32) async throws -> Void) async throws {
    if file == "-" { return try await fill(STDOUT_FILENO) }
    var status = stat()
    let isSpecial = stat(file, &status) == 0 && status.st_mode & S_IFMT != S_IFREG
    let (real, flags) = (Files.resolved(file), isSpecial ? O_WRONLY : O_WRONLY | O_CREAT | O_EXCL)
    let partial = isSpecial ? file : "\(real).\(getpid()).partial"
    let output = try FileDescriptor.open(partial, flags, mode: 0o600).release()
    defer { close(output) }
    if isSpecial { return try await fill(output) }
    defer { unlink(partial) }
    try await fill(output)
    guard fsync(output) == 0, rename(partial, real) == 0 else { throw SystemError("write", file, errno: errno) }
  }

  private static let restore = Command(
    "restore", "Replace the files of a volume with those in a tar archive",
    discussion: """
      The archive may be compressed with zstd or gzip. If it is damaged or too large, the volume is left
      unchanged. The volume must not be mounted by any cell.
      """,
    operands: [nameOperand, Operand("FILE", "the archive; - for standard input", completion: .files)]
  ) { arguments in
    let client = try APIClient(arguments)
    try await Transfer.explaining {
      try await Transfer(files(arguments), client).upload(file: arguments.operand("FILE") ?? "")
    }
    try Output.write("volume \(arguments.operand("VOLUME") ?? "") restored\n")
    return 0
  }
}
