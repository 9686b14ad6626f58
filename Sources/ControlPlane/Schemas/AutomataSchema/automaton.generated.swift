// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Automaton: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Automaton","title":"Automaton","description":"A state machine that runs on a node or on devices.","type":"object","additionalProperties":false,"required":["source"],"properties":{"source":{"description":"The automaton: the text of its document, the document itself, or an object with text or artifact (the output of aether automaton compile, in Base64), and file, the file name for error messages. With file alone, aether apply sends the contents of that file, relative to the manifest. onChange says what an edit keeps.","oneOf":[{"type":"string","minLength":1,"maxLength":1048576},{"type":"object","minProperties":1,"maxProperties":32}]},"onChange":{"description":"What the running automaton keeps when an edit changes its behavior. keep: states, timers and variables, where they still exist. restart: variables; it starts again in its initial state. reset: only its inputs.","type":"string","enum":["keep","restart","reset"],"default":"keep"},"lockstep":{"description":"Ticks in lockstep with other lockstep automata that have the same tick length, and every connection to it takes exactly one tick. Set for the automata of a system.","type":"boolean"},"inputs":{"description":"Initial values of inputs, by name.","type":"object","default":{},"maxProperties":1024,"additionalProperties":{"oneOf":[{"type":"boolean"},{"type":"number"},{"type":"string","maxLength":65535}]}},"semantics":{"description":"Execution semantics. Default: those of the document, or strict.","type":"string","enum":["strict","compat"]},"tick":{"description":"Time between two ticks, from 1ms to 1h.","type":["string","number"],"format":"duration","default":"100ms"},"seed":{"description":"Seed of all random numbers.","type":"integer","default":0},"node":{"description":"Where it runs: local is the node of this daemon.","type":"string","enum":["local"],"default":"local"},"device":{"description":"Runs it on devices instead of the node: the device with this name, or all devices whose labels match.","type":"object","additionalProperties":false,"properties":{"name":{"description":"The name of a device.","type":"string","minLength":1,"maxLength":253,"x-refers-to":"Device"},"label":{"description":"A label selector, such as site=a.","type":"string","minLength":1,"maxLength":1024}}},"io":{"description":"Binds inputs and outputs to the pins and sensors of its devices. Each item has one of pin, analog, sensor and pwm.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["variable"],"properties":{"variable":{"description":"The name of an input or output.","type":"string","minLength":1,"maxLength":256},"pin":{"description":"A digital pin, for a bool or for pulses. With sensor, the pin of the 1-Wire bus or the SPI chip select.","type":"integer","minimum":0,"maximum":65535},"analog":{"description":"An analog input, which is read in millivolts.","type":"integer","minimum":0,"maximum":65535},"sensor":{"description":"The quantity to read: temperature in degrees Celsius, humidity in percent, pressure in kilopascals, or another reading of the chip.","type":"string","minLength":1,"maxLength":64},"chip":{"description":"The sensor chip: a supported one such as sht4x or ds18b20, or the name of an item in chips. Default: one from the device's setting sensors, or else the board's own.","type":"string","minLength":1,"maxLength":64},"address":{"description":"The I2C address of the chip. Default: its usual one.","type":"integer","minimum":8,"maximum":119},"id":{"description":"The ID of a ds18b20, such as 28-0316a2795bff. Required if the bus has more than one.","type":"string","minLength":1,"maxLength":64},"debounce":{"description":"How long a new level of an input pin must last to count, from 1ms to 10s. Default: no debouncing.","type":["string","number"],"format":"duration"},"pulses":{"description":"Counts how often an input pin becomes active. With total, the pulses are added to the variable; with perSecond, it gets their rate over the last interval.","type":"string","enum":["total","perSecond"]},"pwm":{"description":"A PWM channel, for an output from 0 to 1.","type":"integer","minimum":0,"maximum":65535},"pull":{"description":"The resistor of an input pin. Default: none.","type":"string","enum":["up","down"]},"activeLow":{"description":"A low level stands for true, as with most relay boards.","type":"boolean"},"every":{"description":"Time between two readings, from 1ms to 24h. Default: 20ms for the level of a pin, that of a described chip, otherwise 1s.","type":["string","number"],"format":"duration"},"frequency":{"description":"Of pwm, in hertz. Default: 1000.","type":"integer","minimum":1,"maximum":10000000}}}},"chips":{"description":"Describes I2C and SPI sensors for io, so that they need no driver in the firmware.","type":"array","maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["name","steps","readings"],"properties":{"name":{"description":"The name for chip in io. It replaces a supported chip of the same name.","type":"string","minLength":1,"maxLength":64},"bus":{"description":"The bus of the chip. Default: i2c.","type":"string","enum":["i2c","spi"]},"address":{"description":"The usual I2C address. Required on that bus.","type":"integer","minimum":8,"maximum":119},"spiMode":{"description":"The SPI mode. Default: 0.","type":"integer","minimum":0,"maximum":3},"every":{"description":"Time between two readings of an input that has no every of its own, from 1ms to 24h. Default: 1s.","type":["string","number"],"format":"duration"},"steps":{"description":"The transfers of one measurement. The bytes that they read are joined to one answer.","type":"array","minItems":1,"maxItems":16,"items":{"type":"object","additionalProperties":false,"properties":{"write":{"description":"The bytes to send first, such as a command or the number of a register.","type":"array","maxItems":32,"items":{"type":"integer","minimum":0,"maximum":255}},"read":{"description":"The number of bytes to read next, in the same transfer.","type":"integer","minimum":1,"maximum":64},"wait":{"description":"The time to wait after the transfer. All steps together can wait for 10s.","type":["string","number"],"format":"duration"}}}},"checks":{"description":"Conditions on the answer. If one fails, the measurement gives no readings. Each has one of crc8, sum, equals and differs.","type":"array","maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["byte"],"properties":{"byte":{"description":"The position of the first byte in the answer, from 0.","type":"integer","minimum":0,"maximum":254},"bytes":{"description":"The number of bytes, without their checksum. Default: 2.","type":"integer","minimum":1,"maximum":254},"crc8":{"description":"The polynomial of a CRC-8 in the next byte, such as 0x31. Bits are processed from the highest.","type":"integer","minimum":1,"maximum":255},"initial":{"description":"The initial value of the CRC. Default: 0.","type":"integer","minimum":0,"maximum":255},"sum":{"description":"The next byte is the lowest byte of the sum.","type":"boolean"},"equals":{"description":"The value that up to four bytes must have, as a big-endian number.","type":"integer","minimum":0,"maximum":4294967295},"differs":{"description":"A value that they must not have, such as that of a missing probe.","type":"integer","minimum":0,"maximum":4294967295},"mask":{"description":"The bits that equals or differs compares. Default: all.","type":"integer","minimum":1,"maximum":4294967295}}}},"readings":{"description":"The numbers in the answer. Each value is the number times scale, plus offset.","type":"array","minItems":1,"maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name","byte"],"properties":{"name":{"description":"The name for sensor in io.","type":"string","minLength":1,"maxLength":64},"byte":{"description":"The position of the first byte in the answer, from 0.","type":"integer","minimum":0,"maximum":254},"bytes":{"description":"The number of bytes. Default: 2.","type":"integer","minimum":1,"maximum":4},"littleEndian":{"description":"The lowest byte comes first.","type":"boolean"},"shift":{"description":"The number of low bits to drop. Default: 0.","type":"integer","minimum":0,"maximum":31},"bits":{"description":"The number of bits to keep after the shift. Default: all.","type":"integer","minimum":1,"maximum":32},"signed":{"description":"The bits are a number in two's complement.","type":"boolean"},"scale":{"description":"The value of the lowest bit. Default: 1.","type":"number"},"offset":{"description":"The value of the number 0. Default: 0.","type":"number"}}}}}}},"retain":{"description":"The variables that survive a reset of a device. Default: all but readings, events, flags, and outputs that may switch something.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":256}},"resume":{"description":"After a reset of its device, the automaton continues with its states, timers and variables. Its outputs stay safe until its inputs are fresh.","type":"boolean"},"stopped":{"description":"Stops the automaton and keeps it from starting. Its outputs take their safe values. Removing the field starts it in its initial state, with the current values of its variables.","type":"boolean"},"suspended":{"description":"Pauses the automaton and stops its clock. Its outputs keep their values.","type":"boolean","default":false},"budget":{"description":"Limits of its scripts; exceeding one is a script error.","type":"object","additionalProperties":false,"default":{},"properties":{"instructions":{"description":"Instructions in one run of a script.","type":"integer","minimum":100,"maximum":1000000000,"default":100000},"memory":{"description":"Memory of all its scripts.","type":["string","integer"],"format":"bytes","default":"256Ki"}}},"errorPolicy":{"description":"What happens after a script error. Overrides the policy of the document.","type":"object","additionalProperties":false,"required":["action"],"properties":{"action":{"description":"continue: the error is only counted. faultState: the automaton enters the given state. stop: the automaton stops.","type":"string","enum":["continue","faultState","stop"]},"state":{"description":"For faultState: the state to enter.","type":"string","minLength":1,"maxLength":1024}}},"restart":{"description":"What happens after a script error has stopped the automaton (errorPolicy stop).","type":"object","additionalProperties":false,"default":{},"properties":{"policy":{"description":"never: it stays stopped. onFailure: it restarts in its initial state and keeps the values of its variables.","type":"string","enum":["never","onFailure"],"default":"never"},"backoffMin":{"description":"Delay before the first restart.","type":["string","number"],"format":"duration","default":"100ms"},"backoffMax":{"description":"Maximum delay; the delay doubles with every restart up to this.","type":["string","number"],"format":"duration","default":"30s"},"resetAfter":{"description":"Running this long without an error resets the delay.","type":["string","number"],"format":"duration","default":"60s"},"limit":{"description":"Maximum number of restarts, after which the automaton stays failed. Default: no limit.","type":"integer","minimum":0,"maximum":1000000}}},"trace":{"description":"Retention of its trace on disk.","type":"object","additionalProperties":false,"default":{},"properties":{"enabled":{"description":"If false, only the latest 16 KiB are kept, in memory.","type":"boolean","default":true},"maxSize":{"description":"Maximum size of one trace file, from 16Ki to 1Gi.","type":["string","integer"],"format":"bytes","default":"1Mi"},"maxFiles":{"description":"Maximum number of trace files, including the current one and those of earlier runs.","type":"integer","minimum":1,"maximum":100,"default":4}}},"connections":{"description":"Connections from outputs of other automata to inputs of this one.","type":"array","default":[],"maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["from","to"],"properties":{"from":{"description":"AUTOMATON/OUTPUT","type":"string","minLength":3,"maxLength":1024,"x-refers-to":"Automaton","x-with-port":true},"to":{"description":"An input of this automaton.","type":"string","minLength":1,"maxLength":256},"transform":{"description":"Conversion of the value.","type":"string","enum":["none","negate","invert","double","half","to_string","scale","offset"],"default":"none"},"amount":{"description":"The factor for scale, or the value to add for offset.","type":"number"},"delayed":{"description":"Values arrive one tick later; every cycle of connections needs at least one delayed connection.","type":"boolean","default":false}}}}}}"##)
    /// A state machine that runs on a node or on devices.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(source: JSON, onChange: V1.Automaton.Spec.OnChange? = nil, lockstep: Bool? = nil, inputs: Members<JSON>? = nil, semantics: V1.Automaton.Spec.Semantics? = nil, tick: JSON? = nil, seed: Int64? = nil, node: V1.Automaton.Spec.Node? = nil, device: V1.Automaton.Spec.Device? = nil, io: [V1.Automaton.Spec.IoItem]? = nil, chips: [V1.Automaton.Spec.Chip]? = nil, retain: [String]? = nil, resume: Bool? = nil, stopped: Bool? = nil, suspended: Bool? = nil, budget: V1.Automaton.Spec.Budget? = nil, errorPolicy: V1.Automaton.Spec.ErrorPolicy? = nil, restart: V1.Automaton.Spec.Restart? = nil, trace: V1.Automaton.Spec.Trace? = nil, connections: [V1.Automaton.Spec.Connection]? = nil) {
        object = [:]
        object.add("source", source)
        object.add("onChange", onChange)
        object.add("lockstep", lockstep)
        object.add("inputs", inputs)
        object.add("semantics", semantics)
        object.add("tick", tick)
        object.add("seed", seed)
        object.add("node", node)
        object.add("device", device)
        object.add("io", io)
        object.add("chips", chips)
        object.add("retain", retain)
        object.add("resume", resume)
        object.add("stopped", stopped)
        object.add("suspended", suspended)
        object.add("budget", budget)
        object.add("errorPolicy", errorPolicy)
        object.add("restart", restart)
        object.add("trace", trace)
        object.add("connections", connections)
      }
      public enum Field: String, CaseIterable, Sendable { case source, onChange, lockstep, inputs, semantics, tick, seed, node, device, io, chips, retain, resume, stopped, suspended, budget, errorPolicy, restart, trace, connections }
      /// The automaton: the text of its document, the document itself, or an object with text or artifact (the output of aether automaton compile, in Base64), and file, the file name for error messages. With file alone, aether apply sends the contents of that file, relative to the manifest. onChange says what an edit keeps.
      public var source: JSON { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
      /// What the running automaton keeps when an edit changes its behavior. keep: states, timers and variables, where they still exist. restart: variables; it starts again in its initial state. reset: only its inputs.
      public var onChange: V1.Automaton.Spec.OnChange { get { object.value("onChange", or: "keep") } set { object.set("onChange", newValue) } }
      /// Ticks in lockstep with other lockstep automata that have the same tick length, and every connection to it takes exactly one tick. Set for the automata of a system.
      public var lockstep: Bool? { get { object.value("lockstep") } set { object.set("lockstep", newValue) } }
      /// Initial values of inputs, by name.
      public var inputs: Members<JSON> { get { object.value("inputs", or: [:]) } set { object.set("inputs", newValue) } }
      /// Execution semantics. Default: those of the document, or strict.
      public var semantics: V1.Automaton.Spec.Semantics? { get { object.value("semantics") } set { object.set("semantics", newValue) } }
      /// Time between two ticks, from 1ms to 1h.
      public var tick: Duration { object.value("tick", or: "100ms") }
      /// Seed of all random numbers.
      public var seed: Int64 { get { object.value("seed", or: 0) } set { object.set("seed", newValue) } }
      /// Where it runs: local is the node of this daemon.
      public var node: V1.Automaton.Spec.Node { get { object.value("node", or: "local") } set { object.set("node", newValue) } }
      /// Runs it on devices instead of the node: the device with this name, or all devices whose labels match.
      public var device: V1.Automaton.Spec.Device? { get { object.value("device") } set { object.set("device", newValue) } }
      /// Binds inputs and outputs to the pins and sensors of its devices. Each item has one of pin, analog, sensor and pwm.
      public var io: [V1.Automaton.Spec.IoItem] { get { object.value("io", or: nil) } set { object.set("io", newValue) } }
      /// Describes I2C and SPI sensors for io, so that they need no driver in the firmware.
      public var chips: [V1.Automaton.Spec.Chip] { get { object.value("chips", or: nil) } set { object.set("chips", newValue) } }
      /// The variables that survive a reset of a device. Default: all but readings, events, flags, and outputs that may switch something.
      public var retain: [String] { get { object.value("retain", or: nil) } set { object.set("retain", newValue) } }
      /// After a reset of its device, the automaton continues with its states, timers and variables. Its outputs stay safe until its inputs are fresh.
      public var resume: Bool? { get { object.value("resume") } set { object.set("resume", newValue) } }
      /// Stops the automaton and keeps it from starting. Its outputs take their safe values. Removing the field starts it in its initial state, with the current values of its variables.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// Pauses the automaton and stops its clock. Its outputs keep their values.
      public var suspended: Bool { get { object.value("suspended", or: false) } set { object.set("suspended", newValue) } }
      /// Limits of its scripts; exceeding one is a script error.
      public var budget: V1.Automaton.Spec.Budget { get { object.value("budget", or: [:]) } set { object.set("budget", newValue) } }
      /// What happens after a script error. Overrides the policy of the document.
      public var errorPolicy: V1.Automaton.Spec.ErrorPolicy? { get { object.value("errorPolicy") } set { object.set("errorPolicy", newValue) } }
      /// What happens after a script error has stopped the automaton (errorPolicy stop).
      public var restart: V1.Automaton.Spec.Restart { get { object.value("restart", or: [:]) } set { object.set("restart", newValue) } }
      /// Retention of its trace on disk.
      public var trace: V1.Automaton.Spec.Trace { get { object.value("trace", or: [:]) } set { object.set("trace", newValue) } }
      /// Connections from outputs of other automata to inputs of this one.
      public var connections: [V1.Automaton.Spec.Connection] { get { object.value("connections", or: []) } set { object.set("connections", newValue) } }
      public enum OnChange: String, StringEnum {
        case keep = "keep"
        case restart = "restart"
        case reset = "reset"
      }
      public enum Semantics: String, StringEnum {
        case strict = "strict"
        case compat = "compat"
      }
      public enum Node: String, StringEnum {
        case local = "local"
      }
      public struct Device: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String? = nil, label: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("label", label)
        }
        public enum Field: String, CaseIterable, Sendable { case name, label }
        /// The name of a device.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// A label selector, such as site=a.
        public var label: String? { get { object.value("label") } set { object.set("label", newValue) } }
      }
      public struct IoItem: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(variable: String, pin: Int64? = nil, analog: Int64? = nil, sensor: String? = nil, chip: String? = nil, address: Int64? = nil, id: String? = nil, debounce: JSON? = nil, pulses: V1.Automaton.Spec.IoItem.Pulses? = nil, pwm: Int64? = nil, pull: V1.Automaton.Spec.IoItem.Pull? = nil, activeLow: Bool? = nil, every: JSON? = nil, frequency: Int64? = nil) {
          object = [:]
          object.add("variable", variable)
          object.add("pin", pin)
          object.add("analog", analog)
          object.add("sensor", sensor)
          object.add("chip", chip)
          object.add("address", address)
          object.add("id", id)
          object.add("debounce", debounce)
          object.add("pulses", pulses)
          object.add("pwm", pwm)
          object.add("pull", pull)
          object.add("activeLow", activeLow)
          object.add("every", every)
          object.add("frequency", frequency)
        }
        public enum Field: String, CaseIterable, Sendable { case variable, pin, analog, sensor, chip, address, id, debounce, pulses, pwm, pull, activeLow, every, frequency }
        /// The name of an input or output.
        public var variable: String { get { object.value("variable", or: nil) } set { object.set("variable", newValue) } }
        /// A digital pin, for a bool or for pulses. With sensor, the pin of the 1-Wire bus or the SPI chip select.
        public var pin: Int64? { get { object.value("pin") } set { object.set("pin", newValue) } }
        /// An analog input, which is read in millivolts.
        public var analog: Int64? { get { object.value("analog") } set { object.set("analog", newValue) } }
        /// The quantity to read: temperature in degrees Celsius, humidity in percent, pressure in kilopascals, or another reading of the chip.
        public var sensor: String? { get { object.value("sensor") } set { object.set("sensor", newValue) } }
        /// The sensor chip: a supported one such as sht4x or ds18b20, or the name of an item in chips. Default: one from the device's setting sensors, or else the board's own.
        public var chip: String? { get { object.value("chip") } set { object.set("chip", newValue) } }
        /// The I2C address of the chip. Default: its usual one.
        public var address: Int64? { get { object.value("address") } set { object.set("address", newValue) } }
        /// The ID of a ds18b20, such as 28-0316a2795bff. Required if the bus has more than one.
        public var id: String? { get { object.value("id") } set { object.set("id", newValue) } }
        /// How long a new level of an input pin must last to count, from 1ms to 10s. Default: no debouncing.
        public var debounce: Duration? { object.value("debounce") }
        /// Counts how often an input pin becomes active. With total, the pulses are added to the variable; with perSecond, it gets their rate over the last interval.
        public var pulses: V1.Automaton.Spec.IoItem.Pulses? { get { object.value("pulses") } set { object.set("pulses", newValue) } }
        /// A PWM channel, for an output from 0 to 1.
        public var pwm: Int64? { get { object.value("pwm") } set { object.set("pwm", newValue) } }
        /// The resistor of an input pin. Default: none.
        public var pull: V1.Automaton.Spec.IoItem.Pull? { get { object.value("pull") } set { object.set("pull", newValue) } }
        /// A low level stands for true, as with most relay boards.
        public var activeLow: Bool? { get { object.value("activeLow") } set { object.set("activeLow", newValue) } }
        /// Time between two readings, from 1ms to 24h. Default: 20ms for the level of a pin, that of a described chip, otherwise 1s.
        public var every: Duration? { object.value("every") }
        /// Of pwm, in hertz. Default: 1000.
        public var frequency: Int64? { get { object.value("frequency") } set { object.set("frequency", newValue) } }
        public enum Pulses: String, StringEnum {
          case total = "total"
          case perSecond = "perSecond"
        }
        public enum Pull: String, StringEnum {
          case up = "up"
          case down = "down"
        }
      }
      public struct Chip: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, bus: V1.Automaton.Spec.Chip.Bus? = nil, address: Int64? = nil, spiMode: Int64? = nil, every: JSON? = nil, steps: [V1.Automaton.Spec.Chip.Step], checks: [V1.Automaton.Spec.Chip.Check]? = nil, readings: [V1.Automaton.Spec.Chip.Reading]) {
          object = [:]
          object.add("name", name)
          object.add("bus", bus)
          object.add("address", address)
          object.add("spiMode", spiMode)
          object.add("every", every)
          object.add("steps", steps)
          object.add("checks", checks)
          object.add("readings", readings)
        }
        public enum Field: String, CaseIterable, Sendable { case name, bus, address, spiMode, every, steps, checks, readings }
        /// The name for chip in io. It replaces a supported chip of the same name.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// The bus of the chip. Default: i2c.
        public var bus: V1.Automaton.Spec.Chip.Bus? { get { object.value("bus") } set { object.set("bus", newValue) } }
        /// The usual I2C address. Required on that bus.
        public var address: Int64? { get { object.value("address") } set { object.set("address", newValue) } }
        /// The SPI mode. Default: 0.
        public var spiMode: Int64? { get { object.value("spiMode") } set { object.set("spiMode", newValue) } }
        /// Time between two readings of an input that has no every of its own, from 1ms to 24h. Default: 1s.
        public var every: Duration? { object.value("every") }
        /// The transfers of one measurement. The bytes that they read are joined to one answer.
        public var steps: [V1.Automaton.Spec.Chip.Step] { get { object.value("steps", or: nil) } set { object.set("steps", newValue) } }
        /// Conditions on the answer. If one fails, the measurement gives no readings. Each has one of crc8, sum, equals and differs.
        public var checks: [V1.Automaton.Spec.Chip.Check] { get { object.value("checks", or: nil) } set { object.set("checks", newValue) } }
        /// The numbers in the answer. Each value is the number times scale, plus offset.
        public var readings: [V1.Automaton.Spec.Chip.Reading] { get { object.value("readings", or: nil) } set { object.set("readings", newValue) } }
        public enum Bus: String, StringEnum {
          case i2c = "i2c"
          case spi = "spi"
        }
        public struct Step: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(write: [Int64]? = nil, read: Int64? = nil, wait: JSON? = nil) {
            object = [:]
            object.add("write", write)
            object.add("read", read)
            object.add("wait", wait)
          }
          public enum Field: String, CaseIterable, Sendable { case write, read, wait }
          /// The bytes to send first, such as a command or the number of a register.
          public var write: [Int64] { get { object.value("write", or: nil) } set { object.set("write", newValue) } }
          /// The number of bytes to read next, in the same transfer.
          public var read: Int64? { get { object.value("read") } set { object.set("read", newValue) } }
          /// The time to wait after the transfer. All steps together can wait for 10s.
          public var wait: Duration? { object.value("wait") }
        }
        public struct Check: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(byte: Int64, bytes: Int64? = nil, crc8: Int64? = nil, initial: Int64? = nil, sum: Bool? = nil, equals: Int64? = nil, differs: Int64? = nil, mask: Int64? = nil) {
            object = [:]
            object.add("byte", byte)
            object.add("bytes", bytes)
            object.add("crc8", crc8)
            object.add("initial", initial)
            object.add("sum", sum)
            object.add("equals", equals)
            object.add("differs", differs)
            object.add("mask", mask)
          }
          public enum Field: String, CaseIterable, Sendable { case byte, bytes, crc8, initial, sum, equals, differs, mask }
          /// The position of the first byte in the answer, from 0.
          public var byte: Int64 { get { object.value("byte", or: nil) } set { object.set("byte", newValue) } }
          /// The number of bytes, without their checksum. Default: 2.
          public var bytes: Int64? { get { object.value("bytes") } set { object.set("bytes", newValue) } }
          /// The polynomial of a CRC-8 in the next byte, such as 0x31. Bits are processed from the highest.
          public var crc8: Int64? { get { object.value("crc8") } set { object.set("crc8", newValue) } }
          /// The initial value of the CRC. Default: 0.
          public var initial: Int64? { get { object.value("initial") } set { object.set("initial", newValue) } }
          /// The next byte is the lowest byte of the sum.
          public var sum: Bool? { get { object.value("sum") } set { object.set("sum", newValue) } }
          /// The value that up to four bytes must have, as a big-endian number.
          public var equals: Int64? { get { object.value("equals") } set { object.set("equals", newValue) } }
          /// A value that they must not have, such as that of a missing probe.
          public var differs: Int64? { get { object.value("differs") } set { object.set("differs", newValue) } }
          /// The bits that equals or differs compares. Default: all.
          public var mask: Int64? { get { object.value("mask") } set { object.set("mask", newValue) } }
        }
        public struct Reading: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, byte: Int64, bytes: Int64? = nil, littleEndian: Bool? = nil, shift: Int64? = nil, bits: Int64? = nil, signed: Bool? = nil, scale: Double? = nil, offset: Double? = nil) {
            object = [:]
            object.add("name", name)
            object.add("byte", byte)
            object.add("bytes", bytes)
            object.add("littleEndian", littleEndian)
            object.add("shift", shift)
            object.add("bits", bits)
            object.add("signed", signed)
            object.add("scale", scale)
            object.add("offset", offset)
          }
          public enum Field: String, CaseIterable, Sendable { case name, byte, bytes, littleEndian, shift, bits, signed, scale, offset }
          /// The name for sensor in io.
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// The position of the first byte in the answer, from 0.
          public var byte: Int64 { get { object.value("byte", or: nil) } set { object.set("byte", newValue) } }
          /// The number of bytes. Default: 2.
          public var bytes: Int64? { get { object.value("bytes") } set { object.set("bytes", newValue) } }
          /// The lowest byte comes first.
          public var littleEndian: Bool? { get { object.value("littleEndian") } set { object.set("littleEndian", newValue) } }
          /// The number of low bits to drop. Default: 0.
          public var shift: Int64? { get { object.value("shift") } set { object.set("shift", newValue) } }
          /// The number of bits to keep after the shift. Default: all.
          public var bits: Int64? { get { object.value("bits") } set { object.set("bits", newValue) } }
          /// The bits are a number in two's complement.
          public var signed: Bool? { get { object.value("signed") } set { object.set("signed", newValue) } }
          /// The value of the lowest bit. Default: 1.
          public var scale: Double? { get { object.value("scale") } set { object.set("scale", newValue) } }
          /// The value of the number 0. Default: 0.
          public var offset: Double? { get { object.value("offset") } set { object.set("offset", newValue) } }
        }
      }
      public struct Budget: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(instructions: Int64? = nil, memory: JSON? = nil) {
          object = [:]
          object.add("instructions", instructions)
          object.add("memory", memory)
        }
        public enum Field: String, CaseIterable, Sendable { case instructions, memory }
        /// Instructions in one run of a script.
        public var instructions: Int64 { get { object.value("instructions", or: 100000) } set { object.set("instructions", newValue) } }
        /// Memory of all its scripts. In bytes.
        public var memory: Int64 { object.quantity("memory", .bytes, or: "256Ki") }
      }
      public struct ErrorPolicy: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(action: V1.Automaton.Spec.ErrorPolicy.Action, state: String? = nil) {
          object = [:]
          object.add("action", action)
          object.add("state", state)
        }
        public enum Field: String, CaseIterable, Sendable { case action, state }
        /// continue: the error is only counted. faultState: the automaton enters the given state. stop: the automaton stops.
        public var action: V1.Automaton.Spec.ErrorPolicy.Action { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
        /// For faultState: the state to enter.
        public var state: String? { get { object.value("state") } set { object.set("state", newValue) } }
        public enum Action: String, StringEnum {
          case `continue` = "continue"
          case faultState = "faultState"
          case stop = "stop"
        }
      }
      public struct Restart: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(policy: V1.Automaton.Spec.Restart.Policy? = nil, backoffMin: JSON? = nil, backoffMax: JSON? = nil, resetAfter: JSON? = nil, limit: Int64? = nil) {
          object = [:]
          object.add("policy", policy)
          object.add("backoffMin", backoffMin)
          object.add("backoffMax", backoffMax)
          object.add("resetAfter", resetAfter)
          object.add("limit", limit)
        }
        public enum Field: String, CaseIterable, Sendable { case policy, backoffMin, backoffMax, resetAfter, limit }
        /// never: it stays stopped. onFailure: it restarts in its initial state and keeps the values of its variables.
        public var policy: V1.Automaton.Spec.Restart.Policy { get { object.value("policy", or: "never") } set { object.set("policy", newValue) } }
        /// Delay before the first restart.
        public var backoffMin: Duration { object.value("backoffMin", or: "100ms") }
        /// Maximum delay; the delay doubles with every restart up to this.
        public var backoffMax: Duration { object.value("backoffMax", or: "30s") }
        /// Running this long without an error resets the delay.
        public var resetAfter: Duration { object.value("resetAfter", or: "60s") }
        /// Maximum number of restarts, after which the automaton stays failed. Default: no limit.
        public var limit: Int64? { get { object.value("limit") } set { object.set("limit", newValue) } }
        public enum Policy: String, StringEnum {
          case never = "never"
          case onFailure = "onFailure"
        }
      }
      public struct Trace: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(enabled: Bool? = nil, maxSize: JSON? = nil, maxFiles: Int64? = nil) {
          object = [:]
          object.add("enabled", enabled)
          object.add("maxSize", maxSize)
          object.add("maxFiles", maxFiles)
        }
        public enum Field: String, CaseIterable, Sendable { case enabled, maxSize, maxFiles }
        /// If false, only the latest 16 KiB are kept, in memory.
        public var enabled: Bool { get { object.value("enabled", or: true) } set { object.set("enabled", newValue) } }
        /// Maximum size of one trace file, from 16Ki to 1Gi. In bytes.
        public var maxSize: Int64 { object.quantity("maxSize", .bytes, or: "1Mi") }
        /// Maximum number of trace files, including the current one and those of earlier runs.
        public var maxFiles: Int64 { get { object.value("maxFiles", or: 4) } set { object.set("maxFiles", newValue) } }
      }
      public struct Connection: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(from: String, to: String, transform: V1.Automaton.Spec.Connection.Transform? = nil, amount: Double? = nil, delayed: Bool? = nil) {
          object = [:]
          object.add("from", from)
          object.add("to", to)
          object.add("transform", transform)
          object.add("amount", amount)
          object.add("delayed", delayed)
        }
        public enum Field: String, CaseIterable, Sendable { case from, to, transform, amount, delayed }
        /// AUTOMATON/OUTPUT
        public var from: String { get { object.value("from", or: nil) } set { object.set("from", newValue) } }
        /// An input of this automaton.
        public var to: String { get { object.value("to", or: nil) } set { object.set("to", newValue) } }
        /// Conversion of the value.
        public var transform: V1.Automaton.Spec.Connection.Transform { get { object.value("transform", or: "none") } set { object.set("transform", newValue) } }
        /// The factor for scale, or the value to add for offset.
        public var amount: Double? { get { object.value("amount") } set { object.set("amount", newValue) } }
        /// Values arrive one tick later; every cycle of connections needs at least one delayed connection.
        public var delayed: Bool { get { object.value("delayed", or: false) } set { object.set("delayed", newValue) } }
        public enum Transform: String, StringEnum {
          case none = "none"
          case negate = "negate"
          case invert = "invert"
          case double = "double"
          case half = "half"
          case toString = "to_string"
          case scale = "scale"
          case offset = "offset"
        }
      }
    }
    public static let kind = "Automaton"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Automaton.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, startedAt: Timestamp? = nil, state: String? = nil, states: [String]? = nil, outputs: JSON? = nil, ticks: Int64? = nil, transitions: Int64? = nil, errors: Int64? = nil, lastError: String? = nil, restarts: Int64? = nil, nextRestartAt: Timestamp? = nil, history: V1.Automaton.Status.History? = nil, devices: Members<Int64>? = nil, placements: [V1.Automaton.Status.Placement]? = nil) {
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
        object.add("startedAt", startedAt)
        object.add("state", state)
        object.add("states", states)
        object.add("outputs", outputs)
        object.add("ticks", ticks)
        object.add("transitions", transitions)
        object.add("errors", errors)
        object.add("lastError", lastError)
        object.add("restarts", restarts)
        object.add("nextRestartAt", nextRestartAt)
        object.add("history", history)
        object.add("devices", devices)
        object.add("placements", placements)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, startedAt, state, states, outputs, ticks, transitions, errors, lastError, restarts, nextRestartAt, history, devices, placements }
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
      public var usage: V1.Automaton.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
      public var state: String? { get { object.value("state") } set { object.set("state", newValue) } }
      /// The active states, if the automaton has parallel states
      public var states: [String] { get { object.value("states", or: nil) } set { object.set("states", newValue) } }
      public var outputs: JSON? { get { object.value("outputs") } set { object.set("outputs", newValue) } }
      public var ticks: Int64? { get { object.value("ticks") } set { object.set("ticks", newValue) } }
      public var transitions: Int64? { get { object.value("transitions") } set { object.set("transitions", newValue) } }
      public var errors: Int64? { get { object.value("errors") } set { object.set("errors", newValue) } }
      public var lastError: String? { get { object.value("lastError") } set { object.set("lastError", newValue) } }
      public var restarts: Int64 { get { object.value("restarts", or: 0) } set { object.set("restarts", newValue) } }
      public var nextRestartAt: Timestamp? { get { object.value("nextRestartAt") } set { object.set("nextRestartAt", newValue) } }
      /// Internal state that the daemon resumes from after a restart
      public var history: V1.Automaton.Status.History? { get { object.value("history") } set { object.set("history", newValue) } }
      /// On devices: device counts, in total and by phase
      public var devices: Members<Int64> { get { object.value("devices", or: nil) } set { object.set("devices", newValue) } }
      /// On devices: the first few placements, those with problems first
      public var placements: [V1.Automaton.Status.Placement] { get { object.value("placements", or: nil) } set { object.set("placements", newValue) } }
      public struct Usage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
          object.add("pressure", pressure)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
        /// Bytes
        public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        /// Thousandths of a core
        public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
        /// Percent of the last ten seconds in which some process waited for cpu, memory or io
        public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
      }
      public struct History: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(quickEnds: Int64, failedAt: Timestamp? = nil, fingerprint: String? = nil) {
          object = [:]
          object.add("quickEnds", quickEnds)
          object.add("failedAt", failedAt)
          object.add("fingerprint", fingerprint)
        }
        public enum Field: String, CaseIterable, Sendable { case quickEnds, failedAt, fingerprint }
        public var quickEnds: Int64 { get { object.value("quickEnds", or: nil) } set { object.set("quickEnds", newValue) } }
        public var failedAt: Timestamp? { get { object.value("failedAt") } set { object.set("failedAt", newValue) } }
        public var fingerprint: String? { get { object.value("fingerprint") } set { object.set("fingerprint", newValue) } }
      }
      public struct Placement: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(device: String, phase: String, updated: Bool, state: String? = nil, message: String? = nil) {
          object = [:]
          object.add("device", device)
          object.add("phase", phase)
          object.add("updated", updated)
          object.add("state", state)
          object.add("message", message)
        }
        public enum Field: String, CaseIterable, Sendable { case device, phase, updated, state, message }
        public var device: String { get { object.value("device", or: nil) } set { object.set("device", newValue) } }
        public var phase: String { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
        public var updated: Bool { get { object.value("updated", or: nil) } set { object.set("updated", newValue) } }
        public var state: String? { get { object.value("state") } set { object.set("state", newValue) } }
        public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      }
    }
  }
}
