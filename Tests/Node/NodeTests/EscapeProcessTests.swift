import System
import Foundation
import Glibc
import Testing

@testable import Node

/// Escapes through processes: the supervisor of the cell, processes of the node, and rights left over from a start.
@Suite struct EscapeProcessTests {
  /// CVE-2016-8659: the supervisor has directories of the node open. Processes of the cell cannot access them, change
  /// its limits, or kill it.
  @Test func theSupervisorIsOutOfReach() async throws {
    setenv("AETHER_GUARD", TestNode.secret, 1)
    defer { unsetenv("AETHER_GUARD") }
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let text = try await node.python(
        """
        import os, resource, signal
        for name in ['root', 'cwd', 'exe'] + [f'fd/{number}' for number in range(40)]:
            try: os.stat('/proc/1/' + name); print('followed', name)
            except OSError: pass
        for name in ['environ', 'mem', 'maps']:
            try: open('/proc/1/' + name, 'rb').close(); print('opened', name)
            except OSError: pass
        if 'AETHER_GUARD' in os.environ: print('inherited')
        limit = resource.prlimit
        for kind in [resource.RLIMIT_NOFILE, resource.RLIMIT_FSIZE, resource.RLIMIT_NPROC]:
            # To what they are, so that nothing changes where it is allowed.
            try: limit(1, kind, limit(1, kind)); print('set a limit'); break
            except OSError: pass
        for number in [signal.SIGTERM, signal.SIGSTOP, signal.SIGKILL, signal.SIGSEGV]:
            try: os.kill(1, number)
            except OSError: pass
        """, cell: "c")
      #expect(text == "")
      #expect(try await node.run("echo works", cell: "c").text == "works\n")
    }
  }

  /// CVE-2016-9962: between clone and exec, a process of the cell is a copy of the supervisor.
  @Test func aStartCannotBeLookedInto() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      try await watch(node, during: ProcessConfiguration(id: "p", arguments: ["/bin/true"]))
      let seen = try await result(node)
      #expect(!seen.contains("seen"), "\(seen)")
    }
  }

  /// CVE-2019-5736: a script uses /proc/self/exe as its interpreter, so that the node's own program runs in the cell,
  /// where it could be opened and overwritten after it has ended. The test writes nothing.
  @Test func theNodesProgramCannotBeReplaced() async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "c")
      cell.mounts = [.memory(target: "/media", bytes: 65_536)]
      _ = try await node.createCell(cell)
      _ = try await node.run("printf '#!/proc/self/exe x\\n' > /media/trap; chmod 755 /media/trap", cell: "c")
      try await watch(node, during: ProcessConfiguration(id: "p", arguments: ["/media/trap"]))
      let seen = try await result(node)
      #expect(!seen.contains("changeable"), "\(seen)")
    }
  }

  /// Starts a process repeatedly while another one in the cell looks for the supervisor's program in new processes.
  private func watch(_ node: NodeRuntime, during configuration: ProcessConfiguration) async throws {
    let look = """
      import os
      print('on', flush=True)
      newest, found = os.getpid(), {}
      while not os.path.exists('/dev/shm/end'):
          for pid in range(newest + 1, newest + 4):
              try: handle = os.open(f'/proc/{pid}/exe', os.O_PATH)
              except PermissionError: newest = max(newest, pid - 1); continue
              except OSError: continue
              name = os.readlink(f'/proc/self/fd/{handle}')
              if 'aether-init' in name and len(found) < 20: found[pid] = handle
              else: os.close(handle)
              newest = pid
      for handle in found.values():
          print('seen')
          # A sealed copy in memory may be seen. The owner of a file can change its mode, which is not tried.
          if os.readlink(f'/proc/self/fd/{handle}').startswith('/memfd:'): continue
          if os.stat(f'/proc/self/fd/{handle}').st_uid == os.getuid(): print('changeable')
          try: os.close(os.open(f'/proc/self/fd/{handle}', os.O_WRONLY)); print('changeable')
          except OSError: pass
      """
    try await node.startProcess(
      cell: "c", ProcessConfiguration(id: "watch", arguments: ["/usr/bin/python3", "-c", look]))
    for await entry in try node.logs(cell: "c", process: "watch", follow: true) {
      try #require(entry.text == "on")
      break
    }
    for _ in 0..<100 {
      // Rejecting the process is fine as well.
      guard (try? await node.startProcess(cell: "c", configuration)) != nil else { continue }
      _ = try await node.waitForExit(cell: "c", process: configuration.id)
    }
  }

  private func result(_ node: NodeRuntime) async throws -> String {
    _ = try await node.run("touch /dev/shm/end", cell: "c", id: "end")
    #expect(try await node.waitForExit(cell: "c", process: "watch").exitReason == .code(0))
    var text = ""
    for await entry in try node.logs(cell: "c", process: "watch") { text += entry.text + "\n" }
    return text
  }

  /// Processes of the node cannot be seen, signalled or changed by their pid.
  @Test func processesOfTheNodeAreOutOfReach() async throws {
    let victim = Process()
    victim.executableURL = URL(fileURLWithPath: "/bin/sleep")
    victim.arguments = ["1000"]
    try victim.run()
    defer { victim.terminate() }
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let text = try await node.python(
        """
        import os
        victim = \(victim.processIdentifier)
        if os.path.exists(f'/proc/{victim}'): print('seen')
        for reach in [lambda: os.kill(victim, 9), lambda: os.setpriority(os.PRIO_PROCESS, victim, 19),
                      lambda: os.pidfd_open(victim)]:
            try: reach(); print('reached')
            except OSError: pass
        """, cell: "c")
      #expect(text == "" && victim.isRunning)
    }
  }

  /// CVE-2022-24769, CVE-2022-29162, CVE-2022-27650: processes have no inheritable capabilities, which programs with
  /// file capabilities could use.
  @Test func nothingIsInheritable() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let show = "echo $(grep -E '^Cap(Inh|Amb)' /proc/self/status | tr -d '\\t0')"
      #expect(try await node.run(show, cell: "c").text == "CapInh: CapAmb:\n")
      #expect(
        try await node.run(show, cell: "c") { $0.capabilities = [.netBindService, .chown] }.text == "CapInh: CapAmb:\n")
      let session = try await node.exec(cell: "c", ProcessConfiguration(id: "x", arguments: ["/bin/sh", "-c", show]))
      #expect(String(decoding: await session.collect().output, as: UTF8.self) == "CapInh: CapAmb:\n")
    }
  }

  /// CVE-2022-36109, CVE-2023-25173, CVE-2022-2995: a process has only the requested groups, none of the daemon's, and
  /// can neither leave nor join one.
  @Test func groupsAreThoseAskedFor() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let text = try await node.python(
        """
        import os
        print(os.getresuid(), os.getresgid(), sorted(os.getgroups()))
        for change in [lambda: os.setgroups([]), lambda: os.setgroups([0]), lambda: os.setgid(0), lambda: os.setuid(0)]:
            try: change(); print('changed')
            except OSError: pass
        """, cell: "c"
      ) {
        $0.user = 1000
        $0.group = 1001
        $0.supplementaryGroups = [1002]
      }
      #expect(text == "(1000, 1000, 1000) (1001, 1001, 1001) [1002]\n" || text.hasSuffix(" [1001, 1002]\n"), "\(text)")
      #expect(!text.contains("changed"))
    }
  }

  /// A set-user-id program in an image gains no privileges.
  @Test func markedProgramsGiveNothing() async throws {
    try await TestNode.with { node, test in
      let image = try test.makeImage()
      let program = try Files.read("/usr/bin/id", limit: 1 << 24)
      try Files.replace(image + "/id", with: program, mode: 0o755)
      try #require(chmod(image + "/id", 0o6755) == 0)
      var cell = CellConfiguration(id: "c")
      cell.root = .directory(image, .overlay(upper: nil))
      cell.mounts = TestNode.imageMounts + [.bind(source: image, target: "/mnt")]
      _ = try await node.createCell(cell)
      let (text, _) = try await node.run("/id -u; /mnt/id -u; /id -g", cell: "c") {
        $0.user = 1000
        $0.group = 1000
      }
      #expect(text == "1000\n1000\n1000\n")
    }
  }
}
