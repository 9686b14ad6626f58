/// The users of etcd. The common name of a client's certificate is its user.
extension EtcdClient {
  public enum UserState: Sendable {
    /// etcd admits every client that passes TLS.
    case authenticationDisabled
    /// This client lacks the role `root`.
    case forbidden
    case absent
    case present
  }

  public func state(ofUser name: String) async throws(EtcdError) -> UserState {
    // etcd 3.4 has no call for this. No user has the empty name, and the texts are part of its API.
    do {
      _ = try await call { try await EtcdV3.AuthClient($0).authenticate(.init(), options: $1) }
    } catch {
      guard case .refused(let reason) = error else { throw error }
      if reason.contains("authentication is not enabled") { return .authenticationDisabled }
    }
    do {
      _ = try await call { try await EtcdV3.AuthClient($0).userGet(.init(name: name), options: $1) }
      return .present
    } catch {
      if error.isRefusal("user name not found") { return .absent }
      if error.isRefusal("permission denied") { return .forbidden }
      throw error
    }
  }

  /// Succeeds if there is no such user.
  public func deleteUser(_ name: String) async throws(EtcdError) {
    do {
      _ = try await call { try await EtcdV3.AuthClient($0).userDelete(.init(name: name), options: $1) }
    } catch {
      guard error.isRefusal("user name not found") else { throw error }
    }
  }
}

extension EtcdError {
  fileprivate func isRefusal(_ text: String) -> Bool {
    if case .refused(let reason) = self { reason.contains(text) } else { false }
  }
}
