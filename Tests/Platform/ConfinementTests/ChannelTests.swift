import Confinement
import Glibc
import System
import Testing

private enum Note: Codable, Sendable {
  case echo(Sample)
  case write(Descriptor)
  case hang
}

private struct Sample: Codable, Equatable, Sendable {
  var numbers: [Int: UInt64] = [-1: .max]
  var text: String? = "e\u{301}\0"
  var nothing: Int8?
  var time = Duration.nanoseconds(-7)
  var bytes = [UInt8](repeating: 255, count: 3 << 20)
}

private func started() throws -> Child {
  let role = Role(
    "test",
    serve: { daemon in
      daemon.serve { (note: Note, call) in
        switch note {
        case .echo(let sample): call.answer(sample)
        case .write(let socket): call.answer(write(socket.raw, "hi", 2))
        case .hang: break
        }
      }
    })
  let child = try Child(role)
  try child.listen { (_: Bool, _) in }
  return child
}

@Test func valuesAndDescriptorsArriveBehindLargeMessages() throws {
  let child = try started()
  defer { child.killAndWait() }
  let (near, far) = try Descriptor.pair()
  let echo = child.channel.begin(Note.echo(Sample()), for: Sample.self)
  #expect(try child.channel.begin(Note.write(far), for: Int.self).wait() == 2)
  #expect(try echo.wait() == Sample())
  #expect(try FileDescriptor(owning: near.duplicate()).readAll(limit: 2) == Array("hi".utf8))
}

@Test func nobodyWaitsForever() throws {
  let child = try started()
  #expect(throws: ChildError.self) { try child.channel.begin("unknown", for: Bool.self).wait() }
  #expect(throws: ChildError.self) {
    try child.channel.begin(Note.hang, for: Bool.self, within: .milliseconds(1)).wait()
  }
  let open = child.channel.begin(Note.hang, for: Bool.self)
  child.killAndWait()
  #expect(throws: ChildError.self) { try open.wait() }
}

@Test(arguments: ["", "[", "[0,1]", "[7,1,{}]", #"[0,1,{"write":{"_0":0}}]"#, #"[0,1,{"write":{"_0":-1}}]"#, "[1,9,1]"])
func wrongFramesAreNotHandled(_ text: String) throws {
  let (near, far) = try Descriptor.pair()
  let frames = [UInt8(text.utf8.count), 0, 0, 0] + Array(text.utf8) + [255, 255, 255, 255]
  #expect(frames.withUnsafeBytes { far.write($0) })
  let channel = Channel(near)
  channel.serve { (note: Note, _) in Issue.record("handled \(note)") }
  #expect(!channel.isOpen)
}
