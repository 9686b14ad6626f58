import Async
import BuildService
import ClusterAPI
import ComposeFormat
import ComposePlanning
import ContainersSchema
import HTTP
import HTTPServer
import JSON
import Model

/// Pulls and builds the images of a commit through the API.
struct RepositoryImages {
  /// The pieces of a request's body between the thread that writes the archive and the route that reads it.
  private struct Pipe: Sendable {
    static let piecesMax = 4

    var pieces: [[UInt8]]
    var isClosed = false
  }

  private let loaded: RepositoryProject
  private let files: RepositoryFiles
  private let api: CallersAPI
  /// The services whose builds have begun.
  private var begun: Set<String> = []
  /// The images that have been built, by service.
  private var digests: [String: String] = [:]

  init(_ loaded: RepositoryProject, _ files: RepositoryFiles, _ api: CallersAPI) {
    self.loaded = loaded
    self.files = files
    self.api = api
  }

  /// Provides the images. A pull that fails counts as temporary, since the image of a commit often follows its push.
  mutating func provide(_ needed: [NeededImage]) async throws {
    for image in needed {
      let place = (image.service.value["image"] ?? image.service.value).place
      if image.canBuild {
        try await build(image.service.name)
      } else if image.pulls {
        do { try await api.pull(image.name) } catch let error as APIError {
          throw APIError(.unavailable, "\(place): \(error.message)")
        }
      } else {
        throw APIError(.unavailable, "\(place): \(image.unavailableMessage)")
      }
    }
  }

  /// Builds the image of a service, after those that it uses as contexts.
  private mutating func build(_ service: String) async throws {
    guard digests[service] == nil, let build = loaded.builds[service] else { return }
    guard begun.insert(service).inserted else {
      throw APIError(.invalid, "\(build.place): \(service) is built from its own image")
    }
    for other in build.serviceContexts.values.sorted() { try await self.build(other) }
    do { digests[service] = try await send(build) } catch let error as APIError {
      throw APIError(error.code, "\(build.place): \(error.message)")
    }
  }

  /// Sends a build with its contexts, and returns the digest of the image.
  private func send(_ build: RepositoryBuild) async throws -> String {
    let pipe = Monitor(Pipe(pieces: [build.head(digests: digests)]))
    let writing = Task { [files] in
      defer { pipe.update { $0.isClosed = true } }
      try await files.archive(build.folders) { piece in
        try await pipe.wait { $0.isClosed || $0.pieces.count < Pipe.piecesMax }
        try pipe.update { state in
          guard !state.isClosed else { throw CancellationError() }
          state.pieces.append(piece)
        }
      }
    }
    defer { pipe.update { $0.isClosed = true } }
    let body = HTTPRequestBody {
      try await pipe.wait { $0.isClosed || !$0.pieces.isEmpty }
      if let piece = pipe.update({ $0.pieces.isEmpty ? nil : $0.pieces.removeFirst() }) { return piece }
      // An archive that is incomplete must not count as the whole context.
      try await writing.value
      return nil
    }
    let response = try await api.stream(body, to: "/v1/image-builds")
    let last = try await response.readLines { _ in }
    guard let image = last["image"] else { throw APIError(.unavailable, "the build has ended without an image") }
    return V1.Image(image).digest
  }
}
