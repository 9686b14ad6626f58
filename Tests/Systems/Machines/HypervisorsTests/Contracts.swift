import Hypervisors
import JSON
import Synchronization

/// A call that an API accepts in certain states.
struct Rule {
  enum State: String { case empty, created = "Created", running = "Running", paused = "Paused" }

  /// `{name}` stands for that member of the body.
  let call: String
  let states: Set<State>
  let next: State?
  /// Members that end in `?` are optional, and others are refused. A leaf is `text`, `bool`, a range such as `1..32`,
  /// alternatives such as `On|Off`, or the only value allowed.
  let shape: JSON

  init(_ call: String, in states: Set<State>, to next: State? = nil, _ shape: JSON = .null) {
    (self.call, self.states, self.next, self.shape) = (call, states, next, shape)
  }

  func accepts(_ request: String, _ body: JSON) -> Bool {
    request == call.replacing(/\{(\w+)\}/) { body[String($0.1)]?.stringValue ?? "" } && matches(body, shape)
  }

  private func matches(_ value: JSON, _ shape: JSON) -> Bool {
    switch (value, shape) {
    case (.object(let object), .object(let shapes)):
      return shapes.names.allSatisfy { $0.hasSuffix("?") || object.names.contains($0) }
        && object.members.allSatisfy { member in
          [member.name, member.name + "?"].compactMap { shapes[$0] }.contains { matches(member.value, $0) }
        }
    case (.array(let items), .array(let shapes)): return items.allSatisfy { matches($0, shapes[0]) }
    case (.string, "text"), (.bool, "bool"): return true
    case (.string(let word), .string(let words)): return words.split(separator: "|").contains(word[...])
    case (.integer(let number), .string(let range)):
      let ends = range.split(separator: "..").compactMap { Int64($0) }
      return ends.count == 2 && (ends[0]...ends[1]).contains(number)
    default: return value == shape
    }
  }

  private static let started: Set<State> = [.running, .paused]
  private static let unstarted: Set<State> = [.empty, .created]
  private static let u32: JSON = "0..4294967295"
  private static let size: JSON = "0..9223372036854775807"
  private static let cid: JSON = "3..4294967294"

  private static func resource(_ path: String, _ shape: JSON) -> Rule {
    Rule("PUT " + path, in: unstarted, to: .created, shape)
  }

  static let firecracker = [
    resource("/machine-config", ["vcpu_count": "1..32", "mem_size_mib": size]),
    resource("/boot-source", ["kernel_image_path": "text", "initrd_path?": "text", "boot_args?": "text"]),
    resource(
      "/drives/{drive_id}",
      [
        "drive_id": "text", "is_root_device": "bool", "path_on_host": "text", "is_read_only?": "bool",
        "cache_type?": "Unsafe|Writeback",
      ]),
    resource("/network-interfaces/{iface_id}", ["iface_id": "text", "host_dev_name": "text", "guest_mac?": "text"]),
    resource("/balloon", ["amount_mib": u32, "deflate_on_oom": "bool", "free_page_reporting?": "bool"]),
    resource("/vsock", ["guest_cid": cid, "uds_path": "text"]),
    resource("/entropy", [:]),
    Rule("PUT /actions", in: [.created], to: .running, ["action_type": "InstanceStart"]),
    Rule("PUT /actions", in: started, ["action_type": "SendCtrlAltDel"]),
    Rule("PATCH /vm", in: started, to: .paused, ["state": "Paused"]),
    Rule("PATCH /vm", in: started, to: .running, ["state": "Resumed"]),
    Rule("PATCH /balloon", in: started, ["amount_mib": u32]),
    Rule(
      "PUT /snapshot/create", in: [.paused],
      ["snapshot_path": "text", "mem_file_path": "text", "snapshot_type?": "Full|Diff"]),
    Rule(
      "PUT /snapshot/load", in: [.empty], to: .paused,
      ["snapshot_path": "text", "mem_backend": ["backend_type": "File", "backend_path": "text"], "resume_vm?": false]),
  ]

  private static let machine: JSON = [
    "payload": ["kernel": "text", "cmdline?": "text", "initramfs?": "text"],
    "cpus?": ["boot_vcpus": "1..8192", "max_vcpus": "1..8192", "nested?": "bool"],
    "memory?": ["size": size, "shared?": "bool"],
    "disks?": [["path": "text", "readonly?": "bool", "image_type?": "Raw|Qcow2"]],
    "net?": [["tap?": "text", "mac?": "text"]],
    "balloon?": ["size": size, "free_page_reporting?": "bool"],
    "serial?": ["mode": "Off|Null|Tty"], "console?": ["mode": "Off|Null|Tty"],
    "vsock?": ["cid": cid, "socket": "text"],
    "fs?": [["tag": "text", "socket": "text", "num_queues": u32, "queue_size": "1..65535"]],
  ]

  static let cloudHypervisor = [
    Rule("PUT /api/v1/vm.create", in: [.empty], to: .created, machine),
    Rule("PUT /api/v1/vm.boot", in: [.created], to: .running),
    Rule("GET /api/v1/vm.info", in: [.created, .running, .paused]),
    Rule("PUT /api/v1/vm.pause", in: [.running], to: .paused),
    Rule("PUT /api/v1/vm.resume", in: [.paused], to: .running),
    Rule("PUT /api/v1/vm.resize", in: started, ["desired_balloon?": size]),
    Rule("PUT /api/v1/vm.power-button", in: started),
    Rule("PUT /api/v1/vm.snapshot", in: [.paused], ["destination_url": "text"]),
    Rule("PUT /api/v1/vm.restore", in: [.empty], to: .paused, ["source_url": "text"]),
  ]
}

/// Refuses every request that no rule allows.
final class StrictAPI: Sendable {
  private let seen = Mutex((state: Rule.State.empty, bodies: [String: JSON]()))

  var state: Rule.State { seen.withLock { $0.state } }
  /// The last body of a call; null if there was none.
  subscript(call: String) -> JSON { seen.withLock { $0.bodies[call, default: .null] } }

  static func run(for driver: any Hypervisor, _ body: (StrictAPI, Sockets) throws -> Void) throws {
    let api = StrictAPI()
    let rules = driver is Firecracker ? Rule.firecracker : Rule.cloudHypervisor
    try withServer("api", serve: { try api.serve($0, rules) }, { try body(api, $0) })
  }

  private func serve(_ channel: Channel, _ rules: [Rule]) throws {
    // Connections stay open, so a client cannot wait for their end.
    while true {
      let (call, body) = try channel.readRequest()
      let answer = seen.withLock { seen in
        guard let rule = rules.first(where: { $0.accepts(call, body) }) else { return response(400, "invalid request") }
        guard rule.states.contains(seen.state) else { return response(400, "the machine is \(seen.state)") }
        seen.state = rule.next ?? seen.state
        seen.bodies[call] = body
        return call.hasPrefix("GET") ? response(200, #"{"state":"\#(seen.state.rawValue)"}"#) : response(204)
      }
      try channel.write(answer)
    }
  }
}
