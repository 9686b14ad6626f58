import GRPC
import Linux
import Node

/// What a container may do and see.
extension ContainerPlan {
  mutating func confine(on node: NodeTraits) throws(GRPCError) {
    try security.selinuxOptions?.check()
    let appArmor = security.apparmor.map { $0.profileType != .unconfined }
    if appArmor ?? !["", "unconfined"].contains(security.apparmorProfile) {
      throw .invalid("apparmor", "this runtime applies no AppArmor profiles; accepted: Unconfined, or none")
    }
    if security.privileged, sandbox.linux?.securityContext?.privileged != true {
      throw .invalid("privileged", "needs a privileged sandbox")
    }
    cell.capabilities = try capabilities(of: node.capabilities)
    cell.defaults.capabilities = cell.capabilities
    cell.allowsNewPrivileges = !security.noNewPrivs
    process.noNewPrivileges = security.noNewPrivs
    process.seccomp = try security.privileged ? .unconfined : seccomp()
    cell.exposure.isPrivileged = security.privileged
    cell.exposure.hasScratch = false
    // Empty lists mean `procMount: Unmasked`, which Kubernetes allows in a user namespace only.
    let mayUnmask = cell.namespaces.contains(.user)
    if mayUnmask || !security.maskedPaths.isEmpty { cell.exposure.masked = security.maskedPaths }
    if mayUnmask || !security.readonlyPaths.isEmpty { cell.exposure.readOnly = security.readonlyPaths }
  }

  /// `ALL` counts first, then what is added, then what is dropped.
  private func capabilities(of available: Capabilities) throws(GRPCError) -> Capabilities {
    func read(_ names: [String]) throws(GRPCError) -> (named: Capabilities, hasAll: Bool) {
      var found: (named: Capabilities, hasAll: Bool) = ([], false)
      for name in names {
        if let capability = Capabilities(name: name) {
          found.named.formUnion(capability)
        } else if name.uppercased() == "ALL" {
          found.hasAll = true
        } else {
          throw .invalid("capabilities", "\(name.prefix(100)) is not a capability of Linux")
        }
      }
      return found
    }
    if security.privileged { return available }
    let wanted = security.capabilities ?? .init()
    guard wanted.addAmbientCapabilities.isEmpty else {
      throw .invalid("add_ambient_capabilities", "is not supported; give the program file capabilities")
    }
    let (added, dropped) = (try read(wanted.addCapabilities), try read(wanted.dropCapabilities))
    let missing = added.named.subtracting(dropped.named).subtracting(available)
    guard missing.isEmpty else {
      throw .invalid("capabilities", "the daemon itself lacks \(missing.memberNames.joined(separator: ", "))")
    }
    let usual = cell.defaults.capabilities.union(Capabilities(name: "AUDIT_WRITE") ?? [])
    let start = dropped.hasAll ? [] : added.hasAll ? available : usual.intersection(available)
    return start.union(added.named).subtracting(dropped.named)
  }

  private func seccomp() throws(GRPCError) -> ProcessConfiguration.Seccomp {
    switch (security.seccomp?.profileType, security.seccompProfilePath) {
    case (.runtimeDefault, _), (nil, "runtime/default"), (nil, "docker/default"): .standard
    case (.unconfined, _), (nil, "unconfined"), (nil, ""): .unconfined
    default: throw .invalid("seccomp", "profiles in files are not supported; accepted: RuntimeDefault, Unconfined")
    }
  }

  /// They are all `provided`: a kubelet may mount anything, such as the socket of this runtime.
  mutating func mount(resolverFile: String?) throws(GRPCError) {
    guard config.cDIDevices.isEmpty else { throw .invalid("CDI_devices", "are not supported; use devices") }
    for device in config.devices {
      guard device.permissions.isEmpty || device.permissions.contains("r") && device.permissions.contains("w") else {
        throw .invalid("devices.permissions", "access to a device cannot be limited; accepted: rw and rwm")
      }
      cell.devices.append(CellDevice(source: device.hostPath, target: CleanPath.absolute(device.containerPath)))
    }
    let usual: [(target: String, source: String?, readOnly: Bool)] = [
      ("/etc/resolv.conf", resolverFile, security.readonlyRootfs),
      ("/etc/hosts", sandbox.hasNodeNetwork ? "/etc/hosts" : nil, true),
      ("/dev/shm", sandbox.namespaces.ipc == .node ? "/dev/shm" : nil, false),
      ("/sys/fs/cgroup", security.privileged ? "/sys/fs/cgroup" : nil, false),
    ]
    let targets = Set(config.mounts.map { CleanPath.absolute($0.containerPath) })
    var mounts: [Mount] = usual.filter { !targets.contains($0.target) }.compactMap { target, source, readOnly in
      source.map { .bind(source: $0, target: target, readOnly: readOnly, keepsOwners: false) }
    }
    for (index, mount) in config.mounts.enumerated() { mounts.append(try bind(mount, field: "mounts[\(index)]")) }
    // Outer ones first, or they would hide the others.
    cell.provided = mounts.map { ($0, CleanPath.parts($0.target).count) }.sorted { $0.1 < $1.1 }.map(\.0)
  }

  private mutating func bind(_ mount: CRI.Mount, field: String) throws(GRPCError) -> Mount {
    let target = CleanPath.absolute(mount.containerPath)
    guard mount.image?.image.isEmpty ?? true else { throw .invalid(field, "images cannot be mounted") }
    guard target != "/", mount.hostPath.hasPrefix("/"), !mount.hostPath.utf8.contains(0) else {
      throw .invalid(field, "needs an absolute host_path, and a container_path other than /")
    }
    let propagation: Exposure.Bind.Propagation =
      switch mount.propagation {
      case .propagationPrivate: .none
      case .propagationHostToContainer: .fromNode
      case .propagationBidirectional where security.privileged: .both
      default: throw .invalid("\(field).propagation", "is not known, or needs a privileged container")
      }
    guard !mount.recursiveReadOnly || mount.readonly && propagation == .none else {
      throw .invalid("\(field).recursive_read_only", "needs readonly, and private propagation")
    }
    let (users, isMapped) = (sandbox.namespaces.usernsOptions, !(mount.uidMappings + mount.gidMappings).isEmpty)
    guard !isMapped || mount.uidMappings == users?.uids && mount.gidMappings == users?.gids else {
      throw .invalid("\(field).uidMappings", "must be those of the sandbox")
    }
    cell.exposure.binds[target] = Exposure.Bind(propagation: propagation, isReadOnlyBelow: mount.recursiveReadOnly)
    return .bind(source: mount.hostPath, target: target, readOnly: mount.readonly, keepsOwners: isMapped)
  }
}
