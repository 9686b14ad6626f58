/// A memory, table or segment, for the instructions that work on ranges.
struct Extent {
  var start: UnsafeMutableRawPointer?
  var count: UInt
  var stride = 1

  func address(_ index: UInt32, count wanted: UInt32) -> UnsafeMutableRawPointer? {
    contains(index, count: wanted) ? start?.advanced(by: Int(truncatingIfNeeded: index) &* stride) : nil
  }

  func contains(_ index: UInt32, count wanted: UInt32) -> Bool {
    UInt(index) <= count && UInt(wanted) <= count - UInt(index)
  }

  /// - Returns: `false`, with nothing copied, if either range is out of bounds.
  func copy(to index: UInt32, _ source: Extent, from sourceIndex: UInt32, count: UInt32) -> Bool {
    guard contains(index, count: count), source.contains(sourceIndex, count: count) else { return false }
    if let target = address(index, count: count), let from = source.start {
      target.copyMemory(from: from + Int(sourceIndex) * stride, byteCount: Int(count) * stride)
    }
    return true
  }
}

extension Extent {
  init(_ segment: Segment) {
    self.init(start: UnsafeMutableRawPointer(mutating: segment.start), count: UInt(segment.count))
  }
}

extension MemoryRecord {
  var extent: Extent { Extent(start: base, count: size) }
}

extension TableRecord {
  var extent: Extent { Extent(start: elements, count: UInt(count), stride: MemoryLayout<UInt>.size) }
}

/// The instructions that the loop leaves to the store. The functions return `nil` if execution goes on.
extension Store {
  func step() -> Progress? {
    var r = Registers(machine)
    switch r.operation {
    case .finish: return .finished
    case .trap: return .trapped(Trap(rawValue: UInt8(truncatingIfNeeded: r.word(1))) ?? .unreachable)
    case .call, .callOther: return enter(r.address(2, of: FunctionRecord.self), words: 2 + Registers.addressWords)
    case .callIndirect:
      let (index, table) = (r.get(2, UInt32.self), r.address(3, of: TableRecord.self))
      guard let element = table.pointee.extent.address(index, count: 1) else { return .trapped(.undefinedElement) }
      guard let function = UnsafeMutablePointer<FunctionRecord>(bitPattern: element.load(as: UInt.self)) else {
        return .trapped(.nullElement)
      }
      let expected = r.address(3 + Registers.addressWords, of: FunctionType.self).pointee
      guard function.pointee.type.pointee.matches(expected) else { return .trapped(.signature) }
      return enter(function, words: 3 + 2 * Registers.addressWords)
    case .leaveInstance:
      switchInstance(to: UnsafeMutablePointer(bitPattern: UInt(bitPattern: r.frame) & ~1))
      r.leave(machine)
    default:
      if r.operation.number < Operation.truncateSaturating.number {
        if let trap = r.calculate() { return .trapped(trap) }
      } else {
        if let trap = bulk(r) { return .trapped(trap) }
        r.skip(2 + 2 * Registers.addressWords)
      }
    }
    (machine.pointee.next, machine.pointee.frame) = (r.next, r.frame)
    return nil
  }

  /// - Parameter words: the length of the call instruction.
  func returned(_ status: UInt8, words: Int) -> Progress? {
    if status == HostFunction.retry { return .suspended }
    machine.pointee.next += words * 2
    return status == HostFunction.done ? nil : status == HostFunction.suspend ? .suspended : .trapped(.host)
  }

  private func switchInstance(to instance: UnsafeMutablePointer<InstanceRecord>?) {
    machine.pointee.instance = instance
    if let instance { machine.pointee.memory = instance.pointee.memory }
  }

