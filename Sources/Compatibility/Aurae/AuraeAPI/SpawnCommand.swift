import Arguments
import Glibc
import JSON
import Model
import Node
import System

/// `aetherd spawn`: an OCI bundle with this daemon, in Aurae's layout.
public enum SpawnCommand {
  private static let auraePKI = AuraeCertificates.defaultFolder

  public static let command = Command(
    "spawn", "Write an OCI bundle that runs this daemon in a container",
    discussion: "The directory must be new, empty or an existing bundle, whose config.json and rootfs are replaced.",
    options: [
      .value("output", "o", "DIR", "Directory of the bundle [default: .]", completion: .directories),
      .value(
        "aurae-pki", nil, "DIR", "Certificates that the container mounts [default: \(auraePKI), if it exists]",
        completion: .directories),
    ]
  ) { arguments in
    let pki = arguments.value("aurae-pki") ?? (Files.exists(auraePKI) ? auraePKI : nil)
    if let pki, !Files.isDirectory(pki) { throw APIError(.notFound, "--aurae-pki: \(pki) is not a directory") }
    let folder = arguments.value("output") ?? "."
    if folder.isEmpty { throw UsageError("--output is empty", path: arguments.path) }
    try write(to: folder.hasPrefix("/") ? folder : Files.resolved(".") + "/" + folder, pki: pki.map(Files.resolved))
    return 0
  }

  private static func write(to folder: String, pki: String?) throws {
    let (root, supervisor) = (folder + "/rootfs", try InitProgram.path())
    try Files.makeDirectories(folder, mode: 0o755)
    if Files.exists(folder + "/config.json"), Files.exists(root + "/bin/auraed") {
      guard !supervisor.hasPrefix(Files.resolved(root) + "/") else {
        throw APIError(.failedPrecondition, "this program is part of \(folder); choose another --output")
      }
      try Files.removeTree(root)
    } else if try !Files.names(in: folder).isEmpty {
      throw APIError(.failedPrecondition, "\(folder) is neither empty nor an earlier bundle; choose another --output")
    }
    func put(_ bytes: [UInt8], _ path: String, mode: UInt32) throws {
      try Files.makeDirectories(String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]), mode: 0o755)
      try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, mode: mode).writeAll(bytes)
    }
    try put(Array((configuration(pki: pki).text(.pretty) + "\n").utf8), folder + "/config.json", mode: 0o644)
    for (source, target) in [("/proc/self/exe", "/bin/auraed"), (supervisor, "/bin/aether-init")] + libraries() {
      try put(Files.read(source, limit: 1 << 31), root + target, mode: 0o755)
    }
    if link(root + "/bin/auraed", root + "/bin/init") != 0 {
      throw SystemError("link", root + "/bin/init", errno: errno)
    }
    try put(Array("root:x:0:0:root:/:/bin/sh\n".utf8), root + "/etc/passwd", mode: 0o644)
    for name in ["sys", "dev", "mnt", "proc"] { try Files.makeDirectory("\(root)/\(name)", mode: 0o755) }
  }

  /// What the dynamic linker has loaded, under the names that it looks for; /proc/self/maps has the targets of those links.
  private static func libraries() -> [(source: String, target: String)] {
    // The daemon loads it when it first needs it.
    _ = dlopen("libcurl.so.4", RTLD_LAZY)
    // Of `r_debug` and `link_map` in <link.h>, which Swift does not import.
    let (map, name, next) = (1, 1, 3)
    func field(_ index: Int, _ record: UnsafeRawPointer?) -> UnsafeRawPointer? {
      record?.assumingMemoryBound(to: UnsafeRawPointer?.self)[index]
    }
    guard let first = field(map, dlsym(nil, "_r_debug")) else { return [] }
    return sequence(first: first) { field(next, $0) }.compactMap { entry in
      guard let path = field(name, entry).map({ String(cString: $0.assumingMemoryBound(to: CChar.self)) }),
        let slash = path.lastIndex(of: "/")
      else { return nil }
      return (path, path[slash...].hasPrefix("/ld-") ? path : "/lib" + path[slash...])
    }
  }

  private static func configuration(pki: String?) -> JSON {
    func words(_ text: String) -> JSON { .array(text.split(separator: " ").map { .string(String($0)) }) }
    func mount(_ type: String, _ target: String, _ options: String, from source: String? = nil) -> JSON {
      [
        "destination": .string(target), "type": .string(type), "source": .string(source ?? type),
        "options": words(options),
      ]
    }
    let (plain, small) = ("nosuid noexec nodev", "nosuid strictatime mode=755 size=65536k")
    var mounts = [
      mount("proc", "/proc", plain), mount("tmpfs", "/dev", small),
      mount("devpts", "/dev/pts", "nosuid noexec newinstance ptmxmode=0666 mode=0620 gid=5"),
      mount("tmpfs", "/dev/shm", "\(plain) mode=1777 size=65536k"), mount("mqueue", "/dev/mqueue", plain),
      mount("sysfs", "/sys", "\(plain) ro"), mount("cgroup", "/sys/fs/cgroup", "\(plain) relatime ro"),
      mount("tmpfs", "/run", small),
    ]
    if let pki { mounts.append(mount("bind", auraePKI, "rbind ro", from: pki)) }
    var capabilities = JSONObject()
    for set in ["bounding", "effective", "inheritable", "permitted", "ambient"] {
      capabilities[set] = words("CAP_AUDIT_WRITE CAP_KILL CAP_NET_BIND_SERVICE")
    }
    let process: JSON = [
      "args": words("init run --on-exit stop" + (pki == nil ? "" : " --aurae-pki \(auraePKI)")),
      "env": words("PATH=\(ProcessConfiguration.defaultPath) TERM=xterm LD_LIBRARY_PATH=/lib"),
      "user": ["uid": 0, "gid": 0], "cwd": "/", "terminal": false, "capabilities": .object(capabilities),
      "rlimits": [["type": "RLIMIT_NOFILE", "soft": 1024, "hard": 1024]], "noNewPrivileges": true,
    ]
    let linux: JSON = [
      "namespaces": .array(["pid", "network", "ipc", "uts", "mount"].map { ["type": .string($0)] }),
      "resources": ["devices": [["allow": false, "access": "rwm"]]],
      "maskedPaths": words(
        "/proc/acpi /proc/asound /proc/kcore /proc/keys /proc/latency_stats /proc/timer_list /sys/firmware /proc/scsi"),
      "readonlyPaths": words("/proc/bus /proc/fs /proc/irq /proc/sys /proc/sysrq-trigger"),
    ]
    return [
      "ociVersion": "1.0.2-dev", "root": ["path": "rootfs", "readonly": false], "hostname": "aurae",
      "process": process, "mounts": .array(mounts), "linux": linux,
    ]
  }
}
