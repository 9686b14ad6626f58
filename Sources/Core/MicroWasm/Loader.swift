/// Decodes, validates and links a module in one pass, or translates one function of a module that has been loaded.
///
/// Imports are resolved first, so that translated code can contain addresses. A failure to link is reported only once
/// the module has proved valid, and nothing outside the new instance changes before that.
struct Loader {
  let store: Store
  let heap: Heap
  var reader: Reader
  let instance: UnsafeMutablePointer<InstanceRecord>
  var types: Vector<FunctionType>
  var functions: Vector<FunctionRecord>
  var tables: Vector<UnsafeMutablePointer<TableRecord>>
  var globals: Vector<UnsafeMutablePointer<GlobalRecord>>
  var hasMemory: Bool
  var dataCount: Int?
  /// Whether ``load(imports:)`` validates and translates the functions, instead of only finding them.
  var translatesAll = true
  /// Whether to reserve four bytes of code for each byte of a function, instead of two and a half.
  var expectsLongCode = false
  private var importedFunctions = 0
  private var importedGlobals = 0
  private var bodies = 0
  private var linkFailure: (error: LoadError, offset: Int)?

  // The state of the function that is being translated.
  var code = Vector<UInt16>()
  var locals = Vector<Local>()
  var operands = Vector<Operand>()
  var blocks = Vector<Block>()
  var blocksBegun: Int32 = 0
  var operandsMax = 0
  /// The first and last of the locals that may be read before they are written.
  var unassigned = (first: 0, last: 0)
  /// Where the last instruction starts, if it wrote the top operand and no branch leads behind it.
  var producer: Int?

  init(_ source: ModuleSource, instance: UnsafeMutablePointer<InstanceRecord>, store: Store) throws(LoadError) {
    self.store = store
    self.instance = instance
    heap = store.heap
    reader = Reader(source, window: try heap.allocate(Reader.windowBytes))
    let declarations = instance.pointee.declarations
    types = declarations.types
    functions = declarations.functions
    tables = declarations.tables
    globals = declarations.globals
    hasMemory = declarations.hasMemory
    dataCount = declarations.dataCount
  }

  mutating func releaseScratch() {
    code.release(in: heap)
    locals.release(in: heap)
    operands.release(in: heap)
    blocks.release(in: heap)
    heap.release(reader.window)
  }

  mutating func load(imports: (Import) -> External?) throws(LoadError) {
    guard reader.end >= 8, try reader.fixed(8) == 0x1_6D73_6100 else { throw .header }
    var previous: UInt8 = 0
    while reader.position < reader.source.size {
      let id = try reader.byte()
      let size = try reader.count()
      reader.end = reader.position + size
      if id != 0 {
        guard id <= 12 else { throw .section }
        // The data count section precedes the code section.
        let rank = id == 12 ? 19 : id * 2
        guard rank > previous else { throw .section }
        previous = rank
      }
      try section(id, imports: imports)
      guard reader.position == reader.end else { throw .section }
      reader.end = reader.source.size
    }
    guard importedFunctions + bodies == functions.count else { throw .counts }
    if let dataCount, dataCount != instance.pointee.data.count { throw .counts }
    if let linkFailure {
      reader.position = linkFailure.offset
      throw linkFailure.error
    }
    code.release(in: heap)
    instance.pointee.declarations = Declarations(
      types: types, functions: functions, tables: tables, globals: globals, hasMemory: hasMemory, dataCount: dataCount)
    try initialize()
  }

