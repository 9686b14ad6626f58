/// An open `block`, `loop` or `if`, or the function itself.
struct Block {
  enum Kind { case block, loop, then }

  var type: FunctionType
  /// The height of the operand stack below its parameters.
  var height: Int
  /// Where a loop starts; for `then`, where the jump to `else` is stored.
  var position: Int
  /// Where the last jump to its end is stored; each holds the position of the one before, the first 0.
  var jumps = 0
  var number: Int32
  var kind: Kind
  var isUnreachable = false

  var labelTypes: UnsafeBufferPointer<ValueType> { kind == .loop ? type.parameters : type.results }
}

/// What a conditional jump tests.
private struct Condition {
  /// Counted from `eq` in the order of the opcodes.
  var comparison: UInt8 = 1
  var left: Int
  var right: UInt32 = 0
  var isConstant = true

  var negated: Condition {
    var opposite = self
    // eq and ne swap; lt and ge are 6 apart, gt and le 2.
    opposite.comparison = comparison < 2 ? comparison ^ 1 : (10 - (comparison & ~1)) | (comparison & 1)
    return opposite
  }
}

/// Functions, blocks, branches and calls.
extension Loader {
  var block: Block {
    unsafeAddress { UnsafePointer(blocks.address(blocks.count - 1)) }
    nonmutating unsafeMutableAddress { blocks.address(blocks.count - 1) }
  }

  mutating func translate(_ function: UnsafeMutablePointer<FunctionRecord>) throws(LoadError) {
    let type = function.pointee.type.pointee
    (code.count, locals.count, operands.count, operandsMax, blocksBegun) = (0, 0, 0, 0, 0)
    unassigned = (Limits.locals, -1)
    for parameter in type.parameters { try locals.append(Local(block: 0, type: parameter), in: heap) }
    for _ in 0..<(try reader.count()) {
      let (count, type) = (try reader.unsigned(), try reader.valueType())
      guard count <= UInt32(Limits.locals - locals.count) else { throw .complexity }
      for _ in 0..<count { try locals.append(Local(type: type), in: heap) }
    }
    try emit(.clear, 0)
    try emit(word: 0)
    try blocks.append(Block(type: type, height: 0, position: 0, number: 0, kind: .block), in: heap)
    while blocks.count > 0 { try instruction(try reader.byte()) }

    let cleared = max(0, unassigned.last - unassigned.first + 1)
    (code[1], code[2]) = (UInt16(unassigned.first), UInt16(cleared))
    let first = cleared == 0 ? 3 : 0
    let header = CodeHeader(
      function: function, frameBytes: Int32((locals.count + operandsMax + 1) * 8),
      cost: Int32(clamping: (code.count + cleared) * 2))
    function.pointee.entry = try keepCode(from: first, after: header)
  }

  /// Moves the translated words into a block of code, and returns the address of the first.
  private mutating func keepCode(from first: Int, after header: CodeHeader) throws(LoadError) -> UnsafeRawPointer {
    let headerBytes = MemoryLayout<CodeHeader>.stride
    let codeBytes = (code.count - first) * 2
    let copy = try? heap.bytes(headerBytes + codeBytes, of: 1)
    // Without RAM for a copy of the exact size, the block in which the code was translated is kept.
    if copy == nil { try code.reserve(code.count + headerBytes / 2, in: heap) }
    let block = copy ?? UnsafeMutableRawPointer(code.address(0))
    let entry = block + headerBytes
    entry.copyMemory(from: code.address(first), byteCount: codeBytes)
    block.initializeMemory(as: CodeHeader.self, repeating: header, count: 1)
    heap.keepAsCode(block)
    if copy == nil { code = Vector() }
    return UnsafeRawPointer(entry)
  }

  // MARK: Blocks

  mutating func begin(_ kind: Block.Kind) throws(LoadError) {
    let type = try blockType()
    let condition = kind == .then ? try popCondition() : nil
    try expect(type.parameters)
    try settle(local: nil)
    try settle(top: type.parameters.count)
    var position = code.count
    if let condition {
      try emit(jumpIf: condition.negated)
      position = try emitOpenJump()
    }
    producer = nil
    blocksBegun += 1
    let height = operands.count - type.parameters.count
    try blocks.append(Block(type: type, height: height, position: position, number: blocksBegun, kind: kind), in: heap)
  }

  private mutating func blockType() throws(LoadError) -> FunctionType {
    let first = try reader.byte()
    let none = UnsafeBufferPointer<ValueType>(start: nil, count: 0)
    if first == 0x40 { return FunctionType(parameters: none, results: none) }
    if let type = ValueType(rawValue: first) { return FunctionType(parameters: none, results: store.list(of: type)) }
    reader.position -= 1
    let index = try reader.signed(bits: 33)
    guard index >= 0, index < Int64(types.count) else { throw .index }
    return types[Int(index)]
  }

  private mutating func expectResults() throws(LoadError) {
    try expect(block.type.results)
    guard operands.count == block.height + block.type.results.count else { throw .typeMismatch }
  }

  mutating func beginElse() throws(LoadError) {
    guard block.kind == .then else { throw .opcode }
    try expectResults()
    if !block.isUnreachable { try branch(to: blocks.count - 1) }
    land(block.position)
    operands.count = block.height
    try push(block.type.parameters)
    blocksBegun += 1
    (block.kind, block.isUnreachable, block.number) = (.block, false, blocksBegun)
  }

  mutating func end() throws(LoadError) {
    try expectResults()
    if blocks.count == 1 {
      try branch(to: 0)
    } else {
      try settle(top: block.type.results.count)
      if block.kind == .then {
        guard block.type.parameters.elementsEqual(block.type.results) else { throw .typeMismatch }
        land(block.position)
      }
      land(block.jumps)
    }
    blocks.count -= 1
  }

