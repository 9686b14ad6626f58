import Signing
import Packages
import System

/// Why a host package is rejected, or cannot be created.
public enum HostPackageError: Error, Sendable, Equatable, CustomStringConvertible {
  case archive(ArchiveError)
  /// Files are missing, duplicate, or in the wrong order.
  case layout(String)
  case manifest(String)
  case otherProduct(String)
  case otherArchitecture(String)
  case trust(SigningError)
  /// A file does not match its digest in the manifest.
  case digest(path: String)
  /// The package ends before its last file is complete.
  case truncated
  /// A file on this machine cannot be read or written.
  case file(SystemError)

  public var description: String {
    switch self {
    case .archive(let error): "the archive: \(error)"
    case .layout(let reason): reason
    case .manifest(let reason): "the manifest: \(reason)"
    case .otherProduct(let name): "it is for \"\(name)\", not for \(HostManifest.product)"
    case .otherArchitecture(let name):
      "it is for \(name); this host is \(HostArchitecture.current?.rawValue ?? "another one")"
    case .trust(let error): error.description
    case .digest(let path): "\(path) does not match its digest in the manifest"
    case .truncated: "the package is truncated"
    case .file(let error): error.description
    }
  }

  package static func wrapping<Value: ~Copyable>(
    _ body: () throws(SystemError) -> Value
  ) throws(HostPackageError) -> Value {
    do throws(SystemError) { return try body() } catch { throw .file(error) }
  }
}
