// Fuzz targets for libFuzzer; scripts/testing/fuzz builds and runs them. Without $TARGET it prints their names.
import BluetoothBench
import Bytes
import CoAP
import Consensus
import Containerfile
import DataItems
import DeviceCrypto
import Glibc
import HTTP
import Identity
import JSON
import Mesh
import NodeProtocol
import Protobuf
import YAML

@testable import DeviceProtocol
@testable import DeviceRuntime
@testable import Egress
@testable import Node

struct Target: Sendable {
  /// Where the search starts.
  var sample: [UInt8]
  var run: @Sendable ([UInt8]) -> Void
}

extension Target {
  init(text sample: String, run: @escaping @Sendable (String) -> Void) {
    self.init(sample: Array(sample.utf8)) { run(String(decoding: $0, as: UTF8.self)) }
  }

  /// Inputs that are not JSON are skipped.
  init(json sample: String, run: @escaping @Sendable (JSON) -> Void) {
    self.init(sample: Array(sample.utf8)) { bytes in
      if let json = try? JSON.parse(bytes) { run(json) }
    }
  }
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

@Sendable func readNames(_ bytes: [UInt8]) {
  if bytes.count >= 12 { _ = NameMessage.reply(to: bytes, NameQuestion(bytes), .noSuchName, reason: "no") }
  if let question = NameQuestion(bytes, isAnswer: true) { _ = NameMessage.addresses(bytes, question) }
}

/// Also as the body of a frame, since the search would not get past the checksum.
@Sendable func readDeviceFrame(_ bytes: [UInt8]) {
  _ = SessionFrame(bytes)?.refusal()
  _ = BridgeLine.decode(bytes)
  _ = AutomatonSetup(encoded: bytes)
  _ = PinWatch(encoded: bytes)
  if let described = DescribedReading(encoded: bytes) {
    for check in described.chip.checks { _ = check.accepts(bytes) }
    _ = described.reading.value(in: bytes)
  }
  _ = try? Version1.decode(bytes)
  for form in MessageForm.allCases { _ = try? form.encode(form.decode(bytes)) }
  guard let kind = bytes.first.flatMap(SessionFrame.Kind.init) else { return }
  let frame = SessionFrame(kind, connection: 1, body: Array(bytes.dropFirst()))
  _ = frame.refusal()
  _ = Claim(frame)
}

/// An address that is accepted belongs to a host, and its gateway is in the same network.
@Sendable func readFixedAddress(_ bytes: [UInt8]) {
  guard let fixed = FixedAddress(bytes) else { return }
  precondition(fixed.address & ~fixed.mask != 0)
  precondition(fixed.gateway == 0 || fixed.gateway & fixed.mask == fixed.address & fixed.mask)
}

/// A checkpoint that can be read is written as the same bytes.
@Sendable func readCheckpoint(_ bytes: [UInt8]) {
  var reader = ByteReader(bytes)
  guard let checkpoint = try? Checkpoint(from: &reader) else { return }
  var writer = ByteWriter()
  checkpoint.write(to: &writer)
  precondition(writer.bytes == bytes)
}

/// Gives frames from the air to a node of the mesh. Each frame follows its length in one byte.
@Sendable func receiveMeshFrames(_ bytes: [UInt8]) {
  guard let keys = try? OpenSSLMeshCryptography(identity: .generate(.ed25519)) else { return }
  var node = MeshNode(id: 2, settings: MeshSettings(), cryptography: keys, seed: 1, now: 0)
  var reader = ByteReader(bytes)
  while let size = try? reader.u8(), let frame = try? reader.take(Int(size)) {
    for case .transmit(let answer) in node.receive(frame, now: UInt64(reader.offset)) {
      precondition(MeshFrame(answer) != nil)
    }
  }
}

/// Splitting a URL loses nothing, and a relative reference never leads to another server.
@Sendable func readURL(_ bytes: [UInt8]) {
  let text = String(decoding: bytes, as: UTF8.self)
  precondition(PercentCoding.decode(PercentCoding.encode(text)) == text)
  precondition(PercentCoding.decodeLeniently(text) == PercentCoding.decode(text) || PercentCoding.decode(text) == nil)
  if let url = AbsoluteURL(text) {
    precondition(url.description.utf8.elementsEqual(text.utf8))
    precondition(!url.normalized.authority.utf8.contains(where: "/?#@".utf8.contains))
    precondition(HostAndPort(url.authority).port(default: 80) != 0)
    _ = url.isLoopbackHTTP
  } else if !bytes.starts(with: "//".utf8) {
    precondition(AbsoluteURL(scheme: "https", authority: "a").resolving(text)?.origin == "https://a")
  }
}

/// The counts do not depend on where a response is split, and a request that is written again has the same members.
@Sendable func readModelTraffic(_ bytes: [UInt8]) {
  var whole = UsageScanner()
  whole.scan(bytes)
  var inPieces = UsageScanner()
  var filter = UsageEventFilter()
  for piece in [bytes.prefix(bytes.count / 2), bytes.dropFirst(bytes.count / 2)] {
    inPieces.scan(Array(piece))
    _ = filter.pass(Array(piece), isLast: false)
  }
  precondition(whole.reported == inPieces.reported)
  guard let written = RequestMembers(bytes)?.bytes else { return }
  precondition(RequestMembers(written)?.bytes == written)
  if let json = try? JSON.parse(bytes) { precondition((try? JSON.parse(written)) == json) }
}

enum Targets {
  private static let cluster = Cluster(id: ID(1, 2), sha256: { _, _ in .zero }, verifies: { _, _ in true })

