import Bytes
import PythonPeer
import Testing

@testable import Consensus

/// Compares with a second implementation of digests, signing blocks and receipts.
@Suite struct ReferenceTests {
  private func python(_ program: String, _ input: [[UInt8]] = []) throws -> [String] {
    let lines = input.map { Hex.encode($0) + "\n" }.joined()
    return try PythonPeer.run(Self.definitions + "\n" + program, input: lines).split(separator: "\n").map(String.init)
  }

  @Test func digests() throws {
    let requests = (0..<7).map {
      Request(
        client: ID(padding: [9]), session: 3, number: UInt64($0), kind: .receipted,
        payload: Array(repeating: 5, count: $0), in: cluster)
    }
    let first = cluster.logHash(startingWith: Swarm.genesis)
    let null = Batch(epoch: 2, seq: 77, in: cluster).digest
    let batches = (0...7).map {
      Batch(epoch: 2, seq: 77, timestamp: 1234, requests: Array(requests[..<$0]), in: cluster)
    }
    let ours = [Swarm.genesis.digest(in: cluster), first, null, cluster.logHash(after: first, seq: 77, digest: null)]
    let theirs = try python(
      """
      members = b''.join(bytes([i + 1]) + bytes(15) + public(i) + pack('<Q', 3) + bytes(16) for i in range(4))
      config = H(b'\\6', CLUSTER, pack('<QH', 0, 4), members)
      first, null = H(b'\\5', CLUSTER, config), H(b'\\3', CLUSTER, pack('<QQ', 2, 77))
      requests = [b'\\x09' + bytes(15) + pack('<QQHI', 3, n, 2, n) + b'\\5' * n for n in range(7)]
      batches = [batch_digest(2, 77, 1234, requests[:n]) for n in range(8)]
      for digest in [config, first, null, H(b'\\4', first, pack('<Q', 77), null)] + batches: print(digest.hex())
      """)
    #expect((ours + batches.map(\.digest)).map(\.hex) == theirs)
  }

  /// Python builds the signing block of each message from its content, and verifies the signature over that.
  @Test func signingBlocks() throws {
    let kinds = try python(
      """
      def request(r):
        start = r.at
        client, (session, number, kind), payload = r.take(16), r.ints('QQH'), r.blob()
        content, (epoch,), key, signature = r.data[start:r.at], r.ints('Q'), r.take(32), r.take(64)
        assert client == H(key)[:16]
        verify(key, signature, block(10, epoch, 0xFFFF, 0, 0, number, H(b'\\0', content), H(b'\\7', client, pack('<Q', session))))
        inner = Reader(payload)
        if kind == 4:
          s = inner.signed()
          check(s, 11, 0, 0, 1, H(inner.take(16)), H(key))
        if kind == 5:
          s, new = inner.signed(), inner.take(32)
          verify(new, s.signature, block(13, epoch, 0xFFFF, 0, s.seq, epoch, s.digest, H(new)))
        return content
      def check(s, kind, *fields): verify(public(s.sender), s.signature, block(kind, s.epoch, s.sender, *fields))
      frames = [bytes.fromhex(line) for line in sys.stdin]
      changes, second, votes = set(), {}, []
      for frame in frames:
        r = Reader(frame)
        length, version, kind, flags = r.ints('IBBH')
        assert (length, version, flags) == (len(frame) - 4, 1, 0)
        if kind == 10: request(r)
        if kind == 21:
          for c in r.list(r.checkpoint): second[c.statement.seq] = H(c.log_hash, c.next.digest if c.next else ZERO)
        if kind == 8 or kind > 9: continue
        s = r.signed()
        body = frame[r.at:]
        if kind == 1 and r.ints('I')[0]:
          epoch, seq, time, _ = r.ints('QQQI')
          check(s, 1, s.view, seq, time, batch_digest(epoch, seq, time, r.list(lambda: request(r))))
        if kind in (2, 3): check(s, kind, s.view, s.seq, 0, s.digest)
        if kind == 4: votes.append(s)
        if kind == 5: check(s, 5, s.view, 0, 0)
        if kind == 6:
          stable = r.list(r.checkpoint)
          seq, digest2 = (stable[0].statement.seq, H(b'\\x08', body[4:r.at - 200])) if stable else (0, ZERO)
          check(s, 6, s.view, seq, r.ints('I')[0], H(body), digest2)
          changes.add(H(frame[8:136]))
        if kind == 7:
          basis = r.list(lambda: r.take(32))
          assert set(basis) <= changes
          check(s, 7, s.view, s.seq, len(r.list(r.signed)), H(body), H(*basis))
        if kind == 9 and s.sender != 0xFFFF: check(s, 9, s.view, s.seq, s.aux, s.digest, H(body))
      for s in votes:
        if s.seq in second: check(s, 4, 0, s.seq, s.aux, s.digest, second[s.seq])
      print(*sorted(verified))
      """, Message.samples.map(\.bytes))
    #expect(kinds == ["1 2 3 4 5 6 7 9 10 11 13"])
  }

