import GRPC
import Glibc
import JSON
import Linux
import System

/// Runs the plugins of one sandbox.
struct CNICall: Sendable {
  private static let timeoutMilliseconds: Int32 = 90_000

  let folders: CNIFolders
  let sandbox: Kept.Sandbox
  /// The supervisor, which is in the pod's network namespace; `nil`: that is gone.
  let pid: Int32?
  /// Where output is collected.
  let scratch: String

  /// - Returns: the result of the last plugin.
  func add() async throws -> JSON {
    var result: JSON?
    for plugin in sandbox.plugins {
      result = try JSON.parse(try await run("ADD", try JSON.parse(plugin).with(["prevResult": result])))
    }
    return result ?? .null
  }

  /// Every plugin is asked, also after one has failed.
  func delete() async throws {
    let result = sandbox.pluginResult.isEmpty ? nil : try JSON.parse(sandbox.pluginResult)
    var failure: (any Error)?
    for text in sandbox.plugins.reversed() {
      let plugin = try JSON.parse(text)
      let getsResult = plugin["cniVersion"].text >= "0.4.0"
      do { _ = try await run("DEL", plugin.with(["prevResult": getsResult ? result : nil])) } catch {
        failure = failure ?? error
      }
    }
    if let failure { throw failure }
  }

  private func run(_ command: String, _ request: JSON) async throws -> [UInt8] {
    let (program, pod) = (try folders.program(of: request), sandbox.config?.metadata ?? .init())
    let environment = [
      "CNI_COMMAND=\(command)", "CNI_CONTAINERID=\(sandbox.id)", "CNI_IFNAME=\(CNINetwork.interface)",
      "CNI_NETNS=" + (pid.map { "/proc/\($0)/ns/net" } ?? ""), "CNI_PATH=" + folders.plugins.joined(separator: ":"),
      "CNI_ARGS=IgnoreUnknown=1;K8S_POD_NAMESPACE=\(pod.namespace);K8S_POD_NAME=\(pod.name);"
        + "K8S_POD_INFRA_CONTAINER_ID=\(sandbox.id);K8S_POD_UID=\(pod.uid)",
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    ]
    let (exit, output, errors) = try await Thread.attempt(name: "cni") {
      try execute(program, environment, input: request.bytes())
    }
    if exit == .code(0) { return output }
    let answer = try? JSON.parse(output)
    let reason = [answer?["msg"]?.stringValue, answer?["details"]?.stringValue].compactMap { $0 }
    let text = reason.isEmpty ? String(decoding: errors.suffix(1000), as: UTF8.self) : reason.joined(separator: ": ")
    throw GRPCError(
      .unknown, "CNI plugin \(request["type"].text), \(command): \(exit == nil ? "it did not end" : text.prefix(2000))")
  }

  /// Blocks. Files instead of pipes: what a plugin leaves running may keep them open.
  private func execute(
    _ program: String, _ environment: [String], input: [UInt8]
  ) throws(SystemError) -> (exit: Pidfd.Exit?, output: [UInt8], errors: [UInt8]) {
    func unnamed() throws(SystemError) -> FileDescriptor {
      defer { unlink(scratch) }
      return try FileDescriptor.open(scratch, O_RDWR | O_CREAT | O_TRUNC, mode: 0o600)
    }
    let request = try FileDescriptor.sealed(input, name: "cni")
    let output = try unnamed()
    let errors = try unnamed()
    let pid = try spawn(
      [program], environment: environment, streams: [request.raw, output.raw, errors.raw], hasOwnGroup: true)
    let process = try Pidfd(pid: pid)
    let hasEnded = process.waitUntilEnded(milliseconds: Self.timeoutMilliseconds)
    if !hasEnded { kill(-pid, SIGKILL) }
    let exit = process.waitForExit()
    for raw in [request.raw, output.raw, errors.raw] { lseek(raw, 0, SEEK_SET) }
    return (hasEnded ? exit : nil, try output.readAll(), try errors.readAll())
  }
}
