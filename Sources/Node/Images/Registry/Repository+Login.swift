import Bytes
import HTTP
import HTTPClient
import JSON

extension Repository {
  /// Answers the registry's authentication challenge, and returns the value for the `Authorization` header.
  ///
  /// - Parameter headers: The values of the registry's `WWW-Authenticate` headers.
  func logIn(_ headers: [String]) async throws(Fault) -> String {
    let challenges = headers.flatMap(AuthenticationChallenge.all)
    if let challenge = challenges.first(where: { $0.scheme == "bearer" }) {
      return "Bearer " + (try await token(for: challenge))
    }
    guard challenges.contains(where: { $0.scheme == "basic" }), let basicAuthorization else { throw unauthorized() }
    return basicAuthorization
  }

  private var basicAuthorization: String? {
    credentials.map { "Basic " + Base64.encode(Array("\($0.user):\($0.password)".utf8)) }
  }

  /// Fetches a bearer token from the token server, as described in
  /// https://distribution.github.io/distribution/spec/auth/token/ and, for identity tokens, in
  /// https://distribution.github.io/distribution/spec/auth/oauth/
  private func token(for challenge: AuthenticationChallenge) async throws(Fault) -> String {
    guard var address = AbsoluteURL(requestURL: challenge.parameters["realm"] ?? ""), address.isHTTPS || !origin.isHTTPS
    else {
      throw Fault(ImageError(.unavailable, "the registry names no token server with https"))
    }
    var fields = challenge.parameters["service"].map { [("service", $0)] } ?? []
    var headers = HTTPClient.Headers()
    var body = HTTPClient.RequestBody.none
    let identityToken = credentials?.identityToken
    if let identityToken {
      fields += [("grant_type", "refresh_token"), ("refresh_token", identityToken), ("client_id", "aether")]
      fields.append(("scope", scopes(for: challenge).joined(separator: " ")))
      headers.add("Content-Type", "application/x-www-form-urlencoded")
      body = .bytes(Array(Self.form(fields).utf8))
    } else {
      fields += scopes(for: challenge).map { ("scope", $0) }
      if let credentials { fields.append(("account", credentials.user)) }
      if let basicAuthorization { headers.add("Authorization", basicAuthorization) }
      address.appendToQuery(Self.form(fields))
    }
    let response: HTTPClient.Response
    let text: [UInt8]
    do throws(HTTPClientError) {
      response = try await exchange(identityToken == nil ? "GET" : "POST", address, headers, body)
      text = try await response.body.collect(sizeMax: 1 << 20)
    } catch {
      throw Fault(error).about("token server")
    }
    let status = response.status
    // OAuth 2 answers 400 to a token that has expired.
    if status == 401 || status == 403 || (status == 400 && identityToken != nil) { throw unauthorized(text) }
    if status == 429 || status >= 500 { throw fault(response, address, text).about("token server") }
    let json = status == 200 ? try? JSON.parse(text) : nil
    guard let token = json?["token"]?.stringValue ?? json?["access_token"]?.stringValue else {
      throw Fault(
        ImageError(
          .unavailable, "the token server \(address.authority) responded with status \(status), without a token"))
    }
    return token
  }

  /// Returns the scopes to request. A push asks for `pull` and `push` at once, so that one token serves all of its
  /// requests.
  private func scopes(for challenge: AuthenticationChallenge) -> [String] {
    let scopePrefix = "repository:\(path):"
    let requested = (challenge.parameters["scope"] ?? "").split(separator: " ").map(String.init)
    if isForPush { return [scopePrefix + "pull,push"] + requested.filter { !$0.hasPrefix(scopePrefix) } }
    return requested.isEmpty ? [scopePrefix + "pull"] : requested
  }

  private static func form(_ fields: [(String, String)]) -> String {
    fields.map { "\($0)=\(PercentCoding.encode($1))" }.joined(separator: "&")
  }
}