  private mutating func section(_ id: UInt8, imports: (Import) -> External?) throws(LoadError) {
    switch id {
    case 0:
      release(try reader.name(in: heap))
      reader.position = reader.end
    case 8:
      let function = Function(record: functions.address(try reader.index(below: functions.count)))
      guard function.type.parameters.isEmpty, function.type.results.isEmpty else { throw .typeMismatch }
      instance.pointee.start = function
    case 12: dataCount = try reader.index(below: reader.source.size)
    default:
      let count = try reader.count()
      if id == 1 { try types.reserve(count, in: heap) }
      if id == 3 { try functions.reserve(functions.count + count, in: heap) }
      if id == 7, count > Limits.exports { throw .complexity }
      if id == 10, importedFunctions + count != functions.count { throw .counts }
      for _ in 0..<count { try entry(of: id, imports: imports) }
    }
  }

  private mutating func entry(of section: UInt8, imports: (Import) -> External?) throws(LoadError) {
    switch section {
    case 1:
      try reader.expect(0x60)
      try types.append(FunctionType(parameters: try valueTypes(), results: try valueTypes()), in: heap)
    case 2: try link(imports)
    case 3: try functions.append(try function(), in: heap)
    case 4: try tables.append(try table(), in: heap)
    case 5: try memory()
    case 6:
      let global = try global()
      global.pointee.bits = try constant(global.pointee.type)
      try globals.append(global, in: heap)
    case 7: try export()
    case 9: try elementSegment()
    case 10:
      try body(of: functions.address(importedFunctions + bodies), translates: translatesAll)
      bodies += 1
    default: try dataSegment()
    }
  }

  /// Reads the body of a function, and translates or skips it.
  mutating func body(of function: UnsafeMutablePointer<FunctionRecord>, translates: Bool) throws(LoadError) {
    function.pointee.position = UInt32(truncatingIfNeeded: reader.position)
    store.markUntranslated(function)
    let size = try reader.count()
    let sectionEnd = reader.end
    reader.end = reader.position + size
    store.largestFunctionBytes = max(store.largestFunctionBytes, size)
    if translates {
      // This is enough for most functions, so that their code is not moved while it grows.
      code.count = 0
      try code.reserve(size + (expectsLongCode ? size : size / 4) + 8, in: heap)
      try translate(function)
      guard reader.position == reader.end else { throw .section }
    }
    reader.position = reader.end
    reader.end = sectionEnd
  }

  private func release(_ name: UnsafeRawBufferPointer) {
    heap.release(UnsafeMutableRawPointer(mutating: name.baseAddress))
  }

  // MARK: Declarations

  private mutating func valueTypes() throws(LoadError) -> UnsafeBufferPointer<ValueType> {
    let count = try reader.count()
    guard count <= Limits.arity else { throw .complexity }
    let list: UnsafeMutablePointer<ValueType> = try heap.allocate(count)
    for index in 0..<count { list[index] = try reader.valueType() }
    return UnsafeBufferPointer(start: list, count: count)
  }

  private mutating func function() throws(LoadError) -> FunctionRecord {
    FunctionRecord(type: types.address(try reader.index(below: types.count)), instance: instance, entry: instance)
  }

  private mutating func range(upTo limit: UInt32) throws(LoadError) -> (minimum: UInt32, maximum: UInt32?) {
    let hasMaximum = try reader.flag()
    let minimum = try reader.unsigned()
    let maximum = hasMaximum ? try reader.unsigned() : limit
    guard minimum <= maximum, maximum <= limit else { throw .range }
    return (minimum, hasMaximum ? maximum : nil)
  }

  private mutating func table() throws(LoadError) -> UnsafeMutablePointer<TableRecord> {
    let type = try reader.referenceType()
    let (minimum, maximum) = try range(upTo: .max)
    return try heap.new(TableRecord(minimum: minimum, maximum: maximum, type: type))
  }

  private mutating func memory() throws(LoadError) {
    let (minimum, maximum) = try range(upTo: 0x10000)
    guard !hasMemory else { throw .memories }
    hasMemory = true
    instance.pointee.memory.pointee = MemoryRecord(minimum: minimum, maximum: maximum)
  }

  private mutating func global() throws(LoadError) -> UnsafeMutablePointer<GlobalRecord> {
    try heap.new(GlobalRecord(type: try reader.valueType(), isMutable: try reader.flag()))
  }

