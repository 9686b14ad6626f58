import Crypto
import JSON

/// The record that a user was removed.
///
/// Another issuer may still vouch for the name. Without this record its holder would count as a user whom no role or
/// rule restricts.
public struct RemovedUser: Sendable, Equatable {
  public var name: String
  public var removedAt: UnixTime
  /// The team that the user was in.
  public var team: String?
}

extension RemovedUser {
  var stored: JSON {
    let json: JSON = ["name": .string(name), "removedAt": .integer(removedAt.seconds)]
    return json.with(["team": team.map(JSON.string)])
  }

  init(stored json: JSON) throws(IdentityError) {
    guard let name = json["name"]?.stringValue, let removedAt = json["removedAt"]?.integerValue else {
      throw .malformedUsers("it has a removed user without a name or a date")
    }
    self.init(name: name, removedAt: UnixTime(removedAt), team: json["team"]?.stringValue)
  }
}
