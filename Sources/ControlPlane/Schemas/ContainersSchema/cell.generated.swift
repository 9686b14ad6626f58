// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Cell: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Cell","title":"Cell","description":"An isolated environment on a node: namespaces, a root file system and limits that its processes share.","type":"object","additionalProperties":false,"properties":{"limits":{"examples":[{"cpu":"500m","memory":"256Mi"}],"description":"Limits for all processes of the cell together. Default: no limits.","type":"object","additionalProperties":false,"default":{},"properties":{"cpu":{"description":"CPU time in cores, such as 0.5 or 500m.","type":["string","number"],"format":"cpu"},"cpuQuota":{"description":"CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu.","type":"integer","minimum":1000,"maximum":4096000000},"cpuPeriod":{"description":"Length of a period in microseconds. Default: 100000.","type":"integer","minimum":1000,"maximum":1000000},"cpuWeight":{"description":"Relative share of CPU time when the cores are busy.","type":"integer","minimum":1,"maximum":10000},"cpus":{"description":"CPU cores that the cell may use, such as 0-3,6. Default: all.","type":"string","minLength":1,"maxLength":1024},"memoryNodes":{"description":"NUMA memory nodes that the cell may use, such as 0. Default: all.","type":"string","minLength":1,"maxLength":1024},"memory":{"description":"Maximum memory. Above it the kernel kills a process (OOM).","type":["string","integer"],"format":"bytes"},"memoryHigh":{"description":"Throttling threshold: above it, processes are slowed down and their memory is reclaimed.","type":["string","integer"],"format":"bytes"},"memoryLow":{"description":"Memory that is reclaimed only when none can be reclaimed elsewhere.","type":["string","integer"],"format":"bytes"},"memoryMin":{"description":"Memory that is never reclaimed.","type":["string","integer"],"format":"bytes"},"swap":{"description":"Swap in addition to limits.memory, which must be set. Default: none.","type":["string","integer"],"format":"bytes"},"hugePages":{"description":"Memory in huge pages, by page size: {2Mi: 64Mi}. Default: no limit.","type":"object","maxProperties":8,"additionalProperties":{"type":["string","integer"],"format":"bytes"}},"ioWeight":{"description":"Relative share of disk time when disks are busy.","type":"integer","minimum":1,"maximum":10000},"io":{"description":"Per-disk I/O limits.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["device"],"properties":{"device":{"description":"Major and minor device number, such as 8:0 (see lsblk).","type":"string","minLength":3,"maxLength":21},"readBytes":{"description":"Bytes read per second.","type":["string","integer"],"format":"bytes"},"writeBytes":{"description":"Bytes written per second.","type":["string","integer"],"format":"bytes"},"reads":{"description":"Read operations per second.","type":"integer","minimum":1,"maximum":4294967295},"writes":{"description":"Write operations per second.","type":"integer","minimum":1,"maximum":4294967295}}}},"processes":{"description":"Maximum number of processes and threads.","type":"integer","minimum":1,"maximum":4194304}}},"namespaces":{"description":"Kernel namespaces to create for the cell. If one is false, the cell shares the node's.","type":"object","additionalProperties":false,"default":{},"properties":{"mount":{"type":"boolean","default":true,"description":"File system mounts."},"pid":{"type":"boolean","default":true,"description":"Process ids."},"network":{"type":"boolean","default":true,"description":"Network interfaces, addresses and ports."},"ipc":{"type":"boolean","default":true,"description":"System V IPC and message queues."},"uts":{"type":"boolean","default":true,"description":"Hostname."},"cgroup":{"type":"boolean","default":true,"description":"View of control groups."},"user":{"type":"boolean","default":true,"description":"User and group IDs: user 0 in the cell owns nothing outside it. If false, user 0 is the node's root."}}},"root":{"examples":[{"image":"debian:12"}],"description":"The root file system.","type":"object","additionalProperties":false,"default":{},"properties":{"path":{"description":"Directory on the node. Default: /, unless there is an image.","type":"string","format":"absolute-path"},"image":{"description":"Container image, such as debian:12, ghcr.io/owner/name@sha256:… or an imported image.","type":"string","minLength":1,"maxLength":512},"pull":{"description":"When to pull the image from its registry.","type":"string","enum":["missing","always","never"]},"mode":{"description":"readOnly: no writes. overlay: writes go to a layer that lasts as long as the cell. readWrite: writes change the directory on the node. Default: overlay for images, otherwise readOnly.","type":"string","enum":["readOnly","overlay","readWrite"]}}},"mounts":{"examples":[[{"volume":"data","target":"/data"}]],"description":"Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it.","type":"array","default":[],"maxItems":64,"items":{"oneOf":[{"type":"object","additionalProperties":false,"required":["source","target"],"properties":{"source":{"description":"Directory or file on the node.","type":"string","format":"absolute-path"},"target":{"description":"Mount point inside the cell.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readOnly"},"keepOwners":{"description":"If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts.","type":"boolean"},"propagation":{"description":"rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node.","type":"string","enum":["rprivate","rslave","rshared"]}}},{"type":"object","additionalProperties":false,"required":["volume","target"],"properties":{"volume":{"description":"Name of a volume.","type":"string","format":"resource-name","x-refers-to":"Volume"},"target":{"description":"Mount point inside the cell.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readWrite"},"subPath":{"description":"Directory or file in the volume to mount instead of all of it. A missing one is created as a directory.","type":"string","minLength":1,"maxLength":1024},"copy":{"description":"Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath.","type":"boolean"}}},{"type":"object","additionalProperties":false,"required":["secret","target"],"properties":{"secret":{"description":"Name of a secret, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Secret"},"target":{"description":"Directory inside the cell; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294}}},{"type":"object","additionalProperties":false,"required":["config","target"],"properties":{"config":{"description":"Name of a config, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Config"},"target":{"description":"Directory inside the cell; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294}}},{"type":"object","additionalProperties":false,"required":["emptyDir","target"],"properties":{"emptyDir":{"description":"Name of a directory that the containers of the pod share.","type":"string","minLength":1,"maxLength":63},"target":{"description":"Mount point inside the container.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readWrite"}}},{"type":"object","additionalProperties":false,"required":["tmpfs","target"],"properties":{"tmpfs":{"description":"Size of an in-memory file system, empty at the start.","type":["string","integer"],"format":"bytes"},"target":{"description":"Mount point inside the cell.","type":"string","format":"absolute-path"},"permissions":{"description":"Mode of its top directory, in octal. Default: \"1777\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"Owner of its top directory. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"group":{"description":"Group of its top directory. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"noexec":{"description":"Programs in it cannot be run.","type":"boolean"}}}]}},"hostname":{"description":"Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1.","type":"string","minLength":1,"maxLength":64},"domainname":{"description":"NIS domain name inside the cell. Default: the node's.","type":"string","minLength":1,"maxLength":64},"sysctls":{"description":"Kernel settings of the cell's own namespaces, such as net.core.somaxconn.","type":"object","maxProperties":64,"additionalProperties":{"type":"string","minLength":1,"maxLength":1024}},"devices":{"description":"Devices of the node that the cell may read and write. They have the same mode and owners as on the node.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["source"],"properties":{"source":{"description":"Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all.","type":"string","minLength":1,"maxLength":4095,"examples":["/dev/dri"]},"target":{"description":"Path inside the cell. Default: the same as on the node.","type":"string","format":"absolute-path"}}}},"container":{"description":"Run the image as container engines do: the process main is PID 1 and gets fresh mounts at each start, and setuid programs work within the user namespace. Set by aether run, and by pods.","type":"boolean"},"init":{"description":"In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans.","type":"boolean"},"noNewPrivileges":{"description":"In a container: setuid programs such as sudo, and file capabilities, have no effect.","type":"boolean"},"strictReadOnly":{"description":"In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable.","type":"boolean"},"privileged":{"description":"In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators.","type":"boolean"},"daemon":{"description":"Give the cell an identity and Aether's programs. A process without a command then runs a nested aetherd on port 7443.","type":"boolean"},"identity":{"description":"Give the cell a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. The containers of a pod share its identity.","type":"boolean"},"replica":{"description":"Marks the cell as one of several replicas NAME/... that share their ports. While ready, they resolve as NAME in their network. Set by deployments and pods.","type":"boolean"},"pod":{"description":"Marks the cell as a pod: its child cells are containers that share its network, IPC, host name and users. It has no root file system or processes itself. Set by pods.","type":"boolean"},"initContainers":{"description":"In a pod: child cells whose main processes run to completion one at a time before the containers start, and again when the pod is recreated. Set by pods.","type":"array","maxItems":8,"items":{"type":"string","minLength":1,"maxLength":63}},"containers":{"description":"In a pod: child cells whose main processes start in this order and stop in reverse order. The pod's ports accept clients while all are ready. Set by pods.","type":"array","minItems":1,"maxItems":16,"items":{"type":"string","minLength":1,"maxLength":63}},"emptyDirs":{"description":"Directories that the containers of a pod can mount. They are empty at first, and last as long as the replica.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"type":"string","minLength":1,"maxLength":63},"medium":{"description":"Storage medium. memory counts towards the limits of the writer, and is cleared by a reboot.","type":"string","enum":["disk","memory"],"default":"disk"},"size":{"description":"Size limit; writes beyond it fail. Required with memory. On disk, it is at least 16Mi, and unlimited by default.","type":["string","integer"],"format":"bytes"}}}},"shmSize":{"description":"Size of /dev/shm, which the containers of a pod share. Default: 64Mi.","type":["string","integer"],"format":"bytes"},"autoRemove":{"description":"Delete the cell when all its processes have exited and will not be restarted.","type":"boolean"},"services":{"description":"Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name","port"],"properties":{"name":{"description":"Name of the service. Several cells may announce the same name.","type":"string","minLength":1,"maxLength":62},"port":{"description":"Port inside the cell.","type":"integer","minimum":1,"maximum":65535},"protocol":{"type":"string","enum":["tcp","udp"],"default":"tcp"},"check":{"description":"Health check. Without http, grpc or exec, it checks that a TCP port accepts a connection.","type":"object","additionalProperties":false,"default":{},"properties":{"http":{"description":"Path for an HTTP GET, which must return a status from 200 to 399.","type":"string","maxLength":2048},"grpc":{"description":"Service that grpc.health.v1 must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"TCP port to check. Default: the service's port.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which a healthy service is unhealthy.","type":"integer","minimum":1,"maximum":100,"default":2}}}}}},"ports":{"examples":[[{"port":80,"hostPort":8080}]],"description":"Ports of the cell that are published on the node.","type":"array","default":[],"maxItems":1024,"items":{"type":"object","additionalProperties":false,"required":["port","hostPort"],"properties":{"protocol":{"description":"Protocol of the port. http is TCP with HTTP/1, where clients are asked to reconnect before a process is stopped.","type":"string","enum":["tcp","udp","http"],"default":"tcp"},"clientAddress":{"description":"Source address that the program sees. keep (the default): the client's address. hidden: connections from other hosts come from 192.0.0.6. proxyProtocol: like hidden, and connections start with a PROXY protocol header.","type":"string","enum":["hidden","keep","proxyProtocol"]},"loopback":{"description":"Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either.","type":"boolean"},"direct":{"description":"The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses.","type":"boolean"},"port":{"description":"Port inside the cell.","type":"integer","minimum":1,"maximum":65535},"hostPort":{"description":"Port on the node.","type":"integer","minimum":1,"maximum":65535},"hostAddress":{"description":"Address on the node.","type":"string","format":"ip","default":"127.0.0.1"},"count":{"description":"Publishes this many consecutive ports, beginning at port and hostPort. Default: 1.","type":"integer","minimum":1,"maximum":20000}}}},"network":{"description":"Network access beyond the cell's loopback. Default: none.","type":"object","additionalProperties":false,"properties":{"name":{"description":"Name of one of the owner's private networks. Its cells reach each other by name; other owners' cells cannot join it.","type":"string","minLength":1,"maxLength":63,"x-refers-to":"Network"},"aliases":{"description":"Additional DNS names in the network.","type":"array","maxItems":32,"items":{"type":"string","minLength":1,"maxLength":253}},"address":{"description":"Static IPv4 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"address6":{"description":"Static IPv6 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"others":{"description":"Additional networks, each of which must be a declared Network.","type":"array","maxItems":15,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"type":"string","minLength":1,"maxLength":63,"x-refers-to":"Network"},"aliases":{"description":"Additional DNS names in the network.","type":"array","maxItems":32,"items":{"type":"string","minLength":1,"maxLength":253}},"address":{"description":"Static IPv4 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"address6":{"description":"Static IPv6 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"}}}},"hosts":{"description":"Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","minLength":1,"maxLength":45}},"dns":{"description":"DNS servers for names outside its networks. Queries are sent from the workload, so egress must allow them. Default: those of the daemon.","type":"array","maxItems":3,"items":{"type":"string","format":"ip"}},"bandwidth":{"description":"Bandwidth limits for each network interface.","type":"object","additionalProperties":false,"properties":{"ingress":{"description":"Incoming bytes per second, such as 10Mi.","type":["string","integer"],"format":"bytes"},"egress":{"description":"Outgoing bytes per second.","type":["string","integer"],"format":"bytes"}}},"egress":{"description":"Allowed outbound destinations: all, none, or a list.","default":"none","oneOf":[{"type":"string","enum":["none","all"]},{"type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["to"],"properties":{"to":{"description":"A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16.","type":"string","minLength":1,"maxLength":253},"ports":{"description":"Ports such as 443 or 8000-8100. Default: all.","type":"array","maxItems":64,"items":{"oneOf":[{"type":"integer","minimum":1,"maximum":65535},{"type":"string","minLength":1,"maxLength":11}]}},"protocol":{"description":"Protocol to allow. Default: TCP and UDP.","type":"string","enum":["tcp","udp"]}}}}]}}},"isolation":{"description":"namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine.","type":"string","enum":["namespaces","machine"]},"stopped":{"description":"Stop the cell's processes and release its ports, memory and volumes. Its writable layer is kept.","type":"boolean"},"paused":{"description":"Freeze every process of the cell.","type":"boolean","default":false},"image":{"description":"Alias of root.image.","x-alias":"root/image","type":"string","minLength":1,"maxLength":512}}}"##)
    /// An isolated environment on a node: namespaces, a root file system and limits that its processes share.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(limits: V1.Cell.Spec.Limits? = nil, namespaces: V1.Cell.Spec.Namespaces? = nil, root: V1.Cell.Spec.Root? = nil, mounts: [V1.Cell.Spec.Mount]? = nil, hostname: String? = nil, domainname: String? = nil, sysctls: Members<String>? = nil, devices: [V1.Cell.Spec.Device]? = nil, container: Bool? = nil, hasInit: Bool? = nil, noNewPrivileges: Bool? = nil, strictReadOnly: Bool? = nil, privileged: Bool? = nil, daemon: Bool? = nil, identity: Bool? = nil, replica: Bool? = nil, pod: Bool? = nil, initContainers: [String]? = nil, containers: [String]? = nil, emptyDirs: [V1.Cell.Spec.EmptyDir]? = nil, shmSize: JSON? = nil, autoRemove: Bool? = nil, services: [V1.Cell.Spec.Service]? = nil, ports: [V1.Cell.Spec.Port]? = nil, network: V1.Cell.Spec.Network? = nil, isolation: V1.Cell.Spec.Isolation? = nil, stopped: Bool? = nil, paused: Bool? = nil) {
        object = [:]
        object.add("limits", limits)
        object.add("namespaces", namespaces)
        object.add("root", root)
        object.add("mounts", mounts)
        object.add("hostname", hostname)
        object.add("domainname", domainname)
        object.add("sysctls", sysctls)
        object.add("devices", devices)
        object.add("container", container)
        object.add("init", hasInit)
        object.add("noNewPrivileges", noNewPrivileges)
        object.add("strictReadOnly", strictReadOnly)
        object.add("privileged", privileged)
        object.add("daemon", daemon)
        object.add("identity", identity)
        object.add("replica", replica)
        object.add("pod", pod)
        object.add("initContainers", initContainers)
        object.add("containers", containers)
        object.add("emptyDirs", emptyDirs)
        object.add("shmSize", shmSize)
        object.add("autoRemove", autoRemove)
        object.add("services", services)
        object.add("ports", ports)
        object.add("network", network)
        object.add("isolation", isolation)
        object.add("stopped", stopped)
        object.add("paused", paused)
      }
      public enum Field: String, CaseIterable, Sendable { case limits, namespaces, root, mounts, hostname, domainname, sysctls, devices, container, hasInit = "init", noNewPrivileges, strictReadOnly, privileged, daemon, identity, replica, pod, initContainers, containers, emptyDirs, shmSize, autoRemove, services, ports, network, isolation, stopped, paused }
      /// Limits for all processes of the cell together. Default: no limits.
      public var limits: V1.Cell.Spec.Limits { get { object.value("limits", or: [:]) } set { object.set("limits", newValue) } }
      /// Kernel namespaces to create for the cell. If one is false, the cell shares the node's.
      public var namespaces: V1.Cell.Spec.Namespaces { get { object.value("namespaces", or: [:]) } set { object.set("namespaces", newValue) } }
      /// The root file system.
      public var root: V1.Cell.Spec.Root { get { object.value("root", or: [:]) } set { object.set("root", newValue) } }
      /// Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it.
      public var mounts: [V1.Cell.Spec.Mount] { get { object.value("mounts", or: []) } set { object.set("mounts", newValue) } }
      /// Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1.
      public var hostname: String? { get { object.value("hostname") } set { object.set("hostname", newValue) } }
      /// NIS domain name inside the cell. Default: the node's.
      public var domainname: String? { get { object.value("domainname") } set { object.set("domainname", newValue) } }
      /// Kernel settings of the cell's own namespaces, such as net.core.somaxconn.
      public var sysctls: Members<String> { get { object.value("sysctls", or: nil) } set { object.set("sysctls", newValue) } }
      /// Devices of the node that the cell may read and write. They have the same mode and owners as on the node.
      public var devices: [V1.Cell.Spec.Device] { get { object.value("devices", or: nil) } set { object.set("devices", newValue) } }
      /// Run the image as container engines do: the process main is PID 1 and gets fresh mounts at each start, and setuid programs work within the user namespace. Set by aether run, and by pods.
      public var container: Bool? { get { object.value("container") } set { object.set("container", newValue) } }
      /// In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans.
      public var hasInit: Bool? { get { object.value("init") } set { object.set("init", newValue) } }
      /// In a container: setuid programs such as sudo, and file capabilities, have no effect.
      public var noNewPrivileges: Bool? { get { object.value("noNewPrivileges") } set { object.set("noNewPrivileges", newValue) } }
      /// In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable.
      public var strictReadOnly: Bool? { get { object.value("strictReadOnly") } set { object.set("strictReadOnly", newValue) } }
      /// In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators.
      public var privileged: Bool? { get { object.value("privileged") } set { object.set("privileged", newValue) } }
      /// Give the cell an identity and Aether's programs. A process without a command then runs a nested aetherd on port 7443.
      public var daemon: Bool? { get { object.value("daemon") } set { object.set("daemon", newValue) } }
      /// Give the cell a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. The containers of a pod share its identity.
      public var identity: Bool? { get { object.value("identity") } set { object.set("identity", newValue) } }
      /// Marks the cell as one of several replicas NAME/... that share their ports. While ready, they resolve as NAME in their network. Set by deployments and pods.
      public var replica: Bool? { get { object.value("replica") } set { object.set("replica", newValue) } }
      /// Marks the cell as a pod: its child cells are containers that share its network, IPC, host name and users. It has no root file system or processes itself. Set by pods.
      public var pod: Bool? { get { object.value("pod") } set { object.set("pod", newValue) } }
      /// In a pod: child cells whose main processes run to completion one at a time before the containers start, and again when the pod is recreated. Set by pods.
      public var initContainers: [String] { get { object.value("initContainers", or: nil) } set { object.set("initContainers", newValue) } }
      /// In a pod: child cells whose main processes start in this order and stop in reverse order. The pod's ports accept clients while all are ready. Set by pods.
      public var containers: [String] { get { object.value("containers", or: nil) } set { object.set("containers", newValue) } }
      /// Directories that the containers of a pod can mount. They are empty at first, and last as long as the replica.
      public var emptyDirs: [V1.Cell.Spec.EmptyDir] { get { object.value("emptyDirs", or: nil) } set { object.set("emptyDirs", newValue) } }
      /// Size of /dev/shm, which the containers of a pod share. Default: 64Mi. In bytes.
      public var shmSize: Int64? { object.quantity("shmSize", .bytes) }
      /// Delete the cell when all its processes have exited and will not be restarted.
      public var autoRemove: Bool? { get { object.value("autoRemove") } set { object.set("autoRemove", newValue) } }
      /// Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service.
      public var services: [V1.Cell.Spec.Service] { get { object.value("services", or: nil) } set { object.set("services", newValue) } }
      /// Ports of the cell that are published on the node.
      public var ports: [V1.Cell.Spec.Port] { get { object.value("ports", or: []) } set { object.set("ports", newValue) } }
      /// Network access beyond the cell's loopback. Default: none.
      public var network: V1.Cell.Spec.Network? { get { object.value("network") } set { object.set("network", newValue) } }
      /// namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine.
      public var isolation: V1.Cell.Spec.Isolation? { get { object.value("isolation") } set { object.set("isolation", newValue) } }
      /// Stop the cell's processes and release its ports, memory and volumes. Its writable layer is kept.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// Freeze every process of the cell.
      public var paused: Bool { get { object.value("paused", or: false) } set { object.set("paused", newValue) } }
      public struct Limits: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(cpu: JSON? = nil, cpuQuota: Int64? = nil, cpuPeriod: Int64? = nil, cpuWeight: Int64? = nil, cpus: String? = nil, memoryNodes: String? = nil, memory: JSON? = nil, memoryHigh: JSON? = nil, memoryLow: JSON? = nil, memoryMin: JSON? = nil, swap: JSON? = nil, hugePages: Members<JSON>? = nil, ioWeight: Int64? = nil, io: [V1.Cell.Spec.Limits.IoItem]? = nil, processes: Int64? = nil) {
          object = [:]
          object.add("cpu", cpu)
          object.add("cpuQuota", cpuQuota)
          object.add("cpuPeriod", cpuPeriod)
          object.add("cpuWeight", cpuWeight)
          object.add("cpus", cpus)
          object.add("memoryNodes", memoryNodes)
          object.add("memory", memory)
          object.add("memoryHigh", memoryHigh)
          object.add("memoryLow", memoryLow)
          object.add("memoryMin", memoryMin)
          object.add("swap", swap)
          object.add("hugePages", hugePages)
          object.add("ioWeight", ioWeight)
          object.add("io", io)
          object.add("processes", processes)
        }
        public enum Field: String, CaseIterable, Sendable { case cpu, cpuQuota, cpuPeriod, cpuWeight, cpus, memoryNodes, memory, memoryHigh, memoryLow, memoryMin, swap, hugePages, ioWeight, io, processes }
        /// CPU time in cores, such as 0.5 or 500m. In thousandths of a core.
        public var cpu: Int64? { object.quantity("cpu", .cpu) }
        /// CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu.
        public var cpuQuota: Int64? { get { object.value("cpuQuota") } set { object.set("cpuQuota", newValue) } }
        /// Length of a period in microseconds. Default: 100000.
        public var cpuPeriod: Int64? { get { object.value("cpuPeriod") } set { object.set("cpuPeriod", newValue) } }
        /// Relative share of CPU time when the cores are busy.
        public var cpuWeight: Int64? { get { object.value("cpuWeight") } set { object.set("cpuWeight", newValue) } }
        /// CPU cores that the cell may use, such as 0-3,6. Default: all.
        public var cpus: String? { get { object.value("cpus") } set { object.set("cpus", newValue) } }
        /// NUMA memory nodes that the cell may use, such as 0. Default: all.
        public var memoryNodes: String? { get { object.value("memoryNodes") } set { object.set("memoryNodes", newValue) } }
        /// Maximum memory. Above it the kernel kills a process (OOM). In bytes.
        public var memory: Int64? { object.quantity("memory", .bytes) }
        /// Throttling threshold: above it, processes are slowed down and their memory is reclaimed. In bytes.
        public var memoryHigh: Int64? { object.quantity("memoryHigh", .bytes) }
        /// Memory that is reclaimed only when none can be reclaimed elsewhere. In bytes.
        public var memoryLow: Int64? { object.quantity("memoryLow", .bytes) }
        /// Memory that is never reclaimed. In bytes.
        public var memoryMin: Int64? { object.quantity("memoryMin", .bytes) }
        /// Swap in addition to limits.memory, which must be set. Default: none. In bytes.
        public var swap: Int64? { object.quantity("swap", .bytes) }
        /// Memory in huge pages, by page size: {2Mi: 64Mi}. Default: no limit.
        public var hugePages: Members<JSON> { get { object.value("hugePages", or: nil) } set { object.set("hugePages", newValue) } }
        /// Relative share of disk time when disks are busy.
        public var ioWeight: Int64? { get { object.value("ioWeight") } set { object.set("ioWeight", newValue) } }
        /// Per-disk I/O limits.
        public var io: [V1.Cell.Spec.Limits.IoItem] { get { object.value("io", or: nil) } set { object.set("io", newValue) } }
        /// Maximum number of processes and threads.
        public var processes: Int64? { get { object.value("processes") } set { object.set("processes", newValue) } }
        public struct IoItem: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(device: String, readBytes: JSON? = nil, writeBytes: JSON? = nil, reads: Int64? = nil, writes: Int64? = nil) {
            object = [:]
            object.add("device", device)
            object.add("readBytes", readBytes)
            object.add("writeBytes", writeBytes)
            object.add("reads", reads)
            object.add("writes", writes)
          }
          public enum Field: String, CaseIterable, Sendable { case device, readBytes, writeBytes, reads, writes }
          /// Major and minor device number, such as 8:0 (see lsblk).
          public var device: String { get { object.value("device", or: nil) } set { object.set("device", newValue) } }
          /// Bytes read per second. In bytes.
          public var readBytes: Int64? { object.quantity("readBytes", .bytes) }
          /// Bytes written per second. In bytes.
          public var writeBytes: Int64? { object.quantity("writeBytes", .bytes) }
          /// Read operations per second.
          public var reads: Int64? { get { object.value("reads") } set { object.set("reads", newValue) } }
          /// Write operations per second.
          public var writes: Int64? { get { object.value("writes") } set { object.set("writes", newValue) } }
        }
      }
      public struct Namespaces: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(mount: Bool? = nil, pid: Bool? = nil, network: Bool? = nil, ipc: Bool? = nil, uts: Bool? = nil, cgroup: Bool? = nil, user: Bool? = nil) {
          object = [:]
          object.add("mount", mount)
          object.add("pid", pid)
          object.add("network", network)
          object.add("ipc", ipc)
          object.add("uts", uts)
          object.add("cgroup", cgroup)
          object.add("user", user)
        }
        public enum Field: String, CaseIterable, Sendable { case mount, pid, network, ipc, uts, cgroup, user }
        /// File system mounts.
        public var mount: Bool { get { object.value("mount", or: true) } set { object.set("mount", newValue) } }
        /// Process ids.
        public var pid: Bool { get { object.value("pid", or: true) } set { object.set("pid", newValue) } }
        /// Network interfaces, addresses and ports.
        public var network: Bool { get { object.value("network", or: true) } set { object.set("network", newValue) } }
        /// System V IPC and message queues.
        public var ipc: Bool { get { object.value("ipc", or: true) } set { object.set("ipc", newValue) } }
        /// Hostname.
        public var uts: Bool { get { object.value("uts", or: true) } set { object.set("uts", newValue) } }
        /// View of control groups.
        public var cgroup: Bool { get { object.value("cgroup", or: true) } set { object.set("cgroup", newValue) } }
        /// User and group IDs: user 0 in the cell owns nothing outside it. If false, user 0 is the node's root.
        public var user: Bool { get { object.value("user", or: true) } set { object.set("user", newValue) } }
      }
      public struct Root: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(path: String? = nil, image: String? = nil, pull: V1.Cell.Spec.Root.Pull? = nil, mode: V1.Cell.Spec.Root.Mode? = nil) {
          object = [:]
          object.add("path", path)
          object.add("image", image)
          object.add("pull", pull)
          object.add("mode", mode)
        }
        public enum Field: String, CaseIterable, Sendable { case path, image, pull, mode }
        /// Directory on the node. Default: /, unless there is an image.
        public var path: String? { get { object.value("path") } set { object.set("path", newValue) } }
        /// Container image, such as debian:12, ghcr.io/owner/name@sha256:… or an imported image.
        public var image: String? { get { object.value("image") } set { object.set("image", newValue) } }
        /// When to pull the image from its registry.
        public var pull: V1.Cell.Spec.Root.Pull? { get { object.value("pull") } set { object.set("pull", newValue) } }
        /// readOnly: no writes. overlay: writes go to a layer that lasts as long as the cell. readWrite: writes change the directory on the node. Default: overlay for images, otherwise readOnly.
        public var mode: V1.Cell.Spec.Root.Mode? { get { object.value("mode") } set { object.set("mode", newValue) } }
        public enum Pull: String, StringEnum {
          case missing = "missing"
          case always = "always"
          case never = "never"
        }
        public enum Mode: String, StringEnum {
          case readOnly = "readOnly"
          case overlay = "overlay"
          case readWrite = "readWrite"
        }
      }
      public struct Mount: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(source: String? = nil, target: String, mode: V1.Cell.Spec.Mount.Mode? = nil, keepOwners: Bool? = nil, propagation: V1.Cell.Spec.Mount.Propagation? = nil, volume: String? = nil, subPath: String? = nil, copy: Bool? = nil, secret: String? = nil, key: String? = nil, permissions: String? = nil, user: Int64? = nil, group: Int64? = nil, config: String? = nil, emptyDir: String? = nil, tmpfs: JSON? = nil, noexec: Bool? = nil) {
          object = [:]
          object.add("source", source)
          object.add("target", target)
          object.add("mode", mode)
          object.add("keepOwners", keepOwners)
          object.add("propagation", propagation)
          object.add("volume", volume)
          object.add("subPath", subPath)
          object.add("copy", copy)
          object.add("secret", secret)
          object.add("key", key)
          object.add("permissions", permissions)
          object.add("user", user)
          object.add("group", group)
          object.add("config", config)
          object.add("emptyDir", emptyDir)
          object.add("tmpfs", tmpfs)
          object.add("noexec", noexec)
        }
        public enum Field: String, CaseIterable, Sendable { case source, target, mode, keepOwners, propagation, volume, subPath, copy, secret, key, permissions, user, group, config, emptyDir, tmpfs, noexec }
        /// Directory or file on the node.
        public var source: String? { get { object.value("source") } set { object.set("source", newValue) } }
        /// Mount point inside the cell.
        public var target: String { get { object.value("target", or: nil) } set { object.set("target", newValue) } }
        public var mode: V1.Cell.Spec.Mount.Mode? { get { object.value("mode") } set { object.set("mode", newValue) } }
        /// If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts.
        public var keepOwners: Bool? { get { object.value("keepOwners") } set { object.set("keepOwners", newValue) } }
        /// rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node.
        public var propagation: V1.Cell.Spec.Mount.Propagation? { get { object.value("propagation") } set { object.set("propagation", newValue) } }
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
        /// Name of a directory that the containers of the pod share.
        public var emptyDir: String? { get { object.value("emptyDir") } set { object.set("emptyDir", newValue) } }
        /// Size of an in-memory file system, empty at the start. In bytes.
        public var tmpfs: Int64? { object.quantity("tmpfs", .bytes) }
        /// Programs in it cannot be run.
        public var noexec: Bool? { get { object.value("noexec") } set { object.set("noexec", newValue) } }
        public enum Mode: String, StringEnum {
          case readOnly = "readOnly"
          case readWrite = "readWrite"
        }
        public enum Propagation: String, StringEnum {
          case rprivate = "rprivate"
          case rslave = "rslave"
          case rshared = "rshared"
        }
      }
      public struct Device: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(source: String, target: String? = nil) {
          object = [:]
          object.add("source", source)
          object.add("target", target)
        }
        public enum Field: String, CaseIterable, Sendable { case source, target }
        /// Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all.
        public var source: String { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
        /// Path inside the cell. Default: the same as on the node.
        public var target: String? { get { object.value("target") } set { object.set("target", newValue) } }
      }
      public struct EmptyDir: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, medium: V1.Cell.Spec.EmptyDir.Medium? = nil, size: JSON? = nil) {
          object = [:]
          object.add("name", name)
          object.add("medium", medium)
          object.add("size", size)
        }
        public enum Field: String, CaseIterable, Sendable { case name, medium, size }
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Storage medium. memory counts towards the limits of the writer, and is cleared by a reboot.
        public var medium: V1.Cell.Spec.EmptyDir.Medium { get { object.value("medium", or: "disk") } set { object.set("medium", newValue) } }
        /// Size limit; writes beyond it fail. Required with memory. On disk, it is at least 16Mi, and unlimited by default. In bytes.
        public var size: Int64? { object.quantity("size", .bytes) }
        public enum Medium: String, StringEnum {
          case disk = "disk"
          case memory = "memory"
        }
      }
      public struct Service: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, port: Int64, protocol: V1.Cell.Spec.Service.ProtocolValue? = nil, check: V1.Cell.Spec.Service.Check? = nil) {
          object = [:]
          object.add("name", name)
          object.add("port", port)
          object.add("protocol", `protocol`)
          object.add("check", check)
        }
        public enum Field: String, CaseIterable, Sendable { case name, port, `protocol`, check }
        /// Name of the service. Several cells may announce the same name.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Port inside the cell.
        public var port: Int64 { get { object.value("port", or: nil) } set { object.set("port", newValue) } }
        public var `protocol`: V1.Cell.Spec.Service.ProtocolValue { get { object.value("protocol", or: "tcp") } set { object.set("protocol", newValue) } }
        /// Health check. Without http, grpc or exec, it checks that a TCP port accepts a connection.
        public var check: V1.Cell.Spec.Service.Check { get { object.value("check", or: [:]) } set { object.set("check", newValue) } }
        public enum ProtocolValue: String, StringEnum {
          case tcp = "tcp"
          case udp = "udp"
        }
        public struct Check: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(http: String? = nil, grpc: String? = nil, exec: [String]? = nil, port: Int64? = nil, interval: JSON? = nil, timeout: JSON? = nil, failures: Int64? = nil) {
            object = [:]
            object.add("http", http)
            object.add("grpc", grpc)
            object.add("exec", exec)
            object.add("port", port)
            object.add("interval", interval)
            object.add("timeout", timeout)
            object.add("failures", failures)
          }
          public enum Field: String, CaseIterable, Sendable { case http, grpc, exec, port, interval, timeout, failures }
          /// Path for an HTTP GET, which must return a status from 200 to 399.
          public var http: String? { get { object.value("http") } set { object.set("http", newValue) } }
          /// Service that grpc.health.v1 must report as serving; empty for the whole server.
          public var grpc: String? { get { object.value("grpc") } set { object.set("grpc", newValue) } }
          /// Command that must exit with status 0.
          public var exec: [String] { get { object.value("exec", or: nil) } set { object.set("exec", newValue) } }
          /// TCP port to check. Default: the service's port.
          public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
          /// Interval between checks.
          public var interval: Duration { object.value("interval", or: "5s") }
          /// Time after which a check fails.
          public var timeout: Duration { object.value("timeout", or: "2s") }
          /// Consecutive failed checks after which a healthy service is unhealthy.
          public var failures: Int64 { get { object.value("failures", or: 2) } set { object.set("failures", newValue) } }
        }
      }
      public struct Port: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(protocol: V1.Cell.Spec.Port.ProtocolValue? = nil, clientAddress: V1.Cell.Spec.Port.ClientAddress? = nil, loopback: Bool? = nil, direct: Bool? = nil, port: Int64, hostPort: Int64, hostAddress: String? = nil, count: Int64? = nil) {
          object = [:]
          object.add("protocol", `protocol`)
          object.add("clientAddress", clientAddress)
          object.add("loopback", loopback)
          object.add("direct", direct)
          object.add("port", port)
          object.add("hostPort", hostPort)
          object.add("hostAddress", hostAddress)
          object.add("count", count)
        }
        public enum Field: String, CaseIterable, Sendable { case `protocol`, clientAddress, loopback, direct, port, hostPort, hostAddress, count }
        /// Protocol of the port. http is TCP with HTTP/1, where clients are asked to reconnect before a process is stopped.
        public var `protocol`: V1.Cell.Spec.Port.ProtocolValue { get { object.value("protocol", or: "tcp") } set { object.set("protocol", newValue) } }
        /// Source address that the program sees. keep (the default): the client's address. hidden: connections from other hosts come from 192.0.0.6. proxyProtocol: like hidden, and connections start with a PROXY protocol header.
        public var clientAddress: V1.Cell.Spec.Port.ClientAddress? { get { object.value("clientAddress") } set { object.set("clientAddress", newValue) } }
        /// Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either.
        public var loopback: Bool? { get { object.value("loopback") } set { object.set("loopback", newValue) } }
        /// The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses.
        public var direct: Bool? { get { object.value("direct") } set { object.set("direct", newValue) } }
        /// Port inside the cell.
        public var port: Int64 { get { object.value("port", or: nil) } set { object.set("port", newValue) } }
        /// Port on the node.
        public var hostPort: Int64 { get { object.value("hostPort", or: nil) } set { object.set("hostPort", newValue) } }
        /// Address on the node.
        public var hostAddress: String { get { object.value("hostAddress", or: "127.0.0.1") } set { object.set("hostAddress", newValue) } }
        /// Publishes this many consecutive ports, beginning at port and hostPort. Default: 1.
        public var count: Int64? { get { object.value("count") } set { object.set("count", newValue) } }
        public enum ProtocolValue: String, StringEnum {
          case tcp = "tcp"
          case udp = "udp"
          case http = "http"
        }
        public enum ClientAddress: String, StringEnum {
          case hidden = "hidden"
          case keep = "keep"
          case proxyProtocol = "proxyProtocol"
        }
      }
      public struct Network: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String? = nil, aliases: [String]? = nil, address: String? = nil, address6: String? = nil, others: [V1.Cell.Spec.Network.Other]? = nil, hosts: Members<String>? = nil, dns: [String]? = nil, bandwidth: V1.Cell.Spec.Network.Bandwidth? = nil, egress: TextOr<[V1.Cell.Spec.Network.EgressItem]>? = nil) {
          object = [:]
          object.add("name", name)
          object.add("aliases", aliases)
          object.add("address", address)
          object.add("address6", address6)
          object.add("others", others)
          object.add("hosts", hosts)
          object.add("dns", dns)
          object.add("bandwidth", bandwidth)
          object.add("egress", egress)
        }
        public enum Field: String, CaseIterable, Sendable { case name, aliases, address, address6, others, hosts, dns, bandwidth, egress }
        /// Name of one of the owner's private networks. Its cells reach each other by name; other owners' cells cannot join it.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// Additional DNS names in the network.
        public var aliases: [String] { get { object.value("aliases", or: nil) } set { object.set("aliases", newValue) } }
        /// Static IPv4 address in the range of a declared Network. Default: assigned by the node.
        public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
        /// Static IPv6 address in the range of a declared Network. Default: assigned by the node.
        public var address6: String? { get { object.value("address6") } set { object.set("address6", newValue) } }
        /// Additional networks, each of which must be a declared Network.
        public var others: [V1.Cell.Spec.Network.Other] { get { object.value("others", or: nil) } set { object.set("others", newValue) } }
        /// Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network.
        public var hosts: Members<String> { get { object.value("hosts", or: nil) } set { object.set("hosts", newValue) } }
        /// DNS servers for names outside its networks. Queries are sent from the workload, so egress must allow them. Default: those of the daemon.
        public var dns: [String] { get { object.value("dns", or: nil) } set { object.set("dns", newValue) } }
        /// Bandwidth limits for each network interface.
        public var bandwidth: V1.Cell.Spec.Network.Bandwidth? { get { object.value("bandwidth") } set { object.set("bandwidth", newValue) } }
        /// Allowed outbound destinations: all, none, or a list.
        public var egress: TextOr<[V1.Cell.Spec.Network.EgressItem]> { get { object.value("egress", or: "none") } set { object.set("egress", newValue) } }
        public struct Other: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, aliases: [String]? = nil, address: String? = nil, address6: String? = nil) {
            object = [:]
            object.add("name", name)
            object.add("aliases", aliases)
            object.add("address", address)
            object.add("address6", address6)
          }
          public enum Field: String, CaseIterable, Sendable { case name, aliases, address, address6 }
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// Additional DNS names in the network.
          public var aliases: [String] { get { object.value("aliases", or: nil) } set { object.set("aliases", newValue) } }
          /// Static IPv4 address in the range of a declared Network. Default: assigned by the node.
          public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
          /// Static IPv6 address in the range of a declared Network. Default: assigned by the node.
          public var address6: String? { get { object.value("address6") } set { object.set("address6", newValue) } }
        }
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
          public init(to: String, ports: [TextOr<Int64>]? = nil, protocol: V1.Cell.Spec.Network.EgressItem.ProtocolValue? = nil) {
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
          public var `protocol`: V1.Cell.Spec.Network.EgressItem.ProtocolValue? { get { object.value("protocol") } set { object.set("protocol", newValue) } }
          public typealias ProtocolValue = V1.Cell.Spec.Service.ProtocolValue
        }
      }
      public enum Isolation: String, StringEnum {
        case namespaces = "namespaces"
        case machine = "machine"
      }
    }
    public static let kind = "Cell"
    /// Phases: Pending, Creating, Running, Paused, Degraded, Failed, Stopping, Stopped, Terminating
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Cell.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, readyAt: Timestamp? = nil, addresses: [String]? = nil, processes: V1.Cell.Status.Processes? = nil, backups: [String]? = nil, layer: String? = nil, filesLostAt: Timestamp? = nil, ports: [V1.PortClaim]? = nil, restarts: Int64? = nil) {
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
        object.add("readyAt", readyAt)
        object.add("addresses", addresses)
        object.add("processes", processes)
        object.add("backups", backups)
        object.add("layer", layer)
        object.add("filesLostAt", filesLostAt)
        object.add("ports", ports)
        object.add("restarts", restarts)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, readyAt, addresses, processes, backups, layer, filesLostAt, ports, restarts }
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
      public var usage: V1.Cell.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// When the cell was created on the node
      public var readyAt: Timestamp? { get { object.value("readyAt") } set { object.set("readyAt", newValue) } }
      public var addresses: [String] { get { object.value("addresses", or: nil) } set { object.set("addresses", newValue) } }
      public var processes: V1.Cell.Status.Processes? { get { object.value("processes") } set { object.set("processes", newValue) } }
      /// Backups that have paused the cell
      public var backups: [String] { get { object.value("backups", or: nil) } set { object.set("backups", newValue) } }
      /// Set while the cell has files in its writable layer
      public var layer: String? { get { object.value("layer") } set { object.set("layer", newValue) } }
      /// When a replica's cell last started without the files that it had written over its image
      public var filesLostAt: Timestamp? { get { object.value("filesLostAt") } set { object.set("filesLostAt", newValue) } }
      public var ports: [V1.PortClaim] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
      /// Total restarts of all processes in the cell
      public var restarts: Int64 { get { object.value("restarts", or: 0) } set { object.set("restarts", newValue) } }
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
      public struct Processes: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(total: Int64, running: Int64, summary: String? = nil) {
          object = [:]
          object.add("total", total)
          object.add("running", running)
          object.add("summary", summary)
        }
        public enum Field: String, CaseIterable, Sendable { case total, running, summary }
        /// Declared processes
        public var total: Int64 { get { object.value("total", or: nil) } set { object.set("total", newValue) } }
        public var running: Int64 { get { object.value("running", or: nil) } set { object.set("running", newValue) } }
        /// Running and declared processes, such as 0/1
        public var summary: String? { get { object.value("summary") } set { object.set("summary", newValue) } }
      }
    }
  }
}
