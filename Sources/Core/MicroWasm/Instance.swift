// The objects of a store. They live in its heap, and the public handles are valid as long as the store.

/// The arguments of a host function, which it replaces by its results. A value is in the low bits of its slot.
/// The first slot can be written even if there are neither.
public typealias Slots = UnsafeMutablePointer<UInt64>

/// A function of the host. It is a plain function pointer, so that a call involves no reference counting.
public struct HostFunction {
  /// - Returns: one of the four constants of this type.
  public typealias Body = @convention(c) (_ context: UnsafeMutableRawPointer?, _ slots: Slots, _ tag: UInt32) -> UInt8

  /// The results are written.
  @inlinable public static var done: UInt8 { 0 }
  /// The results are written, and ``Store/run(fuel:)`` returns.
  @inlinable public static var suspend: UInt8 { 1 }
  /// The arguments are unchanged, ``Store/run(fuel:)`` returns, and the next run repeats the call.
  @inlinable public static var retry: UInt8 { 2 }
  @inlinable public static var trap: UInt8 { 3 }

  let body: Body
  let context: UnsafeMutableRawPointer?
  let tag: UInt32
  let isLeaf: Bool

  /// - Parameters:
  ///   - context: passed to `body`, as is `tag`.
  ///   - isLeaf: Whether `body` always returns ``done`` and never touches its store, not even to charge fuel or to
  ///     discard code. The interpreter then need not save its state, which halves the cost of the call.
  ///   - body: may grow memories, but must not call or run its store.
  public init(context: UnsafeMutableRawPointer?, tag: UInt32, isLeaf: Bool = false, body: Body) {
    self.body = body
    self.context = context
    self.tag = tag
    self.isLeaf = isLeaf
  }
}

/// The start of a block of translated code, which the first instruction follows.
///
/// These fields are not in ``FunctionRecord``, so that a function without code takes no RAM for them.
struct CodeHeader {
  /// `nil` in the header that all untranslated functions share.
  var function: UnsafeMutablePointer<FunctionRecord>?
  var frameBytes: Int32
  /// The fuel for a call.
  var cost: Int32

  /// Returns the header of the code that begins with the instruction at `entry`.
  @_transparent static func before(_ entry: UnsafeRawPointer) -> UnsafePointer<CodeHeader> {
    entry.assumingMemoryBound(to: CodeHeader.self) - 1
  }
}

struct FunctionRecord {
  var type: UnsafeMutablePointer<FunctionType>
  /// `nil` for a function of the host.
  var instance: UnsafeMutablePointer<InstanceRecord>?
  /// The first instruction, or the ``HostFunction``. See `Store.markUntranslated` for a function without code.
  var entry: UnsafeRawPointer
  /// Holds ``position`` above the bit of ``isDeclared``, because a large module has hundreds of these records.
  var packedFields: UInt32 = 0

  /// Where its body is in the module.
  var position: UInt32 {
    get { packedFields >> 1 }
    set { packedFields = newValue << 1 | packedFields & 1 }
  }

  /// Whether `ref.func` may name it.
  var isDeclared: Bool {
    get { packedFields & 1 != 0 }
    set { packedFields = position << 1 | (newValue ? 1 : 0) }
  }
}

struct MemoryRecord {
  var base: UnsafeMutableRawPointer?
  var size: UInt = 0
  var minimum: UInt32 = 0
  var maximum: UInt32?

  var pages: UInt32 { UInt32(truncatingIfNeeded: size >> 16) }
}

/// An element is 0 for null, the address of a ``FunctionRecord``, or an external reference.
struct TableRecord {
  var elements: UnsafeMutablePointer<UInt>?
  var count: UInt32 = 0
  var minimum: UInt32
  var maximum: UInt32?
  var type: ValueType
}

struct GlobalRecord {
  var bits: UInt64 = 0
  var type: ValueType
  var isMutable: Bool
}

/// The elements of a table or bytes of a memory that a module brings along.
struct Segment {
  var start: UnsafeRawPointer?
  var count: UInt32 = 0
  var type = ValueType.funcref
  /// The table or memory that an active segment is copied to, and where.
  var target: Int?
  var offset: UInt32 = 0
  /// Where the bytes of a data segment are in the module.
  var position = 0
}

struct InstanceRecord {
  /// Empty if the module has none.
  var memory: UnsafeMutablePointer<MemoryRecord>
  var elements = Vector<Segment>()
  var data = Vector<Segment>()
  var exports = Vector<(name: UnsafeRawBufferPointer, item: External)>()
  var start: Function?
  /// The module from which its functions are translated, or `nil` if they keep their code. The store retains it.
  unowned(unsafe) var source: ModuleSource?
  var declarations = Declarations()
}

/// What the functions of a module can refer to.
struct Declarations {
  var types = Vector<FunctionType>()
  var functions = Vector<FunctionRecord>()
  var tables = Vector<UnsafeMutablePointer<TableRecord>>()
  var globals = Vector<UnsafeMutablePointer<GlobalRecord>>()
  var hasMemory = false
  var dataCount: Int?
}

public struct Function {
  let record: UnsafeMutablePointer<FunctionRecord>

  public var type: FunctionType { record.pointee.type.pointee }
}

public struct Memory {
  let record: UnsafeMutablePointer<MemoryRecord>

  /// Valid until the memory grows.
  public var bytes: UnsafeMutableRawBufferPointer {
    UnsafeMutableRawBufferPointer(start: record.pointee.base, count: Int(bitPattern: record.pointee.size))
  }
}

public struct Table {
  let record: UnsafeMutablePointer<TableRecord>
}

public struct Global {
  let record: UnsafeMutablePointer<GlobalRecord>

  public var type: ValueType { record.pointee.type }
  public var bits: UInt64 { type.isWide ? record.pointee.bits : record.pointee.bits & 0xFFFF_FFFF }
}

/// What is imported or exported. All but host functions must belong to the importing store.
public enum External {
  case function(Function)
  case table(Table)
  case memory(Memory)
  case global(Global)
  /// Takes the type that the module asks for: the host compares ``Import/type`` with its own.
  case host(HostFunction)
}

/// The names are valid only while the import is being resolved.
public struct Import {
  public let module: UnsafeRawBufferPointer
  public let name: UnsafeRawBufferPointer
  /// `nil` unless a function is imported.
  public let type: FunctionType?
}

public struct Instance {
  let record: UnsafeMutablePointer<InstanceRecord>

  /// Its memory, exported or not; empty and unable to grow if it has none.
  public var memory: Memory { Memory(record: record.pointee.memory) }
  /// The host calls it before any other function. It is not run by instantiation, since it may be suspended.
  public var start: Function? { record.pointee.start }

  public func export(_ name: UnsafeRawBufferPointer) -> External? {
    let exports = record.pointee.exports
    for index in 0..<exports.count where exports[index].name.count == name.count {
      if exports[index].name.elementsEqual(name) { return exports[index].item }
    }
    return nil
  }

  public func export(_ name: StaticString) -> External? {
    name.withUTF8Buffer { export(UnsafeRawBufferPointer($0)) }
  }
}
