import AppFormat
import AppsSchema
import Client
import Glibc
import HTTPClient
import JSON
import Model

/// Uploads an app to a daemon in chunks; an interrupted upload resumes.
enum AppUpload {
  static let bytesMax = 64 << 20
  private static let pieceBytes = 1 << 20
  /// Attempts for one chunk.
  private static let attemptsMax = 5

  static func read(_ file: String) throws(APIError) -> [UInt8] {
    guard let bytes = try File.read(file, sizeMax: bytesMax) else {
      throw APIError(.invalid, "\(file): the file is empty")
    }
    guard bytes.count <= bytesMax else {
      throw APIError(.tooLarge, "\(file): has \(bytes.count) bytes; the limit is \(bytesMax)")
    }
    if AheadOfTimeImage.begins(bytes) { throw APIError(.invalid, "\(file): \(AppFormatError.aheadOfTimeImage)") }
    let isModule = bytes.starts(with: [0x00, 0x61, 0x73, 0x6D])
    guard isModule || bytes.starts(with: [0x1F, 0x8B]) else {
      throw APIError(.invalid, "\(file): is neither a module (.wasm) nor a package (.akpkg)")
    }
    return bytes
  }

  /// - Returns: the identifier of the complete upload, ready to be committed.
  static func send(_ bytes: [UInt8], of file: String, _ client: APIClient) async throws -> String {
    let begun = try await client.call("POST", "/v1/app-uploads", body: ["size": .integer(Int64(bytes.count))])
    let id = V1.AppUpload(begun).id
    let showsProgress = isatty(STDERR_FILENO) == 1 && bytes.count > pieceBytes
    var (received, attempts) = (0, 0)
    while received < bytes.count {
      let end = min(bytes.count, received + pieceBytes)
      do {
        let answer = try await client.call(
          "PUT", "/v1/app-uploads/\(id)?offset=\(received)", bytes: Array(bytes[received..<end]))
        received = Int(V1.AppUpload(answer).received)
        attempts = 0
      } catch let error as APIError where error.code == .unavailable && attempts < attemptsMax {
        attempts += 1
        try await Task.sleep(for: .milliseconds(200 << attempts))
        let status = try? await client.call("GET", "/v1/app-uploads/\(id)")
        received = status.map { Int(V1.AppUpload($0).received) } ?? received
      }
      if showsProgress {
        let line = "\r\(file): \(received * 100 / bytes.count) %" + (received == bytes.count ? "\n" : "")
        try? Output.write(Array(line.utf8), to: STDERR_FILENO)
      }
    }
    return id
  }

  /// Uploads an app and returns the value for a resource's `source`.
  static func artifact(_ bytes: [UInt8], of file: String, _ client: APIClient) async throws -> String {
    let id = try await send(bytes, of: file, client)
    return V1.AppArtifact(try await client.call("POST", "/v1/app-uploads/\(id)/commit")).artifact
  }
}
