import ContainersSchema
import HTTP
import HTTPServer
import Images
import JSON
import Model

extension HTTPResponse {
  /// Runs a pull or a push and streams its progress as lines of JSON, one for each megabyte. The last line is the
  /// result or the error. The transfer is cancelled when the client disconnects.
  package static func transfer(
    _ work: @escaping @Sendable (_ progress: @escaping @Sendable (ImageProgress) -> Void) async throws -> JSON
  ) async throws -> HTTPResponse {
    let (lines, continuation) = AsyncThrowingStream.makeStream(of: JSON.self, bufferingPolicy: .bufferingNewest(16))
    let task = Task {
      do {
        continuation.yield(try await work { continuation.yield($0.json) })
        continuation.finish()
      } catch let error as ImageError {
        continuation.finish(throwing: APIError(image: error))
      } catch {
        continuation.finish(throwing: APIError(wrapping: error))
      }
    }
    continuation.onTermination = { _ in task.cancel() }
    // Wait for the first line, so that an early error gets its own HTTP status.
    var iterator = lines.makeAsyncIterator()
    let first = try await iterator.next()
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      // This also ends the transfer after a failed write.
      defer { task.cancel() }
      let newline = UInt8(ascii: "\n")
      if let first { try await writer.write(first.bytes() + [newline]) }
      do {
        for try await line in lines { try await writer.write(line.bytes() + [newline]) }
      } catch let error as APIError {
        try await writer.write(error.json(requestID: nil).bytes() + [newline])
      }
    }
    return HTTPResponse(headers: ["content-type": "application/x-ndjson"], body: body)
  }
}

extension ImageProgress {
  fileprivate var json: JSON {
    V1.PullProgress(
      layers: Int64(layers), layersDone: Int64(layersDone), bytes: Int64(bytes),
      bytesTotal: bytesTotal.map { Int64($0) }
    ).json
  }
}
