// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Deployment: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Deployment","title":"Deployment","description":"Replicas of a program behind the same ports, each in its own cell. A change triggers a rolling update.","type":"object","additionalProperties":false,"properties":{"replicas":{"description":"Number of replicas.","type":"integer","minimum":0,"maximum":100,"default":1},"everyNode":{"description":"Runs one replica on each node that metadata.placement allows, instead of a number of replicas.","type":"boolean"},"replicaVolumes":{"description":"Volumes of which each replica has its own. A mount of the volume data in replica 2 of db gets the volume db-data-2, which is created when needed and never deleted automatically.","type":"array","maxItems":8,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"The name by which mounts refer to it.","type":"string","minLength":1,"maxLength":32},"size":{"description":"Size of each volume, at least 16Mi. Raising it grows the existing volumes. Default: no limit.","type":["string","integer"],"format":"bytes"}}}},"shareVolumes":{"description":"Lets several replicas write to the same volumes at once. Without it, a volume that a single replica has written gets no second writer: more replicas are refused, and an update stops the old replica first.","type":"boolean"},"stopped":{"description":"Stops all replicas. Set by aether stop and aether start.","type":"boolean"},"cell":{"type":"object","additionalProperties":false,"properties":{"limits":{"examples":[{"cpu":"500m","memory":"256Mi"}],"description":"Limits for all processes of the cell together. Default: no limits.","type":"object","additionalProperties":false,"default":{},"properties":{"cpu":{"description":"CPU time in cores, such as 0.5 or 500m.","type":["string","number"],"format":"cpu"},"cpuQuota":{"description":"CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu.","type":"integer","minimum":1000,"maximum":4096000000},"cpuPeriod":{"description":"Length of a period in microseconds. Default: 100000.","type":"integer","minimum":1000,"maximum":1000000},"cpuWeight":{"description":"Relative share of CPU time when the cores are busy.","type":"integer","minimum":1,"maximum":10000},"cpus":{"description":"CPU cores that the cell may use, such as 0-3,6. Default: all.","type":"string","minLength":1,"maxLength":1024},"memoryNodes":{"description":"NUMA memory nodes that the cell may use, such as 0. Default: all.","type":"string","minLength":1,"maxLength":1024},"memory":{"description":"Maximum memory. Above it the kernel kills a process (OOM).","type":["string","integer"],"format":"bytes"},"memoryHigh":{"description":"Throttling threshold: above it, processes are slowed down and their memory is reclaimed.","type":["string","integer"],"format":"bytes"},"memoryLow":{"description":"Memory that is reclaimed only when none can be reclaimed elsewhere.","type":["string","integer"],"format":"bytes"},"memoryMin":{"description":"Memory that is never reclaimed.","type":["string","integer"],"format":"bytes"},"swap":{"description":"Swap in addition to limits.memory, which must be set. Default: none.","type":["string","integer"],"format":"bytes"},"hugePages":{"description":"Memory in huge pages, by page size: {2Mi: 64Mi}. Default: no limit.","type":"object","maxProperties":8,"additionalProperties":{"type":["string","integer"],"format":"bytes"}},"ioWeight":{"description":"Relative share of disk time when disks are busy.","type":"integer","minimum":1,"maximum":10000},"io":{"description":"Per-disk I/O limits.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["device"],"properties":{"device":{"description":"Major and minor device number, such as 8:0 (see lsblk).","type":"string","minLength":3,"maxLength":21},"readBytes":{"description":"Bytes read per second.","type":["string","integer"],"format":"bytes"},"writeBytes":{"description":"Bytes written per second.","type":["string","integer"],"format":"bytes"},"reads":{"description":"Read operations per second.","type":"integer","minimum":1,"maximum":4294967295},"writes":{"description":"Write operations per second.","type":"integer","minimum":1,"maximum":4294967295}}}},"processes":{"description":"Maximum number of processes and threads.","type":"integer","minimum":1,"maximum":4194304}}},"namespaces":{"description":"Kernel namespaces to create for the cell. If one is false, the cell shares the node's.","type":"object","additionalProperties":false,"default":{},"properties":{"mount":{"type":"boolean","default":true,"description":"File system mounts."},"pid":{"type":"boolean","default":true,"description":"Process ids."},"network":{"type":"boolean","default":true,"description":"Network interfaces, addresses and ports."},"ipc":{"type":"boolean","default":true,"description":"System V IPC and message queues."},"uts":{"type":"boolean","default":true,"description":"Hostname."},"cgroup":{"type":"boolean","default":true,"description":"View of control groups."},"user":{"type":"boolean","default":true,"description":"User and group IDs: user 0 in the cell owns nothing outside it. If false, user 0 is the node's root."}}},"root":{"examples":[{"image":"debian:12"}],"description":"The root file system.","type":"object","additionalProperties":false,"default":{},"properties":{"path":{"description":"Directory on the node. Default: /, unless there is an image.","type":"string","format":"absolute-path"},"image":{"description":"Container image, such as debian:12, ghcr.io/owner/name@sha256:… or an imported image.","type":"string","minLength":1,"maxLength":512},"pull":{"description":"When to pull the image from its registry.","type":"string","enum":["missing","always","never"]},"mode":{"description":"readOnly: no writes. overlay: writes go to a layer that lasts as long as the cell. readWrite: writes change the directory on the node. Default: overlay for images, otherwise readOnly.","type":"string","enum":["readOnly","overlay","readWrite"]}}},"mounts":{"examples":[[{"volume":"data","target":"/data"}]],"description":"Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it.","type":"array","default":[],"maxItems":64,"items":{"oneOf":[{"type":"object","additionalProperties":false,"required":["source","target"],"properties":{"source":{"description":"Directory or file on the node.","type":"string","format":"absolute-path"},"target":{"description":"Mount point inside the cell.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readOnly"},"keepOwners":{"description":"If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts.","type":"boolean"},"propagation":{"description":"rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node.","type":"string","enum":["rprivate","rslave","rshared"]}}},{"type":"object","additionalProperties":false,"required":["volume","target"],"properties":{"volume":{"description":"Name of a volume.","type":"string","format":"resource-name","x-refers-to":"Volume"},"target":{"description":"Mount point inside the cell.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readWrite"},"subPath":{"description":"Directory or file in the volume to mount instead of all of it. A missing one is created as a directory.","type":"string","minLength":1,"maxLength":1024},"copy":{"description":"Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath.","type":"boolean"}}},{"type":"object","additionalProperties":false,"required":["secret","target"],"properties":{"secret":{"description":"Name of a secret, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Secret"},"target":{"description":"Directory inside the cell; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294}}},{"type":"object","additionalProperties":false,"required":["config","target"],"properties":{"config":{"description":"Name of a config, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Config"},"target":{"description":"Directory inside the cell; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":4294967294}}},{"type":"object","additionalProperties":false,"required":["emptyDir","target"],"properties":{"emptyDir":{"description":"Name of a directory that the containers of the pod share.","type":"string","minLength":1,"maxLength":63},"target":{"description":"Mount point inside the container.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readWrite"}}},{"type":"object","additionalProperties":false,"required":["tmpfs","target"],"properties":{"tmpfs":{"description":"Size of an in-memory file system, empty at the start.","type":["string","integer"],"format":"bytes"},"target":{"description":"Mount point inside the cell.","type":"string","format":"absolute-path"},"permissions":{"description":"Mode of its top directory, in octal. Default: \"1777\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"Owner of its top directory. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"group":{"description":"Group of its top directory. Default: 0.","type":"integer","minimum":0,"maximum":4294967294},"noexec":{"description":"Programs in it cannot be run.","type":"boolean"}}}]}},"hostname":{"description":"Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1.","type":"string","minLength":1,"maxLength":64},"domainname":{"description":"NIS domain name inside the cell. Default: the node's.","type":"string","minLength":1,"maxLength":64},"sysctls":{"description":"Kernel settings of the cell's own namespaces, such as net.core.somaxconn.","type":"object","maxProperties":64,"additionalProperties":{"type":"string","minLength":1,"maxLength":1024}},"devices":{"description":"Devices of the node that the cell may read and write. They have the same mode and owners as on the node.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["source"],"properties":{"source":{"description":"Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all.","type":"string","minLength":1,"maxLength":4095,"examples":["/dev/dri"]},"target":{"description":"Path inside the cell. Default: the same as on the node.","type":"string","format":"absolute-path"}}}},"container":{"description":"Run the image as container engines do: the process main is PID 1 and gets fresh mounts at each start, and setuid programs work within the user namespace. Set by aether run, and by pods.","type":"boolean"},"init":{"description":"In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans.","type":"boolean"},"noNewPrivileges":{"description":"In a container: setuid programs such as sudo, and file capabilities, have no effect.","type":"boolean"},"strictReadOnly":{"description":"In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable.","type":"boolean"},"privileged":{"description":"In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators.","type":"boolean"},"daemon":{"description":"Give the cell an identity and Aether's programs. A process without a command then runs a nested aetherd on port 7443.","type":"boolean"},"identity":{"description":"Give the cell a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. The containers of a pod share its identity.","type":"boolean"},"shmSize":{"description":"Size of /dev/shm, which the containers of a pod share. Default: 64Mi.","type":["string","integer"],"format":"bytes"},"services":{"description":"Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name","port"],"properties":{"name":{"description":"Name of the service. Several cells may announce the same name.","type":"string","minLength":1,"maxLength":62},"port":{"description":"Port inside the cell.","type":"integer","minimum":1,"maximum":65535},"protocol":{"type":"string","enum":["tcp","udp"],"default":"tcp"},"check":{"description":"Health check. Without http, grpc or exec, it checks that a TCP port accepts a connection.","type":"object","additionalProperties":false,"default":{},"properties":{"http":{"description":"Path for an HTTP GET, which must return a status from 200 to 399.","type":"string","maxLength":2048},"grpc":{"description":"Service that grpc.health.v1 must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"TCP port to check. Default: the service's port.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which a healthy service is unhealthy.","type":"integer","minimum":1,"maximum":100,"default":2}}}}}},"ports":{"examples":[[{"port":80,"hostPort":8080}]],"description":"Ports of the cell that are published on the node.","type":"array","default":[],"maxItems":1024,"items":{"type":"object","additionalProperties":false,"required":["port","hostPort"],"properties":{"protocol":{"description":"Protocol of the port. http is TCP with HTTP/1, where clients are asked to reconnect before a process is stopped.","type":"string","enum":["tcp","udp","http"],"default":"tcp"},"clientAddress":{"description":"Source address that the program sees. keep (the default): the client's address. hidden: connections from other hosts come from 192.0.0.6. proxyProtocol: like hidden, and connections start with a PROXY protocol header.","type":"string","enum":["hidden","keep","proxyProtocol"]},"loopback":{"description":"Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either.","type":"boolean"},"direct":{"description":"The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses.","type":"boolean"},"port":{"description":"Port inside the cell.","type":"integer","minimum":1,"maximum":65535},"hostPort":{"description":"Port on the node.","type":"integer","minimum":1,"maximum":65535},"hostAddress":{"description":"Address on the node.","type":"string","format":"ip","default":"127.0.0.1"},"count":{"description":"Publishes this many consecutive ports, beginning at port and hostPort. Default: 1.","type":"integer","minimum":1,"maximum":20000}}}},"network":{"description":"Network access beyond the cell's loopback. Default: none.","type":"object","additionalProperties":false,"properties":{"name":{"description":"Name of one of the owner's private networks. Its cells reach each other by name; other owners' cells cannot join it.","type":"string","minLength":1,"maxLength":63,"x-refers-to":"Network"},"aliases":{"description":"Additional DNS names in the network.","type":"array","maxItems":32,"items":{"type":"string","minLength":1,"maxLength":253}},"address":{"description":"Static IPv4 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"address6":{"description":"Static IPv6 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"others":{"description":"Additional networks, each of which must be a declared Network.","type":"array","maxItems":15,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"type":"string","minLength":1,"maxLength":63,"x-refers-to":"Network"},"aliases":{"description":"Additional DNS names in the network.","type":"array","maxItems":32,"items":{"type":"string","minLength":1,"maxLength":253}},"address":{"description":"Static IPv4 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"address6":{"description":"Static IPv6 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"}}}},"hosts":{"description":"Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","minLength":1,"maxLength":45}},"dns":{"description":"DNS servers for names outside its networks. Queries are sent from the workload, so egress must allow them. Default: those of the daemon.","type":"array","maxItems":3,"items":{"type":"string","format":"ip"}},"bandwidth":{"description":"Bandwidth limits for each network interface.","type":"object","additionalProperties":false,"properties":{"ingress":{"description":"Incoming bytes per second, such as 10Mi.","type":["string","integer"],"format":"bytes"},"egress":{"description":"Outgoing bytes per second.","type":["string","integer"],"format":"bytes"}}},"egress":{"description":"Allowed outbound destinations: all, none, or a list.","default":"none","oneOf":[{"type":"string","enum":["none","all"]},{"type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["to"],"properties":{"to":{"description":"A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16.","type":"string","minLength":1,"maxLength":253},"ports":{"description":"Ports such as 443 or 8000-8100. Default: all.","type":"array","maxItems":64,"items":{"oneOf":[{"type":"integer","minimum":1,"maximum":65535},{"type":"string","minLength":1,"maxLength":11}]}},"protocol":{"description":"Protocol to allow. Default: TCP and UDP.","type":"string","enum":["tcp","udp"]}}}}]}}},"isolation":{"description":"namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine.","type":"string","enum":["namespaces","machine"]},"image":{"description":"Alias of root.image.","x-alias":"root/image","type":"string","minLength":1,"maxLength":512}},"description":"The spec of each replica's cell."},"process":{"type":"object","additionalProperties":false,"properties":{"command":{"examples":[["sh","-c","echo hello"]],"description":"Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image.","type":"array","minItems":1,"maxItems":1024,"items":{"type":"string","maxLength":65536}},"args":{"examples":[["--verbose"]],"description":"Additional arguments. Without command, they replace the image's default arguments.","type":"array","maxItems":1024,"items":{"type":"string","maxLength":65536}},"environment":{"examples":[{"PORT":"80"}],"description":"Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.","type":"object","default":{},"additionalProperties":{"oneOf":[{"type":"string","maxLength":65536},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},{"type":"object","additionalProperties":false,"required":["config","key"],"properties":{"config":{"description":"Name of a config.","type":"string","format":"resource-name","x-refers-to":"Config"},"key":{"description":"Key within the config.","type":"string","minLength":1,"maxLength":253}}}]}},"directory":{"description":"Working directory. Default: the image's, or /.","type":"string","format":"absolute-path"},"user":{"description":"User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0.","oneOf":[{"type":"integer","minimum":0,"maximum":4294967294},{"type":"string","minLength":1,"maxLength":255}]},"group":{"description":"Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id.","type":"integer","minimum":0,"maximum":4294967294},"supplementaryGroups":{"description":"Supplementary group ids.","type":"array","default":[],"maxItems":64,"items":{"type":"integer","minimum":0,"maximum":4294967294}},"stdin":{"description":"Text passed on standard input, followed by end of file. Default: empty input.","type":"string"},"stdinOpen":{"description":"Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty.","type":"boolean"},"tty":{"description":"Allocate a terminal.","type":"boolean","default":false},"keepDescendants":{"description":"Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits.","type":"boolean"},"limits":{"description":"Limits for this process and its children, within those of the cell.","type":"object","additionalProperties":false,"default":{},"properties":{"cpu":{"description":"CPU time in cores, such as 0.5 or 500m.","type":["string","number"],"format":"cpu"},"cpuWeight":{"description":"Relative share of CPU time when the cores are busy.","type":"integer","minimum":1,"maximum":10000},"memory":{"description":"Maximum memory. Above it the kernel kills the process (OOM).","type":["string","integer"],"format":"bytes"},"swap":{"description":"Swap in addition to limits.memory, which must be set. Default: none.","type":["string","integer"],"format":"bytes"},"processes":{"description":"Maximum number of processes and threads.","type":"integer","minimum":1,"maximum":4194304},"openFiles":{"description":"Maximum number of open file descriptors (RLIMIT_NOFILE).","type":"integer","minimum":3,"maximum":1048576},"fileSize":{"description":"Maximum size of a written file (RLIMIT_FSIZE).","type":["string","integer"],"format":"bytes"},"coreSize":{"description":"Maximum size of a core dump (RLIMIT_CORE).","type":["string","integer"],"format":"bytes","default":0},"ulimits":{"description":"Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize.","type":"object","maxProperties":16,"additionalProperties":{"type":"object","additionalProperties":false,"required":["soft","hard"],"properties":{"soft":{"description":"The limit in effect; -1: unlimited.","type":"integer","minimum":-1},"hard":{"description":"How far the process may raise it; -1: unlimited.","type":"integer","minimum":-1}}}}}},"capabilities":{"description":"Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped.","type":"array","default":[],"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":64}},"setuidCapabilities":{"description":"In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":64}},"seccomp":{"description":"Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter.","type":"string","enum":["default","unconfined"],"default":"default"},"restart":{"examples":[{"policy":"onFailure","limit":3}],"description":"What happens when the process exits.","type":"object","additionalProperties":false,"default":{},"properties":{"policy":{"description":"always: restart it. onFailure: restart it only after a failure. never: do not restart it.","type":"string","enum":["always","onFailure","never"],"default":"always"},"backoffMin":{"description":"Delay before the first restart.","type":["string","number"],"format":"duration","default":"100ms"},"backoffMax":{"description":"Maximum delay; the delay doubles with each restart up to this value.","type":["string","number"],"format":"duration","default":"30s"},"resetAfter":{"description":"After running this long, the delay starts again at backoffMin.","type":["string","number"],"format":"duration","default":"60s"},"limit":{"description":"Maximum number of restarts, after which the process stays failed. Default: no limit.","type":"integer","minimum":0,"maximum":1000000}}},"stop":{"description":"How the process is stopped.","type":"object","additionalProperties":false,"default":{},"properties":{"signal":{"description":"Signal that is sent first.","oneOf":[{"type":"string","format":"signal"},{"type":"integer","minimum":1,"maximum":64}],"default":"SIGTERM"},"gracePeriod":{"description":"Time between the signal and SIGKILL.","type":["string","number"],"format":"duration","default":"5s"},"drainPeriod":{"description":"With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal.","type":["string","number"],"format":"duration","default":"5s"}}},"reload":{"description":"How the process is told to reload its configuration.","type":"object","additionalProperties":false,"properties":{"signal":{"description":"Sent to the process itself, not to its children.","oneOf":[{"type":"string","format":"signal"},{"type":"integer","minimum":1,"maximum":64}],"default":"SIGHUP"}}},"onChange":{"description":"What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod.","type":"string","enum":["ignore","reload","restart"]},"probes":{"description":"Health checks, each with one of http, tcp, grpc or exec.","type":"object","additionalProperties":false,"properties":{"startup":{"description":"Must pass once before the other probes start. The process is restarted if it does not pass within failures times interval.","type":"object","additionalProperties":false,"properties":{"http":{"description":"Path for an HTTP GET on port, which must return a status from 200 to 399.","type":"string","maxLength":2048},"tcp":{"description":"Port that must accept a TCP connection.","type":"integer","minimum":1,"maximum":65535},"grpc":{"description":"Service that grpc.health.v1 on port must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0. It runs with the user and environment of the process.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"Port for http and grpc, on the cell's loopback interface.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which the probe fails.","type":"integer","minimum":1,"maximum":1000,"default":60}}},"holdClients":{"description":"If false, probes only report status: the cell's ports and names route to the process whether or not it is ready. Default: true.","type":"boolean"},"readiness":{"description":"While this probe fails, the cell's ports accept no new clients.","type":"object","additionalProperties":false,"properties":{"http":{"description":"Path for an HTTP GET on port, which must return a status from 200 to 399.","type":"string","maxLength":2048},"tcp":{"description":"Port that must accept a TCP connection.","type":"integer","minimum":1,"maximum":65535},"grpc":{"description":"Service that grpc.health.v1 on port must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0. It runs with the user and environment of the process.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"Port for http and grpc, on the cell's loopback interface.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which the probe fails.","type":"integer","minimum":1,"maximum":1000,"default":3},"startPeriod":{"description":"Time after the start in which failed checks do not count, until one passes. If set, even to 0s, checks are timed like Docker's HEALTHCHECK: each one waits for its whole interval, including the first.","type":["string","number"],"format":"duration"},"startInterval":{"description":"Interval between checks within startPeriod, until one passes. Default: 5s.","type":["string","number"],"format":"duration"}}},"liveness":{"description":"When this probe fails, the process is restarted.","type":"object","additionalProperties":false,"properties":{"http":{"description":"Path for an HTTP GET on port, which must return a status from 200 to 399.","type":"string","maxLength":2048},"tcp":{"description":"Port that must accept a TCP connection.","type":"integer","minimum":1,"maximum":65535},"grpc":{"description":"Service that grpc.health.v1 on port must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0. It runs with the user and environment of the process.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"Port for http and grpc, on the cell's loopback interface.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which the probe fails.","type":"integer","minimum":1,"maximum":1000,"default":3}}}}},"log":{"description":"Log retention.","type":"object","additionalProperties":false,"default":{},"properties":{"maxSize":{"description":"Size of one log file.","type":["string","integer"],"format":"bytes","default":"4Mi"},"maxFiles":{"description":"Number of log files, including the current one.","type":"integer","minimum":1,"maximum":100,"default":4}}}},"description":"The spec of each replica's process."},"rollout":{"description":"Rolling update settings.","type":"object","additionalProperties":false,"default":{},"properties":{"surge":{"description":"Number of extra replicas allowed during an update. With 0, an old replica stops before a new one starts. Default: 0 if a replica can write to a volume or a directory of the node, otherwise 1. It is always 0 for a single replica that writes to a volume, unless shareVolumes is set.","type":"integer","minimum":0,"maximum":100},"minReady":{"description":"How long a new replica must stay ready before it replaces an old one.","type":["string","number"],"format":"duration","default":"1s"},"timeout":{"description":"How long a new replica may take to get ready.","type":["string","number"],"format":"duration","default":"2m"},"onFailure":{"description":"What happens when an update fails. rollback: return to the last complete revision. wait: keep trying.","type":"string","enum":["rollback","wait"],"default":"rollback"}}},"image":{"description":"Alias of cell.root.image.","x-alias":"cell/root/image","type":"string","minLength":1,"maxLength":512},"limits":{"description":"CPU and memory, spelled as for every kind.","type":"object","additionalProperties":false,"properties":{"cpu":{"description":"Alias of cell.limits.cpu.","x-alias":"../cell/limits/cpu","type":["string","number"],"format":"cpu"},"memory":{"description":"Alias of cell.limits.memory.","x-alias":"../cell/limits/memory","type":["string","integer"],"format":"bytes"}}},"restart":{"description":"Retries, spelled as for every kind.","type":"object","additionalProperties":false,"properties":{"limit":{"description":"Alias of process.restart.limit.","x-alias":"../process/restart/limit","type":"integer","minimum":0,"maximum":1000000}}}}}"##)
    /// Replicas of a program behind the same ports, each in its own cell. A change triggers a rolling update.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(replicas: Int64? = nil, everyNode: Bool? = nil, replicaVolumes: [V1.Deployment.Spec.ReplicaVolume]? = nil, shareVolumes: Bool? = nil, stopped: Bool? = nil, cell: V1.Deployment.Spec.Cell? = nil, process: V1.Deployment.Spec.Process? = nil, rollout: V1.Deployment.Spec.Rollout? = nil) {
        object = [:]
        object.add("replicas", replicas)
        object.add("everyNode", everyNode)
        object.add("replicaVolumes", replicaVolumes)
        object.add("shareVolumes", shareVolumes)
        object.add("stopped", stopped)
        object.add("cell", cell)
        object.add("process", process)
        object.add("rollout", rollout)
      }
      public enum Field: String, CaseIterable, Sendable { case replicas, everyNode, replicaVolumes, shareVolumes, stopped, cell, process, rollout }
      /// Number of replicas.
      public var replicas: Int64 { get { object.value("replicas", or: 1) } set { object.set("replicas", newValue) } }
      /// Runs one replica on each node that metadata.placement allows, instead of a number of replicas.
      public var everyNode: Bool? { get { object.value("everyNode") } set { object.set("everyNode", newValue) } }
      /// Volumes of which each replica has its own. A mount of the volume data in replica 2 of db gets the volume db-data-2, which is created when needed and never deleted automatically.
      public var replicaVolumes: [V1.Deployment.Spec.ReplicaVolume] { get { object.value("replicaVolumes", or: nil) } set { object.set("replicaVolumes", newValue) } }
      /// Lets several replicas write to the same volumes at once. Without it, a volume that a single replica has written gets no second writer: more replicas are refused, and an update stops the old replica first.
      public var shareVolumes: Bool? { get { object.value("shareVolumes") } set { object.set("shareVolumes", newValue) } }
      /// Stops all replicas. Set by aether stop and aether start.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// The spec of each replica's cell.
      public var cell: V1.Deployment.Spec.Cell? { get { object.value("cell") } set { object.set("cell", newValue) } }
      /// The spec of each replica's process.
      public var process: V1.Deployment.Spec.Process? { get { object.value("process") } set { object.set("process", newValue) } }
      /// Rolling update settings.
      public var rollout: V1.Deployment.Spec.Rollout { get { object.value("rollout", or: [:]) } set { object.set("rollout", newValue) } }
      public struct ReplicaVolume: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, size: JSON? = nil) {
          object = [:]
          object.add("name", name)
          object.add("size", size)
        }
        public enum Field: String, CaseIterable, Sendable { case name, size }
        /// The name by which mounts refer to it.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Size of each volume, at least 16Mi. Raising it grows the existing volumes. Default: no limit. In bytes.
        public var size: Int64? { object.quantity("size", .bytes) }
      }
      public struct Cell: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(limits: V1.Deployment.Spec.Cell.Limits? = nil, namespaces: V1.Deployment.Spec.Cell.Namespaces? = nil, root: V1.Deployment.Spec.Cell.Root? = nil, mounts: [V1.Deployment.Spec.Cell.Mount]? = nil, hostname: String? = nil, domainname: String? = nil, sysctls: Members<String>? = nil, devices: [V1.Deployment.Spec.Cell.Device]? = nil, container: Bool? = nil, hasInit: Bool? = nil, noNewPrivileges: Bool? = nil, strictReadOnly: Bool? = nil, privileged: Bool? = nil, daemon: Bool? = nil, identity: Bool? = nil, shmSize: JSON? = nil, services: [V1.Deployment.Spec.Cell.Service]? = nil, ports: [V1.Deployment.Spec.Cell.Port]? = nil, network: V1.Deployment.Spec.Cell.Network? = nil, isolation: V1.Deployment.Spec.Cell.Isolation? = nil) {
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
          object.add("shmSize", shmSize)
          object.add("services", services)
          object.add("ports", ports)
          object.add("network", network)
          object.add("isolation", isolation)
        }
        public enum Field: String, CaseIterable, Sendable { case limits, namespaces, root, mounts, hostname, domainname, sysctls, devices, container, hasInit = "init", noNewPrivileges, strictReadOnly, privileged, daemon, identity, shmSize, services, ports, network, isolation }
        /// Limits for all processes of the cell together. Default: no limits.
        public var limits: V1.Deployment.Spec.Cell.Limits { get { object.value("limits", or: [:]) } set { object.set("limits", newValue) } }
        /// Kernel namespaces to create for the cell. If one is false, the cell shares the node's.
        public var namespaces: V1.Deployment.Spec.Cell.Namespaces { get { object.value("namespaces", or: [:]) } set { object.set("namespaces", newValue) } }
        /// The root file system.
        public var root: V1.Deployment.Spec.Cell.Root { get { object.value("root", or: [:]) } set { object.set("root", newValue) } }
        /// Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it.
        public var mounts: [V1.Deployment.Spec.Cell.Mount] { get { object.value("mounts", or: []) } set { object.set("mounts", newValue) } }
        /// Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1.
        public var hostname: String? { get { object.value("hostname") } set { object.set("hostname", newValue) } }
        /// NIS domain name inside the cell. Default: the node's.
        public var domainname: String? { get { object.value("domainname") } set { object.set("domainname", newValue) } }
        /// Kernel settings of the cell's own namespaces, such as net.core.somaxconn.
        public var sysctls: Members<String> { get { object.value("sysctls", or: nil) } set { object.set("sysctls", newValue) } }
        /// Devices of the node that the cell may read and write. They have the same mode and owners as on the node.
        public var devices: [V1.Deployment.Spec.Cell.Device] { get { object.value("devices", or: nil) } set { object.set("devices", newValue) } }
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
        /// Size of /dev/shm, which the containers of a pod share. Default: 64Mi. In bytes.
        public var shmSize: Int64? { object.quantity("shmSize", .bytes) }
        /// Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service.
        public var services: [V1.Deployment.Spec.Cell.Service] { get { object.value("services", or: nil) } set { object.set("services", newValue) } }
        /// Ports of the cell that are published on the node.
        public var ports: [V1.Deployment.Spec.Cell.Port] { get { object.value("ports", or: []) } set { object.set("ports", newValue) } }
        /// Network access beyond the cell's loopback. Default: none.
        public var network: V1.Deployment.Spec.Cell.Network? { get { object.value("network") } set { object.set("network", newValue) } }
        /// namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine.
        public var isolation: V1.Deployment.Spec.Cell.Isolation? { get { object.value("isolation") } set { object.set("isolation", newValue) } }
        public typealias Limits = V1.Cell.Spec.Limits
        public typealias Namespaces = V1.Cell.Spec.Namespaces
        public typealias Root = V1.Cell.Spec.Root
        public typealias Mount = V1.Cell.Spec.Mount
        public typealias Device = V1.Cell.Spec.Device
        public typealias Service = V1.Cell.Spec.Service
        public typealias Port = V1.Cell.Spec.Port
        public typealias Network = V1.Cell.Spec.Network
        public typealias Isolation = V1.Cell.Spec.Isolation
      }
      public struct Process: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(command: [String]? = nil, args: [String]? = nil, environment: Members<TextOr<V1.Deployment.Spec.Process.EnvironmentValue>>? = nil, directory: String? = nil, user: TextOr<Int64>? = nil, group: Int64? = nil, supplementaryGroups: [Int64]? = nil, stdin: String? = nil, stdinOpen: Bool? = nil, tty: Bool? = nil, keepDescendants: Bool? = nil, limits: V1.Deployment.Spec.Process.Limits? = nil, capabilities: [String]? = nil, setuidCapabilities: [String]? = nil, seccomp: V1.Deployment.Spec.Process.Seccomp? = nil, restart: V1.Deployment.Spec.Process.Restart? = nil, stop: V1.Deployment.Spec.Process.Stop? = nil, reload: V1.Deployment.Spec.Process.Reload? = nil, onChange: V1.Deployment.Spec.Process.OnChange? = nil, probes: V1.Deployment.Spec.Process.Probes? = nil, log: V1.Deployment.Spec.Process.Log? = nil) {
          object = [:]
          object.add("command", command)
          object.add("args", args)
          object.add("environment", environment)
          object.add("directory", directory)
          object.add("user", user)
          object.add("group", group)
          object.add("supplementaryGroups", supplementaryGroups)
          object.add("stdin", stdin)
          object.add("stdinOpen", stdinOpen)
          object.add("tty", tty)
          object.add("keepDescendants", keepDescendants)
          object.add("limits", limits)
          object.add("capabilities", capabilities)
          object.add("setuidCapabilities", setuidCapabilities)
          object.add("seccomp", seccomp)
          object.add("restart", restart)
          object.add("stop", stop)
          object.add("reload", reload)
          object.add("onChange", onChange)
          object.add("probes", probes)
          object.add("log", log)
        }
        public enum Field: String, CaseIterable, Sendable { case command, args, environment, directory, user, group, supplementaryGroups, stdin, stdinOpen, tty, keepDescendants, limits, capabilities, setuidCapabilities, seccomp, restart, stop, reload, onChange, probes, log }
        /// Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image.
        public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
        /// Additional arguments. Without command, they replace the image's default arguments.
        public var args: [String] { get { object.value("args", or: nil) } set { object.set("args", newValue) } }
        /// Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.
        public var environment: Members<TextOr<V1.Deployment.Spec.Process.EnvironmentValue>> { get { object.value("environment", or: [:]) } set { object.set("environment", newValue) } }
        /// Working directory. Default: the image's, or /.
        public var directory: String? { get { object.value("directory") } set { object.set("directory", newValue) } }
        /// User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0.
        public var user: TextOr<Int64>? { get { object.value("user") } set { object.set("user", newValue) } }
        /// Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id.
        public var group: Int64? { get { object.value("group") } set { object.set("group", newValue) } }
        /// Supplementary group ids.
        public var supplementaryGroups: [Int64] { get { object.value("supplementaryGroups", or: []) } set { object.set("supplementaryGroups", newValue) } }
        /// Text passed on standard input, followed by end of file. Default: empty input.
        public var stdin: String? { get { object.value("stdin") } set { object.set("stdin", newValue) } }
        /// Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty.
        public var stdinOpen: Bool? { get { object.value("stdinOpen") } set { object.set("stdinOpen", newValue) } }
        /// Allocate a terminal.
        public var tty: Bool { get { object.value("tty", or: false) } set { object.set("tty", newValue) } }
        /// Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits.
        public var keepDescendants: Bool? { get { object.value("keepDescendants") } set { object.set("keepDescendants", newValue) } }
        /// Limits for this process and its children, within those of the cell.
        public var limits: V1.Deployment.Spec.Process.Limits { get { object.value("limits", or: [:]) } set { object.set("limits", newValue) } }
        /// Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped.
        public var capabilities: [String] { get { object.value("capabilities", or: []) } set { object.set("capabilities", newValue) } }
        /// In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root.
        public var setuidCapabilities: [String] { get { object.value("setuidCapabilities", or: nil) } set { object.set("setuidCapabilities", newValue) } }
        /// Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter.
        public var seccomp: V1.Deployment.Spec.Process.Seccomp { get { object.value("seccomp", or: "default") } set { object.set("seccomp", newValue) } }
        /// What happens when the process exits.
        public var restart: V1.Deployment.Spec.Process.Restart { get { object.value("restart", or: [:]) } set { object.set("restart", newValue) } }
        /// How the process is stopped.
        public var stop: V1.Deployment.Spec.Process.Stop { get { object.value("stop", or: [:]) } set { object.set("stop", newValue) } }
        /// How the process is told to reload its configuration.
        public var reload: V1.Deployment.Spec.Process.Reload? { get { object.value("reload") } set { object.set("reload", newValue) } }
        /// What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod.
        public var onChange: V1.Deployment.Spec.Process.OnChange? { get { object.value("onChange") } set { object.set("onChange", newValue) } }
        /// Health checks, each with one of http, tcp, grpc or exec.
        public var probes: V1.Deployment.Spec.Process.Probes? { get { object.value("probes") } set { object.set("probes", newValue) } }
        /// Log retention.
        public var log: V1.Deployment.Spec.Process.Log { get { object.value("log", or: [:]) } set { object.set("log", newValue) } }
        public typealias EnvironmentValue = V1.Process.Spec.EnvironmentValue
        public typealias Limits = V1.Process.Spec.Limits
        public typealias Seccomp = V1.Process.Spec.Seccomp
        public typealias Restart = V1.Process.Spec.Restart
        public typealias Stop = V1.Process.Spec.Stop
        public typealias Reload = V1.Process.Spec.Reload
        public typealias OnChange = V1.Process.Spec.OnChange
        public typealias Probes = V1.Process.Spec.Probes
        public typealias Log = V1.Process.Spec.Log
      }
      public struct Rollout: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(surge: Int64? = nil, minReady: JSON? = nil, timeout: JSON? = nil, onFailure: V1.Deployment.Spec.Rollout.OnFailure? = nil) {
          object = [:]
          object.add("surge", surge)
          object.add("minReady", minReady)
          object.add("timeout", timeout)
          object.add("onFailure", onFailure)
        }
        public enum Field: String, CaseIterable, Sendable { case surge, minReady, timeout, onFailure }
        /// Number of extra replicas allowed during an update. With 0, an old replica stops before a new one starts. Default: 0 if a replica can write to a volume or a directory of the node, otherwise 1. It is always 0 for a single replica that writes to a volume, unless shareVolumes is set.
        public var surge: Int64? { get { object.value("surge") } set { object.set("surge", newValue) } }
        /// How long a new replica must stay ready before it replaces an old one.
        public var minReady: Duration { object.value("minReady", or: "1s") }
        /// How long a new replica may take to get ready.
        public var timeout: Duration { object.value("timeout", or: "2m") }
        /// What happens when an update fails. rollback: return to the last complete revision. wait: keep trying.
        public var onFailure: V1.Deployment.Spec.Rollout.OnFailure { get { object.value("onFailure", or: "rollback") } set { object.set("onFailure", newValue) } }
        public enum OnFailure: String, StringEnum {
          case rollback = "rollback"
          case wait = "wait"
        }
      }
    }
    public static let kind = "Deployment"
    /// Phases: Pending, Progressing, Running, Degraded, BackOff, Failed, Stopped, Terminating
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Deployment.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, replicas: V1.ReplicaCounts? = nil, revision: Int64? = nil, restartCount: Int64? = nil, homes: Members<String>? = nil, numbers: [Int64]? = nil, ports: [V1.PortClaim]? = nil, history: [V1.Revision]? = nil, templates: Members<JSON>? = nil, restoredFiles: [V1.RestoredFiles]? = nil) {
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
        object.add("replicas", replicas)
        object.add("revision", revision)
        object.add("restartCount", restartCount)
        object.add("homes", homes)
        object.add("numbers", numbers)
        object.add("ports", ports)
        object.add("history", history)
        object.add("templates", templates)
        object.add("restoredFiles", restoredFiles)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, replicas, revision, restartCount, homes, numbers, ports, history, templates, restoredFiles }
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
      public var usage: V1.Deployment.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var replicas: V1.ReplicaCounts? { get { object.value("replicas") } set { object.set("replicas", newValue) } }
      /// The desired revision
      public var revision: Int64? { get { object.value("revision") } set { object.set("revision", newValue) } }
      /// Number of requested restarts
      public var restartCount: Int64 { get { object.value("restartCount", or: 0) } set { object.set("restartCount", newValue) } }
      /// By replica number, the node where its successor starts
      public var homes: Members<String> { get { object.value("homes", or: nil) } set { object.set("homes", newValue) } }
      /// The replica numbers that a rollout keeps, if scaling down has left a gap
      public var numbers: [Int64] { get { object.value("numbers", or: nil) } set { object.set("numbers", newValue) } }
      public var ports: [V1.PortClaim] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
      /// Revisions, oldest first
      public var history: [V1.Revision] { get { object.value("history", or: nil) } set { object.set("history", newValue) } }
      /// The specs of the revisions
      public var templates: Members<JSON> { get { object.value("templates", or: nil) } set { object.set("templates", newValue) } }
      /// After a restore from the trash, the files that wait for their replicas
      public var restoredFiles: [V1.RestoredFiles] { get { object.value("restoredFiles", or: nil) } set { object.set("restoredFiles", newValue) } }
      public typealias Usage = V1.Cell.Status.Usage
    }
  }
}
