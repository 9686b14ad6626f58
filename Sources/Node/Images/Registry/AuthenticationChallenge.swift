/// What a server asks for in `WWW-Authenticate` (RFC 9110, section 11.6.1).
struct AuthenticationChallenge: Sendable, Equatable {
  /// In lower case: `basic`, `bearer`.
  var scheme: String
  /// By name in lower case.
  var parameters: [String: String] = [:]

  /// The challenges of one header, which may have several.
  static func all(in header: String) -> [AuthenticationChallenge] {
    var challenges: [AuthenticationChallenge] = []
    var reader = Reader(rest: header[...])
    while let word = reader.word() {
      if reader.take("=") {
        let value = reader.take("\"") ? reader.quoted() : String(reader.word() ?? "")
        if !challenges.isEmpty { challenges[challenges.count - 1].parameters[word.lowercased()] = value }
      } else {
        challenges.append(AuthenticationChallenge(scheme: word.lowercased()))
      }
    }
    return challenges
  }

  private struct Reader {
    var rest: Substring

    /// The next run of characters that separate nothing.
    mutating func word() -> Substring? {
      rest = rest.drop { $0 == " " || $0 == "," || $0 == "\t" || $0 == "=" || $0 == "\"" }
      let word = rest.prefix { $0 != " " && $0 != "," && $0 != "\t" && $0 != "=" && $0 != "\"" }
      rest = rest[word.endIndex...]
      return word.isEmpty ? nil : word
    }

    mutating func take(_ character: Character) -> Bool {
      let next = rest.drop { $0 == " " }
      guard next.first == character else { return false }
      rest = next.dropFirst()
      return true
    }

    mutating func quoted() -> String {
      var text = ""
      while let character = rest.popFirst(), character != "\"" {
        text.append(character == "\\" ? rest.popFirst() ?? character : character)
      }
      return text
    }
  }
}
