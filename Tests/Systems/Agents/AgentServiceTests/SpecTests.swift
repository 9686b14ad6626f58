import DataItems
import JSON
import Model
import Testing

@testable import AgentService

@Suite struct SpecTests {
  @Test(arguments: [
    ("memory", "%", #""128Mi" "8Gi""#, #""127Mi" "8193Mi" -1"#), ("cpu", "%", #""100m" 4"#, #""99m" 4.001"#),
    ("disk", "%", #""256Mi" "100Gi""#, #""255Mi" "101Gi""#), ("sleepAfter", "%", #""0s" "365d""#, #""366d" "soon""#),
    ("tools", #"{"timeout": %}"#, #""1s" "24h""#, #""999ms" "25h""#),
    ("tools", #"{"maxCalls": %}"#, "1 1000", "0 1001"),
    (
      "egress", #"[{"host": "%"}]"#, "a.b *.a.b A.b.:65535 * *:1",
      "** *: *:0 a.*.b https://a.b a.b/ a.b:0 a.b:65536 1.2.3.4 [::1] 0x7f.1 ü.de a..b"
    ),
    ("egress", #"[{"host": "a", "secret": "s", "header": "%"}]"#, "X-Key", #"host content-length a:b a\nb"#),
    (
      "model", #"{"provider": "openai", "name": "m", "secret": "s", "url": "%"}"#, "https://a https://a:1/v1/?b=c",
      "a ftp://a http://a https://u:p@a https://*.a"
    ),
    ("model", #"{"provider": "openai", "name": "m", "context": %}"#, #"1024 "8Mi""#, #"1023 "9Mi""#),
    ("model", #"{"provider": "openai", "name": "m", "window": %}"#, "256 100000000", #"255 "8k""#),
    ("model", #"{"provider": "openai", "name": "m", "retryFor": "%"}"#, "0s 24h", "25h soon"),
    ("model", #"{"provider": "openai", "name": "m", "budget": {"time": "%"}}"#, "1s 30d", "999ms 31d"),
    ("model", #"{"provider": "%", "name": "m", "api": "responses"}"#, "openai", "anthropic scripted"),
    ("model", #"{"provider": "%"}"#, "scripted", "openai other"), ("environment", #"{"%": ""}"#, "A", #"A=B \u0000"#),
    ("command", "%", "", #"["a"]"#), ("speaks", "%", "", #""text""#),
    ("permissions", #""%""#, "allow", "ask never"), ("permissionTimeout", #""%""#, "1s 24h", "999ms 25h"),
  ])
  func limits(_ field: String, _ form: String, _ good: String, _ bad: String) throws {
    func check(_ value: Substring) throws {
      try AgentKind.check([field: JSON.parse(form.replacing("%", with: value))], against: .none)
    }
    for value in good.split(separator: " ") { try check(value) }
    for value in bad.split(separator: " ") {
      #expect(
        #expect(throws: APIError.self, "\(value)") { try check(value) }?.field?.hasPrefix("spec." + field) == true)
    }
  }

  @Test func tornSessionsAreNotRead() {
    let bytes = CBOR.encode(
      record: Session(id: "s", createdAt: .now()).record(agent: String(repeating: "a", count: 64), user: "u"))
    #expect(CBOR.texts(bytes)?.count == 5)
    for count in bytes.indices { #expect(CBOR.texts(Array(bytes[..<count])) == nil) }
  }
}
