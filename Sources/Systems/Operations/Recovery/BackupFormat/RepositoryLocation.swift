import HTTP

/// The place of a restic repository, on any kind of storage that restic supports.
public struct RepositoryLocation: Sendable {
  /// The kinds of storage, by the prefix that restic uses for them.
  enum Storage: String {
    case local, sftp, s3, rest, azure, gs, b2, swift, rclone
  }

  /// The forms that a location can have, for error messages.
  public static let accepted =
    "/FOLDER, sftp:USER@HOST:/FOLDER, s3:https://HOST/BUCKET, rest:https://HOST/NAME, azure:CONTAINER:/FOLDER, "
    + "gs:BUCKET:/FOLDER, b2:BUCKET:FOLDER, swift:CONTAINER:/FOLDER or rclone:REMOTE:FOLDER"

  let storage: Storage
  /// The text after the prefix.
  private let address: String

  /// Returns `nil` for a text that is neither an absolute path nor has the prefix of a storage.
  public init?(_ text: String) {
    guard !text.utf8.contains(where: { $0 < 0x20 }) else { return nil }
    if text.hasPrefix("/") {
      storage = .local
      address = text
      return
    }
    guard let colon = text.firstIndex(of: ":"), let storage = Storage(rawValue: String(text[..<colon])) else {
      return nil
    }
    self.storage = storage
    address = String(text[text.index(after: colon)...])
    guard !address.isEmpty, storage != .local || address.hasPrefix("/") else { return nil }
  }

  /// The folder of a repository on this host, or `nil` for a remote one.
  public var localFolder: String? { storage == .local ? address : nil }

  /// The values of a secret that replace the credentials in this location, or `nil` if it has no credentials.
  public var variablesForCredentials: String? {
    switch storage {
    case .s3 where address.contains("@"): "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
    case .rest where address.contains("@"): "RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD"
    default: nil
    }
  }

  /// Returns the location of a worker's own repository.
  func ofWorker(_ name: String) -> String {
    let text = storage == .local ? address : "\(storage.rawValue):\(address)"
    switch storage {
    case .local, .sftp, .s3:
      return "\(text)/nodes/\(name)"
    case .azure, .gs, .swift, .b2, .rclone:
      guard address.contains(":") else { return "\(text):/nodes/\(name)" }
      // For rclone, a slash after the colon would start at the root of the remote.
      let needsSlash = !text.hasSuffix("/") && !(storage == .rclone && text.hasSuffix(":"))
      return text + (needsSlash ? "/" : "") + "nodes/" + name
    case .rest:
      // restic's REST server accepts paths of at most two parts. The scheme and the host come before them.
      let base = text.hasSuffix("/") ? String(text.dropLast()) : text
      let hasRoom = address.split(separator: "/").count < 4
      return base + (hasRoom ? "/" : "-") + "node-\(name)/"
    }
  }

  /// Returns the URL of the server that restic connects to over HTTP, if that is known.
  func endpoint(_ environment: [String: String]) -> String? {
    switch storage {
    case .local, .sftp, .rclone: return nil
    case .s3, .rest: return address.contains("://") ? address : "https://" + address
    case .gs: return "https://storage.googleapis.com"
    case .b2: return "https://api.backblazeb2.com"
    case .swift: return environment["OS_AUTH_URL"] ?? environment["ST_AUTH"] ?? environment["OS_STORAGE_URL"]
    case .azure:
      let suffix = environment["AZURE_ENDPOINT_SUFFIX"] ?? "core.windows.net"
      return environment["AZURE_ACCOUNT_NAME"].map { "https://\($0).blob.\(suffix)" }
    }
  }

  /// Returns the location of a REST server with the login in its URL, where every version of restic reads it. Returns
  /// `nil` for other storage, and without a login.
  func withLogin(from environment: [String: String]) -> String? {
    guard storage == .rest, let user = environment["RESTIC_REST_USERNAME"], !address.contains("@"),
      let schemeEnd = address.firstRange(of: "://")?.upperBound
    else { return nil }
    let login = PercentCoding.encode(user) + ":" + PercentCoding.encode(environment["RESTIC_REST_PASSWORD"] ?? "")
    return "rest:\(address[..<schemeEnd])\(login)@\(address[schemeEnd...])"
  }
}
