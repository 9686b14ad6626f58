import HTTP
import JSON

/// A source of `ADD` that is a file on a web server, or a Git repository.
public struct RemoteSource: Sendable, Equatable {
  public struct Repository: Sendable, Equatable {
    /// A branch, tag, commit or other reference.
    public var ref: String
    /// The folder of the repository to add. If it is empty, the whole repository is added.
    public var folder: String
    public var keepsGitFolder: Bool
    public var hasSubmodules: Bool

    public init(ref: String = "HEAD", folder: String = "", keepsGitFolder: Bool = false, hasSubmodules: Bool = true) {
      self.ref = ref
      self.folder = folder
      self.keepsGitFolder = keepsGitFolder
      self.hasSubmodules = hasSubmodules
    }
  }

  private static let commitDigits = 40

  /// The URL without its login and fragment. The URL of a repository has no query either.
  public private(set) var url: String
  /// The login from the URL, as `USER:PASSWORD`.
  public private(set) var login: [UInt8]?
  /// The options of a Git repository, or `nil` if the source is a file.
  public private(set) var repository: Repository?
  /// The expected checksum: `sha256:` and its digits for a file, or a prefix of the commit hash for a repository.
  public private(set) var checksum: String?
  public var unpacks = false

  /// Parses a source of `ADD`. Returns `nil` if it is a local path.
  public init?(_ text: String) throws(ContainerfileError) {
    if ["git://", "ssh://", "git@"].contains(where: text.hasPrefix) {
      throw ContainerfileError(
        "repositories are fetched over HTTP only; write https://HOST/PATH.git, and for a private one pass "
          + "--secret id=GIT_AUTH_TOKEN")
    }
    guard var parts = AbsoluteURL(text), parts.isHTTPOrHTTPS else { return nil }
    if let userInfo = parts.userInfo.take() {
      let (user, password) = userInfo.divided(at: ":")
      login = Self.decoded(user) + ":".utf8 + Self.decoded(password ?? "")
    }
    let fragment = parts.fragment.take()
    url = parts.description
    guard parts.path.hasSuffix(".git") else { return }
    url = parts.origin + parts.path
    try readRepository(fragment: fragment ?? "", query: parts.query ?? "")
  }

  /// The URL for use in messages. The query is left out, because it may contain a token.
  public var redactedURL: String { String(url.divided(at: "?").name.scalars.prefix(200)) }

  /// The name that the file gets when it is added to a folder. URLs without a name get the one that Docker gives them.
  public var name: [UInt8] {
    let path = AbsoluteURL(url)?.path.scalars.split(separator: "/").last ?? []
    let last = Self.decoded(String(path)).split(separator: UInt8(ascii: "/")).last ?? []
    let isDots = last.elementsEqual(".".utf8) || last.elementsEqual("..".utf8)
    let isName = !last.isEmpty && !isDots && !last.contains(0)
    return isName ? Array(last) : Array("__unnamed__".utf8)
  }

  /// The digest or commit of the contents, if that is known without asking the server.
  public var pinnedVersion: String? {
    guard let repository else { return checksum }
    if let checksum, checksum.utf8.count == Self.commitDigits { return checksum }
    let isCommit = repository.ref.utf8.count == Self.commitDigits && Self.isHex(repository.ref)
    return isCommit && repository.ref.hasPrefix(checksum ?? "") ? repository.ref : nil
  }

  /// The source's part of the build cache key, apart from the version of its contents.
  var description: JSON {
    guard let repository else { return [.string(String(decoding: name, as: UTF8.self)), .bool(unpacks)] }
    return [
      .string(url), .string(repository.ref), .string(repository.folder), .bool(repository.keepsGitFolder),
      .bool(repository.hasSubmodules),
    ]
  }

  /// Validates and sets the checksum that the contents must have.
  mutating func require(checksum text: String) throws(ContainerfileError) {
    let digits = text.trimmingPrefix("sha256:")
    if repository == nil {
      guard text.hasPrefix("sha256:"), digits.utf8.count == 64, Self.isHex(digits) else {
        throw ContainerfileError("--checksum is \(text.quoted); accepted: sha256: and 64 digits from 0-9 and a-f")
      }
    } else if !(1...Self.commitDigits).contains(text.utf8.count) || !Self.isHex(text) {
      throw ContainerfileError("the checksum is \(text.quoted); accepted: the hash of a commit, or its start")
    }
    guard checksum ?? text == text else { throw ContainerfileError("there are two different checksums") }
    checksum = text
  }

  mutating func keepGitFolder() { repository?.keepsGitFolder = true }

  // MARK: Repositories

  /// Parses the options of a repository, written as `#REF:FOLDER` or as `?branch=NAME&subdir=FOLDER`
  /// (https://docs.docker.com/build/concepts/context/).
  private mutating func readRepository(fragment: String, query: String) throws(ContainerfileError) {
    let (first, folder) = fragment.divided(at: ":")
    var refs = first.isEmpty ? [] : [first]
    repository = Repository(folder: folder ?? "")
    for field in query.scalars.split(separator: "&") {
      let (name, encodedValue) = String(field).divided(at: "=")
      let value = String(decoding: Self.decoded(encodedValue ?? ""), as: UTF8.self)
      switch (name, encodedValue == nil ? true : Bool(value)) {
      case ("ref", _): refs.append(value)
      case ("branch", _): refs.append("refs/heads/" + value.trimmingPrefix("refs/heads/"))
      case ("tag", _): refs.append("refs/tags/" + value.trimmingPrefix("refs/tags/"))
      case ("subdir", _): repository?.folder = value
      case ("checksum", _), ("commit", _): try require(checksum: value)
      case ("keep-git-dir", let flag?): repository?.keepsGitFolder = flag
      case ("submodules", let flag?): repository?.hasSubmodules = flag
      default:
        throw ContainerfileError(
          "the URL of a repository has \(name.quoted) in its query; accepted: ref, branch, tag, subdir, checksum, "
            + "and keep-git-dir and submodules with true or false")
      }
    }
    guard Set(refs).count <= 1 else { throw ContainerfileError("the URL names more than one branch, tag or commit") }
    guard let ref = refs.first else { return }
    // Git would read such a reference as an option, or as a pattern for several references.
    guard let start = ref.utf8.first, !"-+".utf8.contains(start),
      ref.utf8.allSatisfy({ $0 > 0x20 && !"~^:?*[\\".utf8.contains($0) })
    else { throw ContainerfileError("\(ref.quoted) is not a branch, tag or commit") }
    repository?.ref = ref
  }

  /// Removes percent-encoding. Text that is not validly encoded is returned unchanged.
  private static func decoded(_ text: String) -> [UInt8] { PercentCoding.bytes(of: text.utf8) ?? Array(text.utf8) }

  private static func isHex(_ text: some StringProtocol) -> Bool {
    text.utf8.allSatisfy("0123456789abcdef".utf8.contains)
  }
}
