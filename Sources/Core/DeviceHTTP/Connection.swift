import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates

/// One request and its answer.
final class Connection {
  enum Phase {
    case head
    /// The headers of the one part of a form.
    case formHead(Request, end: [UInt8])
    /// A short body, which is collected.
    case body(Request)
    case app(AppUpload)
    /// `end` follows the image.
    case firmware(FirmwareUpload, end: [UInt8], reboots: Bool)
    case answered
  }

  /// For the head and for the answer; for a body, without progress.
  private static var timeout: UInt64 { 10_000 }

  let socket: Int32
  private(set) var deadline: UInt64
  private var keptUntil: UInt64
  private var phase = Phase.head
  private let routes: Routes
  private let sockets: Sockets
  private var input: [UInt8] = []
  private var output: [UInt8] = []
  /// The bytes of the body that have not been taken from `input` or the socket.
  private var left = 0

  init(_ socket: Int32, _ sockets: Sockets, _ routes: Routes) {
    (self.socket, self.sockets, self.routes) = (socket, sockets, routes)
    (deadline, keptUntil) = (routes.device.now + Self.timeout, routes.device.now + 500)
  }

  var givesWay: Bool { routes.device.now >= keptUntil }

  /// - Returns: `nil` if it is to be closed; otherwise whether there is more to do at once.
  func advance(now: UInt64) -> Bool? {
    input += sockets.receive(socket, most: Request.bytesMax - input.count)
    let before = input.count
    var isWorking = false
    do throws(Response) { isWorking = try proceed() } catch {
      (phase, deadline) = (.answered, now + Self.timeout)
      output += error.bytes
    }
    sockets.send(socket, from: &output)
    let hasMoved = input.count < before || isWorking
    // A client that is still sending would not get the answer if the socket were closed.
    if case .answered = phase {
      _ = take(left)
      if output.isEmpty, left == 0 { return nil }
    } else if hasMoved {
      deadline = now + Self.timeout
    }
    let isDue = hasMoved || input.count < Request.bytesMax && sockets.available(socket) > 0
    if case .ended(let error) = sockets.state(of: socket), error != 0 || !isDue && output.isEmpty { return nil }
    return now < deadline ? isDue : nil
  }

  /// - Returns: whether it has work that needs no input.
  /// - Throws: the answer.
  private func proceed() throws(Response) -> Bool {
    switch phase {
    case .head:
      guard let head = try takeHead() else { return false }
      let request = try Request(head)
      left = request.bodySize
      try routes.authorize(request)
      keptUntil = .max
      if let end = request.formEnd {
        phase = .formHead(request, end: end)
      } else {
        phase = try routes.begin(request, size: left, end: [])
      }
      if request.header("expect:") != nil { output.add("HTTP/1.1 100 Continue\r\n\r\n") }
      return true
    case .formHead(let request, let end):
      guard let head = try takeHead() else { return false }
      left = max(0, left - head.count - Request.end.count)
      guard left > end.count else { throw Response(400, "the form must have one part, with the file") }
      phase = try routes.begin(request, size: left - end.count, end: end)
      return true
    case .body(let request):
      if input.count >= left { throw routes.answer(request, body: take(left)) }
    case .app(let upload):
      if left > 0 {
        upload.append(take(left))
        return false
      }
      guard let outcome = upload.install() else { return true }
      throw routes.answer(installation: outcome)
    case .firmware(let upload, let end, let reboots):
      guard !upload.isBusy else { return true }
      if left > end.count {
        if !input.isEmpty, let failure = Response(failure: upload.write(take(left - end.count))) { throw failure }
      } else if input.count >= left {
        guard take(left) == end else { throw Response(400, "the form must have one part, with the file") }
        throw routes.finish(upload, reboots: reboots)
      }
    case .answered: break
    }
    return false
  }

  private func takeHead() throws(Response) -> [UInt8]? {
    guard let count = input.position(of: Request.end) else {
      guard input.count < Request.bytesMax else { throw Response(431, "the headers may have 2048 bytes") }
      return nil
    }
    defer { input.removeFirst(count + Request.end.count) }
    return Array(input.prefix(count))
  }

  private func take(_ most: Int) -> [UInt8] {
    let bytes = Array(input.prefix(most))
    input.removeFirst(bytes.count)
    left -= bytes.count
    return bytes
  }
}
