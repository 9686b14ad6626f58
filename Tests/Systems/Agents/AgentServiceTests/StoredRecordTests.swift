import DataItems
import JSON
import Model
import Protobuf
import System
import Testing

@testable import AgentService

@Suite struct StoredRecordTests {
  @Test(arguments: [
    #"{"owner":"ada","disk":1073741824}"#, #"{"owner":"ada","image":"sha256:ab","disk":268435456}"#,
  ])
  func cellOriginsKeepTheirFormat(_ text: String) throws {
    let origin = try #require(CellOrigin(JSON.parse(text)))
    #expect(origin.json.text() == text)
  }

  @Test(arguments: [
    "{}", #"{"owner":"ada"}"#, #"{"disk":1}"#, #"{"owner":"ada","disk":"1"}"#, #"{"owner":"ada","image":1,"disk":1}"#,
  ])
  func incompleteCellOriginsAreRefused(_ text: String) throws {
    #expect(CellOrigin(try JSON.parse(text)) == nil)
  }

  @Test func journalEntriesKeepTheirFormat() throws {
    let line = """
      {"seq":1700000000123456,"timestamp":"2023-11-14T22:13:20.123Z","level":"warn","source":"egress","message":"m"}
      """
    let json = try JSON.parse(line)
    #expect(Journal.Entry(json)?.json.text() == line)
    for field in ["seq", "level", "source", "message"] { #expect(Journal.Entry(json.with([field: .none])) == nil) }
  }

  @Test func aSessionIsReadOnlyFromItsOwnCompleteFile() throws {
    let session = Session(id: "s", createdAt: Timestamp(milliseconds: 1000), closedAt: Timestamp(milliseconds: 2000))
    let bytes = CBOR.encode(record: session.record(agent: "a", user: "u"))
    let read = try Session(id: "s", stored: bytes)
    #expect(read.createdAt == session.createdAt)
    #expect(read.closedAt == session.closedAt)
    #expect(throws: APIError.self) { try Session(id: "other", stored: bytes) }
    #expect(throws: APIError.self) { try Session(id: "s", stored: bytes.dropLast()) }
  }

  /// An empty file is a valid protobuf message without sandboxes. Taken for a record, it would let them be deleted.
  @Test func anEmptyOrNewerRecordIsUnreadable() throws {
    let folder = "/tmp/aether-record-test-\(UInt64.random(in: 0 ... .max))"
    try Files.makeDirectory(folder, mode: 0o700)
    defer { try? Files.removeTree(folder) }
    #expect(try RecordFile.read(in: folder) == nil)

    let record = Kept.Agent(version: 1, sandbox: Kept.Copy(id: "s"))
    try Files.replace(folder + "/record", with: record.serialized(), durable: false)
    #expect(try RecordFile.read(in: folder)?.sandboxes == ["s"])

    for bytes in [[], Kept.Agent(version: 2).serialized()] {
      try Files.replace(folder + "/record", with: bytes, durable: false)
      #expect(throws: APIError.self) { try RecordFile.read(in: folder) }
    }
  }
}
