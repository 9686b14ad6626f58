import AppFormat
import Client
import GRPC
import Glibc
import JSON
import Model
import Net
import System

/// The address that an Aurae client connects to, and the certificates that it uses.
struct ClientConfiguration: Hashable, Sendable {
  private static let serverName = "server.unsafe.aurae.io"

  private let caFile: String
  private let certificateFile: String
  private let keyFile: String
  let address: SocketAddress

  /// Takes the settings from the options themselves, from the file that they name, or from a default file.
  ///
  /// - Parameter options: The argument that the script passed to `createClient`.
  init(options: JSON) throws {
    func text(_ name: String) throws -> String {
      guard let text = options[name]?.stringValue?.nonEmpty else {
        throw APIError.invalid("createClient: \(name)", "is missing", accepted: "a string")
      }
      return text
    }
    var impliedKind: String?
    if options["path"] != nil {
      impliedKind = "path"
    } else if options["ca_crt"] != nil {
      impliedKind = "opts"
    } else if options == [:] {
      impliedKind = "default"
    }
    switch options["kind"]?.stringValue ?? impliedKind {
    case "default": self = try Self.search()
    case "path": try self.init(file: Self.expanded(text("path")))
    case "opts": try self.init(text)
    default:
      throw APIError.invalid("createClient: kind", "is missing or unknown", accepted: "default, path, opts")
    }
  }

  /// Reads a configuration file in TOML. As in Aurae, unknown keys are allowed.
  private init(file: String) throws {
    var reader = TOMLReader(try Files.read(file))
    let entries: [TOMLReader.Entry]
    do { entries = try reader.entries() } catch {
      // The reason is left out, because it may quote the file, which the script has no permission to read.
      guard case .manifestLine(let line, _) = error else { throw error }
      throw APIError(.invalid, "\(file):\(line): not valid TOML")
    }
    try self.init { name in
      let path = (name == "socket" ? "system." : "auth.") + name
      guard let text = entries.first(where: { $0.path == path })?.value.stringValue?.nonEmpty else {
        throw APIError.invalid("\(file): \(path)", "is missing", accepted: "a string")
      }
      return text
    }
  }

  /// - Parameter value: Returns the value of the setting with the given name.
  private init(_ value: (String) throws -> String) throws {
    caFile = Self.expanded(try value("ca_crt"))
    certificateFile = Self.expanded(try value("client_crt"))
    keyFile = Self.expanded(try value("client_key"))
    let socket = Self.expanded(try value("socket"))
    // Whatever is not an IP address with a port is a path.
    guard let address = (try? SocketAddress(parsing: socket)) ?? (try? SocketAddress(parsing: "unix:" + socket)) else {
      throw APIError.invalid(
        "socket", "is \"\(socket.prefix(200))\"",
        accepted: "a path of up to \(SocketAddress.unixPathBytesMax) bytes, or ADDRESS:PORT such as [::1]:8080")
    }
    self.address = address
  }

  /// Returns the first usable configuration file, in Aurae's search order.
  private static func search() throws -> ClientConfiguration {
    let files = [expanded("~/.aurae/config"), "/etc/aurae/config", "/var/lib/aurae/config"]
    for file in files where Files.exists(file) {
      do { return try ClientConfiguration(file: file) } catch {
        Output.error("skipping a configuration: \((error as? APIError)?.message ?? "\(error)")")
      }
    }
    throw APIError(
      .notFound,
      "no usable configuration in \(files.joined(separator: ", ")); "
        + "write one with `aether pki issue USER --aurae --to ~/.aurae`")
  }

  /// Returns the path with a leading `~` replaced by the home directory.
  private static func expanded(_ path: String) -> String {
    guard path.hasPrefix("~/"), let home = getenv("HOME") else { return path }
    return String(cString: home) + path.dropFirst()
  }

  /// Returns a gRPC client for the address that uses mutual TLS.
  func client(on loop: EventLoop) throws -> GRPCClient {
    var tls = TLSConfiguration()
    tls.identity = TLSConfiguration.Identity(chain: .file(certificateFile), key: .file(keyFile))
    tls.trustRoots = .file(caFile)
    tls.alpn = ["h2"]
    var configuration = GRPCClientConfiguration()
    do { configuration.connect.tls = try TLSContext(client: tls) } catch {
      throw APIError.invalid(
        "ca_crt, client_crt or client_key", "cannot be used: \(error)",
        accepted: "PEM files with a CA, a certificate and its key")
    }
    configuration.connect.peerName = .host(Self.serverName)
    configuration.authority = Self.serverName
    // The largest response is that of CRI's ExecSync, with 4 MiB for each of two streams.
    configuration.limits.receivedMessageBytes = 16 << 20
    return GRPCClient(.address(address), on: loop, configuration: configuration)
  }
}
