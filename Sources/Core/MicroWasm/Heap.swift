/// Owns all memory whose amount a module decides. Unlike Swift's arrays it can fail, so that no module stops a board.
final class Heap {
  private struct Header {
    var next: UnsafeMutablePointer<Header>?
    var size: Int
  }

  typealias Allocator = (Int) -> UnsafeMutableRawPointer?

  private let source: Allocator
  /// The source of blocks that are not charged, which are the linear memories.
  private let memorySource: Allocator
  private var blocks: UnsafeMutablePointer<Header>?
  private var codeBlocks: UnsafeMutablePointer<Header>?
  private var budget: Int
  private(set) var bytesUsed = 0
  private(set) var codeBytes = 0

  init(budget: Int, source: @escaping Allocator, memorySource: @escaping Allocator) {
    self.budget = budget
    self.source = source
    self.memorySource = memorySource
  }

  deinit {
    releaseCode { _ in true }
    while let block = blocks {
      blocks = block.pointee.next
      UnsafeMutableRawPointer(block).deallocate()
    }
  }

  /// Zeroed memory.
  ///
  /// - Parameter isCharged: whether it counts towards the budget.
  @inline(never)
  func bytes(_ count: Int, of stride: Int, isCharged: Bool = true) throws(LoadError) -> UnsafeMutableRawPointer {
    guard count >= 0, count <= (Int.max - 64) / stride else { throw .heapLimit }
    let size = count * stride + MemoryLayout<Header>.stride
    guard !isCharged || size <= budget else { throw .heapLimit }
    guard let start = isCharged ? source(size) : memorySource(size) else { throw .outOfMemory }
    start.initializeMemory(as: UInt8.self, repeating: 0, count: size)
    blocks = start.initializeMemory(as: Header.self, repeating: Header(next: blocks, size: size), count: 1)
    if isCharged { budget -= size }
    bytesUsed += size
    return start + MemoryLayout<Header>.stride
  }

  @inline(never) func release(_ start: UnsafeMutableRawPointer?, isCharged: Bool = true) {
    guard let block = start?.assumingMemoryBound(to: Header.self).predecessor() else { return }
    unlink(block)
    if isCharged { budget += block.pointee.size }
    bytesUsed -= block.pointee.size
    UnsafeMutableRawPointer(block).deallocate()
  }

  private func unlink(_ block: UnsafeMutablePointer<Header>) {
    if blocks == block {
      blocks = block.pointee.next
    } else {
      var before = blocks
      while let other = before, other.pointee.next != block { before = other.pointee.next }
      before?.pointee.next = block.pointee.next
    }
  }

  /// Marks a block as translated code, which only ``releaseCode(where:)`` releases.
  func keepAsCode(_ start: UnsafeMutableRawPointer) {
    let block = start.assumingMemoryBound(to: Header.self) - 1
    unlink(block)
    block.pointee.next = codeBlocks
    codeBlocks = block
    codeBytes += block.pointee.size
  }

  func releaseCode(where isUnused: (UnsafeRawBufferPointer) -> Bool) {
    var next = codeBlocks
    codeBlocks = nil
    while let block = next {
      next = block.pointee.next
      let size = block.pointee.size
      if isUnused(UnsafeRawBufferPointer(start: block + 1, count: size - MemoryLayout<Header>.stride)) {
        budget += size
        bytesUsed -= size
        codeBytes -= size
        UnsafeMutableRawPointer(block).deallocate()
      } else {
        block.pointee.next = codeBlocks
        codeBlocks = block
      }
    }
  }

  func allocate<Element>(_ count: Int) throws(LoadError) -> UnsafeMutablePointer<Element> {
    try bytes(count, of: MemoryLayout<Element>.stride).bindMemory(to: Element.self, capacity: count)
  }

  func new<Element>(_ value: Element) throws(LoadError) -> UnsafeMutablePointer<Element> {
    let pointer: UnsafeMutablePointer<Element> = try allocate(1)
    pointer.initialize(to: value)
    return pointer
  }

  /// Moves a block into a larger one.
  @inline(never) func enlarge(
    _ old: UnsafeMutableRawPointer?, used: Int, to count: Int, of stride: Int, isCharged: Bool = true
  ) throws(LoadError) -> UnsafeMutableRawPointer {
    let new = try bytes(count, of: stride, isCharged: isCharged)
    if let old { new.copyMemory(from: old, byteCount: used * stride) }
    release(old, isCharged: isCharged)
    return new
  }
}

/// A list of plain values in a ``Heap``. Its elements move only when it grows beyond what was reserved.
struct Vector<Element> {
  private var start: UnsafeMutableRawPointer?
  private var capacity = 0
  var count = 0

  func address(_ index: Int) -> UnsafeMutablePointer<Element> {
    precondition(UInt(bitPattern: index) < UInt(bitPattern: count))
    return start.unsafelyUnwrapped.assumingMemoryBound(to: Element.self) + index
  }

  subscript(index: Int) -> Element {
    unsafeAddress { UnsafePointer(address(index)) }
    nonmutating unsafeMutableAddress { address(index) }
  }

  mutating func reserve(_ total: Int, in heap: Heap) throws(LoadError) {
    guard total > capacity else { return }
    start = try heap.enlarge(start, used: count, to: total, of: MemoryLayout<Element>.stride)
    capacity = total
  }

  mutating func append(_ element: Element, in heap: Heap) throws(LoadError) {
    if count == capacity { try reserve(count + count / 2 + 8, in: heap) }
    count += 1
    address(count - 1).initialize(to: element)
  }

  mutating func release(in heap: Heap) {
    heap.release(start)
    self = Vector()
  }
}
