import GRPC
import Images
import JSON
import Linux
import Node
import Protobuf
import PythonPeer
import Testing

@testable import CRIService

private let node = NodeTraits(owner: "k", capabilities: Capabilities.all.subtracting(.sysResource), hasHugePages: false)

private let sandbox: JSON = [
  "metadata": ["name": "shop", "namespace": "default", "uid": "1"], "hostname": "shop", "logDirectory": "/logs",
  "dnsConfig": ["servers": ["10.96.0.10"], "searches": ["a.test"], "options": ["ndots:5"]],
  "portMappings": [["containerPort": 80, "hostPort": 8080, "hostIp": "127.0.0.1", "protocol": 1]],
  "annotations": ["kubernetes.io/ingress-bandwidth": "10M"],
  "linux": [
    "cgroupParent": "/kubepods/pod1", "sysctls": ["net.core.somaxconn": "1"],
    "securityContext": ["privileged": false, "namespaceOptions": ["network": 0, "pid": 1, "ipc": 0]],
  ],
]

private let container: JSON = [
  "metadata": ["name": "api"], "command": ["sh"], "args": ["-c", "true"], "workingDir": "/srv", "logPath": "api/0.log",
  "envs": [["key": "A", "value": "a"]], "stopSignal": 23, "tty": false,
  "mounts": [
    ["containerPath": "/a/b", "hostPath": "/b", "readonly": true, "recursiveReadOnly": true, "propagation": 0],
    ["containerPath": "/a/", "hostPath": "/a", "propagation": 1],
  ],
  "devices": [["containerPath": "/dev/fuse", "hostPath": "/dev/fuse", "permissions": "rwm"]],
  "linux": [
    "resources": [
      "cpuPeriod": 100000, "cpuQuota": 50000, "cpuShares": 512, "memoryLimitInBytes": 1_048_576, "oomScoreAdj": 1,
      "memorySwapLimitInBytes": 1_048_576, "cpusetCpus": "0-1", "hugepageLimits": [["pageSize": "2MB", "limit": 0]],
      "unified": ["memory.oom.group": "1", "memory.swap.max": "0"],
    ],
    "securityContext": [
      "privileged": false, "runAsUser": ["value": 1], "runAsGroup": ["value": 2], "supplementalGroups": [3],
      "capabilities": ["addCapabilities": ["NET_ADMIN"], "dropCapabilities": ["CHOWN"]], "seccomp": ["profileType": 0],
      "namespaceOptions": ["pid": 1, "network": 0, "targetId": "a"], "maskedPaths": ["/proc/kcore"],
      "readonlyPaths": ["/proc/sys"], "noNewPrivs": true, "readonlyRootfs": false,
    ],
  ],
]

private func plans(_ pod: CRI.PodSandboxConfig, _ config: CRI.ContainerConfig) throws(GRPCError) -> (
  SandboxPlan, ContainerPlan
) {
  (
    try SandboxPlan(id: "s", pod, on: node),
    try ContainerPlan(
      id: "c", config, in: Kept.Sandbox(id: "s", config: pod), image: ImageConfiguration(), resolverFile: "/r", on: node
    )
  )
}

/// Replaces some values by awkward ones of their type, and drops some.
private func mutated(_ json: JSON, _ numbers: inout SeededNumbers) -> JSON {
  let texts = [
    "", "/", "..", "/../..", "a/../../b", "//a//.", "\0", "a\nb", "a=b;c", "/\u{301}..", "ALL", "max", "-1", "1e400M",
    "x.slice",
    "18446744073709551615", "SYS_RESOURCE", String(repeating: "/é", count: 2000),
  ]
  let integers: [Int64] = [0, 1, 2, 3, -1, 65, 999, 65536, 1 << 31 - 1, 1 << 32 - 1, 1 << 32, .max, .min]
  switch json {
  case .object(let object):
    let kept = object.members.filter { _ in numbers.next() % 40 != 0 }
    return .object(JSONObject(kept.map { ($0.name, mutated($0.value, &numbers)) }))
  case .array(let items):
    return .array((numbers.next() % 10 == 0 ? items + items : items).map { mutated($0, &numbers) })
  case _ where numbers.next() % 20 != 0: return json
  case .string: return .string(texts[Int(numbers.next() % UInt64(texts.count))])
  case .bool(let value): return .bool(!value)
  default: return .integer(integers[Int(numbers.next() % UInt64(integers.count))])
  }
}

