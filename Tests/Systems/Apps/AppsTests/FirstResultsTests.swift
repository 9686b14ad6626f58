import AppFormat
import AppManager
import Crypto
import Foundation
import Testing

@testable import Apps

/// Apps built with the first release's `aether app build` still get the results that they expect.
@Suite struct FirstResultsTests {
  /// Exits with the result of `settings_get` for a value of 5 bytes.
  private static func text(_ memory: String) -> String {
    """
    (module (import "env" "settings_get" (func $get (param i32 i32 i32) (result i32)))
      (import "env" "settings_set" (func $set (param i32 i32) (result i32)))
      (memory (export "memory") \(memory)) (data (i32.const 16) "key\\00value\\00")
      (func (export "main") (result i32)
        (drop (call $set (i32.const 16) (i32.const 20)))
        (call $get (i32.const 16) (i32.const 64) (i32.const 20))))
    """
  }

  @Test func theManifestDeterminesTheResults() async throws {
    let bench = try Bench()
    for (manifest, memory, result) in [
      (#"{"name":"a","abi":"1.0"}"#, "1", 5), (#"{"name":"a","abi":"1.0","sdk":2}"#, "1", 0),
      (#"{"name":"a"}"#, "1", 0),
      (#"{"name": "a", "abi": "1.0"}"#, "1", 0),
      // Apps built with AkiraOS's SDK have a memory that cannot grow.
      (#"{"name":"a","abi":"1.0"}"#, "1 1", 0),
    ] {
      var launch = try bench.launch("a", Self.text(memory), [.settings])
      launch.module = try AppManifest.embed(Array(manifest.utf8), in: launch.module)
      launch.sha256 = Digest.sha256(launch.module)
      launch.manifest = try AppManifest(json: Array(manifest.utf8))
      #expect(try await bench.run(launch) == .exited(code: Int32(result)), "\(manifest) \(memory)")
    }
  }

  /// `mem_alloc` works with a memory that cannot grow, and sockets do not count towards its quota.
  @Test func theHeapWorksWithAFixedMemory() async throws {
    let bench = try Bench()
    var launch = try bench.launch(
      "heap",
      """
      (module (import "env" "mem_alloc" (func $alloc (param i32) (result i32)))
        (import "env" "net_open" (func $open (param i32) (result i32)))
        (memory (export "memory") 1 1)
        (func (export "main") (result i32)
          (if (i32.eqz (call $alloc (i32.const 60000))) (then (return (i32.const 1))))
          (if (call $alloc (i32.const 6000)) (then (return (i32.const 2))))
          (if (i32.lt_s (call $open (i32.const 0)) (i32.const 0)) (then (return (i32.const 3))))
          (i32.const 0)))
      """, [.memory, .network])
    launch.manifest.memoryQuota = 65536
    #expect(try await bench.run(launch) == .exited(code: 0))
  }
}
