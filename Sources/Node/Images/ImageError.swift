import Archive
import System

/// Why something cannot be done with an image.
public struct ImageError: Error, Codable, Sendable, Equatable, CustomStringConvertible {
  public enum Kind: Codable, Sendable, Equatable {
    /// The text is not a name of an image, or an option has a wrong value.
    case invalidName
    /// There is no such image here, or not in the registry.
    case notFound
    /// The registry wants a login, or the login gives no access.
    case unauthorized
    /// The registry accepts no more requests for now.
    case rateLimited(retryAfter: Duration?)
    /// The registry cannot be reached, or does not keep to its protocol.
    case unavailable
    /// A correct image that is not for this machine, or of a form that is not supported.
    case unsupported
    /// Damaged, or made to do harm; nothing of it was kept.
    case refused
    /// The disk of this machine.
    case storage
    case cancelled
  }

  public var kind: Kind
  public var message: String

  public init(_ kind: Kind, _ message: String) {
    self.kind = kind
    self.message = message
  }

  init(_ error: SystemError) { self.init(.storage, "\(error)") }
  init(_ error: TarError) { self.init(.refused, "tar: \(error)") }

  public var description: String { message }

  /// The same error, with the object that it is about in front.
  func about(_ subject: String) -> ImageError {
    kind == .cancelled ? self : ImageError(kind, "\(subject): \(message)")
  }

  static let cancelled = ImageError(.cancelled, "cancelled")
}

/// Runs work on the store's files, whose errors are those of this machine.
@discardableResult
func withDisk<Value: ~Copyable>(_ work: () throws(SystemError) -> Value) throws(ImageError) -> Value {
  do throws(SystemError) { return try work() } catch { throw ImageError(error) }
}
