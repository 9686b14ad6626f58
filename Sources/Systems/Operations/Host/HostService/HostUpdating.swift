import HostUpdate
import Model

/// Host updates for workloads on this machine.
extension HostService: HostUpdater {
  public var state: HostUpdateState {
    switch update.status.state {
    case .idle, .confirmed, .rolledBack: .idle
    // An update is not complete before its trial has ended.
    case .onTrial: .inProgress
    case .receiving: .receiving
    case .validating: .validating
    case .installing: .installing
    case .ready: .complete
    case .failed: .failed
    }
  }

  public func check(_ url: String) async throws(HostUpdateError) -> Bool {
    do throws(HostUpdateProblem) { return try await update.check(url) } catch { throw HostUpdateError(error) }
  }

  public func apply(_ url: String) async throws(HostUpdateError) {
    do throws(HostUpdateProblem) { try await update.apply(url) } catch { throw HostUpdateError(error) }
  }

  public func confirm() throws(HostUpdateError) {
    do throws(HostUpdateProblem) { try update.confirm() } catch { throw HostUpdateError(error) }
  }

  public func rollback() throws(HostUpdateError) {
    do throws(HostUpdateProblem) { try update.rollback() } catch { throw HostUpdateError(error) }
  }
}

extension HostUpdateError {
  fileprivate init(_ problem: HostUpdateProblem) {
    switch problem.kind {
    case .nothingToGoBackTo: self = .nothingToGoBackTo
    case .failed: self = .failed
    case .notTrusted: self = .notTrusted
    case .busy: self = .busy
    case .invalidPackage: self = .invalidImage
    case .noSpace: self = .noSpace
    case .notOnTrial: self = .notOnTrial
    }
  }
}
