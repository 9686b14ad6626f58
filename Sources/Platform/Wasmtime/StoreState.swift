import CWasmtime
import Synchronization

/// Stops the calls of an instance from any thread.
public final class Interrupter: Sendable {
  private let engine: Engine
  private let flag = Atomic<Bool>(false)

  public init(engine: Engine) { self.engine = engine }

  /// Ends the running call and every later one with ``Trap/Reason/stopped``; a running host function is completed
  /// first.
  public func stop() {
    flag.store(true, ordering: .releasing)
    engine.alert()
  }

  /// Allows calls again.
  public func reset() { flag.store(false, ordering: .releasing) }

  public var isStopped: Bool { flag.load(ordering: .acquiring) }
}

/// The permissions of an instance as 64 bits, whose meaning the host defines. Changes from any thread apply from the
/// next host function call on.
public final class Permissions: Sendable {
  // Thread-safe: an atomic at a fixed address, so that a call can read it without accessing this object.
  nonisolated(unsafe) let bits: UnsafeMutablePointer<Atomic<UInt64>>

  public init(_ mask: UInt64 = 0) {
    bits = .allocate(capacity: 1)
    bits.initialize(to: Atomic(mask))
  }

  deinit {
    bits.deinitialize(count: 1)
    bits.deallocate()
  }

  public var mask: UInt64 { bits.pointee.load(ordering: .relaxed) }
  public func set(_ mask: UInt64) { bits.pointee.store(mask, ordering: .relaxed) }
}

/// Memory that the host allocates for an instance and that counts towards its limit. Changes from any thread apply from
/// the next call into the guest, tick of the engine's clock, or `countHeld()` on.
public final class HeldMemory: Sendable {
  private let count = Atomic<Int>(0)

  public init() {}

  public var bytes: Int { count.load(ordering: .relaxed) }

  /// Adds bytes unless the total would exceed `bytesMax`; then returns false.
  public func add(_ bytes: Int, upTo bytesMax: Int) -> Bool {
    var before = count.load(ordering: .relaxed)
    while true {
      let (sum, overflow) = before.addingReportingOverflow(bytes)
      guard !overflow, sum <= bytesMax else { return false }
      let (isDone, now) = count.compareExchange(expected: before, desired: sum, ordering: .relaxed)
      if isDone { return true }
      before = now
    }
  }

  public func subtract(_ bytes: Int) { count.subtract(bytes, ordering: .relaxed) }
}

/// The state of an instance in addition to Wasmtime's store, which owns it. Used by only one thread at a time, like the
/// store.
final class StoreState {
  let engine: Engine
  let interrupter: Interrupter
  let permissions: Permissions
  /// Kept alive for the host functions.
  let host: AnyObject
  /// The data that Wasmtime's store points to.
  let call: UnsafeMutablePointer<CallContext>
  /// The memory exported as "memory" when the module was instantiated.
  var memory: wasmtime_memory_t?
  /// The tick of the engine's clock at which calls are ended.
  var deadlineTick = UInt64.max
  /// The reason for ending the guest, if that was decided here and not by its code.
  var pending: Trap.Reason?
  /// Wasmtime's store, once it has been created; it outlives every call.
  var store: OpaquePointer?
  private let memoryBytesMax: Int
  private let linearBytesMax: Int
  private let tableElementsMax: Int
  private let held: HeldMemory?
  /// The value that Wasmtime's limit is currently based on.
  private var heldBytesSeen = 0
  /// Called at each tick of the engine's clock while the guest runs; returning a reason ends it.
  let onTick: (() -> Trap.Reason?)?
  /// Number of host function calls.
  var callCount: UInt64 { imports?.reduce(0) { $0 &+ $1.callCount } ?? 0 }
  /// Number of closures that currently access the memory.
  var memoryLoans = 0
  /// Arguments and result of a call into the guest. Calls may be nested: arguments are read before the code runs, and
  /// the result is written after it has ended.
  let slots = UnsafeMutableRawPointer.allocate(byteCount: (SignatureCode.parametersMax + 1) * slotStride, alignment: 16)
  /// The environments of the imported functions.
  private var imports: UnsafeMutableBufferPointer<ImportSlot>?

  init(engine: Engine, interrupter: Interrupter, host: AnyObject, options: InstanceOptions) {
    onTick = options.onTick
    self.engine = engine
    permissions = options.permissions ?? Permissions()
    self.interrupter = interrupter
    self.host = host
    memoryBytesMax = options.memoryBytesMax
    linearBytesMax = options.linearBytesMax
    tableElementsMax = options.tableElementsMax
    held = options.held
    call = .allocate(capacity: 1)
    call.initialize(to: CallContext(state: .passUnretained(self)))
  }

  /// Sets Wasmtime's memory limit: the instance's limit minus the memory held by the host. A larger memory is not
  /// reduced.
  func limit() {
    guard let store else { return }
    let bytes = held?.bytes ?? 0
    heldBytesSeen = bytes
    // A negative value would mean no limit.
    wasmtime_store_limiter(store, max(0, min(linearBytesMax, memoryBytesMax - bytes)), tableElementsMax, 1, 1, 1)
  }

  /// The same, but only if the memory held by the host has changed since the limit was set.
  func countHeld() { if let held, held.bytes != heldBytesSeen { limit() } }

