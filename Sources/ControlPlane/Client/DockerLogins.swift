import Bytes
import ContainersSchema
import Glibc
import JSON
import Linux
import Model
import System

/// The logins that `docker login` has stored: in Docker's `config.json`, or in the credential helpers that it names
/// (https://docs.docker.com/reference/cli/docker/login/#credential-stores).
///
/// A login that cannot be read only causes a warning, since the image may be public or the daemon may have a secret for
/// it.
public struct DockerLogins: Sendable {
  private static let hub = "docker.io"
  /// The key under which Docker keeps the login for Docker Hub.
  private static let hubKey = "https://index.docker.io/v1/"

  private let path: String
  private var file = JSON.null

  /// Reads `config.json` in `DOCKER_CONFIG`, or else in `~/.docker`.
  public init() {
    func variable(_ name: String) -> String? { getenv(name).flatMap { String(cString: $0).nonEmpty } }
    self.init(folder: variable("DOCKER_CONFIG") ?? variable("HOME").map { $0 + "/.docker" })
  }

  init(folder: String?) {
    path = folder.map { $0 + "/config.json" } ?? ""
    guard Files.exists(path) else { return }
    do throws(SystemError) {
      let bytes = try Files.read(path, limit: 16 << 20)
      // The parser's message could quote a password.
      if let json = try? JSON.parse(bytes) { file = json } else if !bytes.isEmpty { warn("it is not valid JSON") }
    } catch { warn(SystemError.message(errno: error.errno)) }
  }

  /// Returns whether there may be a login for the registry of an image, without starting a credential helper.
  public func mayHaveLogin(for image: String) -> Bool {
    let registry = Self.registry(of: image)
    return helper(for: registry) != nil || entry(in: "auths", for: registry) != nil
  }

  /// Returns the `credentials` field of a request. It holds only the logins for the registries of these images.
  public func credentials(for images: [String]) async -> JSON? {
    let registries = Set(images.filter(mayHaveLogin).map(Self.registry))
    guard !registries.isEmpty else { return nil }
    return await Thread.run(name: "docker-logins") { () -> JSON? in
      var logins = Members<V1.RegistryLogin>(object: [:])
      for registry in registries.sorted() {
        logins[registry] = helper(for: registry).flatMap { askHelper($0, for: registry) } ?? storedLogin(for: registry)
      }
      return logins.isEmpty ? .none : logins.json
    }
  }

  private func warn(_ problem: String) { Output.error("warning: \(path): \(problem); continuing without that login") }

  // MARK: Registries

  /// Returns the registry of an image by the same rules as the daemon, which sends each login only to the registry of
  /// that name.
  private static func registry(of image: String) -> String {
    let first = image.prefix { $0 != "/" }
    let isHost = first == "localhost" || first.contains { $0 == "." || $0 == ":" || $0.isUppercase }
    return isHost && image.contains("/") && first != "index.docker.io" ? String(first) : hub
  }

  /// Returns a registry's entry in a section of the file. The keys are hosts, or URLs such as that of Docker Hub.
  private func entry(in section: String, for registry: String) -> JSON? {
    if let exact = file[section]?[registry == Self.hub ? Self.hubKey : registry] { return exact }
    let hosts = registry == Self.hub ? [Self.hub, "index.docker.io", "registry-1.docker.io"] : [registry.lowercased()]
    return file[section]?.objectValue?.members.first { member in
      let address = member.name.lowercased().trimmingPrefix("https://").trimmingPrefix("http://")
      // Below its key for Docker Hub, Docker also keeps tokens for other services.
      return hosts.contains(String(address.prefix { $0 != "/" }))
        && (member.name == Self.hubKey || !member.name.hasPrefix(Self.hubKey))
    }?.value
  }

  // MARK: Logins

  /// Returns the login that is stored in the file itself.
  private func storedLogin(for registry: String) -> V1.RegistryLogin? {
    guard let entry = entry(in: "auths", for: registry) else { return nil }
    var login = V1.RegistryLogin(
      username: entry["username"].text.nonEmpty, password: entry["password"].text.nonEmpty,
      identityToken: entry["identitytoken"].text.nonEmpty)
    if let auth = entry["auth"].text.nonEmpty {
      guard let bytes = try? Base64.decode(auth), let colon = bytes.firstIndex(of: UInt8(ascii: ":")) else {
        warn("auth of \(registry) is not USER:PASSWORD in Base64")
        return nil
      }
      login.username = String(decoding: bytes[..<colon], as: UTF8.self)
      login.password = String(decoding: bytes[(colon + 1)...], as: UTF8.self)
    }
    let hasPassword = login.username != nil && login.password != nil
    return login.identityToken != nil || hasPassword ? login : nil
  }

  /// Returns the name of a registry's credential helper. An empty name in `credHelpers` exempts it from `credsStore`.
  private func helper(for registry: String) -> String? {
    (entry(in: "credHelpers", for: registry) ?? file["credsStore"]).text.nonEmpty
  }

  /// Asks a credential helper for a login (https://github.com/docker/docker-credential-helpers#development).
  private func askHelper(_ helper: String, for registry: String) -> V1.RegistryLogin? {
    let program = "docker-credential-" + helper
    guard !helper.contains("/") else {
      warn("the name of the helper \(program) has a slash")
      return nil
    }
    let status: Int32
    let output: [UInt8]
    do throws(SystemError) {
      (status, output) = try Self.run([program, "get"], input: registry == Self.hub ? Self.hubKey : registry)
    } catch {
      warn("\(program): \(error.errno == ENOENT ? "not found in PATH" : SystemError.message(errno: error.errno))")
      return nil
    }
    guard status == 0 else {
      let message = String(decoding: output.prefix { $0 != 0x0A }, as: UTF8.self)
      if !message.contains("credentials not found") { warn("\(program) failed: \(Readable.line(message))") }
      return nil
    }
    guard let answer = try? JSON.parse(output) else {
      warn("the output of \(program) is not valid JSON")
      return nil
    }
    guard let secret = answer["Secret"].text.nonEmpty else { return nil }
    let user = answer["Username"].text
    return user == "<token>" ? .init(identityToken: secret) : .init(username: user, password: secret)
  }

  /// Runs a program and blocks without a time limit, since a helper may ask for a passphrase.
  ///
  /// - Returns: The wait status, which is 0 on success, and the standard output.
  private static func run(_ command: [String], input: String) throws(SystemError) -> (status: Int32, output: [UInt8]) {
    let inputFile = try FileDescriptor.sealed(Array(input.utf8), name: "registry")
    let ends = try FileDescriptor.Pipe().split()
    let reader = FileDescriptor(owning: ends.reader)
    let writer = FileDescriptor(owning: ends.writer)
    let pid = try spawn(command, streams: [inputFile.raw, writer.raw, STDERR_FILENO])
    close(writer.release())
    let output = try? reader.readAll()
    // A helper that writes more must not wait for a reader.
    close(reader.release())
    var status: Int32 = 0
    while waitpid(pid, &status, 0) < 0, errno == EINTR {}
    return (status, output ?? [])
  }
}
