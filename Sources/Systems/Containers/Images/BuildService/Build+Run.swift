import Archive
import Bytes
import Containerfile
import Images
import JSON
import Model
import Node
import Synchronization
import System

/// `RUN` and its mounts.
extension Build {
  func run(_ step: RunStep, on stage: Stage) async throws -> BuiltLayer {
    guard stage.platform.hasSameOSAndArchitecture(as: request.arguments.node) else {
      throw APIError(
        .failedPrecondition,
        "RUN cannot execute programs for \(stage.platform) on this \(request.arguments.node) node; run it in a stage "
          + "with FROM --platform=$BUILDPLATFORM and copy the result, or build on a node of that platform")
    }
    var bound: [Int: (step: CopyStep, sources: CopySources)] = [:]
    var key = [step.description]
    for (index, mount) in step.mounts.enumerated() where mount.kind == .bind {
      var copy = CopyStep(sources: [mount.source], destination: "/bound", isIntoFolder: false)
      copy.from = mount.from
      let (sources, fingerprint) = try await sources(of: copy)
      guard sources.all.count == 1 else { throw APIError(.invalid, "the source of --mount must be one file or folder") }
      bound[index] = (copy, sources)
      key.append(.string(fingerprint))
    }
    return try await layer(.array(key), on: stage) {
      var cell = try await service.cells.admit(
        step.network == .standard ? request.network : step.network, egress: request.egress, by: caller, gateway)
      let folder = try workspace.makeFolder()
      let caches = try await lockCaches(step.mounts)
      defer { withExtendedLifetime(caches) {} }
      var process = StepCells.Process(step, proxies: request.arguments.proxies)
      for (index, mount) in step.mounts.enumerated() {
        if let (copy, sources) = bound[index], let target = mount.target {
          let path = try await path(toBind: sources, copy, isWritable: mount.isWritable)
          cell.provided.append(.bind(source: path, target: target, readOnly: !mount.isWritable, keepsOwners: true))
        } else if let cache = caches[Self.id(of: mount)], mount.kind == .cache, let target = mount.target {
          cell.provided.append(
            .bind(source: cache.path, target: target, readOnly: !mount.isWritable, keepsOwners: true))
        } else if mount.kind == .tmpfs, let target = mount.target {
          cell.provided.append(.memory(target: target, bytes: mount.bytes ?? 4 << 30))
        } else if let value = request.secrets[mount.source] {
          try service.cells.add(secret: value, mount, to: &cell, &process)
        } else if mount.isRequired {
          let id = String(showing: mount.source.utf8)
          throw APIError(.invalid, "the secret \(id) is missing; pass it with --secret id=\(id),src=FILE")
        }
      }
      if let script = step.script {
        try Files.replace("\(folder)/script", with: Array(script.utf8), mode: 0o755, durable: false)
        cell.provided.append(.bind(source: "\(folder)/script", target: RunStep.scriptPath))
      }
      // Overlayfs needs a layer, also for `scratch`.
      let layers = stage.layers.isEmpty ? [try workspace.makeFolder()] : stage.layers.map(workspace.files)
      cell.root = RootFileSystem(layers: layers, mode: .overlay(upper: folder))
      cell.root.isImage = true
      cell.isContainer = true
      cell.allowsNewPrivileges = true
      cell.neededUsers = ImageUsers.ids(inLayers: layers, user: step.user)
        .union(step.mounts.flatMap { [$0.user, $0.group] })
      cell.defaults.directories = [step.directory]
      let (upper, lower) = (LayerFile(layers: ["\(folder)/upper"]), root(of: stage))
      let scaffolding = try await workspace.withinQuota { [cells = service.cells, process, cell, report] in
        try await cells.run(process, in: cell) {
          try await Cancellation.run { _ in try LayerChanges.Scaffolding(upper) }
        } output: { bytes in
          try await report(["output": .string(Base64.encode(bytes))])
        }
      }
      let changes = try await Cancellation.run { [workspace] cancellation in
        try workspace.unpack { sink in
          try LayerArchive.write(to: sink, cancellation) {
            try LayerChanges.write(upper, over: lower, without: scaffolding, to: $0)
          }
        }
      }
      await workspace.remove(folder)
      return changes
    }
  }

  /// The context is one folder already. What is merged from layers, or may be written to, is copied.
  private func path(toBind sources: CopySources, _ step: CopyStep, isWritable: Bool) async throws -> String {
    if step.from == nil, !isWritable, let path = String(validating: sources.all[0].file.paths[0], as: UTF8.self) {
      return path
    }
    return try await Cancellation.run { [workspace] cancellation in
      var plan = try CopyPlan(over: LayerFile(layers: []), owner: nil, cancellation)
      try plan.add(step, sources, workspace)
      return try workspace.unpack(write: plan.write).files + step.destination
    }
  }

  private static func id(of mount: RunStep.Mount) -> String {
    "\(mount.mode) \(mount.user) \(mount.group) \(mount.source)"
  }

  private func lockCaches(_ mounts: [RunStep.Mount]) async throws -> [String: CacheFolder] {
    let wanted = Dictionary(mounts.filter { $0.kind == .cache }.map { (Self.id(of: $0), $0) }) { $0.isLocked ? $0 : $1 }
    hasMountedCaches = hasMountedCaches || !wanted.isEmpty
    let requests = wanted.mapValues {
      CacheFolder.Request($0.source, isExclusive: $0.isLocked, mode: $0.mode, user: $0.user, group: $0.group)
    }
    return try await workspace.images.lockCacheFolders(requests, owner: caller.user) {
      try await say("waiting for a cache that another build uses")
    }
  }
}

extension BuildService {
  /// Deletes those that exceed the size of the cache, the last used last.
  func limitMountedCaches(of owner: String) async {
    let left = Mutex(settings.cacheBytes)
    await images.store.removeCacheFolders(owner: owner) { path in
      var (folders, bytes) = ([LayerFile(layers: [path])], 0)
      while let folder = folders.popLast() {
        // What cannot be measured is not kept.
        guard let files = try? folder.children() else { return false }
        bytes += files.reduce(0) { $0 + $1.usedBytes }
        folders += files.filter { $0.kind == .folder }
      }
      return left.withLock { left in
        guard bytes <= left else { return false }
        left -= bytes
        return true
      }
    }
  }
}
