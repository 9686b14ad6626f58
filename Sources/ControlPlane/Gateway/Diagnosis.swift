import JSON
import Net

/// One result of `aetherd doctor`.
public struct Diagnosis: Sendable {
  public enum Verdict: Sendable {
    case ok
    /// Some features are missing, or trouble is ahead.
    case warning(fix: String)
    /// The daemon or ordinary workloads do not run.
    case failed(fix: String)
  }

  public var subject: String
  public var message: String
  public var verdict: Verdict

  public init(_ subject: String, _ message: String, _ verdict: Verdict = .ok) {
    self.subject = subject
    self.message = message
    self.verdict = verdict
  }

  public var status: String {
    switch verdict {
    case .ok: "ok"
    case .warning: "warning"
    case .failed: "failed"
    }
  }

  /// A command for root's shell.
  public var fix: String? {
    switch verdict {
    case .ok: nil
    case .warning(let fix), .failed(let fix): fix
    }
  }

  public var json: JSON {
    let known: JSON = ["subject": .string(subject), "status": .string(status), "message": .string(message)]
    return known.with(["fix": fix.map(JSON.string)])
  }
}

/// An address that a daemon listens on.
public struct ServiceListener: Sendable {
  /// The field of the configuration that sets it.
  public var field: String
  public var address: SocketAddress
  public var isUDP: Bool

  /// - Returns: `nil` without an address, or for one without a fixed port.
  public init?(_ field: String, _ address: SocketAddress?, isUDP: Bool = false) {
    guard let address, address.port != 0 else { return nil }
    self.field = field
    self.address = address
    self.isUDP = isUDP
  }
}
