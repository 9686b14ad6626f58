import ContainersSchema
import Control
import GRPC
import JSON
import Linux
import Model
import Node
import Protobuf

/// Cells of Aurae as resources, and the other way round.
enum CellTranslation {
  /// The annotation with the request that created a cell, so that `List` returns exactly its values.
  static let requestAnnotation = "aurae/cell"
  /// The annotation with the name of an executable, which can be any text.
  static let executableAnnotation = "aurae/executable"
  static let descriptionAnnotation = "aurae/description"
  /// The cell of executables that run on the node itself.
  static let nodeCell = "aurae-node"

  /// Whether this machine can set `memory.min` and `memory.high`.
  static let hasMemoryProtection = (try? CgroupHierarchy.detect())?.unifiedControllers.contains("memory") == true

  /// Checks the controllers of a request.
  ///
  /// - Returns: `limits`, in which those that the request has are replaced.
  static func limits(_ cell: AuraeCellsV0.Cell, replacing limits: JSON? = nil) throws(GRPCError) -> JSON {
    try FieldCheck.range(cell.cpu?.weight, 1...10_000, "cell.cpu.weight")
    try FieldCheck.notNegative(cell.cpu?.max, "cell.cpu.max")
    let cpus = try FieldCheck.cpuset(cell.cpuset?.cpus, "cell.cpuset.cpus")
    let nodes = try FieldCheck.cpuset(cell.cpuset?.mems, "cell.cpuset.mems")
    let memory = cell.memory
    try FieldCheck.notNegative(memory?.min, "cell.memory.min")
    try FieldCheck.notNegative(memory?.low, "cell.memory.low")
    try FieldCheck.notNegative(memory?.high, "cell.memory.high")
    try FieldCheck.notNegative(memory?.max, "cell.memory.max")
    var limits = limits?.objectValue ?? [:]
    func set(_ name: String, _ value: Int64?) { limits[name] = value.flatMap { $0 > 0 ? .integer($0) : nil } }
    if let cpu = cell.cpu {
      set("cpu", nil)
      set("cpuWeight", cpu.weight.map { Int64($0) })
      set("cpuQuota", cpu.max)
      set("cpuPeriod", cpu.period.map { Int64(clamping: $0) })
    }
    if cell.cpuset != nil {
      (limits["cpus"], limits["memoryNodes"]) = (cpus.map { .string($0) }, nodes.map { .string($0) })
    }
    if let memory {
      set("memoryLow", memory.low)
      // With less, not even the cell's supervisor could start.
      func workable(_ bytes: Int64?) -> Int64? { bytes.map { $0 > 0 ? min(max($0, 4 << 20), 1 << 50) : 0 } }
      set("memory", workable(memory.max))
      set("memoryMin", hasMemoryProtection ? memory.min : nil)
      set("memoryHigh", hasMemoryProtection ? workable(memory.high) : nil)
    }
    return .object(limits)
  }

  /// - Parameter isPrivileged: the cell has the users and files of the node, as with Aurae; otherwise those of an
  ///   ordinary cell.
  static func spec(_ cell: AuraeCellsV0.Cell, isPrivileged: Bool) throws(GRPCError) -> JSON {
    let process = JSON.bool(cell.isolateProcess)
    var spec: JSONObject = [
      "limits": try limits(cell),
      "namespaces": [
        "mount": process, "pid": process, "ipc": process, "uts": process, "network": .bool(cell.isolateNetwork),
        "user": .bool(!isPrivileged),
      ],
    ]
    if cell.isolateProcess { spec["domainname"] = .string(ResourceName.leaf(cell.name)) }
    if cell.isolateProcess, isPrivileged { spec["root"] = ["mode": "readWrite"] }
    return .object(spec)
  }

