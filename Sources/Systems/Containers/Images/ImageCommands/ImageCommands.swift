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
      subcommands: [build, pull, push, tag, importArchive, export, list, inspect, history, delete, prune])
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
    options: [.json], operands: [nameOperand]
  ) { arguments in
    try print(try await ImageSource(arguments.operand("IMAGE") ?? "").pull(APIClient(arguments)), arguments)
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
    "list", "List the images on the node",
    options: [.json]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", "/v1/images")
    var table = Table(["NAME", "DIGEST", "SIZE", "AGE"])
    for image in V1.ListImagesAnswer(answer).items {
      for name in image.names.nonEmpty ?? [""] {
        table.add([
          name, String(image.digest.dropFirst(7).prefix(12)), Readable.bytes(image.size),
          Readable.age(.now() - image.createdAt),
        ])
      }
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }

  private static let delete = Command(
    "delete", "Move images to the trash; cells that use one keep it", aliases: ["remove"],
    options: [.flag("purge", nil, "Erase them immediately instead")],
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
    options: [.json]
  ) { arguments in
    let answer = V1.ImagePrune(try await APIClient(arguments).call("POST", "/v1/image-prunes"))
    var text = "\(answer.images) \(answer.images == 1 ? "image" : "images") deleted, \(Readable.bytes(answer.bytes))\n"
    if answer.keptByTrash > 0 {
      text += "\(answer.keptByTrash) kept for the files of containers in the trash; see `aether trash list`\n"
    }
    try Output.write(answer.json, arguments, or: text)
    return 0
  }
}
