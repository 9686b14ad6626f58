import System
import Glibc
import Testing

@testable import Node

@Suite struct LogTests {
  @Test func streamsAndLines() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let before = wallTime()
      let script = """
        echo out; read go; echo err >&2; read go; printf part; sleep 0.1; printf 'ial\\r100 %%\\n'
        head -c 100000 /dev/zero | tr '\\0' x; echo; printf '\\000\\377'
        """
      var writer = ProcessConfiguration(id: "p", arguments: ["/bin/sh", "-c", script])
      writer.input = .open
      try await node.startProcess(cell: "c", writer)
      // Two pipes have no order between them, so the process goes on only when its line is in the log.
      for await entry in try node.logs(cell: "c", process: "p", follow: true) {
        try await node.write(cell: "c", process: "p", [0x0A])
        if entry.stream == .errors { break }
      }
      _ = try await node.waitForExit(cell: "c", process: "p")
      var entries: [LogEntry] = []
      for await entry in try node.logs(cell: "c", process: "p") { entries.append(entry) }
      #expect(entries.map(\.text).prefix(3) == ["out", "err", "partial\r100 %"])
      #expect(entries.map(\.stream).prefix(3) == [.output, .errors, .output])
      try #require(entries.count == 5)
      #expect(entries[3].bytes == [UInt8](repeating: UInt8(ascii: "x"), count: 100_000))
      // The program left this line without a newline, so nothing more can be added to it.
      #expect(entries[4].bytes == [0, 255] && entries.allSatisfy { !$0.isPartial })
      #expect(entries.allSatisfy { $0.time >= before && $0.time <= wallTime() })
      func texts(since: WallTime = 0, tail: Int? = nil, stream: LogEntry.Stream? = nil) async throws -> [String] {
        var texts: [String] = []
        for await entry in try node.logs(cell: "c", process: "p", since: since, tail: tail, stream: stream) {
          texts.append(entry.text)
        }
        return texts
      }
      #expect(try await texts(since: entries[2].time).first == "partial\r100 %")
      #expect(try await texts(tail: 3).first == "partial\r100 %")
      #expect(try await texts(tail: 1, stream: .errors) == ["err"])
    }
  }

  /// Searching the end of a log gives the same lines as reading all of it.
  @Test func lastLinesAreThoseOfTheWholeLog() async throws {
    var random = SplitMix(seed: testSeed())
    try await TestNode.with { node, test in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      for round in 0..<40 {
        let log = RandomLog(&random)
        let directory = test.directory + "/state/cells/c/logs"
        for (index, file) in log.files.enumerated() {
          let number = log.files.count - 1 - index
          try Files.replace("\(directory)/r\(round).log\(number == 0 ? "" : ".\(number)")", with: file)
        }
        for _ in 0..<10 {
          let tail = random.next() % 3 == 0 ? nil : Int(random.next() % 30)
          let since = random.next() % 2 == 0 ? 0 : log.start + random.next() % (log.length + 2)
          let stream = [nil, LogEntry.Stream.output, .errors][Int(random.next() % 3)]
          var seen: [LogEntry] = []
          for await line in try node.logs(cell: "c", process: "r\(round)", since: since, tail: tail, stream: stream) {
            seen.append(line)
          }
          let wanted = log.last(tail, since: since, stream: stream)
          #expect(seen == wanted, "round \(round), tail \(tail ?? -1), since \(since), \(String(describing: stream))")
        }
      }
    }
  }

  @Test func aFullDiskTearsNoLine() async throws {
    let test = try TestNode()
    try Files.makeDirectory(test.directory + "/state", mode: 0o755)
    #expect(mount("aether-test", test.directory + "/state", "tmpfs", 0, "size=4m,mode=755") == 0)
    let node = try await test.start()
    _ = try await node.createCell(CellConfiguration(id: "c"))
    var cat = ProcessConfiguration(id: "cat", arguments: ["cat"])
    cat.input = .open
    try await node.startProcess(cell: "c", cat)
    func write(_ range: Range<Int>) async throws {
      for number in range {
        try await node.write(
          cell: "c", process: "cat", Array("\(number) ".utf8) + [UInt8](repeating: 0x78, count: 3000) + [0x0A])
      }
    }
    try await write(0..<10)
    // They would be dropped if the disk were full before they are written.
    for await line in try node.logs(cell: "c", process: "cat", follow: true) where line.text.hasPrefix("9 ") { break }
    let filler = test.directory + "/state/filler"
    let raw = open(filler, O_WRONLY | O_CREAT, 0o600)
    let block = [UInt8](repeating: 0, count: 4096)
    while Glibc.write(raw, block, block.count) > 0 {}
    close(raw)
    try await write(10..<11)
    // The pauses give each piece a read of its own. The first would fit into the last block of the file.
    for piece in [Array("11 ".utf8), [UInt8](repeating: 0x78, count: 3000) + [0x0A]] {
      try await Task.sleep(for: .milliseconds(100))
      try await node.write(cell: "c", process: "cat", piece)
    }
    try await write(12..<100)
    // A pipe holds less than that: output that did not fit on the disk has been dropped.
    unlink(filler)
    try await write(100..<200)
    try await node.closeInput(cell: "c", process: "cat")
    _ = try await node.waitForExit(cell: "c", process: "cat")
    var numbers: [Int] = []
    for await line in try node.logs(cell: "c", process: "cat") {
      #expect(line.bytes.count > 3000 && line.bytes.suffix(3000).allSatisfy { $0 == 0x78 })
      numbers.append(line.text.split(separator: " ").first.flatMap { Int($0) } ?? -1)
    }
    #expect(numbers.first == 0 && numbers.last == 199 && numbers == numbers.sorted() && numbers.count < 200)
    #expect(try await node.status(cell: "c").processes[0].logBytesDropped > 0)
    for cell in await node.list() { try await node.removeCell(cell.configuration.id) }
    await node.shutdown()
    #expect(umount2(test.directory + "/state", Int32(MNT_DETACH)) == 0)
    try Files.removeTree(test.directory)
  }

  @Test func rotation() async throws {
    try await TestNode.with { node, test in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      // Enough for four files also if the supervisor is late, and writes chunks of 64 KiB.
      let (_, reason) = try await node.run("i=0; while [ $i -lt 6000 ]; do echo line-$i; i=$((i+1)); done", cell: "c") {
        $0.log = .init(sizeMax: 16_384, filesMax: 4)
      }
      #expect(reason == .code(0))
      let directory = test.directory + "/state/cells/c/logs"
      let names = try Files.names(in: directory).sorted()
      #expect(names == ["p.log", "p.log.1", "p.log.2", "p.log.3"])
      var numbers: [Int] = []
      for await entry in try node.logs(cell: "c", process: "p") {
        numbers.append(try #require(Int(entry.text.dropFirst(5))))
      }
      #expect(numbers.last == 5999)
      #expect(zip(numbers, numbers.dropFirst()).allSatisfy { $1 == $0 + 1 }, "nothing is missing within what is kept")
      for name in names {
        var status = stat()
        stat("\(directory)/\(name)", &status)
        // A file ends with the chunk that made it full.
        #expect(status.st_size <= 16_384 + 4 * 16_384)
      }
    }
  }

  @Test(arguments: [1, 3] as [UInt32]) func aRotatedLogBeginsWithAWholeLine(filesMax: UInt32) async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      // seq writes blocks, which end in the middle of lines.
      _ = try await node.run("seq -f 'line-%0995g' 1000", cell: "c") {
        $0.log = .init(sizeMax: 40_000, filesMax: filesMax)
      }
      for tail in [nil, 1000] {
        var lines: [String] = []
        for await entry in try node.logs(cell: "c", process: "p", tail: tail) { lines.append(entry.text) }
        let numbers = lines.compactMap { $0.hasPrefix("line-") ? Int($0.dropFirst(5)) : nil }
        #expect(lines.count < 1000 && numbers == Array((1001 - lines.count)..<1001))
      }
    }
  }

  @Test func followingAcrossRotationAndRestartOfTheProcess() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      var writer = ProcessConfiguration(
        id: "w",
        arguments: [
          "sh", "-c", "i=$START; n=0; while [ $n -lt 400 ]; do echo $i; i=$((i+1)); n=$((n+1)); sleep 0.001; done",
        ])
      writer.log = .init(sizeMax: 8192, filesMax: 10)
      writer.environment = ["START": "0"]
      let sequence = try node.logs(cell: "c", process: "w", follow: true)
      let reader = Task {
        var seen: [Int] = []
        for await entry in sequence {
          seen.append(Int(entry.text) ?? -1)
          if seen.count == 800 { break }
        }
        return seen
      }
      try await node.startProcess(cell: "c", writer)
      _ = try await node.waitForExit(cell: "c", process: "w")
      writer.environment = ["START": "400"]
      try await node.startProcess(cell: "c", writer)
      #expect(await reader.value == Array(0..<800))
    }
  }

  @Test func followingEndsWithTheReader() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let sequence = try node.logs(cell: "c", process: "p", follow: true)
      for round in 0..<200 {
        let reader = Task { for await _ in sequence {} }
        if round % 2 == 0 { try await Task.sleep(for: .milliseconds(2)) }
        if round % 3 == 0 { await Task.yield() }
        reader.cancel()
        await reader.value
      }
    }
  }

  @Test func damagedLinesAreSkipped() {
    let seed = testSeed()
    var random = SplitMix(seed: seed)
    let good = Array("2026-01-31T23:59:59.123456789Z stdout F text".utf8)
    #expect(LogEntry(line: good[...])?.time == 1_769_903_999_123_456_789)
    #expect(LogEntry(line: Array("1970-01-01T00:00:00.000000001Z stderr P ".utf8)[...])?.time == 1)
    for _ in 0..<20_000 {
      var line = good
      for _ in 0...random.next() % 4 {
        let at = Int(random.next() % UInt64(line.count))
        switch random.next() % 3 {
        case 0: line[at] = UInt8(truncatingIfNeeded: random.next())
        case 1: line.removeSubrange(at...)
        default: line.insert(UInt8(truncatingIfNeeded: random.next()), at: at)
        }
        if line.isEmpty { break }
      }
      _ = LogEntry(line: line[...])
    }
  }
}

