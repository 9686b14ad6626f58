import Arguments
import Client
import ContainersSchema
import JSON
import Model

extension ImageCommands {
  static let inspect = Command(
    "inspect", "Show the details of images as JSON",
    discussion: """
      `ociConfiguration` is the configuration as the image has it. Several images are printed as `items`.
      """,
    options: [.alwaysJSON], operands: [Operand("IMAGE", "name or digest", .atLeastOne, completion: .dynamic("images"))]
  ) { arguments in
    let client = try APIClient(arguments)
    var images: [JSON] = []
    for name in arguments.allOperands("IMAGE") {
      let image = try await client.call("GET", path(of: name))
      // Ask by digest, since the name may have moved to another image in the meantime.
      let configuration = try await client.call("GET", path(of: V1.Image(image).digest) + "/configuration")
      images.append(image.with(["ociConfiguration": configuration]))
    }
    let document: JSON = images.count == 1 ? images[0] : ["items": .array(images)]
    try Output.write(document.text(.pretty) + "\n")
    return 0
  }

  static let history = Command(
    "history", "List the steps that made an image, the latest first",
    options: [.flag("no-trunc", nil, "Show long commands in full"), .json], operands: [nameOperand]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", path(of: arguments.operand("IMAGE") ?? "") + "/history")
    var table = Table(["AGE", "SIZE", "CREATED BY"])
    for step in V1.ImageHistory(answer).items {
      let command = (step.createdBy.nonEmpty ?? step.comment).split(whereSeparator: \.isWhitespace).joined(
        separator: " ")
      table.add([
        step.createdAt.map { Readable.age(.now() - $0) } ?? "", Readable.bytes(step.size),
        arguments.flag("no-trunc") ? Readable.whole(command) : Readable.line(command),
      ])
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }
}