  mutating func leaveUnreachable() {
    operands.count = block.height
    block.isUnreachable = true
  }

  // MARK: Jumps

  /// Emits the distance of a jump whose target is not known yet, and returns where it is.
  private mutating func emitOpenJump(after previous: Int = 0) throws(LoadError) -> Int {
    try emit(constant: UInt32(previous))
    return code.count - 2
  }

  private func store(_ value: Int, at position: Int) {
    code[position] = UInt16(truncatingIfNeeded: value)
    code[position + 1] = UInt16(truncatingIfNeeded: value >> 16)
  }

  /// Makes a chain of open jumps lead here.
  private mutating func land(_ last: Int) {
    var position = last
    while position != 0 {
      let previous = Int(constant(at: position))
      store((code.count - position) * 2, at: position)
      position = previous
    }
    producer = nil
  }

  /// Makes the jump whose distance is at `position` lead to a block's label.
  private mutating func aim(_ position: Int, at target: Int) {
    if blocks[target].kind == .loop { return store((blocks[target].position - position) * 2, at: position) }
    store(blocks[target].jumps, at: position)
    blocks[target].jumps = position
  }

  /// If the condition was computed by the last instruction, that is taken back and becomes part of the jump.
  private mutating func popCondition() throws(LoadError) -> Condition {
    let operand = try pop(.i32)
    if let start = producer(of: operand) {
      let operation = UInt8(truncatingIfNeeded: code[start])
      let isConstant = operation &- Operation.i32EqK.number < 10
      let comparison = operation &- (isConstant ? Operation.i32EqK : Operation.i32Eq).number
      if comparison < 10 {
        let right = isConstant ? constant(at: start + 3) : UInt32(code[start + 3])
        let left = Int(code[start + 2])
        (code.count, producer) = (start, nil)
        return Condition(comparison: comparison, left: left, right: right, isConstant: isConstant)
      }
    }
    return Condition(left: try slot(of: operand))
  }

  /// Emits a conditional jump up to its distance.
  private mutating func emit(jumpIf condition: Condition) throws(LoadError) {
    if !condition.isConstant {
      try emit(Operation.jumpEq.advanced(by: condition.comparison), condition.left)
      try emit(word: Int(condition.right))
    } else if condition.right == 0, condition.comparison < 2 {
      try emit(Operation.jumpIfZero.advanced(by: condition.comparison), condition.left)
    } else {
      try emit(Operation.jumpEqK.advanced(by: condition.comparison), condition.left)
      try emit(constant: condition.right)
    }
  }

  // MARK: Branches

  /// Reads a label, checks the operands that a branch takes there, and returns the index of its block.
  mutating func label(refines: Bool = true) throws(LoadError) -> Int {
    let target = blocks.count - 1 - (try reader.index(below: blocks.count))
    try expect(blocks[target].labelTypes, refines: refines)
    return target
  }

  /// Whether a branch needs no more than a jump.
  private func isPlain(_ target: Int) -> Bool {
    let count = blocks[target].labelTypes.count
    guard target > 0, count == 0 || operands.count - count == blocks[target].height else { return false }
    for height in operands.count - count..<operands.count where operands[height].place != .slot { return false }
    return true
  }

  /// Emits the copies and the jump. The operands stay as they are, since the branch may be conditional.
  mutating func branch(to target: Int) throws(LoadError) {
    guard target > 0 else { return try leaveFunction() }
    let count = blocks[target].labelTypes.count
    for index in 0..<count {
      let height = operands.count - count + index
      try move(operands[height], home: locals.count + height, to: locals.count + blocks[target].height + index)
    }
    try emit(.jump)
    aim(try emitOpenJump(), at: target)
  }

  /// Results replace the first locals.
  private mutating func leaveFunction() throws(LoadError) {
    let results = blocks[0].type.results
    let first = operands.count - results.count
    if results.count == 1, operands[first].place != .constant {
      let slot = operands[first].place == .local ? Int(operands[first].bits) : locals.count + first
      return try emit(results[0].isWide ? .return64 : .return32, slot)
    }
    // Through their own slots, since one result may overwrite the local that another stands for.
    for height in first..<operands.count {
      try move(operands[height], home: locals.count + height, to: locals.count + height)
    }
    for index in 0..<results.count {
      try move(Operand(type: results[index]), home: locals.count + first + index, to: index)
    }
    try emit(.return)
  }

  mutating func branchIf() throws(LoadError) {
    let condition = try popCondition()
    let target = try label()
    if isPlain(target) {
      try emit(jumpIf: condition)
      return aim(try emitOpenJump(), at: target)
    }
    try emit(jumpIf: condition.negated)
    let skip = try emitOpenJump()
    try branch(to: target)
    land(skip)
  }

  mutating func branchTable() throws(LoadError) {
    let count = try reader.count()
    try emit(.jumpTable, try popSlot(.i32))
    try emit(constant: UInt32(count))
    let table = code.count
    for _ in 0...count { try emit(constant: 0) }
    var arity: Int?
    for index in 0...count {
      let target = try label(refines: false)
      guard arity == nil || arity == blocks[target].labelTypes.count else { throw .typeMismatch }
      arity = blocks[target].labelTypes.count
      if isPlain(target) {
        aim(table + index * 2, at: target)
      } else {
        land(table + index * 2)
        try branch(to: target)
      }
    }
  }

  // MARK: Calls

  /// Begins a call. The arguments in their own slots are the first locals of the callee.
  mutating func call(_ operation: Operation, _ type: FunctionType) throws(LoadError) {
    try expect(type.parameters)
    try settle(top: type.parameters.count)
    operands.count -= type.parameters.count
    try emit(operation, nextSlot)
    try push(type.results)
  }
}
