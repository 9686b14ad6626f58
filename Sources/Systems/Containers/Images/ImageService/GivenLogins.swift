import Images
import JSON
import Model

/// The logins that a client sends with one request, by registry. They are never stored.
package struct GivenLogins: Sendable {
  private var byRegistry: [String: PullOptions.Credentials] = [:]

  /// Reads the request's `credentials` field.
  package init(_ request: inout FieldReader) throws(APIError) {
    for member in try request.optionalObject("credentials")?.objectValue?.members ?? [] {
      let path = "credentials.\(member.name.prefix(80))"
      guard (try? ImageReference("\(member.name)/a"))?.registry == member.name else {
        throw .invalid(path, "is not a registry", accepted: "HOST or HOST:PORT, such as docker.io or localhost:5000")
      }
      var reader = try FieldReader(member.value, path: path)
      let user = try reader.optionalString("username")
      let password = try reader.optionalString("password")
      let token = try reader.optionalString("identityToken")
      try reader.refuseUnknown()
      guard token != nil || (user != nil && password != nil) else {
        throw .invalid(path, "is incomplete", accepted: "username and password, or identityToken")
      }
      byRegistry[member.name.lowercased()] = .init(user: user ?? "", password: password ?? "", identityToken: token)
    }
  }

  subscript(reference: ImageReference) -> PullOptions.Credentials? { byRegistry[reference.registry.lowercased()] }
}
