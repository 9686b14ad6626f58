import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import PythonPeer
import Testing

@testable import DeviceApps
@testable import MicroWasm

private struct LargeApp {
  let module: [UInt8]
  /// The line that it logs, as Wasmtime has computed it.
  let line: String

  init(kibibytes: Int, seed: Int = 1) throws {
    let program = """
      import sys
      sys.dont_write_bytecode = True
      sys.path.append(sys.argv[1])
      from large_app import large_app
      module, checksum = large_app(int(sys.argv[2]), int(sys.argv[3]))
      print(module.hex(), checksum)
      """
    let arguments = ["\(packageFolder)/Tests/Systems/Devices/Scenarios", "\(kibibytes << 10)", "\(seed)"]
    let words = try PythonPeer.run(program, arguments).split(whereSeparator: \.isWhitespace)
    module = try Hex.decode(String(words[0]))
    line = "checksum \(words[1])"
  }
}

/// Flash for modules like that of the NUCLEO.
private func moduleFlash() -> MemoryFlash { MemoryFlash(size: 512 << 10, sectorSize: 128 << 10, writeUnit: 32) }

private func limits(totalBytes: Int) -> AppLimits {
  var limits = AppLimits()
  limits.totalBytes = totalBytes
  return limits
}

struct LargeAppTests {
  @Test func fourAppsRunInRAMThatCannotHoldTheirCode() throws {
    let apps = try [200, 50, 50, 50].enumerated().map { try LargeApp(kibibytes: $1, seed: $0) }
    let modules = moduleFlash()
    let limits = limits(totalBytes: 400_000)
    let first = try Bench(limits: limits, modules: modules)
    for (index, app) in apps.enumerated() { #expect(first.install("app\(index)", app.module).reason == "") }
    let restarted = try Bench(first.flash.copy(), limits: limits, modules: modules.copy())
    for bench in [first, restarted] {
      bench.run(for: 8000) {
        #expect(bench.part.bytesUsed <= limits.totalBytes)
        return false
      }
      // The second round runs on code that was discarded after the first.
      for (index, app) in apps.enumerated() {
        #expect(bench.board.console.components(separatedBy: "app\(index): \(app.line)").count == 3)
      }
    }
    #expect(modules.violations == 0)
  }

  @Test func codeGivesWayToAnotherApp() throws {
    let app = try LargeApp(kibibytes: 30)
    let bench = try Bench(limits: limits(totalBytes: 190_000))
    bench.install("large", app.module)
    bench.run(for: 1000)
    let store = try #require(bench.part.apps[0].guest?.store)
    #expect(store.codeBytes > 40_000)
    #expect(bench.install("counter", try example("counter")).reason == "")
    #expect(store.codeBytes < 1000)
    bench.run(for: 6000)
    #expect(bench.board.console.components(separatedBy: app.line).count == 3)
    #expect(bench.command("counter", "add 2").hasPrefix("count "))
  }

  @Test func aLargeFunctionRunsWithoutRAMForASecondCopyOfItsCode() throws {
    let program = """
      import wasmtime
      step = "(local.set 0 (i32.add (local.get 0) (i32.const 3)))"
      text = f'(module (func (export "sum") (result i32) (local i32) {step * 3000} (local.get 0)))'
      print(wasmtime.wat2wasm(text).hex())
      """
    let module: [UInt8] = try Hex.decode(String(try PythonPeer.run(program, []).prefix { !$0.isWhitespace }))
    var limits = Limits()
    limits.stackBytes = 1024
    // The block for the translation takes two and a half times the size of the function.
    limits.heapBytes = 3 * module.count + 2048
    let store = try Store(limits: limits)
    let instance = try module.withUnsafeBytes { bytes in try store.instantiate(bytes) { _ in nil } }
    guard case .function(let sum) = instance.export("sum") else { throw LoadError.index }
    store.call(sum)
    #expect(store.run(fuel: .max) == .finished)
    #expect(UInt32(truncatingIfNeeded: store.result(0)) == 9000)
    #expect(store.codeBytes > 2 * module.count)
  }

  @Test func anAppThatDoesNotFitIsRefusedBeforeTheTransfer() throws {
    let bench = try Bench(limits: limits(totalBytes: 150_000))
    let free = bench.device.files.free
    #expect(
      bench.begin("app", [], ["size": .integer(250_000)]).reason
        == "there is no space left in flash: the module has 250000 bytes, and \(free) are free")
    #expect(
      bench.begin("app", [], ["size": .integer(300_000)]).reason
        == "size: the module has 300000 bytes, and may have 262144 here")
    let needs: DataItem = ["memory": .integer(128 << 10), "functions": .integer(0), "largestFunction": .integer(1000)]
    #expect(
      bench.begin("app", [], ["needs": needs]).reason
        == "the device has too little free RAM for the app: it needs at least 153504 bytes, and 150000 are free")
    #expect(
      bench.begin("app", [], ["needs": needs, "memory": .integer(1 << 16)]).reason
        == "memory: the module begins with 131072 bytes, more than the quota of 65536 bytes")
    let absurd: DataItem = ["memory": .integer(.max), "functions": .integer(.max), "largestFunction": .integer(.min)]
    #expect(bench.begin("app", [], ["needs": absurd]).reason.hasPrefix("the device has too little free RAM"))
    #expect(bench.flash.operations == (try Bench()).flash.operations)
  }

  @Test func anInvalidFunctionIsRefusedEvenIfNothingCallsIt() throws {
    let module = try assemble(#"(func (export "main")) (func (result i32) (i64.const 1))"#)[0]
    #expect(try Bench().install("app", module).reason.hasPrefix("module: type mismatch at byte"))
  }

  @Test func anAppFailsIfItsModuleDisappears() throws {
    let bench = try Bench()
    bench.install("app", try example("counter"))
    try bench.device.files.delete(bench.part.apps[0].modulePath)
    bench.run(for: 10)
    #expect(bench.status("app")["message"] == "trapped: a function of the module is unreadable or invalid")
  }

  @Test func aDirectUploadGoesStraightToFlash() throws {
    let app = try LargeApp(kibibytes: 100)
    let manifest = Array(#"{"name": "large", "autostart": true}"#.utf8)
    let module = app.module + [0, UInt8(16 + manifest.count), 15] + Array(".akira.manifest".utf8) + manifest
    let bench = try Bench(limits: limits(totalBytes: 110_000), modules: moduleFlash())
    let upload = try bench.part.beginUpload(name: nil, size: module.count)
    for offset in stride(from: 0, to: module.count, by: 1460) {
      try upload.append(Array(module[offset...].prefix(1460)))
    }
    #expect(upload.install().value?["name"] == "large")
    bench.run(for: 1000)
    #expect(bench.board.console.contains(app.line))
  }

  @Test func aPowerCutInTheFlashForModulesLeavesTheOldAppOrTheNew() throws {
    let old = try example("counter")
    let new = try example("chat-bob")
    let modules = moduleFlash()
    let first = try Bench(modules: modules)
    first.install("app", old, ["tag": .integer(1)])
    // Obsolete modules fill the sectors, so that the installation has to move the old version.
    let padding = [0, 0xE8, 0x07, 0] + [UInt8](repeating: 0, count: 999)
    while modules.erasures(ofSectorAt: 3 * (128 << 10)) == 0 {
      first.install("filler", Array(old.prefix(8)) + Array(repeating: padding, count: 20).joined())
      first.perform(.controlApp, ["name": "filler", "action": "remove"])
    }
    let large = new + Array(repeating: padding, count: 135).joined()
    var tags = Set<Int64?>()
    for cut in 0..<200 where !tags.contains(2) {
      let cutModules = modules.copy()
      let bench = try Bench(first.flash.copy(), modules: cutModules)
      cutModules.cutPower(after: cut, cut % 2 == 0 ? .complete : .firstHalf)
      bench.install("app", large, ["tag": .integer(2)])
      let after = try Bench(bench.flash.copy(), modules: cutModules.copy())
      after.run(for: 10)
      #expect(after.status("app")["phase"] == "Running")
      #expect(after.part.modules.list().count == 1)
      #expect(cutModules.violations == 0)
      tags.insert(after.status("app")["tag"].integer)
      if tags.contains(2) { #expect(cutModules.erasures(ofSectorAt: 0) == 1) }
    }
    #expect(tags == [1, 2])
  }
}
