/// Figures under the names and labels of cAdvisor, for which dashboards are written. No I/O.
enum PodMetrics {
  private struct Figure<Source>: Sendable {
    var name: String
    var help: String
    var value: @Sendable (Source) -> UInt64?

    init(_ name: String, _ help: String, _ value: @escaping @Sendable (Source) -> UInt64?) {
      (self.name, self.help, self.value) = ("container_" + name, help, value)
    }

    /// Without a timestamp, which says that it was measured just now.
    func metric(of source: Source, _ labels: [String]) -> CRI.Metric? {
      value(source).map {
        CRI.Metric(
          name: name, metricType: name.hasSuffix("_total") ? .counter : .gauge, labelValues: labels, value: $0.boxed)
      }
    }
  }

  private static let labels = ["id", "namespace", "pod", "container"]

  private static let ofContainers: [Figure<CRI.ContainerStats>] = [
    Figure("cpu_usage_seconds_total", "Whole seconds of CPU time") {
      $0.cpu?.usageCoreNanoSeconds.map { $0.value / 1_000_000_000 }
    },
    Figure("memory_usage_bytes", "Memory in use, with the page cache") { $0.memory?.usageBytes?.value },
    Figure("memory_working_set_bytes", "Memory in use, without inactive files") { $0.memory?.workingSetBytes?.value },
    Figure("memory_rss", "Bytes of anonymous memory") { $0.memory?.rssBytes?.value },
    Figure("memory_swap", "Bytes of swap in use") { $0.swap?.swapUsageBytes?.value },
    Figure("fs_usage_bytes", "Size of the writable layer") { $0.writableLayer?.usedBytes?.value },
  ]

  private static let ofInterfaces: [Figure<CRI.NetworkInterfaceUsage>] = [
    Figure("network_receive_bytes_total", "Bytes received") { $0.rxBytes?.value },
    Figure("network_receive_errors_total", "Errors in receiving") { $0.rxErrors?.value },
    Figure("network_transmit_bytes_total", "Bytes sent") { $0.txBytes?.value },
    Figure("network_transmit_errors_total", "Errors in sending") { $0.txErrors?.value },
  ]

  static var descriptors: [CRI.MetricDescriptor] {
    ofContainers.map { .init(name: $0.name, help: $0.help, labelKeys: labels) }
      + ofInterfaces.map { .init(name: $0.name, help: $0.help, labelKeys: labels + ["interface"]) }
  }

  static func metrics(_ pod: CRI.PodSandboxStats) -> CRI.PodSandboxMetrics {
    let (id, metadata, network) = (pod.attributes?.id ?? "", pod.attributes?.metadata ?? .init(), pod.linux?.network)
    var all = CRI.PodSandboxMetrics(podSandboxId: id)
    for interface in [network?.defaultInterface].compactMap({ $0 }) + (network?.interfaces ?? []) {
      all.metrics += ofInterfaces.compactMap {
        $0.metric(of: interface, [id, metadata.namespace, metadata.name, "", interface.name])
      }
    }
    for container in pod.linux?.containers ?? [] {
      let id = container.attributes?.id ?? ""
      let values = [id, metadata.namespace, metadata.name, container.attributes?.metadata?.name ?? ""]
      all.containerMetrics.append(
        .init(containerId: id, metrics: ofContainers.compactMap { $0.metric(of: container, values) }))
    }
    return all
  }
}
