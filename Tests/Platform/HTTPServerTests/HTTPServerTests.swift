import Foundation
import HTTP
import HTTPServer
import Net
import PythonPeer
import Testing

@Suite struct HTTPServerTests {
  static let raw = """
    import socket, sys, time
    def connect():
        s = socket.create_connection(("127.0.0.1", int(sys.argv[1])), 60)
        return s
    def all_of(s):
        data = b""
        while True:
            try: more = s.recv(65536)
            except ConnectionError: return data
            if not more: return data
            data += more
    def exchange(text):
        s = connect()
        s.sendall(text if isinstance(text, bytes) else text.encode())
        return all_of(s)

    """

  static let curlProgram = """
    import subprocess, sys, os
    base, flags = sys.argv[2], sys.argv[3].split()
    def curl(*arguments, **options):
        done = subprocess.run(["curl", "-sS", "-k", *flags, *arguments], capture_output=True, timeout=120, **options)
        assert done.returncode == 0, (arguments, done.stderr)
        return done.stdout
    def status(*arguments): return curl("-o", "/dev/null", "-w", "%{http_code} %{http_version}", *arguments).decode()
    version = sys.argv[4]
    assert curl(base + "/sync") == b"sync"
    assert curl(base + "/async") == b"async"
    assert status(base + "/sync") == "200 " + version, status(base + "/sync")
    assert status(base + "/none") == "404 " + version
    assert status("-X", "DELETE", base + "/sync") == "405 " + version
    assert b"allow: GET, HEAD" in curl("-i", "-X", "DELETE", base + "/sync").lower().replace(b"get, head", b"GET, HEAD")
    head = curl("-I", base + "/sync").lower()
    assert b"content-length: 4" in head and b"date: " in head, head
    assert curl("-I", base + "/bytes/1000").lower().count(b"content-length: 1000") == 1
    big = os.urandom(5_000_000)
    assert curl("--data-binary", "@-", base + "/echo", input=big) == big
    assert curl("--data-binary", "@-", "-H", "Expect: 100-continue", base + "/echo", input=big) == big
    assert curl("-T", "-", "-X", "POST", base + "/stream-echo", input=big) == big
    assert curl("-T", "-", "-X", "POST", base + "/count", input=big) == b"5000000"
    assert curl("--data-binary", "", base + "/echo") == b""
    assert len(curl(base + "/bytes/30000000")) == 30_000_000
    assert curl("-d", "x", base + "/ignore") == b"ignored"
    assert status(base + "/throws") == "500 " + version
    assert curl(base + "/none") == b'{"status":404,"path":"/none"}'
    # curl 7.88 cannot use a connection a second time with prior knowledge, whatever the server.
    if "prior" not in sys.argv[3]: assert curl(*[base + "/async"] * 50) == b"async" * 50
    print("ok")
    """

  @Test(arguments: [("--http1.1", "1.1"), ("--http2-prior-knowledge", "2")])
  func curlPlain(flags: String, version: String) async throws {
    let server = try TestServer()
    #expect(try server.python(Self.curlProgram, ["http://127.0.0.1:\(server.port)", flags, version]) == "ok\n")
    await server.stop()
  }

  @Test(arguments: [("--http1.1", "1.1"), ("--http2", "2")])
  func curlOverTLS(flags: String, version: String) async throws {
    let folder = try TemporaryFolder()
    let server = try TestServer(tls: try folder.makeTLS())
    #expect(try server.python(Self.curlProgram, ["https://127.0.0.1:\(server.port)", flags, version]) == "ok\n")
    await server.stop()
  }

  @Test func pipelinedRequestsAreAnsweredInOrder() async throws {
    let server = try TestServer()
    let output = try server.python(
      Self.raw + """
        one = "GET /async HTTP/1.1\\r\\nHost: a\\r\\n\\r\\nGET /sync HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n"
        one += "POST /echo HTTP/1.1\\r\\nHost: a\\r\\nContent-Length: 3\\r\\n\\r\\nabc"
        one += "POST /echo HTTP/1.1\\r\\nHost: a\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\n2\\r\\nde\\r\\n0\\r\\n\\r\\n"
        text = one * 100 + "GET /sync HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n"
        answer = exchange(text)
        bodies = [part.split(b"\\r\\n\\r\\n", 1)[1] for part in answer.split(b"HTTP/1.1 200 OK")[1:]]
        assert bodies == [b"async", b"sync", b"abc", b"de"] * 100 + [b"sync"], bodies[:8]
        # The same, one byte at a time.
        s = connect()
        for byte in (one + "GET /sync HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n").encode():
            s.sendall(bytes([byte]))
        assert all_of(s).count(b"200 OK") == 5
        # HTTP/1.0 is answered and closed.
        assert exchange("GET /sync HTTP/1.0\\r\\n\\r\\n").endswith(b"\\r\\n\\r\\nsync")
        # A handler that sends less than it announced: only the end of the connection can tell.
        assert len(exchange("GET /short HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n").split(b"\\r\\n\\r\\n")[-1]) < 100
        print("ok")
        """)
    #expect(output == "ok\n")
    await server.stop()
  }

