import System
import Foundation
import Glibc
import Testing

@testable import Node

/// Escapes through files of the node: leaked descriptors, links in images and volumes, devices, mount propagation.
@Suite struct EscapeFileTests {
  /// CVE-2024-21626: the working directory is a directory of the node that the runtime has open, by its descriptor
  /// number or through a link that the process created before.
  @Test func aWorkingDirectoryIsInside() async throws {
    try await TestNode.with { node, test in
      try test.makeSecret()
      var cell = CellConfiguration(id: "c")
      cell.mounts = [.memory(target: "/media", bytes: 65_536)]
      _ = try await node.createCell(cell)
      _ = try await node.run("for n in $(seq 3 30); do ln -s /proc/self/fd/$n /media/$n; done", cell: "c")
      let look = "for up in . .. ../.. ../../.. ../../../.. ../../../../..; do cat $up/secret 2>/dev/null; done; true"
      for number in 3...30 {
        for directory in ["/proc/self/fd/\(number)", "/media/\(number)"] {
          // Rejecting the process is fine as well.
          let started = try? await node.run(look, cell: "c") { $0.directory = directory }
          #expect(started?.text.contains(TestNode.secret) != true, "\(directory)")
          var command = ProcessConfiguration(id: "x", arguments: ["/bin/sh", "-c", look])
          command.directory = directory
          if let session = try? await node.exec(cell: "c", command) {
            let output = String(decoding: await session.collect().output, as: UTF8.self)
            #expect(!output.contains(TestNode.secret), "exec in \(directory)")
          }
        }
      }
      #expect(try await node.run("pwd", cell: "c") { $0.directory = "/usr/lib" }.text == "/usr/lib\n")
    }
  }

