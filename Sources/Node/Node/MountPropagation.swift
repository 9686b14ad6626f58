import System

extension Exposure.Bind.Propagation {
  /// Returns whether the mount of the node that contains a path passes mounts on in this way. On a private mount the
  /// kernel accepts any propagation, and propagates nothing (mount_namespaces(7)).
  public func works(at path: String) throws(SystemError) -> Bool {
    guard self != .none else { return true }
    let file = try FileDescriptor.path(path)
    let details = try Files.text("/proc/self/fdinfo/\(file.raw)").split(separator: "\n")
    let id = details.first { $0.hasPrefix("mnt_id:") }?.split(separator: "\t").last ?? ""
    let mounts = String(decoding: try Files.read("/proc/self/mountinfo", limit: 64 << 20), as: UTF8.self)
    let line = mounts.split(separator: "\n").first { $0.hasPrefix("\(id) ") }
    let tags = line?.split(separator: " ").dropFirst(6).prefix { $0 != "-" } ?? []
    return tags.contains { $0.hasPrefix("shared:") || self == .fromNode && $0.hasPrefix("master:") }
  }
}

extension CellConfiguration {
  /// The sources of the declared mounts that have this propagation.
  private func sources(with propagation: Exposure.Bind.Propagation) -> [String] {
    mounts.compactMap { mount in
      guard case .bind(let source, let target, _, _, _) = mount else { return nil }
      return exposure.binds[target]?.propagation == propagation ? source : nil
    }
  }

  /// Refuses the mounts whose propagation to the node would not work, or would reveal the daemon's files.
  ///
  /// - Parameter hidden: The daemon's directories.
  func checkSharedMounts(hiding hidden: [String], isRoot: Bool) throws(NodeError) {
    for source in sources(with: .both) {
      let problem: String
      if !isRoot {
        problem = "which needs a daemon that runs as root; use rslave"
      } else if !exposure.isPrivileged, hidden.contains(where: { $0.isWithin(source) }) {
        problem = "which cannot hide the daemon's files in \(source); use rslave, or another directory"
      } else if (try? Exposure.Bind.Propagation.both.works(at: source)) == false {
        problem = "but " + Self.advice(forPrivateMount: source)
      } else {
        continue
      }
      throw .invalid(field: "mounts.propagation", message: "is rshared, \(problem)")
    }
  }

  /// Returns a warning for the cell's owner about a mount that should show later mounts, and cannot.
  func propagationNotice() -> String? {
    let source = sources(with: .fromNode).first { (try? Exposure.Bind.Propagation.fromNode.works(at: $0)) == false }
    return source.map { "later mounts of the node may not appear, because " + Self.advice(forPrivateMount: $0) }
  }

  private static func advice(forPrivateMount source: String) -> String {
    "\(source.prefix(200)) is not on a shared mount; run mount --make-rshared on its mount point, then restart the workload"
  }
}
