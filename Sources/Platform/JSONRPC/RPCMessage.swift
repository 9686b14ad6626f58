import JSON

/// A message of JSON-RPC 2.0, which MCP and ACP are made of. Batches are not part of either.
public enum RPCMessage: Sendable, Equatable {
  /// Parameters that are left out are an empty object.
  case request(id: JSON, method: String, parameters: JSON)
  case notification(method: String, parameters: JSON)
  case result(id: JSON, JSON)
  /// The id is `null` if that of the request could not be read.
  case failure(id: JSON, RPCError)

  public init(_ bytes: [UInt8]) throws(RPCError) {
    let json: JSON
    do { json = try JSON.parse(bytes) } catch { throw RPCError(.parse, "the message is not JSON: \(error)") }
    try self.init(json: json)
  }

  public init(json: JSON) throws(RPCError) {
    guard json["jsonrpc"] == "2.0" else {
      throw RPCError(.invalidRequest, "the message must be an object whose jsonrpc is \"2.0\"")
    }
    let id = json["id"] ?? .null
    guard id.isNull || id.stringValue != nil || id.integerValue != nil else {
      throw RPCError(.invalidRequest, "id must be a string or an integer")
    }
    if let method = json["method"]?.stringValue {
      let parameters = json["params"].flatMap { $0.isNull ? .none : $0 } ?? [:]
      guard parameters.objectValue != nil else { throw RPCError(.invalidRequest, "params must be an object") }
      self =
        id.isNull
        ? .notification(method: method, parameters: parameters)
        : .request(id: id, method: method, parameters: parameters)
    } else if let error = json["error"], !error.isNull {
      self = .failure(id: id, RPCError(.init(error["code"].whole), error["message"].text, data: error["data"]))
    } else if let result = json["result"] {
      self = .result(id: id, result)
    } else {
      throw RPCError(.invalidRequest, "the message needs a method, a result or an error")
    }
  }

  public var json: JSON {
    switch self {
    case .request(let id, let method, let parameters):
      ["jsonrpc": "2.0", "id": id, "method": .string(method), "params": parameters]
    case .notification(let method, let parameters):
      ["jsonrpc": "2.0", "method": .string(method), "params": parameters]
    case .result(let id, let result): ["jsonrpc": "2.0", "id": id, "result": result]
    case .failure(let id, let error): ["jsonrpc": "2.0", "id": id, "error": error.json]
    }
  }

  /// With which a message is answered, also one that is not valid.
  public static func id(of message: JSON) -> JSON {
    message["id"].flatMap { $0.stringValue != nil || $0.integerValue != nil ? $0 : .none } ?? .null
  }

  /// As it is written to a pipe.
  public var line: [UInt8] { json.bytes() + [10] }
}

public struct RPCError: Error, Sendable, Equatable, CustomStringConvertible {
  /// Protocols add their own.
  public struct Code: Sendable, Equatable {
    public static let parse = Code(-32700)
    public static let invalidRequest = Code(-32600)
    public static let unknownMethod = Code(-32601)
    public static let invalidParameters = Code(-32602)
    public static let `internal` = Code(-32603)

    public let number: Int64

    public init(_ number: Int64) { self.number = number }
  }

  public var code: Code
  public var description: String
  public var data: JSON?

  public init(_ code: Code, _ message: String, data: JSON? = .none) {
    (self.code, description, self.data) = (code, message, data)
  }

  var json: JSON { JSON.null.with(["code": .integer(code.number), "message": .string(description), "data": data]) }
}