  private mutating func link(_ imports: (Import) -> External?) throws(LoadError) {
    let offset = reader.position
    let module = try reader.name(in: heap)
    defer { release(module) }
    let name = try reader.name(in: heap)
    defer { release(name) }
    let kind = try reader.byte()
    let wanted = kind == 0 ? try function() : nil
    let offered = imports(Import(module: module, name: name, type: wanted?.type.pointee))
    func fits(_ size: UInt32, _ maximum: UInt32?, _ wantedMinimum: UInt32, _ wantedMaximum: UInt32?) -> Bool {
      size >= wantedMinimum && (wantedMaximum == nil || (maximum != nil && maximum ?? 0 <= wantedMaximum ?? 0))
    }
    var isLinked = false
    if var function = wanted {
      if case .host(let host) = offered {
        (function.instance, function.entry, isLinked) = (nil, UnsafeRawPointer(try heap.new(host)), true)
      } else if case .function(let other) = offered, other.type.matches(function.type.pointee) {
        (function, isLinked) = (other.record.pointee, true)
        function.isDeclared = false
        // The code of the original may be discarded, so this record gets code of its own.
        if function.instance?.pointee.source != nil { store.markUntranslated(&function) }
      }
      try functions.append(function, in: heap)
      importedFunctions += 1
    } else if kind == 1 {
      var table = try table()
      if case .table(let other) = offered {
        let (have, want) = (other.record.pointee, table.pointee)
        isLinked = have.type == want.type && fits(have.count, have.maximum, want.minimum, want.maximum)
        if isLinked { table = other.record }
      }
      try tables.append(table, in: heap)
    } else if kind == 2 {
      try memory()
      if case .memory(let other) = offered {
        let (have, want) = (other.record.pointee, instance.pointee.memory.pointee)
        isLinked = fits(have.pages, have.maximum, want.minimum, want.maximum)
        instance.pointee.memory = other.record
      }
    } else if kind == 3 {
      var global = try global()
      if case .global(let other) = offered {
        isLinked = other.type == global.pointee.type && other.record.pointee.isMutable == global.pointee.isMutable
        if isLinked { global = other.record }
      }
      try globals.append(global, in: heap)
      importedGlobals += 1
    } else {
      throw .encoding
    }
    if !isLinked, linkFailure == nil { linkFailure = (offered == nil ? .unknownImport : .incompatibleImport, offset) }
  }

  private mutating func export() throws(LoadError) {
    let name = try reader.name(in: heap)
    let item: External
    switch try reader.byte() {
    case 0: item = .function(Function(record: try declaredFunction()))
    case 1: item = .table(Table(record: tables[try reader.index(below: tables.count)]))
    case 2:
      _ = try reader.index(below: hasMemory ? 1 : 0)
      item = .memory(Memory(record: instance.pointee.memory))
    case 3: item = .global(Global(record: globals[try reader.index(below: globals.count)]))
    default: throw .encoding
    }
    guard Instance(record: instance).export(name) == nil else { throw .duplicateExport }
    try instance.pointee.exports.append((name, item), in: heap)
  }

  private mutating func declaredFunction() throws(LoadError) -> UnsafeMutablePointer<FunctionRecord> {
    let function = functions.address(try reader.index(below: functions.count))
    function.pointee.isDeclared = true
    return function
  }

  /// Evaluates a constant expression.
  private mutating func constant(_ expected: ValueType) throws(LoadError) -> UInt64 {
    let value: (type: ValueType, bits: UInt64)
    switch try reader.byte() {
    case let opcode where opcode >= 0x41 && opcode <= 0x44: value = try reader.constant(opcode)
    case 0x23:
      let global = globals[try reader.index(below: importedGlobals)].pointee
      guard !global.isMutable else { throw .constant }
      value = (global.type, global.bits)
    case 0xD0: value = (try reader.referenceType(), 0)
    case 0xD2: value = (.funcref, UInt64(UInt(bitPattern: try declaredFunction())))
    default: throw .constant
    }
    guard try reader.byte() == 0x0B else { throw .constant }
    guard value.type == expected else { throw .typeMismatch }
    return value.bits
  }

