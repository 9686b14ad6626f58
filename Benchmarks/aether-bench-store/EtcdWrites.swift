import BenchReport
import Etcd
import EtcdStore
import Model
import Store

/// The store on an etcd of one member, compared with plain puts and gets of the same bytes by as many tasks.
func measureEtcd(_ options: Options, in scratch: String, _ report: inout BenchReport) async throws {
  let port = Int.random(in: 20_000..<32_000)
  let (url, peerURL) = ("http://127.0.0.1:\(port)", "http://127.0.0.1:\(port + 1)")
  let server = try Command([
    "etcd", "--data-dir", "\(scratch)/etcd", "--listen-client-urls", url, "--advertise-client-urls", url,
    "--listen-peer-urls", peerURL, "--initial-advertise-peer-urls", peerURL, "--initial-cluster", "default=\(peerURL)",
  ]).start()
  defer { server.stop() }
  let settings = EtcdSettings(EtcdConfiguration(endpoints: [url]), prefix: scratch)
  var stores: [ResourceStore] = []
  defer { for store in stores { store.close() } }
  let raw = try EtcdClient(settings.client)
  defer { raw.close() }
  let sample = sampleResource("sample")
  let value = Array(sample.json.text().utf8)
  for (daemons, writers) in [(1, 1), (1, 16), (1, 64), (3, 3), (3, 48)] {
    while stores.count < daemons {
      stores.append(try await .open(etcd: settings, cache: "\(scratch)/cache\(stores.count)", name: "bench"))
    }
    let each = max(1, (writers == daemons ? options.writes / 8 : options.writes) / writers)
    var (ours, peer) = (Samples(), Samples())
    for run in 0..<options.runs {
      ours.append(
        try await rate(writers, each) { [stores] writer, index in
          var next = sample
          next.metadata.name = "r\(writers)-\(run)-\(writer)-\(index)"
          try await stores[writer % daemons].create(next)
        })
      peer.append(
        try await rate(writers, each) { writer, index in
          try await raw.txn(then: [.put(Array("\(scratch)/raw/\(writers)-\(run)-\(writer)-\(index)".utf8), value)])
        })
    }
    report.add(
      "etcd: writes, \(writers) writer\(writers == 1 ? "" : "s")\(daemons == 1 ? "" : " at \(daemons) daemons")",
      unit: "1/s", ours: ours, peer: peer, peerName: "etcd put")
  }
  let key = Array("\(scratch)/raw/1-0-0-0".utf8)
  var (ours, peer) = (Samples(), Samples())
  for _ in 0..<options.runs {
    ours.append(
      try await rate(64, max(1, options.writes / 64)) { [store = stores[0]] _, _ in
        try await store.catchUp()
        _ = try await store.get(ResourceKey(owner: "bench", kind: "Cell", name: "r1-0-0-0"))
      })
    peer.append(try await rate(64, max(1, options.writes / 64)) { _, _ in _ = try await raw.get(key) })
  }
  report.add("etcd: linearizable reads, 64 readers", unit: "1/s", ours: ours, peer: peer, peerName: "etcd get")
}

/// Calls per second of tasks that each make so many.
private func rate(_ tasks: Int, _ each: Int, _ body: @escaping @Sendable (Int, Int) async throws -> Void) async throws
  -> Double
{
  let watch = Stopwatch()
  try await withThrowingTaskGroup(of: Void.self) { group in
    for task in 0..<tasks { group.addTask { for index in 0..<each { try await body(task, index) } } }
    try await group.waitForAll()
  }
  return Double(tasks * each) / watch.seconds
}
