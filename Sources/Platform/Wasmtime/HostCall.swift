import CWasmtime
import Synchronization

/// Thrown by a host function to trap the guest, which ends it.
public struct HostTrap: Error, Sendable, Equatable {
  public var message: String
  public init(_ message: String) { self.message = message }
}

/// The result of a host function call, in Wasmtime's form.
public struct HostOutcome {
  /// A trap, which Wasmtime takes ownership of.
  @usableFromInline let trap: UnsafeMutableRawPointer?

  @inlinable @inline(__always) init(trap: UnsafeMutableRawPointer?) { self.trap = trap }
  /// The guest continues.
  @inlinable @inline(__always) public static var done: HostOutcome { HostOutcome(trap: nil) }
}

/// A running call of a host function.
public struct HostCall<Host: AnyObject>: ~Copyable {
  @usableFromInline let frame: HostFrame

  @inlinable @inline(__always) init(_ frame: HostFrame) { self.frame = frame }

  /// The host object with which the instance was created.
  @inlinable @inline(__always) public var host: Host {
    // Safe: host functions and instances are connected only by a linker of this `Host`, and the instance keeps its host
    // alive.
    Unmanaged<Host>.fromOpaque(frame.environment.pointee.host).takeUnretainedValue()
  }

  /// The current ``Permissions`` of the instance: one load, without accessing the host.
  @inlinable @inline(__always) public var permissions: UInt64 {
    frame.environment.pointee.permissions.pointee.load(ordering: .relaxed)
  }

  /// Returns the result of the function and continues the guest. The type must match the signature.
  @inlinable @inline(__always) public borrowing func answer<Value: GuestValue>(_ value: Value) -> HostOutcome {
    assert(frame.result == Value.type, "the result type does not match the signature")
    value.put(into: frame.valueSlots.unsafelyUnwrapped)
    return .done
  }

  /// Traps the guest, which ends it.
  public borrowing func fail(_ error: HostTrap) -> HostOutcome { frame.fail(error) }

  /// Gives access to the guest's memory. Calls into the guest are rejected meanwhile.
  @discardableResult
  public borrowing func withMemory<Answer>(
    _ body: (borrowing GuestMemory) throws(GuestFault) -> Answer
  ) throws(GuestFault) -> Answer {
    try frame.state.withMemory(
      wasmtime_caller_context(frame.caller), caller: frame.caller, body)
  }

  /// The current size of the guest's memory in bytes.
  public var memorySize: Int {
    wasmtime_caller_context(frame.caller).map { frame.state.memorySize($0) } ?? 0
  }

  /// Applies memory that the host allocated for the guest during this call to its limit now, instead of at the next
  /// tick of the engine's clock.
  public borrowing func countHeld() { frame.state.countHeld() }

  /// Adds pages of 64 KiB to the guest's memory and returns the address of the first one; `nil` if that would exceed
  /// the instance's limit.
  public borrowing func growMemory(pages: UInt32) -> UInt32? {
    let state = frame.state
    guard state.memoryLoans == 0, let context = wasmtime_caller_context(frame.caller), var memory = state.memory else {
      return nil
    }
    state.countHeld()
    var before = 0
    if let error = wasmtime_memory_grow(context, &memory, Int(pages), &before) {
      wasmtime_error_delete(error)
      return nil
    }
    return UInt32(exactly: before * 65536)
  }

  /// Ends the guest for that reason, after a blocking function has detected it.
  public borrowing func end(_ reason: Trap.Reason) -> HostTrap {
    frame.state.pending = reason
    return HostTrap(reason.description)
  }

  /// The number of arguments of the function.
  @inlinable @inline(__always) public var argumentCount: Int { frame.count }

  /// Returns argument `index`, which must have this type in the signature. Checked in debug builds, like results.
  @inlinable @inline(__always) public borrowing func argument<Value: GuestValue>(
    _ index: Int, _ type: Value.Type = Value.self
  ) -> Value {
    assert(index >= 0 && index < frame.count)
    return Value(slot: frame.valueSlots.unsafelyUnwrapped + index * HostFrame.stride)
  }
}

/// What Wasmtime's store and the host functions know of an instance, at a fixed address.
@usableFromInline struct CallContext {
  let state: Unmanaged<StoreState>
}

