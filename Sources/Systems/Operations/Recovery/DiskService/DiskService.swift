import ClusterAPI
import ContainersSchema
import Control
import Gateway
import Images
import JSON
import Logging
import Model
import Net
import Node
import Store
import Synchronization
import System
import TrashService

/// Enforces the disk quotas of owners on this node. Images are counted as they are unpacked, and everything else is
/// measured.
public final class DiskService: Service, DiskMeter, ImageQuota {
  public struct Settings: ServiceSettings {
    public static let section = "diskUse"
    var interval = Duration.seconds(2)

    public init() {}

    public mutating func read(_ section: JSON) throws(APIError) {
      var reader = try FieldReader(section, path: Self.section)
      if let value = reader.optional("interval") {
        guard let milliseconds = Quantity.parse(value, .duration), (1000...3_600_000).contains(milliseconds) else {
          throw .invalid(reader.path("interval"), "is \(value.text().prefix(80))", accepted: "1s to 1h")
        }
        interval = .milliseconds(milliseconds)
      }
      try reader.refuseUnknown()
    }
  }

  public static var contract: [UInt8] { [] }

  /// The number of bytes that a workload may still write above the quota, so that it can be started to delete files.
  private static let allowanceBytes: Int64 = 8 << 20

  private let interval: Duration
  private let store: ResourceStore
  private let owners: [String: any DataOwner]
  private let images: ImageStore?
  private let node: NodeRuntime?
  private let trash: Trash?
  private let gateway = Mutex<Gateway?>(nil)
  private let measured = Mutex<[ExactString: DiskUse]>([:])
  private let logger = Logger("quotas")

  public init(_ settings: Settings, _ context: ServiceContext) {
    interval = settings.interval
    store = context.store
    owners = context.dataOwners
    images = context.service((any ImageLibrary).self)?.store
    node = context.service((any NodeProvider).self)?.node
    trash = context.service(TrashService.self)?.trash
    images?.setQuota(self)
  }

  public func stop(endsWork: Bool) { gateway.withLock { $0 = nil } }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () async -> Void {
    self.gateway.withLock { $0 = gateway }
    let task = Task { await enforcePeriodically(gateway) }
    return {
      task.cancel()
      await task.value
    }
  }

  // MARK: Measuring

  /// Returns an owner's disk quota in bytes, or `.max` if there is none or the quotas are not known yet.
  private func limit(of owner: String) -> Int64 { gateway.withLock { $0 }?.limits(of: owner)[.disk] ?? .max }

  /// Returns whether an owner may have a quota. It is true until the quotas are known, since a pull may begin just
  /// before that.
  public func isLimited(_ owner: String) -> Bool { gateway.withLock { $0 == nil } || limit(of: owner) != .max }

  /// Measures the files of an owner, or returns a recent measurement.
  ///
  /// - Parameter isExact: Whether to measure again even if there is a recent measurement, unless that took over a
  ///   second.
  private func use(of owner: String, isExact: Bool) async throws -> DiskUse {
    if let cached = measured.withLock({ $0[ExactString(owner)] }), cached.isFresh,
      !isExact || cached.duration > .seconds(1)
    {
      return cached
    }
    var paths: [ResourceKey: [String]] = [:]
    var supervisors: [ResourceKey: Int32] = [:]
    for (kind, service) in owners {
      for resource in try await store.all(kind: kind, owner: owner) {
        // A resource with an unreadable record does not run, and must not keep the others from being measured.
        let files = (try? await service.files(of: resource)) ?? [:]
        paths[resource.key] = files.values + service.temporaryFiles(of: resource)
        if kind == V1.Cell.kind {
          supervisors[resource.key] = try? await node?.status(cell: resource.metadata.uid).supervisorPid
        }
      }
    }
    let others = (await trash?.folders(of: owner) ?? []) + (images?.buildFolders(of: owner) ?? [])
    let use = await Thread.run(name: "disk-use") { [paths, supervisors, owners] in
      DiskUse(paths, supervisors: supervisors, others: others, exempt: owners.values.flatMap(\.nodeFiles))
    }
    measured.withLock { $0[ExactString(owner)] = use }
    return use
  }

  /// Returns the measured bytes plus those of the owner's images.
  private func total(_ use: DiskUse, _ owner: String) -> Int64 { use.bytes + Int64(images?.bytes(of: owner) ?? 0) }

