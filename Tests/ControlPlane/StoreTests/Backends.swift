import Checkout
import Etcd
import Foundation
import PythonPeer
import Store
import Synchronization

@testable import EtcdStore

/// What the tests of the store's contract run on.
enum Backend: CaseIterable {
  case rocksDB, etcd

  /// The same path gives the same store.
  func open(_ path: String, options: StoreOptions = StoreOptions()) async throws -> ResourceStore {
    switch self {
    case .rocksDB: try ResourceStore(path: path, options: options)
    case .etcd:
      try await .open(etcd: try EtcdServers.shared.get().settings(path), cache: path, name: "test", options: options)
    }
  }
}

/// Tests/Support/Scenarios/etcd_servers.py; its members end with this value, or with the process.
final class EtcdServers: Sendable {
  static let shared = Result { try EtcdServers() }

  let endpoints: [String]
  private let peer: Mutex<PythonPeer>

  /// - Parameter arguments: of the class `Etcd`.
  init(_ arguments: String = "") throws {
    let program = """
      import os, sys
      sys.dont_write_bytecode = True
      sys.path.insert(0, sys.argv[1] + "/Tests/Support/Scenarios")
      os.environ.setdefault("AETHER_PROGRAMS", "")
      import etcd_servers
      etcd_servers.serve(sys.argv[2])
      """
    let peer = try PythonPeer(program, [checkout.path, arguments])
    endpoints = try peer.readLine().split(separator: " ").map(String.init)
    self.peer = Mutex(peer)
  }

  deinit { _ = try? call("close()") }

  @discardableResult
  func call(_ method: String) throws -> String {
    try peer.withLock { peer in
      try peer.write(method + "\n")
      return try peer.readLine()
    }
  }

  func settings(_ prefix: String = "/aether", timeout: Duration = .seconds(60)) -> EtcdSettings {
    var client = EtcdConfiguration(endpoints: endpoints)
    client.timeout = timeout
    return EtcdSettings(client, prefix: prefix)
  }
}

extension Scratch {
  /// - Parameter follows: false: the store reads from etcd only when it is used.
  func open(
    _ name: String, _ settings: EtcdSettings, follows: Bool = true, options: StoreOptions = StoreOptions()
  ) async throws -> ResourceStore {
    try await .open(etcd: settings, cache: "\(path)/\(name)", name: follows ? name : nil, options: options)
  }
}