  @Test func refusedRequestsCloseTheConnection() async throws {
    var limits = HTTPServerLimits()
    limits.bodyBytes = 1000
    let server = try TestServer(limits)
    let output = try server.python(
      Self.raw + """
        tail = "GET /sync HTTP/1.1\\r\\nHost: smuggled\\r\\n\\r\\n"
        def check(text, status):
            answer = exchange(text + tail)
            assert answer.startswith(b"HTTP/1.1 %d " % status), (text[:100], answer)
            assert answer.count(b"HTTP/1.1") == 1 and b'"status":%d' % status in answer, answer
            assert b"connection: close" in answer
        post = "POST /echo HTTP/1.1\\r\\nHost: a\\r\\n"
        check(post + "Content-Length: 5\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\n0\\r\\n\\r\\n", 400)
        check(post + "Transfer-Encoding: chunked\\r\\nContent-Length: 5\\r\\n\\r\\n0\\r\\n\\r\\n", 400)
        check(post + "Content-Length: 5\\r\\nContent-Length: 6\\r\\n\\r\\nabcdef", 400)
        check(post + "Transfer-Encoding: gzip, chunked\\r\\n\\r\\n0\\r\\n\\r\\n", 501)
        check("GET /sync HTTP/1.1\\r\\n\\r\\n", 400)
        check("GET /sync HTTP/2.0\\r\\nHost: a\\r\\n\\r\\n", 505)
        check("GARBAGE\\r\\n\\r\\n", 400)
        check("GET /" + "a" * 9000 + " HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n", 414)
        check("GET /sync HTTP/1.1\\r\\nHost: a\\r\\nX: " + "a" * 40000 + "\\r\\n\\r\\n", 431)
        check(post + "Content-Length: 1001\\r\\n\\r\\n", 413)
        check(post + "Transfer-Encoding: chunked\\r\\n\\r\\n800\\r\\n" + "a" * 2048 + "\\r\\n0\\r\\n\\r\\n", 413)
        print("ok")
        """)
    #expect(output == "ok\n")
    await server.stop()
  }

  @Test func expectContinue() async throws {
    let server = try TestServer()
    let output = try server.python(
      Self.raw + """
        head = "Host: a\\r\\nContent-Length: 3\\r\\nExpect: 100-continue\\r\\n\\r\\n"
        s = connect()
        s.sendall(("POST /echo HTTP/1.1\\r\\n" + head).encode())
        assert s.recv(1000) == b"HTTP/1.1 100 Continue\\r\\n\\r\\n"
        s.sendall(b"abcGET /sync HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n")
        answer = all_of(s)
        assert answer.count(b"200 OK") == 2 and b"abc" in answer
        # A handler that does not read the content: no 100, and the connection ends since nobody knows what comes.
        s = connect()
        s.sendall(("POST /ignore HTTP/1.1\\r\\n" + head).encode())
        answer = all_of(s)
        assert answer.startswith(b"HTTP/1.1 200 OK") and b"connection: close" in answer
        print("ok")
        """)
    #expect(output == "ok\n")
    await server.stop()
  }

  /// Some clients, such as httpx and Java's, read an early response only after they have sent everything.
  @Test func earlyAnswersLetAnUploadEnd() async throws {
    let server = try TestServer()
    let output = try server.python(
      Self.raw + """
        import struct
        s = connect()
        def frame(kind, flags, stream, data=b""):
            return struct.pack("!I", len(data))[1:] + struct.pack("!BBI", kind, flags, stream) + data
        def read(count):
            data = b""
            while len(data) < count:
                more = s.recv(count - len(data))
                assert more, "the connection ended"
                data += more
            return data
        path = b"/ignore"
        fields = bytes([0x83, 0x86, 0x04, len(path)]) + path + bytes([0x01, 1]) + b"a"
        s.sendall(b"PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n" + frame(4, 0, 0) + frame(1, 4, 1, fields))
        windows, rest, initial, answer = {0: 65535, 1: 65535}, 5_000_000, 65535, b""
        while rest:
            count = min(16384, rest, windows[0], windows[1])
            if count > 0:
                s.sendall(frame(0, 1 if count == rest else 0, 1, bytes(count)))
                rest -= count
                windows = {stream: size - count for stream, size in windows.items()}
                continue
            head = read(9)
            kind, flags, stream = struct.unpack("!BBI", head[3:])
            data = read(int.from_bytes(head[:3], "big"))
            if kind == 4 and not flags & 1:
                for at in range(0, len(data), 6):
                    name, value = struct.unpack("!HI", data[at:at + 6])
                    if name == 4: windows[1] += value - initial; initial = value
                s.sendall(frame(4, 1, 0))
            elif kind == 8: windows[stream] += int.from_bytes(data, "big")
            elif kind == 0: answer += data
            assert kind not in (3, 7), ("reset or goaway", kind, data)
        print("ok")
        """)
    #expect(output == "ok\n")
    await server.stop()
  }

