import BenchReport
import Crypto
import Ed25519
import Glibc
import Net
import System
import TestAuthority

/// What the machine needs for the steps that the protocol cannot do without, in seconds.
struct Limits {
  static let cores = sysconf(Int32(_SC_NPROCESSORS_ONLN))
  /// Requests in a full proposal.
  private static let batchMax = 64.0

  /// Processor time, of one signature or one byte.
  var sign: Double, verify: Double, hash: Double
  /// Overwriting 512 bytes and `fdatasync`, with nobody else on the disk.
  var sync: (wall: Double, processor: Double)
  /// Processor time of 64 bytes there and back over TLS. Both ends share a thread, so that nobody has to be woken.
  var echo: Double

  init(in folder: String, _ contexts: Echo.Contexts) async throws {
    let (key, block) = (try PrivateKey.generate(.ed25519), [UInt8](repeating: 1, count: 128))
    let (signer, point) = (try Ed25519.Signer(key), Array(try key.publicKey.der().suffix(32)))
    let (signature, pages) = (signer.sign(block), [UInt8](repeating: 1, count: 1 << 16))
    sign = Self.time(500) { _ in _ = signer.sign(block) }.processor
    verify = Self.time(300) { _ in _ = Ed25519.verifies(signature, of: block, by: point) }.processor
    hash = Self.time(200) { _ in _ = Digest.sha256(pages) }.processor / Double(pages.count)

    let file = try FileDescriptor.open(folder + "/sync", O_WRONLY | O_CREAT)
    try file.writeAll(pages)
    fsync(file.raw)
    sync = try Self.time(pages.count / 512) { [raw = file.raw] in
      guard pwrite(raw, pages, 512, 512 * $0) == 512, fdatasync(raw) == 0 else {
        throw SystemError("sync", folder, errno: errno)
      }
    }
    _ = consume file
    echo = try await Echo.time(contexts)
  }

  private static func time(_ count: Int, _ body: (Int) throws -> Void) rethrows -> (wall: Double, processor: Double) {
    let stopwatch = Stopwatch()
    for index in 0..<count { try body(index) }
    return (stopwatch.seconds / Double(count), stopwatch.processorSeconds / Double(count))
  }

  /// The processor time of all members and the client for one request, if proposals are as full as they can be.
  ///
  /// A request is signed once, verified by each of the n members, and hashed by them and the client; it and its n
  /// replies are a message each. A proposal takes 2n signatures and 2n(n − 1) messages. Each of these 2n votes waits
  /// for the sync of its record and that of the log's header, which the next record can share: so a member syncs three
  /// times for a proposal, or twice if the next one follows at once. With a quorum of q,
  /// every member verifies q − 1 votes in each of the two rounds, counting the proposal as the primary's first vote.
  /// Copying, encrypting by the byte, checksums of the log, checkpoints and the application count as free.
  func processorSeconds(_ load: Load) -> Double {
    let (n, q, message) = (Double(load.members), Double(2 * load.members / 3 + 1), echo / 2)
    let request = sign + n * verify + (n + 1) * (message + hash * Double(load.bytes * load.operations))
    let syncs = Double(load.clients) > Self.batchMax ? 2.0 : 3.0
    let proposal = n * syncs * sync.processor + 2 * n * (sign + (n - 1) * message + (q - 1) * verify)
    return request + proposal / min(Double(load.clients), Self.batchMax)
  }

  /// The steps of one request that follow each other if each member has a core: the client, the primary and each
  /// round sign; the three members' signatures wait for two syncs each; it travels five times; and the request (twice), the
  /// proposal, q − 2 prepares and q − 1 commits are verified.
  private func pathSeconds(_ load: Load) -> Double {
    4 * sign + 6 * sync.wall + 5 * echo / 2 + 2 * Double(2 * load.members / 3 + 1) * verify
  }

  /// The bound: either the cores are busy, or every client is waiting.
  func operationsPerSecond(_ load: Load) -> Double {
    Double(load.operations) * min(Double(Self.cores) / processorSeconds(load), Double(load.clients) / pathSeconds(load))
  }
}

/// Sends back what arrives.
final class Echo: ConnectionHandler {
  struct Contexts {
    let server: TLSContext
    let client: TLSContext

    init() throws {
      let authority = try TestAuthority()
      var tls = TLSConfiguration()
      (tls.identity, tls.trustRoots) = (try authority.issue("echo"), authority.roots)
      (server, client) = (try TLSContext(server: tls), try TLSContext(client: tls))
    }
  }

  private static let count = 3000
  private let result: AsyncStream<Double>.Continuation?
  private let stopwatch = Stopwatch()
  private var left = count

  /// - Parameter result: makes it the end that begins and measures.
  private init(result: AsyncStream<Double>.Continuation?) { self.result = result }

  static func time(_ contexts: Contexts) async throws -> Double {
    let (group, (results, result)) = (try EventLoopGroup(count: 1), AsyncStream<Double>.makeStream())
    defer { group.shutdown() }
    var (server, client) = (ListenerOptions(), ConnectOptions())
    (server.tls, client.tls) = (contexts.server, contexts.client)
    let listener = try Listener.bind(SocketAddress(parsing: "127.0.0.1:0"), group: group, options: server) { _ in
      Echo(result: nil)
    }
    _ = try await Connection.connect(to: .address(listener.address), on: group.loops[0], options: client) { _ in
      Echo(result: result)
    }
    for await seconds in results { return seconds }
    throw Command.Failure(description: "the echo has ended early")
  }

  func connected(_ connection: Connection) {
    if result != nil { connection.write([UInt8](repeating: 1, count: 64)) }
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    left -= 1
    if left == 0, let result {
      result.yield(stopwatch.processorSeconds / Double(Self.count))
    } else {
      connection.write(bytes)
    }
  }

  func closed(_ reason: CloseReason, on connection: Connection) { result?.finish() }
}
