import JSON

/// The error that users see, the same in REST, gRPC and the command line.
///
/// Modules throw their own error types, which are converted to an `APIError` in one place each. An `APIError` is
/// converted to a protocol's status only through the properties of ``Code``.
public struct APIError: Error, Codable, Sendable, Equatable, CustomStringConvertible {
  /// Stable codes that clients may switch on.
  public enum Code: String, Codable, Sendable, CaseIterable {
    case invalid = "INVALID"
    case unauthenticated = "UNAUTHENTICATED"
    case forbidden = "FORBIDDEN"
    case notFound = "NOT_FOUND"
    case methodNotAllowed = "METHOD_NOT_ALLOWED"
    case notAcceptable = "NOT_ACCEPTABLE"
    case requestTimeout = "REQUEST_TIMEOUT"
    case alreadyExists = "ALREADY_EXISTS"
    case conflict = "CONFLICT"
    case compacted = "COMPACTED"
    case tooLarge = "TOO_LARGE"
    case unsupportedMediaType = "UNSUPPORTED_MEDIA_TYPE"
    case failedPrecondition = "FAILED_PRECONDITION"
    /// The change has been proposed, and is carried out once it is approved.
    case approvalPending = "APPROVAL_PENDING"
    case rateLimited = "RATE_LIMITED"
    case storageFull = "STORAGE_FULL"
    case unavailable = "UNAVAILABLE"
    case unimplemented = "UNIMPLEMENTED"
    case `internal` = "INTERNAL"
  }

  /// For code that must tell apart errors with the same ``Code``. Clients do not get it.
  public enum Cause: Codable, Sendable, Equatable {
    case expired, neverCreated, diskFull, locked
    /// In the words of whoever has refused.
    case refused(reason: String)
  }

  public var code: Code
  public var message: String
  /// Path of the invalid field, such as `spec.limits.memory`.
  public var field: String?
  /// What the field accepts.
  public var accepted: String?
  /// Seconds after which the client should retry.
  public var retryAfterSeconds: Int?
  public var cause: Cause?
  /// The paths of further fields that the message names. Clients do not get them.
  public var otherFields: [String]?

  public init(
    _ code: Code, _ message: String, field: String? = nil, accepted: String? = nil, retryAfterSeconds: Int? = nil,
    cause: Cause? = nil
  ) {
    self.code = code
    self.message = message
    self.field = field
    self.accepted = accepted
    self.retryAfterSeconds = retryAfterSeconds
    self.cause = cause
  }

  /// An integer that would lose digits.
  public static func roundedInteger(_ text: String, in field: String) -> APIError {
    .invalid(
      field, "has the number \(text.prefix(80)), which would be rounded",
      accepted: "integers up to \(Int64.max) in digits alone; write other long numbers as strings")
  }

  /// An invalid field. The message reads `FIELD PROBLEM; accepted: ACCEPTED`.
  public static func invalid(_ field: String, _ problem: String, accepted: String? = nil) -> APIError {
    let tail = accepted.map { "; accepted: \($0)" } ?? ""
    return APIError(.invalid, "\(field) \(problem)\(tail)", field: field, accepted: accepted)
  }

  /// An invalid field that conflicts with others. Each `{}` in `problem` stands for the next of `otherFields`.
  public static func invalid(
    _ field: String, _ problem: String, otherFields: [String], accepted: String? = nil
  ) -> APIError {
    var text = problem
    for other in otherFields { text.replace("{}", with: other, maxReplacements: 1) }
    var error = invalid(field, text, accepted: accepted)
    error.otherFields = otherFields
    return error
  }

  /// Returns the same error about fields at other paths, such as in the spec that a resource was made from.
  ///
  /// Only the paths change. Values that the message quotes stay as they are, even if they look like a path.
  public func movingFields(_ newPath: (_ path: String) -> String) -> APIError {
    guard let field else { return self }
    var error = self
    error.field = newPath(field)
    error.otherFields = otherFields?.map(newPath)
    guard message.hasPrefix(field) else { return error }
    error.message = newPath(field)
    var rest = message.dropFirst(field.count)
    for other in otherFields ?? [] {
      guard let range = rest.firstRange(of: other) else { continue }
      error.message += rest[..<range.lowerBound] + newPath(other)
      rest = rest[range.upperBound...]
    }
    error.message += rest
    return error
  }