@Suite struct TranslationTests {
  /// What a kubelet sends on cgroup v2.
  @Test func translatesResources() throws {
    let (pod, plan) = try plans(.init(json: sandbox, options: .init()), .init(json: container, options: .init()))
    #expect(pod.cell.groupParent == "kubepods/pod1")
    #expect(plan.cell.provided.map(\.target) == ["/a", "/etc/resolv.conf", "/a/b"])
    let unified = CgroupHierarchy(unified: "/", unifiedControllers: ["cpu", "cpuset", "memory"])
    #expect(
      try plan.cell.limits.writes(on: unified).map { "\($0.file) \($0.value)" } == [
        "cpu.weight 50", "cpu.max 50000 100000", "cpuset.cpus 0-1", "memory.max 1048576", "memory.swap.max 0",
      ])
    #expect(try plan.process.limits.writes(on: unified) == [CgroupWrite("memory", "memory.oom.group", "1")])
  }

  @Test func aMachineGetsWhatItCanHaveAndRefusesTheRest() throws {
    var pod = try CRI.PodSandboxConfig(json: sandbox, options: .init())
    var config = try CRI.ContainerConfig(json: container, options: .init())
    func plan() throws -> ContainerPlan {
      let kept = Kept.Sandbox(id: "s", config: pod, runtimeHandler: "aether-machine")
      return try ContainerPlan(id: "c", config, in: kept, image: ImageConfiguration(), resolverFile: "/r", on: node)
    }
    #expect(#expect(throws: GRPCError.self) { try plan() }?.message.contains("devices") == true)
    config.devices = []
    config.mounts = ["/a", "/dev/termination-log"].map { CRI.Mount(containerPath: $0, hostPath: "/b") }
    #expect(try plan().cell.sharedWithMachine.mounts.map(\.target) == ["/a", "/etc/resolv.conf"])
    pod.linux?.resources = .init(memoryLimitInBytes: 1 << 28)
    #expect(try SandboxPlan(id: "s", pod, isInMachine: true, on: node).cell.limits.memoryMax == 1 << 28)
    pod.linux?.securityContext?.namespaceOptions?.network = .node
    #expect(throws: GRPCError.self) { try SandboxPlan(id: "s", pod, isInMachine: true, on: node) }
  }

  @Test func aGuestCannotForgeRecordsOfItsLog() {
    let entry = LogEntry(time: 1_000_000_007, stream: .errors, isPartial: true, bytes: Array("a\nb".utf8))
    let start = "1970-01-01T00:00:01.000000007Z stderr"
    #expect(String(decoding: LogCopy.records(of: entry), as: UTF8.self) == "\(start) F a\n\(start) P b\n")
  }

  @Test func refusesOrConfinesRandomConfigurations() throws {
    var numbers = SeededNumbers.forTest("configurations of CRI")
    let network = try CNINetwork(["name": "a", "capabilities": ["portMappings": true, "bandwidth": true]])
    let hybrid = CgroupHierarchy(
      unified: "/", unifiedControllers: [], legacy: ["cpu": "/", "cpuset": "/", "memory": "/"])
    var (accepted, refused) = (0, 0)
    for _ in 0..<1500 {
      guard let pod = try? CRI.PodSandboxConfig(json: mutated(sandbox, &numbers), options: .init()),
        let config = try? CRI.ContainerConfig(json: mutated(container, &numbers), options: .init())
      else { continue }
      let change = try? CRI.ContainerConfig(json: mutated(container, &numbers), options: .init()).linux?.resources
      _ = try? ContainerResources((config.linux?.resources ?? .init()).updated(by: change ?? .init()), on: node)
      _ = try? network.requests(for: pod, ranges: [])
      do throws(GRPCError) {
        let (outer, plan) = try plans(pod, config)
        accepted += 1
        _ = try? plan.cell.limits.writes(on: hybrid)
        #expect(!plan.cell.exposure.isPrivileged || pod.linux?.securityContext?.privileged == true)
        #expect(plan.cell.capabilities.isSubset(of: node.capabilities))
        #expect(plan.process.logFile?.utf8.starts(with: CleanPath.absolute(pod.logDirectory).utf8) ?? true)
        #expect(plan.cell.provided.allSatisfy { $0.target != "/" && $0.target == CleanPath.absolute($0.target) })
        #expect(outer.cell.groupParent?.split(separator: "/").contains("..") != true)
        #expect(outer.resolver?.split(separator: "\n").count ?? 0 <= 2 + (pod.dnsConfig?.servers.count ?? 0))
      } catch {
        refused += 1
        #expect(error.code == .invalidArgument && error.message.contains(": "), "\(error)")
      }
    }
    #expect(accepted > 50 && refused > 50)
  }
}
