import Foundation
import GuestProtocol
import Node
import Testing

@testable import MachineRuntime

@Suite struct GuestBytesTests {
  @Test func damagedReportsGivePlainErrors() {
    let seed = ProcessInfo.processInfo.environment["AETHER_SEED"].flatMap { UInt32($0) } ?? .random(in: 0 ... .max)
    print("AETHER_SEED=\(seed)")
    var state = seed
    let whole = Wire.Report(
      failure: .init(.invalid(field: "a\u{1B}[2J", message: "b\nc")), processes: [.init(id: "p", exit: .init(.code(3)))]
    ).serialized()
    for _ in 0..<20_000 {
      var bytes = whole
      for _ in 0...rand_r(&state) % 3 {
        bytes[Int(rand_r(&state)) % bytes.count] = UInt8(truncatingIfNeeded: rand_r(&state))
      }
      guard let report = try? Wire.Report(serialized: bytes) else { continue }
      let text =
        (report.failure?.error.description ?? "")
        + report.processes.compactMap { $0.exit?.exitReason.description }.joined()
      #expect(!text.utf8.contains { $0 < 32 })
    }
  }

  @Test func filesBeyondFourGibibytesStaySparseAndAreChecked() throws {
    let folder = Folder(path: NSTemporaryDirectory() + "aether-" + UUID().uuidString)
    try folder.create()
    defer { try? folder.remove() }
    func write(_ byte: UInt8, at offset: UInt64, _ path: String) throws {
      let file = try #require(FileHandle(forWritingAtPath: path))
      try file.seek(toOffset: offset)
      try file.write(contentsOf: [byte])
    }
    try SparseFile.create(folder["a"], bytes: 6 << 30, mode: 0o600)
    try write(1, at: 5 << 30, folder["a"])
    try SparseFile.copy(folder["a"], to: folder["b"], mode: 0o600)
    try write(0, at: 1 << 30, folder["b"])
    #expect(SparseFile.usedBytes(folder["b"]) < 16 << 20)
    #expect(try SparseFile.digest(folder["a"]) == SparseFile.digest(folder["b"]))
    try write(2, at: 5 << 30, folder["b"])
    #expect(try SparseFile.digest(folder["a"]) != SparseFile.digest(folder["b"]))

    symlink(folder["a"], folder["link"])
    #expect(throws: (any Error).self) { try SparseFile.copy(folder["link"], to: folder["c"], mode: 0o600) }
    try folder.write(Wire.Record(version: 2), isDurable: false)
    #expect(throws: (any Error).self) { try folder.read() }
  }
}
