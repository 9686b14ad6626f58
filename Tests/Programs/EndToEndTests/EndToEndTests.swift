import Deadlines
import Foundation
import JSON
import Testing

/// Tests the system as a user does: with the real daemon, command line and processes.
@Suite(.serialized) struct EndToEndTests {
  static func hello(_ hostPort: Int) -> String {
    """
    apiVersion: aether/v1
    kind: Cell
    metadata: {name: hello}
    spec:
      limits: {cpu: 500m, memory: 128Mi, processes: 64}
      ports: [{port: 8080, hostPort: \(hostPort)}]
    ---
    kind: Process
    metadata: {name: hello/web}
    spec:
      command:
        - /usr/bin/python3
        - -u
        - -c
        - |
          from http.server import BaseHTTPRequestHandler, HTTPServer
          class Hello(BaseHTTPRequestHandler):
              def do_GET(self):
                  self.send_response(200)
                  self.end_headers()
                  self.wfile.write(b"hello\\n")
          HTTPServer(("", 8080), Hello).serve_forever()
      user: 65534
      group: 65534
    """
  }

  @Test func tour() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    let hostPort = try Installation.freePort()
    try aether.apply(EndToEndTests.hello(hostPort))
    #expect(try aether.run("wait", "process", "hello/web", "--timeout", "60s").status == 0)
    try aether.rememberCells()

    let table = try aether.run("get", "cells").output
    #expect(table.hasPrefix("NAME"))
    #expect(table.contains("hello") && table.contains("Running"))
    try await aether.wait("the published port answers") {
      try Installation.run("/usr/bin/curl", ["-s", "-m", "\(TestDeadline.seconds)", "http://127.0.0.1:\(hostPort)/"])
        .output == "hello\n"
    }
    try await aether.wait("the request is in the log") {
      try aether.run("logs", "hello/web").output.contains("GET / HTTP/1.1")
    }
    let inside = try aether.run("exec", "hello", "--", "sh", "-c", "hostname; cat /proc/self/status; exit 3")
    #expect(inside.status == 3)
    #expect(inside.output.hasPrefix("hello\n"))
    #expect(inside.output.contains("NoNewPrivs:\t1") && inside.output.contains("CapEff:\t0000000000000000"))
    #expect(try aether.run("exec", "-i", "hello", "--", "tr", "a-z", "A-Z", input: "abc").output == "ABC")
    #expect(try aether.run("exec", "hello", "--", "touch", "/etc/x").status != 0)
    #expect(try aether.run("describe", "cell", "hello").output.contains("Processes:"))
    #expect(try aether.run("top", "--once").output.hasPrefix("KIND"))
    #expect(try aether.run("apply", "-f", "-", input: EndToEndTests.hello(hostPort)).output.contains("unchanged"))

