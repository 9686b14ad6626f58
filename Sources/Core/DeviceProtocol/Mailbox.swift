import Bytes

/// What outlasts a session, so that the next one resumes it: the messages that are not acknowledged, and the number of
/// the last one that was delivered.
struct Mailbox: Sendable {
  /// Each with its u32 number before it.
  private(set) var outgoing: [[UInt8]] = []
  private(set) var outgoingBytes = 0
  private var form: MessageForm
  private var nextNumber: UInt32 = 0
  private var lastDelivered: UInt32?

  init(form: MessageForm) { self.form = form }

  mutating func add(_ envelope: Envelope, limit: Int) throws(MessageError) {
    guard outgoingBytes < limit else { throw .queueFull }
    var writer = ByteWriter()
    writer.put(nextNumber)
    writer.put(raw: try form.encode(envelope))
    nextNumber &+= 1
    outgoing.append(writer.bytes)
    outgoingBytes += writer.bytes.count
  }

  mutating func removeFirst() {
    outgoingBytes -= outgoing.removeFirst().count
    if outgoing.isEmpty { outgoing = [] }
  }

  /// Writes the waiting messages in another form. One that outgrows the size limit is dropped.
  mutating func use(_ new: MessageForm) {
    guard new != form else { return }
    outgoing = outgoing.compactMap { message in
      (try? new.encode(form.decode(Array(message[4...])))).map { Array(message[..<4]) + $0 }
    }
    outgoingBytes = outgoing.reduce(0) { $0 + $1.count }
    form = new
  }

  /// The other side has lost its state, and numbers its messages anew.
  mutating func forgetDelivered() { lastDelivered = nil }

  /// - Returns: `nil` if an earlier session has delivered the message.
  mutating func deliver(_ message: [UInt8]) -> Result<Envelope, MessageError>? {
    guard message.count >= 4 else { return .failure(.malformed(id: nil)) }
    let number = UInt32(bigEndian(message[..<4]))
    if let lastDelivered, Int32(bitPattern: number &- lastDelivered) <= 0 { return nil }
    lastDelivered = number
    do { return .success(try form.decode(Array(message[4...]))) } catch { return .failure(error) }
  }
}
