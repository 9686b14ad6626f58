import JSON
import Net

/// One result of `aetherd doctor`.
public struct Diagnosis: Sendable {
  /// How serious a finding is.
  public enum Verdict: Sendable {
    case ok
    /// Some features are missing, or something is likely to fail later.
    case warning(fix: String)
    /// The daemon or ordinary workloads do not run.
    case failed(fix: String)
  }

  /// What was checked.
  public var subject: String
  /// What was found.
  public var message: String
  public var verdict: Verdict

  public init(_ subject: String, _ message: String, _ verdict: Verdict = .ok) {
    self.subject = subject
    self.message = message
    self.verdict = verdict
  }

  /// The verdict as it is printed.
  public var status: String {
    switch verdict {
    case .ok: "ok"
    case .warning: "warning"
    case .failed: "failed"
    }
  }

  /// The command that root can run to fix the problem, or `nil` if there is no problem.
  public var fix: String? {
    switch verdict {
    case .ok: nil
    case .warning(let fix), .failed(let fix): fix
    }
  }

  public var json: JSON {
    let required: JSON = ["subject": .string(subject), "status": .string(status), "message": .string(message)]
    return required.with(["fix": fix.map(JSON.string)])
  }
}

/// An address that a daemon listens on.
public struct ServiceListener: Sendable {
  /// The field of the configuration that sets it.
  public var field: String
  public var address: SocketAddress
  public var isUDP: Bool

  /// Returns `nil` if there is no address, or if it has no fixed port.
  public init?(_ field: String, _ address: SocketAddress?, isUDP: Bool = false) {
    guard let address, address.port != 0 else { return nil }
    self.field = field
    self.address = address
    self.isUDP = isUDP
  }
}
