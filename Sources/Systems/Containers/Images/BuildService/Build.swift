import Archive
import Bytes
import Containerfile
import Crypto
import Gateway
import Glibc
import HTTPClient
import ImageService
import Images
import JSON
import Model
import Node
import NodeAPI
import System

/// One build: goes through the stages that the target needs, and takes each step from the cache or carries it out.
actor Build {
  struct Stage: Sendable {
    var state: StageState
    var platform: BuildPlatform
    /// Names in the store, topmost first.
    var layers: [String] = []

    /// - Parameter instruction: for the history.
    fileprivate mutating func add(_ layer: BuiltLayer?, by instruction: String) throws(APIError) {
      guard let layer, let name = layer.name else { return state.record(instruction, layer: nil) }
      guard state.layers.count < Workspace.layersMax else {
        throw APIError(.invalid, "an image has at most \(Workspace.layersMax) layers; combine some steps")
      }
      // Overlayfs refuses a layer that occurs twice. The lower one never shows.
      layers = [name] + layers.filter { $0 != name }
      state.record(instruction, layer: ("sha256:\(name)", layer.createdAt.description))
    }
  }

  let request: BuildRequest
  let workspace: Workspace
  let service: BuildService
  let gateway: Gateway
  let caller: Caller
  /// Sends a line to the client.
  let report: @Sendable (JSON) async throws -> Void
  /// What the client has sent: the context, and the folders of named contexts.
  private let upload: LayerFile
  /// By position; `nil` while it is being built.
  private var stages: [Int: Stage?] = [:]
  var images: [ImageKey: Stage] = [:]
  private var contextStages: [ImageKey: Stage] = [:]
  var hasMountedCaches = false

  init(
    _ request: BuildRequest, upload: String, _ workspace: Workspace, _ service: BuildService, _ gateway: Gateway,
    _ caller: Caller, report: @escaping @Sendable (JSON) async throws -> Void
  ) {
    self.request = request
    self.upload = LayerFile(layers: [upload])
    self.workspace = workspace
    self.service = service
    self.gateway = gateway
    self.caller = caller
    self.report = report
  }

  /// - Returns: the image as the API describes it.
  func run(_ place: BuildQueue.Place) async throws -> JSON {
    // A step gets what a quota has left, which two at a time would exceed.
    let quota = gateway.storeQuota(of: caller.user).limits
    try await place.untilTurn(isAlone: quota[.memory] != .max || quota[.cpu] != .max) {
      try await say("waiting for other builds")
    }
    for name in request.arguments.unused(in: request.file) { try await say("no ARG uses the value for \(name)") }
    let outcome: Result<Stage, any Error>
    do { outcome = .success(try await stage(request.target)) } catch { outcome = .failure(error) }
    // Also after a failure, so that the next attempt starts at the step that failed.
    try await workspace.remember(bytesMax: service.settings.cacheBytes)
    if hasMountedCaches { Task { [service, caller] in await service.limitMountedCaches(of: caller.user) } }
    var result = try outcome.get()
    try Task.checkCancellation()
    for (name, value) in request.labels { result.state.set(label: name, value) }
    return try await workspace.register(result.state.document, layers: result.layers, names: request.names)
      .json(asked: request.names.first?.description)
  }

  func say(_ message: String) async throws { try await report(["message": .string(message)]) }

  // MARK: Stages

  /// An error that says where it happened.
  fileprivate struct Located: Error { var error: APIError }

  private func located<Value>(_ instruction: Instruction, _ work: () async throws -> Value) async throws -> Value {
    do { return try await work() } catch let error as Located { throw error } catch {
      var located = APIError(building: error)
      located.message = instruction.error(located.message).description(in: request.fileName)
      throw Located(error: located)
    }
  }

  private func stage(_ index: Int) async throws -> Stage {
    let written = request.file.stages[index]
    if let known = stages[index] {
      guard let known else { throw APIError(.invalid, "the stage \(written.name ?? "\(index)") depends on itself") }
      return known
    }
    stages[index] = .some(nil)
    if let name = written.name, request.contexts[name] != nil {
      let replacement = try await located(written.from) {
        try await base(name, for: try request.arguments.base(of: written).platform)
      }
      stages[index] = replacement
      return replacement
    }
    // First, so that the lines of stages do not mix.
    for instruction in written.instructions {
      for other in instruction.origins.compactMap(position) {
        _ = try await located(instruction) { try await stage(other) }
      }
    }
    func announce(_ instruction: Instruction) async throws {
      let text = instruction.text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
      try await report(["step": .string("\(request.fileName):\(instruction.line): \(String(showing: text.utf8))")])
    }
    var (result, triggers) = try await located(written.from) {
      let (name, platform) = try request.arguments.base(of: written)
      var earlier: Stage?
      if let other = request.file.stage(named: name), other < index { earlier = try await stage(other) }
      try await announce(written.from)
      var result = if let earlier { earlier } else { try await base(name, for: platform) }
      let triggers = try result.state.begin(written.from)
      return (result, triggers)
    }
    triggers += written.instructions
    for instruction in triggers {
      try await announce(instruction)
      result = try await located(instruction) { [result] in try await apply(instruction, to: result) }
    }
    stages[index] = result
    return result
  }

  private func position(of origin: String) -> Int? {
    guard request.contexts[origin] == nil else { return nil }
    return request.file.stage(named: origin)
      ?? Int(origin).flatMap { request.file.stages.indices.contains($0) ? $0 : nil }
  }

  /// A named context, or else an image.
  private func base(_ name: String, for platform: BuildPlatform?) async throws -> Stage {
    var step = CopyStep(sources: [], destination: "/", isIntoFolder: true)
    switch request.contexts[name] {
    case nil: return try await image(name, for: platform)
    case .image(let other): return try await image(other, for: platform)
    case .remote(let source): step.remoteSources = [source]
    case .folder:
      step.from = name
      step.sources = ["/"]
    }
    let key = ImageKey(name: name, platform: platform)
    if let known = contextStages[key] { return known }
    var stage = try await image("scratch", for: platform)
    try stage.add(try await copy(step, on: stage), by: "CONTEXT \(name)")
    contextStages[key] = stage
    return stage
  }

  /// A folder of the upload, as a root that no link leaves.
  private func uploaded(_ path: String) throws(APIError) -> LayerFile {
    guard let folder = try upload.file(following: path.utf8), folder.kind == .folder,
      let place = String(validating: folder.paths[0], as: UTF8.self)
    else { throw APIError(.invalid, "the archive has no folder \(String(showing: path.utf8))") }
    return LayerFile(layers: [place])
  }

  /// - Parameter origin: a named context, a stage or an image; `nil`: the context.
  private func root(named origin: String?) async throws -> LayerFile {
    guard let origin else { return try uploaded(request.context) }
    if case .folder(let path) = request.contexts[origin] { return try uploaded(path) }
    if let index = position(of: origin) { return root(of: try await stage(index)) }
    return root(of: try await base(origin, for: request.arguments.target))
  }

  func root(of stage: Stage) -> LayerFile { LayerFile(layers: stage.layers.map(workspace.files)) }

  /// The files that a step reads, and a digest of them.
  func sources(of step: CopyStep) async throws -> (CopySources, fingerprint: String) {
    let origin = try await root(named: step.from)
    return try await Cancellation.run { cancellation in
      let sources = try CopySources(step, in: origin, cancellation)
      return (sources, try sources.fingerprint(cancellation))
    }
  }

  // MARK: Steps

  private func apply(_ instruction: Instruction, to stage: Stage) async throws -> Stage {
    try Task.checkCancellation()
    var stage = stage
    var layer: BuiltLayer?
    let (root, workspace) = (root(of: stage), workspace)
    switch try stage.state.apply(instruction, request.arguments) {
    case nil: break
    case .run(let step): layer = try await run(step, on: stage)
    case .copy(let step): layer = try await copy(step, on: stage)
    case .folder(let path, let owner):
      if try await Cancellation.run({ _ in try root.file(following: path.utf8)?.kind == .folder }) { break }
      layer = try await self.layer(["folder", .string(path), .string(owner)], on: stage) {
        try await Cancellation.run { cancellation in
          var plan = try CopyPlan(over: root, owner: owner, cancellation)
          try plan.add(folder: path)
          return try workspace.unpack(write: plan.write)
        }
      }
    }
    try stage.add(layer, by: instruction.text)
    return stage
  }

  /// - Parameter step: all that the result depends on, besides the layers below.
  func layer(_ step: JSON, on stage: Stage, make: () async throws -> Workspace.Unpacked) async throws -> BuiltLayer {
    let key = Hex.encode(Digest.sha256(JSON.array([step] + stage.layers.map { .string($0) }).bytes(.canonical)))
    if request.usesCache, let layer = workspace.cached(key) {
      try await say("cached")
      return layer
    }
    return try await workspace.add(try await make(), key: key)
  }
}

extension APIError {
  init(building error: any Error) {
    switch error {
    case let error as Build.Located: self = error.error
    case let error as ContainerfileError: self.init(.invalid, error.message)
    case let error as ImageError: self.init(image: error)
    case let error as NodeError: self.init(node: error)
    case let error as HTTPClientError: self.init(.unavailable, error.message)
    case let error as TarError: self.init(.failedPrecondition, error.description)
    case let error as SystemError: self.init(error.errno == ENOSPC ? .storageFull : .unavailable, error.description)
    default: self.init(wrapping: error)
    }
  }
}
