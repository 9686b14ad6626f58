import ComposePlanning
import ComposeSchema
import ContainersSchema
import Gateway
import Model
import Store

/// Hands out the stored files of projects. Whoever edits and deploys them can read every value in them, so that takes the
/// permissions with which one could read those values in the services.
struct SourceAccess: Sendable {
  let gateway: Gateway
  let records: ProjectRecords

  /// Returns the source of a request for `up`, with what it takes from a stored one.
  func source(of request: ComposeRequest, by caller: Caller) async throws -> ProjectSource {
    guard let id = request.options.source, let name = request.name else { return request.source }
    return try request.source(over: await read(id, of: name, by: caller).source)
  }

  /// Returns a source for an editor. It shows the YAML files, but no other contents and no values of variables.
  func describe(_ id: String, of project: String, by caller: Caller) async throws -> V1.ComposeSource {
    let (entry, source) = try await read(id, of: project, by: caller)
    let composeFiles = entry.files.filter { source.files[$0] != nil }
    let others = source.files.keys.filter { !composeFiles.contains($0) }.sorted()
    let files = (composeFiles + others).map { path -> V1.ComposeSource.File in
      let isYAML = composeFiles.contains(path) || path.hasSuffix(".yaml") || path.hasSuffix(".yml")
      guard isYAML, let content = source.files[path], !content.contains(0),
        let text = String(validating: content, as: UTF8.self)
      else { return .init(path: source.shown(path), stored: true) }
      return .init(path: source.shown(path), text: text)
    }
    return V1.ComposeSource(
      files: files, variables: source.variables.keys.sorted(), profiles: source.profiles,
      directory: source.origin?.directory)
  }

  /// Returns a stored source, if the caller may deploy it and read its values.
  func read(_ id: String, of project: String, by caller: Caller) async throws -> (
    entry: StoredSource, source: ProjectSource
  ) {
    try gateway.authorize(.apply, kind: V1.Pod.kind, .some, by: caller)
    let found = try await records.source(id, of: ProjectKind.key(of: project, owner: caller.user))
    for name in found.entry.pods(in: project) {
      try gateway.authorize(.apply, kind: V1.Pod.kind, name: name, by: caller)
      try gateway.authorize(.exec, kind: V1.Pod.kind, name: name, by: caller)
      guard try await gateway.store.find(V1.Pod.key(owner: caller.user, name: name))?.metadata.approval == nil else {
        throw APIError(
          .failedPrecondition, "the stored files are not handed out, since pod \(name) needs approval; send all of them"
        )
      }
    }
    return found
  }
}
