extension HTTPClient {
  /// Names are compared case-insensitively; order and duplicates are preserved.
  public struct Headers: Sendable, Equatable, ExpressibleByDictionaryLiteral, Sequence {
    public struct Field: Sendable, Equatable {
      public var name: String
      public var value: String
    }

    public private(set) var fields: [Field] = []

    public init() {}
    public init(dictionaryLiteral elements: (String, String)...) { for (name, value) in elements { add(name, value) } }

    /// The first field with that name.
    public subscript(name: String) -> String? {
      let wanted = name.lowercased()
      return fields.first { $0.name.lowercased() == wanted }?.value
    }

    public func all(_ name: String) -> [String] {
      let wanted = name.lowercased()
      return fields.filter { $0.name.lowercased() == wanted }.map(\.value)
    }

    public mutating func add(_ name: String, _ value: String) { fields.append(Field(name: name, value: value)) }
    public func makeIterator() -> [Field].Iterator { fields.makeIterator() }
  }

  public enum Version: Sendable {
    /// HTTP/2 if negotiated with TLS, otherwise HTTP/1.1.
    case automatic
    case http1
    /// HTTP/2 without negotiation (prior knowledge), also without TLS.
    case http2
  }

  /// Certificates in PEM.
  public enum PEM: Sendable, Equatable {
    case text(String)
    case file(String)
  }

  /// Trusted authorities, and our own certificate.
  public struct TLS: Sendable, Equatable {
    /// `nil`: the system's certificate authorities.
    public var authority: PEM?
    public var certificate: PEM?
    public var key: PEM?
    /// False accepts a trusted certificate for any host, for peers that are identified only by their authority.
    public var verifiesHostName: Bool

    public init(authority: PEM? = nil, certificate: PEM? = nil, key: PEM? = nil, verifiesHostName: Bool = true) {
      self.authority = authority
      self.certificate = certificate
      self.key = key
      self.verifiesHostName = verifiesHostName
    }
  }

  public struct Rate: Sendable, Equatable {
    public var bytesPerSecond: Int
    public var over: Duration

    public init(bytesPerSecond: Int, over: Duration) {
      self.bytesPerSecond = bytesPerSecond
      self.over = over
    }
  }

  /// Options for sending requests. A client has defaults; a request may override them.
  public struct Options: Sendable {
    public var tls: TLS
    /// Connects here instead of to the URL's host and port.
    public var unixSocketPath: String?
    /// `HOST:PORT` to connect to instead of the URL's, whose host is still the one that the certificate must name.
    public var connectTo: String?
    /// `HOST:PORT:ADDRESS,ADDRESS`: the addresses of the URL's host, instead of those that DNS gives.
    public var resolved: String?
    /// Sent as `Authorization: Bearer`; libcurl does not send it to other hosts when it follows a redirect.
    public var bearer: String?
    public var version: Version
    /// Limit for name resolution, connection and TLS handshake.
    public var connectTimeout: Duration
    /// Limit for the whole exchange including both bodies; `nil`: none, as needed for a watch.
    public var totalTimeout: Duration?
    /// Ends a transfer that is slower than this for the given time; pauses caused by the reader do not count.
    public var minimumRate: Rate?
    /// For GET and HEAD; 0 returns the redirect itself, as always for other methods.
    public var redirectsMax: Int
    /// Maximum bytes of response body waiting for the reader before the transfer is paused (plus at most 16 KiB).
    public var bufferMax: Int
    /// `http://host:port`; `nil` connects directly. The environment's proxy variables are not used.
    public var proxy: String?
    /// Asks the proxy for a tunnel (CONNECT) also without TLS.
    public var alwaysTunnels = false
    public var userAgent: String

    public init(
      tls: TLS = TLS(), unixSocketPath: String? = nil, bearer: String? = nil, version: Version = .automatic,
      connectTimeout: Duration = .seconds(10), totalTimeout: Duration? = nil, minimumRate: Rate? = nil,
      redirectsMax: Int = 0, bufferMax: Int = 256 << 10, proxy: String? = nil, userAgent: String = "aether"
    ) {
      self.tls = tls
      self.unixSocketPath = unixSocketPath
      self.bearer = bearer
      self.version = version
      self.connectTimeout = connectTimeout
      self.totalTimeout = totalTimeout
      self.minimumRate = minimumRate
      self.redirectsMax = redirectsMax
      self.bufferMax = bufferMax
      self.proxy = proxy
      self.userAgent = userAgent
    }
  }

  public enum RequestBody: Sendable {
    case none
    case bytes([UInt8])
    /// The closure runs concurrently with the response; `length` in bytes if known in advance.
    case stream(length: Int? = nil, @Sendable (BodyWriter) async throws -> Void)
  }

  public struct Request: Sendable {
    public var method: String
    /// An `http` or `https` URL, already percent-encoded.
    public var url: String
    public var headers: Headers
    public var body: RequestBody
    /// `nil`: the client's options.
    public var options: Options?

    public init(
      _ method: String = "GET", _ url: String, headers: Headers = Headers(), body: RequestBody = .none,
      options: Options? = nil
    ) {
      self.method = method
      self.url = url
      self.headers = headers
      self.body = body
      self.options = options
    }
  }

  /// The writing end of a request body.
  public struct BodyWriter: Sendable {
    let transfer: Transfer

    /// Returns once the chunk is accepted; waits while an earlier one has not been sent.
    public func write(_ chunk: [UInt8]) async throws(HTTPClientError) { try await transfer.write(chunk) }
  }
}

extension HTTPClient.Request {
  /// Rejects values that would allow injecting lines into the request's head (RFC 9110, section 5).
  func checked() throws(HTTPClientError) -> HTTPClient.Request {
    guard !method.isEmpty, method.utf8.allSatisfy(isTokenByte) else {
      throw HTTPClientError(.invalidRequest, "the method \"\(method)\" is not a token")
    }
    guard url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else {
      throw HTTPClientError(.invalidRequest, "the URL holds characters that need percent-encoding")
    }
    if method == "HEAD" {
      guard case .none = body else { throw HTTPClientError(.invalidRequest, "a HEAD request has no body") }
    }
    for field in headers {
      guard !field.name.isEmpty, field.name.utf8.allSatisfy(isTokenByte) else {
        throw HTTPClientError(.invalidRequest, "the header name \"\(field.name)\" is not a token")
      }
      guard isFieldValue(field.value) else {
        throw HTTPClientError(.invalidRequest, "the header \(field.name) holds control characters")
      }
    }
    if let bearer = options?.bearer, !isFieldValue(bearer) {
      throw HTTPClientError(.invalidRequest, "the bearer token holds control characters")
    }
    return self
  }

  private func isTokenByte(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"),
      UInt8(ascii: "A")...UInt8(ascii: "Z"):
      true
    default: "!#$%&'*+-.^_`|~".utf8.contains(byte)
    }
  }

  private func isFieldValue(_ text: String) -> Bool {
    text.utf8.allSatisfy { $0 == 0x09 || ($0 >= 0x20 && $0 != 0x7F) }
  }
}
