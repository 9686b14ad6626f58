import Foundation
import HTTP
import HTTPServer
import JSON
import Model
import Testing

@testable import ClusterService

/// What a worker answers is not trusted.
@Suite struct RelayedAnswerTests {
  private let worker = Peer.worker("w1")

  @Test func anAnswerIsNeitherPageNorCookieNorRedirect() throws {
    let headers: HTTPHeaders = [
      "content-type": "text/plain", "Content-Type": "text/html", "Set-Cookie": "a=b", "refresh": "0;url=/v1/users",
      "content-security-policy": "default-src *", "access-control-allow-origin": "*",
    ]
    let kept = try Forwarding.distrusting(HTTPResponse(headers: headers), of: worker).headers
    #expect(kept.map(\.name).sorted() == ["content-security-policy", "content-type", "x-content-type-options"])
    #expect(kept["content-type"] == "text/plain" && kept["content-security-policy"] == "sandbox; default-src 'none'")
    for type in ["TEXT/HTML", "image/svg+xml", "text/plain, text/html", "application/javascript"] {
      let response = try Forwarding.distrusting(HTTPResponse(contentType: type, []), of: worker)
      #expect(response.headers["content-type"] == "application/octet-stream")
    }
    // kubernetes/kubernetes 92914.
    #expect(throws: APIError.self) { try Forwarding.distrusting(HTTPResponse(status: .temporaryRedirect), of: worker) }
  }

  @Test func fuzzedHeadsCannotBreakTheFraming() {
    let seed = ProcessInfo.processInfo.environment["AETHER_SEED"].flatMap { UInt64($0) } ?? .random(in: 0..<1 << 32)
    print("fuzzedHeadsCannotBreakTheFraming: AETHER_SEED=\(seed)")
    var state = seed | 1
    func next(_ count: Int) -> Int {
      state ^= state << 13
      state ^= state >> 7
      state ^= state << 17
      return Int(state % UInt64(count))
    }
    func pick(_ values: JSON?...) -> JSON? { values[next(values.count)] }
    var accepted = 0
    for _ in 0..<3000 {
      let fields = (0..<next(4)).compactMap { _ in
        pick(
          ["Content-Length", "5"], ["transfer-encoding", "chunked"], ["a", "b\r\nc: d"], ["", ""], ["x"], 1, ["x", "y"])
      }
      var line = JSON.null.with([
        "status": pick(200, 200, 404, 101, 100, 1000, -1, .integer(.max), "200"), "headers": .array(fields),
        "content": pick("none", "whole", "stream", "upgrade", "other"), "failure": pick(.none, .none, .none, "no"),
        "length": pick(.none, 0, 7, -1, .integer(.max), 1.5),
      ]).bytes()
      if next(8) == 0 { line[next(line.count)] = UInt8(next(256)) }
      guard let head = try? RelayedHead(line: line) else { continue }
      accepted += 1
      #expect(head.content == .upgrade ? head.status.code == 101 : (200...599).contains(head.status.code))
      #expect(head.length ?? 0 >= 0 && (head.content != .whole || head.length ?? .max <= RelayedHead.wholeBytesMax))
      #expect(!head.headers.contains("content-length") && !head.headers.contains("transfer-encoding"))
      #expect(head.headers.allSatisfy { !$0.name.isEmpty && !$0.value.utf8.contains(10) })
    }
    #expect(accepted > 100)
  }
}
