import JSON
import KubernetesClient
import Net
import PythonPeer
import System
import TestAuthority

/// An HTTPS server named api.test that gives these answers in this order, and afterwards none.
final class ScriptedServer {
  private static let program = #"""
    import http.server, json, ssl, sys, threading
    folder, answers = sys.argv[1], iter(json.loads(sys.argv[2]))
    class Handler(http.server.BaseHTTPRequestHandler):
        def answer(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            answer = next(answers, {"hangs": True})
            print(json.dumps({
                "line": f"{self.command} {self.path}", "token": self.headers.get("Authorization"),
                "type": self.headers.get("Content-Type"), "body": json.loads(body or "null"),
                "hasCertificate": bool(self.connection.getpeercert())}))
            self.send_response(answer.get("code", 200))
            if "retry" in answer: self.send_header("Retry-After", answer["retry"])
            self.end_headers()
            self.wfile.write("".join(json.dumps(line) + "\n" for line in answer.get("lines", [])).encode())
            if answer.get("hangs"): threading.Event().wait()
        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer
        def log_message(self, *_): pass
        def finish(self):
            super().finish()
            try: self.connection.unwrap()
            except OSError: pass
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder + "/ca.pem")
    context.load_cert_chain(folder + "/server.pem", folder + "/server.key")
    context.verify_mode = ssl.CERT_OPTIONAL
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    print(server.server_port)
    server.serve_forever()
    """#

  let authority = try! TestAuthority()
  private let peer: PythonPeer
  private let port: String
  private let loops = try! EventLoopGroup(count: 1)

  init(_ answers: [JSON]) throws {
    _ = try authority.issue("server", names: "DNS:api.test")
    peer = try PythonPeer(Self.program, [authority.directory, JSON.array(answers).text()])
    port = try peer.readLine()
  }

  deinit { loops.shutdown() }

  func write(_ name: String, _ text: String, mode: UInt32 = 0o600) throws {
    try Files.replace(authority.path(name), with: Array(text.utf8), mode: mode)
  }

  func client(user: String = "{token: sesame}", name: String = "api.test") throws -> KubernetesClient {
    try write(
      "config",
      """
      current-context: a
      contexts: [{name: a, context: {cluster: a, user: a, namespace: shop}}]
      users: [{name: a, user: \(user)}]
      clusters:
      - name: a
        cluster: {server: "https://127.0.0.1:\(port)/k8s/", certificate-authority: ca.pem, tls-server-name: \(name)}
      """)
    return try KubernetesClient(ClusterConfiguration(kubeconfig: authority.path("config")), loops: loops)
  }

  /// The next of those that it has got.
  func request() throws -> JSON { try JSON.parse(peer.readLine()) }
}

func answer(_ lines: JSON..., code: Int64 = 200) -> JSON { ["code": .integer(code), "lines": .array(lines)] }

func status(_ code: Int64, _ reason: String) -> JSON {
  ["kind": "Status", "code": .integer(code), "reason": .string(reason), "message": "no"]
}

func failure(_ code: Int64, _ reason: String) -> JSON { answer(status(code, reason), code: code) }

func pod(_ name: String, _ version: String, uid: String = "1") -> JSON {
  [
    "apiVersion": "v1", "kind": "Pod",
    "metadata": ["name": .string(name), "uid": .string(uid), "resourceVersion": .string(version)],
  ]
}

func page(_ items: [JSON], at version: String, next: String = "") -> JSON {
  answer(["metadata": ["resourceVersion": .string(version), "continue": .string(next)], "items": .array(items)])
}

func event(_ type: String, _ object: JSON) -> JSON { ["type": .string(type), "object": object] }
