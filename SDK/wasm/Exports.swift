// The functions that both WebAssembly modules export. Addresses and lengths are 32-bit numbers.
#if !TOOLCHAIN
  import Runner
#endif

// The module is single-threaded, and the host does not make reentrant calls.
nonisolated(unsafe) private var answer: [UInt8] = []
nonisolated(unsafe) private var request: UnsafeMutableBufferPointer<UInt8>?

/// Returns the address for the next request of `length` bytes. Valid until `aether_run`.
@c(aether_request) public func makeRequest(_ length: UInt32) -> UnsafeMutablePointer<UInt8>? {
  request?.deallocate()
  let room = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: Int(max(1, length)))
  room.initialize(repeating: 0)
  request = UnsafeMutableBufferPointer(rebasing: room[..<Int(length)])
  return room.baseAddress
}

/// Answers the request. Returns the length of the answer.
@c(aether_run) public func run() -> UInt32 {
  guard let room = request else { return 0 }
  let bytes = Array(room)
  room.deallocate()
  request = nil
  #if TOOLCHAIN
    answer = Operations.answer(bytes)
  #else
    answer = Runner.answer(bytes)
  #endif
  return UInt32(answer.count)
}

/// Returns the address of the answer. Valid until the next call.
@c(aether_answer) public func answerAddress() -> UnsafePointer<UInt8>? {
  answer.withUnsafeBufferPointer { $0.baseAddress }
}
