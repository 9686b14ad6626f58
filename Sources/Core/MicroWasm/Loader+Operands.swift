/// A value on WebAssembly's operand stack during translation.
///
/// Each height of the stack has its own slot behind the locals. Locals and constants are copied there only if they
/// must be, so most `local.get` and `const` instructions produce no code.
struct Operand {
  enum Place { case slot, local, constant }

  /// The constant, or the number of the local.
  var bits: UInt64 = 0
  /// `nil`: any, in unreachable code.
  var type: ValueType?
  var place = Place.slot
}

struct Local {
  /// The block in which it was written. Until that ends it cannot be read unwritten.
  var block: Int32 = -1
  var depth: Int32 = 0
  var type: ValueType
}

/// The operand stack, and the emission of code. Unreachable code is translated like any other, and never runs.
extension Loader {
  // MARK: Emission

  mutating func emit(word: Int) throws(LoadError) { try code.append(UInt16(truncatingIfNeeded: word), in: heap) }

  mutating func emit(_ operation: Operation) throws(LoadError) {
    producer = nil
    try emit(word: Int(operation.number))
  }

  mutating func emit(_ operation: Operation, _ slot: Int) throws(LoadError) {
    try emit(operation)
    try emit(word: slot)
  }

  mutating func emit(constant: UInt32) throws(LoadError) {
    try emit(word: Int(constant & 0xFFFF))
    try emit(word: Int(constant >> 16))
  }

  mutating func emit(address: UInt) throws(LoadError) {
    try emit(constant: UInt32(truncatingIfNeeded: address))
    if UInt.bitWidth == 64 { try emit(constant: UInt32(truncatingIfNeeded: address >> 32)) }
  }

  func constant(at position: Int) -> UInt32 { UInt32(code[position]) | UInt32(code[position + 1]) << 16 }

  /// Begins an instruction whose result is a new operand.
  mutating func produce(_ operation: Operation, _ type: ValueType?) throws(LoadError) {
    try emit(operation, nextSlot)
    try push(Operand(type: type))
    producer = code.count - 2
  }

  /// Where the last instruction starts, if it computed this operand, which has just been popped.
  func producer(of operand: Operand) -> Int? {
    guard let producer, operand.place == .slot, Int(code[producer + 1]) == nextSlot else { return nil }
    return producer
  }

  /// Emits a copy of an operand whose own slot is `home`.
  mutating func move(_ operand: Operand, home: Int, to slot: Int) throws(LoadError) {
    let isWide = operand.type?.isWide == true
    if operand.place == .constant {
      try emit(isWide ? .constant64 : .constant32, slot)
      try emit(constant: UInt32(truncatingIfNeeded: operand.bits))
      if isWide { try emit(constant: UInt32(truncatingIfNeeded: operand.bits >> 32)) }
      return
    }
    let source = operand.place == .local ? Int(truncatingIfNeeded: operand.bits) : home
    guard source != slot else { return }
    try emit(isWide ? .copy64 : .copy32, slot)
    try emit(word: source)
  }

  /// Puts an operand into its own slot.
  mutating func settle(_ height: Int) throws(LoadError) {
    try move(operands[height], home: locals.count + height, to: locals.count + height)
    operands[height].place = .slot
  }

  mutating func settle(top count: Int) throws(LoadError) {
    for height in operands.count - count..<operands.count { try settle(height) }
  }

  /// Copies the operands that stand for a local, or for any local, before that may change. Those of enclosing blocks
  /// were copied when the current block began.
  mutating func settle(local: Int?) throws(LoadError) {
    for height in block.height..<operands.count where operands[height].place == .local {
      if local == nil || local == Int(truncatingIfNeeded: operands[height].bits) { try settle(height) }
    }
  }

  // MARK: The stack

  /// The slot of the operand that is pushed next, or was popped last.
  var nextSlot: Int { locals.count + operands.count }

  mutating func push(_ operand: Operand) throws(LoadError) {
    guard operands.count < Limits.operands else { throw .complexity }
    try operands.append(operand, in: heap)
    operandsMax = max(operandsMax, operands.count)
  }

  mutating func push(_ types: UnsafeBufferPointer<ValueType>) throws(LoadError) {
    for type in types { try push(Operand(type: type)) }
  }

  mutating func pop(_ expected: ValueType?) throws(LoadError) -> Operand {
    guard operands.count > block.height else {
      guard block.isUnreachable else { throw .typeMismatch }
      return Operand()
    }
    let operand = operands[operands.count - 1]
    guard operand.type == expected || operand.type == nil || expected == nil else { throw .typeMismatch }
    operands.count -= 1
    return operand
  }

  /// The slot to read an operand from that has just been popped.
  mutating func slot(of operand: Operand) throws(LoadError) -> Int {
    if operand.place == .local { return Int(truncatingIfNeeded: operand.bits) }
    try move(operand, home: nextSlot, to: nextSlot)
    return nextSlot
  }

  mutating func popSlot(_ expected: ValueType?) throws(LoadError) -> Int { try slot(of: try pop(expected)) }

  /// Pops an operand and leaves its value in its own slot.
  mutating func popArgument(_ expected: ValueType) throws(LoadError) {
    try move(try pop(expected), home: nextSlot, to: nextSlot)
  }

  /// Checks the types of the top operands, and leaves them there.
  ///
  /// - Parameter refines: whether operands of any type take these types.
  mutating func expect(_ types: UnsafeBufferPointer<ValueType>, refines: Bool = true) throws(LoadError) {
    let missing = types.count - (operands.count - block.height)
    if missing > 0 {
      guard block.isUnreachable else { throw .typeMismatch }
      for _ in 0..<missing { try push(Operand()) }
      for height in (block.height..<operands.count).reversed() {
        operands[height] = height - missing >= block.height ? operands[height - missing] : Operand()
      }
    }
    for index in 0..<types.count {
      let height = operands.count - types.count + index
      guard operands[height].type == nil || operands[height].type == types[index] else { throw .typeMismatch }
      if refines { operands[height].type = types[index] }
    }
  }

  // MARK: Locals

  mutating func getLocal(_ index: Int) throws(LoadError) {
    if !isAssigned(index) { unassigned = (min(unassigned.first, index), max(unassigned.last, index)) }
    try push(Operand(bits: UInt64(index), type: locals[index].type, place: .local))
  }

  mutating func setLocal(_ index: Int) throws(LoadError) {
    let value = try pop(locals[index].type)
    try settle(local: index)
    if let start = producer(of: value) {
      code[start + 1] = UInt16(index)
    } else {
      try move(value, home: nextSlot, to: index)
    }
    producer = nil
    if !isAssigned(index) { (locals[index].block, locals[index].depth) = (block.number, Int32(blocks.count - 1)) }
  }

  private func isAssigned(_ index: Int) -> Bool {
    let local = locals[index]
    return local.depth < blocks.count && blocks[Int(local.depth)].number == local.block
  }
}
