import Flash
import PythonPeer
import Testing

@Suite struct StorageTests {
  private let region = FlashRegion(offset: 1024, size: 8 * 1024)
  private let flash = MemoryFlash(size: 10 * 1024, sectorSize: 1024)

  private func contents(_ flash: MemoryFlash) throws -> [[UInt8]: [UInt8]] {
    let storage = try FlashStorage(flash, region)
    var all: [[UInt8]: [UInt8]] = [:]
    for file in storage.files.list() { all[file.name] = try storage.files.read(file.name) }
    for setting in storage.settings.all { all[[0] + setting.name] = setting.value }
    return all
  }

  @Test func memoryFlashKeepsTheRulesOfNOR() throws {
    try flash.write(padding: [1, 2, 3], at: 1016)
    #expect(try flash.read(10, at: 1015) == [255, 1, 2, 3, 255, 255, 255, 255, 255, 255])
    #expect(throws: FlashError.failed) { try flash.write(padding: [0], at: 1016) }
    #expect(throws: FlashError.outOfRange) { try flash.write(padding: [0], at: 4) }
    #expect(throws: FlashError.outOfRange) { try flash.erase(sectorAt: 8) }
    #expect(throws: FlashError.outOfRange) { try flash.read(2, at: flash.size - 1) }
    #expect(flash.violations == 4)
    flash.cutPower(after: 1, .firstHalf)
    try flash.erase(sectorAt: 0)
    #expect(throws: FlashError.failed) { try flash.write(padding: [UInt8](repeating: 7, count: 8), at: 1016) }
    #expect(throws: FlashError.failed) { try flash.read(1, at: 0) }
    flash.restorePower()
    #expect(try flash.read(8, at: 1016) == [7, 7, 7, 7, 255, 255, 255, 255])
  }

  @Test func itBehavesLikeADictionaryAndWearsEvenly() throws {
    var numbers = SeededNumbers.forTest("itBehavesLikeADictionaryAndWearsEvenly")
    var storage = try FlashStorage(flash, region)
    var model: [[UInt8]: [UInt8]] = [:]
    for _ in 0..<300 * effort {
      let name = [UInt8](repeating: 97, count: [1, 2, 30, 127][numbers.below(4)])
      switch numbers.below(8) {
      case 0:
        #expect(((try? storage.files.delete(name)) != nil) == (model.removeValue(forKey: name) != nil))
      case 1:
        storage = try FlashStorage(flash, region)
        try #require(try contents(flash) == model)
      case 2:
        let value = numbers.bytes(numbers.below(40))
        try storage.settings.set(Array(name.prefix(2)), value)
        model[[0] + name.prefix(2)] = value
      default:
        let content = numbers.bytes(numbers.below(2000))
        if content.count <= storage.files.free {
          try storage.files.write(name, content)
          model[name] = content
          #expect(try storage.files.read(name, at: 900, count: 300) == Array(content.dropFirst(900).prefix(300)))
        } else {
          #expect(throws: StorageError.noSpace) { try storage.files.write(name, content) }
        }
      }
    }
    let wear = stride(from: region.offset, to: region.end, by: 1024).map { flash.erasures(ofSectorAt: $0) }
    #expect(wear.min()! > 5 && wear.max()! - wear.min()! <= 1)
    #expect(flash.violations == 0 && flash.erasures(ofSectorAt: 0) + flash.erasures(ofSectorAt: region.end) == 0)
  }

