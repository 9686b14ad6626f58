import AppFormat
import AppManager
import Crypto
import Wasmtime

/// Allocates blocks inside the guest's memory, in pages that the host has added to it. The bookkeeping is kept outside
/// the guest's memory, so that a guest that overwrites its blocks only damages itself.
struct GuestHeap {
  /// Size limit of a block.
  static let blockBytesMax: UInt32 = 16 << 20
  /// Host memory for the bookkeeping of one block.
  static let overheadBytes = 64
  /// The bookkeeping for this many blocks is free; for further blocks it counts like their bytes, so that many small
  /// blocks cannot evade the quota.
  static let freeBlocks = 64

  /// Requested size in bytes, by address.
  private var blocks: [UInt32: UInt32] = [:]
  /// Free ranges by address; adjacent ranges are merged.
  private var free: [(address: UInt32, size: UInt32)] = []
  private(set) var bytesUsed = 0

  private static let functions: Set<String> = [
    "mem_alloc", "malloc", "calloc", "realloc", "__cxa_allocate_exception", "strdup", "_strdup",
  ]

  /// The module to compile. AkiraOS has the heap outside the module's memory, whatever maximum the module declares;
  /// here the heap extends that memory, so that its maximum is raised.
  static func code(of launch: AppLaunch) -> (module: [UInt8], sha256: [UInt8]) {
    guard let outline = try? ModuleOutline(launch.module), outline.memories.first?.max != nil,
      outline.imports.contains(where: { $0.module == "env" && functions.contains($0.name) }),
      let module = try? ModuleOutline.raisingMemory(by: UInt64(blockBytesMax / 65536), in: launch.module)
    else { return (launch.module, launch.sha256) }
    return (module, Digest.sha256(module))
  }

  /// Bytes charged for the bookkeeping.
  var overheadBytesUsed: Int { blocks.count * Self.overheadBytes }

  /// - Parameters:
  ///   - bytesMax: total requested size of all blocks.
  ///   - memoryEnd: current size of the memory in bytes.
  ///   - grow: adds pages to the memory and returns the address of the first one.
  mutating func allocate(
    _ size: UInt32, bytesMax: Int, memoryEnd: Int, grow: (UInt32) -> UInt32?
  ) -> UInt32? {
    guard size > 0, size <= Self.blockBytesMax else { return nil }
    let rounded = Self.rounded(size)
    let book = max(0, blocks.count + 1 - Self.freeBlocks) * Self.overheadBytes
    guard bytesUsed + Int(size) + book <= bytesMax else { return nil }
    var index = free.firstIndex { $0.size >= rounded }
    if index == nil {
      // A free range at the end of memory becomes the start of the new block.
      let tail = free.last.map { Int($0.address) + Int($0.size) == memoryEnd ? $0.size : 0 } ?? 0
      let pages = (rounded - tail + 65535) / 65536
      guard let address = grow(pages) else { return nil }
      release(address, pages * 65536)
      index = free.firstIndex { $0.size >= rounded }
    }
    guard let index else { return nil }
    let address = free[index].address
    if free[index].size == rounded {
      free.remove(at: index)
    } else {
      free[index] = (address + rounded, free[index].size - rounded)
    }
    blocks[address] = size
    bytesUsed += Int(size)
    return address
  }

  /// False if the address is not an allocated block.
  mutating func free(_ address: UInt32) -> Bool {
    guard let size = blocks.removeValue(forKey: address) else { return false }
    bytesUsed -= Int(size)
    release(address, Self.rounded(size))
    return true
  }

  private static func rounded(_ size: UInt32) -> UInt32 { (size + 7) & ~7 }

  /// The requested size of a block.
  func size(of address: UInt32) -> UInt32? { blocks[address] }

  private mutating func release(_ address: UInt32, _ size: UInt32) {
    var low = 0
    var high = free.count
    while low < high {
      let middle = (low + high) / 2
      if free[middle].address < address { low = middle + 1 } else { high = middle }
    }
    free.insert((address, size), at: low)
    if low + 1 < free.count, free[low].address + free[low].size == free[low + 1].address {
      free[low].size += free[low + 1].size
      free.remove(at: low + 1)
    }
    if low > 0, free[low - 1].address + free[low - 1].size == free[low].address {
      free[low - 1].size += free[low].size
      free.remove(at: low)
    }
  }
}
