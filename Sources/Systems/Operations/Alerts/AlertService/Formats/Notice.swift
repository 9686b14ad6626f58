import Model

/// What one message tells a recipient.
struct Notice: Sendable, Equatable {
  /// Who sends a notice.
  struct Origin: Sendable {
    var alert: ResourceKey
    /// The host name of the daemon.
    var node: String
    /// The URL of the console.
    var url: String
  }

  /// One line of a notice's body.
  enum Line: Sendable {
    /// Text that may come from any user or workload, and must not be interpreted.
    case text(String)
    /// The URL of a page in the console.
    case link(String)

    var plainText: String {
      switch self {
      case .text(let text): text
      case .link(let url): "  " + url
      }
    }
  }

  /// The problems, with the most important first.
  var problems: [Problem]
  /// The number of firing problems that are left out.
  var truncated = 0
  /// The number of resolved problems that are left out.
  var truncatedResolved = 0
  var includesLinks = true
  /// The limit for ``Payload/length``, after the recipient has refused a longer notice.
  var lengthMax: Int?

  var firingCount: Int { problems.count { $0.state == .firing } + truncated }
  var omittedCount: Int { truncated + truncatedResolved }

  /// Returns one short line of ASCII, which can be the value of a header in a mail or an HTTP request.
  func title(_ origin: Origin) -> String {
    let resolvedCount = problems.count { $0.state == .resolved } + truncatedResolved
    var counts: [String] = []
    if firingCount > 0 { counts.append("\(firingCount) firing") }
    if resolvedCount > 0 { counts.append("\(resolvedCount) resolved") }
    var topic = "alert \(origin.alert.name.prefix(200))"
    if omittedCount == 0, let subject = problems.first?.subject, problems.allSatisfy({ $0.subject == subject }) {
      topic = "\(subject.kind.lowercased()) \(subject.name.prefix(200))"
    }
    let title = "[\(counts.joined(separator: ", "))] \(topic) on \(origin.node)"
    return String(decoding: title.utf8.map { (0x20..<0x7F).contains($0) ? $0 : UInt8(ascii: "?") }, as: UTF8.self)
  }

  func lines(_ origin: Origin) -> [Line] {
    var lines: [Line] = []
    for problem in problems {
      let start = "\(problem.since.description.prefix(19))Z"
      let end = problem.state == .resolved ? " until \(problem.changedAt.description.prefix(19))Z" : ""
      lines.append(.text("\(problem.state.rawValue.uppercased()): \(problem.sentence) (since \(start)\(end))"))
      guard problem.state == .firing else { continue }
      lines += (problem.details ?? "").split(separator: "\n").map { .text("  | " + $0) }
      if includesLinks, let link = problem.subject.link(origin) { lines.append(.link(link)) }
    }
    if omittedCount > 0 { lines.append(.text("and \(omittedCount) more")) }
    return lines
  }
}
