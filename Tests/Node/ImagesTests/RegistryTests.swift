import Foundation
import JSON
import PythonPeer
import Testing

@testable import Images

/// An image that umoci makes: two layers, of which the upper one removes and replaces files of the lower one.
struct ToolImage {
  static let shared = Result { try ToolImage() }

  /// An OCI image layout with the tag `v1`.
  let layout: String
  /// What `umoci unpack` makes of it.
  let files: [String]
  private let scratch = Scratch()

  private init() throws {
    layout = scratch("app")
    try shell(
      """
      cd \(scratch.path)
      umoci init --layout app; umoci new --image app:v1; umoci unpack --image app:v1 bundle
      cd bundle/rootfs
      mkdir -p bin etc/old var/lib/data tmp; chmod 1777 tmp; chmod 711 var
      echo '#!/bin/sh' > bin/run; chmod 4755 bin/run; ln bin/run bin/again; ln -s run bin/link
      for i in $(seq 50); do echo $i > etc/old/$i; done
      head -c 300000 /dev/urandom > var/lib/data/random; seq 100000 > var/lib/data/numbers
      mkfifo var/fifo; chown -R 1000:50 var/lib; echo file > toFolder; mkdir toFile; echo x > toFile/x
      cd ../..; umoci repack --refresh-bundle --image app:v1 bundle; cd bundle/rootfs
      rm -r etc/old toFile toFolder bin/link; echo now > toFile; mkdir toFolder etc/old; echo new > etc/old/new; echo y > toFolder/y
      chmod 700 var; touch -d 2001-02-03 var/lib/data/numbers
      cd ../..; umoci repack --image app:v1 bundle
      umoci config --image app:v1 --config.entrypoint /bin/run --config.cmd go --config.env A=b --config.user 1000 \
        --config.workingdir /srv --config.exposedports 80/tcp --config.volume /data --config.label k=v \
        --config.stopsignal SIGINT --architecture \(Platform.current.architecture)
      umoci unpack --image app:v1 unpacked
      """)
    files = try listing(scratch("unpacked/rootfs"))
  }
}

@Suite(.serialized) struct RegistryTests {
  let scratch = Scratch()
  let store: ImageStore
  let image: ToolImage

  init() throws {
    store = try ImageStore.open(scratch("store"))
    image = try ToolImage.shared.get()
  }

  private func push(_ server: RegistryServer, _ name: String, _ options: String = "") throws {
    try shell(
      "skopeo --insecure-policy copy --dest-tls-verify=false \(options) oci:\(image.layout):v1 docker://\(server.host)/\(name)"
    )
  }

  // MARK: Docker's registry

