import Bytes
import Crypto
import HTTP

/// Verifies that a webhook request comes from a Git server that knows the token.
package enum PushSignature {
  /// Returns whether the request has the signature of GitHub, Gitea or Forgejo, or the token of GitLab.
  ///
  /// See https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries.
  package static func isValid(_ headers: HTTPHeaders, body: [UInt8], token: Secret) -> Bool {
    let signature = Hex.encode(hmacSHA256(body, key: token))
    let expected = [
      ("x-hub-signature-256", Array("sha256=\(signature)".utf8)), ("x-gitea-signature", Array(signature.utf8)),
      ("x-gitlab-token", token.exposed()),
    ]
    return expected.contains { name, value in headers[name].map { constantTimeEqual($0.utf8, value) } ?? false }
  }
}
