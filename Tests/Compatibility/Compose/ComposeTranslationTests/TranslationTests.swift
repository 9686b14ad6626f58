import CommonSchema
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import Glibc
import JSON
import Model
import Testing

@Suite struct TranslationTests {
  private func translation(_ fields: String) -> Translation {
    var surroundings = Surroundings()
    surroundings.images["x"] = V1.Image(["configuration": ["command": ["cmd"]]] as JSON)
    return Translation(project("services: {a: {image: x, \(fields)}}"), surroundings)
  }

  @Test(arguments: [
    ("entrypoint: []", "command", "['cmd']"),
    ("restart: 'on-failure:3'", "restart", "{'policy':'onFailure','limit':3}"),
    ("deploy: {restart_policy: {condition: unless-stopped}}", "restart", "{'policy':'always'}"),
    ("deploy: {restart_policy: {condition: 'no'}}", "restart", "{'policy':'never'}"),
    ("cap_drop: [ALL], cap_add: [cap_chown]", "capabilities", "['CHOWN']"),
    ("user: web, cap_add: [KILL]", "capabilities", "['KILL']"),
    ("init: true", "init", "true"),
    ("security_opt: [no-new-privileges]", "noNewPrivileges", "true"),
    ("privileged: true, cap_add: [ALL]", "privileged", "true"),
    ("mem_limit: 1m, memswap_limit: 3m, cpus: .5", "limits", "{'memory':1048576,'swap':2097152,'cpu':'500m'}"),
    ("stop_signal: 37", "stop", "{'signal':'SIGRTMIN+3','gracePeriod':'10s'}"),
    ("gpus: all, devices: ['a.b/c=0:1']", "devices", "[{'source':'a.b/c=0:1'},{'source':'gpu=all'}]"),
    (
      "deploy: {resources: {reservations: {devices: [{driver: nvidia, count: 2, capabilities: [gpu, video]}]}}}",
      "devices", "[{'source':'nvidia.com/gpu=0'},{'source':'nvidia.com/gpu=1'}]"
    ),
    (
      "gpus: [{driver: cdi, device_ids: [a.b/c=d]}, {device_ids: [3]}]", "devices",
      "[{'source':'a.b/c=d'},{'source':'gpu=3'}]"
    ),
    ("stop_signal: quit", "stop", "{'signal':'SIGQUIT','gracePeriod':'10s'}"),
    (
      "environment: {URL: 'pg://a:b@c', A: b}", "environment",
      "{'URL':{'secret':'app-a-environment','key':'URL'},'A':'b'}"
    ),
    (
      "healthcheck: {test: [CMD, t], retries: 2}", "probes",
      "{'readiness':{'exec':['t'],'interval':'30s','timeout':'30s','failures':2,'startPeriod':'0s'},'holdClients':false}"
    ),
    (
      "healthcheck: {test: [CMD, t], start_period: 1m}", "probes",
      "{'readiness':{'exec':['t'],'interval':'30s','timeout':'30s','failures':3,'startPeriod':'60s',"
        + "'startInterval':'5s'},'holdClients':false}"
    ),
  ])
  func containers(fields: String, name: String, expected: String) throws {
    let result = translation(fields)
    #expect(result.findings.errors.isEmpty)
    #expect(result.workloads[0].spec.containers[0].json[name] == (try json(expected)))
  }

  static let fields = [
    "annotations: [a=b]", "blkio_config: {weight: 1}", "build: .", "cap_add: [NET_ADMIN]", "cap_drop: [KILL]",
    "cgroup: host",
    "cgroup_parent: a", "command: a", "container_name: b", "cpu_count: 1", "cpu_quota: 5000", "cpu_rt_period: 1s",
    "cpu_shares: 2",
    "cpus: 1", "cpuset: '0'", "deploy: {replicas: 2}", "deploy: {update_config: {order: start-first}}",
    "deploy: {mode: global-job}",
    "deploy: {restart_policy: {delay: 1s}}", "deploy: {resources: {limits: {pids: 9}}}",
    "device_cgroup_rules: [a]", "devices: [/dev/a]", "dns: 10.0.0.1", "dns_opt: [a]", "dns_search: a", "domainname: a",
    "external_links: [a]", "extra_hosts: [a=::1]", "gpus: all", "group_add: [1]", "hostname: b", "ipc: host",
    "isolation: hyperv",
    "labels: [a=b c]", "logging: {driver: gelf}", "logging: {options: {max-size: 1m}}", "mac_address: a",
    "mem_reservation: 1m",
    "mem_swappiness: 1", "network_mode: none", "oom_kill_disable: true", "oom_score_adj: 1", "pid: host",
    "pids_limit: 9",
    "platform: wasi/wasm", "ports: [1-3, '[::1]:5:5']", "post_start: [a]", "privileged: true", "pull_policy: never",
    "read_only: true",
    "runtime: a", "scale: 2", "security_opt: [a]", "shm_size: 1m", "stdin_open: true", "stop_grace_period: 1m",
    "storage_opt: {a: b}",
    "sysctls: [a=1]", "tmpfs: /a", "tty: true", "ulimits: {nproc: 1}", "userns_mode: host", "uts: host",
    "volumes: [/a, ./b:/b:ro]",
    "working_dir: /a", "x-aether: {isolation: machine}",
  ]

