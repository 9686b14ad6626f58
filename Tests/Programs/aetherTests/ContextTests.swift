import Bytes
import Foundation
import JSON
import Model
import Testing

@testable import AppCommands
@testable import AutomatonCommands
@testable import CellCommands
@testable import NodeClient
@testable import Client
@testable import AetherCommands

/// Serialized, because the tests share the environment variable with the path of the file.
@Suite(.serialized) struct ContextTests {
  private let scratch: Scratch
  private var file: String { scratch.path + "/folder/config.yaml" }

  init() throws {
    scratch = try Scratch()
    setenv("AETHER_CONFIG", scratch.path + "/folder/config.yaml", 1)
  }

  private func write(_ text: String) throws {
    try FileManager.default.createDirectory(atPath: scratch.path + "/folder", withIntermediateDirectories: true)
    try text.write(toFile: file, atomically: false, encoding: .utf8)
  }

  @Test func keepsWhatWasSaved() throws {
    var contexts = try ContextFile.load()
    #expect(contexts.contexts.isEmpty && contexts.current == nil)
    let all = [
      Context(name: "local", server: "https://127.0.0.1:7443", authority: "/a b/ca.pem", token: "e.y.J"),
      Context(name: "null", server: "https://[::1]:1", developmentUser: "yes"),
      Context(name: "0x1: #\n\"é", server: "http://h", token: "-"),
    ]
    for context in all { contexts.put(context) }
    contexts.current = "null"
    try ContextFile.update { $0 = contexts }
    #expect(try ContextFile.load() == contexts)
    #expect(try ContextFile.load().contexts == all)
    contexts.put(Context(name: "local", server: "https://other"))
    try ContextFile.update { $0 = contexts }
    #expect(try ContextFile.load().contexts.map(\.server) == ["https://other", "https://[::1]:1", "http://h"])
    // The file contains tokens.
    let attributes = try FileManager.default.attributesOfItem(atPath: file)
    #expect(attributes[.posixPermissions] as? Int == 0o600)
    #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path + "/folder") == ["config.yaml"])
  }

  private func refusal(_ body: () throws -> Void) -> String {
    do {
      try body()
      return "accepted"
    } catch { return (error as? APIError)?.message.replacing(scratch.path + "/folder/", with: "") ?? "\(error)" }
  }

  @Test func saysWhatIsWrongWithTheFile() throws {
    for (text, message) in [
      ("contexts: [", "config.yaml:1:"), ("contexts: []\ncolour: red", "config.yaml: colour "),
      ("contexts:\n- {name: a}", "config.yaml: contexts[0].server "), ("contexts: 7", "config.yaml: contexts "),
      ("contexts:\n- {name: a, server: b, extra: c}", "config.yaml: contexts[0].extra "), ("[]", "config.yaml: "),
    ] {
      try write(text)
      let refusal = refusal { _ = try ContextFile.load() }
      #expect(refusal.hasPrefix(message), "\(text): \(refusal)")
    }
    try write("")
    #expect(try ContextFile.load().contexts.isEmpty)
  }

  @Test func saysWhichContextsThereAre() throws {
    var contexts = try ContextFile.load()
    #expect(refusal { _ = try contexts.require(nil) } == "no context is set; create one with `aether login`")
    #expect(refusal { _ = try contexts.require("a") } == "unknown context \"a\"; accepted: none")
    contexts.put(Context(name: "b", server: "https://b"))
    contexts.put(Context(name: "c", server: "https://c"))
    #expect(refusal { _ = try contexts.require("a") } == "unknown context \"a\"; accepted: b, c")
    contexts.current = "c"
    #expect(try contexts.require(nil).name == "c")
    #expect(try contexts.require("b").name == "b")
  }

  @Test func expiryOfTokensIsOnlyRead() throws {
    func token(_ claims: JSON) -> String { "h.\(Base64.encode(claims.bytes(), .url)).s" }
    #expect(APIClient.expiry(of: token(["exp": 1000])) == Timestamp(milliseconds: 1_000_000))
    for odd in [
      "", "a.b", "a.!.c", token(["exp": .integer(.max)]), token(["exp": "soon"]), token([]), "a.b.c.d",
      token(["exp": .integer(.min)]),
    ] {
      #expect(APIClient.expiry(of: odd) == nil, "\(odd)")
    }
  }
}

@Suite struct ExecTests {
  @Test func endsAsTheCommandDid() throws {
    #expect(try Attachment.status(of: ["code": 0]) == 0)
    #expect(try Attachment.status(of: ["code": 255]) == 255)
    #expect(try Attachment.status(of: ["signal": 9]) == 137)
    #expect(try Attachment.status(of: ["code": .null, "signal": 15]) == 143)
    // An exit message without a valid status is not a success.
    #expect(try Attachment.status(of: [:]) == 1)
    #expect(try Attachment.status(of: ["signal": .integer(.max)]) == 255)
    #expect(throws: APIError(.notFound, "gone")) {
      try Attachment.status(of: ["error": ["code": "NOT_FOUND", "message": "gone"]])
    }
  }
}

/// Finds the daemon of this machine.
@Suite struct LocalDaemonTests {
  /// A listening Unix socket with the given mode.
  private func listen(_ path: String) throws -> Int32 {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: Array(path.utf8)) }
    let status = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    try #require(status == 0 && Glibc.listen(descriptor, 1) == 0)
    return descriptor
  }

  @Test func findsTheSocketThatIsServed() throws {
    let folder = "/tmp/aether-\(UInt32.random(in: 0 ... .max))"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    // The socket of a killed daemon.
    close(try listen(folder + "/stale"))
    let served = try listen(folder + "/served")
    defer { close(served) }
    #expect(LocalDaemon.find(among: [folder + "/none", folder + "/stale"]) == .absent)
    #expect(LocalDaemon.find(among: [folder + "/stale", folder + "/served"]) == .open(folder + "/served"))
    #expect(try LocalDaemon.context(.open(folder + "/served")).socketPath == folder + "/served")
    #expect(throws: APIError.self) { try LocalDaemon.context(.absent) }
  }

  @Test func saysWhoMayOpenTheSocket() throws {
    let path = "/tmp/aether-\(UInt32.random(in: 0 ... .max)).sock"
    let served = try listen(path)
    defer {
      close(served)
      unlink(path)
    }
    chmod(path, 0o660)
    let group = try #require(getgrgid(getgid()).map { String(cString: $0.pointee.gr_name) })
    #expect(LocalDaemon.refusal(path).message.contains("usermod -aG \(group) "))
    chmod(path, 0o600)
    #expect(!LocalDaemon.refusal(path).message.contains("usermod"))
    #expect(LocalDaemon.refusal(path).message.contains("aether login --token"))
  }

  @Test func takesTheAuthorityFromTheToken() throws {
    let claims: JSON = ["ca": .string(Base64.encode(Array(repeating: 7, count: 100))), "sub": "ada"]
    let token = "h.\(Base64.encode(claims.bytes(), .url)).s"
    let lines = try #require(APIClient.authority(of: token)).split(separator: "\n")
    #expect(lines.first == "-----BEGIN CERTIFICATE-----" && lines.last == "-----END CERTIFICATE-----")
    #expect(lines.dropFirst().dropLast().allSatisfy { $0.count <= 64 })
    #expect(Context(name: "x", server: "https://x", token: token).user == "ada")
    for odd in ["", "a.b.c", "h.\(Base64.encode(Array("{\"ca\":\"-\"}".utf8), .url)).s"] {
      #expect(APIClient.authority(of: odd) == nil)
    }
  }
}