  /// The cell as its resource describes it; controllers exactly as a client asked for them, unless they have changed.
  static func cell(of resource: Typed<V1.Cell>) -> AuraeCellsV0.Cell {
    let limits = resource.spec[.limits]
    func number(_ name: String) -> Int64? { limits?.quantity(name, .bytes) }
    var cell = AuraeCellsV0.Cell()
    cell.name = resource.metadata.name
    if ["cpu", "cpuWeight", "cpuQuota", "cpuPeriod"].contains(where: { limits?[$0] != nil }) {
      var cpu = AuraeCellsV0.CpuController()
      cpu.weight = limits?["cpuWeight"]?.integerValue.map { UInt64($0) }
      cpu.max = limits?["cpuQuota"]?.integerValue ?? limits?.quantity("cpu", .cpu).map { $0 * 100 }
      cpu.period = limits?["cpuPeriod"]?.integerValue.map { UInt64($0) }
      cell.cpu = cpu
    }
    if limits?["cpus"] != nil || limits?["memoryNodes"] != nil {
      var cpuset = AuraeCellsV0.CpusetController()
      cpuset.cpus = limits?["cpus"]?.stringValue
      cpuset.mems = limits?["memoryNodes"]?.stringValue
      cell.cpuset = cpuset
    }
    if ["memory", "memoryMin", "memoryLow", "memoryHigh"].contains(where: { limits?[$0] != nil }) {
      var memory = AuraeCellsV0.MemoryController()
      (memory.min, memory.low) = (number("memoryMin"), number("memoryLow"))
      (memory.high, memory.max) = (number("memoryHigh"), number("memory"))
      cell.memory = memory
    }
    if let text = resource.metadata.annotations[requestAnnotation], let asked = try? AuraeCellsV0.Cell(jsonText: text),
      (try? Self.limits(asked)).map(Fingerprint.init) == Fingerprint(limits ?? [:])
    {
      (cell.cpu, cell.cpuset, cell.memory) = (asked.cpu, asked.cpuset, asked.memory)
    }
    cell.isolateProcess = resource.spec.namespaces.pid
    cell.isolateNetwork = resource.spec.namespaces.network
    return cell
  }

  static func processName(_ executable: String, in cell: String) -> String { "\(cell)/\(name(for: executable))" }

  /// The text if that is a valid part of a name, else a readable form with a hash.
  static func name(for text: String) -> String {
    if ResourceName.isValid(text), !text.contains("/") { return text }
    let words = text.split { !($0.isASCII && ($0.isLetter || $0.isNumber)) }.joined(separator: "-").prefix(40)
    return "\(words.isEmpty ? "" : words + "-")\(String(hash(text), radix: 36))"
  }

  /// FNV-1a.
  static func hash(_ text: String) -> UInt64 {
    text.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
  }

  /// - Parameter isPrivileged: it acts on the node as any of the node's processes does.
  static func process(_ command: String, user: UInt32, group: UInt32, isPrivileged: Bool) -> JSON {
    var spec: JSONObject = [
      "command": ["sh", "-c", .string(command)], "restart": ["policy": "never"], "user": .integer(Int64(user)),
      "group": .integer(Int64(group)), "keepDescendants": true,
    ]
    if isPrivileged { spec["seccomp"] = "unconfined" }
    if isPrivileged, user == 0 {
      spec["capabilities"] = .array(Capabilities.effective.memberNames.map { .string(LinuxCapability.plain($0)) })
    }
    return .object(spec)
  }

  static func executableName(of process: Resource) -> String {
    process.metadata.annotations[executableAnnotation] ?? ResourceName.leaf(process.metadata.name)
  }

  static func exit(_ reason: ExitReason) -> AuraeCellsV0.ExitStatus {
    var exit = AuraeCellsV0.ExitStatus()
    exit.message = reason.description
    switch reason {
    case .code(let code): (exit.reason, exit.code) = (code == 0 ? "Completed" : "Error", code)
    case .signal(let signal): (exit.reason, exit.signal) = ("Signaled", signal)
    case .outOfMemory: (exit.reason, exit.signal) = ("OOMKilled", PosixSignal.kill.rawValue)
    case .startFailed: exit.reason = "StartFailed"
    case .cellLost: exit.reason = "Lost"
    }
    return exit
  }
}
