import DataItems
import DeviceProtocol
import DeviceRuntime
import MicroWasm

/// A Home Assistant light that an app has registered. It uses the same topics and messages as a light on a node.
final class Light {
  let id: [UInt8]
  private let name: [UInt8]
  private let device: [UInt8]
  /// The commands that the app has not read yet. Each has the fields on, brightness, red, green and blue. A field is −1
  /// if the command leaves it unchanged.
  var commands: [[Int32]] = []
  /// Whether the discovery message has been published on the current connection.
  var isAnnounced = false

  init(id: [UInt8], name: [UInt8], device: [UInt8]) {
    self.id = id
    self.name = name
    self.device = device.map { Self.isAllowedInID($0) ? $0 : UInt8(ascii: "_") }
  }

  /// Whether the byte is an ASCII digit or letter, an underscore or a hyphen.
  static func isAllowedInID(_ byte: UInt8) -> Bool {
    byte &- 0x30 < 10 || (byte | 0x20) &- 0x61 < 26 || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-")
  }

  private var commandTopic: [UInt8] { .text("%/light/%/set", device, id) }
  var stateTopic: [UInt8] { .text("%/light/%/state", device, id) }

  /// Subscribes to the light's commands and publishes its discovery message, once for each connection.
  func announce(_ client: MQTTClient) {
    guard !isAnnounced, client.isConnected, client.hasRoom else { return }
    let configuration: DataItem = [
      "schema": "json", "unique_id": .text(.text("%_%", device, id)), "name": .text(name),
      "command_topic": .text(commandTopic), "state_topic": .text(stateTopic), "brightness": .bool(true),
      "supported_color_modes": .list(["rgb"]),
    ]
    let topic = [UInt8].text("homeassistant/light/%_%/config", device, id)
    client.subscribe(commandTopic)
    isAnnounced = (try? client.publish(JSONText.encode(configuration), to: topic, qos: 1, isRetained: true)) != nil
  }

  /// Queues the command in a message if the message is for this light. Only the last eight commands are kept.
  func handleMessage(_ topic: [UInt8], _ payload: [UInt8]) {
    guard topic == commandTopic, let item = try? JSONText.decode(payload, limits: ItemLimits(depth: 8, items: 128))
    else { return }
    func byte(_ item: DataItem) -> Int32 { UInt8(exactly: item.integer ?? -1).map { Int32($0) } ?? -1 }
    let color = [byte(item["color"]["r"]), byte(item["color"]["g"]), byte(item["color"]["b"])]
    var isOn: Int32 = -1
    if item["state"] == "ON" {
      isOn = 1
    } else if item["state"] == "OFF" {
      isOn = 0
    }
    let command = [isOn, byte(item["brightness"])] + (color.contains(-1) ? [-1, -1, -1] : color)
    if command.contains(where: { $0 >= 0 }) { commands = commands.suffix(7) + [command] }
  }
}

extension Guest {
  private static var lightsMax: Int { 4 }

  /// Implements the host functions `ha_light_*`.
  func light(_ native: Native, _ call: Call, _ broker: AppBroker) throws(Errno) -> Int32 {
    let id = try call.text(0)
    if native == .ha_light_register {
      let name = try call.text(1)
      guard (1...32).contains(id.count), id.allSatisfy(Light.isAllowedInID), name.count <= 128 else { throw .invalid }
      for other in part.apps where other !== app {
        if other.guest?.broker?.lights.contains(where: { $0.id == id }) == true { throw .exists }
      }
      if broker.lights.contains(where: { $0.id == id }) { return 0 }
      guard broker.lights.count < Self.lightsMax else { throw .tooManyHandles }
      let light = Light(id: id, name: name, device: part.device.name)
      broker.lights.append(light)
      light.announce(broker.client)
      return 0
    }
    guard let light = broker.lights.first(where: { $0.id == id }) else { throw .notFound }
    if native == .ha_light_report {
      guard (2...5).allSatisfy({ call.uint($0) <= 255 }) else { throw .invalid }
      func number(_ index: Int) -> DataItem { .integer(Int64(call.int(index))) }
      let color: DataItem = ["r": number(3), "g": number(4), "b": number(5)]
      let state: DataItem =
        call.int(1) == 0
        ? ["state": "OFF"] : ["state": "ON", "brightness": number(2), "color_mode": "rgb", "color": color]
      try whenConnected(broker) { () throws(Errno) in
        try broker.client.publish(JSONText.encode(state), to: light.stateTopic, qos: 1, isRetained: true)
      }
      return 0
    }
    try awaitMessage(broker, for: call.int(6), unless: !light.commands.isEmpty)
    guard !light.commands.isEmpty else { return 0 }
    // The result has one bit for each part that the command changes: state, brightness and colour.
    var fields: Int32 = 0
    for (index, value) in light.commands.removeFirst().enumerated() where value >= 0 {
      try call.put(UInt64(value), 4, at: call.uint(index + 1))
      fields |= 1 << Int32(min(index, 2))
    }
    return fields
  }
}
