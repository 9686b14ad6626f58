import Arguments
import Bytes
import Client
import Crypto
import DeviceCrypto
import JSON
import Mesh
import Model
import Net
import System

enum MeshCommands {
  static let all = [Command("mesh", "Run or simulate AkiraMesh nodes", subcommands: [node, send, simulate])]

  private static let hops = Option.value("hops", nil, "N", "Maximum number of hops per frame", default: "5")
  private static let retries = Option.value("retries", nil, "N", "Number of retransmissions per frame", default: "3")

  private static let options: [Option] = [
    .value("udp", nil, "ADDRESS", "Listen on this UDP address, such as 127.0.0.1:7001"),
    .value(
      "peer", nil, "ADDRESS", "UDP address of a neighbor; except on loopback, frames from other addresses are ignored",
      isRepeatable: true),
    .value("serial", nil, "TTY", "Serial port that connects to a neighbor", isRepeatable: true, completion: .files),
    .value("baud", nil, "N", "Baud rate of the serial ports", default: "115200"),
    .value("key", nil, "FILE", "The node's Ed25519 key, created if missing [default: a new key]", completion: .files),
    .value("name", nil, "NAME", "Name that the node announces to its neighbors"),
    .value(
      "trust", nil, "KEY", "Exchange messages only with nodes that have this public key, which they print",
      isRepeatable: true),
    .flag("accept-unsigned", nil, "Also accept nodes that do not sign their keys"), hops, retries,
  ]

  private static let node = Command(
    "node", "Relay frames, and print received messages as JSON Lines",
    discussion: "example:  aether device mesh node --key relay.pem --udp 127.0.0.1:7001 --serial /dev/ttyUSB0",
    options: options + [
      .value("apps", nil, "DIR", "Accept apps, and store up to 64 in this directory", completion: .files),
      .alwaysJSON,
    ]
  ) { arguments in
    let folder = arguments.value("apps")
    if let folder { try Files.makeDirectories(folder) }
    let (host, id, key) = try await start(arguments, acceptsApps: folder != nil)
    try write("started", id, ["key": .string(Hex.encode(key))])
    for try await event in host.events {
      switch event {
      case .received(.message(let bytes), let source): try write("message", source, content(bytes))
      case .heard(let bytes, let source): try write("broadcast", source, content(bytes))
      case .received(.app(let name, let module), let source):
        try store(module, as: name, from: source, in: folder ?? ".")
      case .neighbourFound(let id, let name):
        try write("found", id, ["name": .string(String(decoding: name, as: UTF8.self))])
      case .neighbourLost(let id): try write("lost", id, [:])
      case .transmit, .delivered, .failed: break
      }
    }
    return 0
  }

  private static let send = Command(
    "send", "Join the mesh, and deliver a message or an app",
    discussion: """
      Exits when the destination node has acknowledged it. Size limits: 64 KiB for a message, 200 bytes
      for a broadcast, and 1 MiB for an app.

      example:  aether device mesh send --peer 127.0.0.1:7001 3f9c51d2a07e44b1 "open the vents"
      """,
    options: options + [
      .value("file", "f", "FILE", "Send this file instead of text", completion: .files),
      .value("app", nil, "NAME", "Send it as an app with this name"),
    ],
    operands: [Operand("node", "16 hexadecimal digits, or all"), Operand("text", "the message", .optional)]
  ) { arguments in
    let target = arguments.operand("node") ?? ""
    let destination = target.count == 16 ? NodeID(target, radix: 16) : nil
    guard destination != nil || target == "all" && !arguments.isGiven("app") else {
      throw UsageError("the node is \"\(target)\"; accepted: 16 hexadecimal digits, or for a message all")
    }
    guard arguments.isGiven("file") != (arguments.operand("text") != nil) else {
      throw UsageError("give either a text or --file", path: arguments.path)
    }
    let bytes =
      try arguments.value("file").map { try Files.read($0, limit: MeshPayload.moduleLimit + 1) }
      ?? Array((arguments.operand("text") ?? "").utf8)
    let host = try await start(arguments, acceptsApps: false).host
    do {
      try await host.send(
        arguments.value("app").map { .app(name: Array($0.utf8), module: bytes) } ?? .message(bytes), to: destination)
      guard destination != nil else { return 0 }
      for try await event in host.events {
        if case .delivered = event { return 0 }
        if case .failed(_, let error) = event { throw error }
      }
    } catch let error as MeshError { throw failure(error, target) }
    return 1
  }

