// Fuzz targets for libFuzzer; scripts/fuzz builds and runs them. Without $TARGET it prints their names.
import CoAP
import Containerfile
import DataItems
import Glibc
import JSON
import YAML

struct Target: Sendable {
  /// Where the search starts.
  var sample: [UInt8]
  var run: @Sendable ([UInt8]) -> Void
}

/// Whatever is read can be written, and is then read as the same.
func roundTrip(
  _ sample: [UInt8], read: @escaping @Sendable ([UInt8]) throws -> DataItem,
  write: @escaping @Sendable (DataItem) -> [UInt8]
) -> Target {
  Target(sample: sample) { bytes in
    guard let written = try? write(read(bytes)) else { return }
    precondition((try? write(read(written))) == written)
  }
}

enum Targets {
  static let all: [String: Target] = [
    "json": Target(sample: Array(#"{"a": [1, -2.5e3, "\u00e9\ud83d\ude00\n", true, null], "b": {}}"#.utf8)) { bytes in
      guard let written = try? JSON.parse(bytes).bytes() else { return }
      precondition((try? JSON.parse(written).bytes()) == written)
    },
    "yaml": Target(sample: Array("a: &x {b: [1, 0x1f, ~]}\nc:\n  <<: *x\n  d: |\n    e\n---\n- !!str 1.5\n".utf8)) {
      _ = try? YAML.parse($0)
    },
    "containerfile": Target(sample: Array("ARG V=1\nFROM a:${V:-2} AS b\nRUN <<E\nx\nE\nCMD [\"a\"]\n".utf8)) {
      _ = try? Containerfile(Containerfile.text(of: $0))
    },
    "coap": Target(sample: [0x41, 0x02, 0, 1, 7, 0xB1, 0x61, 0xFF, 0x31]) { bytes in
      guard let written = CoAPMessage(bytes)?.bytes else { return }
      precondition(CoAPMessage(written)?.bytes == written)
    },
    "cbor": roundTrip([0xA1, 0x61, 0x61, 0x82, 1, 0xF5], read: { try CBOR.decode($0) }, write: { CBOR.encode($0) }),
    "msgpack": roundTrip(
      [0x81, 0xA1, 0x61, 0x92, 1, 0xC3], read: { try MessagePack.decode($0) }, write: { MessagePack.encode($0) }),
  ]
  static let chosen = getenv("TARGET").flatMap { all[String(cString: $0)] }
}

typealias Arguments = UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>

@_silgen_name("LLVMFuzzerRunDriver")
func runFuzzer(
  _ count: UnsafeMutablePointer<Int32>, _ arguments: UnsafeMutablePointer<Arguments>,
  _ test: @convention(c) (UnsafePointer<UInt8>?, Int) -> Int32
) -> Int32

@_cdecl("LLVMFuzzerTestOneInput")
func testOneInput(_ start: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
  Targets.chosen?.run(Array(UnsafeBufferPointer(start: start, count: count)))
  return 0
}

guard Targets.chosen != nil else {
  print(Targets.all.keys.sorted().joined(separator: "\n"))
  exit(getenv("TARGET") == nil ? 0 : 2)
}
if let folder = CommandLine.arguments.last, let file = fopen(folder + "/sample", "w"), let target = Targets.chosen {
  fwrite(target.sample, 1, target.sample.count, file)
  fclose(file)
}
var count = CommandLine.argc
var arguments = CommandLine.unsafeArgv
exit(runFuzzer(&count, &arguments, testOneInput))