  deinit {
    slots.deallocate()
    imports?.deallocate()
    call.deallocate()
  }

  /// Called once. The functions themselves are kept alive by the linked module, which the instance keeps.
  func makeImportSlots(_ count: Int) -> UnsafeMutableBufferPointer<ImportSlot> {
    let slots = UnsafeMutableBufferPointer<ImportSlot>.allocate(capacity: count)
    imports = slots
    return slots
  }

  /// A reference that the store keeps and releases at its end.
  func retainedData() -> UnsafeMutableRawPointer {
    _ = Unmanaged.passRetained(self)
    return UnsafeMutableRawPointer(call)
  }

  static func state(of data: UnsafeMutableRawPointer) -> Unmanaged<StoreState> {
    data.assumingMemoryBound(to: CallContext.self).pointee.state
  }

  func setDeadline(_ ticks: UInt64?) {
    guard let ticks else { return deadlineTick = .max }
    let (tick, overflow) = engine.tick.addingReportingOverflow(ticks)
    deadlineTick = overflow ? .max : tick
  }

  /// The reason why the guest must be ended now, if there is one.
  var reasonToEnd: Trap.Reason? {
    if interrupter.isStopped { return .stopped }
    return engine.tick >= deadlineTick ? .deadline : nil
  }

  func memorySize(_ context: OpaquePointer) -> Int {
    guard var memory else { return 0 }
    return wasmtime_memory_data_size(context, &memory)
  }

  /// Gives access to the memory; `caller` finds it during a start function, before the instance is known.
  func withMemory<Answer>(
    _ context: OpaquePointer?, caller: OpaquePointer?,
    _ body: (borrowing GuestMemory) throws(GuestFault) -> Answer
  ) throws(GuestFault) -> Answer {
    if memory == nil, let caller {
      var item = wasmtime_extern_t()
      if wasmtime_caller_export_get(caller, "memory", 6, &item), item.kind == externMemory { memory = item.of.memory }
    }
    memoryLoans += 1
    defer { memoryLoans -= 1 }
    guard var memory else { return try body(GuestMemory(base: nil, size: 0)) }
    let base = wasmtime_memory_data(context, &memory)
    return try body(GuestMemory(base: base, size: wasmtime_memory_data_size(context, &memory)))
  }
}

// Values of `wasmtime_extern_kind_t`, which the wheel contains only as Python code (wasmtime/extern.h).
let externFunction: UInt8 = 0
let externMemory: UInt8 = 3

/// Called by running code at a tick of the engine's clock or after an alert: continues, or ends with an error.
let epochCallback:
  @convention(c) (
    OpaquePointer?, UnsafeMutableRawPointer?, UnsafeMutablePointer<Int>?, UnsafeMutablePointer<UInt8>?
  ) -> UnsafeMutableRawPointer? = { _, data, delta, kind in
    guard let data else { return nil }
    let state = StoreState.state(of: data).takeUnretainedValue()
    let reason = state.onTick?() ?? state.reasonToEnd
    state.countHeld()
    if let reason {
      state.pending = reason
      return wasmtime_error_new("ended").map { UnsafeMutableRawPointer($0) }
    }
    delta?.pointee = 1
    kind?.pointee = 0  // WASMTIME_UPDATE_DEADLINE_CONTINUE (wasmtime/store.h)
    return nil
  }

extension Trap.Frame {
  /// Converts a list of frames from Wasmtime, which is then freed.
  static func take(_ list: inout wasm_frame_vec_t) -> [Trap.Frame] {
    defer { wasm_frame_vec_delete(&list) }
    return UnsafeBufferPointer(start: list.data, count: list.size).map { frame in
      let name = wasmtime_frame_func_name(frame)
      return Trap.Frame(
        function: name == nil ? nil : text(name), functionIndex: wasm_frame_func_index(frame),
        moduleOffset: Int(wasm_frame_module_offset(frame)))
    }
  }
}

extension StoreState {
  /// Converts the error or trap of a failed call; frees both.
  func failure(_ error: OpaquePointer?, _ trap: OpaquePointer?) -> WasmtimeError {
    defer { pending = nil }
    var frames = wasm_frame_vec_t()
    if let trap {
      wasm_trap_trace(trap, &frames)
      var code: UInt8 = 0
      let reason = pending ?? (wasmtime_trap_code(trap, &code) ? Trap.Reason(code: code) : .host(message(of: trap)))
      // The frames refer to memory of the trap.
      defer { wasm_trap_delete(trap) }
      return .trap(Trap(reason: reason, frames: Trap.Frame.take(&frames)))
    }
    guard let error else { return .outOfMemory }
    guard let pending else {
      let text = takeMessage(of: error)
      return text.contains("limit") ? .limit(text) : .other(text)
    }
    wasmtime_error_wasm_trace(error, &frames)
    defer { wasmtime_error_delete(error) }
    return .trap(Trap(reason: pending, frames: Trap.Frame.take(&frames)))
  }

  private func message(of trap: OpaquePointer) -> String {
    var bytes = wasm_byte_vec_t()
    wasm_trap_message(trap, &bytes)
    defer { wasm_byte_vec_delete(&bytes) }
    return String(decoding: UnsafeBufferPointer(start: bytes.data, count: max(0, bytes.size - 1)), as: UTF8.self)
  }
}
