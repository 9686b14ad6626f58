import HTTPClient

/// A notice in the form in which it is sent.
struct Payload: Sendable {
  var headers: HTTPClient.Headers = [:]
  var body: [UInt8]
  /// The size in the unit that the receiver limits, such as the characters of the text.
  var length: Int
}

/// A payload that is within a limit, or else as short as possible.
struct FittedPayload: Sendable {
  var payload: Payload
  var canBeShorter: Bool
}

extension Notice {
  /// The length of a problem's message in the shortest form of a notice.
  private static let shortestMessageLength = 80

  /// Renders as much of the notice as fits both `limit` and ``lengthMax``.
  ///
  /// Details are left out first, and then problems from the end. The title always counts all of them.
  func fitted(to limit: Int? = nil, render: (Notice) -> Payload) -> FittedPayload {
    let limit = min(limit ?? .max, lengthMax ?? .max)
    let shortest = render(shortest)
    let payload = longestPayload(within: limit, render: render) ?? shortest
    return FittedPayload(payload: payload, canBeShorter: shortest.length < payload.length)
  }

  private func longestPayload(within limit: Int, render: (Notice) -> Payload) -> Payload? {
    let complete = render(self)
    if complete.length <= limit { return complete }
    // This is a binary search for the number of problems that fit.
    var longest: Payload?
    var fitting = 0
    var tooMany = problems.count + 1
    while tooMany - fitting > 1 {
      let count = (fitting + tooMany) / 2
      let payload = render(withoutDetails(keeping: count))
      if payload.length <= limit {
        longest = payload
        fitting = count
      } else {
        tooMany = count
      }
    }
    return longest
  }

  /// Returns the notice with only its first problems. Details are never cut, since a part of a diff would mislead.
  private func withoutDetails(keeping count: Int) -> Notice {
    var notice = self
    let omitted = problems.dropFirst(count)
    notice.problems.removeLast(omitted.count)
    notice.truncated += omitted.count { $0.state == .firing }
    notice.truncatedResolved += omitted.count { $0.state == .resolved }
    for index in notice.problems.indices where notice.problems[index].details != nil {
      notice.problems[index].details = "(the details are too long for this message)"
    }
    return notice
  }

  private var shortest: Notice {
    var notice = withoutDetails(keeping: 1)
    notice.includesLinks = false
    for (index, problem) in notice.problems.enumerated() {
      let beginning = problem.message.prefix(scalars: Self.shortestMessageLength)
      if beginning != problem.message { notice.problems[index].message = beginning + "…" }
    }
    return notice
  }
}
