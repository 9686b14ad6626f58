import Arguments
import CommonSchema
import Model

/// The resource on which a command operates, written `hello`, `cell hello` or `cell/hello`.
public struct ResourceTarget: Sendable, CustomStringConvertible {
  public var kind: KindDescription
  public var name: String

  /// The path of the resource in the API.
  public var path: String { kind.path(name) }
  public var description: String { "\(kind.singular) \(name)" }

  /// Returns the operands `NAME` and `MORE`, for a command that takes one resource or any number of them.
  public static func operands(_ first: Operand.Count, _ more: Operand.Count) -> [Operand] {
    [
      Operand("NAME", "NAME or KIND/NAME; or a KIND, followed by the name", first, completion: .dynamic("targets")),
      Operand(
        "MORE", more == .any ? "further names" : "the name, after a KIND", more, completion: .dynamic("names")),
    ]
  }

  /// Returns the words that the user has given for ``operands(_:_:)``.
  public static func words(_ arguments: ParsedArguments) -> [String] {
    arguments.allOperands("NAME") + arguments.allOperands("MORE")
  }

  /// Resolves the words given for ``operands(_:_:)``, and throws unless they name exactly one resource.
  public static func one(_ arguments: ParsedArguments, _ client: APIClient) async throws -> ResourceTarget {
    let targets = try await all(words(arguments), client)
    guard targets.count == 1 else {
      throw UsageError(targets.isEmpty ? "NAME is missing" : "only one resource is accepted", path: arguments.path)
    }
    return targets[0]
  }

  /// Resolves the words of a command line to resources. The daemon is asked for the kind of a name that has none.
  ///
  /// - Parameters:
  ///   - words: a kind followed by names, or NAME or KIND/NAME for each.
  ///   - needsKind: a name without a kind is an error, which says how to write it.
  /// - Returns: nothing for a kind without names.
  public static func all(_ words: [String], needsKind: Bool = false, _ client: APIClient) async throws
    -> [ResourceTarget]
  {
    guard let first = words.first, !first.isEmpty else { return [] }
    let kinds = try await client.kinds()
    if let kind = try? KindDescription.find(first, among: kinds) {
      guard words.count == 1, !needsKind else { return words.dropFirst().map { ResourceTarget(kind: kind, name: $0) } }
      // An app may be called `app`.
      return try await [resolve(first, kinds, client)].compactMap(\.self)
    }
    var targets: [ResourceTarget] = []
    for word in words {
      let parts = word.split(separator: "/", maxSplits: 1).map(String.init)
      if parts.count == 2, let kind = try? KindDescription.find(parts[0], among: kinds) {
        targets.append(ResourceTarget(kind: kind, name: parts[1]))
        continue
      }
      guard let target = try await resolve(word, kinds, client) else {
        // It was probably meant as a kind.
        if word == first, needsKind || words.count > 1 {
          _ = try KindDescription.find(parts.first ?? word, among: kinds)
        }
        throw APIError(.notFound, "there is no resource named \(word); aether ps lists your workloads")
      }
      guard !needsKind else {
        throw APIError(.invalid, "\"\(word)\" is not a kind; write \(target.kind.singular)/\(target.name)")
      }
      targets.append(target)
    }
    return targets
  }

  /// Asks the daemon which resource a name without a kind means. Returns `nil` if nothing has that name.
  static func resolve(_ word: String, _ kinds: [KindDescription], _ client: APIClient) async throws
    -> ResourceTarget?
  {
    guard ResourceName.isValid(word, allowsUnderscores: true) else { return nil }
    do {
      let match = try await client.workload(word, for: .events)
      return ResourceTarget(kind: try KindDescription.find(match.kind, among: kinds), name: match.name)
    } catch let error as APIError where error.code == .notFound {
      return nil
    }
  }
}
