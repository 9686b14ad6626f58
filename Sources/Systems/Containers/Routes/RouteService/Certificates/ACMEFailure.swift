import Async
import HTTP
import JSON
import Model

/// Why an order has failed, and when to try again. A value without I/O.
struct ACMEFailure: Error, Equatable {
  private static let delayMax = Duration.seconds(6 * 3600)
  /// Authorities count limits over a week at most.
  private static let retryAfterMax: Int64 = 7 * 86_400

  var message: String
  /// Of the problem document, such as `badNonce` (RFC 8555 section 6.7).
  var type = ""
  var retryAfter: Duration?
  /// The authority was not reached, so the attempt counts against none of its limits.
  var isUnreached = false

  init(_ message: String, isUnreached: Bool = false) { (self.message, self.isUnreached) = (message, isUnreached) }

  init(problem: JSON?, otherwise: String, retryAfter: Duration? = nil) {
    type = String(problem?["type"]?.stringValue?.split(separator: ":").last?.prefix(40) ?? "")
    let detail = (problem?["detail"]?.stringValue ?? otherwise).unicodeScalars.prefix(400).map {
      $0.properties.generalCategory == .control ? " " : Character($0)
    }
    message = "the ACME server says: \(String(detail))" + (type.isEmpty ? "" : " (\(type))")
    self.retryAfter = retryAfter
  }

  /// Doubles each time. From two minutes on, that makes five attempts in the first hour: as many as may fail at Let's
  /// Encrypt.
  func delay(afterFailures count: Int) -> Duration {
    let first = Duration.seconds(isUnreached ? 5 : type == "rateLimited" && retryAfter == nil ? 3600 : 120)
    return max(Backoff(first: first, last: Self.delayMax).delay(failures: count), retryAfter ?? .zero)
  }

  /// - Parameter field: seconds or a date (RFC 9110 section 10.2.3).
  static func retryAfter(_ field: String?, now: Timestamp) -> Duration? {
    let seconds = field.flatMap { Int64($0) ?? HTTPDate.parse($0).map { Int64($0) - now.milliseconds / 1000 } }
    return seconds.map { .seconds(min(max($0, 0), retryAfterMax)) }
  }
}
