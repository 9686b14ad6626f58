import Arguments
import Gateway
import Glibc
import JSON
import Model
import Net
import System

/// The section `aurae` of the configuration.
public struct AuraeSettings: ServiceSettings {
  public static let section = "aurae"
  public static let options: [Option] = [
    .value("aurae-listen", nil, "ADDRESS", "Socket path or ADDRESS:PORT for Aurae's API", isRepeatable: true),
    .value(
      "aurae-pki", nil, "DIR", "Certificates in Aurae's layout; clients of that CA are administrators",
      completion: .directories),
  ]

  /// `nil`: the usual socket.
  private var listen: [String]?
  /// A directory with `ca.crt`, `_signed.server.crt` and `server.key`.
  private var pki: String?
  /// `nil` for `aetherd run`.
  private(set) var auraed: AuraedOptions?
  /// Whose cells administrators work with.
  private(set) var owner = Access.ownAccount

  public init() {}

  public var listeners: [ServiceListener] {
    ((try? addresses()) ?? []).compactMap { ServiceListener("aurae.listen", $0) }
  }

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let value = reader.optional("listen") {
      listen = value.stringValue == nil ? try reader.stringArray("listen") : value.stringValue.map { [$0] }
    }
    _ = try addresses()
    pki = try reader.optionalString("pki")
    if let name = try reader.optionalString("owner") {
      guard (1...255).contains(name.utf8.count) else {
        throw .invalid("aurae.owner", "is not a name", accepted: "1 to 255 bytes")
      }
      owner = name
    }
    try reader.refuseUnknown()
  }

  public mutating func take(_ arguments: ParsedArguments) {
    if arguments.isGiven("aurae-listen") { listen = arguments.all("aurae-listen") }
    pki = arguments.value("aurae-pki") ?? pki
    auraed = AuraedOptions(arguments)
    if let auraed, listen == nil || auraed.choosesSocket { listen = [auraed.socket] }
    if listen == nil, let folder = AuraedOptions.runtimeFolder(arguments) { listen = [folder + "/aurae.sock"] }
  }

  /// Without its certificates, `auraed` exits with status 1. This does so before any state is created.
  public mutating func enter(
    _ arguments: [String], _ folders: ServiceFolders, _ say: @escaping @Sendable (String) -> Void
  ) async {
    guard auraed?.isNested == false, let files = certificates else { return }
    for (flag, path) in [("ca-crt", files.authority), ("server-crt", files.server), ("server-key", files.key)]
    where access(path, R_OK) != 0 {
      let reason = String(cString: strerror(errno))
      say("--\(flag): \(path): \(reason); name a PEM file, or use `aetherd run`, which has its own CA")
      exitProcess(1)
    }
  }

  /// `nil`: those of the daemon's own CA.
  var certificates: AuraeCertificates? {
    auraed?.certificates(in: pki) ?? pki.map(AuraeCertificates.init(in:))
  }

  /// - Returns: `nil` if none were chosen.
  func addresses() throws(APIError) -> [SocketAddress]? {
    try listen?.map { text throws(APIError) in
      guard let address = try? SocketAddress(parsing: text.hasPrefix("/") ? "unix:" + text : text) else {
        throw .invalid(
          "aurae.listen", "has \"\(text.prefix(200))\"",
          accepted:
            "an absolute path of up to \(SocketAddress.unixPathBytesMax) bytes, or ADDRESS:PORT such as [::]:8080")
      }
      return address
    }
  }
}
