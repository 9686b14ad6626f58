// swift-tools-version: 6.2
//
// Every module is a row of the table below: name, folder, what it depends on. Layers point down
// (docs/internals/architecture.md). `AETHER_ONLY=Net swift test` builds one module, its tests and what they need.

import Foundation
import PackageDescription

enum Kind {
  case library, executable, tool, c
  case system(pkgConfig: String?, apt: String?)
  case test, plugin
}

struct Module {
  var name: String
  var path: String
  var kind: Kind
  var dependencies: [String]
  var resources: [Resource] = []
  var plugins: [String] = []
  var linker: [LinkerSetting] = []
  /// What of the folder is compiled, where it holds other files, too; `nil`: all.
  var sources: [String]?
  var exclude: [String] = []
  /// Programs that its tests run, and that cannot be linked into them.
  var runs: [String] = []
}

func library(
  _ name: String, in folder: String, _ dependencies: [String] = [], resources: [Resource] = [], plugins: [String] = [],
  linker: [LinkerSetting] = []
) -> Module {
  Module(
    name: name, path: "\(folder)/\(name)", kind: .library, dependencies: dependencies,
    resources: resources, plugins: plugins, linker: linker)
}
/// Once installed it finds its libraries in `lib/aether`.
func executable(_ name: String, in folder: String, _ dependencies: [String]) -> Module {
  Module(
    name: name, path: "\(folder)/\(name)", kind: .executable, dependencies: dependencies,
    linker: [.unsafeFlags(["-use-ld=lld", "-Xlinker", "-rpath=$ORIGIN/../lib/aether"])]
      + (name == "aether-fuzz" ? [.unsafeFlags(["-sanitize=fuzzer"])] : []))
}
/// Sanitizers need the dynamic loader.
let isSanitized = Context.environment["AETHER_TEST_FLAGS"]?.contains("--sanitize") == true
/// A program that is shipped. It contains Swift's runtime in debug builds too, since loading that takes longer than most
/// commands; so tests can run it, but not import it.
func program(_ name: String, _ dependencies: [String], exclude: [String] = []) -> Module {
  var module = executable(name, in: "Sources", dependencies)
  module.exclude = exclude
  if !isSanitized { module.linker.append(.unsafeFlags(["-static-stdlib"], .when(configuration: .debug))) }
  return module
}
func c(_ name: String, in folder: String = "Sources/Platform", _ dependencies: [String] = []) -> Module {
  Module(name: name, path: "\(folder)/\(name)", kind: .c, dependencies: dependencies)
}
func system(_ name: String, pkgConfig: String? = nil, apt: String?) -> Module {
  Module(
    name: name, path: "Sources/Platform/\(name)", kind: .system(pkgConfig: pkgConfig, apt: apt),
    dependencies: [])
}
func tests(_ name: String, _ dependencies: [String] = [], plugins: [String] = []) -> Module {
  Module(
    name: "\(name)Tests", path: "Tests/\(name)Tests", kind: .test, dependencies: [name] + dependencies,
    plugins: plugins)
}

/// Where `make setup` puts Wasmtime's library, and where programs that are not installed look for it: in this folder when
/// built here, and for debug builds, tests and other build folders at its full path.
let wasmtimeLibrary = "\(Context.packageDirectory)/.build/wasmtime/lib"
let wasmtimeLinker: [LinkerSetting] = [
  .unsafeFlags([
    "-L\(wasmtimeLibrary)", "-Xlinker", "-rpath=$ORIGIN/../../wasmtime/lib",
  ]),
  .unsafeFlags(["-Xlinker", "-rpath=\(wasmtimeLibrary)"], .when(configuration: .debug)),
]

/// RocksDB is linked statically where the system has its archive, since each release of a distribution has another version.
let rocksDBLinker: [LinkerSetting] = {
  func hasArchive(_ name: String) -> Bool {
    ["x86_64", "aarch64"].contains { FileManager.default.fileExists(atPath: "/usr/lib/\($0)-linux-gnu/lib\(name).a") }
  }
  guard hasArchive("rocksdb") else { return [.linkedLibrary("rocksdb")] }
  let archives = ["rocksdb", "gflags", "snappy", "lz4", "bz2", "uring", "numa"].filter(hasArchive)
  // Hidden, so that libarchive and others keep their own versions of the compressors.
  let hidden = ["-Xlinker", "--exclude-libs=" + archives.map { "lib\($0).a" }.joined(separator: ":")]
  return (archives.map { ":lib\($0).a" } + ["z", "zstd", "stdc++", "m"]).map { .linkedLibrary($0) }
    + [.unsafeFlags(hidden)]
}()

// MARK: Core: the same source on Linux, Cortex-M and wasm32

let core: [Module] = [
  library("Bytes", in: "Sources/Core"), tests("Bytes"),
  library("Calendar", in: "Sources/Core"), tests("Calendar", ["PythonPeer", "TimeZones"]),
  library("Script", in: "Sources/Core", ["Bytes"]), tests("Script", ["PythonPeer"]),
  library("Automata", in: "Sources/Core", ["Bytes", "Calendar", "Script"]),
  tests("Automata", ["Bytes", "PythonPeer", "Script"]),
  library("Runner", in: "Sources/Core", ["Automata", "Bytes", "Script"]),
  library("DataItems", in: "Sources/Core", ["Bytes", "Script"]),
  library("DeviceProtocol", in: "Sources/Core", ["Automata", "Bytes", "DataItems"]),
  tests("DeviceProtocol", ["Automata", "Bytes", "DataItems", "DeviceCrypto", "PythonPeer"]),
  library("Flash", in: "Sources/Core", ["Bytes"]),
  library("Update", in: "Sources/Core", ["Bytes", "Flash"]),
  tests(
    "Update",
    [
      "Bytes", "Crypto", "DataItems", "DeviceCrypto", "DeviceProtocol", "DeviceRuntime", "DeviceUpdates",
      "FirmwareFiles", "Flash", "PythonPeer",
    ]),
  library("MicroWasm", in: "Sources/Core"), tests("MicroWasm", ["PythonPeer"]),
  library("Mesh", in: "Sources/Core", ["Bytes"]), tests("Mesh", ["Bytes", "Crypto", "DeviceCrypto", "PythonPeer"]),
  library(
    "DeviceRuntime", in: "Sources/Core", ["Automata", "Bytes", "DataItems", "DeviceProtocol", "Flash", "Script"]),
  tests(
    "DeviceRuntime", ["Automata", "AutomatonFiles", "Bytes", "DataItems", "DeviceCrypto", "DeviceProtocol", "Flash"]),
  library(
    "DeviceApps", in: "Sources/Core", ["Bytes", "DataItems", "DeviceProtocol", "DeviceRuntime", "Flash", "MicroWasm"]),
  tests(
    "DeviceApps",
    [
      "AppABI", "AppDevices", "AppFormat", "Bytes", "DataItems", "DeviceCrypto", "DeviceProtocol", "DeviceRuntime",
      "Flash", "MicroWasm", "PythonPeer",
    ]),
  library(
    "DeviceUpdates", in: "Sources/Core", ["Bytes", "DataItems", "DeviceProtocol", "DeviceRuntime", "Flash", "Update"]),
  library(
    "DeviceRadios", in: "Sources/Core",
    ["Bytes", "DataItems", "DeviceProtocol", "DeviceRuntime", "Flash", "Mesh", "Update"]),
  library("Consensus", in: "Sources/Core", ["Bytes"]),
  tests("Consensus", ["Bytes", "Crypto", "PythonPeer", "Simulator", "aether-simulate"]),
  library("Simulator", in: "Tests", ["Consensus"]),
  executable("aether-simulate", in: "Tests/Programs", ["Simulator"]),
  Module(
    name: "TargetsTests", path: "Tests/TargetsTests", kind: .test,
    dependencies: ["Automata", "AutomatonFiles", "AutomatonRuns", "PythonPeer", "Runner"]),
]

