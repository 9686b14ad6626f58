// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Wire: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Wire","title":"Wire","description":"Connects an automaton's input or output to MQTT, HTTP, Modbus TCP, an app or a process.","type":"object","additionalProperties":false,"required":["from","to"],"properties":{"from":{"description":"Source of the values; set exactly one field. Either from or to must be an automaton.","type":"object","additionalProperties":false,"minProperties":1,"maxProperties":1,"properties":{"automaton":{"description":"AUTOMATON/OUTPUT, or AUTOMATON/INPUT for the readings of a sensor.","type":"string","minLength":1,"maxLength":1024,"x-refers-to":"Automaton","x-with-port":true},"mqtt":{"description":"Subscribes to a topic.","type":"object","additionalProperties":false,"required":["broker","topic"],"properties":{"broker":{"description":"mqtt://HOST[:PORT], or mqtts:// for TLS.","type":"string","minLength":1,"maxLength":300},"topic":{"description":"The topic, which may contain the wildcards + and #.","type":"string","minLength":1,"maxLength":1024},"secret":{"description":"A secret with username and password, and with ca for a private CA.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"Secret"},"qos":{"description":"Quality of service. Default: 1.","type":"integer","minimum":0,"maximum":2},"retain":{"description":"Only with homeAssistant: the broker retains values that are set from Home Assistant. Default: false.","type":"boolean"},"homeAssistant":{"description":"Announces the port to Home Assistant by MQTT discovery, with its availability.","type":"object","additionalProperties":false,"properties":{"name":{"description":"Name of the entity. Default: the name of the port.","type":"string","minLength":1,"maxLength":256},"id":{"description":"Unique ID of the entity. Default: derived from the names of the owner and the wire.","type":"string","minLength":1,"maxLength":128},"prefix":{"description":"Home Assistant's discovery prefix. Default: homeassistant.","type":"string","minLength":1,"maxLength":256},"deviceClass":{"description":"Home Assistant device class, such as temperature.","type":"string","minLength":1,"maxLength":64},"unit":{"description":"Unit of a number, such as °C.","type":"string","minLength":1,"maxLength":32},"min":{"description":"Lowest number that can be set. Default: 0.","type":"number"},"max":{"description":"Highest number that can be set. Default: 100.","type":"number"},"step":{"description":"Step of a number. Default: 1 for whole numbers, else 0.1.","type":"number","minimum":0.001}}}}},"http":{"description":"Polls a URL.","type":"object","additionalProperties":false,"required":["url"],"properties":{"url":{"description":"http:// or https://.","type":"string","minLength":1,"maxLength":2048},"method":{"description":"Default: GET.","type":"string","enum":["GET","POST"]},"headers":{"description":"Additional request headers.","type":"object","maxProperties":32,"additionalProperties":{"type":"string","maxLength":1024}},"secret":{"description":"A secret with token (Bearer), or username and password (Basic or Digest), or header and value; and with ca for a private CA.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"Secret"}}},"modbus":{"description":"Polls a Modbus device: by TCP with host, or by RTU with serial.","type":"object","additionalProperties":false,"required":["table","address"],"properties":{"host":{"description":"Name or address.","type":"string","minLength":1,"maxLength":253},"port":{"description":"Default: 502.","type":"integer","minimum":1,"maximum":65535},"framing":{"description":"With host: tcp for Modbus TCP, or rtu for a gateway that passes RTU frames through unchanged. Default: tcp.","type":"string","enum":["tcp","rtu"]},"serial":{"description":"A serial port of the node, such as /dev/ttyUSB0.","type":"string","minLength":1,"maxLength":256},"baud":{"description":"Speed of the serial port. Default: 9600.","type":"integer","minimum":1200,"maximum":921600},"parity":{"description":"Of the serial port. Default: none.","type":"string","enum":["none","even","odd"]},"stopBits":{"description":"Of the serial port. Default: 1.","type":"integer","minimum":1,"maximum":2},"connectDelay":{"description":"Time between connecting and the first request, for devices that ignore requests at first. At most 10s. Default: 0s.","type":["string","number"],"format":"duration"},"unit":{"description":"Unit identifier. Default: 1.","type":"integer","minimum":0,"maximum":255},"table":{"description":"The Modbus data table.","type":"string","enum":["coil","discreteInput","holdingRegister","inputRegister"]},"address":{"description":"Zero-based address: register 40001 in a device manual is holdingRegister 0.","type":"integer","minimum":0,"maximum":65535},"type":{"description":"Data type of the registers; 32-bit types use two. Default: uint16.","type":"string","enum":["uint16","int16","uint32","int32","float32"]},"wordOrder":{"description":"Word order of two-register values. Default: highFirst.","type":"string","enum":["highFirst","lowFirst"]},"noReading":{"description":"Register values that mean that there is no reading, before scale and offset, such as [32767]. They are not written to the input.","type":"array","minItems":1,"maxItems":16,"items":{"type":"number"}}}},"app":{"description":"An app of the same owner, with topic or command.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"The app.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"App"},"topic":{"description":"Topic that the app publishes values on.","type":"string","minLength":1,"maxLength":128},"command":{"description":"Command to poll; its answer is the value.","type":"string","minLength":1,"maxLength":256}}},"process":{"description":"Lines of the standard output of a process.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"CELL/PROCESS","type":"string","minLength":1,"maxLength":1024,"x-refers-to":"Process"},"prefix":{"description":"Use only lines that start with this prefix, which is removed.","type":"string","minLength":1,"maxLength":256}}},"webhook":{"description":"Accepts values at POST /v1/wires/NAME/values.","type":"object","additionalProperties":false,"properties":{"secret":{"description":"A secret whose token, of at least 16 bytes, is accepted as a bearer token for this wire alone.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"Secret"}}}}},"to":{"description":"Destination of the values; set exactly one field. Either from or to must be an automaton.","type":"object","additionalProperties":false,"minProperties":1,"maxProperties":1,"properties":{"automaton":{"description":"AUTOMATON/INPUT","type":"string","minLength":1,"maxLength":1024,"x-refers-to":"Automaton","x-with-port":true},"mqtt":{"description":"Publishes on a topic.","type":"object","additionalProperties":false,"required":["broker","topic"],"properties":{"broker":{"description":"mqtt://HOST[:PORT], or mqtts:// for TLS.","type":"string","minLength":1,"maxLength":300},"topic":{"description":"The topic.","type":"string","minLength":1,"maxLength":1024},"secret":{"description":"A secret with username and password, and with ca for a private CA.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"Secret"},"qos":{"description":"Quality of service. Default: 1.","type":"integer","minimum":0,"maximum":2},"retain":{"description":"Whether the broker retains the last value. Default: true only with homeAssistant.","type":"boolean"},"homeAssistant":{"description":"Announces the port to Home Assistant by MQTT discovery, with its availability.","type":"object","additionalProperties":false,"properties":{"name":{"description":"Name of the entity. Default: the name of the port.","type":"string","minLength":1,"maxLength":256},"id":{"description":"Unique ID of the entity. Default: derived from the names of the owner and the wire.","type":"string","minLength":1,"maxLength":128},"prefix":{"description":"Home Assistant's discovery prefix. Default: homeassistant.","type":"string","minLength":1,"maxLength":256},"deviceClass":{"description":"Home Assistant device class, such as temperature.","type":"string","minLength":1,"maxLength":64},"unit":{"description":"Unit of a number, such as °C.","type":"string","minLength":1,"maxLength":32},"stateClass":{"description":"Home Assistant state class, for statistics of a number. Default: measurement.","type":"string","enum":["measurement","total","total_increasing"]}}}}},"http":{"description":"Calls a URL with each value.","type":"object","additionalProperties":false,"required":["url"],"properties":{"url":{"description":"http:// or https://; {value} in path or query stands for the value.","type":"string","minLength":1,"maxLength":2048},"method":{"description":"Default: POST. The value is the body, except with GET.","type":"string","enum":["GET","POST","PUT","PATCH"]},"headers":{"description":"Additional request headers.","type":"object","maxProperties":32,"additionalProperties":{"type":"string","maxLength":1024}},"secret":{"description":"A secret with token (Bearer), or username and password (Basic or Digest), or header and value; and with ca for a private CA.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"Secret"}}},"modbus":{"description":"Writes to a Modbus device: by TCP with host, or by RTU with serial.","type":"object","additionalProperties":false,"required":["table","address"],"properties":{"host":{"description":"Name or address.","type":"string","minLength":1,"maxLength":253},"port":{"description":"Default: 502.","type":"integer","minimum":1,"maximum":65535},"framing":{"description":"With host: tcp for Modbus TCP, or rtu for a gateway that passes RTU frames through unchanged. Default: tcp.","type":"string","enum":["tcp","rtu"]},"serial":{"description":"A serial port of the node, such as /dev/ttyUSB0.","type":"string","minLength":1,"maxLength":256},"baud":{"description":"Speed of the serial port. Default: 9600.","type":"integer","minimum":1200,"maximum":921600},"parity":{"description":"Of the serial port. Default: none.","type":"string","enum":["none","even","odd"]},"stopBits":{"description":"Of the serial port. Default: 1.","type":"integer","minimum":1,"maximum":2},"connectDelay":{"description":"Time between connecting and the first request, for devices that ignore requests at first. At most 10s. Default: 0s.","type":["string","number"],"format":"duration"},"unit":{"description":"Unit identifier. Default: 1.","type":"integer","minimum":0,"maximum":255},"table":{"description":"The Modbus data table.","type":"string","enum":["coil","holdingRegister"]},"writeMultiple":{"description":"Uses function 15 or 16 for a single coil or register too, for devices that lack 5 and 6.","type":"boolean"},"address":{"description":"Zero-based address: register 40001 in a device manual is holdingRegister 0.","type":"integer","minimum":0,"maximum":65535},"type":{"description":"Data type of the registers; 32-bit types use two. Default: uint16.","type":"string","enum":["uint16","int16","uint32","int32","float32"]},"wordOrder":{"description":"Word order of two-register values. Default: highFirst.","type":"string","enum":["highFirst","lowFirst"]}}},"app":{"description":"An app of the same owner, with topic or command.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"The app.","type":"string","minLength":1,"maxLength":256,"x-refers-to":"App"},"topic":{"description":"Topic on which the app receives each value.","type":"string","minLength":1,"maxLength":128},"command":{"description":"Command that is sent with each value as its argument.","type":"string","minLength":1,"maxLength":256}}},"process":{"description":"Runs a command in a cell for each value.","type":"object","additionalProperties":false,"required":["name","command"],"properties":{"name":{"description":"The cell.","type":"string","minLength":1,"maxLength":1024,"x-refers-to":"Cell"},"command":{"description":"Program and arguments. The value is a line on standard input, and the variable VALUE.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":4096}}}}}},"field":{"description":"Path of the value in JSON messages, such as air.temperature. Put a backslash before a dot that is part of a name.","type":"string","minLength":1,"maxLength":256},"scale":{"description":"Factor that numbers are multiplied by. Default: 1.","type":"number"},"offset":{"description":"Added after scale. Default: 0.","type":"number"},"words":{"description":"The strings that the other side uses for true and false.","type":"object","additionalProperties":false,"required":["on","off"],"properties":{"on":{"description":"String for true.","type":"string","minLength":1,"maxLength":256},"off":{"description":"String for false.","type":"string","minLength":1,"maxLength":256}}},"every":{"description":"Time between polls (default: 10s), or after which an unchanged output is sent again (default: never). At least 100ms.","type":["string","number"],"format":"duration"},"device":{"description":"The device, if the automaton runs on more than one.","type":"string","minLength":1,"maxLength":63,"x-refers-to":"Device"},"stopped":{"description":"Disconnects the wire, so that it carries no values. Removing the field connects it again.","type":"boolean"},"allowLocal":{"description":"Also allow the node's own addresses and those of its cells. For administrators, and users whose policy has namespaces: [network].","type":"boolean","default":false}}}"##)
    /// Connects an automaton's input or output to MQTT, HTTP, Modbus TCP, an app or a process.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(from: V1.Wire.Spec.From, to: V1.Wire.Spec.To, field: String? = nil, scale: Double? = nil, offset: Double? = nil, words: V1.Wire.Spec.Words? = nil, every: JSON? = nil, device: String? = nil, stopped: Bool? = nil, allowLocal: Bool? = nil) {
        object = [:]
        object.add("from", from)
        object.add("to", to)
        object.add("field", field)
        object.add("scale", scale)
        object.add("offset", offset)
        object.add("words", words)
        object.add("every", every)
        object.add("device", device)
        object.add("stopped", stopped)
        object.add("allowLocal", allowLocal)
      }
      public enum Field: String, CaseIterable, Sendable { case from, to, field, scale, offset, words, every, device, stopped, allowLocal }
      /// Source of the values; set exactly one field. Either from or to must be an automaton.
      public var from: V1.Wire.Spec.From { get { object.value("from", or: nil) } set { object.set("from", newValue) } }
      /// Destination of the values; set exactly one field. Either from or to must be an automaton.
      public var to: V1.Wire.Spec.To { get { object.value("to", or: nil) } set { object.set("to", newValue) } }
      /// Path of the value in JSON messages, such as air.temperature. Put a backslash before a dot that is part of a name.
      public var field: String? { get { object.value("field") } set { object.set("field", newValue) } }
      /// Factor that numbers are multiplied by. Default: 1.
      public var scale: Double? { get { object.value("scale") } set { object.set("scale", newValue) } }
      /// Added after scale. Default: 0.
      public var offset: Double? { get { object.value("offset") } set { object.set("offset", newValue) } }
      /// The strings that the other side uses for true and false.
      public var words: V1.Wire.Spec.Words? { get { object.value("words") } set { object.set("words", newValue) } }
      /// Time between polls (default: 10s), or after which an unchanged output is sent again (default: never). At least 100ms.
      public var every: Duration? { object.value("every") }
      /// The device, if the automaton runs on more than one.
      public var device: String? { get { object.value("device") } set { object.set("device", newValue) } }
      /// Disconnects the wire, so that it carries no values. Removing the field connects it again.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// Also allow the node's own addresses and those of its cells. For administrators, and users whose policy has namespaces: [network].
      public var allowLocal: Bool { get { object.value("allowLocal", or: false) } set { object.set("allowLocal", newValue) } }
      public struct From: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(automaton: String? = nil, mqtt: V1.Wire.Spec.From.Mqtt? = nil, http: V1.Wire.Spec.From.Http? = nil, modbus: V1.Wire.Spec.From.Modbus? = nil, app: V1.Wire.Spec.From.App? = nil, process: V1.Wire.Spec.From.Process? = nil, webhook: V1.Wire.Spec.From.Webhook? = nil) {
          object = [:]
          object.add("automaton", automaton)
          object.add("mqtt", mqtt)
          object.add("http", http)
          object.add("modbus", modbus)
          object.add("app", app)
          object.add("process", process)
          object.add("webhook", webhook)
        }
        public enum Field: String, CaseIterable, Sendable { case automaton, mqtt, http, modbus, app, process, webhook }
        /// AUTOMATON/OUTPUT, or AUTOMATON/INPUT for the readings of a sensor.
        public var automaton: String? { get { object.value("automaton") } set { object.set("automaton", newValue) } }
        /// Subscribes to a topic.
        public var mqtt: V1.Wire.Spec.From.Mqtt? { get { object.value("mqtt") } set { object.set("mqtt", newValue) } }
        /// Polls a URL.
        public var http: V1.Wire.Spec.From.Http? { get { object.value("http") } set { object.set("http", newValue) } }
        /// Polls a Modbus device: by TCP with host, or by RTU with serial.
        public var modbus: V1.Wire.Spec.From.Modbus? { get { object.value("modbus") } set { object.set("modbus", newValue) } }
        /// An app of the same owner, with topic or command.
        public var app: V1.Wire.Spec.From.App? { get { object.value("app") } set { object.set("app", newValue) } }
        /// Lines of the standard output of a process.
        public var process: V1.Wire.Spec.From.Process? { get { object.value("process") } set { object.set("process", newValue) } }
        /// Accepts values at POST /v1/wires/NAME/values.
        public var webhook: V1.Wire.Spec.From.Webhook? { get { object.value("webhook") } set { object.set("webhook", newValue) } }
        public struct Mqtt: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(broker: String, topic: String, secret: String? = nil, qos: Int64? = nil, retain: Bool? = nil, homeAssistant: V1.Wire.Spec.From.Mqtt.HomeAssistant? = nil) {
            object = [:]
            object.add("broker", broker)
            object.add("topic", topic)
            object.add("secret", secret)
            object.add("qos", qos)
            object.add("retain", retain)
            object.add("homeAssistant", homeAssistant)
          }
          public enum Field: String, CaseIterable, Sendable { case broker, topic, secret, qos, retain, homeAssistant }
          /// mqtt://HOST[:PORT], or mqtts:// for TLS.
          public var broker: String { get { object.value("broker", or: nil) } set { object.set("broker", newValue) } }
          /// The topic, which may contain the wildcards + and #.
          public var topic: String { get { object.value("topic", or: nil) } set { object.set("topic", newValue) } }
          /// A secret with username and password, and with ca for a private CA.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          /// Quality of service. Default: 1.
          public var qos: Int64? { get { object.value("qos") } set { object.set("qos", newValue) } }
          /// Only with homeAssistant: the broker retains values that are set from Home Assistant. Default: false.
          public var retain: Bool? { get { object.value("retain") } set { object.set("retain", newValue) } }
          /// Announces the port to Home Assistant by MQTT discovery, with its availability.
          public var homeAssistant: V1.Wire.Spec.From.Mqtt.HomeAssistant? { get { object.value("homeAssistant") } set { object.set("homeAssistant", newValue) } }
          public struct HomeAssistant: Fields {
            public var object: JSONObject
            public init(object: JSONObject) { self.object = object }
            public init(name: String? = nil, id: String? = nil, prefix: String? = nil, deviceClass: String? = nil, unit: String? = nil, min: Double? = nil, max: Double? = nil, step: Double? = nil) {
              object = [:]
              object.add("name", name)
              object.add("id", id)
              object.add("prefix", prefix)
              object.add("deviceClass", deviceClass)
              object.add("unit", unit)
              object.add("min", min)
              object.add("max", max)
              object.add("step", step)
            }
            public enum Field: String, CaseIterable, Sendable { case name, id, prefix, deviceClass, unit, min, max, step }
            /// Name of the entity. Default: the name of the port.
            public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
            /// Unique ID of the entity. Default: derived from the names of the owner and the wire.
            public var id: String? { get { object.value("id") } set { object.set("id", newValue) } }
            /// Home Assistant's discovery prefix. Default: homeassistant.
            public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
            /// Home Assistant device class, such as temperature.
            public var deviceClass: String? { get { object.value("deviceClass") } set { object.set("deviceClass", newValue) } }
            /// Unit of a number, such as °C.
            public var unit: String? { get { object.value("unit") } set { object.set("unit", newValue) } }
            /// Lowest number that can be set. Default: 0.
            public var min: Double? { get { object.value("min") } set { object.set("min", newValue) } }
            /// Highest number that can be set. Default: 100.
            public var max: Double? { get { object.value("max") } set { object.set("max", newValue) } }
            /// Step of a number. Default: 1 for whole numbers, else 0.1.
            public var step: Double? { get { object.value("step") } set { object.set("step", newValue) } }
          }
        }
        public struct Http: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(url: String, method: V1.Wire.Spec.From.Http.Method? = nil, headers: Members<String>? = nil, secret: String? = nil) {
            object = [:]
            object.add("url", url)
            object.add("method", method)
            object.add("headers", headers)
            object.add("secret", secret)
          }
          public enum Field: String, CaseIterable, Sendable { case url, method, headers, secret }
          /// http:// or https://.
          public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
          /// Default: GET.
          public var method: V1.Wire.Spec.From.Http.Method? { get { object.value("method") } set { object.set("method", newValue) } }
          /// Additional request headers.
          public var headers: Members<String> { get { object.value("headers", or: nil) } set { object.set("headers", newValue) } }
          /// A secret with token (Bearer), or username and password (Basic or Digest), or header and value; and with ca for a private CA.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          public enum Method: String, StringEnum {
            case get = "GET"
            case post = "POST"
          }
        }
        public struct Modbus: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(host: String? = nil, port: Int64? = nil, framing: V1.Wire.Spec.From.Modbus.Framing? = nil, serial: String? = nil, baud: Int64? = nil, parity: V1.Wire.Spec.From.Modbus.Parity? = nil, stopBits: Int64? = nil, connectDelay: JSON? = nil, unit: Int64? = nil, table: V1.Wire.Spec.From.Modbus.Table, address: Int64, type: V1.Wire.Spec.From.Modbus.TypeValue? = nil, wordOrder: V1.Wire.Spec.From.Modbus.WordOrder? = nil, noReading: [Double]? = nil) {
            object = [:]
            object.add("host", host)
            object.add("port", port)
            object.add("framing", framing)
            object.add("serial", serial)
            object.add("baud", baud)
            object.add("parity", parity)
            object.add("stopBits", stopBits)
            object.add("connectDelay", connectDelay)
            object.add("unit", unit)
            object.add("table", table)
            object.add("address", address)
            object.add("type", type)
            object.add("wordOrder", wordOrder)
            object.add("noReading", noReading)
          }
          public enum Field: String, CaseIterable, Sendable { case host, port, framing, serial, baud, parity, stopBits, connectDelay, unit, table, address, type, wordOrder, noReading }
          /// Name or address.
          public var host: String? { get { object.value("host") } set { object.set("host", newValue) } }
          /// Default: 502.
          public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
          /// With host: tcp for Modbus TCP, or rtu for a gateway that passes RTU frames through unchanged. Default: tcp.
          public var framing: V1.Wire.Spec.From.Modbus.Framing? { get { object.value("framing") } set { object.set("framing", newValue) } }
          /// A serial port of the node, such as /dev/ttyUSB0.
          public var serial: String? { get { object.value("serial") } set { object.set("serial", newValue) } }
          /// Speed of the serial port. Default: 9600.
          public var baud: Int64? { get { object.value("baud") } set { object.set("baud", newValue) } }
          /// Of the serial port. Default: none.
          public var parity: V1.Wire.Spec.From.Modbus.Parity? { get { object.value("parity") } set { object.set("parity", newValue) } }
          /// Of the serial port. Default: 1.
          public var stopBits: Int64? { get { object.value("stopBits") } set { object.set("stopBits", newValue) } }
          /// Time between connecting and the first request, for devices that ignore requests at first. At most 10s. Default: 0s.
          public var connectDelay: Duration? { object.value("connectDelay") }
          /// Unit identifier. Default: 1.
          public var unit: Int64? { get { object.value("unit") } set { object.set("unit", newValue) } }
          /// The Modbus data table.
          public var table: V1.Wire.Spec.From.Modbus.Table { get { object.value("table", or: nil) } set { object.set("table", newValue) } }
          /// Zero-based address: register 40001 in a device manual is holdingRegister 0.
          public var address: Int64 { get { object.value("address", or: nil) } set { object.set("address", newValue) } }
          /// Data type of the registers; 32-bit types use two. Default: uint16.
          public var type: V1.Wire.Spec.From.Modbus.TypeValue? { get { object.value("type") } set { object.set("type", newValue) } }
          /// Word order of two-register values. Default: highFirst.
          public var wordOrder: V1.Wire.Spec.From.Modbus.WordOrder? { get { object.value("wordOrder") } set { object.set("wordOrder", newValue) } }
          /// Register values that mean that there is no reading, before scale and offset, such as [32767]. They are not written to the input.
          public var noReading: [Double] { get { object.value("noReading", or: nil) } set { object.set("noReading", newValue) } }
          public enum Framing: String, StringEnum {
            case tcp = "tcp"
            case rtu = "rtu"
          }
          public enum Parity: String, StringEnum {
            case none = "none"
            case even = "even"
            case odd = "odd"
          }
          public enum Table: String, StringEnum {
            case coil = "coil"
            case discreteInput = "discreteInput"
            case holdingRegister = "holdingRegister"
            case inputRegister = "inputRegister"
          }
          public enum TypeValue: String, StringEnum {
            case uint16 = "uint16"
            case int16 = "int16"
            case uint32 = "uint32"
            case int32 = "int32"
            case float32 = "float32"
          }
          public enum WordOrder: String, StringEnum {
            case highFirst = "highFirst"
            case lowFirst = "lowFirst"
          }
        }
        public struct App: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, topic: String? = nil, command: String? = nil) {
            object = [:]
            object.add("name", name)
            object.add("topic", topic)
            object.add("command", command)
          }
          public enum Field: String, CaseIterable, Sendable { case name, topic, command }
          /// The app.
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// Topic that the app publishes values on.
          public var topic: String? { get { object.value("topic") } set { object.set("topic", newValue) } }
          /// Command to poll; its answer is the value.
          public var command: String? { get { object.value("command") } set { object.set("command", newValue) } }
        }
        public struct Process: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, prefix: String? = nil) {
            object = [:]
            object.add("name", name)
            object.add("prefix", prefix)
          }
          public enum Field: String, CaseIterable, Sendable { case name, prefix }
          /// CELL/PROCESS
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// Use only lines that start with this prefix, which is removed.
          public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
        }
        public struct Webhook: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(secret: String? = nil) {
            object = [:]
            object.add("secret", secret)
          }
          public enum Field: String, CaseIterable, Sendable { case secret }
          /// A secret whose token, of at least 16 bytes, is accepted as a bearer token for this wire alone.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        }
      }
      public struct To: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(automaton: String? = nil, mqtt: V1.Wire.Spec.To.Mqtt? = nil, http: V1.Wire.Spec.To.Http? = nil, modbus: V1.Wire.Spec.To.Modbus? = nil, app: V1.Wire.Spec.To.App? = nil, process: V1.Wire.Spec.To.Process? = nil) {
          object = [:]
          object.add("automaton", automaton)
          object.add("mqtt", mqtt)
          object.add("http", http)
          object.add("modbus", modbus)
          object.add("app", app)
          object.add("process", process)
        }
        public enum Field: String, CaseIterable, Sendable { case automaton, mqtt, http, modbus, app, process }
        /// AUTOMATON/INPUT
        public var automaton: String? { get { object.value("automaton") } set { object.set("automaton", newValue) } }
        /// Publishes on a topic.
        public var mqtt: V1.Wire.Spec.To.Mqtt? { get { object.value("mqtt") } set { object.set("mqtt", newValue) } }
        /// Calls a URL with each value.
        public var http: V1.Wire.Spec.To.Http? { get { object.value("http") } set { object.set("http", newValue) } }
        /// Writes to a Modbus device: by TCP with host, or by RTU with serial.
        public var modbus: V1.Wire.Spec.To.Modbus? { get { object.value("modbus") } set { object.set("modbus", newValue) } }
        /// An app of the same owner, with topic or command.
        public var app: V1.Wire.Spec.To.App? { get { object.value("app") } set { object.set("app", newValue) } }
        /// Runs a command in a cell for each value.
        public var process: V1.Wire.Spec.To.Process? { get { object.value("process") } set { object.set("process", newValue) } }
        public struct Mqtt: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(broker: String, topic: String, secret: String? = nil, qos: Int64? = nil, retain: Bool? = nil, homeAssistant: V1.Wire.Spec.To.Mqtt.HomeAssistant? = nil) {
            object = [:]
            object.add("broker", broker)
            object.add("topic", topic)
            object.add("secret", secret)
            object.add("qos", qos)
            object.add("retain", retain)
            object.add("homeAssistant", homeAssistant)
          }
          public enum Field: String, CaseIterable, Sendable { case broker, topic, secret, qos, retain, homeAssistant }
          /// mqtt://HOST[:PORT], or mqtts:// for TLS.
          public var broker: String { get { object.value("broker", or: nil) } set { object.set("broker", newValue) } }
          /// The topic.
          public var topic: String { get { object.value("topic", or: nil) } set { object.set("topic", newValue) } }
          /// A secret with username and password, and with ca for a private CA.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          /// Quality of service. Default: 1.
          public var qos: Int64? { get { object.value("qos") } set { object.set("qos", newValue) } }
          /// Whether the broker retains the last value. Default: true only with homeAssistant.
          public var retain: Bool? { get { object.value("retain") } set { object.set("retain", newValue) } }
          /// Announces the port to Home Assistant by MQTT discovery, with its availability.
          public var homeAssistant: V1.Wire.Spec.To.Mqtt.HomeAssistant? { get { object.value("homeAssistant") } set { object.set("homeAssistant", newValue) } }
          public struct HomeAssistant: Fields {
            public var object: JSONObject
            public init(object: JSONObject) { self.object = object }
            public init(name: String? = nil, id: String? = nil, prefix: String? = nil, deviceClass: String? = nil, unit: String? = nil, stateClass: V1.Wire.Spec.To.Mqtt.HomeAssistant.StateClass? = nil) {
              object = [:]
              object.add("name", name)
              object.add("id", id)
              object.add("prefix", prefix)
              object.add("deviceClass", deviceClass)
              object.add("unit", unit)
              object.add("stateClass", stateClass)
            }
            public enum Field: String, CaseIterable, Sendable { case name, id, prefix, deviceClass, unit, stateClass }
            /// Name of the entity. Default: the name of the port.
            public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
            /// Unique ID of the entity. Default: derived from the names of the owner and the wire.
            public var id: String? { get { object.value("id") } set { object.set("id", newValue) } }
            /// Home Assistant's discovery prefix. Default: homeassistant.
            public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
            /// Home Assistant device class, such as temperature.
            public var deviceClass: String? { get { object.value("deviceClass") } set { object.set("deviceClass", newValue) } }
            /// Unit of a number, such as °C.
            public var unit: String? { get { object.value("unit") } set { object.set("unit", newValue) } }
            /// Home Assistant state class, for statistics of a number. Default: measurement.
            public var stateClass: V1.Wire.Spec.To.Mqtt.HomeAssistant.StateClass? { get { object.value("stateClass") } set { object.set("stateClass", newValue) } }
            public enum StateClass: String, StringEnum {
              case measurement = "measurement"
              case total = "total"
              case totalIncreasing = "total_increasing"
            }
          }
        }
        public struct Http: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(url: String, method: V1.Wire.Spec.To.Http.Method? = nil, headers: Members<String>? = nil, secret: String? = nil) {
            object = [:]
            object.add("url", url)
            object.add("method", method)
            object.add("headers", headers)
            object.add("secret", secret)
          }
          public enum Field: String, CaseIterable, Sendable { case url, method, headers, secret }
          /// http:// or https://; {value} in path or query stands for the value.
          public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
          /// Default: POST. The value is the body, except with GET.
          public var method: V1.Wire.Spec.To.Http.Method? { get { object.value("method") } set { object.set("method", newValue) } }
          /// Additional request headers.
          public var headers: Members<String> { get { object.value("headers", or: nil) } set { object.set("headers", newValue) } }
          /// A secret with token (Bearer), or username and password (Basic or Digest), or header and value; and with ca for a private CA.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          public enum Method: String, StringEnum {
            case get = "GET"
            case post = "POST"
            case put = "PUT"
            case patch = "PATCH"
          }
        }
        public struct Modbus: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(host: String? = nil, port: Int64? = nil, framing: V1.Wire.Spec.To.Modbus.Framing? = nil, serial: String? = nil, baud: Int64? = nil, parity: V1.Wire.Spec.To.Modbus.Parity? = nil, stopBits: Int64? = nil, connectDelay: JSON? = nil, unit: Int64? = nil, table: V1.Wire.Spec.To.Modbus.Table, writeMultiple: Bool? = nil, address: Int64, type: V1.Wire.Spec.To.Modbus.TypeValue? = nil, wordOrder: V1.Wire.Spec.To.Modbus.WordOrder? = nil) {
            object = [:]
            object.add("host", host)
            object.add("port", port)
            object.add("framing", framing)
            object.add("serial", serial)
            object.add("baud", baud)
            object.add("parity", parity)
            object.add("stopBits", stopBits)
            object.add("connectDelay", connectDelay)
            object.add("unit", unit)
            object.add("table", table)
            object.add("writeMultiple", writeMultiple)
            object.add("address", address)
            object.add("type", type)
            object.add("wordOrder", wordOrder)
          }
          public enum Field: String, CaseIterable, Sendable { case host, port, framing, serial, baud, parity, stopBits, connectDelay, unit, table, writeMultiple, address, type, wordOrder }
          /// Name or address.
          public var host: String? { get { object.value("host") } set { object.set("host", newValue) } }
          /// Default: 502.
          public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
          /// With host: tcp for Modbus TCP, or rtu for a gateway that passes RTU frames through unchanged. Default: tcp.
          public var framing: V1.Wire.Spec.To.Modbus.Framing? { get { object.value("framing") } set { object.set("framing", newValue) } }
          /// A serial port of the node, such as /dev/ttyUSB0.
          public var serial: String? { get { object.value("serial") } set { object.set("serial", newValue) } }
          /// Speed of the serial port. Default: 9600.
          public var baud: Int64? { get { object.value("baud") } set { object.set("baud", newValue) } }
          /// Of the serial port. Default: none.
          public var parity: V1.Wire.Spec.To.Modbus.Parity? { get { object.value("parity") } set { object.set("parity", newValue) } }
          /// Of the serial port. Default: 1.
          public var stopBits: Int64? { get { object.value("stopBits") } set { object.set("stopBits", newValue) } }
          /// Time between connecting and the first request, for devices that ignore requests at first. At most 10s. Default: 0s.
          public var connectDelay: Duration? { object.value("connectDelay") }
          /// Unit identifier. Default: 1.
          public var unit: Int64? { get { object.value("unit") } set { object.set("unit", newValue) } }
          /// The Modbus data table.
          public var table: V1.Wire.Spec.To.Modbus.Table { get { object.value("table", or: nil) } set { object.set("table", newValue) } }
          /// Uses function 15 or 16 for a single coil or register too, for devices that lack 5 and 6.
          public var writeMultiple: Bool? { get { object.value("writeMultiple") } set { object.set("writeMultiple", newValue) } }
          /// Zero-based address: register 40001 in a device manual is holdingRegister 0.
          public var address: Int64 { get { object.value("address", or: nil) } set { object.set("address", newValue) } }
          /// Data type of the registers; 32-bit types use two. Default: uint16.
          public var type: V1.Wire.Spec.To.Modbus.TypeValue? { get { object.value("type") } set { object.set("type", newValue) } }
          /// Word order of two-register values. Default: highFirst.
          public var wordOrder: V1.Wire.Spec.To.Modbus.WordOrder? { get { object.value("wordOrder") } set { object.set("wordOrder", newValue) } }
          public typealias Framing = V1.Wire.Spec.From.Modbus.Framing
          public typealias Parity = V1.Wire.Spec.From.Modbus.Parity
          public enum Table: String, StringEnum {
            case coil = "coil"
            case holdingRegister = "holdingRegister"
          }
          public typealias TypeValue = V1.Wire.Spec.From.Modbus.TypeValue
          public typealias WordOrder = V1.Wire.Spec.From.Modbus.WordOrder
        }
        public typealias App = V1.Wire.Spec.From.App
        public struct Process: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, command: [String]) {
            object = [:]
            object.add("name", name)
            object.add("command", command)
          }
          public enum Field: String, CaseIterable, Sendable { case name, command }
          /// The cell.
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// Program and arguments. The value is a line on standard input, and the variable VALUE.
          public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
        }
      }
      public struct Words: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(on: String, off: String) {
          object = [:]
          object.add("on", on)
          object.add("off", off)
        }
        public enum Field: String, CaseIterable, Sendable { case on, off }
        /// String for true.
        public var on: String { get { object.value("on", or: nil) } set { object.set("on", newValue) } }
        /// String for false.
        public var off: String { get { object.value("off", or: nil) } set { object.set("off", newValue) } }
      }
    }
    public static let kind = "Wire"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Wire.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, from: String? = nil, to: String? = nil, values: Int64? = nil, refused: Int64? = nil, failures: Int64? = nil, value: JSON? = nil, valueAt: Timestamp? = nil, lastRefusal: String? = nil, lastRefusalAt: Timestamp? = nil, rounded: Int64? = nil, lastRounding: String? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("from", from)
        object.add("to", to)
        object.add("values", values)
        object.add("refused", refused)
        object.add("failures", failures)
        object.add("value", value)
        object.add("valueAt", valueAt)
        object.add("lastRefusal", lastRefusal)
        object.add("lastRefusalAt", lastRefusalAt)
        object.add("rounded", rounded)
        object.add("lastRounding", lastRounding)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, from, to, values, refused, failures, value, valueAt, lastRefusal, lastRefusalAt, rounded, lastRounding }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Wire.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var from: String? { get { object.value("from") } set { object.set("from", newValue) } }
      public var to: String? { get { object.value("to") } set { object.set("to", newValue) } }
      public var values: Int64 { get { object.value("values", or: 0) } set { object.set("values", newValue) } }
      public var refused: Int64 { get { object.value("refused", or: 0) } set { object.set("refused", newValue) } }
      public var failures: Int64 { get { object.value("failures", or: 0) } set { object.set("failures", newValue) } }
      /// The last value
      public var value: JSON? { get { object.value("value") } set { object.set("value", newValue) } }
      public var valueAt: Timestamp? { get { object.value("valueAt") } set { object.set("valueAt", newValue) } }
      public var lastRefusal: String? { get { object.value("lastRefusal") } set { object.set("lastRefusal", newValue) } }
      public var lastRefusalAt: Timestamp? { get { object.value("lastRefusalAt") } set { object.set("lastRefusalAt", newValue) } }
      /// How many values were rounded to fit an integer register
      public var rounded: Int64? { get { object.value("rounded") } set { object.set("rounded", newValue) } }
      public var lastRounding: String? { get { object.value("lastRounding") } set { object.set("lastRounding", newValue) } }
      public typealias Usage = V1.Automaton.Status.Usage
    }
  }
}
