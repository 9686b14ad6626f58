import HTTP
import HTTPServer
import JSON
import Model
import Synchronization
import YAML

/// The bytes of a response that never changes. They are made on first use.
final class CachedDocument: Sendable {
  private let cached = Mutex<[UInt8]?>(nil)

  func bytes(orMake make: () throws -> [UInt8]) rethrows -> [UInt8] {
    try cached.withLock { cached in
      if let cached { return cached }
      let bytes = try make()
      cached = bytes
      return bytes
    }
  }
}

/// Answers `GET /v1/openapi.yaml` with the description of the whole API.
struct ContractRoute: Sendable {
  private let services: [any Service]
  private let kinds: KindRegistry
  private let document = CachedDocument()

  init(services: [any Service], kinds: KindRegistry) {
    self.services = services
    self.kinds = kinds
  }

  var route: Route { Route(.get, "/v1/openapi.yaml", describe) }

  @Sendable private func describe(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let text = try document.bytes {
      let parts = [PackageResources.openapi_yaml] + services.map { type(of: $0).contract }.filter { !$0.isEmpty }
      return Array(YAML.text(try Contract.assemble(parts, kinds: kinds.kinds)).utf8)
    }
    return HTTPResponse(contentType: "application/yaml", text)
  }
}

/// Answers `GET /v1/kinds` with all kinds, their schemas and their verbs.
struct KindListRoute: Sendable {
  let kinds: KindRegistry
  let catalog: WorkloadCatalog
  /// The list without the schemas, which most commands ask for.
  let minimalList: CachedDocument

  var route: Route { Route(.get, "/v1/kinds", list) }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    guard request.headers.contains("prefer", token: "return=minimal") else { return .json(json(withSchemas: true)) }
    return HTTPResponse(contentType: "application/json", minimalList.bytes { json(withSchemas: false).bytes() })
  }

  private func json(withSchemas: Bool) -> JSON {
    let verbs = Dictionary(uniqueKeysWithValues: catalog.workloads.map { ($0.kind, $0.verbs.map(\.rawValue)) })
    let items = kinds.kinds.map { kind in
      let json = kind.json.with(["verbs": (verbs[kind.kind] ?? []).json])
      return withSchemas ? json : json.with(["schema": [:]])
    }
    return ["items": .array(items)]
  }
}
