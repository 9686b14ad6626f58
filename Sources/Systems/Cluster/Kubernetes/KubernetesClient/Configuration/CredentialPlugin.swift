import Glibc
import JSON
import Linux
import Model
import System

/// A program that prints an `ExecCredential`, such as `aws eks get-token` or `gke-gcloud-auth-plugin`.
struct CredentialPlugin: Sendable {
  static let versions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"]
  private static let timeoutSeconds: Int32 = 60

  var words: [String]
  var variables: [(name: String, value: String)]
  var apiVersion: String
  /// What the program is told about the cluster.
  var cluster: JSON?
  var installHint: String

  /// Blocks.
  func run() throws(KubernetesError) -> (credentials: Credentials, expiry: Timestamp?) {
    let result: (exit: Pidfd.Exit?, output: [UInt8], errors: [UInt8])
    do { result = try execute() } catch { throw failure("\(error). \(installHint)".trimmed) }
    guard result.exit != nil else { throw failure("it did not finish within \(Self.timeoutSeconds) s") }
    guard result.exit == .code(0) else {
      throw failure("it failed: " + String(decoding: result.errors.suffix(1000), as: UTF8.self).trimmed)
    }
    return try read(result.output)
  }

  /// No message quotes the output, which is secret.
  func read(_ output: [UInt8]) throws(KubernetesError) -> (credentials: Credentials, expiry: Timestamp?) {
    guard let answer = try? JSON.parse(output), answer["kind"].text == "ExecCredential",
      answer["apiVersion"].text == apiVersion, let status = answer["status"]
    else { throw failure("it did not print an ExecCredential of \(apiVersion)") }
    func field(_ name: String) -> String? { status[name].text.isEmpty ? nil : status[name].text }
    let found = Credentials(
      certificate: field("clientCertificateData"), key: field("clientKeyData"), token: field("token"))
    guard (found.certificate == nil) == (found.key == nil), found.token != nil || found.key != nil else {
      throw failure("it printed neither a token nor a certificate with its key")
    }
    return (found, field("expirationTimestamp").flatMap { Timestamp($0) })
  }

  private func failure(_ text: String) -> KubernetesError { .configuration("credential plugin \(words[0]): \(text)") }

  private var environment: [String] {
    let spec = JSON.object(["interactive": false]).with(["cluster": cluster])
    let request: JSON = ["apiVersion": .string(apiVersion), "kind": "ExecCredential", "spec": spec]
    let added = variables + [("KUBERNETES_EXEC_INFO", request.text())]
    let inherited = sequence(first: environ) { $0 + 1 }.lazy.map(\.pointee).prefix { $0 != nil }
      .compactMap { $0.map { String(cString: $0) } }
    return inherited.filter { line in !added.contains { line.hasPrefix($0.name + "=") } }
      + added.map { "\($0.name)=\($0.value)" }
  }

  /// The output stays in pipes, which hold 64 KiB, until the program has ended: what it leaves running may keep them open.
  private func execute() throws(SystemError) -> (exit: Pidfd.Exit?, output: [UInt8], errors: [UInt8]) {
    let input = try FileDescriptor.open("/dev/null", O_RDONLY)
    let output = try FileDescriptor.Pipe()
    let errors = try FileDescriptor.Pipe()
    let pid = try spawn(
      words, environment: environment, streams: [input.raw, output.writer.raw, errors.writer.raw], hasOwnGroup: true)
    let process = try Pidfd(pid: pid)
    let hasEnded = process.waitUntilEnded(milliseconds: Self.timeoutSeconds * 1000)
    if !hasEnded { kill(-pid, SIGKILL) }
    let exit = process.waitForExit()
    func content(_ pipe: borrowing FileDescriptor) -> [UInt8] {
      pipe.setBlocking(false)
      return Array(unsafeUninitializedCapacity: 64 << 10) {
        $1 = max(0, Glibc.read(pipe.raw, $0.baseAddress, $0.count))
      }
    }
    return (hasEnded ? exit : nil, content(output.reader), content(errors.reader))
  }
}
