import Deadlines
import Foundation
import JSON
import Testing

/// Commands and files that users of kubectl and docker are used to.
@Suite(.serialized) struct HabitTests {
  @Test func commandsTakeWhatPeopleType() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    let folder = aether.root + "/files"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    // It takes a second to end, so `wait` finds it still running.
    let slow = #"trap "sleep 1; exit" TERM; echo "$HOME"; while :; do sleep 0.1; done"#
    // A process is listed before its cell, and JSON escapes an emoji as a surrogate pair.
    try """
    {kind: Process, metadata: {name: shop/api, labels: {tier: web}}, spec: {command: [/bin/sh, -c, '\(slow)']}}
    """.write(toFile: folder + "/api.yaml", atomically: true, encoding: .utf8)
    try #"{"kind": "Cell", "metadata": {"name": "shop", "annotations": {"title": "\ud83d\uded2"}}}"#
      .write(toFile: folder + "/cell.json", atomically: true, encoding: .utf8)
    let applied = try aether.run("apply", "-f", folder)
    #expect(applied.output == "process shop/api created\ncell shop created\n", "\(applied)")

    #expect(
      try aether.run("wait", "process/shop/api", "--for", "condition=Ready", "--timeout", "\(TestDeadline.seconds)s")
        .status == 0)
    let all = try aether.run("get", "all").output
    #expect(all.contains("cell/shop ") && all.contains("process/shop/api "), "\(all)")
    #expect(try aether.run("get", "cells,p", "-o", "name").output == "cell shop\nprocess shop/api\n")
    let path = "jsonpath={.items[?(@.metadata.labels.tier==\"web\")].metadata.name}"
    #expect(try aether.run("get", "processes", "-o", path).output == "shop/api")
    let columns = try aether.run("get", "cell/shop", "-o", "custom-columns=N:.metadata.name,P:.status.phase")
    #expect(columns.output == "N     P\nshop  Running\n", "\(columns)")
    try await aether.wait("it has written") { try !aether.run("logs", "shop/api").output.isEmpty }
    // The only process of the cell, and the home directory from its /etc/passwd.
    #expect(try aether.run("logs", "shop", "--since", "Tue Dec 1 10:00:00 UTC 2026").output == "/root\n")

    // A command that follows ends with its reader, though the process prints nothing more; bytes that are not UTF-8 would
    // reach the daemon as another name.
    let shell = try Installation.run(
      "/bin/bash",
      [
        "-c",
        #"timeout \#(TestDeadline.seconds) "$0" logs -f shop | grep -q root; echo "${PIPESTATUS[*]}"; "$0" exec shop -- cat $'bad\xff'; echo $?"#,
        Installation.programs + "/aether",
      ], environment: ["AETHER_CONFIG": aether.root + "/client.yaml"])
    #expect(shell.output == "141 0\n2\n" && shell.errors.contains("argument 5 is not valid UTF-8"), "\(shell)")

    let checked = try aether.run(
      "apply", "--dry-run", "-f", "-", input: "{kind: Cell, metadata: {name: shop}, spec: {hostname: other}}")
    #expect(checked.output.hasPrefix("cell shop valid: the cell is recreated"), "\(checked)")

    // A list can be applied again as it was printed, and `wait` refers to the latest specification.
    let list = try aether.run("get", "processes", "-o", "json").output.replacing("sleep 0.1", with: "sleep 0.2")
    let pid = try aether.status("process", "shop/api")["pid"]
    #expect(try aether.run("apply", "-f", "-", input: list).output == "process shop/api updated\n")
    #expect(try aether.run("wait", "process", "shop/api", "--timeout", "\(TestDeadline.seconds)s").status == 0)
    #expect(try aether.status("process", "shop/api")["pid"] != pid)

    // A missing resource does not prevent deleting the others.
    #expect(try aether.run("delete", "processes", "-l", "tier=web").output == "process shop/api deleted\n")
    let deleted = try aether.run("delete", "-f", folder)
    #expect(deleted.status == 4 && deleted.output == "cell shop deleted\n", "\(deleted)")
    #expect(try aether.run("get", "all").errors.contains("no resources"))
  }

  /// `--on-exit stop` stops each process like `delete`.
  @Test func workEndsInOrder() async throws {
    let aether = try Installation(configuration: "policy: {hostPaths: [/tmp]}\n")
    // The daemon's own directories are hidden from cells.
    let folder = aether.root + "-work"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer {
      aether.remove()
      try? FileManager.default.removeItem(atPath: folder)
    }
    try await aether.start(onExit: "stop")
    let own = "{kind: Cell, metadata: {name: own}, spec: {mounts: [{source: \(aether.root), target: /mnt}]}}"
    try aether.apply(own)
    try await aether.wait("it is refused, once a while") { try aether.status("cell", "own")["reason"] == "Invalid" }
    try aether.apply(
      """
      {kind: Cell, metadata: {name: c}, spec: {mounts: [{source: \(folder), target: /mnt, mode: readWrite}]}}
      ---
      kind: Process
      metadata: {name: c/p}
      spec:
        command: [/bin/sh, -c, 'trap "sleep 0.5; echo whole >/mnt/ended; exit" TERM; echo >/mnt/up; while :; do sleep 0.1; done']
        stop: {gracePeriod: 30s}
        restart: {policy: never}
      """)
    try await aether.wait("it runs") { FileManager.default.fileExists(atPath: folder + "/up") }
    try await aether.wait("its status says so") { try aether.status("process", "c/p")["phase"] == "Running" }
    aether.stop()
    #expect(try String(contentsOfFile: folder + "/ended", encoding: .utf8) == "whole\n")
    // It has not failed, so that the next daemon starts it again.
    try await aether.start(onExit: "stop")
    try await aether.wait("it runs again") { try aether.status("process", "c/p")["phase"] == "Running" }
    #expect(try aether.status("process", "c/p")["lastExit"]?["reason"] == "Stopped")
  }
}