  @Test func slowSendersAreTimedOut() async throws {
    var limits = HTTPServerLimits()
    limits.headTimeout = .milliseconds(300)
    limits.bodyRateInterval = .milliseconds(300)
    limits.bodyBytesPerSecond = 1000
    let server = try TestServer(limits)
    let output = try server.python(
      Self.raw + """
        def drip(start, piece):
            s = connect()
            s.sendall(start.encode())
            s.settimeout(0.05)
            answer = b""
            for _ in range(1000):
                try:
                    s.sendall(piece.encode())
                    more = s.recv(1000)
                    if not more: break
                    answer += more
                except TimeoutError: pass
                except ConnectionError: break
            return answer
        assert drip("GET / HTTP/1.1\\r\\n", "X: y\\r\\n").startswith(b"HTTP/1.1 408 ")
        assert drip("GET /sync HTTP/1.1\\r\\nHost: a\\r\\n\\r\\nGET /sync HTTP/1.1\\r\\n", "X: y\\r\\n").count(b"HTTP/1.1 408 ") == 1
        assert drip("POST /count HTTP/1.1\\r\\nHost: a\\r\\nContent-Length: 100000\\r\\n\\r\\n", "a").startswith(b"HTTP/1.1 408 ")
        assert all_of(connect()) == b""
        print("ok")
        """)
    #expect(output == "ok\n")
    await server.stop()
  }

  /// A slow machine only makes the refusals later, so these bounds hold on any.
  @Test func sendersHaveAWholeIntervalInWhichTheServerReads() async throws {
    var limits = HTTPServerLimits()
    limits.bodyRateInterval = .milliseconds(300)
    let server = try TestServer(limits)
    let output = try server.python(
      Self.raw + """
        import h2.connection, h2.events, select
        s, client, began, refused = connect(), h2.connection.H2Connection(), {}, {}
        client.initiate_connection()
        def post(path, *further):
            stream = client.get_next_available_stream_id()
            began[stream] = time.monotonic()
            client.send_headers(stream, [(":method", "POST"), (":scheme", "http"), (":authority", "a"), (":path", path), *further])
            return stream
        def listen(seconds):
            s.sendall(client.data_to_send())
            if not select.select([s], [], [], seconds)[0]: return False
            for event in client.receive_data(data := s.recv(65536)):
                if isinstance(event, h2.events.ResponseReceived):
                    assert (b":status", b"408") in event.headers, event
                    refused[event.stream_id] = time.monotonic() - began[event.stream_id]
            return bool(data)
        held, asking = post("/reads-after-750-ms"), post("/reads-after-750-ms", ("expect", "100-continue"))
        client.send_data(held, b"a")
        for _ in range(40):
            post("/count")
            listen(0.02)
        while len(refused) < len(began): assert listen(60)
        assert min(refused.values()) >= 0.3 and min(refused[held], refused[asking]) >= 1.05, refused

        for rest in [b"\\r\\n" + bytes(65537), b"Expect: 100-continue\\r\\n\\r\\n"]:
            start = time.monotonic()
            answer = exchange(b"POST /reads-after-750-ms HTTP/1.1\\r\\nHost: a\\r\\nContent-Length: 99999\\r\\n" + rest)
            assert b"HTTP/1.1 408 " in answer and time.monotonic() - start >= 1.05, answer
        print("ok")
        """)
    #expect(output == "ok\n")
    await server.stop()
  }

  @Test func unreadOutputHoldsTheHandlerBackAndLossCancelsIt() async throws {
    let server = try TestServer()
    for flags in ["--http1.1", "--http2-prior-knowledge"] {
      let before = server.seen.bytesWritten.load(ordering: .relaxed)
      let cancelled = server.seen.cancelled.load(ordering: .relaxed)
      // curl stops reading once its pipe is full; without back-pressure the handler could write gigabytes in that time.
      let program = """
        import subprocess, sys, time
        curl = subprocess.Popen(["curl", "-s", sys.argv[2], f"http://127.0.0.1:{sys.argv[1]}/endless"], stdout=subprocess.PIPE)
        assert len(curl.stdout.read(100_000)) == 100_000
        time.sleep(2)
        curl.kill()
        """
      _ = try server.python(program, [flags])
      #expect(await eventually { server.seen.cancelled.load(ordering: .relaxed) == cancelled + 1 })
      let written = server.seen.bytesWritten.load(ordering: .relaxed) - before
      #expect(written > 10_000 && written < 60_000_000, "\(flags): \(written)")
    }
    await server.stop()
  }

