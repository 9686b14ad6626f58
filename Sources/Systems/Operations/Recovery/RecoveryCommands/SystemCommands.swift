import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model
import OperationsSchema

/// `aether system`, which has Docker's name for an overview of the disk space in use.
enum SystemCommands {
  static let command = Command("system", "Show what takes disk space", subcommands: [diskUsage]).advising([
    "prune": "use aether image prune, aether volume prune, aether network prune and aether trash purge",
    "info": "use aether version and aether doctor", "events": "use aether events",
  ])

  private static let diskUsage = Command(
    "df", "Show the number and size of images, volumes and items in the trash",
    discussion: """
      Images can share layers, so they may take less space than their sum. `aether quota` shows the space
      that all your data takes, including what containers have written.
      """,
    options: [.json, OwnerScope.option]
  ) { arguments in
    let scope = try OwnerScope(arguments)
    let images = V1.ListImagesAnswer(try await scope.reader.call("GET", "/v1/images")).items
    let volumes = try await scope.reader.list(scope.client.kind("volumes"), selector: nil).items
    let trash = V1.Trash(try await scope.reader.call("GET", "/v1/trash")).items
    let rows: [(type: String, sizes: [Int64], remedy: String)] = [
      ("images", images.map(\.size), "aether image prune"),
      ("volumes", volumes.map { Fetched<V1.Volume>(answer: $0).status.used ?? 0 }, "aether volume prune"),
      ("trash", trash.map(\.bytes), "aether trash purge"),
    ]
    var table = Table(["TYPE", "TOTAL", "SIZE", "TO FREE SPACE"])
    var items: [JSON] = []
    for (type, sizes, remedy) in rows {
      let bytes = sizes.reduce(0, +)
      table.add([type, String(sizes.count), Readable.bytes(bytes), remedy])
      items.append(["type": .string(type), "count": .integer(Int64(sizes.count)), "bytes": .integer(bytes)])
    }
    try Output.write(["items": .array(items)], arguments, or: table.text)
    if !arguments.wantsJSON { await scope.noteOtherOwners(have: "images and volumes", of: ["cells", "volumes"]) }
    return 0
  }.advising(["-v --verbose": "aether image list, aether volume list and aether trash list show each item"])
}