/// A host function of one instance: the environment that Wasmtime passes to ``HostFunction/entry``. Getting the
/// instance from Wasmtime's store instead would take a third of a call's time.
@usableFromInline struct ImportSlot {
  @usableFromInline let context: UnsafeMutablePointer<CallContext>
  /// The host, without reference counting.
  @usableFromInline let host: UnsafeMutableRawPointer
  @usableFromInline let function: Unmanaged<HostFunction>
  /// That of `function`, one load closer.
  @usableFromInline let attachment: UnsafeMutableRawPointer?
  @usableFromInline let permissions: UnsafeMutablePointer<Atomic<UInt64>>
  /// Number of calls so far.
  var callCount: UInt64 = 0
}

/// A call before its host type is known: three words in the order in which Wasmtime passes them, so that they stay in
/// their registers.
public struct HostFrame {
  @usableFromInline static var stride: Int { 16 }
  @usableFromInline let environment: UnsafeMutablePointer<ImportSlot>
  @usableFromInline let caller: OpaquePointer
  /// The arguments, and the place of the result; may be `nil` for functions without both.
  @usableFromInline let valueSlots: UnsafeMutableRawPointer?

  /// Never `nil`; not to be accessed for functions without arguments and result.
  @usableFromInline var slots: UnsafeMutableRawPointer { valueSlots ?? UnsafeMutableRawPointer(environment) }

  /// The call. `Host` must be the type of the linker, which is checked in debug builds.
  @inlinable @inline(__always) public func call<Host: AnyObject>(of host: Host.Type) -> HostCall<Host> {
    assert(Unmanaged<AnyObject>.fromOpaque(environment.pointee.host).takeUnretainedValue() is Host)
    return HostCall<Host>(self)
  }

  /// The object with which the function was defined. It must have one of this type, which is checked in debug builds.
  @inlinable @inline(__always) public func withAttachment<Attachment: AnyObject>(
    _ type: Attachment.Type, _ body: (Attachment) -> HostOutcome
  ) -> HostOutcome {
    let address = environment.pointee.attachment.unsafelyUnwrapped
    assert(Unmanaged<AnyObject>.fromOpaque(address).takeUnretainedValue() is Attachment)
    return Unmanaged<Attachment>.fromOpaque(address)._withUnsafeGuaranteedRef(body)
  }

  var state: StoreState { environment.pointee.context.pointee.state.takeUnretainedValue() }

  /// Traps the guest. A separate function, so that successful calls need not save registers for it.
  @usableFromInline @inline(never) func fail(_ error: HostTrap) -> HostOutcome {
    if state.pending == nil { state.pending = .host(error.message) }
    return HostOutcome(trap: wasmtime_trap_new(error.message, error.message.utf8.count).map { .init($0) })
  }
  /// The number of parameters of the signature.
  @inlinable @inline(__always) var count: Int {
    environment.pointee.function._withUnsafeGuaranteedRef { $0.parameterCount }
  }
  @inlinable @inline(__always) var result: ValueType? {
    environment.pointee.function._withUnsafeGuaranteedRef { $0.result }
  }

  /// Reads the next argument.
  @inlinable @inline(__always) static func next<Value: GuestValue>(
    _ type: Value.Type, _ cursor: inout UnsafeMutableRawPointer
  ) -> Value {
    defer { cursor += stride }
    return Value(slot: cursor)
  }
}

/// A host function with its name and types.
@usableFromInline final class HostFunction: Sendable {
  typealias Body = @Sendable (HostFrame) -> HostOutcome
  let module: String
  let name: String
  let signature: Signature
  @usableFromInline let parameterCount: Int
  @usableFromInline let result: ValueType?
  let body: Body
  let attachment: (any AnyObject & Sendable)?

  init(
    _ module: String, _ name: String, _ signature: Signature, attachment: (any AnyObject & Sendable)? = nil,
    _ body: @escaping Body
  ) {
    self.attachment = attachment
    self.module = module
    self.name = name
    self.signature = signature
    parameterCount = signature.parameters.count
    result = signature.result
    self.body = body
  }

  /// Called by Wasmtime: `environment` is an ``ImportSlot``, the slots contain the arguments and receive the result.
  static let entry:
    @convention(c) (
      UnsafeMutableRawPointer?, OpaquePointer?, UnsafeMutablePointer<wasmtime_val_raw_t>?, Int
    ) -> UnsafeMutableRawPointer? = { environment, caller, slots, _ in
      // Wasmtime always passes the environment and a caller.
      let environment = environment.unsafelyUnwrapped.assumingMemoryBound(to: ImportSlot.self)
      environment.pointee.callCount &+= 1
      return environment.pointee.function._withUnsafeGuaranteedRef {
        $0.body(
          HostFrame(
            environment: environment, caller: caller.unsafelyUnwrapped, valueSlots: UnsafeMutableRawPointer(slots))
        ).trap
      }
    }
}
