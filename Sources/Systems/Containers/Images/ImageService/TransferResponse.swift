import ContainersSchema
import HTTP
import HTTPServer
import Images
import JSON
import Model

extension HTTPResponse {
  /// Runs a pull or push, which ends when the client leaves. Sends how far it is, a line for each megabyte, and at last
  /// its result or its error.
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
    // An error before the first byte has a status of its own.
    var iterator = lines.makeAsyncIterator()
    let first = try await iterator.next()
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      // Also after a write has failed.
      defer { task.cancel() }
      if let first { try await writer.write(first.bytes() + [0x0A]) }
      do { for try await line in lines { try await writer.write(line.bytes() + [0x0A]) } } catch let error as APIError {
        try await writer.write(error.json(requestID: nil).bytes() + [0x0A])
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