  /// Spelled out, since getting the names by reflection would slow down the start of every command.
  private static let topologies: KeyValuePairs<String, MeshSimulation.Topology> = [
    "line": .line, "ring": .ring, "grid": .grid, "star": .star, "full": .full,
  ]

  private static let simulate = Command(
    "simulate", "Send messages between random nodes of a simulated mesh",
    discussion: "example:  aether device mesh simulate --topology grid --nodes 9 --loss 10 --seed 1",
    options: [
      .value(
        "topology", nil, "NAME", "Network topology", default: "grid",
        choices: topologies.map(\.key)),
      .value("nodes", nil, "N", "Number of nodes", default: "9"),
      .value("loss", nil, "PERCENT", "Frame loss rate", default: "0"),
      .value("partition", nil, "N", "Cut off the first N nodes during the second half", default: "0"),
      .value("messages", nil, "N", "Number of messages", default: "100"),
      .value("size", nil, "BYTES", "Size of each message", default: "100"),
      .value("seed", nil, "N", "Random seed; the same seed gives the same result", default: "1"), hops, retries, .json,
    ]
  ) { arguments in
    let (count, messages) = (try number("nodes", 2...32, arguments), try number("messages", 1...100_000, arguments))
    let payload = MeshPayload.message([UInt8](repeating: 0, count: try number("size", 0...65536, arguments)))
    let partition = try number("partition", 0...count, arguments)
    var world = MeshSimulation(
      topologies.first { $0.key == arguments.value("topology") }?.value ?? .grid,
      keys: try (0..<count).map { _ in try OpenSSLMeshCryptography(identity: .generate(.ed25519)) },
      settings: try settings(arguments), seed: UInt64(try number("seed", 0...Int.max, arguments)))
    world.loss = Double(try number("loss", 0...100, arguments)) / 100
    var times: [UInt64] = []
    for index in 0..<messages {
      if index == messages / 2 { world.partition = Array(0..<partition) }
      let (source, start) = (Int(world.next() % UInt64(count)), world.now)
      let destination = (source + 1 + Int(world.next() % UInt64(count - 1))) % count
      if world.deliver(payload, from: source, to: destination) == nil { times.append(world.now - start) }
    }
    times.sort()
    var text = "\(times.count) of \(messages) messages acknowledged, \(world.transmissions) frames sent"
    if let longest = times.last { text += "; median \(times[times.count / 2]) ms, longest \(longest) ms" }
    let result = JSON.null.with([
      "messages": .integer(Int64(messages)), "acknowledged": .integer(Int64(times.count)),
      "frames": .integer(Int64(world.transmissions)),
      "medianMilliseconds": times.isEmpty ? .none : .integer(Int64(clamping: times[times.count / 2])),
      "longestMilliseconds": times.last.map { .integer(Int64(clamping: $0)) },
    ])
    try Output.write(result, arguments, or: text + "\n")
    return 0
  }

  // MARK: Arguments

  private static func start(_ arguments: ParsedArguments, acceptsApps: Bool) async throws -> (
    host: MeshHost, id: NodeID, key: [UInt8]
  ) {
    let (peers, serial) = (try addresses("peer", arguments), arguments.all("serial"))
    let udp =
      try addresses("udp", arguments).last
      ?? peers.first.map { peer -> SocketAddress in
        if case .ipv4 = peer { .anyIPv4(port: 0) } else { .anyIPv6(port: 0) }
      }
    guard udp != nil || !serial.isEmpty else {
      throw UsageError("give --udp, --peer or --serial", path: arguments.path)
    }
    var settings = try settings(arguments)
    settings.acceptsApps = acceptsApps
    let baud = UInt32(try number("baud", 1200...4_000_000, arguments))
    let stored = try arguments.value("key").flatMap { try PrivateKey.load($0) }
    let identity = try stored ?? .generate(.ed25519)
    if stored == nil, let path = arguments.value("key") { try identity.store(path) }
    let keys = try OpenSSLMeshCryptography(identity: identity)
    let id = SHA256.digest(keys.signingKey).prefix(8).reduce(0) { $0 << 8 | NodeID($1) }
    let host = try MeshHost(id: id, settings: settings, cryptography: keys)
    try await host.start(udp: udp, peers: peers, serial: serial, baud: baud)
    return (host, id, keys.signingKey)
  }