  /// The same about a field that is named without `parent` and the dot after it; `nil` if it is about another field.
  public func inside(_ parent: String) -> APIError? {
    guard let field, field.hasPrefix(parent + ".") else { return nil }
    return movingFields { String($0.trimmingPrefix(parent + ".")) }
  }

  /// The error of one of several documents of a request.
  public func inDocument(_ index: Int) -> APIError {
    var error = self
    error.field = field.map { "[\(index)].\($0)" } ?? "[\(index)]"
    error.message = "[\(index)]: \(message)"
    return error
  }

  /// Undoes ``inDocument(_:)``; the field is empty if it had none.
  public var document: (index: Int, error: APIError)? {
    guard let field, field.hasPrefix("["), let index = Int(field.dropFirst().prefix { $0 != "]" }) else { return nil }
    var error = self
    error.field = String(field.trimmingPrefix("[\(index)]").trimmingPrefix("."))
    error.message = String(message.trimmingPrefix("[\(index)]: "))
    return (index, error)
  }

  public var description: String { "\(code.rawValue): \(message)" }
}

extension APIError.Code {
  /// HTTP status (RFC 9110).
  public var httpStatus: Int {
    switch self {
    case .invalid: 400
    case .unauthenticated: 401
    case .forbidden: 403
    case .notFound: 404
    case .methodNotAllowed: 405
    case .notAcceptable: 406
    case .requestTimeout: 408
    case .alreadyExists, .conflict: 409
    case .compacted: 410
    case .tooLarge: 413
    case .unsupportedMediaType: 415
    case .failedPrecondition: 422
    case .approvalPending: 423
    case .rateLimited: 429
    case .internal: 500
    case .unimplemented: 501
    case .unavailable: 503
    case .storageFull: 507
    }
  }

  /// gRPC status code (https://grpc.github.io/grpc/core/md_doc_statuscodes.html).
  public var grpcStatus: Int {
    switch self {
    case .invalid, .notAcceptable, .unsupportedMediaType: 3
    case .requestTimeout: 4
    case .notFound: 5
    case .alreadyExists: 6
    case .forbidden: 7
    case .tooLarge, .rateLimited, .storageFull: 8
    case .failedPrecondition, .approvalPending: 9
    case .conflict: 10
    case .compacted: 11
    case .methodNotAllowed, .unimplemented: 12
    case .internal: 13
    case .unavailable: 14
    case .unauthenticated: 16
    }
  }

  /// Exit status of the command line. 1 is any other failure, 2 a usage error.
  public var exitStatus: Int32 {
    switch self {
    case .invalid, .notAcceptable, .unsupportedMediaType, .tooLarge, .failedPrecondition: 3
    case .notFound: 4
    case .alreadyExists, .conflict, .compacted: 5
    case .unauthenticated, .forbidden: 6
    case .unavailable, .requestTimeout, .rateLimited: 7
    case .approvalPending: 8
    case .methodNotAllowed, .unimplemented, .storageFull, .internal: 1
    }
  }
}

extension APIError {
  /// The body of every error response: `{"error": {"code", "message", "field"?, "accepted"?, "requestId"?}}`.
  public func json(requestID: String? = nil) -> JSON {
    var error: JSONObject = ["code": .string(code.rawValue), "message": .string(message)]
    if let field { error["field"] = .string(field) }
    if let accepted { error["accepted"] = .string(accepted) }
    if let retryAfterSeconds { error["retryAfterSeconds"] = .integer(Int64(retryAfterSeconds)) }
    if let requestID { error["requestId"] = .string(requestID) }
    return ["error": .object(error)]
  }

  /// Parses an error response; `nil` when the value is not one.
  public init?(envelope: JSON) {
    guard let error = envelope["error"], let code = error["code"]?.stringValue.flatMap(Code.init(rawValue:)),
      let message = error["message"]?.stringValue
    else { return nil }
    self.init(
      code, message, field: error["field"]?.stringValue, accepted: error["accepted"]?.stringValue,
      retryAfterSeconds: error["retryAfterSeconds"]?.integerValue.map { Int($0) })
  }
}
