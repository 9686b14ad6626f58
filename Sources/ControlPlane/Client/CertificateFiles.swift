import Crypto
import Identity
import JSON
import Model
import System

/// A new certificate with its key and the daemon's authority, as files.
struct CertificateFiles {
  var name: String
  var key: PrivateKey
  /// PEM, as the following.
  var certificate: String
  var authority: String

  /// - Parameter socket: for the layout and client configuration of Aurae: where its clients connect.
  /// - Returns: the paths of the files.
  func write(to directory: String, aurae socket: String?) throws -> [String] {
    // The mode of an existing directory is its owner's business.
    try Files.makeDirectories(directory, mode: 0o700)
    let isAurae = socket != nil
    let paths = (
      key: "\(directory)/" + (isAurae ? "client.\(name).key" : "key.pem"),
      certificate: "\(directory)/" + (isAurae ? "_signed.client.\(name).crt" : "certificate.pem"),
      authority: "\(directory)/" + (isAurae ? "ca.crt" : "authority.pem")
    )
    if isAurae, let present = try? Files.text(paths.authority), let issuer = try? Certificate(pem: present),
      issuer.uris.isEmpty
    {
      throw APIError(
        .conflict, "\(paths.authority) belongs to another CA and is kept; choose another directory with --to")
    }
    try key.store(paths.key)
    try ProtectedFile.write(Array(certificate.utf8), to: paths.certificate, mode: 0o644)
    try ProtectedFile.write(Array(authority.utf8), to: paths.authority, mode: 0o644)
    guard let socket else { return [paths.certificate, paths.key, paths.authority] }
    // Strings of TOML and JSON have the same form.
    func quoted(_ text: String) -> String { JSON.string(text).text() }
    let configuration = """
      [auth]
      ca_crt = \(quoted(paths.authority))
      client_crt = \(quoted(paths.certificate))
      client_key = \(quoted(paths.key))

      [system]
      socket = \(quoted(socket))

      """
    try ProtectedFile.write(Array(configuration.utf8), to: "\(directory)/config", mode: 0o644)
    return [paths.certificate, paths.key, paths.authority, "\(directory)/config"]
  }
}
