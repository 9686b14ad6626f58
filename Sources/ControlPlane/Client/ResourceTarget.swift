import Arguments
import Model

/// The resource on which a command operates, written `cell hello` or `cell/hello`.
public struct ResourceTarget {
  public var kind: KindDescription
  public var name: String

  /// The resource given by the operands KIND and NAME.
  public static func one(_ arguments: ParsedArguments, _ client: APIClient) async throws -> ResourceTarget {
    let words = [arguments.operand("KIND") ?? ""] + arguments.allOperands("NAME")
    guard let target = try await all(words, client).first else {
      throw UsageError("NAME is missing", path: arguments.path)
    }
    return target
  }

  /// - Parameter words: a kind followed by names, or KIND/NAME for each.
  public static func all(_ words: [String], _ client: APIClient) async throws -> [ResourceTarget] {
    guard let first = words.first, !first.isEmpty else { return [] }
    guard first.contains("/") else {
      let kind = try await client.kind(first)
      return words.dropFirst().map { ResourceTarget(kind: kind, name: $0) }
    }
    let kinds = try await client.kinds()
    return try words.map { word throws(APIError) in
      let parts = word.split(separator: "/", maxSplits: 1).map(String.init)
      guard parts.count == 2 else { throw APIError(.invalid, "\"\(word)\" is not KIND/NAME like the first one") }
      return ResourceTarget(kind: try KindDescription.find(parts[0], among: kinds), name: parts[1])
    }
  }
}