  static let all = [basic, composeTargets, agentTargets, peerTargets].reduce(into: [String: Target]()) { all, group in
    all.merge(group) { _, _ in preconditionFailure("two targets have the same name") }
  }

  private static let basic: [String: Target] = [
    "json": Target(sample: Array(#"{"a": [1, -2.5e3, "\u00e9\ud83d\ude00\n", true, null], "b": {}}"#.utf8)) { bytes in
      guard let written = try? JSON.parse(bytes).bytes() else { return }
      precondition((try? JSON.parse(written).bytes()) == written)
    },
    "model-traffic": Target(sample: Array(#"{"choices":[],"usage":{"prompt_tokens":3}}"#.utf8), run: readModelTraffic),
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
    // The samples have a request for an attribute, a request to pair, and an advertisement.
    "bluetooth-attributes": Target(
      sample: [0, 7, 0x08, 1, 0, 0xFF, 0xFF, 0x03, 0x28], run: { BluetoothBench.withstand($0) }),
    "bluetooth-pairing": Target(sample: [2, 7, 0x01, 4, 0, 0x0D, 16, 2, 2], run: { BluetoothBench.withstand($0) }),
    "bluetooth-events": Target(
      sample: [4, 14, 0x3E, 2, 1, 0, 1, 1, 2, 3, 4, 5, 6, 1, 9, 0xCE], run: { BluetoothBench.withstand($0) }),
    "dns": Target(
      sample: [
        0, 1, 1, 0, 0, 1, 0, 1, 0, 0, 0, 0, 1, 0x61, 0, 0, 1, 0, 1, 0xC0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 1, 2, 3, 4,
      ], run: readNames),
    "device": Target(sample: [0xAE, 1, 1, 1, 0, 12] + repeatElement(0, count: 12), run: readDeviceFrame),
    "sntp": Target(sample: [0x24, 2] + repeatElement(1, count: 46)) { bytes in
      _ = SNTPMessage.reply(bytes, to: [UInt8](repeating: 1, count: 8))
    },
    "fixed-address": Target(sample: Array("10.0.0.7/24,10.0.0.1,10.0.0.2".utf8), run: readFixedAddress),
    "mesh": Target(sample: [44, 1, 1, 5] + repeatElement(0, count: 41), run: receiveMeshFrames),
    "checkpoint": Target(sample: [UInt8](repeating: 0, count: 42), run: readCheckpoint),
    "esp-at": Target(sample: moduleOutputSample, run: readModuleOutput),
    "link-broker": Target(sample: [0x20, 2, 0, 0, 0x90, 3, 0, 1, 0, 0x30, 4, 0, 1, 97, 7], run: readBrokerPackets),
    "swarm": Target(sample: [1] + repeatElement(0, count: 400)) { bytes in
      guard let message = Consensus.Message(bytes: bytes, in: cluster) else { return }
      precondition(message.bytes == bytes)
    },
    "protobuf": Target(sample: [0x1A, 8, 0x0A, 6, 0x0A, 0, 0x12, 2, 0x61, 0x62]) { bytes in
      guard let written = try? Link.Up(serialized: bytes).serialized() else { return }
      precondition((try? Link.Up(serialized: written))?.serialized().count == written.count)
    },
    "token": Target(
      sample: Array((#"{"alg":"EdDSA","kid":"k","typ":"JWT"}"# + "\n" + #"{"sub":"a","exp":1}"# + "\nx").utf8)
    ) { bytes in
      // Encoded here too, since the search would not get through Base64.
      let encoded = bytes.split(separator: 10).map { Base64.encode($0, .url) }.joined(separator: ".")
      for token in [encoded, String(decoding: bytes, as: UTF8.self)] { _ = try? CompactJWS(token).claims() }
    },
    "workload-id": Target(sample: Array("spiffe://aether.local/workload/ada_40example.com/pod/shop/web".utf8)) {
      bytes in
      guard let id = try? SPIFFEID(String(decoding: bytes, as: UTF8.self)), let name = WorkloadName(id) else { return }
      precondition((try? name.spiffeID(in: id.trustDomain)) == id)
    },
    "url": Target(sample: Array("https://u:p@[::1]:8443/a%2Fb?c=d#e".utf8), run: readURL),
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
