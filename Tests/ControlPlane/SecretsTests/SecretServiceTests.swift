import Crypto
import Gateway
import JSON
import Model
import Secrets
import Store
import Telemetry
import Testing

@testable import SecretService

/// The service with a store, as in the daemon.
@Suite struct SecretServiceTests {
  private let folder: Scratch
  private let store: ResourceStore

  init() throws {
    folder = try Scratch()
    store = try ResourceStore(path: folder.path + "/store")
  }

  /// - Parameter state: folder of the key file, below that of the test.
  private func service(_ state: String = "") async throws -> SecretService {
    let context = ServiceContext(
      folders: ServiceFolders(state: folder.path + state, runtime: folder.path), store: store,
      audit: try AuditLog(directory: folder.path + "/audit"), metrics: MetricsRegistry())
    return try await SecretService(SecretSettings(), context)
  }

  /// Declares a secret as the gateway does.
  @discardableResult
  private func declare(
    _ service: SecretService, _ name: String, _ spec: JSON, owner: String = "ada"
  ) async throws -> WriteOutcome {
    let resource = Resource(kind: "Secret", metadata: Metadata(name: name, owner: owner), spec: spec)
    return try await store.apply(try await service.admit(resource, previous: nil))
  }

  @Test func aSecretIsReadByItsOwner() async throws {
    let service = try await service()
    let spec: JSON = ["data": ["user": "shop", "password": "hunter2"]]
    #expect(try await declare(service, "db", spec).action == .created)
    let again = try await declare(service, "db", spec)
    #expect(again.action == .unchanged && again.resource?.metadata.generation == 1)

    let source: any SecretSource = service
    #expect(try await source.secret("db", owner: "ada")["password"] == Secret("hunter2".utf8))
    #expect(await refusal { _ = try await source.secret("db", owner: "eve") }?.code == .notFound)
    // A store into which somebody copied the secret of another owner.
    var stolen = try await store.get(ResourceKey(owner: "ada", kind: "Secret", name: "db"))
    stolen.metadata = Metadata(name: "db", owner: "eve")
    try await store.create(stolen)
    let error = await refusal { _ = try await source.secret("db", owner: "eve") }
    #expect(error?.code == .failedPrecondition && error?.message.contains("sealed for another owner") == true)
  }

  @Test func credentialsOfRegistries() async throws {
    let service = try await service()
    func credentials(_ name: String) -> JSON { ["username": .string(name), "password": "hunter2"] }
    try await declare(service, "b", ["registry": "ghcr.io", "data": credentials("b")])
    try await declare(service, "a", ["registry": "ghcr.io", "data": credentials("a")])
    try await declare(service, "hub", ["registry": "index.docker.io", "data": credentials("hub")])
    try await declare(service, "0", ["data": credentials("none")])
    let found = try await service.credentials(registry: "ghcr.io", owner: "ada")
    #expect(found?.username == "a" && found?.password == Secret("hunter2".utf8))
    #expect(try await service.credentials(registry: "docker.io", owner: "ada")?.username == "hub")
    #expect(try await service.credentials(registry: "quay.io", owner: "ada") == nil)
    #expect(try await service.credentials(registry: "ghcr.io", owner: "eve") == nil)
  }

  @Test func rotationSealsEverythingAgain() async throws {
    let service = try await service()
    for owner in ["ada", "eve"] {
      for number in 0..<120 {
        try await declare(service, "s\(number)", ["data": ["n": .string("\(number)")]], owner: owner)
      }
    }
    // From a daemon with another key.
    try await declare(try await self.service("/audit"), "foreign", ["data": ["n": "1"]])
    let key = ResourceKey(owner: "eve", kind: "Secret", name: "s7")
    let before = try await store.get(key)
    let count = try await service.rotate()
    #expect(count.sealed == 240 && count.unreadable == 1)
    #expect(try await store.get(key).spec != before.spec)
    #expect(try await service.secret("s7", owner: "eve") == ["n": Secret("7".utf8)])
    // Neither the value nor the text from before changes anything now.
    #expect(try await declare(service, "s7", ["data": ["n": "7"]], owner: "eve").action == .unchanged)
    #expect(try await declare(service, "s7", before.spec, owner: "eve").action == .unchanged)
  }

  /// The largest secrets fit into a resource of the store.
  @Test func theLargestSecretsAreStored() async throws {
    let service = try await service()
    let value = JSON.string(String(repeating: "x", count: SecretSpec.bytesMax / SecretSpec.valuesMax))
    let names = (0..<SecretSpec.valuesMax).map { String(repeating: "n", count: 250) + "\($0 + 100)".suffix(3) }
    let many = JSON.object(JSONObject(names.map { ($0, value) }))
    #expect(try await declare(service, "many", ["data": many]).action == .created)
    let long = JSON.string(String(repeating: "x", count: SecretSpec.bytesMax))
    #expect(try await declare(service, "long", ["data": ["a": long]]).action == .created)
    #expect(try await service.secret("long", owner: "ada")["a"]?.count == SecretSpec.bytesMax)
  }
}
