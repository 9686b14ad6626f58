import Clocks
import Control
import Crypto
import Identity
import Model
import Net

extension Access {
  private static let renewalIntervalMax = Duration.seconds(3600)
  private static let renewalIntervalMin = Duration.seconds(60)

  /// Renews the daemon's certificates where necessary, reads the files of further authorities again, and uses the
  /// result for new connections and tokens.
  ///
  /// - Returns: the names of the certificates that were renewed.
  @discardableResult
  public func renewCertificates(_ rotation: PKIDirectory.Rotation = .none) async throws(APIError) -> [String] {
    let renewed: [String]
    do { renewed = try await certificates.renew(rotation) } catch { throw APIError(error) }
    do { users.use(try tls.identity?.authority() ?? certificates.directory.authority.certificate) } catch {
      throw APIError(error)
    }
    do { try tls.reload() } catch {
      throw APIError(.unavailable, "the new certificates cannot be used: \(error)")
    }
    return renewed
  }

  /// Has all control planes know the same callers. Each issues the certificates of its own listeners.
  public func share(by files: SharedFiles) {
    files.share("pki/ca-earlier.pem", "pki/ca.key", "pki/ca.pem") { try await renewCertificates() }
    files.share("pki/ca-upstream.pem") { try await renewCertificates() }
    files.share("pki/issued.json") { try await certificates.reloadIssued() }
    files.share("issuer/users.json") { try users.reload() }
    files.share("issuer/users.key", "issuer/development-issuer.key", reload: nil)
  }

  /// Renews certificates in time, and at once when the wall clock has been set, until the task is cancelled.
  ///
  /// - Parameter report: called after each renewal and each failure.
  public func keepCertificatesValid(by clock: ObservedClock, _ report: (Result<[String], APIError>) -> Void) async {
    var handledJumps = 0
    while true {
      // An identity that somebody else renews is read again every minute.
      let left = Duration.seconds(certificates.directory.renewalDue.seconds - UnixTime.now().seconds)
      let pause = min(Access.renewalIntervalMax, max(Access.renewalIntervalMin, tls.identity == nil ? left : .zero))
      await clock.jumpCount.wait(atMost: pause) { [handledJumps] in $0 != handledJumps }
      if Task.isCancelled { return }
      handledJumps = clock.jumpCount.value
      do {
        let renewed = try await renewCertificates()
        if !renewed.isEmpty { report(.success(renewed)) }
      } catch { report(.failure(error)) }
    }
  }
}
