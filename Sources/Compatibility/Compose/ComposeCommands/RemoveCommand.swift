import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import Model

/// The `aether compose rm` command.
enum RemoveCommand {
  static let command = Command(
    "rm", "Delete the containers of stopped services",
    discussion: "Named volumes and networks stay. Here -f means --force. To name a Compose file, put -f before rm.",
    options: [
      .flag("force", "f", "Do not ask for confirmation"), .flag("stop", "s", "Stop the services first"),
      .flag("volumes", "v", "Also delete their anonymous volumes, with their data"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    var scope = try await Scope(arguments, deletes: true)
    // The command leaves the services of other files and of inactive profiles alone.
    if let file = scope.file, let other = scope.named.first(where: { file.service($0) == nil }) {
      throw APIError(.notFound, "the Compose file has no service \(other)")
    }
    if scope.named.isEmpty, let file = scope.file {
      scope.named = file.services.map(\.name)
      guard !scope.named.isEmpty else { return 0 }
    }
    let application = scope.application
    _ = try await scope.ownPods()
    if arguments.flag("stop") { try await application.perform(scope.request(.stop)) }
    let chosen = try await stoppedPods(in: scope)
    guard !chosen.isEmpty else {
      Progress.print("No stopped containers")
      return 0
    }
    let question = "Going to remove " + chosen.flatMap(\.services).sorted().joined(separator: ", ")
    try Output.write(question + (arguments.flag("force") ? "\n" : "\nAre you sure? [y/N] "))
    guard arguments.flag("force") || ["y", "yes"].contains(readLine()?.lowercased()) else { return 0 }
    // A pod may have been started while the user was being asked.
    let idle = Set(try await scope.pods().filter(isIdle).map(\.resource.metadata.uid))
    let pods = chosen.filter { idle.contains($0.resource.metadata.uid) }
    try await application.delete(pods.map(\.resource.untyped))
    guard arguments.flag("volumes") else { return 0 }
    let names = pods.flatMap { pod in
      pod.services.flatMap { application.anonymousVolumes(of: $0, in: pod.resource.spec) }
    }
    try await application.delete(application.unusedVolumes(names, besides: []))
    return 0
  }

  /// Returns whether the pod has settled and all of its processes are known to be at rest.
  private static func isIdle(_ pod: Pod) -> Bool {
    pod.isSettled && pod.processes.allSatisfy { $0.isAtRest && $0.isObserved }
  }

  /// Returns the pods that can be removed. A pod is deleted as a whole, so all of its containers must be selected and
  /// not running.
  private static func stoppedPods(in scope: Scope) async throws -> [Pod] {
    try await scope.pods().filter { pod in
      if isIdle(pod), pod.services.allSatisfy(scope.includes) { return true }
      if pod.processes(of: scope.named).contains(where: \.isAtRest) {
        Progress.print("pod \(pod.name) is kept: it has other containers, which are running or were not named")
      }
      return false
    }
  }
}
