import BenchDaemon
import BenchReport
import Glibc
import JSON
import System

/// Machines have 256 MiB and one processor. Times are those of a client of the REST API unless a row names a command.
struct MachineBench {
  let daemon: BenchDaemon
  let user: BenchUser
  let scratch: String
  var report = BenchReport(name: "machines")

  /// Bare QEMU has the processor and kernel arguments of ours, no devices, and an init that prints one line. It boots both
  /// the whole kernel and one that omits the same parts as ours.
  mutating func boots() async throws {
    let script = "mkdir $0 && cd $0 && cp /bin/busybox echo && echo echo | busybox cpio -o -H newc >initrd"
    _ = try Command(["sh", "-c", script, scratch + "/bare"]).run()
    let words = try Files.text("/proc/\(await create("dev", ["memory": "256Mi"])["pid"]?.integerValue ?? 0)/cmdline")
      .split(separator: "\0").map(String.init)
    func ours(_ option: String) -> String { words.drop { $0 != option }.dropFirst().first ?? "" }
    func bare(_ arguments: [Substring]) throws -> Double {
      let command = Command([
        words[0], "-M", "microvm,pit=on,pic=on,rtc=on,x-option-roms=off", "-accel", ours("-accel"), "-cpu",
        ours("-cpu"),
        "-m", "256", "-nodefaults", "-no-reboot", "-display", "none", "-serial", "stdio",
        "-kernel", daemon.programs + "/guest/vmlinux", "-initrd", scratch + "/bare/initrd",
        "-append", arguments.joined(separator: " ") + " loglevel=0 rdinit=/echo -- ready",
      ])
      let watch = Stopwatch()
      var seconds = 0.0
      guard try command.run(onFirstOutput: { seconds = watch.seconds }).hasPrefix("ready") else {
        throw Command.Failure(description: "bare QEMU did not boot")
      }
      return seconds
    }
    let arguments = ours("-append").split(separator: " ")
    var (ready, inner, peer, trimmed) = (Samples(), Samples(), Samples(), Samples())
    for _ in 0..<5 {
      peer.append(try bare(arguments.filter { !$0.hasPrefix("lsm=") && !$0.hasPrefix("initcall_blacklist=") }))
      trimmed.append(try bare(arguments))
      let watch = Stopwatch()
      try await create("cold", ["memory": "256Mi"])
      ready.append(watch.seconds)
      try aether("machine api cold --", daemon.aether[0], "get", "cells")
      inner.append(watch.seconds)
      try aether("delete machine cold")
    }
    report.add(
      "cold boot until it takes commands (\(ours("-accel").prefix(3)))", unit: "s", ours: ready, peer: peer,
      peerName: "bare QEMU", aim: "≤ 1.1 ×")
    report.add(
      "the same, if the peer's kernel omits what ours does", unit: "s", ours: ready, peer: trimmed,
      peerName: "bare QEMU")
    report.add(
      "cold boot until the API inside has answered", unit: "s", ours: inner, peer: peer, peerName: "bare QEMU",
      aim: "≤ 1.1 ×")
  }

  mutating func clones() async throws {
    try aether("machine snapshot dev base")
    var rows: [(name: String, unit: String, aim: String, samples: Samples)] = []
    func add(_ name: String, _ value: Double, unit: String = "ms", aim: String = "") {
      if let index = rows.firstIndex(where: { $0.name == name }) {
        rows[index].samples.append(value)
      } else {
        rows.append((name, unit, aim, Samples([value])))
      }
    }
    func timed(_ name: String, aim: String = "", _ body: () async throws -> Void) async throws {
      let watch = Stopwatch()
      try await body()
      add(name, watch.seconds * 1000, aim: aim)
    }
    for _ in 0..<7 {
      try await until("machinesnapshots/base") { $0["spares"] == 1 }
      try await timed("clone to first answer, an emulator waiting", aim: "≤ 60") {
        try await create("clone", ["from": "base"])
      }
      try await timed("clone to first answer, none waiting") { try await create("other", ["from": "base"]) }
      try await timed("aether machine exec, the first in a clone") { try aether("machine exec clone -- true") }
      try await timed("aether machine exec, the second") { try aether("machine exec clone -- true") }
      try await until("machinesnapshots/base") { $0["spares"] == 1 }
      for (name, sort) in [("dev", "own memory file"), ("clone", "clone")] {
        try await timed("hibernate, \(sort): until the jail is gone") { try await control(name, "hibernate") }
        let saved = try await until("machines/" + name) { $0["saved"]?["onDisk"] == true }["saved"]
        add(
          "hibernate, \(sort): until it is saved", Double(saved?["microseconds"]?.integerValue ?? 0) / 1000,
          aim: name == "dev" ? "≤ 15" : "")
        add("hibernate, \(sort): on the disk", Double(saved?["bytes"]?.integerValue ?? 0) / 1e6, unit: "MB")
        try await timed("wake from the disk, \(sort)") { try await control(name, "wake") }
      }
      for name in ["clone", "other"] { try aether("delete machine", name) }
    }
    for row in rows { report.add(row.name, unit: row.unit, ours: row.samples, aim: row.aim) }
  }

