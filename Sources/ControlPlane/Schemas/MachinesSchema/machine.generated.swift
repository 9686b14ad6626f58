// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Machine: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Machine","title":"Machine","description":"A microVM that runs an image with its own kernel. Its disk persists until the machine is deleted.","type":"object","additionalProperties":false,"properties":{"image":{"description":"Image for the root file system. Without image, from or kernel, the guest's built-in BusyBox system is used.","type":"string","minLength":1,"maxLength":512},"pull":{"description":"Whether to pull the image when the machine is created. Default: missing.","type":"string","enum":["missing","always","never"]},"from":{"description":"A MachineSnapshot to clone. memory, cpus and process are inherited from it unless set.","type":"string","format":"resource-name"},"kernel":{"description":"A custom kernel to boot instead of Aether's guest. The machine then has only the disks listed in disks.","type":"object","additionalProperties":false,"required":["path"],"properties":{"path":{"description":"A kernel on the node: ELF with a PVH entry, or bzImage.","type":"string","format":"absolute-path"},"initrd":{"description":"An initial RAM disk on the node.","type":"string","format":"absolute-path"},"args":{"description":"Kernel command-line arguments.","type":"array","maxItems":128,"items":{"type":"string","maxLength":1024}}}},"memory":{"description":"Memory, at least 128Mi. Default: 512Mi. Growing beyond the boot size needs a reboot.","type":["string","integer"],"format":"bytes"},"cpus":{"description":"Number of virtual CPUs. Default: 1. Growing beyond the boot count needs a reboot.","type":"integer","minimum":1,"maximum":64},"disk":{"description":"Writable disk space, from 256Mi to 4Ti. It can grow, which reboots the machine. Only written data takes space on the node. Default: 16Gi.","type":["string","integer"],"format":"bytes"},"driver":{"description":"The hypervisor. Default: the daemon's machines.driver setting.","type":"string","enum":["qemu","firecracker","cloud-hypervisor"]},"state":{"description":"Desired state.","type":"string","enum":["running","paused","hibernated","stopped"],"default":"running"},"process":{"description":"A program to start at each boot; {} runs the image's command.","type":"object","additionalProperties":false,"properties":{"command":{"description":"Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the machine's image.","type":"array","minItems":1,"maxItems":1024,"items":{"type":"string","maxLength":65536}},"args":{"description":"Additional arguments. Without command, they replace the image's default arguments.","type":"array","maxItems":1024,"items":{"type":"string","maxLength":65536}},"environment":{"description":"Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.","type":"object","additionalProperties":{"oneOf":[{"type":"string","maxLength":65536},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},{"type":"object","additionalProperties":false,"required":["config","key"],"properties":{"config":{"description":"Name of a config.","type":"string","format":"resource-name","x-refers-to":"Config"},"key":{"description":"Key within the config.","type":"string","minLength":1,"maxLength":253}}}]}},"directory":{"description":"Working directory. Default: the image's, or /.","type":"string","format":"absolute-path"},"user":{"description":"User ID, or USER or USER:GROUP with names from the machine's /etc/passwd and /etc/group. Default: the image's user, or 0.","oneOf":[{"type":"integer","minimum":0,"maximum":4294967294},{"type":"string","minLength":1,"maxLength":255}]},"tty":{"description":"Allocate a terminal.","type":"boolean"}}},"stop":{"description":"How the machine is stopped. A change applies from its next boot.","type":"object","additionalProperties":false,"properties":{"gracePeriod":{"description":"Time for the guest to power off before it is killed, up to 1h. Default: 30s, with a process 40s.","type":["string","number"],"format":"duration"}}},"identity":{"description":"Give the machine a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. Clones do not inherit it.","type":"boolean"},"api":{"description":"Serve the API of the daemon inside the machine on the machine's network, with mutual TLS. Needs identity.","type":"object","additionalProperties":false,"required":["clients"],"properties":{"port":{"description":"TCP port in the machine. Default: 7443.","type":"integer","minimum":1,"maximum":65535},"clients":{"description":"SPIFFE IDs of the clients, which become administrators of that daemon. An ID that ends with /* stands for all IDs below it.","type":"array","minItems":1,"maxItems":32,"items":{"type":"string","minLength":1,"maxLength":512}}}},"autoRemove":{"description":"Delete the machine when its process exits.","type":"boolean"},"mounts":{"description":"Volumes and files of the node, shared by virtio-fs; secrets, configs and file systems in memory.","type":"array","default":[],"maxItems":64,"items":{"oneOf":[{"type":"object","additionalProperties":false,"required":["source","target"],"properties":{"source":{"description":"Directory or file on the node.","type":"string","format":"absolute-path"},"target":{"description":"Mount point inside the machine.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readOnly"},"keepOwners":{"description":"If true, user N in the machine owns the files of user N on the node. If false, the machine has the access of an unprivileged account on the node. Default: true with readWrite.","type":"boolean"}}},{"type":"object","additionalProperties":false,"required":["volume","target"],"properties":{"volume":{"description":"Name of a volume.","type":"string","format":"resource-name","x-refers-to":"Volume"},"target":{"description":"Mount point inside the machine.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readWrite"},"subPath":{"description":"Directory or file in the volume to mount instead of all of it. A missing one is created as a directory.","type":"string","minLength":1,"maxLength":1024},"copy":{"description":"Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath.","type":"boolean"}}},{"type":"object","additionalProperties":false,"required":["secret","target"],"properties":{"secret":{"description":"Name of a secret, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Secret"},"target":{"description":"Directory inside the machine; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535}}},{"type":"object","additionalProperties":false,"required":["config","target"],"properties":{"config":{"description":"Name of a config, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Config"},"target":{"description":"Directory inside the machine; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535}}},{"type":"object","additionalProperties":false,"required":["tmpfs","target"],"properties":{"tmpfs":{"description":"Size of an in-memory file system, empty at the start.","type":["string","integer"],"format":"bytes"},"target":{"description":"Mount point inside the machine.","type":"string","format":"absolute-path"}}}]}},"disks":{"description":"Raw disk files on the node to attach as block devices.","type":"array","default":[],"maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["source"],"properties":{"source":{"description":"A file on the node.","type":"string","format":"absolute-path"},"target":{"description":"Mount point of the disk's file system; / makes it the root. Default: not mounted.","type":"string","format":"absolute-path"},"format":{"description":"File system type. Default: detected automatically.","type":"string","enum":["ext4","xfs","vfat"]},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readOnly"}}}},"ports":{"examples":[[{"port":80,"hostPort":8080}]],"description":"Ports of the machine that are published on the node.","type":"array","default":[],"maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["port","hostPort"],"properties":{"protocol":{"type":"string","enum":["tcp","udp"],"default":"tcp"},"port":{"description":"Port inside the machine.","type":"integer","minimum":1,"maximum":65535},"loopback":{"description":"Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either.","type":"boolean"},"hostPort":{"description":"Port on the node.","type":"integer","minimum":1,"maximum":65535},"hostAddress":{"description":"Address on the node.","type":"string","format":"ip","default":"127.0.0.1"},"count":{"description":"Publishes this many consecutive ports, beginning at port and hostPort. Default: 1.","type":"integer","minimum":1,"maximum":20000}}}},"network":{"description":"Network access beyond the machine's loopback. Default: none.","type":"object","additionalProperties":false,"properties":{"name":{"description":"Name of one of the owner's private networks. Its cells, machines and agents reach each other by name; other owners' cells cannot join it.","type":"string","minLength":1,"maxLength":63,"x-refers-to":"Network"},"aliases":{"description":"Additional DNS names in the network.","type":"array","maxItems":32,"items":{"type":"string","minLength":1,"maxLength":253}},"address":{"description":"Static IPv4 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"address6":{"description":"Static IPv6 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"hosts":{"description":"Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","minLength":1,"maxLength":45}},"bandwidth":{"description":"Bandwidth limits for each network interface.","type":"object","additionalProperties":false,"properties":{"ingress":{"description":"Incoming bytes per second, such as 10Mi.","type":["string","integer"],"format":"bytes"},"egress":{"description":"Outgoing bytes per second.","type":["string","integer"],"format":"bytes"}}},"egress":{"description":"Allowed outbound destinations: all, none, or a list.","default":"none","oneOf":[{"type":"string","enum":["none","all"]},{"type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["to"],"properties":{"to":{"description":"A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16.","type":"string","minLength":1,"maxLength":253},"ports":{"description":"Ports such as 443 or 8000-8100. Default: all.","type":"array","maxItems":64,"items":{"oneOf":[{"type":"integer","minimum":1,"maximum":65535},{"type":"string","minLength":1,"maxLength":11}]}},"protocol":{"description":"Protocol to allow. Default: TCP and UDP.","type":"string","enum":["tcp","udp"]}}}}]}}},"limits":{"description":"CPU and memory, spelled as for every kind.","type":"object","additionalProperties":false,"properties":{"cpu":{"description":"Alias of cpus. A whole number.","x-alias":"../cpus","type":["string","number"],"format":"cpu"},"memory":{"description":"Alias of memory.","x-alias":"../memory","type":["string","integer"],"format":"bytes"}}},"stopped":{"description":"Alias of state: stopped.","x-alias":"state","x-alias-value":"stopped","type":"boolean"}}}"##)
    /// A microVM that runs an image with its own kernel. Its disk persists until the machine is deleted.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(image: String? = nil, pull: V1.Machine.Spec.Pull? = nil, from: String? = nil, kernel: V1.Machine.Spec.Kernel? = nil, memory: JSON? = nil, cpus: Int64? = nil, disk: JSON? = nil, driver: V1.Machine.Spec.Driver? = nil, state: V1.Machine.Spec.State? = nil, process: V1.Machine.Spec.Process? = nil, stop: V1.Machine.Spec.Stop? = nil, identity: Bool? = nil, api: V1.Machine.Spec.Api? = nil, autoRemove: Bool? = nil, mounts: [V1.Machine.Spec.Mount]? = nil, disks: [V1.Machine.Spec.Disk]? = nil, ports: [V1.Machine.Spec.Port]? = nil, network: V1.Machine.Spec.Network? = nil) {
        object = [:]
        object.add("image", image)
        object.add("pull", pull)
        object.add("from", from)
        object.add("kernel", kernel)
        object.add("memory", memory)
        object.add("cpus", cpus)
        object.add("disk", disk)
        object.add("driver", driver)
        object.add("state", state)
        object.add("process", process)
        object.add("stop", stop)
        object.add("identity", identity)
        object.add("api", api)
        object.add("autoRemove", autoRemove)
        object.add("mounts", mounts)
        object.add("disks", disks)
        object.add("ports", ports)
        object.add("network", network)
      }
      public enum Field: String, CaseIterable, Sendable { case image, pull, from, kernel, memory, cpus, disk, driver, state, process, stop, identity, api, autoRemove, mounts, disks, ports, network }
      /// Image for the root file system. Without image, from or kernel, the guest's built-in BusyBox system is used.
      public var image: String? { get { object.value("image") } set { object.set("image", newValue) } }
      /// Whether to pull the image when the machine is created. Default: missing.
      public var pull: V1.Machine.Spec.Pull? { get { object.value("pull") } set { object.set("pull", newValue) } }
      /// A MachineSnapshot to clone. memory, cpus and process are inherited from it unless set.
      public var from: String? { get { object.value("from") } set { object.set("from", newValue) } }
      /// A custom kernel to boot instead of Aether's guest. The machine then has only the disks listed in disks.
      public var kernel: V1.Machine.Spec.Kernel? { get { object.value("kernel") } set { object.set("kernel", newValue) } }
      /// Memory, at least 128Mi. Default: 512Mi. Growing beyond the boot size needs a reboot. In bytes.
      public var memory: Int64? { object.quantity("memory", .bytes) }
      /// Number of virtual CPUs. Default: 1. Growing beyond the boot count needs a reboot.
      public var cpus: Int64? { get { object.value("cpus") } set { object.set("cpus", newValue) } }
      /// Writable disk space, from 256Mi to 4Ti. It can grow, which reboots the machine. Only written data takes space on the node. Default: 16Gi. In bytes.
      public var disk: Int64? { object.quantity("disk", .bytes) }
      /// The hypervisor. Default: the daemon's machines.driver setting.
      public var driver: V1.Machine.Spec.Driver? { get { object.value("driver") } set { object.set("driver", newValue) } }
      /// Desired state.
      public var state: V1.Machine.Spec.State { get { object.value("state", or: "running") } set { object.set("state", newValue) } }
      /// A program to start at each boot; {} runs the image's command.
      public var process: V1.Machine.Spec.Process? { get { object.value("process") } set { object.set("process", newValue) } }
      /// How the machine is stopped. A change applies from its next boot.
      public var stop: V1.Machine.Spec.Stop? { get { object.value("stop") } set { object.set("stop", newValue) } }
      /// Give the machine a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. Clones do not inherit it.
      public var identity: Bool? { get { object.value("identity") } set { object.set("identity", newValue) } }
      /// Serve the API of the daemon inside the machine on the machine's network, with mutual TLS. Needs identity.
      public var api: V1.Machine.Spec.Api? { get { object.value("api") } set { object.set("api", newValue) } }
      /// Delete the machine when its process exits.
      public var autoRemove: Bool? { get { object.value("autoRemove") } set { object.set("autoRemove", newValue) } }
      /// Volumes and files of the node, shared by virtio-fs; secrets, configs and file systems in memory.
      public var mounts: [V1.Machine.Spec.Mount] { get { object.value("mounts", or: []) } set { object.set("mounts", newValue) } }
      /// Raw disk files on the node to attach as block devices.
      public var disks: [V1.Machine.Spec.Disk] { get { object.value("disks", or: []) } set { object.set("disks", newValue) } }
      /// Ports of the machine that are published on the node.
      public var ports: [V1.Machine.Spec.Port] { get { object.value("ports", or: []) } set { object.set("ports", newValue) } }
      /// Network access beyond the machine's loopback. Default: none.
      public var network: V1.Machine.Spec.Network? { get { object.value("network") } set { object.set("network", newValue) } }
      public enum Pull: String, StringEnum {
        case missing = "missing"
        case always = "always"
        case never = "never"
      }
      public struct Kernel: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(path: String, initrd: String? = nil, args: [String]? = nil) {
          object = [:]
          object.add("path", path)
          object.add("initrd", initrd)
          object.add("args", args)
        }
        public enum Field: String, CaseIterable, Sendable { case path, initrd, args }
        /// A kernel on the node: ELF with a PVH entry, or bzImage.
        public var path: String { get { object.value("path", or: nil) } set { object.set("path", newValue) } }
        /// An initial RAM disk on the node.
        public var initrd: String? { get { object.value("initrd") } set { object.set("initrd", newValue) } }
        /// Kernel command-line arguments.
        public var args: [String] { get { object.value("args", or: nil) } set { object.set("args", newValue) } }
      }
      public enum Driver: String, StringEnum {
        case qemu = "qemu"
        case firecracker = "firecracker"
        case cloudHypervisor = "cloud-hypervisor"
      }
      public enum State: String, StringEnum {
        case running = "running"
        case paused = "paused"
        case hibernated = "hibernated"
        case stopped = "stopped"
      }
      public struct Process: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(command: [String]? = nil, args: [String]? = nil, environment: Members<TextOr<V1.Machine.Spec.Process.EnvironmentValue>>? = nil, directory: String? = nil, user: TextOr<Int64>? = nil, tty: Bool? = nil) {
          object = [:]
          object.add("command", command)
          object.add("args", args)
          object.add("environment", environment)
          object.add("directory", directory)
          object.add("user", user)
          object.add("tty", tty)
        }
        public enum Field: String, CaseIterable, Sendable { case command, args, environment, directory, user, tty }
        /// Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the machine's image.
        public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
        /// Additional arguments. Without command, they replace the image's default arguments.
        public var args: [String] { get { object.value("args", or: nil) } set { object.set("args", newValue) } }
        /// Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.
        public var environment: Members<TextOr<V1.Machine.Spec.Process.EnvironmentValue>> { get { object.value("environment", or: nil) } set { object.set("environment", newValue) } }
        /// Working directory. Default: the image's, or /.
        public var directory: String? { get { object.value("directory") } set { object.set("directory", newValue) } }
        /// User ID, or USER or USER:GROUP with names from the machine's /etc/passwd and /etc/group. Default: the image's user, or 0.
        public var user: TextOr<Int64>? { get { object.value("user") } set { object.set("user", newValue) } }
        /// Allocate a terminal.
        public var tty: Bool? { get { object.value("tty") } set { object.set("tty", newValue) } }
        public struct EnvironmentValue: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(secret: String? = nil, key: String, config: String? = nil) {
            object = [:]
            object.add("secret", secret)
            object.add("key", key)
            object.add("config", config)
          }
          public enum Field: String, CaseIterable, Sendable { case secret, key, config }
          /// Name of a secret.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          /// Key within the secret.
          public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
          /// Name of a config.
          public var config: String? { get { object.value("config") } set { object.set("config", newValue) } }
        }
      }
      public struct Stop: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(gracePeriod: JSON? = nil) {
          object = [:]
          object.add("gracePeriod", gracePeriod)
        }
        public enum Field: String, CaseIterable, Sendable { case gracePeriod }
        /// Time for the guest to power off before it is killed, up to 1h. Default: 30s, with a process 40s.
        public var gracePeriod: Duration? { object.value("gracePeriod") }
      }
      public struct Api: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(port: Int64? = nil, clients: [String]) {
          object = [:]
          object.add("port", port)
          object.add("clients", clients)
        }
        public enum Field: String, CaseIterable, Sendable { case port, clients }
        /// TCP port in the machine. Default: 7443.
        public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
        /// SPIFFE IDs of the clients, which become administrators of that daemon. An ID that ends with /* stands for all IDs below it.
        public var clients: [String] { get { object.value("clients", or: nil) } set { object.set("clients", newValue) } }
      }
      public struct Mount: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(source: String? = nil, target: String, mode: V1.Machine.Spec.Mount.Mode? = nil, keepOwners: Bool? = nil, volume: String? = nil, subPath: String? = nil, copy: Bool? = nil, secret: String? = nil, key: String? = nil, permissions: String? = nil, user: Int64? = nil, group: Int64? = nil, config: String? = nil, tmpfs: JSON? = nil) {
          object = [:]
          object.add("source", source)
          object.add("target", target)
          object.add("mode", mode)
          object.add("keepOwners", keepOwners)
          object.add("volume", volume)
          object.add("subPath", subPath)
          object.add("copy", copy)
          object.add("secret", secret)
          object.add("key", key)
          object.add("permissions", permissions)
          object.add("user", user)
          object.add("group", group)
          object.add("config", config)
          object.add("tmpfs", tmpfs)
        }
        public enum Field: String, CaseIterable, Sendable { case source, target, mode, keepOwners, volume, subPath, copy, secret, key, permissions, user, group, config, tmpfs }
        /// Directory or file on the node.
        public var source: String? { get { object.value("source") } set { object.set("source", newValue) } }
        /// Mount point inside the machine.
        public var target: String { get { object.value("target", or: nil) } set { object.set("target", newValue) } }
        public var mode: V1.Machine.Spec.Mount.Mode? { get { object.value("mode") } set { object.set("mode", newValue) } }
        /// If true, user N in the machine owns the files of user N on the node. If false, the machine has the access of an unprivileged account on the node. Default: true with readWrite.
        public var keepOwners: Bool? { get { object.value("keepOwners") } set { object.set("keepOwners", newValue) } }
        /// Name of a volume.
        public var volume: String? { get { object.value("volume") } set { object.set("volume", newValue) } }
        /// Directory or file in the volume to mount instead of all of it. A missing one is created as a directory.
        public var subPath: String? { get { object.value("subPath") } set { object.set("subPath", newValue) } }
        /// Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath.
        public var copy: Bool? { get { object.value("copy") } set { object.set("copy", newValue) } }
        /// Name of a secret, whose values become files in memory.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// Mount only this key, as the file at target.
        public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
        /// With key: the file mode, in octal. Default: "444".
        public var permissions: String? { get { object.value("permissions") } set { object.set("permissions", newValue) } }
        /// With key: the owner of the file. Default: 0.
        public var user: Int64? { get { object.value("user") } set { object.set("user", newValue) } }
        /// With key: the group of the file. Default: 0.
        public var group: Int64? { get { object.value("group") } set { object.set("group", newValue) } }
        /// Name of a config, whose values become files in memory.
        public var config: String? { get { object.value("config") } set { object.set("config", newValue) } }
        /// Size of an in-memory file system, empty at the start. In bytes.
        public var tmpfs: Int64? { object.quantity("tmpfs", .bytes) }
        public enum Mode: String, StringEnum {
          case readOnly = "readOnly"
          case readWrite = "readWrite"
        }
      }
      public struct Disk: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(source: String, target: String? = nil, format: V1.Machine.Spec.Disk.Format? = nil, mode: V1.Machine.Spec.Disk.Mode? = nil) {
          object = [:]
          object.add("source", source)
          object.add("target", target)
          object.add("format", format)
          object.add("mode", mode)
        }
        public enum Field: String, CaseIterable, Sendable { case source, target, format, mode }
        /// A file on the node.
        public var source: String { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
        /// Mount point of the disk's file system; / makes it the root. Default: not mounted.
        public var target: String? { get { object.value("target") } set { object.set("target", newValue) } }
        /// File system type. Default: detected automatically.
        public var format: V1.Machine.Spec.Disk.Format? { get { object.value("format") } set { object.set("format", newValue) } }
        public var mode: V1.Machine.Spec.Disk.Mode { get { object.value("mode", or: "readOnly") } set { object.set("mode", newValue) } }
        public enum Format: String, StringEnum {
          case ext4 = "ext4"
          case xfs = "xfs"
          case vfat = "vfat"
        }
        public typealias Mode = V1.Machine.Spec.Mount.Mode
      }
      public struct Port: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(protocol: V1.Machine.Spec.Port.ProtocolValue? = nil, port: Int64, loopback: Bool? = nil, hostPort: Int64, hostAddress: String? = nil, count: Int64? = nil) {
          object = [:]
          object.add("protocol", `protocol`)
          object.add("port", port)
          object.add("loopback", loopback)
          object.add("hostPort", hostPort)
          object.add("hostAddress", hostAddress)
          object.add("count", count)
        }
        public enum Field: String, CaseIterable, Sendable { case `protocol`, port, loopback, hostPort, hostAddress, count }
        public var `protocol`: V1.Machine.Spec.Port.ProtocolValue { get { object.value("protocol", or: "tcp") } set { object.set("protocol", newValue) } }
        /// Port inside the machine.
        public var port: Int64 { get { object.value("port", or: nil) } set { object.set("port", newValue) } }
        /// Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either.
        public var loopback: Bool? { get { object.value("loopback") } set { object.set("loopback", newValue) } }
        /// Port on the node.
        public var hostPort: Int64 { get { object.value("hostPort", or: nil) } set { object.set("hostPort", newValue) } }
        /// Address on the node.
        public var hostAddress: String { get { object.value("hostAddress", or: "127.0.0.1") } set { object.set("hostAddress", newValue) } }
        /// Publishes this many consecutive ports, beginning at port and hostPort. Default: 1.
        public var count: Int64? { get { object.value("count") } set { object.set("count", newValue) } }
        public enum ProtocolValue: String, StringEnum {
          case tcp = "tcp"
          case udp = "udp"
        }
      }
      public struct Network: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String? = nil, aliases: [String]? = nil, address: String? = nil, address6: String? = nil, hosts: Members<String>? = nil, bandwidth: V1.Machine.Spec.Network.Bandwidth? = nil, egress: TextOr<[V1.Machine.Spec.Network.EgressItem]>? = nil) {
          object = [:]
          object.add("name", name)
          object.add("aliases", aliases)
          object.add("address", address)
          object.add("address6", address6)
          object.add("hosts", hosts)
          object.add("bandwidth", bandwidth)
          object.add("egress", egress)
        }
        public enum Field: String, CaseIterable, Sendable { case name, aliases, address, address6, hosts, bandwidth, egress }
        /// Name of one of the owner's private networks. Its cells, machines and agents reach each other by name; other owners' cells cannot join it.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// Additional DNS names in the network.
        public var aliases: [String] { get { object.value("aliases", or: nil) } set { object.set("aliases", newValue) } }
        /// Static IPv4 address in the range of a declared Network. Default: assigned by the node.
        public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
        /// Static IPv6 address in the range of a declared Network. Default: assigned by the node.
        public var address6: String? { get { object.value("address6") } set { object.set("address6", newValue) } }
        /// Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network.
        public var hosts: Members<String> { get { object.value("hosts", or: nil) } set { object.set("hosts", newValue) } }
        /// Bandwidth limits for each network interface.
        public var bandwidth: V1.Machine.Spec.Network.Bandwidth? { get { object.value("bandwidth") } set { object.set("bandwidth", newValue) } }
        /// Allowed outbound destinations: all, none, or a list.
        public var egress: TextOr<[V1.Machine.Spec.Network.EgressItem]> { get { object.value("egress", or: "none") } set { object.set("egress", newValue) } }
        public struct Bandwidth: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(ingress: JSON? = nil, egress: JSON? = nil) {
            object = [:]
            object.add("ingress", ingress)
            object.add("egress", egress)
          }
          public enum Field: String, CaseIterable, Sendable { case ingress, egress }
          /// Incoming bytes per second, such as 10Mi. In bytes.
          public var ingress: Int64? { object.quantity("ingress", .bytes) }
          /// Outgoing bytes per second. In bytes.
          public var egress: Int64? { object.quantity("egress", .bytes) }
        }
        public struct EgressItem: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(to: String, ports: [TextOr<Int64>]? = nil, protocol: V1.Machine.Spec.Network.EgressItem.ProtocolValue? = nil) {
            object = [:]
            object.add("to", to)
            object.add("ports", ports)
            object.add("protocol", `protocol`)
          }
          public enum Field: String, CaseIterable, Sendable { case to, ports, `protocol` }
          /// A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16.
          public var to: String { get { object.value("to", or: nil) } set { object.set("to", newValue) } }
          /// Ports such as 443 or 8000-8100. Default: all.
          public var ports: [TextOr<Int64>] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
          /// Protocol to allow. Default: TCP and UDP.
          public var `protocol`: V1.Machine.Spec.Network.EgressItem.ProtocolValue? { get { object.value("protocol") } set { object.set("protocol", newValue) } }
          public typealias ProtocolValue = V1.Machine.Spec.Port.ProtocolValue
        }
      }
    }
    public static let kind = "Machine"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Machine.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, driver: String? = nil, restarts: Int64? = nil, pid: Int64? = nil, lastLoss: V1.Machine.Status.LastLoss? = nil, addresses: [String]? = nil, accelerator: V1.Machine.Status.Accelerator? = nil, booted: V1.MachineSize? = nil, saved: V1.Machine.Status.Saved? = nil, process: V1.Machine.Status.Process? = nil, ports: [V1.PortClaim]? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("driver", driver)
        object.add("restarts", restarts)
        object.add("pid", pid)
        object.add("lastLoss", lastLoss)
        object.add("addresses", addresses)
        object.add("accelerator", accelerator)
        object.add("booted", booted)
        object.add("saved", saved)
        object.add("process", process)
        object.add("ports", ports)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, driver, restarts, pid, lastLoss, addresses, accelerator, booted, saved, process, ports }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Machine.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var driver: String? { get { object.value("driver") } set { object.set("driver", newValue) } }
      public var restarts: Int64 { get { object.value("restarts", or: 0) } set { object.set("restarts", newValue) } }
      public var pid: Int64? { get { object.value("pid") } set { object.set("pid", newValue) } }
      public var lastLoss: V1.Machine.Status.LastLoss? { get { object.value("lastLoss") } set { object.set("lastLoss", newValue) } }
      public var addresses: [String] { get { object.value("addresses", or: nil) } set { object.set("addresses", newValue) } }
      public var accelerator: V1.Machine.Status.Accelerator? { get { object.value("accelerator") } set { object.set("accelerator", newValue) } }
      public var booted: V1.MachineSize? { get { object.value("booted") } set { object.set("booted", newValue) } }
      /// Set while the machine is hibernated
      public var saved: V1.Machine.Status.Saved? { get { object.value("saved") } set { object.set("saved", newValue) } }
      public var process: V1.Machine.Status.Process? { get { object.value("process") } set { object.set("process", newValue) } }
      public var ports: [V1.PortClaim] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
      public struct Usage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
          object.add("pressure", pressure)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
        /// Bytes
        public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        /// Thousandths of a core
        public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
        /// Percent of the last ten seconds in which some process waited for cpu, memory or io
        public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
      }
      public struct LastLoss: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(at: Timestamp, message: String) {
          object = [:]
          object.add("at", at)
          object.add("message", message)
        }
        public enum Field: String, CaseIterable, Sendable { case at, message }
        public var at: Timestamp { get { object.value("at", or: nil) } set { object.set("at", newValue) } }
        public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
      }
      public enum Accelerator: String, StringEnum {
        case kvm = "kvm"
        case emulation = "emulation"
      }
      public struct Saved: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(bytes: Int64, microseconds: Int64, onDisk: Bool) {
          object = [:]
          object.add("bytes", bytes)
          object.add("microseconds", microseconds)
          object.add("onDisk", onDisk)
        }
        public enum Field: String, CaseIterable, Sendable { case bytes, microseconds, onDisk }
        public var bytes: Int64 { get { object.value("bytes", or: nil) } set { object.set("bytes", newValue) } }
        public var microseconds: Int64 { get { object.value("microseconds", or: nil) } set { object.set("microseconds", newValue) } }
        public var onDisk: Bool { get { object.value("onDisk", or: nil) } set { object.set("onDisk", newValue) } }
      }
      public struct Process: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(startedAt: Timestamp, finishedAt: Timestamp? = nil, message: String? = nil, exitCode: Int64? = nil) {
          object = [:]
          object.add("startedAt", startedAt)
          object.add("finishedAt", finishedAt)
          object.add("message", message)
          object.add("exitCode", exitCode)
        }
        public enum Field: String, CaseIterable, Sendable { case startedAt, finishedAt, message, exitCode }
        public var startedAt: Timestamp { get { object.value("startedAt", or: nil) } set { object.set("startedAt", newValue) } }
        public var finishedAt: Timestamp? { get { object.value("finishedAt") } set { object.set("finishedAt", newValue) } }
        public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
        public var exitCode: Int64? { get { object.value("exitCode") } set { object.set("exitCode", newValue) } }
      }
    }
  }
}
