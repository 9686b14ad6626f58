import CWasmtime

/// The host functions offered to modules. A value: define them once, then link modules from any thread.
///
/// Types are checked when a module is linked. After that, arguments are passed without checks.
public struct Linker<Host: AnyObject>: Sendable {
  /// The implementation of imported functions that are not offered, or have other types. Without it, such a module is
  /// rejected when it is linked; with it, only a call fails. The closure returns the function body for a module, name
  /// and signature; the type of the body's result must match the signature, otherwise the guest is ended.
  public var missing:
    (
      @Sendable (String, String, Signature) -> @Sendable (borrowing HostCall<Host>) throws(HostTrap) -> Value?
    )?
  private var functions: [FunctionName: [HostFunction]] = [:]

  public init() {}

  /// Defines a function. Its signature is derived from the closure; `Nothing` stands for no result.
  ///
  /// A name may be defined with several signatures: a module gets the one that it imports.
  @inlinable @inline(__always)
  public mutating func define<each Parameter: GuestValue, Answer: GuestResult>(
    _ module: String, _ name: String,
    _ body: @escaping @Sendable (borrowing HostCall<Host>, repeat each Parameter) throws(HostTrap) -> Answer
  ) throws(WasmtimeError) {
    var parameters: [ValueType] = []
    repeat parameters.append((each Parameter).type)
    try add(module, name, Signature(parameters, Answer.resultType)) { frame in
      do throws(HostTrap) {
        var cursor = frame.slots
        let answer = try body(HostCall<Host>(frame), repeat HostFrame.next((each Parameter).self, &cursor))
        answer.put(into: frame.slots)
        return .done
      } catch {
        return frame.fail(error)
      }
    }
  }

  /// Defines a function with a signature from a table. The body reads its arguments from the call and returns a value
  /// whose type must match the signature; another type ends the guest.
  public mutating func define(
    _ module: String, _ name: String, _ signature: Signature,
    _ body: @escaping @Sendable (borrowing HostCall<Host>) throws(HostTrap) -> Value?
  ) throws(WasmtimeError) {
    try add(module, name, signature, Self.checked(module, name, signature, body))
  }

  private static func checked(
    _ module: String, _ name: String, _ signature: Signature,
    _ body: @escaping @Sendable (borrowing HostCall<Host>) throws(HostTrap) -> Value?
  ) -> @Sendable (HostFrame) -> HostOutcome {
    { frame in
      do throws(HostTrap) {
        let answer = try body(frame.call(of: Host.self))
        guard answer?.type == signature.result else {
          throw HostTrap("\(module).\(name) returned another type than in its signature \(signature)")
        }
        answer?.put(into: frame.slots)
        return .done
      } catch {
        return frame.fail(error)
      }
    }
  }

  /// The fastest form, for functions that are called millions of times per second: the body creates the call from the
  /// frame, reads its arguments from it and returns the result with ``HostCall/answer(_:)``. It does not throw, because
  /// that would require saving registers.
  ///
  /// - Parameter attachment: for ``HostFrame/withAttachment(_:_:)``, so that `body` need not capture it.
  @inlinable @inline(__always)
  public mutating func define(
    _ module: String, _ name: String, _ signature: Signature, attachment: (any AnyObject & Sendable)? = nil,
    answering body: @escaping @Sendable (HostFrame) -> HostOutcome
  ) throws(WasmtimeError) {
    precondition(signature.result != nil, "the signature must have a result")
    try add(module, name, signature, attachment: attachment, body)
  }

  @usableFromInline mutating func add(
    _ module: String, _ name: String, _ signature: Signature, attachment: (any AnyObject & Sendable)? = nil,
    _ body: @escaping @Sendable (HostFrame) -> HostOutcome
  ) throws(WasmtimeError) {
    let key = FunctionName(module: module, name: name)
    if functions[key]?.contains(where: { $0.signature == signature }) == true {
      throw .duplicateFunction(module: module, name: name)
    }
    functions[key, default: []].append(HostFunction(module, name, signature, attachment: attachment, body))
  }

  /// Resolves all imports of the module; its instances have access to nothing else of the host.
  public func link(_ module: Module) throws(WasmtimeError) -> LinkedModule<Host> {
    var imports: [LinkedImport] = []
    var absent: [Module.Import] = []
    for item in module.imports {
      let candidates = functions[FunctionName(module: item.module, name: item.name)] ?? []
      guard
        let function = candidates.first(where: { item.type == .function($0.signature) }) ?? stand(in: item, &absent)
      else {
        if candidates.isEmpty { throw .missingImport(module: item.module, name: item.name) }
        throw .importMismatch(
          module: item.module, name: item.name, wanted: item.type.description,
          offered: candidates.map(\.signature.description).joined(separator: " or "))
      }
      imports.append(try LinkedImport(function))
    }
    return LinkedModule(module: module, imports: imports, absent: absent)
  }

  /// A replacement for a function that is not offered.
  private func stand(in item: Module.Import, _ absent: inout [Module.Import]) -> HostFunction? {
    guard let missing, case .function(let signature) = item.type else { return nil }
    absent.append(item)
    let body = Self.checked(item.module, item.name, signature, missing(item.module, item.name, signature))
    return HostFunction(item.module, item.name, signature, body)
  }
}

struct FunctionName: Hashable, Sendable {
  var module: String
  var name: String
}

extension ExternType: CustomStringConvertible {
  public var description: String {
    switch self {
    case .function(let signature): signature.description
    case .otherFunction: "function with vectors, references or several results"
    case .memory: "memory"
    case .table: "table"
    case .global: "global"
    case .tag: "tag"
    }
  }
}

extension Value {
  func put(into slot: UnsafeMutableRawPointer) {
    switch self {
    case .i32(let value): value.put(into: slot)
    case .i64(let value): value.put(into: slot)
    case .f32(let value): value.put(into: slot)
    case .f64(let value): value.put(into: slot)
    }
  }

  init(_ type: ValueType, slot: UnsafeMutableRawPointer) {
    switch type {
    case .i32: self = .i32(Int32(slot: slot))
    case .i64: self = .i64(Int64(slot: slot))
    case .f32: self = .f32(Float(slot: slot))
    case .f64: self = .f64(Double(slot: slot))
    }
  }
}
