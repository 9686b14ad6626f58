import Arguments
import Client
import ContainersSchema
import JSON
import Model

/// Commands for images. `aether run` fetches what it needs by itself.
public enum ImageCommands {
  public static let all = CommandSet([
    Command(
      "image", "Manage container images",
      subcommands: [build, pull, push, tag, importArchive, export, list, outdated, inspect, history, delete, prune]
    ).advising(["load": "use aether image import FILE"]),
    // Docker has these at the top level too.
    build.hidden(as: "build"), pull.hidden(as: "pull"), push.hidden(as: "push"), tag.hidden(as: "tag"),
    list.hidden(as: "images"), delete.hidden(as: "rmi"), export.hidden(as: "save"), history.hidden(as: "history"),
  ])

  static let nameOperand = Operand("IMAGE", "such as debian:12 or ghcr.io/ada/shop:1.0", completion: .dynamic("images"))

  static func path(of image: String) -> String { "/v1/images/" + APIClient.segment(image) }

  private static let logins = """
    If the registry requires a login, that of `docker login` is used. Otherwise, create a secret for it:
      aether secret create ghcr --registry ghcr.io --username ada
    """

  private static let pull = Command(
    "pull", "Pull an image from its registry",
    discussion: logins,
    options: [
      .value("platform", nil, "PLATFORM", "Pull the image for this platform, such as linux/arm64"),
      .flag("quiet", "q", "Do not show the progress"), .json,
    ], operands: [nameOperand]
  ) { arguments in
    var source = ImageSource(arguments.operand("IMAGE") ?? "")
    source.platform = arguments.value("platform")
    source.showsProgress = !arguments.flag("quiet")
    try print(try await source.pull(APIClient(arguments)), arguments)
    return 0
  }

  private static let push = Command(
    "push", "Push an image to a registry",
    discussion: """
      \(logins)
      Layers are packed again, so the digest in the registry differs from that on the node.
      """,
    options: [.json],
    operands: [nameOperand, Operand("DESTINATION", "name in the registry [default: IMAGE]", .optional)]
  ) { arguments in
    let pushed = try await ImageSource(arguments.operand("IMAGE") ?? "")
      .push(to: arguments.operand("DESTINATION"), APIClient(arguments))
    try Output.write(pushed.json, arguments, or: "\(pushed.name) \(pushed.digest)\n")
    return 0
  }

  private static let tag = Command(
    "tag", "Give an image another name", discussion: "An image that has this name loses it.", options: [.json],
    operands: [nameOperand, Operand("NAME", "such as ghcr.io/ada/shop:1.0")]
  ) { arguments in
    let image = try await APIClient(arguments).call(
      "POST", path(of: arguments.operand("IMAGE") ?? "") + "/tags",
      body: ["name": .string(arguments.operand("NAME") ?? "")])
    try print(image, arguments)
    return 0
  }

  static func print(_ image: JSON, _ arguments: ParsedArguments) throws {
    try Output.write(image, arguments, or: "\(V1.Image(image).name) \(V1.Image(image).digest)\n")
  }

  private static let importArchive = Command(
    "import", "Load an image from an archive or directory",
    discussion: """
      Accepts the output of `docker save` and `podman save`, an OCI image layout, or a root file system.
      Archives may be compressed with gzip or zstd.
      """,
    options: [
      .value("name", nil, "IMAGE", "Name of the image [default: the name in the archive, or the file name]"), .json,
    ],
    operands: [Operand("FILE", "archive or directory, or - for standard input", completion: .files)]
  ) { arguments in
    let file = arguments.operand("FILE") ?? ""
    try print(try await ImageSource(file).load(arguments.value("name"), APIClient(arguments)), arguments)
    return 0
  }

  private static let list = Command(
    "list", "List the images on the node", aliases: ["ls"],
    options: [
      .json, OwnerScope.option, .flag("quiet", "q", "Print only the digests"),
      .flag("all", "a", "Accepted for compatibility; images without a name are always listed"),
    ],
    operands: [
      Operand("IMAGE", "only this image; without a tag, all its tags", .optional, completion: .dynamic("images"))
    ]
  ) { arguments in
    let scope = try OwnerScope(arguments)
    func isWanted(_ name: String) -> Bool {
      guard let wanted = arguments.operand("IMAGE") else { return true }
      return name == wanted || name.hasPrefix(wanted + ":") || name.hasPrefix(wanted + "@")
    }
    var answer = V1.ListImagesAnswer(try await scope.reader.call("GET", "/v1/images"))
    answer.items = answer.items.filter { ($0.names.nonEmpty ?? [""]).contains(where: isWanted) }
    if arguments.flag("quiet") {
      try Output.write(answer.items.map { $0.digest + "\n" }.joined())
      return 0
    }
    var table = Table(scope.cells(owner: "OWNER", ["NAME", "DIGEST", "SIZE", "AGE"]))
    for image in answer.items {
      for name in image.names.nonEmpty ?? [""] where isWanted(name) {
        let cells = [
          name, String(image.digest.dropFirst(7).prefix(12)), Readable.bytes(image.size),
          Readable.age(.now() - image.createdAt),
        ]
        table.add(scope.cells(owner: image.owner, cells))
      }
    }
    try Output.write(answer.json, arguments, or: table.text)
    if !arguments.wantsJSON { await scope.noteOtherOwners(have: "images", at: "/v1/images") }
    return 0
  }

  private static let delete = Command(
    "delete", "Move images to the trash; cells that use one keep it", aliases: ["remove", "rm"],
    options: [
      .flag("purge", nil, "Erase them immediately instead"),
      .flag("force", "f", "Accepted for compatibility; an image that is in use can always be deleted"),
    ],
    operands: [Operand("IMAGE", "name or digest", .atLeastOne, completion: .dynamic("images"))]
  ) { arguments in
    let client = try APIClient(arguments)
    for name in arguments.allOperands("IMAGE") {
      _ = try await client.call(
        "DELETE", path(of: name) + (arguments.flag("purge") ? "?purge=true" : ""))
      try Output.write("image \(name) removed\n")
    }
    return 0
  }

  private static let prune = Command(
    "prune", "Erase build caches and all users' unused images that are untagged or in the trash",
    discussion: "It keeps the images of the current and the previous revision of each deployment and pod.",
    options: [.json, .flag("force", "f", "Accepted for compatibility; there is no question")]
  ) { arguments in
    let answer = V1.ImagePrune(try await APIClient(arguments).call("POST", "/v1/image-prunes"))
    var text = "\(answer.images) \(answer.images == 1 ? "image" : "images") deleted, \(Readable.bytes(answer.bytes))\n"
    if answer.keptByTrash > 0 {
      text += "\(answer.keptByTrash) kept for the files of containers in the trash; see `aether trash list`\n"
    }
    try Output.write(answer.json, arguments, or: text)
    return 0
  }.advising([
    "-a --all": "an image with a name is kept, since it may exist nowhere else. To free its space, run "
      + "aether image rm IMAGE, and then aether image prune"
  ])
}