  @Test func aFullStoreStillChangesSettingsAndDeletes() throws {
    let storage = try FlashStorage(flash, region)
    let free = storage.files.free
    let endless = try storage.files.create([1])
    #expect(throws: StorageError.noSpace) { for _ in 0..<100 { try endless.append([UInt8](repeating: 1, count: 100)) } }
    #expect(throws: StorageError.closed) { try endless.commit() }
    try storage.files.create([1]).append([UInt8](repeating: 1, count: 2000))
    #expect(storage.files.free == free && storage.files.list().isEmpty)
    try storage.files.write([1], [UInt8](repeating: 2, count: free))
    for round in 0..<40 { try storage.settings.set([1], [UInt8](repeating: UInt8(round), count: 200)) }
    #expect(throws: StorageError.noSpace) {
      try storage.settings.change([([1], nil), ([2], .init(repeating: 0, count: 9000))])
    }
    #expect(throws: StorageError.invalidName) { try storage.settings.change([([1], nil), ([], [1])]) }
    #expect(try contents(flash) == [[1]: .init(repeating: 2, count: free), [0, 1]: .init(repeating: 39, count: 200)])
    try storage.files.delete([1])
    #expect(storage.files.free > free - 300)
  }

  @Test func largeFilesAreWrittenSideBySide() throws {
    let flash = MemoryFlash(FlashLayout.standard)
    let storage = try FlashStorage(flash, FlashLayout.standard.storage)
    try storage.secrets.set(bytes("key"), [1])
    let writers = try ["a/1", "a/2"].map { try storage.files.create(bytes($0)) }
    let piece = { (number: Int) in [UInt8](repeating: UInt8(number % 251), count: 1000) }
    for number in 0..<600 { try writers[number % 2].append(piece(number)) }
    for writer in writers { try writer.commit() }
    let again = try FlashStorage(flash, FlashLayout.standard.storage)
    #expect(again.files.list().map(\.size) == [300_000, 300_000] && again.files.list(prefix: bytes("a/2")).count == 1)
    #expect(try again.files.read(bytes("a/2"), at: 298_000) == piece(597) + piece(599))
    #expect(again.secrets[bytes("key")] == [1] && again.settings.all.isEmpty)
  }

  @Test func aPowerCutLeavesTheOldOrTheNew() throws {
    var numbers = SeededNumbers.forTest("aPowerCutLeavesTheOldOrTheNew")
    try FlashStorage(flash, region).files.write(bytes("still"), numbers.bytes(1200))
    // Enough rounds to go round the ring, so that what is cut includes compaction.
    for round in 0..<6 * effort {
      let content = numbers.bytes(1100 + numbers.below(400))
      let changes: [(FlashStorage) throws -> Void] = [
        { try $0.files.write([1], content) },
        { try $0.settings.change([([1], Array(content[..<90])), ([2], round % 2 == 0 ? [UInt8(round % 256)] : nil)]) },
        { if round % 2 == 0 { try $0.files.write([2], []) } else { try $0.files.delete([2]) } },
      ]
      for change in changes {
        let (before, old) = (flash.copy(), try contents(flash))
        try change(try FlashStorage(flash, region))
        let new = try contents(flash)
        var second = SeededNumbers(seed: numbers.next())
        try before.cutEverywhere(&numbers) {
          try change(try FlashStorage($0, region))
        } then: { flash, place in
          var found = try contents(flash)
          try #require(found == old || found == new, "\(place)")
          if found == old {
            flash.cutPower(after: second.below(4), second.tears()[second.below(5)])
            try? change(try FlashStorage(flash, region))
            flash.restorePower()
            found = try contents(flash)
          }
          if found == old { try change(try FlashStorage(flash, region)) }
          #expect(try (found == old ? contents(flash) : found) == new, "\(place)")
        }
      }
    }
    #expect(flash.erasures(ofSectorAt: region.offset + 2048) > 1)
  }

  @Test func fuzzedRecordsNeverGiveWrongContent() throws {
    var numbers = SeededNumbers.forTest("fuzzedRecordsNeverGiveWrongContent")
    let storage = try FlashStorage(flash, region)
    let versions = (0..<12).map { _ in numbers.bytes(numbers.below(1200)) }
    for (index, content) in versions.enumerated() { try storage.files.write([UInt8(index % 3)], content) }
    for _ in 0..<150 * effort {
      let copy = flash.copy()
      let sector = region.offset + 1024 * numbers.below(8)
      let damaged = numbers.damage(try copy.read(1024, at: sector)).prefix(1024)
      try copy.erase(sectorAt: sector)
      try copy.write(padding: Array(damaged), at: sector)
      #expect(try contents(copy).values.allSatisfy(versions.contains))
      try FlashStorage(copy, region).settings.set([1], [2])
      #expect(try contents(copy)[[0, 1]] == [2] && copy.violations == 0)
    }
  }
}
