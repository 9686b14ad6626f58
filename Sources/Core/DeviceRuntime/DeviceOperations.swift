import DataItems
import DeviceProtocol

/// The transfer in progress.
struct Transfer {
  var sink: any TransferSink
  var size: Int
  var offset: Int
}

extension Device {
  /// Carries out an operation, for the server or for another way in, such as SMP.
  ///
  /// - Parameter reply: called once, now or from a later ``advance(now:)``.
  public func perform(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) {
    if let outcome = outcome(of: operation, arguments) { return reply(outcome) }
    for part in parts where part.handle(operation, arguments, reply: reply) { return }
    reply(.failed(.unsupported, reason: .text("this device does not have operation %", .digits(operation.rawValue))))
  }

  private func outcome(of operation: DeviceOperation, _ arguments: DataItem) -> Outcome? {
    switch operation {
    case .describe:
      var members = [
        DataItem.Member(named: "board", .text(board.traits.name)),
        DataItem.Member(named: "profile", .text(board.traits.profile)),
        DataItem.Member(named: "uptime", .integer(Int64(now))),
        DataItem.Member(named: "settings", .map(shownSettings)),
      ]
      for part in parts { members += part.description }
      if isServingServer { isDescribed = true }
      return .done(.map(members))
    case .setIdentity:
      guard isServingServer, let uplink else { return .refused(.notTrusted, "only the server gives an identity") }
      isDescribed = false
      return uplink.setIdentity(arguments)
    case .setTime:
      let isSet = setWallTime(UInt64(clamping: arguments["time"].integer ?? 0))
      return isSet ? .done([:]) : .refused(.invalidMessage, "time must be milliseconds since 1970, from 2020 on")
    case .configure:
      return arguments["settings"].members.map { configure($0) } ?? .refused(.invalidMessage, "settings must be a map")
    case .shell:
      guard let line = arguments["line"].text else { return .refused(.invalidMessage, "line must be a text") }
      var output: [UInt8] = []
      let status = shell(line, output: &output)
      return .done(["output": .text(output), "status": .integer(Int64(status))])
    case .reboot:
      reboot()
      return .done([:])
    case .beginTransfer: return beginTransfer(arguments)
    case .continueTransfer: return continueTransfer(arguments)
    case .finishTransfer: return finishTransfer()
    case .abortTransfer:
      transfer?.sink.abort()
      transfer = nil
      return .done([:])
    default: return nil
    }
  }

  // MARK: Transfers

  private static var noTransfer: Outcome { .refused(.invalidState, "no transfer has begun") }

  /// The previous transfer is not aborted: its sink decides what to keep for a later attempt.
  private func beginTransfer(_ arguments: DataItem) -> Outcome {
    guard let size = arguments["size"].integer.flatMap({ Int32(exactly: $0) }), size >= 0 else {
      return .refused(.invalidMessage, "size must be 0 to 2147483647")
    }
    guard let sha256 = arguments["sha256"].bytes, sha256.count == 32 else {
      return .refused(.invalidMessage, "sha256 must be 32 bytes")
    }
    var sink: (any TransferSink)?
    if arguments["purpose"] == "file" {
      let name = arguments["name"].text ?? []
      if fileSink?.name != name { fileSink = FileSink(name, in: files) }
      if let fileSink { sink = fileSink }
    }
    for part in parts where sink == nil { sink = part.sink(for: arguments) }
    guard let sink else { return .refused(.unsupported, "this device takes no transfers with that purpose") }
    transfer = nil
    let outcome = sink.begin(size: Int(size), sha256: sha256)
    guard case .done(let kept) = outcome else { return outcome }
    let offset = min(max(kept.integer ?? 0, 0), Int64(size))
    transfer = Transfer(sink: sink, size: Int(size), offset: Int(offset))
    return .done([
      "offset": .integer(offset), "chunk": .integer(Int64(uplink?.chunkSize ?? 512)), "window": .integer(4),
    ])
  }

  /// Bytes at another offset than the expected one are ignored; the answer tells the server where to go on.
  private func continueTransfer(_ arguments: DataItem) -> Outcome {
    guard var current = transfer else { return Self.noTransfer }
    guard let offset = arguments["offset"].integer, let bytes = arguments["data"].bytes else {
      return .refused(.invalidMessage, "a chunk needs offset and data")
    }
    if offset == Int64(current.offset) {
      guard bytes.count <= current.size - current.offset else {
        return .refused(.invalidMessage, "the chunk ends after the size of the transfer")
      }
      let outcome = current.sink.write(bytes)
      if case .failed = outcome { transfer = nil }
      guard case .done = outcome else { return outcome }
      current.offset += bytes.count
      transfer = current
    }
    return .done(["offset": .integer(Int64(current.offset))])
  }

  private func finishTransfer() -> Outcome {
    guard let current = transfer else { return Self.noTransfer }
    guard current.offset == current.size else {
      return .failed(
        .invalidState, reason: .text("% of % bytes have arrived", .digits(current.offset), .digits(current.size)))
    }
    let outcome = current.sink.finish()
    if case .busy = outcome { return outcome }
    transfer = nil
    return outcome
  }
}
