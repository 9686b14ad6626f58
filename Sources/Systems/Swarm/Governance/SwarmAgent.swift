import Consensus
import JSON
import Model

/// An agent that a member runs for the swarm. Its times are those of the swarm, in milliseconds since 1970.
public struct SwarmAgent: Sendable {
  public let name: String
  /// The name of the agent's ``AgentGroup``.
  public let group: String
  /// The name of the member that runs the agent.
  public let member: String
  /// The agent's public key, or `nil` until its member has created the agent.
  public internal(set) var key: Key?
  public internal(set) var isAwake = true
  /// When the agent was spawned or woken, or was last seen with a task.
  var activeAt: UInt64
  /// The number of the agent's last message. The next one must have the next number, so that none can be replayed.
  public internal(set) var lastMessageNumber: UInt64 = 0
  /// The times at which the agent has sent messages, for the hourly limit.
  var messageTimes: [UInt64] = []

  /// Returns the account under which an agent proposes.
  public static func account(of name: String) -> String { "agent:" + name }

  /// Whether the agent has been created and is awake, so that it can be given work.
  public var isReady: Bool { isAwake && key != nil }

  /// Whether the agent belongs to a pool. A single agent has the name of its group.
  var isPooled: Bool { name != group }

  /// The agent as a snapshot stores it.
  var json: JSON {
    .fields([
      "name": .string(name), "group": .string(group), "member": .string(member), "key": key.map { .string($0.hex) },
      "awake": .bool(isAwake), "activeAt": .count(activeAt), "number": .count(lastMessageNumber),
      "sentAt": .array(messageTimes.map { .count($0) }),
    ])
  }
}

extension SwarmAgent {
  /// Reads ``json``.
  init(_ json: JSON) {
    self.init(
      name: json["name"].text, group: json["group"].text, member: json["member"].text, key: Key(hex: json["key"].text),
      isAwake: json["awake"] == true, activeAt: json["activeAt"].count, lastMessageNumber: json["number"].count,
      messageTimes: json["sentAt"].items.map { Optional($0).count })
  }
}

/// The unfinished tasks of one group of agents.
public struct TaskQueue: Sendable {
  /// An index into ``SwarmState/open``, and an index into the tasks of that initiative.
  public typealias Position = (initiative: Int, task: Int)

  /// The tasks that no agent holds, oldest first.
  public internal(set) var waiting: [Position] = []
  /// The task that each agent holds, by the agent's name.
  public internal(set) var running: [String: Position] = [:]

  var count: Int { waiting.count + running.count }
}
