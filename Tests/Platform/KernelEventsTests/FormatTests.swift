import Glibc
import Synchronization
import System
import Testing

@testable import KernelEvents

/// What the kernel writes, intact and damaged.
@Suite struct FormatTests {
  // MARK: Tracepoints

  private let format = """
    name: signal_generate
    ID: 232
    format:
    \tfield:unsigned short common_type;\toffset:0;\tsize:2;\tsigned:0;

    \tfield:int sig;\toffset:8;\tsize:4;\tsigned:1;
    \tfield:char comm[16];\toffset:20;\tsize:16;\tsigned:0;
    \tfield:__data_loc char[] child_comm;\toffset:36;\tsize:4;\tsigned:0;
    \tfield:unsigned long total_vm;\toffset:70000;\tsize:4;\tsigned:0;

    print fmt: "sig=%d", REC->sig
    """

  @Test func tracepoints() throws {
    let parsed = try TracepointFormat(format)
    #expect(parsed.name == "signal_generate" && parsed.number == 232)
    #expect(parsed.fields.count == 5 && parsed.fields["comm"] == .init(offset: 20, size: 16))
    #expect(try parsed.offset(of: "sig") == 8 && parsed.offset(of: "child_comm") == 36)
    for field in ["comm", "pid", "total_vm"] { #expect(throws: SystemError.self) { try parsed.offset(of: field) } }
    #expect(throws: SystemError.self) { try TracepointFormat("") }
  }

  @Test func damagedTracepoints() {
    var random = SeededRandom(state: 1)
    for _ in 0..<2000 {
      let damaged = random.damage(Array(format.utf8))
      _ = try? TracepointFormat(String(decoding: damaged, as: UTF8.self)).offset(of: "sig")
    }
  }

  // MARK: Type information

  /// Builds type information for the format's documentation.
  private struct Types {
    var types: [UInt32] = []
    var strings: [UInt8] = [0]

    mutating func name(_ text: String) -> UInt32 {
      defer { strings += Array(text.utf8) + [0] }
      return UInt32(strings.count)
    }

    mutating func add(
      _ kind: UInt32, _ name: String?, _ value: UInt32, _ rest: [[UInt32]] = [], bitFields: Bool = false
    ) {
      types += [name.map { self.name($0) } ?? 0, kind << 24 | UInt32(rest.count) | (bitFields ? 1 << 31 : 0), value]
      types += rest.joined()
    }

    var bytes: [UInt8] {
      let count = UInt32(types.count * 4)
      let header: [UInt32] = [0x0001_eb9f, 24, 0, count, count, UInt32(strings.count)]
      return (header + types).withUnsafeBytes { Array($0) } + strings
    }
  }

  private var types: [UInt8] {
    var types = Types()
    let (pid, comm, live, flag) = (types.name("pid"), types.name("comm"), types.name("live"), types.name("flag"))
    types.add(4, "task_struct", 64, [[pid, 0, 32], [0, 2, 64]])  // 1
    types.add(5, nil, 16, [[0, 3, 0], [comm, 0, 0]])  // 2: union in it
    types.add(4, nil, 16, [[flag, 0, 3 << 24 | 5], [live, 0, 64]], bitFields: true)  // 3: structure in that
    types.add(2, nil, 1)  // 4: task_struct *
    types.add(13, nil, 0, [[0, 0], [0, 4], [0, 6]])  // 5: function
    types.add(8, "pid_t", 0)  // 6
    types.add(2, nil, 5)  // 7
    types.add(8, "btf_trace_mark_victim", 7)  // 8
    types.add(4, "task_struct", 8, [[flag, 0, 0]])  // 9: another one of that name
    return types.bytes
  }

  @Test func typeInformation() throws {
    let parsed = try BTF(types)
    #expect(try parsed.offset(of: "pid", in: "task_struct") == 4)
    #expect(try parsed.offset(of: "comm", in: "task_struct") == 8)
    #expect(try parsed.offset(of: "live", in: "task_struct") == 16)
    #expect(try parsed.size(of: "task_struct") == 64)
    #expect(try parsed.arguments(ofTracepoint: "mark_victim") == ["task_struct", ""])
    #expect(throws: SystemError.self) { try parsed.offset(of: "none", in: "task_struct") }
    #expect(throws: SystemError.self) { try parsed.size(of: "pid_t") }
    #expect(throws: SystemError.self) { try parsed.arguments(ofTracepoint: "none") }
  }

  @Test func damagedTypeInformation() {
    var random = SeededRandom(state: 2)
    let bytes = types
    for _ in 0..<20_000 {
      guard let parsed = try? BTF(random.damage(bytes)) else { continue }
      _ = try? parsed.offset(of: "live", in: "task_struct")
      _ = try? parsed.size(of: "task_struct")
      _ = try? parsed.arguments(ofTracepoint: "mark_victim")
    }
  }

  // MARK: Ring buffer

  /// A ring buffer in the memory of the test.
  private final class Ring {
    let size = 256
    let memory: UnsafeMutableRawPointer
    let buffer: RingBuffer

    init() {
      memory = .allocate(byteCount: 16 + 2 * size, alignment: 8)
      memory.initializeMemory(as: UInt8.self, repeating: 0, count: 16 + 2 * size)
      buffer = RingBuffer(
        read: memory.assumingMemoryBound(to: Atomic<UInt64>.self),
        written: (memory + 8).assumingMemoryBound(to: Atomic<UInt64>.self), records: memory + 16, size: UInt64(size))
    }

    deinit { memory.deallocate() }

    /// Writes to both copies of the ring.
    func set(_ at: Int, _ byte: UInt8) {
      for copy in [0, size] { memory.storeBytes(of: byte, toByteOffset: 16 + copy + at % size, as: UInt8.self) }
    }

    func add(_ bytes: [UInt8], flags: UInt32 = 0) {
      let start = Int(buffer.written.pointee.load(ordering: .relaxed))
      let header = withUnsafeBytes(of: (UInt32(bytes.count) | flags, UInt32(0))) { Array($0) }
      for (index, byte) in (header + bytes).enumerated() { set(start + index, byte) }
      buffer.written.pointee.store(UInt64(start + 8 + (bytes.count + 7) / 8 * 8), ordering: .relaxed)
    }

    func read() -> [[UInt8]] {
      var found: [[UInt8]] = []
      #expect(buffer.forEachRecord { found.append(Array($0)) })
      return found
    }
  }

  @Test func ringBuffer() {
    let ring = Ring()
    for round in 0..<100 {
      let records = (0..<3).map { [UInt8](repeating: UInt8(round + $0), count: (round * 7 + $0) % 60) }
      for record in records { ring.add(record) }
      #expect(ring.read() == records)
    }
    ring.add([1])
    ring.add([2], flags: 1 << 30)
    ring.add([3])
    let busy = Int(ring.buffer.written.pointee.load(ordering: .relaxed))
    ring.add([4], flags: 1 << 31)
    ring.add([5])
    #expect(ring.read() == [[1], [3]])
    #expect(ring.read() == [])
    ring.set(busy + 3, 0)
    #expect(ring.read() == [[4], [5]])
  }

  @Test func damagedRingBuffer() {
    var random = SeededRandom(state: 3)
    for _ in 0..<5000 {
      let ring = Ring()
      for index in 0..<ring.size { ring.set(index, random.next() % 3 == 0 ? random.byte() : 0) }
      ring.buffer.read.pointee.store(random.next() % 2048 * 8, ordering: .relaxed)
      ring.buffer.written.pointee.store(random.next() % 2048 * 8, ordering: .relaxed)
      var sum = 0
      _ = ring.buffer.forEachRecord { record in
        for byte in record { sum += Int(byte) }
        _ = EventRecord.event(record, epoch: 0)
      }
    }
  }

  // MARK: Records

  @Test func records() throws {
    var bytes = [UInt8](repeating: 0, count: Int(EventRecord.size))
    func set(_ field: Int16, _ value: Int32) {
      bytes.withUnsafeMutableBytes { $0.storeBytes(of: value, toByteOffset: Int(field), as: Int32.self) }
    }
    func kind() -> KernelEvent.Kind? { bytes.withUnsafeBytes { EventRecord.event($0, epoch: 5)?.event.kind } }
    #expect(kind() == nil)
    set(EventRecord.kind, Int32(EventRecord.Kind.signal.rawValue))
    set(EventRecord.otherProcess, 9)
    set(EventRecord.values, SIGTERM)
    #expect(kind() == .signal(number: SIGTERM, code: 0, sender: 9, result: .delivered))
    set(EventRecord.values + 4, 0x80)
    set(EventRecord.values + 8, 1)
    #expect(kind() == .signal(number: SIGTERM, code: 0x80, sender: nil, result: .ignored))
    set(EventRecord.kind, Int32(EventRecord.Kind.exited.rawValue))
    set(EventRecord.values, 0x300)
    set(EventRecord.values + 4, 0x8b)
    #expect(kind() == .exited(code: 3, signal: 0))
    set(EventRecord.values + 8, 4)
    #expect(kind() == .exited(code: 0, signal: SIGSEGV))
    var random = SeededRandom(state: 4)
    for _ in 0..<5000 {
      let damaged = random.damage(bytes)
      _ = damaged.withUnsafeBytes { EventRecord.event($0, epoch: .max) }
      _ = damaged.withUnsafeBytes { ConnectorMessage($0)?.event(epoch: .min) }
    }
  }

  @Test func controlGroupsInProc() throws {
    let root = try #require(ObservedEvent.id(ofGroup: "/"))
    let sys = try #require(ObservedEvent.id(ofGroup: "/proc"))
    func first(_ text: String, mount: String? = "") -> [UInt64] {
      let groups = ObservedEvent.groups(text, mount: mount)
      return (0..<3).map { groups[$0] }
    }
    #expect(first("1:cpu:/a\n0::/proc\n") == [sys, root, 0])
    #expect(first("0::/proc/missing (deleted)\n") == [0, sys, root])
    #expect(first("0::/\n") == [root, 0, 0])
    for text in ["", "0::", "1:cpu:/proc\n", "0::/../proc\n"] { #expect(first(text) == [0, 0, 0]) }
    #expect(first("0::/proc\n", mount: nil) == [0, 0, 0])
  }
}

extension SeededRandom {
  /// Changes, removes and repeats some bytes.
  mutating func damage(_ bytes: [UInt8]) -> [UInt8] {
    var bytes = bytes
    for _ in 0...Int(next() % 4) where !bytes.isEmpty {
      let at = Int(next() % UInt64(bytes.count))
      switch next() % 8 {
      case 0: bytes.removeSubrange(at...)
      case 1: bytes.remove(at: at)
      case 2: bytes.insert(contentsOf: bytes[at..<min(at + 16, bytes.count)], at: at)
      default: bytes[at] = [0, 1, 0x7f, 0x80, 0xff, byte()][Int(next() % 6)]
      }
    }
    return bytes
  }
}