  private static func settings(_ arguments: ParsedArguments) throws -> MeshSettings {
    var settings = MeshSettings()
    settings.hopLimit = UInt8(try number("hops", 1...32, arguments))
    settings.retries = try number("retries", 0...100, arguments)
    settings.name = Array((arguments.value("name") ?? "").utf8)
    guard settings.name.count <= 31 else { throw UsageError("--name is too long; accepted: up to 31 bytes") }
    settings.requiresSignatures = !arguments.flag("accept-unsigned")
    settings.trustedKeys = try arguments.all("trust").map { text in
      guard let key = try? Hex.decode(text), key.count == 32 else {
        throw UsageError("--trust is \"\(text)\"; accepted: 64 hexadecimal digits")
      }
      return key
    }
    guard settings.requiresSignatures || settings.trustedKeys.isEmpty else {
      throw UsageError("--trust needs signatures, so it excludes --accept-unsigned")
    }
    return settings
  }

  private static func number(_ name: String, _ range: ClosedRange<Int>, _ arguments: ParsedArguments) throws -> Int {
    let text = arguments.value(name) ?? ""
    guard let number = Int(text), range.contains(number) else {
      throw UsageError("--\(name) is \"\(text)\"; accepted: \(range.lowerBound) to \(range.upperBound)")
    }
    return number
  }

  private static func addresses(_ name: String, _ arguments: ParsedArguments) throws -> [SocketAddress] {
    try arguments.all(name).map { text in
      guard let address = try? SocketAddress(parsing: text), !address.isUnix else {
        throw UsageError("--\(name) is \"\(text)\"; accepted: an IP address with its port")
      }
      return address
    }
  }

  // MARK: Output

  private static func failure(_ error: MeshError, _ node: String) -> APIError {
    switch error {
    case .invalidSize:
      APIError(
        .invalid,
        "accepted: a message of up to 64 KiB, to all 200 bytes; an app of 1 byte to 1 MiB, its name of 1 to 31 bytes")
    case .invalidDestination: APIError(.invalid, "\(node) is not another node")
    case .untrusted: APIError(.forbidden, "\(node) answers, but without a key that is signed and trusted")
    case .noRoute: APIError(.unavailable, "no route to \(node), or it does not trust this node")
    case .busy, .notAcknowledged:
      APIError(.unavailable, "\(node) does not acknowledge: it is unreachable, or accepts no apps")
    }
  }

  private static func content(_ bytes: [UInt8]) -> [String: JSON] {
    String(validating: bytes, as: UTF8.self).map { ["text": .string($0)] } ?? ["base64": .string(Base64.encode(bytes))]
  }

  /// The sender is not authenticated, so it chooses neither the folder nor how much is stored.
  private static func store(_ module: [UInt8], as name: [UInt8], from source: NodeID, in folder: String) throws {
    let file =
      String(
        name.map { Character(Unicode.Scalar($0)) }.map {
          $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") ? $0 : "_"
        }) + ".wasm"
    let present = try Files.names(in: folder)
    guard present.count < 64 || present.contains(file) else {
      return try write("dropped", source, ["reason": .string("\(folder) holds 64 files")])
    }
    try Files.replace(folder + "/" + file, with: module, durable: false)
    try write(
      "app", source, ["file": .string(folder + "/" + file), "sha256": .string(Hex.encode(SHA256.digest(module)))])
  }

  private static func write(_ event: String, _ node: NodeID, _ members: [String: JSON]) throws {
    let digits = String(node, radix: 16)
    var line = JSONObject([
      ("event", .string(event)), ("node", .string(String(repeating: "0", count: 16 - digits.count) + digits)),
    ])
    for (name, value) in members.sorted(by: { $0.key < $1.key }) { line[name] = value }
    try Output.write(JSON.object(line).text() + "\n")
  }
}