  // MARK: Segments

  private mutating func elementSegment() throws(LoadError) {
    let flags = try reader.unsigned()
    guard flags < 8 else { throw .encoding }
    let hasExpressions = flags & 4 != 0
    var segment = Segment()
    if flags & 1 == 0 {
      guard tables.count > 0 else { throw .index }
      segment.target = flags & 2 == 0 ? 0 : try reader.index(below: tables.count)
      segment.offset = UInt32(truncatingIfNeeded: try constant(.i32))
    }
    if flags & 3 != 0 {
      if hasExpressions { segment.type = try reader.referenceType() } else { try reader.expect(0) }
    }
    if let target = segment.target, tables[target].pointee.type != segment.type { throw .typeMismatch }
    let count = try reader.count()
    let elements: UnsafeMutablePointer<UInt> = try heap.allocate(count)
    for index in 0..<count {
      elements[index] =
        hasExpressions ? UInt(truncatingIfNeeded: try constant(segment.type)) : UInt(bitPattern: try declaredFunction())
    }
    segment.start = UnsafeRawPointer(elements)
    // A declarative segment is dropped at once.
    segment.count = flags & 3 == 3 ? 0 : UInt32(count)
    try instance.pointee.elements.append(segment, in: heap)
  }

  private mutating func dataSegment() throws(LoadError) {
    let flags = try reader.unsigned()
    guard flags < 3 else { throw .encoding }
    var segment = Segment()
    if flags != 1 {
      guard hasMemory else { throw .index }
      segment.target = flags == 0 ? 0 : try reader.index(below: 1)
      segment.offset = UInt32(truncatingIfNeeded: try constant(.i32))
    }
    let count = try reader.count()
    segment.count = UInt32(count)
    segment.position = reader.position
    reader.position += count
    // An active segment is dropped during instantiation, so it goes from the module straight into the memory.
    if segment.target == nil {
      let copy = try heap.bytes(count, of: 1)
      try reader.source.read(count, at: segment.position, into: copy)
      segment.start = UnsafeRawPointer(copy)
    }
    try instance.pointee.data.append(segment, in: heap)
  }

  /// Allocates tables and memory, and copies the active segments.
  private func initialize() throws(LoadError) {
    for index in 0..<tables.count where tables[index].pointee.count < tables[index].pointee.minimum {
      try store.grow(tables[index], by: tables[index].pointee.minimum, filling: 0)
    }
    let memory = instance.pointee.memory
    if memory.pointee.pages < memory.pointee.minimum {
      try store.grow(Memory(record: memory), by: memory.pointee.minimum)
    }
    // After a trap, functions that were copied to an imported table can still run, and reach the data segments.
    let (elements, data) = (instance.pointee.elements, instance.pointee.data)
    defer { for index in 0..<data.count where data[index].target != nil { data[index].count = 0 } }
    for index in 0..<elements.count {
      let segment = elements[index]
      guard let target = segment.target else { continue }
      guard tables[target].pointee.extent.copy(to: segment.offset, Extent(segment), from: 0, count: segment.count)
      else {
        throw .elementBounds
      }
      heap.release(UnsafeMutableRawPointer(mutating: segment.start))
      elements[index].start = nil
      elements[index].count = 0
    }
    for index in 0..<data.count where data[index].target != nil {
      let segment = data[index]
      guard memory.pointee.extent.contains(segment.offset, count: segment.count) else { throw .dataBounds }
      let target = memory.pointee.extent.address(segment.offset, count: segment.count)
      try reader.source.read(Int(segment.count), at: segment.position, into: target)
    }
  }
}