  private func enter(_ function: UnsafeMutablePointer<FunctionRecord>, words: Int) -> Progress? {
    var r = Registers(machine)
    guard let instance = function.pointee.instance else {
      let host = function.pointee.entry.load(as: HostFunction.self)
      return returned(host.body(host.context, r.slot(1).assumingMemoryBound(to: UInt64.self), host.tag), words: words)
    }
    if let trap = prepare(function, frameAt: r.slot(1)) { return .trapped(trap) }
    // The stack may have moved.
    r = Registers(machine)
    let caller = machine.pointee.instance
    if instance != caller {
      // Two records, so that `return` need not know about instances. The inner one leads to `leaveInstance`, and has
      // the caller's instance in place of a frame; bit 0 is set, since the host has no instance.
      let outer = machine.pointee.returns - 1
      guard outer > machine.pointee.returnsLimit else { return .trapped(.stackExhausted) }
      let back = ReturnRecord(next: r.next + words * 2, frame: r.frame)
      machine.pointee.returns = outer
      guard r.enter(function, words: words, machine),
        let marker = UnsafeMutableRawPointer(bitPattern: UInt(bitPattern: caller) | 1)
      else { return .trapped(.stackExhausted) }
      outer.pointee = back
      machine.pointee.returns.pointee = ReturnRecord(next: leaveInstanceStub, frame: marker)
      switchInstance(to: instance)
    } else {
      guard r.enter(function, words: words, machine) else { return .trapped(.stackExhausted) }
    }
    (machine.pointee.next, machine.pointee.frame) = (r.next, r.frame)
    charge(r.callCost)
    return nil
  }

  private func bulk(_ r: Registers) -> Trap? {
    let slots = r.slot(1)
    func argument(_ index: Int) -> UInt32 { slots.load(fromByteOffset: index * 8, as: UInt32.self) }
    func reference(_ index: Int) -> UInt { slots.load(fromByteOffset: index * 8, as: UInt.self) }
    func give(_ bits: UInt64) { slots.storeBytes(of: bits, as: UInt64.self) }
    func copy(_ target: Extent, _ source: Extent, else trap: Trap) -> Trap? {
      guard target.copy(to: argument(0), source, from: argument(1), count: argument(2)) else { return trap }
      charge(Int(argument(2)) * target.stride)
      return nil
    }
    guard let instance = machine.pointee.instance else { return .unreachable }
    let (memory, table) = (instance.pointee.memory, r.address(2, of: TableRecord.self))
    let (first, second) = (Int(bitPattern: r.integer(2)), 2 + Registers.addressWords)
    switch r.operation {
    case .truncateSaturating: give(Registers.truncate(slots, form: r.integer(2)).bits)
    case .memorySize: give(UInt64(memory.pointee.pages))
    case .memoryGrow:
      let before = memory.pointee.pages
      give((try? grow(Memory(record: memory), by: argument(0))) == nil ? .max : UInt64(before))
    case .memoryCopy: return copy(memory.pointee.extent, memory.pointee.extent, else: .memoryBounds)
    case .memoryInit:
      return copy(memory.pointee.extent, Extent(instance.pointee.data[first]), else: .memoryBounds)
    case .memoryFill:
      guard memory.pointee.extent.contains(argument(0), count: argument(2)) else { return .memoryBounds }
      memory.pointee.extent.address(argument(0), count: argument(2))?
        .initializeMemory(as: UInt8.self, repeating: UInt8(truncatingIfNeeded: argument(1)), count: Int(argument(2)))
      charge(Int(argument(2)))
    case .dataDrop: instance.pointee.data[first].count = 0
    case .elementDrop: instance.pointee.elements[first].count = 0
    case .tableInit:
      return copy(table.pointee.extent, Extent(instance.pointee.elements[Int(r.integer(second))]), else: .tableBounds)
    case .tableCopy:
      return copy(table.pointee.extent, r.address(second, of: TableRecord.self).pointee.extent, else: .tableBounds)
    case .tableSize: give(UInt64(table.pointee.count))
    case .tableGrow:
      let before = table.pointee.count
      give((try? grow(table, by: argument(1), filling: reference(0))) == nil ? .max : UInt64(before))
    case .tableGet:
      guard let element = table.pointee.extent.address(argument(0), count: 1) else { return .tableBounds }
      give(UInt64(element.load(as: UInt.self)))
    default:
      let count = r.operation == .tableFill ? argument(2) : 1
      guard table.pointee.extent.contains(argument(0), count: count) else { return .tableBounds }
      table.pointee.extent.address(argument(0), count: count)?
        .initializeMemory(as: UInt.self, repeating: reference(1), count: Int(count))
      charge(Int(count))
    }
    return nil
  }
}