    #expect(try aether.run("delete", "cell", "hello").status == 0)
    #expect(try aether.run("get", "processes", "-o", "name").output == "")
    #expect(try aether.remainsOfCells() == [])
    aether.stop()
    #expect(try aether.remains() == [])
  }

  @Test func aMemoryLimitIsReported() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    try aether.apply(
      """
      kind: Cell
      metadata: {name: limits}
      ---
      kind: Process
      metadata: {name: limits/eater}
      spec:
        command: [/usr/bin/python3, -c, "data = []\\nwhile True: data.append(bytearray(1 << 20))"]
        limits: {memory: 32Mi}
        restart: {policy: onFailure, limit: 2, backoffMin: 50ms}
      """)
    #expect(try aether.run("wait", "process", "limits/eater", "--for", "phase=Failed", "--timeout", "60s").status == 0)
    let status = try aether.status("process", "limits/eater")
    #expect(status["reason"] == "OOMKilled")
    #expect(status["restarts"]?.integerValue == 2)
    #expect(status["limit"]?["kind"] == "Process")
    #expect(status["limit"]?["bytes"]?.integerValue == 33_554_432)
  }

  @Test func workOutlivesTheDaemon() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start(onExit: "keep")
    try aether.apply(
      """
      kind: Cell
      metadata: {name: long}
      ---
      kind: Process
      metadata: {name: long/counter}
      spec: {command: [/bin/sh, -c, "i=0; while :; do i=$((i+1)); echo line $i; sleep 0.05; done"]}
      ---
      kind: Process
      metadata: {name: long/short}
      spec: {command: [/bin/sh, -c, "sleep 2; exit 7"], restart: {policy: never}}
      """)
    try aether.run("wait", "process", "long/counter", "--timeout", "60s")
    try aether.run("wait", "process", "long/short", "--timeout", "60s")
    let before = try aether.status("process", "long/counter")
    aether.kill()
    try await Task.sleep(for: .seconds(3))
    try await aether.start(onExit: "keep")
    try await aether.wait("the exit code is known") {
      try aether.status("process", "long/short")["exitCode"]?.integerValue == 7
    }
    let after = try aether.status("process", "long/counter")
    #expect(after["pid"] == before["pid"])
    #expect(after["startedAt"] == before["startedAt"])
    #expect(after["restarts"]?.integerValue == 0)
    var lines: [Substring] = []
    try await aether.wait("it has written more than 60 lines") {
      lines = try aether.run("logs", "long/counter").output.split(separator: "\n")
      return lines.count > 60
    }
    #expect(lines.enumerated().allSatisfy { $0.element == "line \($0.offset + 1)" })
    #expect(try aether.run("delete", "cell", "long").status == 0)
  }

  /// `logs -f` continues after a restart of the daemon without a gap, and ends with the process, also if that is
  /// deleted.
  @Test func aFollowedLogEndsWithItsProcess() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start(onExit: "keep")
    try aether.apply(
      """
      {kind: Cell, metadata: {name: c}}
      ---
      kind: Process
      metadata: {name: c/job}
      spec: {command: [/bin/sh, -c, "seq 4; sleep 9; seq 5 8"], restart: {policy: never}}
      ---
      {kind: Process, metadata: {name: c/server}, spec: {command: [/bin/sh, -c, "echo up; sleep 9999"]}}
      """)
    func follow(_ name: String) throws -> Child {
      #expect(try aether.run("wait", "process", "c/\(name)").status == 0)
      return try Child(
        Installation.programs + "/aether", ["logs", "-f", "c/\(name)"],
        environment: ["AETHER_CONFIG": aether.root + "/client.yaml"], output: "\(aether.root)/\(name).txt",
        errors: "/dev/null")
    }
    func text(_ name: String) throws -> String {
      try String(contentsOfFile: "\(aether.root)/\(name).txt", encoding: .utf8)
    }
    func end(of reader: Child) async throws -> Int32 {
      try await aether.wait("logs -f ends") {
        try String(contentsOfFile: "/proc/\(reader.pid)/stat", encoding: .utf8).contains(") Z ")
      }
      return reader.wait()
    }
    let (job, server) = (try follow("job"), try follow("server"))
    try await aether.wait("both are read") { try text("job").hasPrefix("1\n2\n3\n4\n") && text("server") == "up\n" }
    aether.kill()
    try await aether.start(onExit: "keep")
    #expect(try await end(of: job) == 0)
    #expect(try text("job") == "1\n2\n3\n4\n5\n6\n7\n8\n")
    #expect(try aether.run("delete", "process", "c/server").status == 0)
    #expect(try await end(of: server) == 0)
    #expect(try text("server") == "up\n")
  }

  /// The terminal mode is restored however `exec -it` ends.
  @Test func theTerminalStaysAsItWas() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    try aether.apply("{kind: Cell, metadata: {name: c}}")
    #expect(try aether.run("wait", "cell", "c").status == 0)
    let program = """
      import fcntl, pty, signal, subprocess, sys, termios, time
      # Threads of the tests block signals, and that is inherited.
      signal.pthread_sigmask(signal.SIG_SETMASK, [])
      for number in signal.SIGTERM, signal.SIGHUP:
        master, end = pty.openpty()
        before = termios.tcgetattr(end)[:4]
        command = subprocess.Popen(sys.argv[1:], stdin=end, stdout=end, stderr=end, start_new_session=True,
          preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
        while termios.tcgetattr(end)[:4] == before and command.poll() is None: time.sleep(0.05)
        command.send_signal(number)
        print(command.wait(\(TestDeadline.seconds)), termios.tcgetattr(end)[:4] == before)
      """
    let seen = try Installation.run(
      "/usr/bin/python3", ["-c", program, Installation.programs + "/aether", "exec", "-it", "c", "--", "sleep", "600"],
      environment: ["AETHER_CONFIG": aether.root + "/client.yaml"])
    #expect(seen.output == "-15 True\n-1 True\n", "\(seen)")
  }

  /// As an unprivileged user: features that need root are reported, and everything else runs in a user namespace.
  @Test func rootless() async throws {
    let aether = try Installation(user: 65534)
    defer { aether.remove() }
    try await aether.start()
    let hostPort = try Installation.freePort()
    try aether.apply(
      """
      kind: Cell
      metadata: {name: small}
      spec:
        namespaces: {user: true}
        root: {path: /, mode: readOnly}
        ports: [{port: 8080, hostPort: \(hostPort)}]
      ---
      kind: Process
      metadata: {name: small/web}
      spec: {command: [/usr/bin/python3, -m, http.server, "8080", --directory, /etc/apt]}
      ---
      kind: Cell
      metadata: {name: limited}
      spec: {namespaces: {user: true}, limits: {memory: 64Mi}}
      """)
    #expect(try aether.run("wait", "process", "small/web", "--timeout", "60s").status == 0)
    try await aether.wait("the published port answers") {
      try Installation.run("/usr/bin/curl", ["-s", "-m", "\(TestDeadline.seconds)", "http://127.0.0.1:\(hostPort)/"])
        .output
        .contains("sources.list")
    }
    let inside = try aether.run("exec", "small", "--", "sh", "-c", "id -u; cat /proc/self/uid_map")
    #expect(inside.output.split(separator: "\n").map { $0.split(separator: " ") } == [["0"], ["0", "65534", "1"]])
    #expect(try aether.run("exec", "small", "--", "touch", "/etc/x").status != 0)
    try await aether.wait("a limit that cannot be kept is refused in so many words") {
      let message = try aether.status("cell", "limited")["message"]?.stringValue ?? ""
      return message.contains("need root")
    }
    #expect(try aether.run("delete", "cell", "small", "limited").status == 0)
    #expect(try aether.remainsOfCells() == [])
    aether.stop()
    #expect(try aether.remains() == [])
  }
}