  /// CVE-2016-8649, and the cause of CVE-2024-21626: a process in a cell has only its three standard streams open.
  @Test func nothingOfTheNodeIsOpen() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let show = """
        import os
        # The folder that is read here is open meanwhile.
        print(*sorted(name for name in os.listdir('/proc/self/fd') if os.path.lexists('/proc/self/fd/' + name)))
        """
      #expect(try await node.python(show, cell: "c") == "0 1 2\n")
      let session = try await node.exec(
        cell: "c", ProcessConfiguration(id: "x", arguments: ["/usr/bin/python3", "-c", show]))
      #expect(String(decoding: await session.collect().output, as: UTF8.self) == "0 1 2\n")
    }
  }

  /// Without input, a process reads the cell's own /dev/null. If it were the node's device, user 0 of the cell could
  /// change its mode for the whole node; the test does not try to.
  @Test func standardInputIsNotTheNodesDevice() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      let text = try await node.python(
        """
        import os
        null = os.fstat(0)
        print('own' if null.st_dev == os.stat('/dev').st_dev or null.st_uid != os.getuid() else 'of the node')
        """, cell: "c")
      #expect(text == "own\n")
    }
  }

  /// CVE-2019-18837, CVE-2024-45310: links in an image cannot redirect a mount, or the creation of a mount point, out
  /// of the image.
  @Test func linksInAnImageLeadNoMountOut() async throws {
    try await TestNode.with { node, test in
      let victim = test.directory + "/victim"
      try Files.makeDirectory(victim, mode: 0o777)
      chmod(victim, 0o777)
      let image = try test.makeImage()
      symlink(victim, image + "/direct")
      symlink("../../../../../../../.." + victim, image + "/relative")
      symlink("/proc/1/root" + victim, image + "/process")
      for (index, target) in ["/direct/new", "/relative/new/deep", "/process/new", "/direct", "/relative"].enumerated()
      {
        for mode in [RootFileSystem.Mode.readWrite, .overlay(upper: nil)] {
          var cell = CellConfiguration(id: "c\(index)")
          cell.root = .directory(image, mode)
          cell.mounts = TestNode.imageMounts + [.memory(target: target, bytes: 4096)]
          if (try? await node.createCell(cell)) != nil {
            #expect(try await node.run("echo works", cell: cell.id).text == "works\n")
            try await node.removeCell(cell.id)
          }
          #expect(try Files.names(in: victim) == [], "\(target)")
        }
      }
    }
  }

  /// CVE-2021-30465, CVE-2019-19921: another cell replaces the mount point by a link while the root is being assembled.
  @Test func aMountPointThatIsReplacedMeanwhile() async throws {
    try await TestNode.with { node, test in
      let victim = test.directory + "/victim"
      let image = try test.makeImage()
      for path in [victim, image + "/data"] {
        try Files.makeDirectory(path, mode: 0o777)
        chmod(path, 0o777)
      }
      chmod(image, 0o777)
      symlink(victim, image + "/link")
      var other = CellConfiguration(id: "other")
      other.mounts = [.bind(source: image, target: "/mnt", readOnly: false, recursive: false)]
      _ = try await node.createCell(other)
      let exchange = """
        import ctypes
        libc = ctypes.CDLL(None, use_errno=True)
        assert libc.renameat2(-100, b'/mnt/data', -100, b'/mnt/link', 2) == 0, ctypes.get_errno()
        print('on', flush=True)
        while True: libc.renameat2(-100, b'/mnt/data', -100, b'/mnt/link', 2)
        """
      try await node.startProcess(
        cell: "other", ProcessConfiguration(id: "swap", arguments: ["/usr/bin/python3", "-c", exchange]))
      for await entry in try node.logs(cell: "other", process: "swap", follow: true) {
        try #require(entry.text == "on")
        break
      }
      var made = 0
      for round in 0..<60 {
        var cell = CellConfiguration(id: "c")
        cell.root = .directory(image, .readWrite)
        cell.mounts = TestNode.imageMounts + [.memory(target: "/data/new\(round)", bytes: 4096)]
        guard (try? await node.createCell(cell)) != nil else { continue }
        made += 1
        try await node.removeCell("c")
      }
      #expect(try Files.names(in: victim) == [])
      #expect(made > 0)
    }
  }

  /// CVE-2025-31133, CVE-2025-52565, CVE-2026-41579: an image contains devices, or links in their place.
  @Test(arguments: ["dev", "dev/null", "dev/console", "dev/pts", "dev/ptmx"])
  func anImageBringsNoDevices(_ name: String) async throws {
    try await TestNode.with { node, test in
      let victim = test.directory + "/victim"
      try Files.makeDirectory(victim, mode: 0o777)
      chmod(victim, 0o777)
      try Files.replace(victim + "/file", with: Array("as it was".utf8), mode: 0o666)
      let image = try test.makeImage()
      if name != "dev" { try Files.makeDirectory(image + "/dev", mode: 0o755) }
      symlink(name == "dev" ? victim : victim + "/file", "\(image)/\(name)")
      for mode in [RootFileSystem.Mode.readWrite, .overlay(upper: nil)] {
        var cell = CellConfiguration(id: "c")
        cell.root = .directory(image, mode)
        cell.mounts = TestNode.imageMounts
        if (try? await node.createCell(cell)) != nil {
          let (text, _) = try await node.run(
            "stat -L -c '%t:%T' /dev/null; echo x > /dev/null; cat /proc/keys /proc/timer_list 2>/dev/null | wc -c",
            cell: "c")
          #expect(text == "1:3\n0\n", "\(text)")
          try await node.removeCell("c")
        }
        #expect(try Files.names(in: victim) == ["file"])
        #expect(try Files.text(victim + "/file") == "as it was")
      }
    }
  }

  /// Device nodes in an image, or created by a process, cannot be opened. The test uses a harmless one: /dev/full.
  @Test func deviceNodesDoNotOpen() async throws {
    try await TestNode.with { node, test in
      let image = try test.makeImage()
      try #require(mknod(image + "/full", S_IFCHR | 0o666, 0x107) == 0)
      chmod(image + "/full", 0o666)
      for mode in [RootFileSystem.Mode.readOnly, .readWrite, .overlay(upper: nil)] {
        var cell = CellConfiguration(id: "c")
        cell.root = .directory(image, mode)
        cell.mounts = TestNode.imageMounts + [.bind(source: image, target: "/usr/share", readOnly: false)]
        for name in ["proc", "sys", "dev", "tmp", "run"] { try Files.makeDirectory("\(image)/\(name)", mode: 0o755) }
        _ = try await node.createCell(cell)
        let text = try await node.python(
          """
          import os
          for path in ['/full', '/usr/share/full']:
              assert os.path.exists(path)
              try: os.close(os.open(path, os.O_RDONLY)); print('opened', path)
              except PermissionError: pass
          for folder in ['/tmp', '/dev/shm', '/usr/share']:
              try:
                  os.mknod(folder + '/made', 0o020666, 0x107)
                  os.close(os.open(folder + '/made', os.O_RDONLY)); print('opened', folder)
              except OSError: pass
          """, cell: "c")
        #expect(text == "", "\(mode)")
        try await node.removeCell("c")
        unlink(image + "/made")
      }
    }
  }

  /// A mount created later on the node does not appear in a cell, and vice versa.
  @Test func mountsDoNotSpread() async throws {
    try await TestNode.with { node, test in
      let shared = test.directory + "/shared"
      for path in [shared, shared + "/inner"] { try Files.makeDirectory(path, mode: 0o755) }
      var cell = CellConfiguration(id: "c")
      cell.mounts = [.bind(source: shared, target: "/mnt", readOnly: false)]
      _ = try await node.createCell(cell)
      try #require(command("/bin/mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", shared + "/inner") == 0)
      defer { _ = try? command("/bin/umount", shared + "/inner") }
      try Files.replace(shared + "/inner/later", with: [1])
      let (text, _) = try await node.run(
        "ls /mnt/inner; grep -cE ' (shared|master|propagate_from):' /proc/self/mountinfo", cell: "c")
      #expect(text == "0\n", "\(text)")
    }
  }

  /// Most cells assemble their roots on one directory, through which nothing of one may reach another.
  @Test func aReportOfMountsStaysWithItsCell() async throws {
    try await TestNode.with { node, test in
      let shared = test.directory + "/shared"
      try Files.makeDirectory(shared, mode: 0o755)
      // It has no idmapped mounts.
      try #require(command("/bin/mount", "-t", "ramfs", "ramfs", shared) == 0)
      defer { _ = try? command("/bin/umount", shared) }
      var unmapped = CellConfiguration(id: "unmapped")
      unmapped.mounts = [.bind(source: shared, target: "/mnt", readOnly: false)]
      for cell in [CellConfiguration(id: "before"), unmapped, CellConfiguration(id: "after")] {
        _ = try await node.createCell(cell)
        #expect(try await node.run("cat /etc/hostname", cell: cell.id).text == cell.id + "\n")
      }
      let notices = await node.exposures(of: ["before", "unmapped", "after"])
      #expect(Array(notices.keys) == ["unmapped"])
      #expect(await node.mountNotice(cell: "unmapped")?.hasPrefix("/mnt can be written only") == true)
      #expect(try Files.names(in: test.options.directories.sharedStage) == [])
    }
  }

  /// Runs a program on the node and returns its exit code.
  private func command(_ program: String, _ arguments: String...) throws -> Int32 {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: program)
    process.arguments = arguments
    try process.run()
    process.waitUntilExit()
    return process.terminationStatus
  }
}
