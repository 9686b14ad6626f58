/// How far a call has come.
public enum Progress: Sendable, Equatable {
  case finished
  case outOfFuel
  /// A host function has asked for it.
  case suspended
  case trapped(Trap)
}

/// Owns instances, which may import from each other, and runs one call at a time.
///
/// All memory is released with the store, including what a failed instantiation has taken.
public final class Store {
  public let limits: Limits
  /// The position in the module at which the last instantiation failed.
  public private(set) var failureOffset = 0
  let heap: Heap
  let machine: UnsafeMutablePointer<Machine>
  /// Frames grow up from its start, and return records down from its end.
  private(set) var stack: UnsafeMutableRawPointer
  private(set) var stackBytes: Int
  let stackBytesMax: Int
  /// The entry of all functions without code. Its header has a frame that fits no stack, and no instruction follows.
  let untranslatedEntry: UnsafeRawPointer
  /// The size of the largest function in the modules.
  var largestFunctionBytes = 0
  /// The function that is about to be called, whose code must not be discarded.
  var entering: UnsafeMutablePointer<FunctionRecord>?
  private var sources: [ModuleSource] = []
  /// The code of a call by the host, then the instruction that a call into another instance returns to.
  private let stubs: UnsafeMutableRawPointer
  private let valueTypes: UnsafeMutablePointer<ValueType>
  private var outcome: Progress? = .finished

  /// - Parameters:
  ///   - allocate: like `malloc`: memory that `deallocate()` can release, or `nil`. The default stops the
  ///     program if there is none, which a board must not do.
  ///   - allocateMemory: The same for linear memories, if those are to be treated differently.
  public init(
    limits: Limits = Limits(),
    allocate: @escaping (Int) -> UnsafeMutableRawPointer? = { .allocate(byteCount: $0, alignment: 8) },
    allocateMemory: ((Int) -> UnsafeMutableRawPointer?)? = nil
  ) throws(LoadError) {
    self.limits = limits
    heap = Heap(budget: limits.heapBytes, source: allocate, memorySource: allocateMemory ?? allocate)
    stackBytesMax = max(limits.stackBytes, 64) & ~15
    stackBytes = min(max(limits.initialStackBytes, 64) & ~15, stackBytesMax)
    stack = try heap.bytes(stackBytes, of: 1)
    stubs = try heap.bytes(32, of: 1)
    valueTypes = try heap.allocate(32)
    let noCode = CodeHeader(function: nil, frameBytes: Int32(clamping: stackBytesMax + 8), cost: 0)
    untranslatedEntry = UnsafeRawPointer(try heap.new(noCode) + 1)
    let returns = (stack + stackBytes).assumingMemoryBound(to: ReturnRecord.self)
    let memory = try heap.new(MemoryRecord())
    machine = try heap.new(Machine(next: stubs, frame: stack, returns: returns, returnsLimit: returns, memory: memory))
    stubs.storeBytes(of: Operation.callOther.number, as: UInt8.self)
    stubs.storeBytes(of: Operation.finish.number, toByteOffset: 4 + MemoryLayout<UInt>.size, as: UInt8.self)
    stubs.storeBytes(of: Operation.leaveInstance.number, toByteOffset: 16, as: UInt8.self)
  }

  /// Memories, code, tables and the stack.
  public var bytesUsed: Int { heap.bytesUsed }

