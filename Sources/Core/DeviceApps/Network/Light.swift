import DataItems
import DeviceProtocol
import DeviceRuntime
import MicroWasm

/// A light of an app in Home Assistant, with the topics and messages of a node.
final class Light {
  let id: [UInt8]
  private let name: [UInt8]
  private let device: [UInt8]
  /// What has been asked for and not read yet: on, brightness, red, green and blue, each −1 if it is to stay.
  var commands: [[Int32]] = []
  /// On this connection.
  var isAnnounced = false

  init(id: [UInt8], name: [UInt8], device: [UInt8]) {
    (self.id, self.name) = (id, name)
    self.device = device.map { Self.isAllowed($0) ? $0 : UInt8(ascii: "_") }
  }

  static func isAllowed(_ byte: UInt8) -> Bool {
    byte &- 0x30 < 10 || (byte | 0x20) &- 0x61 < 26 || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-")
  }

  private var commandTopic: [UInt8] { .text("%/light/%/set", device, id) }
  var stateTopic: [UInt8] { .text("%/light/%/state", device, id) }

  func announce(_ client: MQTTClient) {
    guard !isAnnounced, client.isConnected, client.hasRoom else { return }
    let configuration: DataItem = [
      "schema": "json", "unique_id": .text(.text("%_%", device, id)), "name": .text(name),
      "command_topic": .text(commandTopic), "state_topic": .text(stateTopic), "brightness": .bool(true),
      "supported_color_modes": .list(["rgb"]),
    ]
    let topic = [UInt8].text("homeassistant/light/%_%/config", device, id)
    client.subscribe(commandTopic)
    isAnnounced = (try? client.publish(JSONText.encode(configuration), to: topic, quality: 1, isRetained: true)) != nil
  }

  func take(_ topic: [UInt8], _ payload: [UInt8]) {
    guard topic == commandTopic, let item = try? JSONText.decode(payload, limits: ItemLimits(depth: 8, items: 128))
    else { return }
    func byte(_ item: DataItem) -> Int32 { UInt8(exactly: item.integer ?? -1).map { Int32($0) } ?? -1 }
    let color = [byte(item["color"]["r"]), byte(item["color"]["g"]), byte(item["color"]["b"])]
    let isOn: Int32 = item["state"] == "ON" ? 1 : item["state"] == "OFF" ? 0 : -1
    let command = [isOn, byte(item["brightness"])] + (color.contains(-1) ? [-1, -1, -1] : color)
    if command.contains(where: { $0 >= 0 }) { commands = commands.suffix(7) + [command] }
  }
}

extension Guest {
  private static var lightsMax: Int { 4 }

  func light(_ native: Native, _ call: Call, _ broker: AppBroker) throws(Errno) -> Int32 {
    let id = try call.text(0)
    if native == .ha_light_register {
      let name = try call.text(1)
      guard (1...32).contains(id.count), id.allSatisfy(Light.isAllowed), name.count <= 128 else { throw .invalid }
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
        try broker.client.publish(JSONText.encode(state), to: light.stateTopic, quality: 1, isRetained: true)
      }
      return 0
    }
    try awaitMessage(broker, for: call.int(6), unless: !light.commands.isEmpty)
    guard !light.commands.isEmpty else { return 0 }
    var fields: Int32 = 0
    for (index, value) in light.commands.removeFirst().enumerated() where value >= 0 {
      try call.put(UInt64(value), 4, at: call.uint(index + 1))
      fields |= 1 << Int32(min(index, 2))
    }
    return fields
  }
}
