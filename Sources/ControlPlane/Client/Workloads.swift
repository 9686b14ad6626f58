import CommonSchema
import Model

extension APIClient {
  /// Resolves a name that the user typed to a workload, with the routes that carry out a verb for it.
  ///
  /// - Parameter name: `NAME`, `KIND/NAME` or `POD/CONTAINER`.
  public func workload(_ name: String, kind: String? = nil, for verb: Verb) async throws -> V1.WorkloadMatch {
    guard !name.isEmpty else { throw APIError.invalid("name", "is empty", accepted: ResourceName.accepted) }
    let query = "?verb=\(verb.rawValue)" + (kind.map { "&kind=" + Self.segment($0) } ?? "")
    return V1.WorkloadMatch(try await call("GET", "/v1/workloads/" + Self.segment(name) + query))
  }

  /// Returns one row for each declared workload.
  ///
  /// - Parameter withParts: Whether to include rows for the cells and processes that the workloads consist of.
  public func workloads(selector: String? = nil, withParts: Bool = false) async throws -> [V1.WorkloadRow] {
    let query = "?all=\(withParts)" + (selector.map { "&selector=" + Self.segment($0) } ?? "")
    return V1.WorkloadList(try await call("GET", "/v1/workloads" + query)).items
  }

  /// Returns the part of a workload that a verb with a single target acts on: `exec`, `copy` or `ports`.
  public func part(of name: String, for verb: Verb) async throws -> V1.WorkloadPart {
    try await workload(name, for: verb).parts.first ?? .empty
  }
}

extension V1.WorkloadPart: CustomStringConvertible {
  /// The kind and name of the part, such as `pod shop`.
  public var description: String { "\(kind.lowercased()) \(name)" }
}
