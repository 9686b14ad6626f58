import JSON

/// A local port whose connections go through the egress proxy.
struct Forward: Equatable {
  /// The host and the port, such as `db.example:5432`.
  let destination: String
  let port: UInt16
  /// The host name that resolves to the listener, or `nil` if that listens at 127.0.0.1.
  let name: String?
}

extension Forward {
  /// Decodes the field `forwards` of a message, or returns `nil` if there is none.
  static func list(in message: JSON) throws -> [Forward]? {
    try message.field("forwards", { $0.decodedItems(Forward.init(json:)) }, accepted: "destinations with ports")
  }

  private init?(json: JSON) {
    guard let destination = json["destination"]?.stringValue,
      let port = json["port"]?.integerValue.flatMap(UInt16.init(exactly:))
    else { return nil }
    self.init(destination: destination, port: port, name: json["name"]?.stringValue)
  }
}

/// The body of `PUT /forwards`: all ports that the runtime is to forward.
struct ForwardRequest {
  /// `IPV4:PORT` of the egress proxy.
  let proxy: String
  let forwards: [Forward]
}

extension ForwardRequest {
  init(json: JSON) throws {
    guard let proxy = try json.string("proxy"), let forwards = try Forward.list(in: json) else {
      throw Failure("the request lacks its proxy or its forwards")
    }
    self.init(proxy: proxy, forwards: forwards)
  }
}
