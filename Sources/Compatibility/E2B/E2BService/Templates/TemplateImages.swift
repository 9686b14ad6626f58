import AgentService
import AgentsSchema
import Bytes
import Gateway
import HTTP
import JSON
import Logging
import Model

/// The images that builds make for their owners.
enum TemplateImage: String, CaseIterable {
  /// The files of one `COPY`.
  case upload = "e2b-files"
  case template = "e2b-template"
  case builtIn = "e2b-built-in"

  var prefix: String { "localhost/\(rawValue):" }
}

extension E2BAPI {
  func buildImage(_ name: String, _ recipe: Recipe, _ file: RecipeFile, _ build: Build, _ calls: E2BCalls) async throws
  {
    var options = file.options.with(["tags": [.string(name)], "network": .string(settings.buildNetwork)])
    if case .image(_, let credentials) = recipe.base { options = options.with(["credentials": credentials]) }
    @Sendable func begin(_ step: Int?) {
      guard let step else { return }
      if step == 0 { return build.begin(step: "base", "preparing the base image") }
      build.begin(step: "\(step)", "[\(step)/\(recipe.steps.count)] \(recipe.steps[step - 1].title)")
    }
    begin(0)
    do {
      try await calls.buildImage(options) { line in
        if let text = line["step"]?.stringValue { begin(file.locate(text).step) }
        if let message = line["message"]?.stringValue { build.log(message) }
        if let output = line["output"]?.stringValue { build.add(output: (try? Base64.decode(output)) ?? []) }
      }
    } catch let error as APIError {
      let (step, message) = file.locate(error.message)
      begin(step)
      throw APIError(error.code, message)
    }
  }

  func imageNames(_ calls: E2BCalls) async throws -> [String] {
    try await calls.call(.get, "/v1/images")["items"].items.flatMap { $0["names"].words }
  }

  /// Removes the images that no agent names and no build needs. A sandbox holds the layers of its own.
  ///
  /// - Parameter ending: a build that is over but for this.
  func removeUnusedImages(_ calls: E2BCalls, ending: Build? = nil) async {
    do {
      let owner = try calls.context.caller().user
      let images = try await imageNames(calls)
      let agents = try await gateway.store.all(kind: V1.Agent.kind, owner: owner).filter { !$0.isDeleting }
      var used = Set(agents.compactMap(\.agentSpec.image))
      for template in BuiltIn.allCases {
        let prefix = "\(TemplateImage.builtIn.prefix)\(template.rawValue)-"
        let (own, current) = (images.filter { $0.hasPrefix(prefix) }, plan(of: template)?.image ?? "")
        used.formUnion(own.contains(current) ? [current] : own)
      }
      for name in images
      where TemplateImage.allCases.contains(where: { name.hasPrefix($0.prefix) }) && !used.contains(name) {
        guard builds.of(owner).allSatisfy({ $0 === ending || $0.state.value.isOver }) else { return }
        try await calls.call(.delete, "/v1/images/\(PercentCoding.encode(name))?purge=true")
      }
    } catch { Logger("e2b").warning("cannot remove the images of old templates", ["error": .init(error)]) }
  }
}
