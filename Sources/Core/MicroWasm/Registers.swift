/// Where a call returns to. These records grow down from the end of the stack, while frames grow up.
struct ReturnRecord {
  var next: UnsafeRawPointer
  var frame: UnsafeMutableRawPointer
}

/// The state of execution while the loop is not running.
struct Machine {
  var next: UnsafeRawPointer
  var frame: UnsafeMutableRawPointer
  var returns: UnsafeMutablePointer<ReturnRecord>
  /// The lowest record that the limit of depth allows.
  var returnsLimit: UnsafeMutablePointer<ReturnRecord>
  var instance: UnsafeMutablePointer<InstanceRecord>?
  var memory: UnsafeMutablePointer<MemoryRecord>
  var fuel = 0
}

/// Why the loop has returned.
enum Exit {
  case outOfFuel
  /// The next instruction is one of those that run outside the loop, or it traps.
  case instruction
  /// A host function has returned this instead of `done`; the next instruction is still its call.
  case host(UInt8)
}

/// The next instruction and the frame: the part of the state that the loop keeps in the processor's registers.
///
/// Everything is `@_transparent`, since firmware is compiled without other inlining.
struct Registers {
  var next: UnsafeRawPointer
  var frame: UnsafeMutableRawPointer

  @_transparent static var addressWords: Int { MemoryLayout<UInt>.size / 2 }

  @_transparent init(_ machine: UnsafeMutablePointer<Machine>) {
    next = machine.pointee.next
    frame = machine.pointee.frame
  }

  @_transparent var operation: Operation { next.assumingMemoryBound(to: Operation.self).pointee }
  @_transparent func word(_ index: Int) -> Int {
    Int(truncatingIfNeeded: next.assumingMemoryBound(to: UInt16.self)[index])
  }
  @_transparent func constant(_ index: Int) -> UInt32 { Unaligned<UInt32>.load(next + index &* 2) }
  @_transparent func integer(_ index: Int) -> UInt { Unaligned<UInt>.load(next + index &* 2) }
  @_transparent func address<Pointee>(_ index: Int, of type: Pointee.Type) -> UnsafeMutablePointer<Pointee> {
    Unaligned<UnsafeMutablePointer<Pointee>>.load(next + index &* 2)
  }
  @_transparent mutating func skip(_ words: Int) { next += words &* 2 }

  /// The slot whose number is in a word of the instruction.
  @_transparent func slot(_ index: Int) -> UnsafeMutableRawPointer { frame + word(index) &* 8 }
  @_transparent func get<Value: BitwiseCopyable>(_ index: Int, _ type: Value.Type = Value.self) -> Value {
    slot(index).load(as: Value.self)
  }
  /// Writes the destination, and goes on to the instruction after this one of so many words.
  @_transparent mutating func finish<Value: BitwiseCopyable>(_ value: Value, words: Int) {
    slot(1).storeBytes(of: value, as: Value.self)
    skip(words)
  }

  @_transparent mutating func unary<Value: BitwiseCopyable, Result: BitwiseCopyable>(_ body: (Value) -> Result) {
    finish(body(get(2)), words: 3)
  }
  @_transparent mutating func binary<Value: BitwiseCopyable>(_ type: Value.Type, _ body: (Value, Value) -> Value) {
    finish(body(get(2), get(3)), words: 4)
  }
  @_transparent mutating func compare<Value: BitwiseCopyable>(_ type: Value.Type, _ body: (Value, Value) -> Bool) {
    finish(body(get(2), get(3)) ? 1 as UInt32 : 0, words: 4)
  }
  @_transparent mutating func withConstant(_ body: (UInt32, UInt32) -> UInt32) {
    finish(body(get(2), constant(3)), words: 5)
  }
  @_transparent mutating func withWideConstant(_ body: (UInt64, UInt64) -> UInt64) {
    finish(body(get(2), Unaligned<UInt64>.load(next + 6)), words: 7)
  }
  @_transparent mutating func compareConstant<Value: BitwiseCopyable>(
    _ type: Value.Type, _ body: (Value, Value) -> Bool
  ) {
    finish(body(get(2), Unaligned<Value>.load(next + 6)) ? 1 as UInt32 : 0, words: 5)
  }

