import CConsoleSite
import HTTP
import HTTPServer
import Linux
import Model
import System

/// The console's files: those in the program, or those of a folder.
final class Site: Sendable {
  static let prefix = "/console/"
  private static let enginePath = "toolchain.wasm"
  private static let headers: HTTPHeaders = [
    "content-security-policy":
      "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; img-src 'self' blob: data:; object-src 'none'; "
      + "frame-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
    "x-content-type-options": "nosniff", "referrer-policy": "same-origin",
    "cross-origin-opener-policy": "same-origin", "cross-origin-resource-policy": "same-origin",
  ]

  private let folder: String?
  private let pages = Pack { console_site($0) }
  private let embeddedEngine = Pack { console_engine($0) }

  init(folder: String?) {
    self.folder = folder
  }

  /// Returns the response to a request for one of the console's files, or a redirect to the console for `/`.
  ///
  /// - Returns: `nil` for a request that is not about the site.
  func response(to request: HTTPRequestHead) -> HTTPResponse? {
    guard request.method == .get || request.method == .head else { return nil }
    if request.path == "/" || request.path == "/console" {
      return HTTPResponse(status: .found, headers: ["location": Site.prefix], body: .bytes([]))
    }
    guard request.path.hasPrefix(Site.prefix) else { return nil }
    let rest = PercentCoding.decode(request.path.dropFirst(Site.prefix.count))
    var response: HTTPResponse
    if folder == nil, !pages.contains("index.html") {
      response = .text(
        "This aetherd was built without its console. Run `make build`, and start it again.\n", status: .notFound)
    } else if rest == Site.enginePath {
      response = engineResponse(request)
      response.headers.set("cache-control", "no-cache")
    } else if let path = rest.map({ $0.isEmpty ? "index.html" : $0 }), let found = fileResponse(path, request) {
      response = found
      // The names of assets contain a hash of their content.
      response.headers.set(
        "cache-control", path.hasPrefix("assets/") ? "public, max-age=31536000, immutable" : "no-cache")
    } else {
      response = APIError(.notFound, "the console has no such file").response
    }
    for (name, value) in Site.headers { response.headers.set(name, value) }
    return response
  }

  /// Returns the response for a file from the folder, or from the embedded pages if there is no folder. It is `nil` if
  /// there is no such file.
  private func fileResponse(_ path: String, _ request: HTTPRequestHead) -> HTTPResponse? {
    guard let folder else { return pages.file(path, request) }
    return try? StaticFiles(root: folder).response(to: request, path: path)
  }

  /// Returns the response for the studio's engine, `toolchain.wasm`, or an error if that is not built yet. A debug
  /// build reads the engine from a file, since compiling it takes longer than anything else.
  private func engineResponse(_ request: HTTPRequestHead) -> HTTPResponse {
    if let found = fileResponse(Site.enginePath, request) ?? embeddedEngine.file(Site.enginePath, request) {
      return found
    }
    if let progress = PendingBuild("engine").progress {
      return APIError(.unavailable, "building the studio's engine: \(progress)", retryAfterSeconds: 2).response
    }
    let places = ["../../console", "../lib/aether"].lazy.map { "\(Files.programFolder)/\($0)/engine.pack" }
    let built = places.compactMap { try? Files.read($0, limit: 64 << 20) }.first
    return Pack(built ?? []).file(Site.enginePath, request)
      ?? APIError(.notFound, "the studio's engine has not been built; run `make console`").response
  }
}
