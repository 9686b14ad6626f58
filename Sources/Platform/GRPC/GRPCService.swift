import Bytes
import Protobuf

/// A service of a schema. protoc-gen-aether generates a protocol for each, whose methods the program implements; the
/// requirements of this protocol are generated.
public protocol GRPCService: Sendable {
  /// The full name in the schema, as `package.Service`.
  static var serviceName: String { get }
  /// The descriptors of the service's schema and its imports.
  static var descriptors: [EmbeddedDescriptor] { get }
  var methods: [GRPCMethod] { get }
}

/// A schema's `google.protobuf.FileDescriptorProto`, embedded in generated code.
public struct EmbeddedDescriptor: Sendable {
  /// The schema's path, as used in `import`.
  public var file: String
  var base64: String

  public init(file: String, base64: String) {
    self.file = file
    self.base64 = base64
  }

  /// The serialized descriptor; empty if the text is not valid Base64, which never happens in generated code.
  public var bytes: [UInt8] { (try? Base64.decode(base64)) ?? [] }
}

/// One method of a service, independent of its message types. Handlers run on the connection's loop and must not block
/// it; a thrown error determines the status of the call (`GRPCError`; other errors become UNKNOWN).
public struct GRPCMethod: Sendable {
  public enum Kind: Sendable { case unary, serverStreaming, clientStreaming, bidirectional }

  public let name: String
  public let kind: Kind
  let body: Body

  enum Body: Sendable {
    /// Returns the framed response.
    case immediate(@Sendable (ServerCall) throws -> [UInt8])
    case asynchronous(@Sendable (ServerCall) async throws -> Void)
  }

  private init(name: String, kind: Kind, body: Body) {
    self.name = name
    self.kind = kind
    self.body = body
  }

  private init(name: String, kind: Kind, run: @escaping @Sendable (ServerCall) async throws -> Void) {
    self.init(name: name, kind: kind, body: .asynchronous(run))
  }

  /// Runs around every call of a server. It must call `handler` in its own task or a child, unless it throws.
  public typealias Interceptor =
    @Sendable (GRPCContext, Kind, _ handler: @escaping @Sendable () async throws -> Void) async throws -> Void

  func intercepted(by interceptor: @escaping Interceptor) -> GRPCMethod {
    GRPCMethod(name: name, kind: kind) { call in
      try await interceptor(GRPCContext(call: call), kind) {
        switch body {
        case .immediate(let answer): await call.finish(with: try answer(call))
        case .asynchronous(let run): try await run(call)
        }
      }
    }
  }

  /// Whether the handler starts with the headers of the call instead of waiting for its only request.
  var readsRequests: Bool { kind == .clientStreaming || kind == .bidirectional }

  /// A unary method that responds synchronously on the connection's loop: it takes a fifth less time than an
  /// asynchronous one, and must not block. A service with such methods implements `methods` itself instead of using the
  /// generated one.
  public static func immediate<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ name: String, _ body: @escaping @Sendable (Request, GRPCContext) throws -> Response
  ) -> GRPCMethod {
    GRPCMethod(
      name: name, kind: .unary,
      body: .immediate { call in
        MessageFraming.frame(try body(call.onlyRequest(Request.self), GRPCContext(call: call)))
      })
  }

  public static func unary<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ name: String, _ body: @escaping @Sendable (Request, GRPCContext) async throws -> Response
  ) -> GRPCMethod {
    GRPCMethod(name: name, kind: .unary) { call in
      let request = try call.onlyRequest(Request.self)
      let frame = MessageFraming.frame(try await body(request, GRPCContext(call: call)))
      if !call.finishedAtOnce(with: frame) { await call.finish(with: frame) }
    }
  }

  public static func serverStreaming<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ name: String, _ body: @escaping @Sendable (Request, GRPCResponses<Response>, GRPCContext) async throws -> Void
  ) -> GRPCMethod {
    GRPCMethod(name: name, kind: .serverStreaming) { call in
      let request = try call.onlyRequest(Request.self)
      try await body(request, GRPCResponses(call: call), GRPCContext(call: call))
      // A stream that was cut short has not succeeded.
      try Task.checkCancellation()
      await call.finish(with: [])
    }
  }

  public static func clientStreaming<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ name: String, _ body: @escaping @Sendable (GRPCRequests<Request>, GRPCContext) async throws -> Response
  ) -> GRPCMethod {
    GRPCMethod(name: name, kind: .clientStreaming) { call in
      let response = try await body(GRPCRequests(call: call), GRPCContext(call: call))
      await call.finish(with: MessageFraming.frame(response))
    }
  }

  public static func bidirectional<Request: ProtobufMessage, Response: ProtobufMessage>(
    _ name: String,
    _ body: @escaping @Sendable (GRPCRequests<Request>, GRPCResponses<Response>, GRPCContext) async throws -> Void
  ) -> GRPCMethod {
    GRPCMethod(name: name, kind: .bidirectional) { call in
      try await body(GRPCRequests(call: call), GRPCResponses(call: call), GRPCContext(call: call))
      await call.finish(with: [])
    }
  }
}
