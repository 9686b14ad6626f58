import Arguments
import CommonSchema
import JSON
import Model

/// The owners whose things a list shows: the caller, the one that `--owner` names, or all of them.
public struct OwnerScope: Sendable {
  public static let option = Option.flag("all-owners", "A", "Resources of all owners; for administrators")
  /// The number of owners that a note names.
  private static let namedOwnersMax = 3

  public let isAll: Bool
  /// The client for everything but the list itself.
  public let client: APIClient
  /// Whether the user has chosen the owners, and so needs no note about the others.
  private let isChosen: Bool

  /// Reads `--all-owners` and `--owner`, where `*` also stands for all owners.
  public init(_ arguments: ParsedArguments) throws {
    let owner = arguments.value("owner")
    if arguments.flag(Self.option.name), owner != nil, owner != "*" {
      throw UsageError("use either --all-owners or --owner", path: arguments.path)
    }
    isAll = arguments.flag(Self.option.name) || owner == "*"
    isChosen = isAll || owner != nil
    let given = try APIClient(arguments)
    client = isAll ? given.acting(for: nil) : given
  }

  /// The client that requests the list.
  public var reader: APIClient { isAll ? client.forAllOwners() : client }

  /// Returns the cells of a table's row or its titles, with the owner in front if all owners are listed.
  public func cells(owner: String?, _ cells: [String]) -> [String] {
    isAll ? [Readable.whole(owner ?? "")] + cells : cells
  }

  /// Returns a client for each listed owner that has resources of a kind, for lists that cannot have several owners.
  public func readers(of plural: String) async throws -> [(owner: String?, client: APIClient)] {
    guard isAll else { return [(nil, client)] }
    // This refuses callers who are not administrators.
    _ = try await reader.call("GET", "/v1/resources/\(plural)?limit=1")
    let owners = [try await caller().owner] + (try await otherOwners(of: [plural], selector: nil))
    return owners.sorted().map { ($0, client.acting(for: APIClient.segment($0))) }
  }

  // MARK: Notes

  /// Tells an administrator that other owners have resources of these kinds too.
  ///
  /// - Parameter plurals: The kinds, or `nil` for those of workloads.
  public func noteOtherOwners(have things: String, of plurals: [String]?, selector: String? = nil) async {
    // The list has been printed, so a failure here is no reason to fail. Daemons of version 0.2.0 lack the route.
    guard !isChosen, let owners = try? await otherOwners(of: plurals, selector: selector) else { return }
    Self.note(owners, have: things)
  }

  /// Tells an administrator that other owners have items in a list of things that are not resources, such as images.
  public func noteOtherOwners(have things: String, at path: String) async {
    guard !isChosen, let caller = try? await caller(), caller.roles.contains("admin"),
      let all = try? await client.forAllOwners().call("GET", path)
    else { return }
    let owners = Set(all["items"].items.map { ExactString($0["owner"].text) }).subtracting([ExactString(caller.owner)])
    Self.note(owners.sorted().map(\.text), have: things)
  }

  private func caller() async throws -> V1.Caller { V1.Caller(try await client.call("GET", "/v1/caller")) }

  private func otherOwners(of plurals: [String]?, selector: String?) async throws -> [String] {
    let kinds = plurals.map { "&kinds=" + $0.joined(separator: ",") } ?? ""
    let path = "/v1/other-owners?selector=" + APIClient.segment(selector ?? "") + kinds
    return V1.OwnerList(try await client.call("GET", path)).items
  }

  private static func note(_ owners: [String], have things: String) {
    guard !owners.isEmpty else { return }
    var names = owners.prefix(namedOwnersMax).map(Readable.line).joined(separator: ", ")
    if owners.count > namedOwnersMax { names += " and \(owners.count - namedOwnersMax) more" }
    Output.error("the \(things) of other owners (\(names)) are not shown; -A lists those of all owners")
  }
}
