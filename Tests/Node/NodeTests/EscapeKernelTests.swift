import System
import Glibc
import Linux
import Testing

@testable import Node

/// Escapes through the kernel, which all cells share: settings, masked files, system calls, sockets.
@Suite struct EscapeKernelTests {
  /// core_pattern, modprobe, uevent_helper, sysrq-trigger, binfmt_misc, release_agent (CVE-2022-0492), cgroup limits
  /// (CVE-2023-25809): nothing below /proc/sys and /sys is writable. Tested with access(2), so that nothing is opened.
  @Test func kernelSettingsAreReadOnly() async throws {
    try await TestNode.with { node, _ in
      let cell = CellConfiguration(id: "c")
      _ = try await node.createCell(cell)
      let look = """
        import os
        def writable(path): return os.access(path, os.W_OK)
        found = [path for path in ['/proc/sysrq-trigger', '/proc/bus', '/proc/irq', '/proc/fs', '/proc/acpi'] if writable(path)]
        for root in ['/proc/sys', '/sys']:
            for folder, _, names in os.walk(root):
                found += [folder] if writable(folder) else []
                found += [folder + '/' + name for name in names if writable(folder + '/' + name)]
        print(len(found), *found[:5])
        """
      #expect(try await node.python(look, cell: "c") == "0\n")
      // Also with all capabilities that the cell may grant.
      #expect(try await node.python(look, cell: "c") { $0.capabilities = cell.capabilities } == "0\n")
    }
  }

  /// Kernel files that reveal something about the node and other cells are masked, and stay so when a process replaces
  /// /proc (CVE-2019-16884, CVE-2023-27561, CVE-2023-28642).
  @Test func maskedFilesStayMasked() async throws {
    try await TestNode.with { node, test in
      let read = """
        import os
        for path in ['/proc/kcore', '/proc/keys', '/proc/timer_list', '/proc/timer_stats', '/proc/sched_debug',
                     '/proc/interrupts', '/proc/latency_stats', '/proc/acpi', '/proc/scsi', '/sys/firmware',
                     '/sys/devices/virtual/powercap']:
            try: seen = os.listdir(path) if os.path.isdir(path) else open(path, 'rb').read(1)
            except OSError: continue
            if seen: print(path)
        """
      _ = try await node.createCell(CellConfiguration(id: "plain"))
      #expect(try await node.python(read, cell: "plain") == "")
      let image = try test.makeImage()
      var cell = CellConfiguration(id: "image")
      cell.root = .directory(image, .overlay(upper: nil))
      cell.mounts = TestNode.imageMounts
      _ = try await node.createCell(cell)
      let (text, _) = try await node.run(
        """
        mkdir /other; mv /proc /other/ 2>&1; rmdir /proc 2>&1; ln -sfn /other /proc 2>&1; umount /proc/keys 2>&1
        echo; stat -f -c %T /proc/version
        """, cell: "image"
      ) { $0.capabilities = cell.capabilities }
      #expect(text.hasSuffix("\nproc\n"), "\(text)")
      #expect(try await node.python(read, cell: "image") == "")
      try await node.removeCell("image")
      // An image with a link instead of /proc.
      symlink("other", image + "/proc")
      try Files.makeDirectory(image + "/other", mode: 0o755)
      cell.id = "link"
      if (try? await node.createCell(cell)) != nil {
        #expect(try await node.run("stat -f -c %T /proc/version", cell: "link").text == "proc\n")
        #expect(try await node.python(read, cell: "link") == "")
      }
    }
  }

