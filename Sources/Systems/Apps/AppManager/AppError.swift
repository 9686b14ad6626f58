import Signing
import System
import AppFormat
import AppSigning

/// Why the app manager refuses a request.
public enum AppError: Error, Sendable, Equatable {
  case notFound(String)
  /// Not a valid app name.
  case invalidName(String)
  /// An invalid setting, size or capability.
  case invalid(String, wanted: String)
  case format(AppFormatError)
  case signing(SigningError)
  case tooLarge(bytes: Int, bytesMax: Int)
  case tooManyApps(max: Int)
  case tooManyRunning(max: Int)
  /// The app is being changed or removed.
  case busy(String)
  /// Part of the node: cannot be uninstalled.
  case preloaded(String)
  case noPreviousVersion(String)
  /// Its specification keeps it stopped.
  case disabled(String)
  case start(AppFailure)
  /// The new version failed and was rolled back.
  case rolledBack(AppFailure)
  /// A conflicting request came in meanwhile.
  case overtaken(String)
  /// The files of the app are missing or changed.
  case damaged(AppDamage)
  case storage(SystemError)
  /// Another manager uses this folder.
  case inUse(String)
  case closed
}

extension AppError {
  /// AkiraOS's error number, negative.
  public var errno: Int32 {
    switch self {
    case .notFound, .noPreviousVersion: -2
    case .invalidName, .invalid: -22
    case .format(let error): error.errno
    case .signing(let error): error.errno
    case .tooLarge: -27
    case .tooManyApps: -12
    case .tooManyRunning, .busy, .inUse: -16
    case .preloaded, .disabled: -1
    case .start(let failure): failure.kind == .start && failure.code < 0 ? failure.code : -5
    case .damaged: -5
    case .rolledBack, .overtaken: -125
    case .storage(let error): -error.errno
    case .closed: -19
    }
  }
}

extension AppError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .notFound(let name): "no app \"\(name)\" is installed"
    case .invalidName(let name):
      "\"\(name)\" is not a valid app name: expected 1 to \(AppName.bytesMax) bytes without slashes, control characters, "
        + "*, +, #, spaces at the ends or a leading dot"
    case .invalid(let field, let wanted): "\(field): expected \(wanted)"
    case .format(let error): error.description
    case .signing(let error): error.description
    case .tooLarge(let bytes, let most): "\(bytes) bytes; the limit is \(most)"
    case .tooManyApps(let most): "\(most) apps are installed, which is the limit of this node"
    case .tooManyRunning(let most): "\(most) apps are running, which is the limit of this node"
    case .busy(let name): "app \"\(name)\" is being changed; try again later"
    case .preloaded(let name): "app \"\(name)\" is part of the node and cannot be uninstalled"
    case .noPreviousVersion(let name): "app \"\(name)\" has no previous version"
    case .disabled(let name): "app \"\(name)\" has spec.stopped; remove the field to start it"
    case .start(let failure): "does not run: \(failure)"
    case .rolledBack(let failure): "the new version failed and was rolled back: \(failure)"
    case .overtaken(let name): "app \"\(name)\" received a conflicting request meanwhile"
    case .damaged(let damage): damage.description
    case .storage(let error): error.description
    case .inUse(let path): "another daemon uses \(path)"
    case .closed: "the app manager is closed"
    }
  }
}
