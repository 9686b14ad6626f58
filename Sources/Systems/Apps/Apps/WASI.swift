import System
import AppABI
import AppFormat
import Crypto
import Glibc
import Wasmtime

/// WASI preview 1: arguments, clocks, random bytes, polling, and files within the app's quota. Results are 0 or a WASI
/// error number; bodies throw Linux error numbers, which are converted.
extension NativeLibrary {
  mutating func addWASI() {
    addWASIProgram()
    addWASIDescriptors()
    addWASIPaths()
    addWASISockets()
  }

  mutating func wasi(_ name: String, _ body: @escaping Body) {
    define(name, module: NativeTable.wasiModule, body)
  }

  private mutating func addWASIProgram() {
    for (name, isEnvironment) in [("args", false), ("environ", true)] {
      wasi("\(name)_sizes_get") { (call) throws(NativeError) in
        let texts = isEnvironment ? call.host.wasi.environment : call.host.wasi.arguments
        try call.store(UInt32(texts.count), to: 0)
        try call.store(UInt32(clamping: texts.reduce(0) { $0 + $1.count }), to: 1)
        return WASIErrno.success
      }
      wasi("\(name)_get") { (call) throws(NativeError) in
        try call.putTexts(isEnvironment ? call.host.wasi.environment : call.host.wasi.arguments)
        return WASIErrno.success
      }
    }
    wasi("clock_res_get") { (call) throws(NativeError) in
      guard let clock = WASIClock(rawValue: call.uint(0)) else { throw .invalid }
      try call.store(clock.resolution, to: 1)
      return WASIErrno.success
    }
    wasi("clock_time_get") { (call) throws(NativeError) in
      guard let clock = WASIClock(rawValue: call.uint(0)) else { throw .invalid }
      try call.store(call.host.nanoseconds(of: clock), to: 2)
      return WASIErrno.success
    }
    wasi("poll_oneoff") { (call) throws(NativeError) in try call.poll() }
    wasi("random_get") { (call) throws(NativeError) in
      try call.withBytes(at: call.uint(0), count: call.uint(1)) { bytes in
        // In chunks, since the generator accepts at most 2 GiB.
        var rest = bytes[...]
        while !rest.isEmpty {
          SecureRandom.fill(UnsafeMutableRawBufferPointer(rebasing: rest.prefix(1 << 20)))
          rest = rest.dropFirst(1 << 20)
        }
      }
      return WASIErrno.success
    }
    wasi("sched_yield") { (_) throws(NativeError) in
      sched_yield()
      return WASIErrno.success
    }
    wasi("proc_exit") { (call) throws(NativeError) in
      call.host.exitCode = call.int(0)
      throw .end(HostTrap("exit"))
    }
  }

  private mutating func addWASISockets() {
    for name in ["sock_accept", "sock_recv", "sock_send", "sock_shutdown"] {
      wasi(name) { (call) throws(NativeError) in
        _ = try call.descriptor(0)
        throw .notSocket
      }
    }
  }
}

/// Clocks of preview 1 (witx/typenames.witx, clockid).
enum WASIClock: UInt32 {
  case real, monotonic, process, thread

  /// Nanoseconds.
  var resolution: UInt64 {
    let clock =
      switch self {
      case .real: CLOCK_REALTIME
      case .monotonic: CLOCK_MONOTONIC
      case .process, .thread: CLOCK_THREAD_CPUTIME_ID
      }
    var time = timespec()
    clock_getres(clock, &time)
    return max(1, time.nanoseconds)
  }
}

extension AppHost {
  /// The time that a clock shows to this app: the real-time clock includes the app's own offset, and processor time is
  /// the app's own.
  func nanoseconds(of clock: WASIClock) -> UInt64 {
    switch clock {
    case .real: return UInt64(clamping: SystemClock.wall + Int64(clockOffset) * 1_000_000_000)
    case .monotonic: return UInt64(clamping: SystemClock.monotonic)
    case .process, .thread: return UInt64(clamping: executionNanoseconds)
    }
  }
}

extension HostCall where Host == AppHost {
  borrowing func long(_ index: Int) -> Int64 { argument(index) }

  /// The descriptor with this number, if it has the right; otherwise an error.
  borrowing func descriptor(_ index: Int, _ right: WASIRights = []) throws(NativeError) -> WASIDescriptor {
    guard let descriptor = host.wasi[int(index)] else { throw .badHandle }
    guard descriptor.rights.isSuperset(of: right) else { throw descriptor.refusal(of: right) }
    return descriptor
  }

  /// The handle of an open file.
  borrowing func file(_ index: Int, _ right: WASIRights) throws(NativeError) -> Int32 {
    let descriptor = try descriptor(index, right)
    guard case .file(let handle) = descriptor.target else { throw descriptor.refusal(of: right) }
    return handle
  }

  /// The handle of an open folder; `nil`: the app's own.
  borrowing func folder(_ index: Int, _ right: WASIRights) throws(NativeError) -> Int32? {
    let descriptor = try descriptor(index, right)
    guard case .folder(let handle) = descriptor.target else { throw .notDirectory }
    return handle
  }

  /// Access to the buffers in the list whose address and count are the arguments `index` and `index + 1`.
  borrowing func withBuffers<Answer>(
    _ index: Int, _ body: ([iovec]) throws(NativeError) -> Answer
  ) throws(NativeError) -> Answer {
    let list = uint(index)
    let count = uint(index + 1)
    // Linux's IOV_MAX.
    if count > 1024 { throw .invalid }
    let result: Result<Answer, NativeError> = try inMemory { (memory) throws(GuestFault) in
      try memory.withBytes(at: list, count: count * 8) { (_) throws(GuestFault) in }
      var buffers: [iovec] = []
      buffers.reserveCapacity(Int(count))
      for place in 0..<count {
        let address: UInt32 = try memory.load(at: list + place * 8)
        let length: UInt32 = try memory.load(at: list + place * 8 + 4)
        try memory.withBytes(at: address, count: length) { (bytes) throws(GuestFault) in
          buffers.append(iovec(iov_base: bytes.baseAddress, iov_len: bytes.count))
        }
      }
      do throws(NativeError) { return .success(try body(buffers)) } catch { return .failure(error) }
    }
    return try result.get()
  }

  /// Writes strings one after the other to the address in argument 1, and their addresses to the one in argument 0.
  fileprivate borrowing func putTexts(_ texts: [[UInt8]]) throws(NativeError) {
    var address = uint(1)
    var pointers: [UInt8] = []
    for text in texts {
      pointers.put(address)
      address &+= UInt32(clamping: text.count)
    }
    try write(pointers, to: 0)
    try write(Array(texts.joined()), to: 1)
  }
}

extension [UInt8] {
  /// Appends a little-endian number.
  mutating func put(_ number: some FixedWidthInteger & UnsignedInteger) {
    for shift in stride(from: 0, to: number.bitWidth, by: 8) {
      append(UInt8(truncatingIfNeeded: number >> UInt8(shift)))
    }
  }

  /// Pads with zeros to a size, as between the fields of a record.
  mutating func fill(to size: Int) { append(contentsOf: repeatElement(0, count: Swift.max(0, size - count))) }
}