  @Test(arguments: fields) func nothingIsSilentlyIgnored(field: String) {
    let (plain, result) = (translation(""), translation(field))
    #expect(project("services: {a: {image: x, \(field)}}").findings.errors.isEmpty)
    let isReported = !result.findings.errors.isEmpty || !result.findings.warnings.isEmpty
    #expect(isReported || result.workloads[0].pod != plain.workloads[0].pod)
  }

  @Test(arguments: [
    ("tmpfs: '/a:mode=700,uid=1,noexec'", 0), ("tmpfs: '/a:mode=9'", 1), ("extra_hosts: [a=192.0.2.1]", 1),
    ("cap_add: [NET_ADMIN]", 0), ("cap_add: [NET_ADMIN], user: web", 1), ("network_mode: host", 0),
    ("network_mode: host, user: web", 1),
  ])
  func differencesFromDocker(fields: String, warnings: Int) {
    #expect(translation(fields).findings.warnings.count == warnings)
  }

  @Test func nameServers() {
    let result = translation("dns: [127.0.0.11, 127.0.0.1, 192.0.2.53, 10.0.0.1]")
    #expect(result.workloads[0].spec.network?.dns == ["127.0.0.1", "192.0.2.53", "10.0.0.1"])
    #expect(result.findings.errors.isEmpty && result.findings.warnings.count == 1)
    #expect(translation("dns: pihole").findings.errors.count == 1)
  }

  @Test(arguments: [("container_name: tunnel", "tunnel"), ("", "app-vpn-1"), ("", "app_vpn_1")])
  func theNetworkOfAContainerIsThatOfItsService(fields: String, name: String) {
    let text = "services: {a: {image: x, network_mode: 'container:\(name)'}, vpn: {image: x, \(fields)}}"
    let result = Translation(project(text), Surroundings())
    #expect(result.findings.errors.isEmpty)
    #expect(result.workloads.map { $0.spec.containers.map(\.name) } == [["vpn", "a"]])
  }

  @Test func containersOfOtherProjectsAreRefused() {
    let errors = translation("network_mode: 'container:vpn'").findings.errors
    #expect(errors.count == 1 && errors[0].message.hasPrefix("is not a container of this project"))
  }

  @Test func namesThatBecomeEqualAreRefused() {
    let result = Translation(project("services: {a_b: {image: x}, a-b: {image: x}}"), Surroundings())
    #expect(result.findings.errors.count == 1)
  }

  /// Nothing crashes, and what is accepted means the same after `config` has printed it.
  @Test func anyFileIsReadOrRefused() throws {
    let seed = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)
    var state = seed
    func pick<Item>(_ items: [Item]) -> Item {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return items[Int(state >> 33) % items.count]
    }
    let pieces = [
      "", "$", "${A:-", "$$", ":", "-", "/", "=", "0", "-1", "65536", "9223372036854775807", "1e308", "[]", "{}", "~",
      "''", "&n ",
      "*n", "!reset ", "!override ", "service:a", "service:b", "é", "\u{301}", "\r\n", "\\", "..",
    ]
    let fields =
      Self.fields + [
        "depends_on: [b]", "extends: b", "network_mode: service:b", "volumes_from: [b]", "<<: {tty: true}",
        "links: [b:c]",
        "healthcheck: {test: a, retries: 1, interval: 1s}", "environment: [A=1]", "secrets: [{source: s, mode: 1}]",
      ]
    var accepted = 0
    for _ in 0..<400 {
      var text = Array("services:\n")
      for name in ["a", "b"] {
        text += "  \(name):\n    image: x\n" + (0..<3).map { _ in "    \(pick(fields))\n" }.joined()
      }
      text += "secrets: {s: {content: a}}\n"
      for _ in 0..<pick([0, 1, 1, 2]) {
        let index = pick(Array(text.indices))
        text.replaceSubrange(index..<min(index + pick([0, 1, 2]), text.count), with: pick(pieces))
      }
      let read = project(String(text))
      _ = Translation(read, Surroundings())
      guard read.findings.errors.isEmpty else { continue }
      accepted += 1
      #expect(project(read.json.text()).json == read.json, "AETHER_SEED=\(seed): \(String(text))")
    }
    #expect(accepted > 20, "AETHER_SEED=\(seed)")
  }
}
