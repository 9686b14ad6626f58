import ComposeFormat
import JSON

/// The fields that are not translated. Each is refused with what to write, or gets a warning where it changes nothing
/// that a program could notice.
struct Unsupported: Sendable {
  /// Paths, separated by spaces.
  var fields: String
  var isRefused: Bool
  var message: String
  /// Values that ask for what happens anyway.
  var harmless: [JSON]

  private static func refused(_ fields: String, _ message: String, unless harmless: [JSON] = []) -> Unsupported {
    Unsupported(fields: fields, isRefused: true, message: message, harmless: harmless)
  }

  private static func ignored(_ fields: String, _ reason: String, unless harmless: [JSON] = []) -> Unsupported {
    Unsupported(fields: fields, isRefused: false, message: "has no effect: " + reason, harmless: harmless)
  }

  static func report(_ value: Value, _ table: [Unsupported], _ findings: inout Findings) {
    for row in table {
      for field in row.fields.split(separator: " ") {
        guard let found = value.at(String(field)), let json = found.json.unlessEmpty, json != false, json != "",
          !row.harmless.contains(json)
        else { continue }
        if row.isRefused { findings.error(found.place, row.message) } else { findings.warn(found.place, row.message) }
      }
    }
  }

  static let ofServices = [
    refused(
      "deploy.resources.limits.devices deploy.resources.reservations.generic_resources "
        + "deploy.resources.limits.generic_resources",
      "is not supported; write gpus: all, or devices: [/dev/dri]"),
    refused("device_cgroup_rules", "is not supported; name each device in devices"),
    refused(
      "runtime",
      "is not supported; remove it. gpus: all gives GPUs, and x-aether: {isolation: machine} a kernel of its own",
      unless: ["runc", "crun"]),
    refused("isolation credential_spec cpu_count cpu_percent", "is for Windows; remove it", unless: ["default"]),
    refused("cpu_rt_period cpu_rt_runtime", "is not supported; remove it", unless: ["0"]),
    refused("cgroup_parent", "is not supported; limit the service with mem_limit and cpus"),
    refused("blkio_config", "is not supported; write x-aether: {limits: {ioWeight: …, io: […]}}"),
    refused("storage_opt", "is not supported; keep the data in a volume that has driver_opts: {size: 1g}"),
    refused("oom_kill_disable", "is not supported; raise mem_limit instead"),
    refused("mac_address", "is not supported; remove it"),
    refused("external_links", "is not supported; give both services the same external network, and use aliases"),
    refused("volume_driver", "is not supported; mount the storage on the node, and write its path", unless: ["local"]),
    refused(
      "post_start pre_stop", "is not supported; run it from the entrypoint, or as a service that depends on this one"),
    refused("provider models use_api_socket", "needs Docker itself; remove it"),
    refused(
      "deploy.mode", "is not supported; write replicated, with restart: \"no\" for a job",
      unless: ["replicated", "global"]),
    ignored("deploy.placement deploy.endpoint_mode", "there is one node, and a name has the addresses of all replicas"),
    ignored("deploy.resources.reservations.cpus deploy.resources.reservations.pids", "nothing is reserved"),
    ignored("deploy.rollback_config deploy.update_config.max_failure_ratio", "a rollback is a rollout like any other"),
    ignored("mem_swappiness oom_score_adj", "the kernel's default applies"),
    ignored("pull_refresh_after", "aether compose pull fetches images again"),
  ]

  static let ofBuilds = [
    refused("build.ssh", "is not supported; pass a key with build.secrets"),
    refused(
      "build.extra_hosts build.privileged build.entitlements build.ulimits build.shm_size",
      "is not supported; remove it"),
    refused("build.isolation", "is for Windows; remove it", unless: ["default"]),
    ignored("build.cache_from build.cache_to", "the node has its own build cache"),
    ignored("build.provenance build.sbom", "images get no attestations", unless: ["false"]),
  ]

  static let ofAttachments = [
    refused("mac_address link_local_ips interface_name driver_opts", "is not supported; remove it"),
    ignored("gw_priority", "every network that is not internal routes outbound traffic in the same way"),
  ]

  static let ofNetworks = [
    refused(
      "driver", "is not supported; write bridge, and publish ports or use network_mode: host",
      unless: ["bridge", "overlay", "default"]),
    refused("ipam.driver ipam.options", "is not supported; remove it", unless: ["default"]),
  ]

  static let ofVolumes = [
    refused(
      "driver", "is not supported; mount the storage on the node, and write its path in the service", unless: ["local"])
  ]

  static let ofValues = [
    refused("driver driver_opts template_driver", "is not supported; write file, environment or content")
  ]

  static let ofMounts = [
    refused("bind.recursive", "is not supported; remove it", unless: ["enabled"]),
    ignored("volume.labels", "give them to a named volume"),
  ]
}

extension Translation {
  /// Reports what cannot be done of a service's `build`.
  public static func check(build service: Value, _ findings: inout Findings) {
    Unsupported.report(service, Unsupported.ofBuilds, &findings)
    if let platforms = service.at("build.platforms"), platforms.words.count > 1 {
      let chosen = service["platform"]?.filled?.text ?? "the node's platform"
      findings.warn(platforms.place, "an image has one platform here, so it is built for \(chosen) only")
    }
    if let context = service.at("build.context"), context.text?.hasPrefix("/") == false {
      findings.error(context.place, "is not a folder on this host; clone the repository, and write its path")
    }
  }
}
