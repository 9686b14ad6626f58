import JSON
import Model
import Testing

@testable import Control

/// The node rights that resources of each kind need.
@Suite struct RightsTests {
  private func rights(_ kind: String, _ spec: String) throws -> [String] {
    let resource = Resource(kind: kind, metadata: Metadata(name: "a/b", owner: "o"), spec: try JSON.parse(spec))
    return try registry.require(kind).rights(resource).map { "\($0.field) \($0.right)" }
  }

  @Test func defaultsTakeNothing() throws {
    #expect(try rights("Cell", "{}") == [])
    #expect(try rights("Cell", #"{"root":{"path":"/","mode":"readOnly"},"mounts":[{"tmpfs":1,"target":"/t"}]}"#) == [])
    #expect(try rights("Process", #"{"command":["x"],"user":7}"#) == [])
  }

  @Test(arguments: [
    (#"{"namespaces":{"pid":false,"user":true}}"#, #"spec.namespaces.pid namespace("pid")"#),
    (#"{"root":{"mode":"overlay"}}"#, "spec.root.mode overlay"),
    (#"{"root":{"path":"/srv/os","mode":"overlay"}}"#, #"spec.root.path path("/srv/os", isModest: false)"#),
    (#"{"mounts":[{"source":"/a","target":"/b"}]}"#, #"spec.mounts[0].source path("/a", isModest: true)"#),
    (
      #"{"mounts":[{"source":"/a","target":"/b","mode":"readWrite"}]}"#,
      #"spec.mounts[0].source path("/a", isModest: false)"#
    ),
    (#"{"ports":[{"port":1,"hostPort":80}]}"#, "spec.ports[0].hostPort port(80)"),
  ])
  func cellsSayWhatTheyTake(_ spec: String, _ right: String) throws { #expect(try rights("Cell", spec) == [right]) }

  @Test func processesSayWhatTheyTake() throws {
    #expect(
      try rights("Process", #"{"command":["x"],"capabilities":["KILL","BPF"],"seccomp":"unconfined"}"#) == [
        #"spec.capabilities[0] capability("KILL")"#, #"spec.capabilities[1] capability("BPF")"#,
        "spec.seccomp unconfined",
      ])
  }
}