  @Test(arguments: ["oci", "v2s2"]) func pullsWhatOthersPush(_ format: String) async throws {
    let server = try RegistryServer()
    try push(server, "test/app:v1", "--format \(format)")
    _ = try server.requests()
    let reference = try ImageReference("\(server.host)/test/app:v1")
    let pulled = try await store.pull(reference, owner: "anna")
    #expect(pulled.names == [reference.description])
    #expect(try withMounted(pulled.layers) { try listing($0) } == image.files)
    let configuration = pulled.configuration
    #expect(configuration.entrypoint + configuration.command == ["/bin/run", "go"])
    #expect(
      configuration.ports == [.init(80)] && configuration.stopSignal == "SIGINT" && configuration.labels["k"] == "v")
    #expect(try server.requests(blobs: 3).count == 4, "manifest, configuration and two layers")
    // An unchanged tag.
    #expect(try await store.pull(reference, owner: "anna") == pulled)
    #expect(try server.requests() == ["HEAD /v2/test/app/manifests/v1 200"])
    // A digest that is known.
    let byDigest = try ImageReference("\(server.host)/test/app@\(pulled.digest)")
    #expect(try await store.pull(byDigest, owner: "anna") == pulled)
    #expect(try server.requests().isEmpty)
  }

  /// Knowing a digest must not give access to somebody else's layers.
  @Test func sharesLayersButNotImages() async throws {
    let server = try RegistryServer()
    try push(server, "a/app:v1")
    _ = try server.requests()
    let reference = try ImageReference("\(server.host)/a/app:v1")
    let anna = try await store.pull(reference, owner: "anna")
    _ = try server.requests(blobs: 3)
    for name in [reference.description, anna.digest, String(anna.digest.dropFirst(7).prefix(12))] {
      #expect(await failure { try store.image(name, owner: "bert") }?.kind == .notFound)
    }
    let bert = try await store.pull(reference, owner: "bert")
    #expect(bert.layers == anna.layers)
    #expect(try server.requests(blobs: 3).filter { $0.contains("blobs") }.count == 3)
    #expect(try leftovers(scratch("store")) == "\(anna.layers.count)\n")
    // Anna has the layers, under any name.
    try push(server, "b/app:v2")
    _ = try server.requests()
    _ = try await store.pull(try ImageReference("\(server.host)/b/app:v2"), owner: "anna")
    #expect(try server.requests().filter { $0.contains("blobs") }.count == 1, "the configuration alone")
    // A manifest that names them without having them.
    let manifest = try await store.pull(reference, owner: "anna").digest
    #expect(manifest == anna.digest)
    let bytes = try Data(contentsOf: URL(fileURLWithPath: "\(image.layout)/blobs/sha256/\(anna.digest.dropFirst(7))"))
    guard case .image(let configuration, _) = try Manifest(Array(bytes)) else { return }
    let thief = try ScriptedServer([
      .init(path: "/v2/x/manifests/latest", body: bytes),
      .init(
        path: "/v2/x/blobs/\(configuration.digest)",
        body: try Data(
          contentsOf: URL(fileURLWithPath: "\(image.layout)/blobs/sha256/\(configuration.digest.dropFirst(7))"))),
    ])
    #expect(
      await failure { try await store.pull(try ImageReference("\(thief.host)/x"), owner: "carl") }?.kind == .notFound)
  }

  @Test func sharesTheWorkOfTwoPulls() async throws {
    let server = try RegistryServer()
    try push(server, "app:v1")
    _ = try server.requests()
    let reference = try ImageReference("\(server.host)/app:v1")
    async let first = store.pull(reference, owner: "anna")
    async let second = store.pull(reference, owner: "anna")
    #expect(try await first == second)
    let requests = try server.requests(blobs: 3).filter { $0.contains("blobs") }
    #expect(Set(requests).count == 3 && requests.count <= 4, "\(requests)")
  }

  @Test func logsInWithAPassword() async throws {
    // "secret"
    let entry = "anna:$2b$05$ZmJTgyjmnMy/jqoAthb90.J2NPWUS8vYfTCBjv6vZttv/N4M6QLSy\n"
    let file = try scratch.write("htpasswd", Array(entry.utf8))
    let server = try RegistryServer(auth: #"{"htpasswd": {"realm": "test", "path": "\#(file)"}}"#)
    try push(server, "app:v1", "--dest-creds anna:secret")
    let reference = try ImageReference("\(server.host)/app:v1")
    let anonymous = await failure { try await store.pull(reference, owner: "anna") }
    #expect(anonymous == ImageError(.unauthorized, "\(server.host)/app: it does not exist, or needs a login"))
    var options = PullOptions()
    options.credentials[server.host] = .init(user: "anna", password: "wrong")
    let wrong = await failure { try await store.pull(reference, owner: "anna", options: options) }
    #expect(wrong?.kind == .unauthorized && wrong?.message.contains("the login of anna") == true)
    options.credentials[server.host]?.password = "secret"
    _ = try await store.pull(reference, owner: "anna", options: options)
  }

  /// With the protocol of Docker Hub: the registry sends clients to a server for tokens, which it verifies.
  @Test func logsInWithAToken() async throws {
    let port = freePort()
    let tokens = try PythonPeer(Self.tokenServer, ["\(port)", scratch("certificate")])
    _ = try tokens.readLine()
    let server = try RegistryServer(
      auth: """
        {"token": {"realm": "http://127.0.0.1:\(port)/token?a=b", "service": "test registry", "issuer": "tests",
          "rootcertbundle": "\(scratch("certificate"))"}}
        """)
    try push(server, "private/app:v1", "--dest-creds anna:secret")
    let reference = try ImageReference("\(server.host)/private/app:v1")
    #expect(await failure { try await store.pull(reference, owner: "anna") }?.kind == .unauthorized)
    var options = PullOptions()
    options.credentials[server.host] = .init(user: "anna", password: "secret")
    _ = try await store.pull(reference, owner: "anna", options: options)
    tokens.stop()
  }

  /// Gives tokens for everything to `anna` with the password `secret`, and for nothing to others.
  private static let tokenServer = """
    import base64, datetime, http.server, json, sys, time, urllib.parse
    import jwt
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, 'tests')])
    now = datetime.datetime.now(datetime.timezone.utc)
    day = datetime.timedelta(days=1)
    certificate = (x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key())
      .serial_number(1).not_valid_before(now - day).not_valid_after(now + day)
      .add_extension(x509.BasicConstraints(True, None), True).sign(key, hashes.SHA256()))
    with open(sys.argv[2], 'wb') as f: f.write(certificate.public_bytes(serialization.Encoding.PEM))
    der = base64.b64encode(certificate.public_bytes(serialization.Encoding.DER)).decode()
    login = 'Basic ' + base64.b64encode(b'anna:secret').decode()
    class Handler(http.server.BaseHTTPRequestHandler):
      def do_GET(self):
        query = urllib.parse.parse_qs(self.path.split('?')[1])
        kind, repository, actions = query['scope'][0].split(':')
        allowed = actions.split(',') if self.headers.get('Authorization') == login else []
        claims = {'iss': 'tests', 'aud': query['service'][0], 'sub': '', 'exp': int(time.time()) + 60, 'nbf': 0, 'jti': 'x',
          'access': [{'type': kind, 'name': repository, 'actions': allowed}]}
        body = json.dumps({'token': jwt.encode(claims, key, 'ES256', headers={'x5c': [der]})}).encode()
        self.send_response(200)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)
      def log_message(self, *words): pass
    server = http.server.ThreadingHTTPServer(('127.0.0.1', int(sys.argv[1])), Handler)
    print('ready', flush=True)
    server.serve_forever()
    """

  @Test func trustsAnAuthority() async throws {
    try shell(
      """
      cd \(scratch.path); openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=registry \
        -addext subjectAltName=IP:127.0.0.1 -keyout key -out certificate
      """)
    let server = try RegistryServer(tls: #"{"certificate": "\#(scratch("certificate"))", "key": "\#(scratch("key"))"}"#)
    try push(server, "app:v1")
    let reference = try ImageReference("\(server.host)/app:v1")
    #expect(await failure { try await store.pull(reference, owner: "anna") }?.kind == .unavailable)
    var options = PullOptions()
    options.authority = .file(scratch("certificate"))
    _ = try await store.pull(reference, owner: "anna", options: options)
  }

  @Test func replacesMovedTags() async throws {
    let server = try RegistryServer()
    try push(server, "app:v1")
    let reference = try ImageReference("\(server.host)/app:v1")
    let old = try await store.pull(reference, owner: "anna")
    let layout = scratch("new")
    try shell(
      "cp -r \(image.layout) \(layout); umoci config --image \(layout):v1 --config.user 7; skopeo --insecure-policy copy --dest-tls-verify=false oci:\(layout):v1 docker://\(server.host)/app:v1"
    )
    let new = try await store.pull(reference, owner: "anna")
    #expect(new.configuration.user == "7" && new.layers == old.layers)
    #expect(try store.image(reference.familiar, owner: "anna") == new)
    #expect(try store.image(old.digest, owner: "anna").names.isEmpty)
    #expect(try await store.prune() == (1, 0, 0))
    #expect(store.images(owner: "anna") == [new])
  }

  @Test func listsWhatIsThere() async throws {
    let server = try RegistryServer()
    let reference = try ImageReference("\(server.host)/nothing:v1")
    let missing = await failure { try await store.pull(reference, owner: "anna") }
    #expect(missing?.kind == .notFound)
    let nobody = try ImageReference("127.0.0.1:\(freePort())/app")
    #expect(await failure { try await store.pull(nobody, owner: "anna") }?.kind == .unavailable)
  }
}