/// Log files with lines in several parts on two streams, and the expected lines.
private struct RandomLog {
  let start: WallTime = 1_769_903_999_000_000_000
  /// Nanoseconds between the first and the last record.
  var length: UInt64 = 0
  /// Oldest first.
  var files: [[UInt8]] = [[]]
  /// Ordered by their ends.
  private var lines: [LogEntry] = []
  private var open: [LogEntry.Stream: LogEntry] = [:]

  init(_ random: inout SplitMix) {
    let size = 1 + random.next() % 400
    let padding = [0, 10, 5000][Int(random.next() % 3)]
    for number in 0..<size {
      length += 1 + random.next() % 3
      let stream = random.next() % 4 == 0 ? LogEntry.Stream.errors : .output
      let isPartial = random.next() % 3 == 0
      let text = Array("\(number),".utf8) + [UInt8](repeating: 0x2E, count: padding)
      let nanoseconds = String(length)
      let time = "2026-01-31T23:59:59.\(String(repeating: "0", count: 9 - nanoseconds.count))\(nanoseconds)Z"
      files[files.count - 1] += Array("\(time) \(stream.rawValue) \(isPartial ? "P" : "F") ".utf8) + text + [0x0A]
      if random.next() % 50 == 0 { files.append([]) }
      var line = open.removeValue(forKey: stream) ?? LogEntry(time: 0, stream: stream, isPartial: true, bytes: [])
      line.time = start + length
      line.bytes += text
      line.isPartial = isPartial
      if isPartial { open[stream] = line } else { lines.append(line) }
    }
  }

  func last(_ tail: Int?, since: WallTime, stream: LogEntry.Stream?) -> [LogEntry] {
    let wanted = (lines + open.values).filter { $0.time >= since && (stream == nil || $0.stream == stream) }
      .sorted { $0.time < $1.time }
    let last = wanted.suffix(tail ?? wanted.count)
    // Unfinished lines come after all finished ones.
    return last.filter { !$0.isPartial } + last.filter(\.isPartial)
  }
}

/// The seed of a fuzz test, printed so that a failure can be reproduced with AETHER_SEED.
func testSeed() -> UInt64 {
  let given = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) }
  var system = SystemRandomNumberGenerator()
  let seed = given ?? system.next()
  print("AETHER_SEED=\(seed)")
  return seed
}

/// A seeded random number generator.
struct SplitMix: RandomNumberGenerator {
  var state: UInt64

  init(seed: UInt64) {
    state = seed
  }

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var value = state
    value = (value ^ value >> 30) &* 0xBF58_476D_1CE4_E5B9
    value = (value ^ value >> 27) &* 0x94D0_49BB_1331_11EB
    return value ^ value >> 31
  }
}
