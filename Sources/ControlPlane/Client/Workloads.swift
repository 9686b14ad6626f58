import CommonSchema
import Model

extension APIClient {
  /// What a word of the user stands for, with the routes that carry out a verb for it.
  ///
  /// - Parameter word: `NAME`, `KIND/NAME` or `POD/CONTAINER`.
  public func workload(_ word: String, kind: String? = nil, for verb: Verb) async throws -> V1.WorkloadMatch {
    guard !word.isEmpty else { throw APIError.invalid("name", "is empty", accepted: ResourceName.accepted) }
    let query = "?verb=\(verb.rawValue)" + (kind.map { "&kind=" + Self.segment($0) } ?? "")
    return V1.WorkloadMatch(try await call("GET", "/v1/workloads/" + Self.segment(word) + query))
  }

  /// One row for each declared workload.
  ///
  /// - Parameter withParts: also for the cells and processes that they consist of.
  public func workloads(selector: String? = nil, withParts: Bool = false) async throws -> [V1.WorkloadRow] {
    let query = "?all=\(withParts)" + (selector.map { "&selector=" + Self.segment($0) } ?? "")
    return V1.WorkloadList(try await call("GET", "/v1/workloads" + query)).items
  }

  /// For the verbs that go to one place: `exec`, `copy` and `ports`.
  public func part(of word: String, for verb: Verb) async throws -> V1.WorkloadPart {
    try await workload(word, for: verb).parts.first ?? .empty
  }
}

extension V1.WorkloadPart: CustomStringConvertible {
  /// `pod shop`
  public var description: String { "\(kind.lowercased()) \(name)" }
}