  public func bytes(of owner: String) async throws -> Int64 { total(try await use(of: owner, isExact: true), owner) }

  /// Returns the error for an owner who uses `bytes`, or `nil` if that is within the quota.
  private func quotaError(_ bytes: Int64, _ owner: String) -> APIError? {
    guard let gateway = gateway.withLock({ $0 }) else { return nil }
    let limit = gateway.limits(of: owner)[.disk]
    guard bytes > limit else { return nil }
    var error = gateway.refusal(of: .disk, owner: owner, amount: (bytes >> 20 + 1) << 20, limit: limit)
    error.message += "; delete images or data, and purge them from `aether trash`"
    return error
  }

  /// Throws if the owner is over the quota. Before that, it drops the owner's build cache to make room.
  public func requireRoom(for owner: String) async throws {
    guard limit(of: owner) != .max, quotaError(total(try await use(of: owner, isExact: false), owner), owner) != nil
    else {
      return
    }
    // Something may have been deleted a moment ago.
    guard quotaError(try await bytes(of: owner), owner) != nil else { return }
    if try await images?.dropBuildCache(of: owner) == true { measured.withLock { $0[ExactString(owner)] = nil } }
    if let error = quotaError(try await bytes(of: owner), owner) { throw error }
  }

  /// Does the same as ``requireRoom(for:)``, but throws an error of the image store.
  public func check(_ owner: String) async throws(ImageError) {
    do { try await requireRoom(for: owner) } catch { throw ImageError(.storage, APIError(wrapping: error).message) }
  }

  // MARK: Workloads that keep writing

  /// Checks all owners with a quota periodically, until the task is cancelled.
  private func enforcePeriodically(_ gateway: Gateway) async {
    // The size of each resource when its owner was last within the quota, or when it was last stopped.
    var baselines: [ExactString: [ResourceKey: Int64]] = [:]
    var pause = interval
    while (try? await Task.sleep(for: pause)) != nil {
      guard gateway.limitsAnybody(.disk) else { continue }
      let began = ContinuousClock.now
      do {
        var names: Set<ExactString> = []
        for kind in owners.keys {
          names.formUnion(try await store.all(kind: kind).map { ExactString($0.metadata.owner) })
        }
        pause = max(interval, (.now - began) * 20)
        for owner in names where isLimited(owner.text) {
          baselines[owner] = try await stopGrowingWorkloads(owner.text, since: baselines[owner], gateway)
        }
      } catch {
        if !Task.isCancelled { logger.warning("cannot check the disk quotas", ["error": .init(error)]) }
      }
    }
  }

  /// Stops the workloads whose files have grown beyond the allowance while their owner is over the quota.
  ///
  /// - Returns: The baselines for the next round.
  private func stopGrowingWorkloads(_ owner: String, since baselines: [ResourceKey: Int64]?, _ gateway: Gateway)
    async throws
    -> [ResourceKey: Int64]
  {
    let use = try await use(of: owner, isExact: false)
    var nextBaselines = use.byResource
    guard let baselines, let quotaError = quotaError(total(use, owner), owner) else { return nextBaselines }
    for (key, bytes) in use.byResource {
      nextBaselines[key] = min(bytes, baselines[key] ?? 0)
      guard bytes > (baselines[key] ?? 0) + Self.allowanceBytes else { continue }
      if try await images?.dropBuildCache(of: owner) == true {
        // That may have made room; the next round decides.
        measured.withLock { $0[ExactString(owner)] = nil }
        return baselines
      }
      do {
        for writer in try await store.writers(of: key) { try await stop(writer, because: quotaError.message, gateway) }
        nextBaselines[key] = bytes
      } catch {
        logger.warning("cannot stop a workload above its disk quota", ["resource": .init(key), "error": .init(error)])
      }
    }
    return nextBaselines
  }

  /// Stops a workload by changing its stored spec, and records the reason in an annotation.
  private func stop(_ key: ResourceKey, because reason: String, _ gateway: Gateway) async throws {
    guard var resource = try await store.find(key), let spec = resource.stoppedSpec, spec != resource.spec else {
      return
    }
    resource.spec = spec
    resource.metadata.annotations["aether/disk-quota"] = "stopped at \(Timestamp.now()): \(reason)"
    _ = try await gateway.declare(resource, isControl: true)
    logger.warning("stopped a workload that kept writing above its disk quota", ["resource": .init(key)])
  }
}
