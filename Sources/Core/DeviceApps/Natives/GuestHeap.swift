import MicroWasm

/// The blocks of `malloc`, in pages that the host has added to the app's memory. The list is outside that memory, so an
/// app that overwrites its blocks only damages itself.
struct GuestHeap {
  static var blocksMax: Int { 1024 }

  private struct Block {
    var address: UInt32
    var size: UInt32
    var isFree: Bool
  }

  /// By address.
  private var blocks: [Block] = []

  var count: Int { blocks.count }

  /// - Returns: 0 if there is no room.
  mutating func allocate(_ wanted: UInt32, in memory: Memory, of store: Store) -> UInt32 {
    guard wanted > 0, wanted <= 16 << 20, blocks.count < Self.blocksMax else { return 0 }
    let size = (wanted + 7) & ~7
    if !blocks.contains(where: { $0.isFree && $0.size >= size }) {
      let end = UInt32(memory.bytes.count)
      // A free block at the end becomes the start of the new one.
      let tail = blocks.last.map { $0.isFree && $0.address + $0.size == end ? $0.size : 0 } ?? 0
      let pages = (size - tail + 0xFFFF) >> 16
      // In AkiraOS the heap is outside the module's memory, so the maximum that the module declares does not count it.
      guard (try? store.grow(memory, by: pages, pastMaximum: true)) != nil else { return 0 }
      // Address 0 would mean failure.
      let start = max(end, 8)
      blocks.append(Block(address: start, size: end + pages << 16 - start, isFree: true))
      merge(blocks.count - 1)
    }
    guard let index = blocks.firstIndex(where: { $0.isFree && $0.size >= size }) else { return 0 }
    let block = blocks[index]
    blocks[index] = Block(address: block.address, size: size, isFree: false)
    if block.size > size {
      blocks.insert(Block(address: block.address + size, size: block.size - size, isFree: true), at: index + 1)
    }
    return block.address
  }

  func size(of address: UInt32) -> UInt32? { blocks.first { $0.address == address && !$0.isFree }?.size }

  mutating func free(_ address: UInt32) {
    guard let index = blocks.firstIndex(where: { $0.address == address && !$0.isFree }) else { return }
    blocks[index].isFree = true
    merge(index + 1)
    merge(index)
  }

  /// Joins a block to the one before it, if both are free and adjacent.
  private mutating func merge(_ index: Int) {
    guard index > 0, index < blocks.count, blocks[index].isFree, blocks[index - 1].isFree,
      blocks[index - 1].address + blocks[index - 1].size == blocks[index].address
    else { return }
    let size = blocks.remove(at: index).size
    blocks[index - 1].size += size
  }
}