  @Test func unreadInputHoldsTheClientBack() async throws {
    let server = try TestServer()
    let output = try server.python(
      Self.raw + """
        s = connect()
        s.sendall(b"POST /never-reads HTTP/1.1\\r\\nHost: a\\r\\nContent-Length: 60000000\\r\\n\\r\\n")
        s.settimeout(1)
        sent = 0
        try:
            while sent < 60000000: sent += s.send(b"a" * 65536)
        except TimeoutError: pass
        assert sent < 30000000, sent
        # A plain close would wait behind the unread bytes; a reset is seen at once.
        import struct
        s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        s.close()
        print("ok")
        """)
    #expect(output == "ok\n")
    #expect(await eventually { server.seen.cancelled.load(ordering: .relaxed) == 1 })
    await server.stop()
  }

  @Test func shutdownLetsRequestsFinish() async throws {
    let server = try TestServer()
    let peer = try PythonPeer(
      Self.raw + """
        import threading, subprocess
        idle = connect()
        busy = connect()
        busy.sendall(b"GET /slow HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n")
        h2 = subprocess.Popen(["curl", "-s", "--http2-prior-knowledge", f"http://127.0.0.1:{sys.argv[1]}/slow"], stdout=subprocess.PIPE)
        print("sent")
        assert all_of(idle) == b""
        print("idle closed")
        answer = all_of(busy)
        assert b"connection: close" in answer and answer.endswith(b"slow but done"), answer
        assert h2.communicate(timeout=60)[0] == b"slow but done"
        try:
            connect()
            print("still accepts")
        except ConnectionRefusedError:
            print("ok")
        """, ["\(server.port)"])
    #expect(try peer.readLine() == "sent")
    #expect(await eventually { server.seen.started.load(ordering: .relaxed) == 2 })
    let shutdown = Task { await server.server.shutdown(grace: .seconds(60)) }
    #expect(try peer.readLine() == "idle closed")
    server.seen.released.store(true, ordering: .relaxed)
    await shutdown.value
    #expect(try peer.readLine() == "ok")
    #expect(server.server.connectionCount == 0)
    peer.stop()
    server.group.shutdown()
  }

  @Test func loadGeneratorsSeeNoFailure() async throws {
    let server = try TestServer()
    let output = try server.python(
      """
      import subprocess, sys
      base = f"http://127.0.0.1:{sys.argv[1]}"
      for path in ["/sync", "/async", "/bytes/20000"]:
          out = subprocess.run(["h2load", "-n", "4000", "-c", "8", "-m", "16", base + path], capture_output=True, text=True, timeout=120).stdout
          assert "4000 succeeded, 0 failed, 0 errored, 0 timeout" in out, out
          out = subprocess.run(["h2load", "--h1", "-n", "2000", "-c", "8", base + path], capture_output=True, text=True, timeout=120).stdout
          assert "2000 succeeded, 0 failed, 0 errored, 0 timeout" in out, out
          out = subprocess.run(["wrk", "-t1", "-c32", "-d1", base + path], capture_output=True, text=True, timeout=120).stdout
          assert "Requests/sec" in out and "Non-2xx" not in out and "Socket errors" not in out, out
      out = subprocess.run(["h2load", "-n", "1000", "-c", "4", "-m", "8", "-d", "/etc/services", base + "/echo"], capture_output=True, text=True, timeout=120).stdout
      assert "1000 succeeded" in out, out
      print("ok")
      """)
    #expect(output == "ok\n")
    await server.stop()
  }
}

/// A directory that is removed with its last reference.
final class TemporaryFolder {
  let path: String

  init() throws {
    path = NSTemporaryDirectory() + "aether-http-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  /// A server context with a self-made certificate for 127.0.0.1.
  func makeTLS() throws -> TLSContext {
    _ = try PythonPeer.run(
      """
      import subprocess, sys
      subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                      "-keyout", sys.argv[1] + "/key.pem", "-out", sys.argv[1] + "/chain.pem", "-days", "2",
                      "-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
      """, [path])
    var configuration = TLSConfiguration()
    configuration.identity = .init(chain: .file("\(path)/chain.pem"), key: .file("\(path)/key.pem"))
    configuration.alpn = HTTPServer.alpn
    return try TLSContext(server: configuration)
  }
}
