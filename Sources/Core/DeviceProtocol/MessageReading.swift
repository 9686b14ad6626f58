import DataItems

// Swift evaluates arguments from left to right, which is the order of the fields on the wire.
extension FieldReader {
  mutating func envelope(code: UInt8, version: Int) throws(MessageError) -> Envelope {
    let (id, source, target): (UInt32, UInt32, UInt32) = (get("id"), get("source"), get("target"))
    guard !isBroken else { throw .malformed(id: nil) }
    guard version == 2 || !Message.isOnlyInVersion2(code), let message = message(code) else {
      throw .unknownType(code, id: id)
    }
    guard !isBroken else { throw .malformed(id: id) }
    return Envelope(id: id, source: source, target: target, message)
  }

  private mutating func message(_ code: UInt8) -> Message? {
    switch code {
    case 0x01: .hello(hello())
    case 0x02:
      .helloAck(
        assignedID: get("assigned"), serverTime: get("time"), isAccepted: flag("accepted"), reason: text("reason"))
    case 0x03: .discover(rest("data"))
    case 0x04: .ping(time: get("time"), sequence: get("sequence"))
    case 0x05: .pong(original: get("original"), time: get("time"), sequence: get("sequence"))
    case 0x06: .provision(rest("data"))
    case 0x07: .goodbye(rest("data"))
    case 0x20: .request(command: get("command"), DeviceOperation(rawValue: get("operation")), item("arguments"))
    case 0x21: response()
    case 0x22: report()
    case 0x40: .load(chunk())
    case 0x41: .loadAck(run: get("run"), isLoaded: flag("loaded"), error: text("error"), warnings: warnings())
    case 0x42: .start(run: get("run"), state: optional("state"))
    case 0x43: .stop(run: get("run"), savesState: flag("save"))
    case 0x44: .reset(run: get("run"))
    case 0x45: status()
    case 0x46: .pause(run: get("run"))
    case 0x47: .resume(run: get("run"))
    case 0x48: .restoreState(run: get("run"), state: text("state"), variables: snapshot())
    case 0x80: .input(run: get("run"), variable: get("variable"), namedValue())
    case 0x81: .output(run: get("run"), variable: get("variable"), namedValue(), time: get("time"))
    case 0x82: .variable(run: get("run"), variable: get("variable"), namedValue(), time: get("time"))
    case 0x83:
      .stateChange(run: get("run"), from: get("from"), to: get("to"), transition: get("transition"), time: get("time"))
    case 0x84: .telemetry(telemetry())
    case 0x85: .transitionFired(run: get("run"), transition: get("transition"), time: get("time"))
    case 0xC0: .vendor(rest("data"))
    case 0xD0:
      .debug(
        LogSeverity(rawValue: get("level")) ?? .error, source: text("origin"), text: text("text"), time: get("time"))
    case 0xE0: .error(failure(), text: text("text"), run: optional("run"), related: optional("related"))
    case 0xF0: .ack(related: get("related"), info: text("info"))
    case 0xF1: .nak(related: get("related"), failure(), reason: text("reason"))
    default: nil
    }
  }

  private mutating func failure() -> FailureCode { FailureCode(rawValue: get("code")) }
  private mutating func namedValue() -> NamedValue { NamedValue(text("name"), value()) }

  private mutating func response() -> Message? {
    let command: UInt64 = get("command")
    switch get("outcome") as UInt8 {
    case 0: return .response(command: command, .done(item("result")))
    case 1: return .response(command: command, .failed(failure(), reason: text("reason")))
    case 2: return .response(command: command, .busy(retryAfter: get("retryAfter")))
    default: return nil
    }
  }

  private mutating func report() -> Message {
    let kind = ReportKind(rawValue: get("kind"))
    let time: UInt64 = get("time")
    return .report(kind, item("content"), time: time)
  }

  private mutating func hello() -> Hello {
    var hello = Hello(name: [])
    hello.deviceType = get("deviceType")
    hello.major = get("major")
    hello.minor = get("minor")
    hello.patch = get("patch")
    hello.capabilities = get("capabilities")
    hello.name = text("name")
    hello.metadata = metadata()
    return hello
  }

  private mutating func chunk() -> LoadChunk {
    var chunk = LoadChunk(run: get("run"), data: [])
    chunk.format = get("format")
    chunk.isChunked = flag("chunked")
    chunk.index = get("index")
    chunk.total = get("total")
    chunk.starts = flag("start")
    chunk.replaces = flag("replace")
    chunk.data = bytes("data")
    return chunk
  }

  private mutating func status() -> Message {
    var status = RunStatus(run: get("run"))
    guard has("execution") else { return .statusRequest(run: status.run) }
    status.execution = get("execution")
    status.state = get("state")
    status.uptime = get("uptime")
    status.transitions = get("transitions")
    status.ticks = get("ticks")
    status.errors = get("errors")
    status.variables = snapshot()
    status.metadata = metadata()
    return .status(status)
  }

  private mutating func telemetry() -> RunTelemetry {
    var telemetry = RunTelemetry(run: get("run"), time: get("time"))
    telemetry.heapFree = get("heapFree")
    telemetry.heapTotal = get("heapTotal")
    telemetry.cpuHundredths = get("cpu")
    telemetry.tickRate = get("tickRate")
    list("readings") {
      telemetry.readings.append(RunTelemetry.Reading(variable: $0.get("variable"), value: $0.value()))
    }
    telemetry.variables = snapshot()
    telemetry.metadata = metadata()
    return telemetry
  }

  private mutating func warnings() -> [[UInt8]] {
    var warnings: [[UInt8]] = []
    list("warnings") { warnings.append($0.text("text")) }
    return warnings
  }

  private mutating func snapshot() -> [NamedValue] {
    var variables: [NamedValue] = []
    list("variables") { variables.append($0.namedValue()) }
    return variables
  }

  private mutating func metadata() -> DeploymentMetadata? {
    var result: DeploymentMetadata?
    trailer("metadata") {
      var metadata = DeploymentMetadata()
      metadata.placement = $0.text("placement")
      metadata.transport = $0.text("transport")
      metadata.controlPlaneInstance = $0.text("controlPlaneInstance")
      metadata.targetClass = $0.text("targetClass")
      metadata.hasBattery = $0.flag("battery")
      metadata.isBatteryLow = $0.flag("batteryLow")
      metadata.hasExternalPower = $0.flag("externalPower")
      metadata.batteryHundredths = $0.get("charge")
      metadata.latencyBudget = $0.get("latencyBudget")
      metadata.latencyWarning = $0.get("latencyWarning")
      metadata.observedLatency = $0.get("observedLatency")
      metadata.ingressLatency = $0.get("ingressLatency")
      metadata.egressLatency = $0.get("egressLatency")
      metadata.sentAt = $0.get("sentAt")
      metadata.receivedAt = $0.get("receivedAt")
      metadata.handledAt = $0.get("handledAt")
      metadata.traceFile = $0.text("traceFile")
      metadata.faultProfile = $0.text("faultProfile")
      metadata.traceEvents = $0.get("traceEvents")
      result = metadata
    }
    return result
  }
}
