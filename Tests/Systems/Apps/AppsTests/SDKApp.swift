import AppFormat
import AppManager
import Crypto
import Foundation
import Testing

@testable import Apps

/// Runs a tool without blocking other tests; its exit status must be 0.
func runTool(_ arguments: [String]) async throws {
  let process = Process()
  process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
  process.arguments = arguments
  let status = try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Int32, any Error>) in
    process.terminationHandler = { continuation.resume(returning: $0.terminationStatus) }
    do { try process.run() } catch { continuation.resume(throwing: error) }
  }
  guard status == 0 else { throw Failure(text: "\(arguments.joined(separator: " ")): \(status)") }
}

/// C apps written and built as with AkiraOS's SDK: they declare their imports themselves according to its
/// documentation, and use no header of this project. `main` returns 0, or the line of the failed check.
enum SDKApp {
  static let prelude = """
    typedef unsigned char u8; typedef unsigned short u16; typedef unsigned int u32; typedef unsigned long long u64;
    #define IMPORT(module, name) __attribute__((import_module(module), import_name(name)))
    #define AKIRA(name) IMPORT("env", #name)
    #define CHECK(condition) do { if (!(condition)) return __LINE__; } while (0)
    #define IS(call, value) do { int is_ = (call); if (is_ != (value)) { last_ = is_; return __LINE__; } } while (0)
    static int last_;
    __attribute__((export_name("last"))) int last(void) { return last_; }
    #line 1
    """

  /// The same options as the SDK's build: no C library, no entry point, `main` exported, undefined names become
  /// imports.
  static let flags = [
    "--target=wasm32", "-O2", "-nostdlib", "-fno-builtin", "-Wl,--no-entry", "-Wl,--export=main",
    "-Wl,--allow-undefined",
    "-Wl,-z,stack-size=4096", "-Wl,--initial-memory=65536",
  ]

  static func build(_ source: String, in folder: String, flags: [String] = SDKApp.flags) async throws -> [UInt8] {
    let name = SecureRandom.bytes(4).map { String($0, radix: 16) }.joined()
    let (input, output) = ("\(folder)/\(name).c", "\(folder)/\(name).wasm")
    try Data((prelude + "\n" + source).utf8).write(to: URL(fileURLWithPath: input))
    try await runTool(["clang"] + flags + [input, "-o", output])
    return Array(try Data(contentsOf: URL(fileURLWithPath: output)))
  }
}

extension Bench {
  /// An app with a manifest embedded as by the SDK's tool; it gets all capabilities that it requests.
  func sdk(
    _ name: String, _ source: String, _ manifest: String = "{}", flags: [String] = SDKApp.flags
  ) async throws -> AppLaunch {
    var launch = try launch(name, "(module)")
    launch.module = try AppManifest.embed(
      Array(manifest.utf8), in: try await SDKApp.build(source, in: folder, flags: flags))
    launch.sha256 = Digest.sha256(launch.module)
    launch.manifest = try #require(try AppManifest.embedded(in: launch.module, ModuleOutline(launch.module)))
    launch.capabilities = CapabilityRegistry().capabilities(named: launch.manifest.capabilities)
    return launch
  }

  /// Runs such an app and expects all its checks to pass.
  func passes(
    _ name: String, _ source: String, _ manifest: String = "{}", flags: [String] = SDKApp.flags,
    sourceLocation: SourceLocation = #_sourceLocation
  ) async throws {
    let exit = try await run(try await sdk(name, source, manifest, flags: flags))
    #expect(exit == .exited(code: 0), "\(name): \(lines(name))", sourceLocation: sourceLocation)
  }
}