  /// System calls that change mounts (CVE-2021-41133), open files by handle, access other processes or keyrings (which
  /// namespaces do not separate), or have a history of kernel vulnerabilities, such as io_uring. The arguments have no
  /// effect if a call is allowed.
  @Test func dangerousCallsAreRefused() async throws {
    let names = [
      "mount", "umount2", "open_tree", "move_mount", "fsopen", "fsconfig", "fsmount", "fspick", "mount_setattr",
      "pivot_root", "setns", "unshare", "open_by_handle_at", "ptrace", "process_vm_readv", "process_vm_writev",
      "pidfd_getfd", "kcmp", "add_key", "request_key", "keyctl", "io_uring_setup", "io_uring_enter",
      "io_uring_register", "bpf", "perf_event_open", "userfaultfd", "init_module", "finit_module", "kexec_load",
      "sethostname", "settimeofday",
    ]
    let numbers = Dictionary(uniqueKeysWithValues: SeccompFilter.refused.map { ($0.name, $0.number) })
    let calls = try names.map { "'\($0)': \(try #require(numbers[$0], "\($0)"))" }.joined(separator: ", ")
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let text = try await node.python(
        """
        import ctypes, errno, socket
        libc = ctypes.CDLL(None, use_errno=True)
        def call(*words):
            ctypes.set_errno(0)
            libc.syscall(*(ctypes.c_long(word) for word in words))
            return ctypes.get_errno()
        closed = (errno.EPERM, errno.ENOSYS)
        for name, number in {\(calls)}.items():
            if call(number, -1, -1, -1, -1, -1) not in closed: print(name)
            # The same with the mark of the x32 calls.
            if call(number | 0x40000000, -1, -1, -1, -1, -1) not in closed: print(name, 'as x32')
        for name, family, kind in [('vsock', 40, socket.SOCK_STREAM), ('alg', 38, socket.SOCK_SEQPACKET),
                                   ('packet', 17, socket.SOCK_RAW)]:
            try: socket.socket(family, kind, 0).close(); print(name)
            except OSError: pass
        """, cell: "c")
      #expect(text == "")
    }
  }

  /// CVE-2020-15257: abstract sockets of the node and those on its loopback are not reachable; the node itself uses no
  /// abstract sockets, so cells that share its network find none either.
  @Test func socketsOfTheNodeAreOutOfReach() async throws {
    try await TestNode.with { node, test in
      let name = "aether-guard-\(test.instance)"
      let servers = try [LocalServer(abstract: name), LocalServer()]
      defer { for server in servers { close(server.descriptor) } }
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let text = try await node.python(
        """
        import socket
        for family, address in [(socket.AF_UNIX, b'\\0\(name)'), (socket.AF_INET, ('127.0.0.1', \(servers[1].port)))]:
            try: socket.socket(family).connect(address); print('connected to', address)
            except OSError: pass
        """, cell: "c")
      #expect(text == "")
      let sockets = String(decoding: try Files.read("/proc/net/unix", limit: 16 << 20), as: UTF8.self)
      #expect(sockets.contains("@" + name))
      #expect(!sockets.split(separator: "\n").contains { $0.contains(" @") && $0.contains(test.directory) })
    }
  }

  /// No process in a cell has access to a terminal of the node, with which CVE-2017-5226, CVE-2016-10124 and
  /// CVE-2023-28100 start.
  @Test func noTerminalOfTheNode() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let ask = """
        import os
        try: os.close(os.open('/dev/tty', os.O_RDWR)); print('has a terminal')
        except OSError: print('none')
        print(*os.listdir('/dev/pts'))
        """
      #expect(try await node.python(ask, cell: "c") == "none\nptmx\n")
      let session = try await node.exec(
        cell: "c", ProcessConfiguration(id: "x", arguments: ["/usr/bin/python3", "-c", ask]))
      #expect(String(decoding: await session.collect().output, as: UTF8.self) == "none\nptmx\n")
      // A process that requests a terminal gets one that belongs to the cell.
      let own = try await node.python("import os; print(os.ttyname(0), *sorted(os.listdir('/dev/pts')))", cell: "c") {
        $0.terminal = .init()
      }
      #expect(own == "/dev/pts/0 0 ptmx\r\n", "\(own)")
    }
  }
}

/// A server on the node for the test.
private struct LocalServer {
  let descriptor: Int32
  var port: UInt16 = 0

  /// Listens on an abstract Unix socket.
  init(abstract name: String) throws {
    descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0[1...].copyBytes(from: name.utf8) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + 1 + name.utf8.count)
    try #require(LocalServer.listens(descriptor, &address, length))
  }

  /// Listens on a free port on loopback.
  init() throws {
    descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    for port in (UInt16(20_000)..<32_000).shuffled().prefix(200) {
      var address = sockaddr_in()
      address.sin_family = sa_family_t(AF_INET)
      address.sin_port = port.bigEndian
      address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
      guard LocalServer.listens(descriptor, &address, socklen_t(MemoryLayout<sockaddr_in>.size)) else { continue }
      self.port = port
      return
    }
    throw Unexpected()
  }

  private static func listens<Address>(_ server: Int32, _ address: inout Address, _ length: socklen_t) -> Bool {
    withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(server, $0, length) == 0 && listen(server, 4) == 0 }
    }
  }
}
