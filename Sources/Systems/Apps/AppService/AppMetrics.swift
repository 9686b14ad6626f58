import AppManager
import Apps
import Control
import Telemetry

extension MetricsRegistry {
  /// Metrics of all apps on the node, labelled with owner and name; deleted apps are left out. The counters are read
  /// directly, so that a scrape never waits for an app or its manager.
  func addApps(_ apps: NodeApps, _ runtimes: AppRuntimes) {
    func add(
      _ name: String, _ help: String, _ kind: MetricSnapshot.Kind = .gauge,
      _ read: @escaping @Sendable (AppFigures) -> Double?
    ) {
      observe("aether_app_\(name)", help: help, kind: kind, labels: ["owner", "app"]) {
        apps.figures.compactMap { owner, app in
          read(app).map { Observation($0, labels: [owner, app.name.text]) }
        }
      }
    }
    func count(_ name: String, _ help: String, _ read: @escaping @Sendable (AppStatistics) -> UInt64) {
      add(name, help, .counter) { Double(read($0.statistics)) }
    }
    add("running", "1 while the app runs, else 0.") { $0.isRunning ? 1 : 0 }
    add("starts_total", "Starts since the app was installed.", .counter) { Double($0.startCount) }
    add("failures_total", "Failures since the app was installed.", .counter) { Double($0.failureCount) }
    add("cpu_seconds_total", "Processor time used by the app.", .counter) { app in
      let (seconds, attoseconds) = app.statistics.executionTime.components
      return Double(seconds) + Double(attoseconds) * 1e-18
    }
    add("memory_bytes", "Linear memory, and memory that the host holds for the app.") {
      Double($0.statistics.memoryBytes)
    }
    add("storage_bytes", "Total size of the app's files when last measured.") { Double($0.statistics.storageBytes) }
    add("handles", "Open files, sockets, timers and similar handles.") { Double($0.statistics.handleCount) }
    count("host_calls_total", "Calls from the app to the host.") { $0.callCount }
    count("denied_calls_total", "Calls refused because a capability is missing.") { $0.deniedCount }
    count("rate_limited_calls_total", "Calls refused by a rate limit.") { $0.rateLimitedCount }
    count("dropped_messages_total", "Messages from and to the app dropped because a queue was full.") {
      $0.droppedMessageCount
    }
    count("log_lines_total", "Log lines written by the app.") { $0.logLineCount }
    count("dropped_log_lines_total", "Log lines dropped because they exceeded the app's quota.") {
      $0.droppedLogLineCount
    }
    add("fuel_used_total", "Approximate number of instructions executed, for apps with a fuel limit.", .counter) {
      app in
      app.statistics.fuelUsed.map { Double($0) }
    }
    observe(
      "aether_app_code_compiles_total", help: "Compiled modules, by compiler.", kind: .counter,
      labels: ["engine"]
    ) {
      let compiles = runtimes.codeFigures.compiles
      return CodeFigures.Engine.allCases.map { engine in
        Observation(Double(compiles[engine] ?? 0), labels: [engine.rawValue])
      }
    }
    observe(
      "aether_app_code_cache_hits_total", help: "Starts with cached code, by cache.", kind: .counter,
      labels: ["place"]
    ) {
      let figures = runtimes.codeFigures
      return [
        Observation(Double(figures.memoryHits), labels: ["memory"]),
        Observation(Double(figures.fileHits), labels: ["file"]),
      ]
    }
  }
}