// MARK: Base: small things that everybody needs

let base: [Module] = [
  library("Version", in: "Sources/Base"),
  library("System", in: "Sources/Base"),
  library("TimeZones", in: "Sources/Base", ["Calendar", "System"]),
  library("JSON", in: "Sources/Base"), tests("JSON"),
  library("JSONRPC", in: "Sources/Base", ["JSON", "System"]), tests("JSONRPC", ["JSON"]),
  library("Spelling", in: "Sources/Base"), tests("Spelling"),
  library("Arguments", in: "Sources/Base", ["Spelling"]), tests("Arguments"),
  library("Logging", in: "Sources/Base", ["JSON", "System"]), tests("Logging", ["JSON"]),
]

// MARK: Platform: C libraries and kernel interfaces

let platform: [Module] = [
  c("CLinux"),
  library("Linux", in: "Sources/Platform", ["CLinux", "System"]), tests("Linux", ["CLinux", "System"]),
  system("COpenSSL", pkgConfig: "openssl", apt: "libssl-dev"),
  c("COpenSSLShim", ["COpenSSL"]),
  library("Crypto", in: "Sources/Platform", ["Bytes", "COpenSSL", "System"]),
  tests("Crypto", ["Bytes", "COpenSSL", "JSON", "PythonPeer"]),
  library("Checksums", in: "Sources/Platform", ["COpenSSL"]),
  c("CNet", ["COpenSSL", "COpenSSLShim"]),
  library("Net", in: "Sources/Platform", ["CNet", "COpenSSL", "System"]), tests("Net", ["CNet", "TestAuthority"]),
  system("CNghttp2", pkgConfig: "libnghttp2", apt: "libnghttp2-dev"),
  c("CLLHTTP"),
  library("HTTP", in: "Sources/Platform", ["CLLHTTP", "CNghttp2"]), tests("HTTP", ["PythonPeer"]),
  library("HTTPServer", in: "Sources/Platform", ["HTTP", "Net"]), tests("HTTPServer", ["HTTP", "Net", "PythonPeer"]),
  system("CCurl", apt: "libcurl4-openssl-dev"),
  c("CCurlShim", ["CCurl", "COpenSSLShim"]),
  library("HTTPClient", in: "Sources/Platform", ["CCurl", "CCurlShim", "System"]), tests("HTTPClient", ["PythonPeer"]),
  library("Dialer", in: "Sources/Platform", ["Bytes", "HTTPClient", "Net", "System"]), tests("Dialer", ["Net"]),
  c("CConfinement", ["CLinux"]),
  library(
    "Confinement", in: "Sources/Platform", ["Bytes", "CConfinement", "CLinux", "JSON", "Linux", "Logging", "System"]),
  tests("Confinement", ["System"]),
  system("CWslay", apt: "libwslay-dev"),
  library("WebSocket", in: "Sources/Platform", ["COpenSSL", "COpenSSLShim", "CWslay", "HTTP", "HTTPServer", "Net"]),
  tests("WebSocket", ["HTTP", "HTTPServer", "Net", "PythonPeer"]),
  // Protobuf: runtime, and the plugin that generates what a target's protobuf.conf names
  library("Protobuf", in: "Sources/Platform", ["Bytes", "Calendar", "JSON"]),
  tests("Protobuf", ["Bytes", "JSON", "PythonPeer"], plugins: ["ProtobufGenerator"]),
  executable("protoc-gen-aether", in: "Plugins", ["Bytes", "Protobuf"]),
  Module(
    name: "ProtobufGenerator", path: "Plugins/ProtobufGenerator", kind: .plugin, dependencies: ["protoc-gen-aether"]),
  library(
    "GRPC", in: "Sources/Platform", ["Bytes", "HTTP", "HTTPServer", "Net", "Protobuf"],
    plugins: ["ProtobufGenerator"]),
  tests(
    "GRPC", ["Bytes", "HTTP", "HTTPServer", "Net", "Protobuf", "PythonPeer", "TestAuthority"],
    plugins: ["ProtobufGenerator"]),
  library("Etcd", in: "Sources/Platform", ["GRPC", "Net", "Protobuf"], plugins: ["ProtobufGenerator"]),
  system("CRocksDB", apt: "librocksdb-dev"),
  library("RocksDB", in: "Sources/Platform", ["Bytes", "CRocksDB"], linker: rocksDBLinker), tests("RocksDB"),
  system("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"), system("CZstd", pkgConfig: "libzstd", apt: "libzstd-dev"),
  library("Compression", in: "Sources/Platform", ["CZlib", "CZstd"]),
  system("CArchive", apt: "libarchive-dev"), c("CArchiveShim"),
  library("Archive", in: "Sources/Platform", ["CArchive", "CArchiveShim", "CLinux", "System"]),
  library("KernelEvents", in: "Sources/Platform", ["CLinux", "Linux", "Net", "System"]),
  tests("KernelEvents", ["Linux", "Net", "System"]),
  system("CYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),
  library("YAML", in: "Sources/Platform", ["CYAML", "JSON"]), tests("YAML", ["JSON", "PythonPeer"]),
  system("CWasmtime", apt: nil),
  library(
    "Wasmtime", in: "Sources/Platform", ["Bytes", "CLinux", "CWasmtime", "Crypto", "System"], linker: wasmtimeLinker),
  tests("Wasmtime", ["PythonPeer"]),
  system("CMosquitto", apt: "libmosquitto-dev"),
  library("Mosquitto", in: "Sources/Platform", ["CMosquitto", "Linux", "System"]),
]

// MARK: Resources: what several systems use

let resources: [Module] = [
  library(
    "Images", in: "Sources/Resources",
    [
      "Archive", "Bytes", "Compression", "Confinement", "Crypto", "Dialer", "HTTPClient", "JSON", "Linux", "Logging",
      "Model", "Records", "System",
    ]),
  tests("Images", ["Archive", "Bytes", "Compression", "Crypto", "JSON", "Model", "PythonPeer", "System"]),
  library("Wiring", in: "Sources/Resources", ["Automata", "Control", "JSON", "Model"]),
  library("Artifacts", in: "Sources/Resources", ["Bytes", "Crypto", "JSON", "Model", "System"]),
  tests("Artifacts", ["Bytes", "Crypto"]),
  library("Secrets", in: "Sources/Resources", ["Bytes", "Crypto", "JSON", "Model"]),
  tests(
    "Secrets",
    [
      "Bytes", "Crypto", "Gateway", "JSON", "Model", "PythonPeer", "SecretCommands", "SecretService", "Store",
      "Telemetry",
    ]),
  library(
    "Node", in: "Sources/Resources", ["CLinux", "Calendar", "Dialer", "JSON", "KernelEvents", "Linux", "Net", "System"]),
  tests("Node", ["CLinux", "Dialer", "JSON", "Linux", "Net", "System"]),
  library(
    "NodeAPI", in: "Sources/Resources",
    [
      "Control", "GRPC", "Gateway", "HTTP", "HTTPServer", "Images", "JSON", "Linux", "Model", "Net", "Node", "System",
      "WebSocket",
    ]),
  library(
    "NodeClient", in: "Sources/Resources",
    ["Arguments", "Bytes", "Client", "Containerfile", "HTTPClient", "JSON", "Model", "System", "WebSocket"]),
  library(
    "ClusterAPI", in: "Sources/Resources",
    [
      "Archive", "Control", "Gateway", "HTTP", "HTTPServer", "JSON", "Model", "Net", "Node", "NodeAPI", "Store",
      "System", "Tunnels",
    ]),
  library("Containerfile", in: "Sources/Resources", ["JSON"]), tests("Containerfile", ["JSON", "PythonPeer"]),
  library("Tunnels", in: "Sources/Resources", ["Net", "WebSocket"]),
  library("Schedules", in: "Sources/Resources", ["Calendar", "Model"]),
  library("Packages", in: "Sources/Resources"),
  library("TarStreams", in: "Sources/Resources", ["Archive", "System"]),
  library("Records", in: "Sources/Resources", ["Bytes", "Crypto", "JSON", "System"]),
  library("Signing", in: "Sources/Resources", ["Crypto", "Packages", "System"]),
]

// MARK: Fleet: the resource model, the desired-state loop, who is who

let fleet: [Module] = [
  library("Model", in: "Sources/Fleet", ["Calendar", "JSON", "System"]), tests("Model", ["JSON", "PythonPeer"]),
  library("Store", in: "Sources/Fleet", ["Bytes", "JSON", "Model", "RocksDB", "System"]),
  tests("Store", ["Etcd", "EtcdStore", "JSON", "Model", "PythonPeer", "RocksDB", "aether-store-torture"]),
  executable("aether-store-torture", in: "Tests/Programs", ["JSON", "Model", "Store"]),
  library("EtcdStore", in: "Sources/Fleet", ["Bytes", "Etcd", "JSON", "Logging", "Model", "Net", "Store", "System"]),
  library("DataRecords", in: "Sources/Fleet", ["Control", "JSON", "Logging", "Model", "Store", "System"]),
  library("Control", in: "Sources/Fleet", ["JSON", "Logging", "Model", "Net", "Store"]),
  tests(
    "Control",
    [
      "AppFormat", "AppService", "Automata", "AutomataHost", "AutomatonFiles", "AutomatonService", "Bytes",
      "CellService", "JSON", "Model", "Node", "PythonPeer", "Store", "System",
    ]),
  library("Identity", in: "Sources/Fleet", ["Bytes", "Crypto", "JSON"]),
  tests("Identity", ["Bytes", "Crypto", "JSON", "PythonPeer"]),
  library("Telemetry", in: "Sources/Fleet", ["System"]), tests("Telemetry", ["JSON", "PythonPeer"]),
]

// MARK: Gateway: the way in

let gateway: [Module] = [
  library(
    "Gateway", in: "Sources/Gateway",
    [
      "Arguments", "Bytes", "Control", "Crypto", "Dialer", "HTTP", "HTTPClient", "HTTPServer", "Identity", "JSON",
      "Logging", "Model", "Net", "Store", "System", "Telemetry", "WebSocket", "YAML",
    ],
    resources: [.embedInCode("Contract")]),
  tests(
    "Gateway",
    [
      "Client", "Control", "Crypto", "HTTP", "HTTPServer", "Identity", "JSON", "Model", "Net", "PythonPeer", "Store",
      "Substitution", "Telemetry", "YAML",
    ]),
  // Variables in texts, and the files that they come from.
  library("Substitution", in: "Sources/Gateway", ["Model"]),
  // What the command line does for every kind.
  library(
    "Client", in: "Sources/Gateway",
    [
      "Arguments", "Bytes", "Crypto", "HTTP", "HTTPClient", "Identity", "JSON", "Model", "Net", "Substitution",
      "System",
      "Version", "WebSocket", "YAML",
    ]),
]

// MARK: Cells: processes in namespaces

let cells: [Module] = [
  library(
    "CellService", in: "Sources/Cells",
    [
      "Archive", "Bytes", "ClusterAPI", "Control", "Crypto", "Dialer", "GRPC", "Gateway", "HTTP", "HTTPServer",
      "Identity", "Images", "JSON", "KernelEvents", "Linux", "Logging", "Model", "Net", "Node", "NodeAPI", "Secrets",
      "Store", "System", "Telemetry", "Tunnels", "WebSocket",
    ], resources: [.embedInCode("Contract")]),
  library(
    "Discovery", in: "Sources/Cells",
    ["CellService", "Control", "Gateway", "HTTP", "HTTPServer", "JSON", "Logging", "Model", "Net", "Node", "Store"],
    resources: [.embedInCode("Contract")]),
  library(
    "AuraeAPI", in: "Sources/Cells",
    [
      "Arguments", "CellService", "ClusterAPI", "Control", "GRPC", "Gateway", "HTTPServer", "Identity", "JSON",
      "KernelEvents",
      "Linux", "Logging", "Model", "Net", "Node", "NodeAPI", "Protobuf", "Store", "System",
    ], plugins: ["ProtobufGenerator"]),
  library(
    "CellCommands", in: "Sources/Cells",
    ["Arguments", "Client", "HTTPClient", "JSON", "Model", "Net", "NodeClient", "System", "Tunnels", "WebSocket"]),
]

// MARK: Machines: microVMs

let machines: [Module] = [
  library("Hypervisors", in: "Sources/Machines", ["CLinux", "HTTP", "JSON", "Linux", "System"]),
  tests("Hypervisors", ["CLinux", "JSON", "System"]),
  c("CMachines", in: "Sources/Machines"),
  library(
    "GuestProtocol", in: "Sources/Machines", ["GRPC", "JSON", "Node", "Protobuf"], plugins: ["ProtobufGenerator"]),
  library(
    "Guest", in: "Sources/Machines",
    [
      "Arguments", "Bytes", "CLinux", "CMachines", "Crypto", "GRPC", "Gateway", "GuestProtocol", "HTTP", "HTTPServer",
      "Hypervisors", "JSON", "Linux", "Model", "Net", "Node", "NodeAPI", "System",
    ]),
  library(
    "MachineRuntime", in: "Sources/Machines",
    [
      "Bytes", "CLinux", "CMachines", "Crypto", "Dialer", "GRPC", "GuestProtocol", "Hypervisors", "Identity", "Images",
      "JSON", "Linux", "Logging", "Net", "Node", "NodeAPI", "Protobuf", "System",
    ]),
  library(
    "MachineService", in: "Sources/Machines",
    [
      "ClusterAPI", "Control", "GRPC", "Gateway", "GuestProtocol", "HTTP", "HTTPServer", "Hypervisors", "Images",
      "JSON", "Linux", "MachineRuntime", "Model", "Node", "NodeAPI", "Store", "System", "WebSocket",
    ], resources: [.embedInCode("Contract")]),
  tests("MachineService", ["GuestProtocol", "Hypervisors", "JSON", "MachineRuntime", "Model", "Node", "System"]),
  library(
    "MachineCommands", in: "Sources/Machines",
    ["Arguments", "CLinux", "Client", "JSON", "Model", "NodeClient", "System"]),
]

// MARK: Agents: long-lived, isolated, conversational

let agents: [Module] = [
  c("CAgent", in: "Sources/Agents"),
  library(
    "AgentRuntime", in: "Sources/Agents",
    ["Bridge", "Bytes", "CAgent", "CZlib", "HTTP", "JSON", "JSONRPC", "System", "Version"],
    linker: [.linkedLibrary("crypto")]),
  library("Bridge", in: "Sources/Agents", ["System"]), tests("Bridge", ["System"]),
  library(
    "Egress", in: "Sources/Agents",
    ["CLinux", "Confinement", "Crypto", "Dialer", "HTTP", "JSON", "Model", "Net", "Node", "System"]),
  library(
    "AgentService", in: "Sources/Agents",
    [
      "Bridge", "Bytes", "CLinux", "ClusterAPI", "Control", "Crypto", "Dialer", "Egress", "Gateway", "HTTP",
      "HTTPServer", "Identity", "Images", "JSON", "JSONRPC", "Linux", "Logging", "Model", "Net", "Node", "NodeAPI",
      "Protobuf", "Secrets", "Store", "System", "Version", "WebSocket",
    ], resources: [.embedInCode("Contract")], plugins: ["ProtobufGenerator"]),
  library(
    "AgentCommands", in: "Sources/Agents",
    [
      "Arguments", "Bytes", "Client", "HTTPClient", "JSON", "JSONRPC", "Model", "NodeClient", "System", "Version",
      "WebSocket",
    ]),
  tests("AgentRuntime", ["JSON", "PythonPeer", "System"]), tests("Egress", ["PythonPeer"]),
  tests("AgentService", ["JSON", "Model", "PythonPeer"]),
  // Static, since it runs in any image.
  Module(
    name: "aether-agent", path: "Sources/Agents/aether-agent", kind: .executable,
    dependencies: ["AgentRuntime", "JSON", "System"],
    linker: isSanitized ? [] : [.unsafeFlags(["-static-executable"])]),
]

// MARK: Swarm: members that agree though some of them lie

let swarm: [Module] = [
  library(
    "Governance", in: "Sources/Swarm", ["Bytes", "Consensus", "Crypto", "JSON", "Model"],
    resources: [.embedInCode("Contract")]),
  tests("Governance", ["Consensus", "Crypto", "JSON", "Model", "Replication"]),
  library(
    "SwarmService", in: "Sources/Swarm",
    [
      "Bytes", "ClusterAPI", "Consensus", "Control", "Crypto", "Dialer", "Gateway", "Governance", "HTTP", "HTTPClient",
      "HTTPServer", "JSON", "Logging", "Model", "Net", "Replication", "Store", "SwarmFormats", "System", "Telemetry",
      "WebSocket",
    ], resources: [.embedInCode("Contract")]),
  library("SwarmFormats", in: "Sources/Swarm", ["JSON", "Model"]),
  tests("SwarmFormats", ["JSON", "Model", "PythonPeer"]),
  library(
    "SwarmCommands", in: "Sources/Swarm",
    [
      "Arguments", "Bytes", "Client", "Consensus", "Crypto", "Governance", "JSON", "Model", "Replication", "System",
      "SwarmFormats", "YAML",
    ]),
  library("Replication", in: "Sources/Swarm", ["Consensus", "Crypto", "Dialer", "Logging", "Net", "System"]),
  executable("aether-replica", in: "Tests/Programs", ["Consensus", "Crypto", "JSON", "Net", "Replication", "System"]),
  Module(
    name: "ReplicationTests", path: "Tests/ReplicationTests", kind: .test, dependencies: ["PythonPeer"],
    runs: ["aether-replica"]),
]

// MARK: Automata: state machines

let automata: [Module] = [
  library(
    "AutomatonFiles", in: "Sources/Automata",
    ["Automata", "Bytes", "Calendar", "JSON", "Script", "Spelling", "TimeZones", "YAML"]),
  tests("AutomatonFiles", ["Automata", "Calendar", "JSON", "PythonPeer", "YAML"]),
  library("AutomatonAnalysis", in: "Sources/Automata", ["Automata", "JSON", "Script", "Spelling"]),
  tests("AutomatonAnalysis", ["Automata", "JSON", "PythonPeer"]),
  library("AutomatonRuns", in: "Sources/Automata", ["Automata", "Bytes", "Calendar", "JSON", "Script", "YAML"]),
  tests("AutomatonRuns", ["Automata", "AutomatonFiles"]),
  library(
    "AutomatonTools", in: "Sources/Automata",
    ["Automata", "AutomatonAnalysis", "AutomatonFiles", "AutomatonRuns", "Calendar", "JSON", "YAML"]),
  library("AutomataHost", in: "Sources/Automata", ["Automata", "Bytes", "JSON", "Logging", "Net", "System"]),
  tests("AutomataHost", ["Automata", "AutomatonFiles", "AutomatonRuns", "PythonPeer", "System"]),
  library(
    "AutomatonService", in: "Sources/Automata",
    [
      "Automata", "AutomataHost", "AutomatonFiles", "AutomatonRuns", "Bytes", "ClusterAPI", "Control", "Gateway",
      "HTTP", "HTTPServer", "JSON", "Model", "Net", "Store", "System", "Telemetry", "WebSocket", "Wiring", "YAML",
    ], resources: [.embedInCode("Contract")]),
  library(
    "AutomatonCommands", in: "Sources/Automata",
    [
      "Arguments", "Automata", "AutomatonAnalysis", "AutomatonFiles", "AutomatonRuns", "AutomatonTools", "Bytes",
      "Client", "JSON", "Model", "WebSocket", "YAML",
    ]),
]

// MARK: Apps: WebAssembly with capabilities

let apps: [Module] = [
  library("AppFormat", in: "Sources/Apps", ["Bytes", "Compression", "JSON", "Packages"]),
  tests("AppFormat", ["Bytes", "Compression", "JSON", "Packages", "PythonPeer"]),
  library("AppABI", in: "Sources/Apps", ["AppFormat"]), tests("AppABI", ["AppFormat"]),
  library("AppBindings", in: "Sources/Apps", ["AppABI", "AppFormat"]), tests("AppBindings", ["AppABI"]),
  library("AppSigning", in: "Sources/Apps", ["AppFormat", "Crypto", "Packages", "Signing"]),
  tests("AppSigning", ["AppFormat", "Bytes", "Crypto", "Packages", "PythonPeer", "Signing"]),
  Module(
    name: "AppSDK", path: "SDK/apps", kind: .library, dependencies: ["AppBindings"],
    resources: [
      "c/aether_guest.c", "c/aether_guest.h", "c/aether_heap.c", "rust/src/lib.rs", "swift/Guest.swift",
    ].map { .embedInCode($0) }, sources: ["AppSDK.swift"],
    exclude: ["c/aether_app.h", "rust/Cargo.toml", "rust/src/functions.rs", "swift/AetherApp.swift"]),
  library(
    "AppProjects", in: "Sources/Apps",
    ["AppABI", "AppFormat", "AppSDK", "AppSigning", "Crypto", "JSON", "Packages", "Signing"]),
  executable("aether-build-apps", in: "Sources/Apps", ["AppProjects"]),
  tests("AppProjects", ["AppABI", "AppBindings", "AppFormat", "AppSigning", "AppSDK", "Crypto", "JSON", "PythonPeer"]),
  library(
    "AppManager", in: "Sources/Apps",
    [
      "AppFormat", "AppSigning", "Bytes", "Compression", "Crypto", "JSON", "Linux", "Logging", "Packages", "Records",
      "Signing", "System",
    ]),
  tests(
    "AppManager",
    [
      "AppFormat", "AppSigning", "Bytes", "Compression", "Crypto", "JSON", "Linux", "Packages", "PythonPeer", "Records",
      "Signing", "System", "aether-app-torture",
    ]),
  executable(
    "aether-app-torture", in: "Tests/Programs",
    ["AppFormat", "AppManager", "AppSigning", "HTTPClient", "HostUpdate", "Packages", "Signing", "System"]),
  c("CDevices", in: "Sources/Apps"),
  library("AppDevices", in: "Sources/Apps", ["CDevices", "Compression", "System"]),
  tests("AppDevices", ["CDevices", "PythonPeer", "System", "aether-device-check"]),
  executable(
    "aether-device-check", in: "Tests/Programs",
    ["AppDevices", "AppFormat", "AppManager", "Apps", "Crypto", "System", "Wasmtime"]),
  library(
    "Apps", in: "Sources/Apps",
    [
      "AppABI", "AppDevices", "AppFormat", "AppManager", "Bytes", "Compression", "Confinement", "Crypto", "Dialer",
      "JSON", "Linux", "Model", "Mosquitto", "Net", "System", "Wasmtime",
    ]),
  tests(
    "Apps",
    [
      "AppABI", "AppDevices", "AppFormat", "AppManager", "AppSigning", "Bytes", "Crypto", "JSON", "Linux", "Model",
      "Mosquitto", "Net", "Packages", "PythonPeer", "Signing", "System", "TestAuthority", "Wasmtime",
      "aether-settings-torture",
    ]),
  executable(
    "aether-settings-torture", in: "Tests/Programs", ["AppFormat", "AppManager", "Apps", "Crypto", "System"]),
  library(
    "AppService", in: "Sources/Apps",
    [
      "AppDevices", "AppFormat", "AppManager", "AppSigning", "Apps", "Arguments", "Artifacts", "Bytes", "ClusterAPI",
      "Compression", "Confinement", "Control", "Crypto", "Dialer", "Gateway", "HTTP", "HTTPServer", "JSON", "Logging",
      "Model", "Mosquitto", "Packages", "Records", "Signing", "Store", "System", "Telemetry", "WebSocket",
      "Wiring",
    ], resources: [.embedInCode("Contract")]),
  library(
    "AppCommands", in: "Sources/Apps",
    [
      "AppFormat", "AppProjects", "AppSDK", "Arguments", "Client", "Crypto", "HTTPClient", "JSON", "Model", "WebSocket",
    ]),
  tests(
    "AppService",
    [
      "AppFormat", "AppManager", "AppSigning", "Artifacts", "Bytes", "Control", "Crypto", "JSON", "Model", "Signing",
      "System",
    ]),
]

// MARK: Host: updates of the machine's daemon

let host: [Module] = [
  library("HostPackages", in: "Sources/Host", ["Bytes", "Crypto", "JSON", "Packages", "Signing", "System"]),
  tests("HostPackages", ["Crypto", "Packages", "PythonPeer", "Signing"]),
  library(
    "HostUpdate", in: "Sources/Host",
    [
      "Bytes", "Crypto", "Dialer", "HTTPClient", "HostPackages", "JSON", "Linux", "Logging", "Packages", "Records",
      "Signing", "System", "Update",
    ]),
  tests(
    "HostUpdate",
    ["Crypto", "HTTPClient", "HostPackages", "Packages", "PythonPeer", "TestAuthority", "aether-app-torture"]),
  library(
    "HostService", in: "Sources/Host",
    ["Control", "Gateway", "HTTP", "HTTPClient", "HTTPServer", "HostUpdate", "JSON", "Model", "Packages", "Version"],
    resources: [.embedInCode("Contract")]),
  library(
    "HostCommands", in: "Sources/Host",
    ["Arguments", "Client", "Crypto", "HostPackages", "JSON", "Linux", "Model", "Packages", "System", "Version"]),
]

// MARK: Images: root file systems and how to start them

let images: [Module] = [
  library(
    "ImageService", in: "Sources/Images",
    [
      "Control", "Gateway", "HTTP", "HTTPClient", "HTTPServer", "Images", "JSON", "Logging", "Model", "Secrets",
      "Store",
    ],
    resources: [.embedInCode("Contract")]),
  library(
    "BuildService", in: "Sources/Images",
    [
      "Archive", "Bytes", "Containerfile", "Crypto", "Gateway", "HTTP", "HTTPServer", "ImageService", "Images", "JSON",
      "Linux", "Model", "Node", "NodeAPI", "Store", "System",
    ], resources: [.embedInCode("Contract")]),
  library("ImageCommands", in: "Sources/Images", ["Arguments", "Client", "JSON", "Model", "NodeClient", "System"]),
]

// MARK: Volumes: data that outlives what uses it

let volumes: [Module] = [
  library(
    "VolumeService", in: "Sources/Volumes",
    [
      "Archive", "ClusterAPI", "Control", "Gateway", "HTTP", "HTTPServer", "JSON", "Linux", "Logging", "Model",
      "Node", "NodeAPI", "Store", "System", "TarStreams",
    ], resources: [.embedInCode("Contract")]),
  library(
    "VolumeCommands", in: "Sources/Volumes",
    [
      "Archive", "Arguments", "Client", "Compression", "HTTPClient", "JSON", "Model", "NodeClient", "System",
      "TarStreams",
    ]),
]

// MARK: Routes: host names and paths to ports

let routes: [Module] = [
  library(
    "RouteService", in: "Sources/Routes",
    [
      "Bytes", "CLinux", "ClusterAPI", "Confinement", "Control", "Crypto", "Dialer", "Gateway", "HTTP", "HTTPClient",
      "HTTPServer", "Identity", "JSON", "Linux", "Logging", "Model", "Net", "Node", "Secrets", "Store", "System",
      "Telemetry",
    ], resources: [.embedInCode("Contract")]),
  tests("RouteService", ["HTTP", "JSON", "Model"]),
]

// MARK: Cluster: several daemons as one

let cluster: [Module] = [
  library(
    "Scheduler", in: "Sources/Cluster", ["ClusterAPI", "Control", "Gateway", "JSON", "Logging", "Model", "Store"]),
  tests("Scheduler", ["ClusterAPI", "JSON", "Model", "PythonPeer", "Store"]),
  library("NodeProtocol", in: "Sources/Cluster", ["GRPC", "Protobuf"], plugins: ["ProtobufGenerator"]),
  library(
    "ClusterService", in: "Sources/Cluster",
    [
      "Archive", "Arguments", "Artifacts", "Bytes", "ClusterAPI", "Confinement", "Control", "Crypto", "Etcd",
      "EtcdStore", "GRPC", "Gateway", "HTTP", "HTTPServer", "Identity", "Images", "JSON", "Linux", "Logging", "Model",
      "Net", "Node", "NodeProtocol", "Scheduler", "Secrets", "Store", "System", "TarStreams", "Telemetry", "Tunnels",
      "Version", "WebSocket",
    ], resources: [.embedInCode("Contract")]),
  tests("ClusterService", ["HTTP", "HTTPServer", "JSON", "Model", "NodeProtocol", "PythonPeer", "Store", "System"]),
  library("ClusterCommands", in: "Sources/Cluster", ["Arguments", "Client", "JSON", "Model"]),
]

// MARK: Kubernetes: a cluster of theirs as a node

let kubernetes: [Module] = [
  library(
    "KubernetesClient", in: "Sources/Kubernetes",
    [
      "Bytes", "HTTP", "HTTPClient", "JSON", "JSONRPC", "Linux", "Model", "Net", "System", "Tunnels", "WebSocket",
      "YAML",
    ]),
  tests("KubernetesClient", ["Bytes", "JSON", "Model", "Net", "PythonPeer", "System", "TestAuthority"]),
  library(
    "KubernetesService", in: "Sources/Kubernetes",
    [
      "Bytes", "ClusterAPI", "Control", "Crypto", "Dialer", "Gateway", "HTTP", "HTTPClient", "HTTPServer", "Images",
      "JSON", "JSONRPC", "KubernetesClient", "Linux", "Logging", "Model", "Net", "Node", "NodeAPI", "Secrets", "Store",
      "System", "Tunnels", "WebSocket",
    ]),
  tests("KubernetesService", ["Crypto", "JSON", "KubernetesClient", "Model", "PythonPeer", "Store"]),
]

// MARK: Compose: applications in the files of Docker Compose

let compose: [Module] = [
  library("ComposeFormat", in: "Sources/Compose", ["JSON", "Model", "Spelling", "Substitution", "YAML"]),
  library("ComposeTranslation", in: "Sources/Compose", ["Bytes", "ComposeFormat", "JSON", "Model"]),
  tests("ComposeTranslation", ["ComposeFormat", "JSON"]),
  library(
    "ComposeCommands", in: "Sources/Compose",
    [
      "Arguments", "Client", "ComposeFormat", "ComposeTranslation", "HTTPClient", "JSON", "Model", "NodeClient",
      "System", "WebSocket", "YAML",
    ]),
]

// MARK: CRI: the node as a container runtime of Kubernetes

let cri: [Module] = [
  library(
    "CRIService", in: "Sources/CRI",
    [
      "Bytes", "CRIStreams", "Crypto", "Dialer", "GRPC", "Gateway", "HTTPServer", "Images", "JSON", "Linux", "Logging",
      "Model", "Net", "Node", "NodeAPI", "Protobuf", "System", "Version",
    ], plugins: ["ProtobufGenerator"]),
  tests("CRIService", ["GRPC", "Images", "JSON", "Linux", "Node", "Protobuf", "PythonPeer"]),
  library(
    "CRIStreams", in: "Sources/CRI",
    ["Bytes", "CZlib", "Crypto", "HTTP", "HTTPServer", "JSON", "Net", "Node", "NodeAPI", "Tunnels", "WebSocket"]),
  tests("CRIStreams", ["Bytes", "PythonPeer"]),
]

// MARK: Secrets: passwords and keys

let secrets: [Module] = [
  library(
    "SecretService", in: "Sources/Secrets",
    ["Control", "Crypto", "Gateway", "HTTP", "HTTPServer", "JSON", "Logging", "Model", "Secrets", "Store"],
    resources: [.embedInCode("Contract")]),
  library("SecretCommands", in: "Sources/Secrets", ["Arguments", "Client", "JSON", "Secrets"]),
]

// MARK: Recovery: the trash and backups

let recovery: [Module] = [
  library(
    "DiskService", in: "Sources/Recovery",
    [
      "Archive", "CLinux", "ClusterAPI", "Control", "Gateway", "HTTPServer", "Images", "JSON", "Logging", "Model",
      "Net", "Node", "Store", "System", "TrashService",
    ]),
  library(
    "TrashService", in: "Sources/Recovery",
    [
      "Archive", "ClusterAPI", "Control", "Gateway", "HTTP", "HTTPServer", "Images", "JSON", "Logging", "Model", "Net",
      "Store", "System",
    ], resources: [.embedInCode("Contract")]),
  library(
    "BackupFormat", in: "Sources/Recovery",
    ["Archive", "Bytes", "Crypto", "JSON", "Linux", "Model", "Node", "Store", "System"]),
  library(
    "BackupService", in: "Sources/Recovery",
    [
      "Archive", "BackupFormat", "Bytes", "Calendar", "ClusterAPI", "Control", "Crypto", "Gateway", "HTTP",
      "HTTPServer", "JSON", "Logging", "Model", "Net", "Node", "Schedules", "Secrets", "Store", "System", "TimeZones",
      "TrashService",
    ], resources: [.embedInCode("Contract")]),
  tests("TrashService", ["JSON", "Model"]),
  library("RecoveryCommands", in: "Sources/Recovery", ["Arguments", "Client", "JSON", "Model"]),
]

// MARK: Jobs: programs that run to their end, once or on a schedule

let jobs: [Module] = [
  library(
    "JobService", in: "Sources/Jobs",
    [
      "Calendar", "Control", "Gateway", "HTTP", "HTTPServer", "JSON", "Logging", "Model", "Net", "Store", "Telemetry",
      "Schedules", "TimeZones",
    ], resources: [.embedInCode("Contract")]),
  tests("JobService", ["JSON", "Model", "PythonPeer", "Schedules", "TimeZones"]),
  library("JobCommands", in: "Sources/Jobs", ["Arguments", "Client", "HTTPClient", "JSON", "Model", "NodeClient"]),
]

// MARK: Alerts: notices by webhook or mail

let alerts: [Module] = [
  library(
    "AlertService", in: "Sources/Alerts",
    [
      "Bytes", "ClusterAPI", "Control", "Crypto", "Dialer", "Gateway", "HTTP", "HTTPServer", "JSON", "Logging", "Model",
      "Net", "Node", "Secrets", "Store", "System",
    ], resources: [.embedInCode("Contract")]),
  tests("AlertService", ["Dialer", "JSON", "Model", "Net", "PythonPeer"]),
  library("AlertCommands", in: "Sources/Alerts", ["Arguments", "Client", "JSON"]),
]

// MARK: Wires: between the ports of automata and everything else

let wires: [Module] = [
  library("WireFormats", in: "Sources/Wires", ["HTTP", "JSON", "Model", "Wiring"]),
  tests("WireFormats", ["JSON", "Model", "Wiring"]),
  library(
    "WireService", in: "Sources/Wires",
    [
      "Bytes", "Control", "Crypto", "Dialer", "Gateway", "HTTP", "HTTPClient", "HTTPServer", "JSON", "Logging", "Model",
      "Mosquitto", "Net", "Node", "NodeAPI", "Secrets", "Store", "System", "Telemetry", "WireFormats", "Wiring",
    ], resources: [.embedInCode("Contract")]),
]

// MARK: Devices: microcontrollers and small computers

/// What every service of the system needs.
let deviceServing = [
  "Automata", "Bytes", "Control", "Crypto", "DataItems", "DeviceModel", "DeviceProtocol", "Gateway", "HTTP",
  "HTTPServer", "JSON", "Logging", "Model", "Net", "Store", "System", "Telemetry",
]
/// What a device consists of.
let deviceParts = [
  "Automata", "Bytes", "DataItems", "DeviceApps", "DeviceCrypto", "DeviceProtocol", "DeviceRadios", "DeviceRuntime",
  "DeviceUpdates", "Flash", "Mesh", "Update",
]

let devices: [Module] = [
  library("DeviceCrypto", in: "Sources/Devices", ["Crypto", "DeviceProtocol", "Mesh"]),
  library(
    "DeviceModel", in: "Sources/Devices",
    ["Automata", "Bytes", "DataItems", "DeviceProtocol", "JSON", "Model", "Mosquitto", "System"]),
  library(
    "DeviceService", in: "Sources/Devices",
    deviceServing + [
      "Arguments", "Calendar", "CoAP", "Compression", "DeviceCrypto", "Dialer", "Mosquitto", "Node", "Secrets",
      "TimeZones",
      "WebSocket",
    ],
    resources: [.embedInCode("Contract")]),
  tests("DeviceService", ["CoAP", "DataItems", "JSON", "Model"]),
  library("CoAP", in: "Sources/Devices", ["Bytes"]),
  library(
    "DeviceTelemetry", in: "Sources/Devices", deviceServing + ["ClusterAPI", "HTTPClient", "Mosquitto", "RocksDB"],
    resources: [.embedInCode("Contract")]),
  library(
    "PlacementService", in: "Sources/Devices",
    [
      "Automata", "Bytes", "Control", "Crypto", "DataItems", "DeviceModel", "DeviceProtocol", "Gateway", "HTTP",
      "HTTPServer", "JSON", "Logging", "Model", "Net", "Store", "System", "Wiring",
    ], resources: [.embedInCode("Contract")]),
  tests("PlacementService", ["DeviceModel", "JSON", "Model", "PythonPeer"]),
  library("FirmwareFiles", in: "Sources/Devices", ["Bytes", "Crypto", "Flash", "JSON", "Update"]),
  library(
    "RolloutService", in: "Sources/Devices", deviceServing + ["Artifacts", "Checksums", "FirmwareFiles", "Update"],
    resources: [.embedInCode("Contract")]),
  tests("RolloutService", ["JSON", "Model", "PythonPeer"]),
  library(
    "AetheriumAPI", in: "Sources/Devices",
    [
      "Bytes", "Control", "Crypto", "DeviceModel", "Gateway", "HTTP", "HTTPServer", "JSON", "Logging", "Model", "Net",
      "PlacementService", "Store", "System", "WebSocket", "Wiring",
    ], resources: [.embedInCode("Contract")]),
  library(
    "DeviceAgent", in: "Sources/Devices",
    deviceParts + ["Crypto", "Linux", "Mosquitto", "Net", "System", "WebSocket"]),
  library(
    "DeviceCommands", in: "Sources/Devices",
    deviceParts + [
      "Arguments", "Client", "Crypto", "DeviceAgent", "DeviceModel", "FirmwareFiles", "HTTPClient", "JSON", "Linux",
      "Model", "Net", "System", "Version",
    ]),
]

// MARK: Console: the pages in the browser, and their sessions

let console: [Module] = [
  c("CConsoleSite", in: "Sources/Console"),
  library(
    "ConsoleService", in: "Sources/Console",
    [
      "Bytes", "CConsoleSite", "Compression", "Control", "Crypto", "Dialer", "Gateway", "HTTP", "HTTPClient",
      "HTTPServer", "Identity", "JSON", "Linux", "Logging", "Model", "Net", "Store", "System",
    ], resources: [.embedInCode("Contract")]),
  tests("ConsoleService", ["Gateway", "JSON", "Model"]),
  library("ConsoleCommands", in: "Sources/Console", ["Arguments", "Client", "JSON", "Model"]),
]

// MARK: MCP: the API as tools for assistants

let mcp: [Module] = [
  library(
    "MCPService", in: "Sources/MCP",
    ["Bytes", "Crypto", "Gateway", "HTTP", "HTTPServer", "JSON", "JSONRPC", "Model", "Net", "Version", "YAML"],
    resources: [.embedInCode("Contract")]),
  library(
    "MCPCommands", in: "Sources/MCP", ["Arguments", "Client", "HTTPClient", "JSON", "JSONRPC", "Model", "System"]),
]

// MARK: Programs

let programs: [Module] = [
  program(
    "aetherd",
    [
      "AetheriumAPI", "AgentService", "AlertService", "AppService", "Apps", "Archive", "Arguments", "Artifacts",
      "AuraeAPI", "AutomatonService", "BackupFormat", "BackupService", "BuildService", "CLinux", "CRIService",
      "CellService", "ClusterService", "Confinement", "ConsoleService", "Control", "DataRecords", "DeviceService",
      "DeviceTelemetry", "Dialer", "Discovery", "DiskService", "Egress", "Etcd", "EtcdStore", "Gateway", "Guest",
      "HTTPServer", "HostService", "Identity", "ImageService", "Images", "JSON", "JobService", "KubernetesService",
      "Linux", "Logging", "MCPService", "MachineService", "Model", "Net", "Node", "PlacementService", "RolloutService",
      "RouteService", "SecretService", "Store", "SwarmService", "System", "Telemetry", "TrashService", "Version",
      "VolumeService", "WireService", "YAML",
    ]),
  program(
    "aether", ["AetherCommands", "Arguments", "Client", "HTTPClient", "JSON", "Model", "Version"], exclude: ["Commands"]
  ),
  Module(
    name: "AetherCommands", path: "Sources/aether/Commands", kind: .library,
    dependencies: ["Arguments", "Client", "JSON", "Model"]
      + [
        "AgentCommands", "AppCommands", "AutomatonCommands", "CellCommands", "HostCommands", "ImageCommands",
        "MachineCommands", "SecretCommands", "SwarmCommands", "AlertCommands", "JobCommands", "ConsoleCommands",
        "DeviceCommands", "MCPCommands", "ComposeCommands", "VolumeCommands", "ClusterCommands", "RecoveryCommands",
      ]),
  Module(
    name: "aetherTests", path: "Tests/aetherTests", kind: .test,
    dependencies: [
      "AetherCommands", "AppCommands", "AppFormat", "Arguments", "Automata", "AutomatonAnalysis", "AutomatonCommands",
      "AutomatonFiles",
      "Bytes", "CellCommands", "Client", "JSON", "Model", "NodeClient", "PythonPeer", "YAML",
    ]),
  Module(
    name: "EndToEndTests", path: "Tests/EndToEndTests", kind: .test,
    dependencies: ["AppFormat", "HTTPClient", "JSON", "PythonPeer", "TestAuthority", "Version"]),
]

// MARK: Benchmarks, and what several tests share

let tools: [Module] = [
  library("BenchReport", in: "Benchmarks", ["JSON"]),
  executable("aether-bench-server", in: "Benchmarks", ["GRPC", "HTTP", "HTTPServer", "Net", "WebSocket"]),
  executable(
    "aether-bench-store", in: "Benchmarks", ["BenchReport", "Etcd", "EtcdStore", "JSON", "Model", "RocksDB", "Store"]),
  library("BenchDaemon", in: "Benchmarks", ["BenchReport", "HTTP", "HTTPClient", "JSON"]),
  executable(
    "aether-bench-start", in: "Benchmarks",
    ["BenchDaemon", "BenchReport", "Dialer", "HTTPClient", "JSON", "Net", "Node", "System", "WebSocket"]),
  executable("aether-bench-machines", in: "Benchmarks", ["BenchDaemon", "BenchReport", "JSON", "System"]),
  executable(
    "aether-bench-agents", in: "Benchmarks",
    [
      "BenchDaemon", "BenchReport", "CLinux", "HTTPClient", "HTTPServer", "JSON", "JSONRPC", "Net", "System",
      "WebSocket",
    ]),
  executable("aether-bench-scale", in: "Benchmarks", ["BenchDaemon", "BenchReport", "JSON"]),
  executable("aether-bench-ports", in: "Benchmarks", ["BenchDaemon", "BenchReport"]),
  executable("aether-bench-net", in: "Benchmarks", ["BenchReport", "GRPC", "HTTP", "Net", "WebSocket"]),
  executable(
    "aether-bench-apps", in: "Benchmarks",
    ["AppFormat", "AppManager", "Apps", "BenchReport", "Crypto", "CWasmtime", "Wasmtime"]),
  executable("aether-bench-script", in: "Benchmarks", ["BenchReport", "Script"]),
  executable(
    "aether-bench-host", in: "Benchmarks", ["Automata", "AutomataHost", "AutomatonFiles", "BenchReport", "System"]),
  executable("aether-bench-automata", in: "Benchmarks", ["Automata", "AutomatonFiles", "BenchReport", "CYAML"]),
  executable(
    "aether-bench-swarm", in: "Benchmarks",
    ["BenchReport", "Consensus", "Crypto", "JSON", "Net", "System", "TestAuthority"]),
  library("TestAuthority", in: "Tests", ["Net"]),
  library("PythonPeer", in: "Tests"),
]

let modules =
  core + base + platform + resources + fleet + gateway + cells + machines + agents + swarm + automata + apps + host
  + images + volumes + routes + compose + cri + cluster + kubernetes
  + recovery + secrets + jobs + alerts + wires + devices + console + mcp
  + programs
  + tools
  // Only scripts/fuzz links libFuzzer.
  + (Context.environment["AETHER_ONLY"] == "aether-fuzz"
    ? [
      executable(
        "aether-fuzz", in: "Tests/Programs",
        [
          "Bytes", "CoAP", "Consensus", "Containerfile", "DataItems", "DeviceProtocol", "Identity", "JSON", "Node",
          "NodeProtocol", "Protobuf", "YAML",
        ])
    ] : [])

/// Modules that every request, tick or packet passes through. Debug builds, which `make run` and the tests use, optimise
/// them too, and keep their assertions.
let optimisedInDebug: Set = [
  "Bytes", "System", "JSON", "YAML", "Arguments", "Logging", "Linux", "Crypto", "Net", "HTTP", "HTTPServer",
  "WebSocket", "Confinement",
  "RocksDB", "Model", "Store", "Telemetry", "RouteService", "Script", "Automata", "MicroWasm", "Consensus", "Flash",
]

extension Module {
  var target: Target {
    let dependencies = dependencies.map { Target.Dependency(stringLiteral: $0) }
    var swift: [SwiftSetting] = [.treatAllWarnings(as: .error)]
    let isHot = ["Core", "Base", "Platform"].contains { path.hasPrefix("Sources/\($0)/") }
    if isHot || ["AppFormat", "AppABI", "AutomatonFiles", "AutomatonRuns"].contains(name) {
      // Dynamic checks of exclusive access cost an eighth of a request; debug builds and all tests keep them.
      swift.append(.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)))
    }
    if optimisedInDebug.contains(name), !isSanitized {
      swift.append(.unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug)))
    }
    let plugins = plugins.map { Target.PluginUsage(stringLiteral: $0) }
    switch kind {
    case .library:
      return .target(
        name: name, dependencies: dependencies, path: path, exclude: exclude, sources: sources, resources: resources,
        swiftSettings: swift, linkerSettings: linker, plugins: plugins)
    case .executable, .tool:
      return .executableTarget(
        name: name, dependencies: dependencies, path: path, exclude: exclude, swiftSettings: swift,
        linkerSettings: linker, plugins: plugins)
    case .c:
      let settings: [CSetting] = [
        .define("AETHER_RELEASE", .when(configuration: .release)), .unsafeFlags(["-O2"], .when(configuration: .debug)),
      ]
      return .target(name: name, dependencies: dependencies, path: path, cSettings: settings)
    case .system(let pkgConfig, let apt):
      return .systemLibrary(
        name: name, path: path, pkgConfig: pkgConfig, providers: apt.map { [.apt([$0])] })
    case .test:
      let data = ["Corpus", "Programs", "Releases", "Scenarios", "Systems"].filter {
        FileManager.default.fileExists(atPath: "\(Context.packageDirectory)/\(path)/\($0)")
      }
      return .testTarget(
        name: name, dependencies: dependencies, path: path, exclude: data, swiftSettings: swift,
        linkerSettings: [.unsafeFlags(["-use-ld=lld"])], plugins: plugins)
    case .plugin:
      return .plugin(
        name: name, capability: .buildTool(), dependencies: dependencies, path: path)
    }
  }
}

/// The rows that the modules named in `AETHER_ONLY` (comma separated) and their tests need; all rows without it.
func selected() -> [Module] {
  guard let only = ProcessInfo.processInfo.environment["AETHER_ONLY"], !only.isEmpty else {
    return modules
  }
  let byName = Dictionary(uniqueKeysWithValues: modules.map { ($0.name, $0) })
  var needed: Set<String> = []
  var pending = only.split(separator: ",").flatMap { [String($0), "\($0)Tests"] }
  while let name = pending.popLast() {
    guard let module = byName[name], needed.insert(name).inserted else { continue }
    pending += module.dependencies + module.plugins + module.runs
  }
  return modules.filter { needed.contains($0.name) }
}

let package = Package(
  name: "aether",
  // For other packages; docs/guides/automata-in-swift.md.
  products: selected().contains { $0.name == "AutomatonFiles" }
    ? [.library(name: "Automata", targets: ["Automata", "AutomatonFiles"])] : [],
  targets: selected().map(\.target),
  swiftLanguageModes: [.v6]
)