  /// Takes or skips the jump whose distance is at this word. A jump backwards costs its distance in fuel.
  ///
  /// - Returns: whether the fuel has run out.
  @_transparent mutating func jump(if isTaken: Bool, at index: Int, _ fuel: inout Int) -> Bool {
    guard isTaken else {
      skip(index &+ 2)
      return false
    }
    let distance = Int(truncatingIfNeeded: Unaligned<Int32>.load(next + index &* 2))
    next += index &* 2 &+ distance
    guard distance < 0 else { return false }
    fuel &+= distance
    return _slowPath(fuel < 0)
  }
  @_transparent mutating func jump<Value: BitwiseCopyable>(
    _ type: Value.Type, _ fuel: inout Int, _ test: (Value, Value) -> Bool
  ) -> Bool {
    jump(if: test(get(1), get(2)), at: 3, &fuel)
  }
  @_transparent mutating func jumpConstant<Value: BitwiseCopyable>(
    _ type: Value.Type, _ fuel: inout Int, _ test: (Value, Value) -> Bool
  ) -> Bool {
    jump(if: test(get(1), Unaligned<Value>.load(next + 4)), at: 4, &fuel)
  }

  /// - Returns: `false`, with nothing changed, if the access is out of bounds.
  @_transparent mutating func load<Value: BitwiseCopyable, Result: BitwiseCopyable>(
    _ memory: MemoryView, _ body: (Value) -> Result
  ) -> Bool {
    let (end, overflows) = UInt(get(2, UInt32.self)).addingReportingOverflow(UInt(constant(3)))
    if _slowPath(overflows) { return false }
    if _slowPath(end > memory.size) { return false }
    finish(body(Unaligned<Value>.load(memory.base + (Int(bitPattern: end) &- MemoryLayout<Value>.size))), words: 5)
    return true
  }
  @_transparent mutating func store<Value: BitwiseCopyable>(_ memory: MemoryView, _ type: Value.Type) -> Bool {
    let (end, overflows) = UInt(get(2, UInt32.self)).addingReportingOverflow(UInt(constant(3)))
    if _slowPath(overflows) { return false }
    if _slowPath(end > memory.size) { return false }
    (memory.base + (Int(bitPattern: end) &- MemoryLayout<Value>.size)).storeBytes(of: get(1), as: Value.self)
    skip(5)
    return true
  }

  /// Enters a function from a call instruction of so many words.
  ///
  /// - Returns: `false`, with nothing changed, if the stack is exhausted.
  @_transparent mutating func enter(
    _ function: UnsafeMutablePointer<FunctionRecord>, words: Int, _ machine: UnsafeMutablePointer<Machine>
  ) -> Bool {
    let (callee, record) = (slot(1), machine.pointee.returns - 1)
    let entry = function.pointee.entry
    let end = UInt(bitPattern: callee + Int(truncatingIfNeeded: CodeHeader.before(entry).pointee.frameBytes))
    if _slowPath(end > UInt(bitPattern: record)) { return false }
    if _slowPath(UInt(bitPattern: record) < UInt(bitPattern: machine.pointee.returnsLimit)) { return false }
    record.pointee = ReturnRecord(next: next + words &* 2, frame: frame)
    machine.pointee.returns = record
    (next, frame) = (entry, callee)
    return true
  }
  /// The fuel for the call of the function that has just been entered.
  @_transparent var callCost: Int { Int(truncatingIfNeeded: CodeHeader.before(next).pointee.cost) }
  @_transparent mutating func leave(_ machine: UnsafeMutablePointer<Machine>) {
    let record = machine.pointee.returns
    (next, frame) = (record.pointee.next, record.pointee.frame)
    machine.pointee.returns = record + 1
  }
}

struct MemoryView {
  let base: UnsafeMutableRawPointer
  let size: UInt

  /// The base of an empty memory is never used.
  @_transparent init(_ machine: UnsafeMutablePointer<Machine>) {
    base = unsafeBitCast(machine.pointee.memory.pointee.base, to: UnsafeMutableRawPointer.self)
    size = machine.pointee.memory.pointee.size
  }
}

enum Unaligned<Value: BitwiseCopyable> {
  @_transparent static func load(_ address: UnsafeRawPointer) -> Value { address.loadUnaligned(as: Value.self) }
}
