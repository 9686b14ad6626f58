import Client
import JSON
import Model
import NodeClient

/// A process, deployment or pod that a command names.
struct Workload {
  /// In the order in which a name without a kind is tried.
  private static let plurals = [
    ("deployment", "deployments"), ("pod", "pods"), ("process", "processes"), ("cell", "cells"),
  ]

  var kind: String
  var name: String

  var hasReplicas: Bool { kind == "deployment" || kind == "pod" }
  var path: String { "/v1/\(Self.plurals.first { $0.0 == kind }?.1 ?? "")/\(APIClient.segment(name))" }

  /// - Parameter words: names, `KIND/NAME`, or a kind followed by names. A cell stands for its processes, and
  ///   `POD/CONTAINER` for that of the container in each replica.
  static func named(_ words: [String], _ client: APIClient) async throws -> [Workload] {
    func kind(_ word: some StringProtocol) -> String? { plurals.first { $0.0 == word || $0.1 == word }?.0 }
    let given = words.count > 1 ? kind(words[0]) : nil
    var all: [Workload] = []
    for word in words.dropFirst(given == nil ? 0 : 1) {
      var candidates = (given.map { [$0] } ?? plurals.map(\.0)).map { Workload(kind: $0, name: word) }
      let parts = word.split(separator: "/", maxSplits: 1)
      if given == nil, parts.count == 2, let kind = kind(parts[0]) {
        candidates.insert(Workload(kind: kind, name: String(parts[1])), at: 0)
      }
      guard let found = try await first(of: candidates, client) else {
        guard given ?? "pod" == "pod", let pod = try await Target.pod(named: word, client: client) else {
          throw APIError(.notFound, "there is no \(given ?? "deployment, pod, process or cell") \(word)")
        }
        let inside = try await processes(in: pod.name, selector: pod.selector, client)
        guard !inside.isEmpty else { throw APIError(.failedPrecondition, "pod \(pod.name) has no replica") }
        all += inside.map { Workload(kind: "process", name: $0) }
        continue
      }
      guard found.kind == "cell" else {
        all.append(found)
        continue
      }
      // The runs of jobs are not for starting again.
      let inside = try await processes(in: found.name, selector: "!aether/job", client).filter {
        ResourceName.parent($0) == found.name
      }
      guard !inside.isEmpty else { throw APIError(.notFound, "cell \(found.name) has no processes") }
      all += inside.map { Workload(kind: "process", name: $0) }
    }
    return all
  }

  /// - Parameter word: the name of a deployment or pod, or `KIND/NAME`.
  static func replicated(_ word: String, _ client: APIClient) async throws -> Workload {
    let kinds = ["deployment", "pod"]
    let candidates =
      kinds.filter { word.hasPrefix($0 + "/") }.map { Workload(kind: $0, name: String(word.dropFirst($0.count + 1))) }
      + kinds.map { Workload(kind: $0, name: word) }
    guard let found = try await first(of: candidates, client) else {
      throw APIError(.notFound, "there is no deployment or pod \(word)")
    }
    return found
  }

  private static func first(of candidates: [Workload], _ client: APIClient) async throws -> Workload? {
    var refusal: APIError?
    for candidate in candidates {
      do {
        _ = try await client.call("GET", candidate.path)
        return candidate
      } catch let error as APIError where error.code == .notFound || error.code == .forbidden {
        if error.code == .forbidden { refusal = error }
      }
    }
    if let refusal { throw refusal }
    return nil
  }

  /// The names of the processes below a cell, deployment or pod; without one, of all.
  static func processes(in name: String?, selector: String? = nil, _ client: APIClient) async throws -> [String] {
    try await client.list(client.kind("processes"), selector: selector).items
      .map(\.metadata.name).filter { $0.hasPrefix(name.map { $0 + "/" } ?? "") }
  }
}
