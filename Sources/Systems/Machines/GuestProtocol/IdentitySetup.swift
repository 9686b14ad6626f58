extension Wire.IdentitySetup {
  /// The ending with which a client's ID stands for all IDs below it.
  public static let wildcard = "/*"

  /// A text that differs between setups, for ``Wire/Record/identityVersion``.
  public var version: String { hasSocket ? (["\(apiPort)"] + apiClients).joined(separator: " ") : "" }

  /// Whether the holder of a SPIFFE ID may use the API.
  public func admits(_ id: String) -> Bool {
    apiClients.contains { client in
      client.hasSuffix(Self.wildcard) ? id.utf8.starts(with: client.utf8.dropLast()) : id == client
    }
  }
}