  /// The same BusyBox on both sides.
  mutating func work() async throws {
    let server = "head -c 33554432 /dev/zero >/tmp/big; echo >/tmp/small; busybox httpd -p 8080 -h /tmp"
    func ports(_ offset: UInt16) -> JSON { [["port": 8080, "hostPort": .integer(Int64(daemon.port + offset))]] }
    try await create("work", ["from": "base", "ports": ports(1)])
    try await user.send(
      "POST", "/v1/cells",
      JSON.object(["kind": "Cell", "metadata": ["name": "work"], "spec": ["ports": ports(2)]]).text())
    try aether("wait cell work --for phase=Running")
    func shell(_ script: String) -> [[String]] {
      [["machine", "exec"], ["exec"]].map { daemon.aether + $0 + ["work", "--", "busybox", "sh", "-c", script] }
    }
    func fetch(_ path: String) -> [[String]] {
      [1, 2].map { ["curl", "-fs", "-o", "/dev/null", "http://127.0.0.1:\(Int(daemon.port) + $0)/\(path)"] }
    }
    for words in shell(server) { _ = try Command(words).run() }
    for (name, commands) in [
      ("2,000,000 system calls", shell("dd if=/dev/zero of=/dev/null bs=1 count=1000000")),
      ("300 programs started", shell("for i in $(seq 300); do /bin/busybox true; done")),
      ("32 MiB through a published port", fetch("big")),
      ("200 connections through a published port", fetch("small?[1-200]")),
    ] {
      var sides = [Samples(), Samples()]
      for turn in 0..<6 {
        let watch = Stopwatch()
        _ = try Command(commands[turn % 2]).run()
        sides[turn % 2].append(watch.seconds * 1000)
      }
      report.add(name, unit: "ms", ours: sides[0], peer: sides[1], peerName: "in a cell")
    }
    try aether("delete machine work")
  }

  mutating func crowd() async throws {
    let names = (1...50).map { "crowd-\($0)" }
    let watch = Stopwatch()
    for name in names { try await declare(name, ["from": "base"]) }
    var emulators: [Int64] = []
    for name in names { emulators.append(try await settle(name)["pid"]?.integerValue ?? 0) }
    report.add("50 clones at once, until all have answered", unit: "s", ours: Samples([watch.seconds]))
    func ticks() throws -> Double {
      try emulators.reduce(0) {
        try Files.text("/proc/\($1)/stat").split(separator: " ")[13...14].compactMap { Double($0) }.reduce($0, +)
      }
    }
    func privateMemory() throws -> Samples {
      Samples(
        try emulators.map { pid in
          try Files.text("/proc/\(pid)/smaps_rollup").split(separator: "\n").filter { $0.hasPrefix("Private_") }.reduce(
            0
          ) { $0 + (Double($1.split(separator: " ")[1]) ?? 0) / 1024 }
        })
    }
    try await Task.sleep(for: .seconds(10))
    let before = try ticks()
    try await Task.sleep(for: .seconds(10))
    report.add("50 idle clones, processor time", unit: "cores", ours: Samples([(try ticks() - before) / 1000]))
    report.add("private memory of an idle clone", unit: "MiB", ours: try privateMemory(), aim: "≤ 32")
    for name in names { try aether("machine exec \(name) -- true") }
    report.add("private memory of a clone after one command", unit: "MiB", ours: try privateMemory())
    for name in names { try aether("delete machine", name) }
  }

  // MARK: The daemon

  private func aether(_ words: String, _ more: String...) throws {
    _ = try Command(daemon.aether + words.split(separator: " ").map(String.init) + more).run()
  }

  private func declare(_ name: String, _ spec: JSON) async throws {
    try await user.send(
      "POST", "/v1/machines",
      JSON.object(["kind": "Machine", "metadata": ["name": .string(name)], "spec": spec]).text())
  }

  @discardableResult
  private func create(_ name: String, _ spec: JSON) async throws -> JSON {
    try await declare(name, spec)
    return try await settle(name)
  }

  private func control(_ name: String, _ action: String) async throws {
    try await user.send("POST", "/v1/machines/\(name)/control", JSON.object(["action": .string(action)]).text())
    try await until("machines/\(name)/state") { $0["phase"] == (action == "wake" ? "Running" : "Hibernated") }
  }

  private func settle(_ name: String) async throws -> JSON {
    try await until("machines/\(name)/state") { $0["phase"] == "Running" }
  }

  /// - Returns: the status.
  @discardableResult
  private func until(_ path: String, _ isReached: (JSON) -> Bool) async throws -> JSON {
    let watch = Stopwatch()
    while true {
      let status = try JSON.parse(await user.send("GET", "/v1/" + path))["status"] ?? [:]
      if isReached(status) { return status }
      guard watch.seconds < 120 else { throw Command.Failure(description: "\(path): \(status.text())") }
      try await Task.sleep(for: .milliseconds(10))
    }
  }
}
