import Foundation
import Model

/// A folder that is removed with this object.
final class Scratch {
  let path = FileManager.default.temporaryDirectory.appendingPathComponent("aether-secrets-\(UUID().uuidString)").path

  init() throws { try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true) }
  deinit { try? FileManager.default.removeItem(atPath: path) }
}

/// The error that `body` throws; `nil` if it throws none.
func refusal(_ body: () async throws -> Void) async -> APIError? {
  do {
    try await body()
    return nil
  } catch { return error as? APIError }
}
