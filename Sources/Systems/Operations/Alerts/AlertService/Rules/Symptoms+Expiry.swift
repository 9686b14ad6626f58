import ContainersSchema
import Gateway
import Model

/// Derives alerts from tokens and certificates that expire.
extension Symptoms {
  /// How long a user's token or certificate is reported after it has expired. Nobody has to remove those.
  static let expiredPeriod = Duration.seconds(86_400)

  /// Applies the rule `expiring` to the certificate of a route.
  func checkCertificate(of route: Typed<V1.Route>, _ findings: inout Findings) {
    findings.found[.expiring] = nil
    guard let window = spec.expiring, let certificate = route.status.certificate, let end = certificate.notAfter
    else { return }
    let reason = certificate.message.map { ": \($0)" } ?? ""
    let start = Self.warningTime(before: end, window: window, renewAt: certificate.renewAt)
    findings.found[.expiring] = Symptom(
      since: start, firesAt: start, until: end, message: "has a certificate that expires at \(end.minute)\(reason)")
    findings.found[.expired] = Symptom(
      since: end, firesAt: end, message: "has a certificate that expired at \(end.minute)\(reason)")
  }

  /// Replaces the symptoms of all tokens and certificates. It must be called regularly, since it sets no timers.
  mutating func observeCredentials(_ credentials: [ExpiringCredential], at now: Timestamp) {
    all = all.filter { !$0.key.isCredential }
    guard let window = spec.expiring else { return }
    let byHolder = Dictionary(grouping: credentials, by: \.holder)
    for credential in credentials where credential.warningTime(window: window) <= now {
      let subject = scope.subject(of: credential)
      guard scope.includes(subject, rule: .expiring), spec.watches(kind: subject.kind, name: subject.name),
        !credential.isReplaced(among: byHolder[credential.holder] ?? [], window: window)
      else { continue }
      let end = credential.expiresAt
      if now < end {
        let start = max(credential.warningTime(window: window), min(credential.createdAt, now))
        let renewal = credential.renewAt == nil ? "" : ", and its renewal is overdue"
        all[subject] = [.expiring: Symptom(since: start, firesAt: start, message: "expires at \(end.minute)\(renewal)")]
      } else if credential.holder == nil || now < end + Self.expiredPeriod {
        all[subject] = [.expired: Symptom(since: end, firesAt: end, message: "expired at \(end.minute)")]
      }
    }
  }

  /// Returns when to warn of an expiry. What the daemon renews is no problem until the renewal has failed for a tenth
  /// of the time that was left for it.
  fileprivate static func warningTime(before end: Timestamp, window: Duration, renewAt: Timestamp?) -> Timestamp {
    let windowStart = end + (.zero - window)
    guard let renewAt else { return windowStart }
    return max(windowStart, renewAt + (end - renewAt) / 10)
  }
}

extension ExpiringCredential {
  fileprivate func warningTime(window: Duration) -> Timestamp {
    // Most join tokens are made for one hour and used within minutes.
    let lead = kind == .joinToken ? min(window, (expiresAt - createdAt) / 2) : window
    return Symptoms.warningTime(before: expiresAt, window: lead, renewAt: renewAt)
  }

  /// Returns whether the holder has been given a successor since the warning began. An older credential of the same
  /// holder does not count, because it is probably in use somewhere else.
  fileprivate func isReplaced(among others: [ExpiringCredential], window: Duration) -> Bool {
    guard holder != nil else { return false }
    let warnedAt = max(createdAt, warningTime(window: window))
    return others.reversed().contains { $0.kind == kind && $0.createdAt >= warnedAt && $0.expiresAt > expiresAt }
  }
}

extension Timestamp {
  /// The time in RFC 3339 without its seconds.
  fileprivate var minute: String { "\(description.prefix(16))Z" }
}
