import BenchReport
import JSON
import Net
import System
import WebSocket

extension AgentBench {
  private var podman: [String] {
    [
      "podman", "--root", scratch + "/podman", "--runroot", scratch + "/run", "--cgroup-manager", "cgroupfs",
      "--events-backend", "none",
      "--log-level", "error", "--runtime", Files.isDirectory("/sys/fs/cgroup/unified") ? "runc" : "crun",
    ]
  }

  /// BusyBox, this machine's Python, and for podman the runtime.
  func makeImage() throws {
    let script = """
      mkdir -p \(scratch)/root/bin; cd \(scratch)/root; cp /bin/busybox \(daemon.programs)/aether-agent bin; echo {} >agent.json
      chroot . /bin/busybox --install -s /bin; cp -a --parents /usr/lib/python3.* .
      cp -L --parents /usr/bin/python3 $(ldd /usr/bin/python3 | grep -o '/[^ ]*') .; tar cf ../python.tar .
      """
    for words in [["sh", "-ec", script], daemon.aether + ["image", "import", scratch + "/python.tar"]] {
      _ = try Command(words).run()
    }
  }

  func importImageIntoPodman() throws {
    _ = try Command(podman + ["import", "-q", scratch + "/python.tar", "python"]).run()
  }

  private func firstTokenUnderPodman() async throws -> Double {
    let (watch, port) = (Stopwatch(), UInt16.random(in: 10_000..<20_000))
    let options =
      "run -d --name a --pull=never --network=host --memory=512m --cpus=0.5 --ulimit=nofile=1024:1024 --ulimit=nproc=1024:1024"
    _ = try Command(
      podman
        + "\(options) -e AURA_LISTEN_ADDR=127.0.0.1:\(port) python aether-agent serve /agent.json".split(separator: " ")
        .map(String.init)
    ).run()
    defer { _ = try? Command(podman + ["rm", "-f", "-t", "0", "a"]).run() }
    while watch.seconds < 30 {
      if let socket = try? await WebSocket.connect(
        to: .address(.loopback(port: port)), host: "a", target: "/stream", on: loop)
      {
        return try await Self.tokens(socket, "say hello", watch)[0]
      }
      try await Task.sleep(for: .milliseconds(1))
    }
    throw Command.Failure(description: "the runtime does not answer under podman")
  }

  func startPython(in name: String) async throws {
    try await ask(
      name,
      #"run python3 -c "import json, time; open('up', 'w'); time.sleep(9999)" & until [ -e up ]; do sleep 1; done"#)
  }

  mutating func life(in isolation: String) async throws {
    let (spec, names): (JSON, [String]) = (
      ["isolation": .string(isolation), "image": "python"], (0..<9).map { "a\($0)" }
    )
    var times: [String: Samples] = [:]
    func create(_ name: String, _ spec: JSON, as key: String) async throws {
      let watch = Stopwatch()
      try await declare(name, spec)
      times[key, default: Samples()].append(try await ask(name, since: watch))
    }
    func time(_ key: String, _ method: String, _ route: String) async throws {
      let watch = Stopwatch()
      try await user.send(method, "/v1/agents/" + route)
      times[key, default: Samples()].append(watch.seconds * 1000)
    }
    /// For the next spare, and for what is written in the background.
    func rest(_ seconds: Double) async throws {
      try await Task.sleep(for: .seconds(isolation == "machine" ? seconds : 0.1))
    }

    try await create("first", spec, as: "first")
    for name in names {
      try await rest(3)
      times["podman", default: Samples()].append(try await firstTokenUnderPodman())
      try await create(name, spec, as: "create")
      try await create(name + "b", spec, as: "burst")
    }
    try await rest(5)
    var (live, asleep) = (Samples(), Samples())
    for name in names { live.append(try mebibytes(await pids(name))) }
    try await delete(names.map { $0 + "b" })
    for name in names {
      try await time("hibernate", "POST", name + "/hibernate")
      try await rest(0.5)
      asleep.append(try mebibytes(await pids(name)))
      times["wake", default: Samples()].append(try await ask(name))
      times["awake", default: Samples()].append(try await ask(name))
      try await delete([name])
    }
    try await startPython(in: "first")
    for name in names {
      try await rest(0.5)
      try await time("copy", "PUT", "first/checkpoints/" + name)
      try await rest(0.5)
      try await create(name, ["from": ["agent": "first"]], as: "fork")
      if isolation == "machine" { try await ask(name, "run pidof python3") }
      try await delete([name])
    }
    try await delete(["first"])

    for (key, metric, aim) in [
      ("first", "a user's first agent, to its first token", ""), ("create", "create to first token", "≤ 150"),
      ("burst", "the same right after another", ""),
      ("wake", "wake by a message to first token", "≤ 100"), ("awake", "the same while awake", ""),
      ("hibernate", "hibernate", "≤ 20"),
      ("copy", "copy of a live agent with Python", ""), ("fork", "fork of it to first token", "≤ 130"),
    ] {
      let hasPeer = ["create", "wake"].contains(key)
      report.add(
        "\(isolation): \(metric)", unit: "ms", ours: times[key] ?? Samples(), peer: hasPeer ? times["podman"] : nil,
        peerName: hasPeer ? "podman run" : nil, aim: aim)
    }
    report.add("\(isolation): memory of one of 19 live agents", unit: "MiB", ours: live)
    report.add("\(isolation): live agents per GiB", unit: "", ours: Samples([1024 / live.median]))
    report.add("\(isolation): memory of a sleeping agent", unit: "MiB", ours: asleep, aim: "0")
  }
}
