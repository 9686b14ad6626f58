import Archive
import Containerfile
import Dialer
import Glibc
import HTTP
import Images
import Model
import Node

/// Fetches a repository with the node's Git, in a cell that has no capabilities, one writable folder, and no network
/// except a ``GitProxy``.
struct GitCheckout: Sendable {
  private static let mountPoint = "/tmp/checkout"
  private static let caBundlePath = "/tmp/authorities.pem"

  /// The shell script that makes the checkout. The commit's tags come along because the ref is fetched into a named
  /// ref. Servers cannot resolve an abbreviated commit, so for one the whole history is fetched.
  private static let script = """
    umask 022
    git init -q --template= files
    cd files
    git remote add origin "$URL"
    if [ -n "$KNOWN" ] && [ "$(git ls-remote origin "$REF" | head -n 1 | cut -f 1)" = "$KNOWN" ]; then
      echo "$KNOWN" >../commit
      exit
    fi
    if git fetch -q --depth 1 origin "$REF:refs/build/source" 2>../errors; then
      git checkout -q --detach refs/build/source
      git update-ref -d refs/build/source
    else
      case $REF in *[!0-9a-f]*) cat ../errors >&2; exit 1;; esac
      git fetch -q --tags origin
      commit=$(git rev-parse -q --verify "$REF^{commit}") || { cat ../errors >&2; exit 1; }
      git checkout -q --detach "$commit"
    fi
    git rev-parse HEAD >../commit
    if $SUBMODULES; then git submodule -q update --init --recursive --depth 1; fi
    if ! $KEEPS_GIT; then find . -name .git -prune -exec rm -rf {} +; fi
    """

  let address: AbsoluteURL
  let repository: RemoteSource.Repository
  /// The value of the `Authorization` header. It is sent only to the server of `address`.
  let authorization: String?
  let proxy: GitProxy
  /// While the ref is at this commit, no files are fetched.
  var knownCommit: String?
  /// Whether to refuse a redirect to plain HTTP.
  var requiresTLS = false

  /// Checks the repository out into `folder`.
  ///
  /// - Parameter cell: The configuration of a cell with the limits of a build step.
  /// - Returns: The requested folder of the repository, and the commit.
  func save(
    in folder: String, _ cell: CellConfiguration, _ cells: StepCells, output: @Sendable ([UInt8]) async throws -> Void
  ) async throws -> (files: LayerFile, commit: String) {
    guard ProcessConfiguration.defaultPath.split(separator: ":").contains(where: { access($0 + "/git", X_OK) == 0 })
    else { throw APIError(.failedPrecondition, "the node needs the package git to fetch repositories") }
    defer { proxy.stop() }
    do {
      try await cells.run(
        process, in: confined(cell, writing: folder),
        prepare: { try proxy.start(on: try await cells.node.openSocket(cell: cell.id)) }, output: output)
    } catch { throw proxy.failure ?? error }
    return try await Cancellation.run { _ in try result(in: folder) }
  }

  /// Returns the cell with the host's root, an empty network namespace and `folder` as its writable mount.
  private func confined(_ cell: CellConfiguration, writing folder: String) -> CellConfiguration {
    var cell = cell
    cell.root = .host
    cell.namespaces.insert(.network)
    cell.network = nil
    cell.provided = [.bind(source: folder, target: Self.mountPoint, readOnly: false, keepsOwners: true)]
    if let path = Dialer.shared.authorities { cell.provided.append(.bind(source: path, target: Self.caBundlePath)) }
    return cell
  }

  /// The process that runs ``script``, with Git's configuration in its environment.
  private var process: StepCells.Process {
    var settings = [
      ("http.proxy", GitProxy.url), ("http.lowSpeedLimit", "1"), ("http.lowSpeedTime", "60"),
      // Git must not leave anything running in the background.
      ("gc.auto", "0"), ("maintenance.auto", "false"),
    ]
    if Dialer.shared.authorities != nil { settings.append(("http.sslCAInfo", Self.caBundlePath)) }
    if let authorization {
      let server = "http.\(address.origin)/"
      // After a redirect, Git would send the header to the other server.
      settings += [
        (server + ".extraHeader", "Authorization: \(authorization)"), (server + ".followRedirects", "false"),
      ]
    }
    var variables = [
      "URL": address.encoded, "REF": repository.ref, "SUBMODULES": "\(repository.hasSubmodules)",
      "KEEPS_GIT": "\(repository.keepsGitFolder && parts(ofPath: repository.folder).isEmpty)", "HOME": "/tmp",
      "KNOWN": knownCommit ?? "", "GIT_ALLOW_PROTOCOL": requiresTLS ? "https" : "http:https",
      "GIT_CONFIG_NOSYSTEM": "1", "GIT_TERMINAL_PROMPT": "0",
      "GIT_CONFIG_COUNT": "\(settings.count)",
    ]
    for (index, (name, value)) in settings.enumerated() {
      variables["GIT_CONFIG_KEY_\(index)"] = name
      variables["GIT_CONFIG_VALUE_\(index)"] = value
    }
    return StepCells.Process("git", script: Self.script, directory: Self.mountPoint, secrets: variables)
  }

  /// Reads the checkout and its commit. The cell has written all of it, so no symbolic link is followed on the node.
  private func result(in folder: String) throws -> (files: LayerFile, commit: String) {
    let top = LayerFile(layers: [folder])
    guard let commit = try top.child("commit".utf8), commit.kind == .file, try top.child("files".utf8)?.kind == .folder
    else { throw APIError(.internal, "git has left no checkout") }
    guard let files = try LayerFile(layers: [folder + "/files"]).file(following: repository.folder.utf8),
      files.kind == .folder
    else { throw APIError(.invalid, "it has no folder \(String(showing: repository.folder.utf8))") }
    return (files, String(showing: try commit.open().readAll(limit: 128).prefix { $0 != UInt8(ascii: "\n") }))
  }
}
