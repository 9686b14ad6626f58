import HTTP
import Model
import Synchronization
import Telemetry

/// What is counted for one route.
final class RouteFigures: Sendable {
  let active = Atomic(0)
  let retries = Atomic(0)
  let latency: Histogram
  /// By the first digit of the status.
  private let responses = Mutex([Int](repeating: 0, count: 6))

  fileprivate init(latency: Histogram) { self.latency = latency }

  func count(_ status: HTTPStatus) { responses.withLock { $0[min(status.code / 100, 5)] += 1 } }

  fileprivate func observations(_ labels: [String]) -> [MetricsRegistry.Observation] {
    responses.withLock { $0 }.enumerated().filter { $0.element > 0 }.map {
      .init(Double($0.element), labels: labels + ["\($0.offset)xx"])
    }
  }
}

/// The figures of all routes in `/metrics`.
final class ProxyFigures: Sendable {
  let unrouted: Counter
  private let latencies: MetricFamily<Histogram>
  private let sites = Mutex<[Site]>([])

  init(_ metrics: MetricsRegistry) {
    let labels = ["owner", "route"]
    unrouted = metrics.counter("aether_route_unrouted_requests_total", help: "Requests for a host that no route has.")
    latencies = metrics.histograms(
      "aether_route_response_seconds", help: "Time until the target began its response.", labels: labels)
    metrics.observe(
      "aether_route_requests_total", help: "Requests that were answered, by class of status.", kind: .counter,
      labels: labels + ["code"], isBounded: true
    ) { [self] in sites.withLock { $0 }.flatMap { $0.figures.observations([$0.key.owner, $0.key.name]) } }
    func observe(_ name: String, _ help: String, _ read: @escaping @Sendable (Site) -> Int?) {
      metrics.observe(
        "aether_route_\(name)", help: help, kind: name.hasSuffix("_total") ? .counter : .gauge, labels: labels,
        isBounded: true
      ) { [self] in
        sites.withLock { $0 }.compactMap { site in
          read(site).map { .init(Double($0), labels: [site.key.owner, site.key.name]) }
        }
      }
    }
    observe("active_requests", "Requests and WebSockets in progress.") { $0.figures.active.load(ordering: .relaxed) }
    observe("retries_total", "Attempts that failed and were repeated.") { $0.figures.retries.load(ordering: .relaxed) }
    observe("certificate_expiry_timestamp_seconds", "When the certificate in use expires.") {
      $0.certificate.map { Int($0.notAfter.milliseconds / 1000) }
    }
  }

  func make(for route: ResourceKey) -> RouteFigures { RouteFigures(latency: latencies[route.owner, route.name]) }

  func show(_ present: [Site]) {
    let keys = Set(present.map(\.key))
    for site in sites.withLock({ exchange(&$0, with: present) }) where !keys.contains(site.key) {
      latencies.remove(site.key.owner, site.key.name)
    }
  }
}
