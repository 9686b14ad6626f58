import BenchDaemon
import BenchReport
import Glibc

// A published port against HAProxy with one thread in TCP mode, and a route against nginx as a proxy with as many
// threads, all in front of nginx. Needs nginx, haproxy and wrk.

private func temporaryPaths(_ scratch: String) -> String {
  ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path \(scratch);" }.joined()
}

/// Does what a route does: keeps connections to its target, sets the same fields, and stores nothing on disk.
private func nginxProxy(port: Int, upstream: Int, scratch: String) -> String {
  """
  daemon off; worker_processes \(min(sysconf(Int32(_SC_NPROCESSORS_ONLN)), 4)); pid \(scratch)/proxy.pid; user root root;
  events {}
  http { access_log off; keepalive_requests 100000000; \(temporaryPaths(scratch))
    upstream web { server 127.0.0.1:\(upstream); keepalive 256; keepalive_requests 100000000; }
    server { listen 127.0.0.1:\(port) backlog=4096 reuseport; location / {
      proxy_pass http://web; proxy_http_version 1.1; proxy_max_temp_file_size 0; proxy_buffers 8 32k;
      proxy_set_header Connection ""; proxy_set_header Host $http_host; proxy_set_header X-Real-IP $remote_addr;
      proxy_set_header Forwarded 'for=$remote_addr;host="$http_host";proto=$scheme';
      proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Host $http_host;
      proxy_set_header X-Forwarded-Proto $scheme; } } }
  """
}

private func nginx(port: Int, folder: String, scratch: String) -> String {
  """
  daemon off; master_process off; pid \(scratch)/nginx.pid; user root root; events {}
  http { access_log off; keepalive_requests 100000000; \(temporaryPaths(scratch))
    server { listen 127.0.0.1:\(port) backlog=4096; location / { return 200 hello; } location /large { root \(folder); } } }
  """
}

private func write(_ text: String, to path: String) throws {
  guard let stream = fopen(path, "w"), fputs(text, stream) >= 0, fclose(stream) == 0 else {
    throw Command.Failure(description: "\(path) cannot be written")
  }
}

private func requestsPerSecond(_ arguments: [String], port: Int, path: String) throws -> Double {
  let output = try Command(["wrk", "-t1", "-d2s"] + arguments + ["http://127.0.0.1:\(port)\(path)"]).run()
  let line = output.split(separator: "\n").first { $0.hasPrefix("Requests/sec:") }
  guard !output.contains("Non-2xx"), !output.contains("Socket errors"),
    let rate = line?.split(separator: " ").last.flatMap({ Double($0) })
  else { throw Command.Failure(description: "requests failed:\n\(output)") }
  return rate
}

private func measure(in folder: String) async throws -> BenchReport {
  let ours = Int.random(in: 20_000..<32_000)
  let (theirs, upstream, route, theirRoute) = (ours + 1, ours + 2, ours + 3, ours + 4)
  let site = folder + "/site"
  mkdir(site, 0o755)
  try write(String(repeating: "x", count: 1 << 20), to: site + "/large")
  try write(nginx(port: 80, folder: "/mnt", scratch: "/tmp"), to: site + "/cell.conf")
  try write(nginx(port: upstream, folder: site, scratch: folder), to: folder + "/node.conf")
  try write(nginxProxy(port: theirRoute, upstream: upstream, scratch: folder), to: folder + "/proxy.conf")
  try write(
    """
    global
      nbthread 1
      maxconn 1000
    listen web
      mode tcp
      timeout connect 5s
      timeout client 60s
      timeout server 60s
      bind 127.0.0.1:\(theirs)
      server nginx 127.0.0.1:\(upstream)

    """, to: folder + "/haproxy.cfg")
  try write(
    """
    kind: Deployment
    metadata: {name: web}
    spec:
      cell: {mounts: [{source: \(site), target: /mnt}], ports: [{port: 80, hostPort: \(ours), protocol: http}]}
      process: {command: [/usr/sbin/nginx, -e, stderr, -c, /mnt/cell.conf]}
    ---
    kind: Route
    metadata: {name: web}
    spec: {host: web.test, paths: [{deployment: web, port: 80}]}
    """, to: folder + "/web.yaml")
  let daemon = try await BenchDaemon(folder, settings: "routes: {http: \"127.0.0.1:\(route)\"}")
  defer { daemon.stop() }
  let server = try Command(["/usr/sbin/nginx", "-e", "stderr", "-c", folder + "/node.conf"]).start()
  defer { server.stop() }
  let proxy = try Command(["/usr/sbin/haproxy", "-q", "-db", "-f", folder + "/haproxy.cfg"]).start()
  defer { proxy.stop() }
  let router = try Command(["/usr/sbin/nginx", "-e", "stderr", "-c", folder + "/proxy.conf"]).start()
  defer { router.stop() }
  _ = try Command(daemon.aether + ["apply", "-f", folder + "/web.yaml"]).run()
  _ = try Command(daemon.aether + ["rollout", "status", "web"]).run()
  _ = try Command(daemon.aether + ["wait", "route", "web", "--for", "phase=Ready"]).run()
  var report = BenchReport(name: "ports")
  for (metric, unit, arguments, path) in [
    ("requests on 64 connections", "1/s", ["-c64"], "/"),
    ("a connection for each request", "1/s", ["-c64", "-H", "Connection: close"], "/"),
    ("responses of 1 MiB", "MiB/s", ["-c4"], "/large"),
  ] {
    for (prefix, ours, theirs, peer) in [("", ours, theirs, "HAProxy"), ("route: ", route, theirRoute, "nginx")] {
      let arguments = arguments + ["-H", "Host: web.test"]
      var samples = (ours: Samples(), theirs: Samples())
      for _ in 0..<3 {
        samples.ours.append(try requestsPerSecond(arguments, port: ours, path: path))
        samples.theirs.append(try requestsPerSecond(arguments, port: theirs, path: path))
      }
      report.add(prefix + metric, unit: unit, ours: samples.ours, peer: samples.theirs, peerName: peer)
    }
  }
  return report
}

private func run() async -> Int32 {
  let arguments = CommandLine.arguments.dropFirst()
  guard arguments.isEmpty || (arguments.count == 2 && arguments.first == "--output") else {
    print("usage: aether-bench-ports [--output FILE]")
    return 2
  }
  let folder = "/tmp/aether-bench-ports-\(getpid())"
  mkdir(folder, 0o755)
  defer { _ = try? Command(["rm", "-rf", folder]).run() }
  do { return try await measure(in: folder).finish(writingTo: arguments.last) ? 0 : 1 } catch {
    print("failed: \(error)")
    return 1
  }
}

exit(await run())