  @Test func receipt() throws {
    let finding = try Receipt.sample.verify(in: cluster)
    let theirs = try python(
      """
      def quorum(config, votes):
        assert [member for member, _, _ in votes] == sorted({member for member, _, _ in votes})
        for member, signature, message in votes: verify(config.keys[member], signature, message)
        assert 3 * sum(config.weights[member] for member, _, _ in votes) > 2 * sum(config.weights)
      r = Reader(bytes.fromhex(input()))
      assert r.take(16) == CLUSTER
      config = r.configuration()
      print(H(b'\\5', CLUSTER, config.digest).hex())
      for c in r.list(r.checkpoint):
        fields = 0, c.statement.seq, config.epoch + 1, c.statement.digest, H(c.log_hash, c.next.digest)
        quorum(config, [(member, signature, block(4, config.epoch, member, *fields)) for member, signature in c.votes])
        config = c.next
      replies, result = r.list(r.signed), r.blob()
      fields = replies[0].seq, 2, H(result), H(H(public(4))[:16])
      quorum(config, [(s.sender, s.signature, block(8, config.epoch, s.sender, s.view, *fields)) for s in replies])
      print(config.epoch, replies[0].seq, result.hex(), len(r.data) - r.at)
      """, [Receipt.sample.bytes])
    #expect(theirs == [finding.fingerprint.hex, "1 \(finding.seq) 02 0"])
  }

  private static let definitions = """
    import functools, hashlib, sys
    from struct import calcsize, pack, unpack
    from types import SimpleNamespace as Value
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
    CLUSTER, ZERO, verified = bytes(range(1, 17)), bytes(32), set()
    def H(*parts): return hashlib.sha256(b''.join(parts)).digest()
    @functools.cache
    def public(number): return Ed25519PrivateKey.from_private_bytes(bytes([number]) * 32).public_key().public_bytes_raw()
    def verify(key, signature, message):
      assert len(message) == 128
      Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
      verified.add(message[32])
    def block(kind, epoch, sender, view, seq, aux, digest=ZERO, digest2=ZERO):
      return pack('<8s16sQB5xHQQQ32s32s', b'SWPBFT01', CLUSTER, epoch, kind, sender, view, seq, aux, digest, digest2)
    def tree(items):
      if len(items) < 2: return H(b'\\0', items[0]) if items else H()
      half = 1
      while 2 * half < len(items): half *= 2
      return H(b'\\1', tree(items[:half]), tree(items[half:]))
    def batch_digest(epoch, seq, time, requests):
      return H(b'\\2', CLUSTER, pack('<QQQII', epoch, seq, time, 0, len(requests)), tree(requests))
    class Reader:
      def __init__(self, data): self.data, self.at = data, 0
      def take(self, count):
        self.at += count
        return self.data[self.at - count:self.at]
      def ints(self, form): return unpack('<' + form, self.take(calcsize('<' + form)))
      def blob(self): return self.take(self.ints('I')[0])
      def list(self, read): return [read() for _ in range(self.ints('I')[0])]
      def statement(self):
        return Value(**dict(zip(['epoch', 'sender', 'view', 'seq', 'aux', 'digest'], self.ints('24xQ6xHQQQ32s32x'))))
      def signed(self): return Value(**vars(self.statement()), signature=self.take(64))
      def configuration(self):
        start, (epoch, count) = self.at, self.ints('QH')
        keys, weights = zip(*[self.ints('16x32sQ16x') for _ in range(count)])
        return Value(epoch=epoch, keys=keys, weights=weights, digest=H(b'\\6', CLUSTER, self.data[start:self.at]))
      def checkpoint(self):
        return Value(statement=self.statement(), votes=self.list(lambda: self.ints('H64s')), log_hash=self.take(32),
                     next=(self.list(self.configuration) + [None])[0])
    """
}
