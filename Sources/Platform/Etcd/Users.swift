/// Manages the users of etcd. A client's user is the common name of its certificate.
extension EtcdClient {
  public enum UserState: Sendable {
    /// etcd admits every client that passes TLS.
    case authenticationDisabled
    /// This client lacks the role `root`.
    case forbidden
    case absent
    case present
  }

  /// Returns whether a user exists, or why that cannot be determined.
  public func state(ofUser name: String) async throws(EtcdError) -> UserState {
    // etcd 3.4 has no call that tells whether authentication is enabled, so this tries to log in with the empty name,
    // which no user has. The error texts are part of etcd's API.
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

  /// Deletes a user. A user that does not exist is not an error.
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
