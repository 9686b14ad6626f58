import Crypto
import Etcd
import EtcdStore
import Gateway
import System

extension ClusterService: CredentialSource {
  /// Returns the join tokens that can still be used, and the certificate with which this daemon logs in to etcd.
  public func expiringCredentials() async throws -> [ExpiringCredential] {
    var credentials = try await TokenRecord.usable(in: context.store)
    // A file that is unreadable for a moment must not hide the tokens. The client reports it when it needs the file.
    if let path = context.store.etcd?.client.configuration.certificate,
      let certificate = try? Certificate(pem: Files.text(path))
    {
      credentials.append(ExpiringCredential(certificate, name: "etcd"))
    }
    return credentials
  }
}
