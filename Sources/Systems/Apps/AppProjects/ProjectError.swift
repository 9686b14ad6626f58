import Signing
import AppFormat
import AppSigning
import Crypto
import Glibc

/// Why a project cannot be created, built or packaged.
public enum ProjectError: Error, Sendable, CustomStringConvertible {
  /// A tool is not installed; `install` says how to get it.
  case missingTool(String, install: String)
  /// The project itself is invalid.
  case project(path: String, reason: String)
  /// A compiler or linker failed; `output` is what it printed.
  case tool(String, status: Int32, output: String)
  case exists(String)
  case system(path: String, errno: Int32)
  case format(path: String, AppFormatError)
  case signing(SigningError)
  case key(path: String, CryptoError)

  public var description: String {
    switch self {
    case .missingTool(let tool, let install): "\(tool) is not installed: \(install)"
    case .project(let path, let reason): "\(path): \(reason)"
    case .tool(let tool, let status, let output): "\(tool) failed with status \(status):\n\(output)"
    case .exists(let path): "\(path) already exists"
    case .system(let path, let code): "\(path): \(String(cString: strerror(code)))"
    case .format(let path, let error): "\(path): \(error)"
    case .signing(let error): "\(error)"
    case .key(let path, let error): "\(path): \(error)"
    }
  }
}
