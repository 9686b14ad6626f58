import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model

extension ImageCommands {
  static let outdated = Command(
    "outdated", "Show which images of pods, deployments and cells have a newer version in their registry",
    discussion: "It pulls nothing. To update a Compose project on a schedule, use aether compose auto-update.",
    options: [
      .json, .value("selector", "l", "LABELS", "Only workloads with these labels, such as compose/project=shop"),
    ]
  ) { arguments in
    let query = arguments.value("selector").map { "?selector=" + APIClient.segment($0) } ?? ""
    let answer = V1.ImageUpdateList(try await APIClient(arguments).call("GET", "/v1/image-updates" + query))
    func abbreviated(_ digest: String?) -> String { String((digest ?? "").trimmingPrefix("sha256:").prefix(12)) }
    var table = Table(["IMAGE", "STATE", "RUNNING", "LATEST", "USED BY", "MESSAGE"])
    for item in answer.items {
      let workloads = item.workloads.map { "\($0.kind.lowercased())/\($0.name)" }.joined(separator: ",")
      table.add([
        item.name, item.state, abbreviated(item.running), abbreviated(item.latest), workloads,
        Readable.line(item.message ?? ""),
      ])
    }
    try Output.write(answer.json, arguments, or: table.text)
    return 0
  }
}
