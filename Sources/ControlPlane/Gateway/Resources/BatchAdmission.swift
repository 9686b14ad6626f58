import CommonSchema
import JSON
import Model
import Store

/// Validates the documents of one request together, so that they may refer to each other in any order.
final class BatchAdmission: Sendable {
  private static let documentsMax = StoreLimits.transactionWritesMax

  private let admission: ResourceAdmission
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let services: [any Service]

  init(admission: ResourceAdmission, store: ResourceStore, kinds: KindRegistry, services: [any Service]) {
    self.admission = admission
    self.store = store
    self.kinds = kinds
    self.services = services
  }

  /// Validates the documents. Returns the resources to store, parents first, and for each the index of its document.
  ///
  /// - Parameter set: the set that the resources join.
  func admit(
    _ documents: [JSON], into set: ResourceSet?, by caller: Caller
  ) async throws -> (resources: [Resource], order: [Int]) {
    guard (1...Self.documentsMax).contains(documents.count) else {
      throw APIError.invalid("body", "has \(documents.count) resources", accepted: "1 to \(Self.documentsMax)")
    }
    func located(_ error: APIError, at index: Int) -> APIError {
      documents.count == 1 ? error : error.inDocument(index)
    }

    let order = writeOrder(of: documents)
    var resources: [Resource] = []
    var batch: [ResourceKey: Resource] = [:]
    for index in order {
      do throws(APIError) {
        let resource = try admission.parse(documents[index], by: caller)
        guard batch.updateValue(resource, forKey: resource.key) == nil else {
          throw APIError.invalid("metadata.name", "is \"\(resource.metadata.name)\" twice in one request")
        }
        resources.append(resource)
      } catch {
        throw located(error, at: index)
      }
    }

    var stored: [Resource?] = []
    for resource in resources { stored.append(try await store.find(resource.key)) }
    try await requireRoom(forNew: resources.indices.filter { stored[$0] == nil }.map { resources[$0] })

    for (position, index) in order.enumerated() {
      let resource = resources[position]
      let previous = stored[position]
      let kind = try kinds.require(resource.kind)
      do {
        let member = try set?.joined(by: resource, previous: previous) ?? resource
        resources[position] = try await admission.admit(member, kind, previous: previous, among: batch, by: caller)
      } catch let error as APIError {
        throw located(error.namingFields(asIn: documents[index], of: kind), at: index)
      }
      guard let previous, let service = services.defining(resource.kind) else { continue }
      if try await service.hasNewImages(resources[position], previous: previous) {
        resources[position].metadata.imageUpdates += 1
      }
    }
    return (resources, order)
  }

  /// Returns the warnings of the services about the admitted resources of one request.
  func warnings(about resources: [Resource]) async throws -> [ResourceKey: String] {
    let batch = Dictionary(resources.map { ($0.key, $0) }) { first, _ in first }
    var warnings: [ResourceKey: String] = [:]
    for resource in resources {
      warnings[resource.key] = try await services.defining(resource.kind)?.warning(about: resource, among: batch)
    }
    return warnings
  }

  /// Returns the indices of the documents, ordered so that every resource comes after those that it is inside of.
  private func writeOrder(of documents: [JSON]) -> [Int] {
    func hasParentKind(_ index: Int) -> Bool {
      (try? kinds.require(V1.Manifest(documents[index]).kind))?.parentKind != nil
    }
    let depths = documents.map { V1.Manifest($0).metadata.name.utf8.count { $0 == UInt8(ascii: "/") } }
    let outer = documents.indices.filter { !hasParentKind($0) }.sorted { (depths[$0], $0) < (depths[$1], $1) }
    return outer + documents.indices.filter(hasParentKind)
  }

  /// Refuses new resources that together exceed a limit of their service. Admission checks each one alone later.
  private func requireRoom(forNew resources: [Resource]) async throws {
    for (kind, group) in Dictionary(grouping: resources, by: \.kind) where group.count > 1 {
      try await services.defining(kind)?.requireRoom(for: group)
    }
  }
}