  /// Validates, links and translates a module, and initializes its memory and tables. The bytes are not needed
  /// afterwards. See ``Instance/start``.
  public func instantiate(
    _ bytes: UnsafeRawBufferPointer, imports: (Import) -> External?
  ) throws(LoadError) -> Instance {
    let source = ModuleSource(size: bytes.count) { offset, buffer in
      buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + buffer.count]))
      return true
    }
    return try load(source, keepsSource: false, translatesAll: true, imports: imports)
  }

  /// The same for a module that stays readable as long as the store exists. Its code need not fit into RAM: see
  /// ``discardCode()``.
  ///
  /// - Parameter validatesCode: Whether all functions are validated and translated now. Otherwise that happens to each
  ///   when it is first called, and an invalid one traps.
  public func instantiate(
    _ source: ModuleSource, validatesCode: Bool, imports: (Import) -> External?
  ) throws(LoadError) -> Instance {
    sources.append(source)
    return try load(source, keepsSource: true, translatesAll: validatesCode, imports: imports)
  }

  private func load(
    _ source: ModuleSource, keepsSource: Bool, translatesAll: Bool, imports: (Import) -> External?
  ) throws(LoadError) -> Instance {
    failureOffset = 0
    guard source.size <= limits.moduleBytes else { throw .moduleSize }
    let memory = try heap.new(MemoryRecord(maximum: 0))
    let instance = try heap.new(InstanceRecord(memory: memory, source: keepsSource ? source : nil))
    var loader = try Loader(source, instance: instance, store: self)
    loader.translatesAll = translatesAll
    defer {
      failureOffset = loader.reader.position
      loader.releaseScratch()
      withExtendedLifetime(source) {}
    }
    try loader.load(imports: imports)
    return Instance(record: instance)
  }

  /// Prepares a call, which ``run(fuel:)`` carries out. An unfinished call is abandoned.
  ///
  /// - Parameter arguments: the bits of each; missing ones are 0. A function reference is 0 or comes from this store.
  public func call(_ function: Function, _ arguments: [UInt64] = []) {
    let type = function.type
    let slotBytes = max(type.parameters.count, type.results.count) * 8
    machine.pointee.returns = stackEnd
    growStack(toHold: slotBytes)
    guard slotBytes <= stackBytes else { return outcome = .trapped(.stackExhausted) }
    for index in 0..<type.parameters.count {
      stack.storeBytes(of: index < arguments.count ? arguments[index] : 0, toByteOffset: index * 8, as: UInt64.self)
    }
    stubs.storeBytes(of: UInt(bitPattern: function.record), toByteOffset: 4, as: UInt.self)
    (machine.pointee.next, machine.pointee.frame, machine.pointee.instance) = (UnsafeRawPointer(stubs), stack, nil)
    limitDepth()
    outcome = nil
  }

  var stackEnd: UnsafeMutablePointer<ReturnRecord> { (stack + stackBytes).assumingMemoryBound(to: ReturnRecord.self) }

  private func limitDepth() {
    let records = stackBytes / MemoryLayout<ReturnRecord>.stride
    // Entering an instance takes a second record.
    machine.pointee.returnsLimit = stackEnd - (min(limits.callDepth, records - 1) + 1)
  }

  /// Moves the stack into a larger block, if it lacks room for frames of that size and for the records of another
  /// call. It stays as it is if it has its full size, or if there is no RAM.
  func growStack(toHold frameBytes: Int) {
    let depth = stackEnd - machine.pointee.returns
    let wanted = frameBytes + (depth + 3) * MemoryLayout<ReturnRecord>.stride
    guard wanted > stackBytes, stackBytes < stackBytesMax else { return }
    let size = min(max(2 * stackBytes, (wanted + 15) & ~15), stackBytesMax)
    guard let larger = try? heap.bytes(size, of: 1) else { return }
    let old = stack
    let oldRecords = machine.pointee.returns
    larger.copyMemory(from: old, byteCount: UnsafeMutableRawPointer(oldRecords) - old)
    stack = larger
    stackBytes = size
    let records = stackEnd - depth
    for index in 0..<depth {
      var record = oldRecords[index]
      // The record that leaves an instance has no frame.
      if record.next != leaveInstanceStub { record.frame = larger + (record.frame - old) }
      records[index] = record
    }
    machine.pointee.returns = records
    machine.pointee.frame = larger + (machine.pointee.frame - old)
    limitDepth()
    heap.release(old)
  }

  /// The bits of a result of the finished call. The upper half of a 32-bit value is undefined.
  public func result(_ index: Int) -> UInt64 { stack.load(fromByteOffset: index * 8, as: UInt64.self) }

  /// Continues the call. Each run makes progress, however little fuel it gets.
  ///
  /// - Parameter fuel: an upper bound of the bytes of translated code that are run, except that a run may go on to the
  ///   next backward jump or call. An instruction has about 8 bytes.
  public func run(fuel: Int32) -> Progress {
    if let outcome { return outcome }
    machine.pointee.fuel = Int(max(fuel, 0))
    while true {
      let progress: Progress?
      switch interpret(machine) {
      case .outOfFuel: progress = .outOfFuel
      case .instruction: progress = step()
      case .host(let status): progress = returned(status, words: 2 + Registers.addressWords)
      }
      if let progress {
        if progress != .outOfFuel, progress != .suspended { outcome = progress }
        return progress
      }
      if machine.pointee.fuel < 0 { return .outOfFuel }
    }
  }

  /// What the last run has left; negative if it has used more than it had.
  public var fuel: Int { machine.pointee.fuel }

  /// For a host function: accounts for its work.
  public func charge(_ fuel: Int) {
    machine.pointee.fuel = max(machine.pointee.fuel, -0x2000_0000) - min(fuel, 0x2000_0000)
  }

  /// Adds zeroed pages of 64 KiB. The memory moves.
  ///
  /// - Parameter pastMaximum: whether only the store's limit applies, and not the maximum that the module declares.
  public func grow(_ memory: Memory, by pages: UInt32, pastMaximum: Bool = false) throws(LoadError) {
    let record = memory.record
    let most = min(pastMaximum ? .max : record.pointee.maximum ?? .max, limits.memoryPages, 0xFFFF)
    guard pages > 0 else { return }
    guard pages <= most, record.pointee.pages <= most - pages else { throw .memoryLimit }
    let (old, new) = (Int(record.pointee.pages), Int(record.pointee.pages + pages))
    record.pointee.base = try heap.enlarge(record.pointee.base, used: old, to: new, of: 0x10000, isCharged: false)
    record.pointee.size = UInt(new) << 16
    charge(new << 13)
  }

  func grow(_ table: UnsafeMutablePointer<TableRecord>, by count: UInt32, filling value: UInt) throws(LoadError) {
    let most = min(table.pointee.maximum ?? .max, limits.tableElements, 1 << 28)
    guard count > 0 else { return }
    guard count <= most, table.pointee.count <= most - count else { throw .tableLimit }
    let (old, new) = (Int(table.pointee.count), Int(table.pointee.count + count))
    let elements = try heap.enlarge(table.pointee.elements, used: old, to: new, of: MemoryLayout<UInt>.size)
      .assumingMemoryBound(to: UInt.self)
    (elements + old).update(repeating: value, count: new - old)
    (table.pointee.elements, table.pointee.count) = (elements, UInt32(new))
    charge(new)
  }

  /// A list of one type.
  func list(of type: ValueType) -> UnsafeBufferPointer<ValueType> {
    let element = valueTypes + Int(type.rawValue & 31)
    element.pointee = type
    return UnsafeBufferPointer(start: element, count: 1)
  }

  var leaveInstanceStub: UnsafeRawPointer { UnsafeRawPointer(stubs + 16) }
}
