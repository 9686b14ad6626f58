import Archive
import Bytes
import Containerfile
import Crypto
import Gateway
import Glibc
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
    /// Names in the store, topmost first.
    var layers: [String] = []
  }

  let request: BuildRequest
  let workspace: Workspace
  let service: BuildService
  let gateway: Gateway
  let caller: Caller
  /// Sends a line to the client.
  let report: @Sendable (JSON) async throws -> Void
  private let context: LayerFile
  /// By position; `nil` while it is being built.
  private var stages: [Int: Stage?] = [:]
  private var images: [String: Stage] = [:]
  var hasMountedCaches = false

  init(
    _ request: BuildRequest, context: String, _ workspace: Workspace, _ service: BuildService, _ gateway: Gateway,
    _ caller: Caller, report: @escaping @Sendable (JSON) async throws -> Void
  ) {
    self.request = request
    self.context = LayerFile(layers: [context])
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
      let name = try request.arguments.base(of: written)
      var base: Stage?
      if let earlier = request.file.stage(named: name), earlier < index { base = try await stage(earlier) }
      try await announce(written.from)
      var result = if let base { base } else { try await image(name) }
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
    request.file.stage(named: origin) ?? Int(origin).flatMap { request.file.stages.indices.contains($0) ? $0 : nil }
  }

  private func image(_ name: String) async throws -> Stage {
    if name == "scratch" { return Stage(state: StageState(base: [:], architecture: Workspace.architecture)) }
    if let known = images[name] { return known }
    let image: StoredImage
    if name.hasPrefix("sha256:") {
      image = try workspace.images.image(name, owner: caller.user)
    } else {
      // In full, since a word such as `cafe` could also be the start of a digest.
      let reference = try ImageReference(name)
      if !request.pulls, let present = try? workspace.images.image(reference.description, owner: caller.user) {
        image = present
      } else {
        try await say("pulling \(name)")
        image = try await service.images.pull(reference, for: caller, logins: request.logins)
      }
    }
    let (configuration, layers) = try workspace.keep(image)
    let stage = Stage(state: StageState(base: configuration, architecture: Workspace.architecture), layers: layers)
    images[name] = stage
    return stage
  }

  func root(of stage: Stage) -> LayerFile { LayerFile(layers: stage.layers.map(workspace.files)) }

  /// The files that a step reads, and a digest of them.
  func sources(of step: CopyStep) async throws -> (CopySources, fingerprint: String) {
    var origin = context
    if let from = step.from {
      origin =
        if let index = position(of: from) { root(of: try await stage(index)) } else { root(of: try await image(from)) }
    }
    return try await Cancellation.run { [origin] cancellation in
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
    case .copy(let step):
      let (sources, fingerprint) = try await sources(of: step)
      layer = try await self.layer([step.description, .string(fingerprint)], on: stage) {
        try await Cancellation.run { cancellation in
          var plan = try CopyPlan(over: root, owner: step.owner, mode: step.mode, cancellation)
          try plan.add(step, sources, workspace)
          return try workspace.unpack(write: plan.write)
        }
      }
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
    guard let layer, let name = layer.name else {
      stage.state.record(instruction, layer: nil)
      return stage
    }
    guard stage.state.layers.count < Workspace.layersMax else {
      throw APIError(.invalid, "an image has at most \(Workspace.layersMax) layers; combine some steps")
    }
    // Overlayfs refuses a layer that occurs twice. The lower one never shows.
    stage.layers = [name] + stage.layers.filter { $0 != name }
    stage.state.record(instruction, layer: ("sha256:\(name)", layer.createdAt.description))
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
    case let error as TarError: self.init(.failedPrecondition, error.description)
    case let error as SystemError: self.init(error.errno == ENOSPC ? .storageFull : .unavailable, error.description)
    default: self.init(wrapping: error)
    }
  }
}
