import DataItems

extension Message {
  /// The number of its type on the wire.
  public var code: UInt8 {
    switch self {
    case .hello: 0x01
    case .helloAck: 0x02
    case .discover: 0x03
    case .ping: 0x04
    case .pong: 0x05
    case .provision: 0x06
    case .goodbye: 0x07
    case .request: 0x20
    case .response: 0x21
    case .report: 0x22
    case .load: 0x40
    case .loadAck: 0x41
    case .start: 0x42
    case .stop: 0x43
    case .reset: 0x44
    case .statusRequest, .status: 0x45
    case .pause: 0x46
    case .resume: 0x47
    case .restoreState: 0x48
    case .input: 0x80
    case .output: 0x81
    case .variable: 0x82
    case .stateChange: 0x83
    case .telemetry: 0x84
    case .transitionFired: 0x85
    case .vendor: 0xC0
    case .debug: 0xD0
    case .error: 0xE0
    case .ack: 0xF0
    case .nak: 0xF1
    }
  }

  static func isOnlyInVersion2(_ code: UInt8) -> Bool { (0x20...0x22).contains(code) }
}

extension FieldWriter {
  /// Everything but the type.
  mutating func envelope(_ envelope: Envelope) {
    put("id", envelope.id)
    put("source", envelope.source)
    put("target", envelope.target)
    switch envelope.message {
    case .hello(let hello):
      put("deviceType", hello.deviceType)
      put("major", hello.major)
      put("minor", hello.minor)
      put("patch", hello.patch)
      put("capabilities", hello.capabilities)
      text("name", hello.name)
      metadata(hello.metadata)
    case .helloAck(let assignedID, let serverTime, let isAccepted, let reason):
      put("assigned", assignedID)
      put("time", serverTime)
      flag("accepted", isAccepted)
      text("reason", reason)
    case .discover(let data), .provision(let data), .goodbye(let data), .vendor(let data): rest("data", data)
    case .ping(let time, let sequence):
      put("time", time)
      put("sequence", sequence)
    case .pong(let original, let time, let sequence):
      put("original", original)
      put("time", time)
      put("sequence", sequence)
    case .load(let chunk):
      put("run", chunk.run)
      put("format", chunk.format)
      flag("chunked", chunk.isChunked)
      put("index", chunk.index)
      put("total", chunk.total)
      flag("start", chunk.starts)
      flag("replace", chunk.replaces)
      bytes("data", chunk.data)
    case .loadAck(let run, let isLoaded, let error, let warnings):
      put("run", run)
      flag("loaded", isLoaded)
      text("error", error)
      list("warnings", count: warnings.count) { $1.text("text", warnings[$0]) }
    case .start(let run, let state):
      put("run", run)
      optional("state", state)
    case .stop(let run, let savesState):
      put("run", run)
      flag("save", savesState)
    case .reset(let run), .pause(let run), .resume(let run), .statusRequest(let run): put("run", run)
    case .status(let status):
      put("run", status.run)
      put("execution", status.execution)
      put("state", status.state)
      put("uptime", status.uptime)
      put("transitions", status.transitions)
      put("ticks", status.ticks)
      put("errors", status.errors)
      snapshot(status.variables)
      metadata(status.metadata)
    case .restoreState(let run, let state, let variables):
      put("run", run)
      text("state", state)
      snapshot(variables)
    case .input(let run, let variable, let value):
      put("run", run)
      put("variable", variable)
      named(value)
    case .output(let run, let variable, let value, let time), .variable(let run, let variable, let value, let time):
      put("run", run)
      put("variable", variable)
      named(value)
      put("time", time)
    case .stateChange(let run, let from, let to, let transition, let time):
      put("run", run)
      put("from", from)
      put("to", to)
      put("transition", transition)
      put("time", time)
    case .telemetry(let telemetry):
      put("run", telemetry.run)
      put("time", telemetry.time)
      put("heapFree", telemetry.heapFree)
      put("heapTotal", telemetry.heapTotal)
      put("cpu", telemetry.cpuHundredths)
      put("tickRate", telemetry.tickRate)
      list("readings", count: telemetry.readings.count) {
        $1.put("variable", telemetry.readings[$0].variable)
        $1.value(telemetry.readings[$0].value)
      }
      snapshot(telemetry.variables)
      metadata(telemetry.metadata)
    case .transitionFired(let run, let transition, let time):
      put("run", run)
      put("transition", transition)
      put("time", time)
    case .debug(let severity, let source, let message, let time):
      put("level", severity.rawValue)
      text("origin", source)
      text("text", message)
      put("time", time)
    case .error(let code, let message, let run, let related):
      put("code", code.rawValue)
      text("text", message)
      optional("run", run)
      optional("related", related)
    case .ack(let related, let info):
      put("related", related)
      text("info", info)
    case .nak(let related, let code, let reason):
      put("related", related)
      put("code", code.rawValue)
      text("reason", reason)
    case .request(let command, let operation, let arguments):
      put("command", command)
      put("operation", operation.rawValue)
      item("arguments", arguments)
    case .response(let command, let result):
      put("command", command)
      outcome(result)
    case .report(let kind, let content, let time):
      put("kind", kind.rawValue)
      put("time", time)
      item("content", content)
    }
  }

  private mutating func outcome(_ outcome: Outcome) {
    switch outcome {
    case .done(let result):
      put("outcome", 0 as UInt8)
      item("result", result)
    case .failed(let code, let reason):
      put("outcome", 1 as UInt8)
      put("code", code.rawValue)
      text("reason", reason)
    case .busy(let retryAfter):
      put("outcome", 2 as UInt8)
      put("retryAfter", retryAfter)
    }
  }

  private mutating func named(_ named: NamedValue) {
    text("name", named.name)
    value(named.value)
  }

  private mutating func snapshot(_ variables: [NamedValue]) {
    list("variables", count: variables.count) { $1.named(variables[$0]) }
  }

  private mutating func metadata(_ metadata: DeploymentMetadata?) {
    guard let metadata else { return }
    trailer("metadata") {
      $0.text("placement", metadata.placement)
      $0.text("transport", metadata.transport)
      $0.text("controlPlaneInstance", metadata.controlPlaneInstance)
      $0.text("targetClass", metadata.targetClass)
      $0.flag("battery", metadata.hasBattery)
      $0.flag("batteryLow", metadata.isBatteryLow)
      $0.flag("externalPower", metadata.hasExternalPower)
      $0.put("charge", metadata.batteryHundredths)
      $0.put("latencyBudget", metadata.latencyBudget)
      $0.put("latencyWarning", metadata.latencyWarning)
      $0.put("observedLatency", metadata.observedLatency)
      $0.put("ingressLatency", metadata.ingressLatency)
      $0.put("egressLatency", metadata.egressLatency)
      $0.put("sentAt", metadata.sentAt)
      $0.put("receivedAt", metadata.receivedAt)
      $0.put("handledAt", metadata.handledAt)
      $0.text("traceFile", metadata.traceFile)
      $0.text("faultProfile", metadata.faultProfile)
      $0.put("traceEvents", metadata.traceEvents)
    }
  }
}
