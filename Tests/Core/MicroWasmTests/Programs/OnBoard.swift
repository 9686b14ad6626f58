// As main.swift, on Cortex-M4: carries out the commands of the file that the command line names.
import Board

/// Seeds the hashes of dictionaries.
@c(arc4random_buf) public func fillSeed(_ bytes: UnsafeMutableRawPointer, _ count: Int) {
  bytes.initializeMemory(as: UInt8.self, repeating: 1, count: count)
}

@main enum OnBoard {
  static func main() {
    // The 16 MiB of PSRAM.
    heap_add(UnsafeMutableRawPointer(bitPattern: 0x2100_0000), 16 << 20)
    var script = Script(fuel: 1000)
    script.limits.stackBytes = 256 << 10
    script.allocate = { malloc($0) }
    let file = host_open_argument(1, 0)
    var (chunk, line) = ([UInt8](repeating: 0, count: 4096), [UInt8]())
    while case let count = host_read(file, &chunk, 4096), count > 0 {
      for byte in chunk.prefix(Int(count)) {
        guard byte == 0x0A else {
          line.append(byte)
          continue
        }
        script.run(String(decoding: line, as: UTF8.self)[...])
        line = []
      }
    }
    for text in script.failures.prefix(50) + ["\(script.passed) passed, \(script.failures.count) failed"] {
      console_write(Array(text.utf8) + [0x0A], text.utf8.count + 1)
    }
    host_exit(script.failures.isEmpty && script.passed > 0 ? 0 : 1)
  }
}
