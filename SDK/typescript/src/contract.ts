// Written by scripts/generate from schemas/; do not edit.
// deno-fmt-ignore-file
import type { Body } from "./connection.js";
import type { Manifest, Resource } from "./resource.js";

/** A long-lived agent in a sandbox, asleep when it is idle. */
export type AgentSpec = {
  /** A machine keeps its processes in sleep and forks; a cell only its files. auto: a machine if the node can run one. */ isolation?: "auto" | "machine" | "cell";
  /** Its root file system. Absent: BusyBox in a machine, the node's root, read-only, in a cell. */ image?: string;
  /** What it is a fork of. That gives the fields that are not set; later such fields keep their values, so egress: [] empties that list. */ from?: {
    /** Its name. */ agent: string;
    /** Absent: the agent as it is. */ checkpoint?: string;
  };
  /** 128Mi to 8Gi. A change restarts it. */ memory?: string | number;
  /** 100m to 4. A change restarts it. */ cpu?: string | number;
  /** Room for what it writes: 256Mi to 100Gi. */ disk?: string | number;
  /** Idleness sets it to hibernated, and any request to the agent sets that back. */ state?: "running" | "hibernated" | "stopped";
  /** It hibernates when it has not been busy for this long; 0s: never. */ sleepAfter?: string | number;
  /** Another value restarts it. */ restartedAt?: string;
  /** Absent: agents.model of the daemon's configuration, or else the scripted one. */ model?: {
    /** The kind of API; openai is any with chat completions. */ provider: "scripted" | "openai" | "anthropic";
    /** As the provider calls the model. */ name?: string;
    /** The base URL, as for the provider's SDK. Absent: the provider's own. */ url?: string;
    /** The system prompt. */ instructions?: string;
    /** Of one answer. Absent: 8192 for anthropic, otherwise the provider's default. */ maxTokens?: number;
    /** How much of the record's earlier turns the model is sent, up to 8Mi. Absent: 256Ki. */ context?: string | number;
    /** Further members of each request, such as temperature; null removes one. */ options?: Record<string, unknown>;
    /** As in egress. */ private?: boolean;
    /** The Secret with the API key, which the egress proxy adds. */ secret?: string;
    /** As in egress. */ key?: string;
    /** Absent: authorization, or x-api-key for anthropic. */ header?: string;
  };
  /** What the model can have done. */ tools?: {
    /** Absent: all of them. */ enabled?: Array<"fs.ls" | "fs.read" | "fs.write" | "fs.edit" | "search.code" | "workspace.snapshot" | "workspace.restore" | "cmd.run" | "http.request">;
    /** The only programs that cmd.run starts, and without a shell. */ commands?: Array<string>;
    /** Of one call: 1s to 24h. Absent: 60s. */ timeout?: string | number;
    /** In one turn. Absent: 100. */ maxCalls?: number;
    /** Those of its owner whose state it may read and whose inputs it may set. */ automata?: Array<string>;
    /** Those of its owner to which it may send commands. */ apps?: Array<string>;
    /** MCP servers, whose tools it gets as NAME__TOOL. One with command or image runs in a cell of its own while the agent is awake. */ servers?: Array<{
      /** A letter, then letters, digits and -, with single _ between them. */ name: string;
      /** The only tools that the agent gets, as the server calls them. Absent: all. */ enabled?: Array<string>;
      /** Of its start, and of one call: 1s to 10m. Absent: tools.timeout, up to that. */ timeout?: string | number;
      /** Its root file system. Absent: the node's, read-only. */ image?: string;
      /** A program that speaks MCP on standard input and output. Absent: the image's. */ command?: Array<string>;
      /** Its variables. Keys belong into secrets. */ environment?: Record<string, string>;
      /** Further variables, by name, whose values the agent does not get. */ secrets?: Record<string, {
        /** The name of a Secret. */ secret: string;
        /** Which of its values. Absent: its only one. */ key?: string;
      }>;
      /** The hosts that it may reach, in the form of the agent's egress. Absent: none. */ egress?: Array<{
        /** As in egress. */ host: string;
        /** As in egress. */ private?: boolean;
        /** As in egress. */ secret?: string;
        /** As in egress. */ key?: string;
        /** As in egress. */ header?: string;
        /** As in egress. */ user?: string;
        /** As in egress. */ prefix?: string;
      }>;
      /** 32Mi to 8Gi, with the files that it writes. Absent: 512Mi. */ memory?: string | number;
      /** 100m to 4. Absent: 500m. */ cpu?: string | number;
      /** Instead of a program: the endpoint of a server with streamable HTTP. */ url?: string;
      /** For requests to url. Keys belong into secret. */ headers?: Record<string, string>;
      /** For url, as in egress. */ private?: boolean;
      /** A Secret whose value the node adds to each request to url. */ secret?: string;
      /** As in egress. */ key?: string;
      /** As in egress. */ header?: string;
      /** As in egress. */ prefix?: string;
    }>;
  };
  /** The hosts that it may reach with HTTP or TLS, besides that of its model. */ egress?: Array<{
    /** NAME, *.NAME, or * for every public host, for ports 80 and 443; or with :PORT. */ host: string;
    /** It may be the node, in a private network, or an address. Needs the right to the node's network. */ private?: boolean;
    /** A Secret whose value the proxy adds to each request; only https works then. */ secret?: string;
    /** Which of its values. Absent: its only one. */ key?: string;
    /** Absent: authorization. */ header?: string;
    /** The value is this user's password in Basic authentication, as git needs it. */ user?: string;
    /** Text before the value. Absent: "Basic " with user, otherwise "Bearer " in authorization. */ prefix?: string;
  }>;
  /** A program answers instead of a model. text: one run for each prompt; json: lines of the stream protocol; acp: the Agent Client Protocol; websocket: Aura Swarm's runtime contract. */ speaks?: "text" | "json" | "acp" | "websocket";
  /** When a program that speaks acp requests a permission. allow: it gets it; ask: whoever chats decides. Absent: allow. */ permissions?: "allow" | "ask";
  /** With permissions: ask, a request that nobody answers in this time is rejected: 1s to 24h. Absent: 10m. */ permissionTimeout?: string | number;
  /** That program. Absent: the image's. */ command?: Array<string>;
  /** Variables of its programs. Keys belong into egress. */ environment?: Record<string, string>;
  /** It is a sandbox of E2B's API, which sets this. Without it, it stays as an ordinary agent. */ e2b?: {
    /** What it was created from. */ template: string;
    /** The client's, for finding it. */ metadata?: Record<string, string>;
    /** The seconds that it was created with. A request that wakes it gives it as many, and at least 300. */ timeout?: number;
    /** When it was last resumed. */ startedAt?: string;
    /** The end of its timeout, which holds only while it runs. */ endsAt?: string;
    /** What it is afterwards. Absent: deleted. */ onTimeout?: "deleted" | "hibernated" | "stopped";
    /** Requests of E2B's SDKs and to its ports wake it. */ autoResume?: boolean;
    /** allow_internet_access as the client gave it; spec.egress is what holds. */ internet?: boolean;
    /** As the client gave it. */ network?: {
      /** Its ports need no token. */ allowPublicTraffic?: boolean;
      /** The Host that its servers see, in which ${PORT} is replaced. */ maskRequestHost?: string;
      /** Only shown; spec.egress is what holds. */ allowOut?: Array<string>;
      /** Only shown. */ denyOut?: Array<string>;
    };
    /** Hashes of the Idempotency-Key and the request that created it. */ request?: string;
  };
  /** It is a snapshot or a built template of E2B's API, of which sandboxes are forks. */ e2bTemplate?: {
    /** Its name there. */ name: string;
  };
  /** Its name in Aura Swarm's API. Absent: metadata.name. */ displayName?: string;
  /** The runtime_version that it was created with in Aura Swarm's API. */ runtimeVersion?: string;
};
export type Agent = Resource<AgentSpec, Schemas["AgentResourceStatus"]>;

/** Tells a webhook or a mailbox when something is wrong with resources of its owner, and when that is over. */
export type AlertSpec = {
  /** Which resources; they must match every field. Absent: all of the owner's. */ watch?: {
    /** Such as Process or Job. */ kinds?: Array<string>;
    /** Names, or beginnings of names followed by *, such as shop/*. */ names?: Array<string>;
    /** Labels, such as tier=web,env!=test. */ selector?: string;
  };
  /** What counts as a problem: only the rules that are named. */ when?: {
    /** It should be ready, and has not been for this long. */ notReady?: string | number;
    /** Its phase is Failed or Error, or it is a job whose last run failed without a further attempt. */ failed?: boolean;
    /** It restarts often. */ restarts?: {
      /** This many restarts or more. */ count?: number;
      /** Within this time. It is over after as long without a restart. */ within?: string | number;
    };
    /** It was killed for lack of memory in the last 10 minutes. */ outOfMemory?: boolean;
    /** A new version did not work, and the previous one runs again. */ rolledBack?: boolean;
    /** It stays in certain phases. */ phase?: {
      /** Such as Stopped or Running. */ in: Array<string>;
      /** For this long. */ for?: string | number;
    };
  };
  /** How long a notice waits for further changes, and the least time between two notices. */ groupWait?: string | number;
  /** Time after which a notice is repeated while something fires; at least 1m. Absent: never. */ repeat?: string | number;
  /** Sends notices as JSON with POST. */ webhook?: {
    /** An https or http URL, or a value of a secret that holds one. */ url: string | {
      /** Name of a secret. */ secret: string;
      /** Which of its values. */ key: string;
    };
    /** Sent as Authorization: Bearer. */ token?: {
      /** Name of a secret. */ secret: string;
      /** Which of its values. */ key: string;
    };
    /** alertmanager: the body of Prometheus Alertmanager's webhook, with the member text. text: only that member. */ format?: "alertmanager" | "text";
    /** Certificates in PEM that are trusted instead of the node's. */ authority?: string;
    /** The server may be this node or in a private network. Needs the right to the node's network. */ private?: boolean;
  };
  /** Sends notices by SMTP. */ mail?: {
    /** HOST or HOST:PORT. The port is 587, or by tls 465 or 25. */ server: string;
    /** Address of the sender. */ from: string;
    /** One address, or several. */ to: string | Array<string>;
    /** starttls: required after the greeting. implicit: from the first byte. none: no encryption, and no login. */ tls?: "starttls" | "implicit" | "none";
    /** For the login. Absent: the address in from. */ username?: string;
    /** For the login. Absent: no login. */ password?: {
      /** Name of a secret. */ secret: string;
      /** Which of its values. */ key: string;
    };
    /** Certificates in PEM that are trusted instead of the node's. */ authority?: string;
    /** The server may be this node or in a private network. Needs the right to the node's network. */ private?: boolean;
  };
};
export type Alert = Resource<AlertSpec, Schemas["AlertResourceStatus"]>;

/** A WebAssembly app that runs on a node or on devices, in a sandbox with the capabilities that it was granted. */
export type AppSpec = {
  /** The app: a module (.wasm) or a package (.akpkg). A change updates the app in place; if the new version does not start, the previous one is restored. */ source: {
    /** SHA-256 of an uploaded artifact (aether app install, POST /v1/app-artifacts): 64 hexadecimal digits, optionally after sha256:. */ artifact?: string;
    /** The app itself in Base64, up to 256 KiB of decoded data. */ data?: string;
    /** A file next to the resource's manifest, which aether apply uploads. The daemon itself reads no local files. */ file?: string;
  };
  /** Manifest for a module without an embedded one; ignored for other modules and for packages. */ manifest?: Record<string, unknown>;
  /** The node to run on: local is the node of this daemon. */ node?: "local";
  /** Runs it on devices instead of on the node: on the one with this name, or on all whose labels match. */ device?: {
    /** The name of a device. */ name?: string;
    /** A label selector, such as site=a. */ label?: string;
  };
  /** Upper limit of the app's capabilities: names, PREFIX.* or *. The app gets those that its manifest requests. Absent: everything that its manifest requests except privileged capabilities. A change takes effect immediately. */ capabilities?: Array<string>;
  /** Resource limits. Absent: the node's limits, lowered by the manifest. A change restarts the app. */ quotas?: {
    /** Linear memory, and memory that the host holds for the app, including handles: 64Ki to 4Gi. */ memory?: string | number;
    /** Total size of its files, up to 64Gi. */ storage?: string | number;
    /** Share of one processor core, from 10m to 1. */ cpu?: string | number;
    /** Open files, sockets, timers and similar handles at a time. */ handles?: number;
    /** Processor time between two waits, from 10ms to 10m. */ executionTimeout?: string | number;
    /** Log lines per second. */ logLines?: number;
    /** Network traffic in bytes per second, both directions together. */ network?: string | number;
    /** Approximate number of instructions for one run; every start gets the full amount. The app then runs on an engine that counts instructions, about a third slower, and stops at the same instruction in every run and on every processor. When the fuel is used up, the app fails with "fuel exhausted", and restart determines what follows. */ fuel?: number;
  };
  /** What happens after the app traps or exits with a code other than 0. Absent: as its manifest says. */ restart?: {
    /** never: it stays stopped. onFailure: it is restarted. */ policy?: "never" | "onFailure";
    /** Consecutive failures after which it stays stopped. */ maxRetries?: number;
    /** Delay before the first restart, up to 24h; doubles with each further one. */ delay?: string | number;
  };
  /** Start the app after its installation and when the node boots. Otherwise use aether app start. */ autostart?: boolean;
  /** Apps with a higher priority start first when the node boots. */ priority?: number;
  /** Arguments after the app's name. A change restarts the app. */ arguments?: Array<string>;
  /** Environment variables, and defaults for settings_get. A change restarts the app. */ environment?: Record<string, string>;
  /** Addresses that the app may connect to, within the hosts and ports that its manifest allows. */ network?: {
    /** Also allow loopback, link-local and cloud metadata addresses. Private networks are always allowed. A change restarts the app. */ allowLocal?: boolean;
  };
  /** Requirements for the app's signature. */ trust?: {
    /** allow: accept an unsigned app if the node accepts unsigned apps. refuse: one of the node's trusted keys must have signed it. */ unsigned?: "allow" | "refuse";
  };
};
export type App = Resource<AppSpec, Schemas["AppResourceStatus"]>;

/** A state machine that runs on a node or on devices. */
export type AutomatonSpec = {
  /** The automaton: the text of its document, the document itself, or an object with text or artifact (the output of aether automaton compile, in Base64), and file, the file name for error messages. With file alone, aether apply sends the contents of that file, relative to the manifest. onChange says what an edit keeps. */ source: string | Record<string, unknown>;
  /** What the running automaton keeps when an edit changes its behaviour. keep: states, timers and variables, where they still exist. restart: variables; it starts again in its initial state. reset: only its inputs. */ onChange?: "keep" | "restart" | "reset";
  /** Ticks together with other automata in lockstep that have the same tick, and every connection to it takes exactly one tick. Set for the automata of a system. */ lockstep?: boolean;
  /** Initial values of inputs, by name. */ inputs?: Record<string, boolean | number | string>;
  /** Execution semantics. Default: those of the document, or strict. */ semantics?: "strict" | "compat";
  /** Time between two ticks, from 1ms to 1h. */ tick?: string | number;
  /** Seed of all random numbers. */ seed?: number;
  /** Where it runs: local is the node of this daemon. */ node?: "local";
  /** Runs it on devices instead of on the node: on the one with this name, or on all whose labels match. */ device?: {
    /** The name of a device. */ name?: string;
    /** A label selector, such as site=a. */ label?: string;
  };
  /** Pauses the automaton and stops its clock. */ suspended?: boolean;
  /** Limits of its scripts; exceeding one is a script error. */ budget?: {
    /** Instructions in one run of a script. */ instructions?: number;
    /** Memory of all its scripts. */ memory?: string | number;
  };
  /** What happens after a script error. Overrides the policy of the document. */ errorPolicy?: {
    /** continue: the error is only counted. faultState: the automaton enters the given state. stop: the automaton stops. */ action: "continue" | "faultState" | "stop";
    /** For faultState: the state to enter. */ state?: string;
  };
  /** What happens after a script error has stopped the automaton (errorPolicy stop). */ restart?: {
    /** never: it stays stopped. onFailure: it restarts in its initial state and keeps the values of its variables. */ policy?: "never" | "onFailure";
    /** Delay before the first restart. */ backoffMin?: string | number;
    /** Maximum delay; the delay doubles with every restart up to this. */ backoffMax?: string | number;
    /** Running this long without an error resets the delay. */ resetAfter?: string | number;
    /** Maximum number of restarts, after which the automaton stays failed. Default: no limit. */ limit?: number;
  };
  /** Retention of its trace on disk. */ trace?: {
    /** If false, only the latest 16 KiB are kept, in memory. */ enabled?: boolean;
    /** Maximum size of one trace file, from 16Ki to 1Gi. */ maxSize?: string | number;
    /** Maximum number of trace files, including the current one and those of earlier runs. */ maxFiles?: number;
  };
  /** Connections from outputs of other automata to inputs of this one. */ connections?: Array<{
    /** AUTOMATON/OUTPUT */ from: string;
    /** An input of this automaton. */ to: string;
    /** Conversion of the value. */ transform?: "none" | "negate" | "invert" | "double" | "half" | "to_string" | "scale" | "offset";
    /** For scale the factor, for offset the summand. */ amount?: number;
    /** Values arrive one tick later; every cycle of connections needs at least one delayed connection. */ delayed?: boolean;
  }>;
};
export type Automaton = Resource<AutomatonSpec, Schemas["AutomatonResourceStatus"]>;

/** Encrypted, incremental backups of all nodes, stored by restic. Only administrators can declare one. */
export type BackupSpec = {
  /** /FOLDER, sftp:USER@HOST:/FOLDER or s3:https://HOST/BUCKET. The first backup creates it. */ repository: string;
  /** A secret with RESTIC_PASSWORD, and for S3 with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. */ secret: string;
  /** Extended options of restic, such as s3.region=eu-west-1. */ options?: Array<string>;
  /** As for jobs, such as "0 2 * * *" or @daily. Absent: only on request. */ schedule?: string;
  /** The time zone of the schedule. */ timeZone?: string;
  /** Which complete backups stay in the repository. */ keep?: {
    /** The latest ones. */ last?: number;
    /** The last one of each of so many hours. */ hourly?: number;
    /** The last one of each of so many days. */ daily?: number;
    /** The last one of each of so many weeks. */ weekly?: number;
    /** The last one of each of so many months. */ monthly?: number;
    /** The last one of each of so many years. */ yearly?: number;
  };
  /** How much of the repository's data is read back after each backup. Its structure is always checked. */ verifyPercent?: number;
  /** How long a workload may be frozen while its changed files are copied. If that is not enough, it continues, and the backup is incomplete. */ pauseLimit?: string | number;
  /** A scheduled backup that has not finished this long after it was due counts as failed, for alerts. */ lateAfter?: string | number;
  /** Commands that run in workloads, such as a dump of a database to its volume. */ hooks?: Array<{
    /** A cell, a deployment, a pod, or POD/CONTAINER. */ in: string;
    /** Whose workload it is. Absent: the backup's owner. */ owner?: string;
    /** Runs before the backup. If it fails, the backup is incomplete. */ before?: Array<string>;
    /** Runs afterwards, also when the backup has failed. */ after?: Array<string>;
    /** For each command. */ timeout?: string | number;
  }>;
};
export type Backup = Resource<BackupSpec, Schemas["BackupResourceStatus"]>;

/** An isolated environment on a node: namespaces, a root file system and limits that its processes share. */
export type CellSpec = {
  /** Limits for all processes of the cell together. Absent: no limits. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu. */ cpuQuota?: number;
    /** Length of a period in microseconds. Absent: 100000. */ cpuPeriod?: number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** The cores that it may use, such as 0-3,6. Absent: all. */ cpus?: string;
    /** The memory nodes (NUMA) that it may use, such as 0. Absent: all. */ memoryNodes?: string;
    /** Maximum memory. Above it the kernel kills a process (OOM). */ memory?: string | number;
    /** Above it processes are slowed down and their memory is reclaimed. */ memoryHigh?: string | number;
    /** Memory that is reclaimed only when others have none left to give. */ memoryLow?: string | number;
    /** Memory that is never reclaimed. */ memoryMin?: string | number;
    /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
    /** Memory in huge pages, by page size: {2Mi: 64Mi}. Absent: no limit. */ hugePages?: Record<string, string | number>;
    /** Relative share of disk time when disks are busy. */ ioWeight?: number;
    /** Limits for single disks. */ io?: Array<{
      /** Its numbers, such as 8:0 (lsblk). */ device: string;
      /** Per second. */ readBytes?: string | number;
      /** Per second. */ writeBytes?: string | number;
      /** Operations per second. */ reads?: number;
      /** Operations per second. */ writes?: number;
    }>;
    /** Maximum number of processes and threads. */ processes?: number;
  };
  /** Which kernel namespaces the cell has of its own. False: it shares the node's. */ namespaces?: {
    /** File system mounts. */ mount?: boolean;
    /** Process ids. */ pid?: boolean;
    /** Network interfaces, addresses and ports. */ network?: boolean;
    /** System V IPC and message queues. */ ipc?: boolean;
    /** Hostname. */ uts?: boolean;
    /** View of control groups. */ cgroup?: boolean;
    /** User and group ids: user 0 inside owns nothing outside. False: user 0 is the node's root. */ user?: boolean;
  };
  /** The root file system. */ root?: {
    /** Directory on the node. Absent: /, unless there is an image. */ path?: string;
    /** Container image, such as debian:12, ghcr.io/owner/name@sha256:… or one that was loaded. */ image?: string;
    /** When to fetch the image from its registry. */ pull?: "missing" | "always" | "never";
    /** readOnly: nobody can write. overlay: writes go to a layer that lives as long as the cell. readWrite: writes change the directory of the node. Absent: overlay for images, else readOnly. */ mode?: "readOnly" | "overlay" | "readWrite";
  };
  /** Directories and files mounted into the root in this order, but each before those inside it. */ mounts?: Array<{
    /** Directory or file on the node. */ source: string;
    /** Mount point inside the cell. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** User N of the cell owns what user N of the node owns. False: the cell accesses it like an unprivileged account of the node. Absent: true with readWrite. */ keepOwners?: boolean;
  } | {
    /** Name of a volume. */ volume: string;
    /** Mount point inside the cell. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
    /** An empty volume first gets what the cell's image has at the target, with its owner and mode. Absent: true without subPath. */ copy?: boolean;
  } | {
    /** Name of a secret, whose values become files in memory. */ secret: string;
    /** Directory inside the cell; with key, a file. */ target: string;
    /** Only this value, as the file target. */ key?: string;
    /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
    /** With key: the owner of the file. Absent: 0. */ user?: number;
    /** With key: the group of the file. Absent: 0. */ group?: number;
  } | {
    /** Name of a config, whose values become files in memory. */ config: string;
    /** Directory inside the cell; with key, a file. */ target: string;
    /** Only this value, as the file target. */ key?: string;
    /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
    /** With key: the owner of the file. Absent: 0. */ user?: number;
    /** With key: the group of the file. Absent: 0. */ group?: number;
  } | {
    /** Name of a directory that the containers of the pod share. */ emptyDir: string;
    /** Mount point inside the container. */ target: string;
    mode?: "readOnly" | "readWrite";
  } | {
    /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
    /** Mount point inside the cell. */ target: string;
  }>;
  /** Hostname inside the cell. Absent: the last component of the name. */ hostname?: string;
  /** NIS domain name inside the cell. Absent: that of the node. */ domainname?: string;
  /** Kernel settings of the cell's own namespaces, such as net.core.somaxconn. */ sysctls?: Record<string, string>;
  /** Devices of the node that the cell may read and write, as far as their modes allow. */ devices?: Array<{
    /** Device file on the node. */ source: string;
    /** Where it appears in the cell. Absent: as on the node. */ target?: string;
  }>;
  /** Give the cell an identity and the programs of Aether: a process without a command is then an aetherd of its own, on port 7443. */ daemon?: boolean;
  /** It is one of several cells NAME/..., which share their ports and are found in their network as NAME while they are ready. Deployments and pods set this. */ replica?: boolean;
  /** The cells inside it are its containers: they share its network, IPC, host name and users. It has no root or processes itself. Pods set this. */ pod?: boolean;
  /** Of a pod: cells inside it whose processes main complete one after the other before those of containers start, and again when it is created anew. Pods set this. */ initContainers?: Array<string>;
  /** Of a pod: cells inside it whose processes main start in this order and end in reverse. Its ports take clients while all are ready. Pods set this. */ containers?: Array<string>;
  /** Directories that the containers of a pod can mount. They are empty at first, and last as long as the replica. */ emptyDirs?: Array<{
    name: string;
    /** memory counts towards the limits of whoever writes, and is empty again after a reboot. */ medium?: "disk" | "memory";
    /** Writes beyond it fail. Needed with memory; on disk at least 16Mi, and absent: no limit. */ size?: string | number;
  }>;
  /** Size of /dev/shm, which the containers of a pod share. Absent: 64Mi. */ shmSize?: string | number;
  /** Delete the cell when all its processes have ended and will not be restarted. */ autoRemove?: boolean;
  /** Services that the cell announces. While one is healthy, cells of the same network find it as NAME.service. */ services?: Array<{
    /** Several cells may announce the same name. */ name: string;
    /** Port inside the cell. */ port: number;
    protocol?: "tcp" | "udp";
    /** The health check. Without http, grpc and exec, a TCP port must accept a connection. */ check?: {
      /** GET of this path must have a status from 200 to 399. */ http?: string;
      /** grpc.health.v1 must report this service as serving; empty: the whole server. */ grpc?: string;
      /** This command must exit with 0. */ exec?: Array<string>;
      /** The TCP port to check. Absent: that of the service. */ port?: number;
      /** Time between two checks. */ interval?: string | number;
      /** A check that takes longer has failed. */ timeout?: string | number;
      /** Failed checks in a row that make a healthy service unhealthy. */ failures?: number;
    };
  }>;
  /** Ports of the cell that are published on the node. */ ports?: Array<{
    /** http: TCP with HTTP/1, whose clients are asked to reconnect before a process is stopped. */ protocol?: "tcp" | "udp" | "http";
    /** Absent, keep: connections come from the client's address. hidden: those of other machines come from 192.0.0.6. proxyProtocol: likewise, and they begin with a line of the PROXY protocol. */ clientAddress?: "hidden" | "keep" | "proxyProtocol";
    /** Whether clients reach a program that listens only on loopback. Absent: they do. With false, clients on the node do not come from loopback either. */ loopback?: boolean;
    /** The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses. */ direct?: boolean;
    /** Port inside the cell. */ port: number;
    /** Port on the node. */ hostPort: number;
    /** Address on the node. */ hostAddress?: string;
  }>;
  /** Network access beyond the cell's loopback. Absent: none. */ network?: {
    /** A private network of the owner. Its cells reach each other by name; cells of other owners cannot join it. */ name?: string;
    /** Further names under which the network's members find it. */ aliases?: Array<string>;
    /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
    /** Its IPv6 address, likewise. */ address6?: string;
    /** Further networks, each a declared Network. */ others?: Array<{
      name: string;
      /** Further names under which the network's members find it. */ aliases?: Array<string>;
      /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
      /** Its IPv6 address, likewise. */ address6?: string;
    }>;
    /** Names that it alone resolves, each to an address, or to gateway: the node's address in its declared Network. */ hosts?: Record<string, string>;
    /** Limits for each of its links. */ bandwidth?: {
      /** Bytes per second that it receives, such as 10Mi. */ ingress?: string | number;
      /** Bytes per second that it sends. */ egress?: string | number;
    };
    /** Outside destinations that processes may connect to: all, none, or a list. */ egress?: "none" | "all" | Array<{
      /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
      /** Ports such as 443 or 8000-8100. Absent: all. */ ports?: Array<number | string>;
      /** Absent: TCP and UDP. */ protocol?: "tcp" | "udp";
    }>;
  };
  /** namespaces (the default) shares the node's kernel; machine runs the cell in a virtual machine of its own. */ isolation?: "namespaces" | "machine";
  /** End its processes and free its ports, memory and volumes. What it has written over its image stays. */ stopped?: boolean;
  /** Freeze every process of the cell. */ paused?: boolean;
};
export type Cell = Resource<CellSpec, Schemas["CellResourceStatus"]>;

/** Settings and configuration files, which processes get as variables or files. Whoever may get it reads the values. */
export type ConfigSpec = {
  /** Values by name, as text. All values together have up to 512 KiB. */ data?: Record<string, string>;
  /** Values by name that are not text, in Base64. */ binary?: Record<string, string>;
};
export type Config = Resource<ConfigSpec, Schemas["ResourceStatus"]>;

/** Replicas of a program behind the same ports, each in a cell of its own. A change replaces them one by one. */
export type DeploymentSpec = {
  /** How many run. */ replicas?: number;
  /** None runs. The commands stop and start set this. */ stopped?: boolean;
  /** The specification of each replica's cell. */ cell?: {
    /** Limits for all processes of the cell together. Absent: no limits. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu. */ cpuQuota?: number;
      /** Length of a period in microseconds. Absent: 100000. */ cpuPeriod?: number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** The cores that it may use, such as 0-3,6. Absent: all. */ cpus?: string;
      /** The memory nodes (NUMA) that it may use, such as 0. Absent: all. */ memoryNodes?: string;
      /** Maximum memory. Above it the kernel kills a process (OOM). */ memory?: string | number;
      /** Above it processes are slowed down and their memory is reclaimed. */ memoryHigh?: string | number;
      /** Memory that is reclaimed only when others have none left to give. */ memoryLow?: string | number;
      /** Memory that is never reclaimed. */ memoryMin?: string | number;
      /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
      /** Memory in huge pages, by page size: {2Mi: 64Mi}. Absent: no limit. */ hugePages?: Record<string, string | number>;
      /** Relative share of disk time when disks are busy. */ ioWeight?: number;
      /** Limits for single disks. */ io?: Array<{
        /** Its numbers, such as 8:0 (lsblk). */ device: string;
        /** Per second. */ readBytes?: string | number;
        /** Per second. */ writeBytes?: string | number;
        /** Operations per second. */ reads?: number;
        /** Operations per second. */ writes?: number;
      }>;
      /** Maximum number of processes and threads. */ processes?: number;
    };
    /** Which kernel namespaces the cell has of its own. False: it shares the node's. */ namespaces?: {
      /** File system mounts. */ mount?: boolean;
      /** Process ids. */ pid?: boolean;
      /** Network interfaces, addresses and ports. */ network?: boolean;
      /** System V IPC and message queues. */ ipc?: boolean;
      /** Hostname. */ uts?: boolean;
      /** View of control groups. */ cgroup?: boolean;
      /** User and group ids: user 0 inside owns nothing outside. False: user 0 is the node's root. */ user?: boolean;
    };
    /** The root file system. */ root?: {
      /** Directory on the node. Absent: /, unless there is an image. */ path?: string;
      /** Container image, such as debian:12, ghcr.io/owner/name@sha256:… or one that was loaded. */ image?: string;
      /** When to fetch the image from its registry. */ pull?: "missing" | "always" | "never";
      /** readOnly: nobody can write. overlay: writes go to a layer that lives as long as the cell. readWrite: writes change the directory of the node. Absent: overlay for images, else readOnly. */ mode?: "readOnly" | "overlay" | "readWrite";
    };
    /** Directories and files mounted into the root in this order, but each before those inside it. */ mounts?: Array<{
      /** Directory or file on the node. */ source: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** User N of the cell owns what user N of the node owns. False: the cell accesses it like an unprivileged account of the node. Absent: true with readWrite. */ keepOwners?: boolean;
    } | {
      /** Name of a volume. */ volume: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
      /** An empty volume first gets what the cell's image has at the target, with its owner and mode. Absent: true without subPath. */ copy?: boolean;
    } | {
      /** Name of a secret, whose values become files in memory. */ secret: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Only this value, as the file target. */ key?: string;
      /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
      /** With key: the owner of the file. Absent: 0. */ user?: number;
      /** With key: the group of the file. Absent: 0. */ group?: number;
    } | {
      /** Name of a config, whose values become files in memory. */ config: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Only this value, as the file target. */ key?: string;
      /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
      /** With key: the owner of the file. Absent: 0. */ user?: number;
      /** With key: the group of the file. Absent: 0. */ group?: number;
    } | {
      /** Name of a directory that the containers of the pod share. */ emptyDir: string;
      /** Mount point inside the container. */ target: string;
      mode?: "readOnly" | "readWrite";
    } | {
      /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
      /** Mount point inside the cell. */ target: string;
    }>;
    /** Hostname inside the cell. Absent: the last component of the name. */ hostname?: string;
    /** NIS domain name inside the cell. Absent: that of the node. */ domainname?: string;
    /** Kernel settings of the cell's own namespaces, such as net.core.somaxconn. */ sysctls?: Record<string, string>;
    /** Devices of the node that the cell may read and write, as far as their modes allow. */ devices?: Array<{
      /** Device file on the node. */ source: string;
      /** Where it appears in the cell. Absent: as on the node. */ target?: string;
    }>;
    /** Give the cell an identity and the programs of Aether: a process without a command is then an aetherd of its own, on port 7443. */ daemon?: boolean;
    /** Size of /dev/shm, which the containers of a pod share. Absent: 64Mi. */ shmSize?: string | number;
    /** Services that the cell announces. While one is healthy, cells of the same network find it as NAME.service. */ services?: Array<{
      /** Several cells may announce the same name. */ name: string;
      /** Port inside the cell. */ port: number;
      protocol?: "tcp" | "udp";
      /** The health check. Without http, grpc and exec, a TCP port must accept a connection. */ check?: {
        /** GET of this path must have a status from 200 to 399. */ http?: string;
        /** grpc.health.v1 must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. */ exec?: Array<string>;
        /** The TCP port to check. Absent: that of the service. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** Failed checks in a row that make a healthy service unhealthy. */ failures?: number;
      };
    }>;
    /** Ports of the cell that are published on the node. */ ports?: Array<{
      /** http: TCP with HTTP/1, whose clients are asked to reconnect before a process is stopped. */ protocol?: "tcp" | "udp" | "http";
      /** Absent, keep: connections come from the client's address. hidden: those of other machines come from 192.0.0.6. proxyProtocol: likewise, and they begin with a line of the PROXY protocol. */ clientAddress?: "hidden" | "keep" | "proxyProtocol";
      /** Whether clients reach a program that listens only on loopback. Absent: they do. With false, clients on the node do not come from loopback either. */ loopback?: boolean;
      /** The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses. */ direct?: boolean;
      /** Port inside the cell. */ port: number;
      /** Port on the node. */ hostPort: number;
      /** Address on the node. */ hostAddress?: string;
    }>;
    /** Network access beyond the cell's loopback. Absent: none. */ network?: {
      /** A private network of the owner. Its cells reach each other by name; cells of other owners cannot join it. */ name?: string;
      /** Further names under which the network's members find it. */ aliases?: Array<string>;
      /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
      /** Its IPv6 address, likewise. */ address6?: string;
      /** Further networks, each a declared Network. */ others?: Array<{
        name: string;
        /** Further names under which the network's members find it. */ aliases?: Array<string>;
        /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
        /** Its IPv6 address, likewise. */ address6?: string;
      }>;
      /** Names that it alone resolves, each to an address, or to gateway: the node's address in its declared Network. */ hosts?: Record<string, string>;
      /** Limits for each of its links. */ bandwidth?: {
        /** Bytes per second that it receives, such as 10Mi. */ ingress?: string | number;
        /** Bytes per second that it sends. */ egress?: string | number;
      };
      /** Outside destinations that processes may connect to: all, none, or a list. */ egress?: "none" | "all" | Array<{
        /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
        /** Ports such as 443 or 8000-8100. Absent: all. */ ports?: Array<number | string>;
        /** Absent: TCP and UDP. */ protocol?: "tcp" | "udp";
      }>;
    };
    /** namespaces (the default) shares the node's kernel; machine runs the cell in a virtual machine of its own. */ isolation?: "namespaces" | "machine";
  };
  /** The specification of the process in it. */ process?: {
    /** Program and arguments. A program without a slash is looked up in PATH. Absent: the entry point of the cell's image. */ command?: Array<string>;
    /** Further arguments. Without command they replace the default arguments of the image. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Which of its values. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Which of its values. */ key: string;
    }>;
    /** Working directory. Absent: that of the image, or /. */ directory?: string;
    /** User id; or USER or USER:GROUP with names of the cell's /etc/passwd and /etc/group. Absent: that of the image, or 0. */ user?: number | string;
    /** Group id. Absent: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
    /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
    /** Text passed on standard input, followed by end of file. Absent: empty input. */ stdin?: string;
    /** Allocate a terminal. */ tty?: boolean;
    /** What it leaves in the background runs until the process is deleted or restarted. Absent: it is killed when the process ends. */ keepDescendants?: boolean;
    /** Limits for this process and its children, within those of the cell. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
      /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
      /** Maximum number of processes and threads. */ processes?: number;
      /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
      /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
      /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
      /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They come before openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
        /** The limit in effect; -1: unlimited. */ soft: number;
        /** How far the process may raise it; -1: unlimited. */ hard: number;
      }>;
    };
    /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
    /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
    /** What happens when the process ends. */ restart?: {
      /** always: restart it. onFailure: restart it only after a failure. never: do not restart it. */ policy?: "always" | "onFailure" | "never";
      /** Delay before the first restart. */ backoffMin?: string | number;
      /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
      /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
      /** Restarts before the process is given up as failed. Absent: no limit. */ limit?: number;
    };
    /** How the process is stopped. */ stop?: {
      /** Signal that is sent first. */ signal?: string;
      /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
      /** With a startup or readiness probe, or in a replica: how long open connections of the cell's ports may take to end before the signal. */ drainPeriod?: string | number;
    };
    /** How the process is told to read its configuration again. */ reload?: {
      /** Sent to the process itself, not to its children. */ signal?: string;
    };
    /** What happens when a secret or config changes that it has as a variable, or its cell as files. reload restarts it for variables. Absent: ignore; in a deployment or pod restart. */ onChange?: "ignore" | "reload" | "restart";
    /** Checks of its health, each with one of http, tcp, grpc and exec. */ probes?: {
      /** Must pass once before the others begin. The process is restarted if it has not within failures times interval. */ startup?: {
        /** GET of this path at port must have a status from 200 to 399. */ http?: string;
        /** This port must accept a connection. */ tcp?: number;
        /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** The port of http and grpc, on the loopback of the cell. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** How many checks in a row must fail. */ failures?: number;
      };
      /** False: the probes only report. Ports and names of the cell lead to the process whether it is ready or not. Absent: true. */ holdClients?: boolean;
      /** While it fails, the ports of the cell take no new clients. */ readiness?: {
        /** GET of this path at port must have a status from 200 to 399. */ http?: string;
        /** This port must accept a connection. */ tcp?: number;
        /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** The port of http and grpc, on the loopback of the cell. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** How many checks in a row must fail. */ failures?: number;
      };
      /** When it fails, the process is restarted. */ liveness?: {
        /** GET of this path at port must have a status from 200 to 399. */ http?: string;
        /** This port must accept a connection. */ tcp?: number;
        /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** The port of http and grpc, on the loopback of the cell. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** How many checks in a row must fail. */ failures?: number;
      };
    };
    /** How much of its output is kept. */ log?: {
      /** Size of one log file. */ maxSize?: string | number;
      /** Number of log files, including the current one. */ maxFiles?: number;
    };
  };
  /** How a new revision replaces the one before. */ rollout?: {
    /** How many more than replicas may exist meanwhile. 0: an old one ends before a new one starts. Absent: 0 if a replica can write to a volume or a folder of the node, otherwise 1. */ surge?: number;
    /** How long a new replica must stay ready before it replaces an old one. */ minReady?: string | number;
    /** How long a new replica may take to get ready. */ timeout?: string | number;
    /** rollback: return to the last revision that was complete. wait: keep trying. */ onFailure?: "rollback" | "wait";
  };
};
export type Deployment = Resource<DeploymentSpec, Schemas["DeploymentResourceStatus"]>;

/** A microcontroller or small computer that connects to this node. Enrolment creates it, or finds it declared. Its status has phase (Pending, Online, Offline), transport, address, protocol, instance, profile, board, firmware, healthy, problems, lastSeen, enrolled and keyIssuedAt. */
export type DeviceSpec = {
  /** The target profile, which limits what is placed on it. Absent: the one that follows from its type. */ profile?: "desktop_v1" | "esp32_lua_v1" | "esp32_ir_v1" | "mcxn947_lua_v1" | "avr_uno_v1";
  /** Texts by name that are kept in its flash. A name that is removed here is removed there, except server. */ settings?: Record<string, string>;
  /** When it may be disrupted by reboots and updates. Absent: always. */ maintenance?: {
    /** UTC, an IANA name such as Europe/Berlin, or a POSIX rule. */ timeZone?: string;
    /** Periods that recur every week. */ windows: Array<{
      /** The days on which it starts. Absent: every day. */ days?: Array<"mon" | "tue" | "wed" | "thu" | "fri" | "sat" | "sun">;
      /** The time of day, such as 02:30. */ start: string;
      /** From 1s to 7d. */ duration: string | number;
    }>;
  };
  /** Its key is replaced when it is this old; 0: only on command. */ keyLifetime?: string | number;
  /** Ends its session and refuses new ones. It keeps its key. */ disabled?: boolean;
};
export type Device = Resource<DeviceSpec, Schemas["DeviceResourceStatus"]>;

/** A release for devices: an MCUboot image, an .akfw package, or for DDI targets any file. Its specification cannot change. Its status has phase (Ready, Failed, Terminating), format (image, file), version, size, sha256 (as devices report it), securityCounter, sha1 and md5. */
export type FirmwareSpec = {
  /** The file. */ source: {
    /** sha256: and 64 hexadecimal digits, from POST /v1/firmware-artifacts. */ artifact?: string;
    /** A path relative to the manifest, which aether apply uploads. */ file?: string;
  };
  /** What DDI targets are told that it is called; SWUpdate takes only names that end in .swu. Absent: the name of the resource. */ fileName?: string;
  /** For a file that is not an image. Absent: the name of the resource. */ version?: string;
};
export type Firmware = Resource<FirmwareSpec, Schemas["FirmwareResourceStatus"]>;

/** What a swarm decides. */
export type InitiativeSpec = {
  /** One line. */ title: string;
  /** For validators and voters. */ description?: string;
  /** Such as climate. */ category?: string;
  /** What it costs, in the swarm's own unit. */ amount?: number;
  /** Anything else that validators and voters should see. */ data?: Record<string, unknown>;
  /** Carried out side by side once it is approved. */ tasks?: Array<{
    /** Its name. */ name: string;
    /** Resources to create or update, together, on one member's node. */ apply?: Array<Record<string, unknown>>;
    /** Resources to delete there. */ delete?: Array<{
      /** Such as Cell. */ kind: string;
      /** Its name. */ name: string;
    }>;
    /** The task fails if one of these resources is in another version, by KIND/NAME: UID, UID/GENERATION, or none. */ expect?: Record<string, string>;
    /** Only this member may carry it out. */ member?: string;
    /** stored: it is done when the node has accepted the change. ready: when the resources run. completed: when its processes and apps have ended well. */ until?: "stored" | "ready" | "completed";
    /** Per attempt. */ timeout?: string | number;
  }>;
  /** Carried out if a task has failed for good. */ onFailure?: Array<{
    /** Its name. */ name: string;
    /** Resources to create or update, together, on one member's node. */ apply?: Array<Record<string, unknown>>;
    /** Resources to delete there. */ delete?: Array<{
      /** Such as Cell. */ kind: string;
      /** Its name. */ name: string;
    }>;
    /** The task fails if one of these resources is in another version, by KIND/NAME: UID, UID/GENERATION, or none. */ expect?: Record<string, string>;
    /** Only this member may carry it out. */ member?: string;
    /** stored: it is done when the node has accepted the change. ready: when the resources run. completed: when its processes and apps have ended well. */ until?: "stored" | "ready" | "completed";
    /** Per attempt. */ timeout?: string | number;
  }>;
  /** A change of the members. */ member?: {
    /** Which. */ name: string;
    /** What to do. */ action: "add" | "remove" | "change" | "rotate";
    /** For add and change. */ stake?: number;
    /** For add and change. */ capacity?: number;
    /** For add and change: HOST:PORT. */ address?: string;
    /** For add: the public key of its token. */ invitation?: string;
    /** Although it moves more than a third of the stake, or gives a member a third. */ forced?: boolean;
  };
  /** Voters to add, change or remove. */ voters?: Array<{
    /** Which. */ name: string;
    /** 0 removes the voter. */ stake?: number;
    /** Its Ed25519 public key in hex, as aether swarm key prints it. */ key?: string;
  }>;
  /** Validators to add or replace; one with only its name is removed. */ validators?: Array<{
    /** Its name. */ name: string;
    /** Its Ed25519 public key in hex, as aether swarm key prints it. */ key?: string;
    /** An automaton that validates instead of a person. */ automaton?: string;
    /** An app that does. */ app?: string;
    /** An agent that does. */ agent?: string;
    /** What the agent is to look for. */ instructions?: string;
    /** The member on whose node the automaton, app or agent runs; default: the first. */ member?: string;
  }>;
  /** Fields of validation, voting, execution and stake to change, as in a Swarm. */ rules?: Record<string, unknown>;
  /** Lets an account run commands inside a resource, and control it, for 15 minutes. */ access?: {
    /** Who. */ account: string;
    /** Such as Cell. */ kind: string;
    /** Its name. */ name: string;
    /** Not a later resource of the same name. */ uid?: string;
    /** On whose node. */ member: string;
  };
};

/** A program that runs to its end in a cell, once or on a schedule. The cell is the name without its last component. */
export type JobSpec = {
  /** When it runs: the five fields of cron, such as 30 2 * * mon-fri; @hourly, @daily, @weekly, @monthly, @yearly; or @every 90s. Absent: once, and again when the fields of its process change. */ schedule?: string;
  /** Time zone of the schedule, such as Europe/Berlin. */ timeZone?: string;
  /** After due times were missed, such as while the node was off. true: one run for the latest. false: none. A duration: one run if the latest is no older than that. */ catchUp?: boolean | string | number;
  /** When it is due and the previous run has not ended. skip: leave this time out. queue: run when that has ended. replace: stop that, then run. */ overlap?: "skip" | "queue" | "replace";
  /** Start it only with aether job run. A run in progress continues. */ suspend?: boolean;
  /** Further attempts after a failure. */ retries?: number;
  /** Delay before the first retry. */ backoffMin?: string | number;
  /** Maximum delay; the delay doubles with each retry up to this value, or stays at backoffMin if that is greater. */ backoffMax?: string | number;
  /** Time after which one attempt is stopped and has failed. Absent: no limit. */ timeout?: string | number;
  /** Time for all attempts together, with the delays between them. Absent: no limit. */ deadline?: string | number;
  /** Number of runs that are kept with their logs. The latest failed run is kept in addition. */ history?: number;
  /** Program and arguments. A program without a slash is looked up in PATH. Absent: the entry point of the cell's image. */ command?: Array<string>;
  /** Further arguments. Without command they replace the default arguments of the image. */ args?: Array<string>;
  /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
    /** Name of a secret. */ secret: string;
    /** Which of its values. */ key: string;
  } | {
    /** Name of a config. */ config: string;
    /** Which of its values. */ key: string;
  }>;
  /** Working directory. Absent: that of the image, or /. */ directory?: string;
  /** User id; or USER or USER:GROUP with names of the cell's /etc/passwd and /etc/group. Absent: that of the image, or 0. */ user?: number | string;
  /** Group id. Absent: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
  /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
  /** Text passed on standard input, followed by end of file. Absent: empty input. */ stdin?: string;
  /** Allocate a terminal. */ tty?: boolean;
  /** Limits for this process and its children, within those of the cell. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
    /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
    /** Maximum number of processes and threads. */ processes?: number;
    /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
    /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
    /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
    /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They come before openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
      /** The limit in effect; -1: unlimited. */ soft: number;
      /** How far the process may raise it; -1: unlimited. */ hard: number;
    }>;
  };
  /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
  /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
  /** How the process is stopped. */ stop?: {
    /** Signal that is sent first. */ signal?: string;
    /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
    /** With a startup or readiness probe, or in a replica: how long open connections of the cell's ports may take to end before the signal. */ drainPeriod?: string | number;
  };
  /** How much of its output is kept. */ log?: {
    /** Size of one log file. */ maxSize?: string | number;
    /** Number of log files, including the current one. */ maxFiles?: number;
  };
};
export type Job = Resource<JobSpec, Schemas["JobResourceStatus"]>;

/** Memory and disk of a machine at one moment, from which clones start. */
export type MachineSnapshotSpec = {
  /** The machine of which it is taken, once. */ machine: string;
};
export type MachineSnapshot = Resource<MachineSnapshotSpec, Schemas["MachineSnapshotResourceStatus"]>;

/** A microVM: a kernel of its own around an image, with a disk that lasts until it is deleted. */
export type MachineSpec = {
  /** Its root file system. Absent, like from and kernel: the guest's own, with BusyBox. */ image?: string;
  /** Whether creating the machine fetches the image. Absent: missing. */ pull?: "missing" | "always" | "never";
  /** A MachineSnapshot of which it is a clone. That gives memory, cpus and process unless they are set. */ from?: string;
  /** Boots this instead of Aether's guest, with disks as its only disks. */ kernel?: {
    /** A kernel on the node: ELF with a PVH entry, or bzImage. */ path: string;
    /** An initial RAM disk on the node. */ initrd?: string;
    /** Words of its command line. */ args?: Array<string>;
  };
  /** From 128Mi. Absent: 512Mi. More than it booted with needs a reboot. */ memory?: string | number;
  /** Virtual processors. Absent: 1. More than it booted with need a reboot. */ cpus?: number;
  /** Room for what it writes, 256Mi to 4Ti; only what is written takes space on the node. Absent: 16Gi. */ disk?: string | number;
  /** The hypervisor. Absent: machines.driver of the daemon. */ driver?: "qemu" | "firecracker" | "cloud-hypervisor";
  /** What it should be. */ state?: "running" | "paused" | "hibernated" | "stopped";
  /** A program that is started at each boot; {} for that of the image. */ process?: {
    /** Program and arguments. A program without a slash is looked up in PATH. Absent: the entry point of the machine's image. */ command?: Array<string>;
    /** Further arguments. Without command they replace the default arguments of the image. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string>;
    /** Working directory. Absent: that of the image, or /. */ directory?: string;
    /** User id; or USER or USER:GROUP with names of the machine's /etc/passwd and /etc/group. Absent: that of the image, or 0. */ user?: number | string;
    /** Gives it a terminal. */ tty?: boolean;
  };
  /** How the machine is stopped. A change applies from its next boot. */ stop?: {
    /** Time for the guest to power off before it is killed, up to 1h. Absent: 30s, with a process 40s. */ gracePeriod?: string | number;
  };
  /** Delete the machine when its process has ended. */ autoRemove?: boolean;
  /** Directories and files of the node, shared by virtio-fs, and file systems in memory. */ mounts?: Array<{
    /** Directory or file on the node. */ source: string;
    /** Mount point inside the machine. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** User N of the machine owns what user N of the node owns. False: the machine accesses it like an unprivileged account of the node. Absent: true with readWrite. */ keepOwners?: boolean;
  } | {
    /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
    /** Mount point inside the machine. */ target: string;
  }>;
  /** Raw disk files of the node as block devices. */ disks?: Array<{
    /** A file on the node. */ source: string;
    /** Where its file system is mounted; / makes it the root. Absent: nowhere. */ target?: string;
    /** Its file system. Absent: whichever fits. */ format?: "ext4" | "xfs" | "vfat";
    mode?: "readOnly" | "readWrite";
  }>;
  /** Ports of the machine that are published on the node. */ ports?: Array<{
    protocol?: "tcp" | "udp";
    /** Port inside the machine. */ port: number;
    /** Whether clients reach a program that listens only on loopback. Absent: they do. With false, clients on the node do not come from loopback either. */ loopback?: boolean;
    /** Port on the node. */ hostPort: number;
    /** Address on the node. */ hostAddress?: string;
  }>;
  /** Network access beyond the machine's loopback. Absent: none. */ network?: {
    /** A private network of the owner. Its cells and machines reach each other by name; cells of other owners cannot join it. */ name?: string;
    /** Further names under which the network's members find it. */ aliases?: Array<string>;
    /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
    /** Its IPv6 address, likewise. */ address6?: string;
    /** Names that it alone resolves, each to an address, or to gateway: the node's address in its declared Network. */ hosts?: Record<string, string>;
    /** Limits for each of its links. */ bandwidth?: {
      /** Bytes per second that it receives, such as 10Mi. */ ingress?: string | number;
      /** Bytes per second that it sends. */ egress?: string | number;
    };
    /** Outside destinations that processes may connect to: all, none, or a list. */ egress?: "none" | "all" | Array<{
      /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
      /** Ports such as 443 or 8000-8100. Absent: all. */ ports?: Array<number | string>;
      /** Absent: TCP and UDP. */ protocol?: "tcp" | "udp";
    }>;
  };
};
export type Machine = Resource<MachineSpec, Schemas["MachineResourceStatus"]>;

/** A bridge with its own addresses and policy, for the cells of its owner that name it in spec.network. */
export type NetworkSpec = {
  /** Private IPv4 network such as 172.28.0.0/16; its first address is the gateway. Absent: the node chooses one. */ range?: string;
  /** Members have an IPv6 address as well. Absent: only with range6. */ ipv6?: boolean;
  /** IPv6 network such as fd00:1::/64. Absent: the node chooses one. */ range6?: string;
  /** Nothing leaves through this network, whatever the egress of its members. */ internal?: boolean;
  /** Limits for each member. */ bandwidth?: {
    /** Bytes per second that it receives, such as 10Mi. */ ingress?: string | number;
    /** Bytes per second that it sends. */ egress?: string | number;
  };
  /** Who may open connections to members. Absent: all members, and nobody else. */ policy?: {
    /** For connections between members that no rule matches. Absent: allow. */ default?: "allow" | "deny";
    /** The first rule that matches decides. */ rules?: Array<{
      /** Absent: allow. */ action?: "allow" | "deny";
      /** Absent: all members. */ from?: {
        /** Cells of this owner; without network, in any network. */ owner?: string;
        /** Members of this network instead of the present one. */ network?: string;
        /** Any of these cells, pods, deployments, machines or aliases. */ names?: Array<string>;
        /** Cells that have all of these labels. */ labels?: Record<string, string>;
      };
      /** Absent: all members. */ to?: {
        /** Any of these cells, pods, deployments, machines or aliases. */ names?: Array<string>;
        /** Cells that have all of these labels. */ labels?: Record<string, string>;
      };
      /** Ports such as 443 or 8000-8100. Absent: all. */ ports?: Array<number | string>;
      /** Absent: all. */ protocol?: "tcp" | "udp";
    }>;
  };
};
export type Network = Resource<NetworkSpec, Schemas["NetworkResourceStatus"]>;

/** A machine of the cluster, or a Kubernetes cluster, on which work is placed. */
export type NodeSpec = {
  /** Nothing new is placed on it. */ cordoned?: boolean;
  /** Its work moves to other nodes, and nothing new is placed on it. */ drain?: boolean;
  /** Keep away the work that does not tolerate them. */ taints?: Array<{
    /** Such as gpu. */ key: string;
    /** A toleration without a value accepts every one. */ value?: string;
    /** preferNoSchedule: used only if no other node fits. noSchedule: nothing new. noExecute: what is there moves, too. */ effect?: "preferNoSchedule" | "noSchedule" | "noExecute";
  }>;
  /** What the work on it may declare in sum. Absent: what the node reports. */ capacity?: {
    /** Cores. */ cpu?: string | number;
    /** Bytes. */ memory?: string | number;
    /** Resources of all kinds. */ workloads?: number;
  };
};
export type Node = Resource<NodeSpec, Schemas["NodeResourceStatus"]>;

/** Containers that share a network, IPC and a host name. */
export type PodSpec = {
  /** They run one after the other, each until it succeeds, before the containers start. Fields as in containers, without probes; restart.policy is onFailure or never. */ initContainers?: Array<{
    /** Unique in the pod. Commands take POD/NAME. */ name: string;
    /** Container image, such as debian:12. Absent: the root of the node. */ image?: string;
    /** When to fetch the image from its registry. */ pull?: "missing" | "always" | "never";
    /** Nobody can write to its root. False: writes go to a layer that lasts as long as the replica. Absent: false with an image, else true. */ readOnly?: boolean;
    /** Directories and files mounted into the root in this order, but each before those inside it. */ mounts?: Array<{
      /** Directory or file on the node. */ source: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** User N of the cell owns what user N of the node owns. False: the cell accesses it like an unprivileged account of the node. Absent: true with readWrite. */ keepOwners?: boolean;
    } | {
      /** Name of a volume. */ volume: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
      /** An empty volume first gets what the cell's image has at the target, with its owner and mode. Absent: true without subPath. */ copy?: boolean;
    } | {
      /** Name of a secret, whose values become files in memory. */ secret: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Only this value, as the file target. */ key?: string;
      /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
      /** With key: the owner of the file. Absent: 0. */ user?: number;
      /** With key: the group of the file. Absent: 0. */ group?: number;
    } | {
      /** Name of a config, whose values become files in memory. */ config: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Only this value, as the file target. */ key?: string;
      /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
      /** With key: the owner of the file. Absent: 0. */ user?: number;
      /** With key: the group of the file. Absent: 0. */ group?: number;
    } | {
      /** Name of a directory that the containers of the pod share. */ emptyDir: string;
      /** Mount point inside the container. */ target: string;
      mode?: "readOnly" | "readWrite";
    } | {
      /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
      /** Mount point inside the cell. */ target: string;
    }>;
    /** Devices of the node that the cell may read and write, as far as their modes allow. */ devices?: Array<{
      /** Device file on the node. */ source: string;
      /** Where it appears in the cell. Absent: as on the node. */ target?: string;
    }>;
    /** Program and arguments. A program without a slash is looked up in PATH. Absent: the entry point of the cell's image. */ command?: Array<string>;
    /** Further arguments. Without command they replace the default arguments of the image. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Which of its values. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Which of its values. */ key: string;
    }>;
    /** Working directory. Absent: that of the image, or /. */ directory?: string;
    /** User id; or USER or USER:GROUP with names of the cell's /etc/passwd and /etc/group. Absent: that of the image, or 0. */ user?: number | string;
    /** Group id. Absent: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
    /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
    /** Text passed on standard input, followed by end of file. Absent: empty input. */ stdin?: string;
    /** Allocate a terminal. */ tty?: boolean;
    /** What it leaves in the background runs until the process is deleted or restarted. Absent: it is killed when the process ends. */ keepDescendants?: boolean;
    /** Limits for this process and its children, within those of the cell. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
      /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
      /** Maximum number of processes and threads. */ processes?: number;
      /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
      /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
      /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
      /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They come before openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
        /** The limit in effect; -1: unlimited. */ soft: number;
        /** How far the process may raise it; -1: unlimited. */ hard: number;
      }>;
    };
    /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
    /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
    /** What happens when the process ends. */ restart?: {
      /** onFailure: run it again until it succeeds. never: the pod fails with it. */ policy?: "onFailure" | "never";
      /** Delay before the first restart. */ backoffMin?: string | number;
      /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
      /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
      /** Restarts before the process is given up as failed. Absent: no limit. */ limit?: number;
    };
    /** How the process is stopped. */ stop?: {
      /** Signal that is sent first. */ signal?: string;
      /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
      /** With a startup or readiness probe, or in a replica: how long open connections of the cell's ports may take to end before the signal. */ drainPeriod?: string | number;
    };
    /** How the process is told to read its configuration again. */ reload?: {
      /** Sent to the process itself, not to its children. */ signal?: string;
    };
    /** What happens when a secret or config changes that it has as a variable, or its cell as files. reload restarts it for variables. Absent: ignore; in a deployment or pod restart. */ onChange?: "ignore" | "reload" | "restart";
    /** How much of its output is kept. */ log?: {
      /** Size of one log file. */ maxSize?: string | number;
      /** Number of log files, including the current one. */ maxFiles?: number;
    };
  }>;
  /** They start in this order, each when the one before runs and has passed its startup probe, and end in reverse. */ containers: Array<{
    /** Unique in the pod. Commands take POD/NAME. */ name: string;
    /** Container image, such as debian:12. Absent: the root of the node. */ image?: string;
    /** When to fetch the image from its registry. */ pull?: "missing" | "always" | "never";
    /** Nobody can write to its root. False: writes go to a layer that lasts as long as the replica. Absent: false with an image, else true. */ readOnly?: boolean;
    /** Directories and files mounted into the root in this order, but each before those inside it. */ mounts?: Array<{
      /** Directory or file on the node. */ source: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** User N of the cell owns what user N of the node owns. False: the cell accesses it like an unprivileged account of the node. Absent: true with readWrite. */ keepOwners?: boolean;
    } | {
      /** Name of a volume. */ volume: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
      /** An empty volume first gets what the cell's image has at the target, with its owner and mode. Absent: true without subPath. */ copy?: boolean;
    } | {
      /** Name of a secret, whose values become files in memory. */ secret: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Only this value, as the file target. */ key?: string;
      /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
      /** With key: the owner of the file. Absent: 0. */ user?: number;
      /** With key: the group of the file. Absent: 0. */ group?: number;
    } | {
      /** Name of a config, whose values become files in memory. */ config: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Only this value, as the file target. */ key?: string;
      /** With key: of the file, in octal. Absent: "444". */ permissions?: string;
      /** With key: the owner of the file. Absent: 0. */ user?: number;
      /** With key: the group of the file. Absent: 0. */ group?: number;
    } | {
      /** Name of a directory that the containers of the pod share. */ emptyDir: string;
      /** Mount point inside the container. */ target: string;
      mode?: "readOnly" | "readWrite";
    } | {
      /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
      /** Mount point inside the cell. */ target: string;
    }>;
    /** Devices of the node that the cell may read and write, as far as their modes allow. */ devices?: Array<{
      /** Device file on the node. */ source: string;
      /** Where it appears in the cell. Absent: as on the node. */ target?: string;
    }>;
    /** Program and arguments. A program without a slash is looked up in PATH. Absent: the entry point of the cell's image. */ command?: Array<string>;
    /** Further arguments. Without command they replace the default arguments of the image. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Which of its values. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Which of its values. */ key: string;
    }>;
    /** Working directory. Absent: that of the image, or /. */ directory?: string;
    /** User id; or USER or USER:GROUP with names of the cell's /etc/passwd and /etc/group. Absent: that of the image, or 0. */ user?: number | string;
    /** Group id. Absent: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
    /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
    /** Text passed on standard input, followed by end of file. Absent: empty input. */ stdin?: string;
    /** Allocate a terminal. */ tty?: boolean;
    /** What it leaves in the background runs until the process is deleted or restarted. Absent: it is killed when the process ends. */ keepDescendants?: boolean;
    /** Limits for this process and its children, within those of the cell. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
      /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
      /** Maximum number of processes and threads. */ processes?: number;
      /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
      /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
      /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
      /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They come before openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
        /** The limit in effect; -1: unlimited. */ soft: number;
        /** How far the process may raise it; -1: unlimited. */ hard: number;
      }>;
    };
    /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
    /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
    /** What happens when the process ends. */ restart?: {
      /** always: restart it. onFailure: restart it only after a failure. never: do not restart it. */ policy?: "always" | "onFailure" | "never";
      /** Delay before the first restart. */ backoffMin?: string | number;
      /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
      /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
      /** Restarts before the process is given up as failed. Absent: no limit. */ limit?: number;
    };
    /** How the process is stopped. */ stop?: {
      /** Signal that is sent first. */ signal?: string;
      /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
      /** With a startup or readiness probe, or in a replica: how long open connections of the cell's ports may take to end before the signal. */ drainPeriod?: string | number;
    };
    /** How the process is told to read its configuration again. */ reload?: {
      /** Sent to the process itself, not to its children. */ signal?: string;
    };
    /** What happens when a secret or config changes that it has as a variable, or its cell as files. reload restarts it for variables. Absent: ignore; in a deployment or pod restart. */ onChange?: "ignore" | "reload" | "restart";
    /** Checks of its health, each with one of http, tcp, grpc and exec. */ probes?: {
      /** Must pass once before the others begin. The process is restarted if it has not within failures times interval. */ startup?: {
        /** GET of this path at port must have a status from 200 to 399. */ http?: string;
        /** This port must accept a connection. */ tcp?: number;
        /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** The port of http and grpc, on the loopback of the cell. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** How many checks in a row must fail. */ failures?: number;
      };
      /** False: the probes only report. Ports and names of the cell lead to the process whether it is ready or not. Absent: true. */ holdClients?: boolean;
      /** While it fails, the ports of the cell take no new clients. */ readiness?: {
        /** GET of this path at port must have a status from 200 to 399. */ http?: string;
        /** This port must accept a connection. */ tcp?: number;
        /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** The port of http and grpc, on the loopback of the cell. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** How many checks in a row must fail. */ failures?: number;
      };
      /** When it fails, the process is restarted. */ liveness?: {
        /** GET of this path at port must have a status from 200 to 399. */ http?: string;
        /** This port must accept a connection. */ tcp?: number;
        /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
        /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** The port of http and grpc, on the loopback of the cell. */ port?: number;
        /** Time between two checks. */ interval?: string | number;
        /** A check that takes longer has failed. */ timeout?: string | number;
        /** How many checks in a row must fail. */ failures?: number;
      };
    };
    /** How much of its output is kept. */ log?: {
      /** Size of one log file. */ maxSize?: string | number;
      /** Number of log files, including the current one. */ maxFiles?: number;
    };
  }>;
  /** Which kernel namespaces the cell has of its own. False: it shares the node's. */ namespaces?: {
    /** File system mounts. */ mount?: boolean;
    /** Process ids. */ pid?: boolean;
    /** Network interfaces, addresses and ports. */ network?: boolean;
    /** System V IPC and message queues. */ ipc?: boolean;
    /** Hostname. */ uts?: boolean;
    /** View of control groups. */ cgroup?: boolean;
    /** User and group ids: user 0 inside owns nothing outside. False: user 0 is the node's root. */ user?: boolean;
  };
  /** Limits for all processes of the cell together. Absent: no limits. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu. */ cpuQuota?: number;
    /** Length of a period in microseconds. Absent: 100000. */ cpuPeriod?: number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** The cores that it may use, such as 0-3,6. Absent: all. */ cpus?: string;
    /** The memory nodes (NUMA) that it may use, such as 0. Absent: all. */ memoryNodes?: string;
    /** Maximum memory. Above it the kernel kills a process (OOM). */ memory?: string | number;
    /** Above it processes are slowed down and their memory is reclaimed. */ memoryHigh?: string | number;
    /** Memory that is reclaimed only when others have none left to give. */ memoryLow?: string | number;
    /** Memory that is never reclaimed. */ memoryMin?: string | number;
    /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
    /** Memory in huge pages, by page size: {2Mi: 64Mi}. Absent: no limit. */ hugePages?: Record<string, string | number>;
    /** Relative share of disk time when disks are busy. */ ioWeight?: number;
    /** Limits for single disks. */ io?: Array<{
      /** Its numbers, such as 8:0 (lsblk). */ device: string;
      /** Per second. */ readBytes?: string | number;
      /** Per second. */ writeBytes?: string | number;
      /** Operations per second. */ reads?: number;
      /** Operations per second. */ writes?: number;
    }>;
    /** Maximum number of processes and threads. */ processes?: number;
  };
  /** Directories that the containers of a pod can mount. They are empty at first, and last as long as the replica. */ emptyDirs?: Array<{
    name: string;
    /** memory counts towards the limits of whoever writes, and is empty again after a reboot. */ medium?: "disk" | "memory";
    /** Writes beyond it fail. Needed with memory; on disk at least 16Mi, and absent: no limit. */ size?: string | number;
  }>;
  /** namespaces (the default) shares the node's kernel; machine runs the cell in a virtual machine of its own. */ isolation?: "namespaces" | "machine";
  /** Hostname inside the cell. Absent: the last component of the name. */ hostname?: string;
  /** NIS domain name inside the cell. Absent: that of the node. */ domainname?: string;
  /** Ports of the cell that are published on the node. */ ports?: Array<{
    /** http: TCP with HTTP/1, whose clients are asked to reconnect before a process is stopped. */ protocol?: "tcp" | "udp" | "http";
    /** Absent, keep: connections come from the client's address. hidden: those of other machines come from 192.0.0.6. proxyProtocol: likewise, and they begin with a line of the PROXY protocol. */ clientAddress?: "hidden" | "keep" | "proxyProtocol";
    /** Whether clients reach a program that listens only on loopback. Absent: they do. With false, clients on the node do not come from loopback either. */ loopback?: boolean;
    /** The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses. */ direct?: boolean;
    /** Port inside the cell. */ port: number;
    /** Port on the node. */ hostPort: number;
    /** Address on the node. */ hostAddress?: string;
  }>;
  /** Network access beyond the cell's loopback. Absent: none. */ network?: {
    /** A private network of the owner. Its cells reach each other by name; cells of other owners cannot join it. */ name?: string;
    /** Further names under which the network's members find it. */ aliases?: Array<string>;
    /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
    /** Its IPv6 address, likewise. */ address6?: string;
    /** Further networks, each a declared Network. */ others?: Array<{
      name: string;
      /** Further names under which the network's members find it. */ aliases?: Array<string>;
      /** Its IPv4 address in the range of a declared Network. Absent: the node chooses one. */ address?: string;
      /** Its IPv6 address, likewise. */ address6?: string;
    }>;
    /** Names that it alone resolves, each to an address, or to gateway: the node's address in its declared Network. */ hosts?: Record<string, string>;
    /** Limits for each of its links. */ bandwidth?: {
      /** Bytes per second that it receives, such as 10Mi. */ ingress?: string | number;
      /** Bytes per second that it sends. */ egress?: string | number;
    };
    /** Outside destinations that processes may connect to: all, none, or a list. */ egress?: "none" | "all" | Array<{
      /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
      /** Ports such as 443 or 8000-8100. Absent: all. */ ports?: Array<number | string>;
      /** Absent: TCP and UDP. */ protocol?: "tcp" | "udp";
    }>;
  };
  /** Services that the cell announces. While one is healthy, cells of the same network find it as NAME.service. */ services?: Array<{
    /** Several cells may announce the same name. */ name: string;
    /** Port inside the cell. */ port: number;
    protocol?: "tcp" | "udp";
    /** The health check. Without http, grpc and exec, a TCP port must accept a connection. */ check?: {
      /** GET of this path must have a status from 200 to 399. */ http?: string;
      /** grpc.health.v1 must report this service as serving; empty: the whole server. */ grpc?: string;
      /** This command must exit with 0. */ exec?: Array<string>;
      /** The TCP port to check. Absent: that of the service. */ port?: number;
      /** Time between two checks. */ interval?: string | number;
      /** A check that takes longer has failed. */ timeout?: string | number;
      /** Failed checks in a row that make a healthy service unhealthy. */ failures?: number;
    };
  }>;
  /** Size of /dev/shm, which the containers of a pod share. Absent: 64Mi. */ shmSize?: string | number;
  /** Kernel settings of the cell's own namespaces, such as net.core.somaxconn. */ sysctls?: Record<string, string>;
  /** How many run. */ replicas?: number;
  /** None runs. The commands stop and start set this. */ stopped?: boolean;
  /** How a new revision replaces the one before. */ rollout?: {
    /** How many more than replicas may exist meanwhile. 0: an old one ends before a new one starts. Absent: 0 if a replica can write to a volume or a folder of the node, otherwise 1. */ surge?: number;
    /** How long a new replica must stay ready before it replaces an old one. */ minReady?: string | number;
    /** How long a new replica may take to get ready. */ timeout?: string | number;
    /** rollback: return to the last revision that was complete. wait: keep trying. */ onFailure?: "rollback" | "wait";
  };
};
export type Pod = Resource<PodSpec, Schemas["PodResourceStatus"]>;

/** A program that runs in a cell. The cell is the name without its last component. */
export type ProcessSpec = {
  /** Program and arguments. A program without a slash is looked up in PATH. Absent: the entry point of the cell's image. */ command?: Array<string>;
  /** Further arguments. Without command they replace the default arguments of the image. */ args?: Array<string>;
  /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
    /** Name of a secret. */ secret: string;
    /** Which of its values. */ key: string;
  } | {
    /** Name of a config. */ config: string;
    /** Which of its values. */ key: string;
  }>;
  /** Working directory. Absent: that of the image, or /. */ directory?: string;
  /** User id; or USER or USER:GROUP with names of the cell's /etc/passwd and /etc/group. Absent: that of the image, or 0. */ user?: number | string;
  /** Group id. Absent: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
  /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
  /** Text passed on standard input, followed by end of file. Absent: empty input. */ stdin?: string;
  /** Allocate a terminal. */ tty?: boolean;
  /** What it leaves in the background runs until the process is deleted or restarted. Absent: it is killed when the process ends. */ keepDescendants?: boolean;
  /** Limits for this process and its children, within those of the cell. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
    /** Swap in addition to limits.memory, which must be set. Absent: none. */ swap?: string | number;
    /** Maximum number of processes and threads. */ processes?: number;
    /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
    /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
    /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
    /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They come before openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
      /** The limit in effect; -1: unlimited. */ soft: number;
      /** How far the process may raise it; -1: unlimited. */ hard: number;
    }>;
  };
  /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
  /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
  /** What happens when the process ends. */ restart?: {
    /** always: restart it. onFailure: restart it only after a failure. never: do not restart it. */ policy?: "always" | "onFailure" | "never";
    /** Delay before the first restart. */ backoffMin?: string | number;
    /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
    /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
    /** Restarts before the process is given up as failed. Absent: no limit. */ limit?: number;
  };
  /** How the process is stopped. */ stop?: {
    /** Signal that is sent first. */ signal?: string;
    /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
    /** With a startup or readiness probe, or in a replica: how long open connections of the cell's ports may take to end before the signal. */ drainPeriod?: string | number;
  };
  /** It does not run. The commands stop and start set this. */ stopped?: boolean;
  /** How the process is told to read its configuration again. */ reload?: {
    /** Sent to the process itself, not to its children. */ signal?: string;
  };
  /** What happens when a secret or config changes that it has as a variable, or its cell as files. reload restarts it for variables. Absent: ignore; in a deployment or pod restart. */ onChange?: "ignore" | "reload" | "restart";
  /** Checks of its health, each with one of http, tcp, grpc and exec. */ probes?: {
    /** Must pass once before the others begin. The process is restarted if it has not within failures times interval. */ startup?: {
      /** GET of this path at port must have a status from 200 to 399. */ http?: string;
      /** This port must accept a connection. */ tcp?: number;
      /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
      /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
      /** The port of http and grpc, on the loopback of the cell. */ port?: number;
      /** Time between two checks. */ interval?: string | number;
      /** A check that takes longer has failed. */ timeout?: string | number;
      /** How many checks in a row must fail. */ failures?: number;
    };
    /** False: the probes only report. Ports and names of the cell lead to the process whether it is ready or not. Absent: true. */ holdClients?: boolean;
    /** While it fails, the ports of the cell take no new clients. */ readiness?: {
      /** GET of this path at port must have a status from 200 to 399. */ http?: string;
      /** This port must accept a connection. */ tcp?: number;
      /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
      /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
      /** The port of http and grpc, on the loopback of the cell. */ port?: number;
      /** Time between two checks. */ interval?: string | number;
      /** A check that takes longer has failed. */ timeout?: string | number;
      /** How many checks in a row must fail. */ failures?: number;
    };
    /** When it fails, the process is restarted. */ liveness?: {
      /** GET of this path at port must have a status from 200 to 399. */ http?: string;
      /** This port must accept a connection. */ tcp?: number;
      /** grpc.health.v1 at port must report this service as serving; empty: the whole server. */ grpc?: string;
      /** This command must exit with 0. It runs with the user and environment of the process. */ exec?: Array<string>;
      /** The port of http and grpc, on the loopback of the cell. */ port?: number;
      /** Time between two checks. */ interval?: string | number;
      /** A check that takes longer has failed. */ timeout?: string | number;
      /** How many checks in a row must fail. */ failures?: number;
    };
  };
  /** How much of its output is kept. */ log?: {
    /** Size of one log file. */ maxSize?: string | number;
    /** Number of log files, including the current one. */ maxFiles?: number;
  };
};
export type Process = Resource<ProcessSpec, Schemas["ProcessResourceStatus"]>;

/** Brings firmware to devices in stages, stops when too many fail, and then brings back those that were updated. Its status has phase (Pending, Running, Paused, Completed, Withdrawing, Withdrawn, Failed), reason, message, version, stage (from 1), progress, startedAt, finishedAt, devices (counts by state, total and failed) and stages (size, updating, updated, failed and reverted of each). */
export type RolloutSpec = {
  /** The name of a Firmware. Cannot change. */ firmware: string;
  /** The source.artifact that the firmware must have, so that an approval covers its bytes. Filled in if the firmware exists. Cannot change. */ artifact?: string;
  /** Which devices, among those that exist at its start. Absent: all of the owner's. Cannot change. */ device?: {
    /** One device. */ name?: string;
    /** Labels, such as site=a,!canary. */ label?: string;
  };
  /** How many devices are updated by the end of each stage: rising percentages or counts. Cannot change. */ stages?: Array<string | number>;
  /** Failures that are tolerated: a count, or a percentage of the devices up to the present stage, rounded down. */ maxFailures?: string | number;
  /** The time for a device to receive, start and confirm the firmware. After it, silence is a failure. */ deadline?: string | number;
  /** How long a device must then stay online and healthy, without a reset. */ soak?: string | number;
  /** Devices that receive or install at a time. */ concurrency?: number;
  /** No further device is started. */ paused?: boolean;
  /** It is withdrawn. Cannot be undone. */ aborted?: boolean;
};
export type Rollout = Resource<RolloutSpec, Schemas["RolloutResourceStatus"]>;

/** Leads HTTP requests for a host name and its paths to ports of pods, deployments or cells of the same owner. */
export type RouteSpec = {
  /** A name in lower case, such as shop.example.com. *.example.com stands for every name with one more label. */ host: string;
  /** Where requests go. An exact path comes first, then the longest prefix. */ paths: Array<{
    /** Begins with /. */ path?: string;
    /** prefix: the path and everything below it, by whole segments. exact: only the path. */ match?: "prefix" | "exact";
    /** Removes the path from the request, and sends it as X-Forwarded-Prefix. */ strip?: boolean;
    /** Name of a pod. Exactly one of pod, deployment and cell is given. */ pod?: string;
    /** Name of a deployment. */ deployment?: string;
    /** Name of a cell. */ cell?: string;
    /** The port inside, which speaks HTTP/1.1. It need not be published. */ port: number;
  }>;
  /** Serves HTTPS, with a certificate from exactly one of issuer, secret and files. Absent: only HTTP. */ tls?: {
    /** node: the node's authority for routes. acme: the authority in the daemon's settings. */ issuer?: "node" | "acme";
    /** Name of a secret with the values tls.crt and tls.key, in PEM. */ secret?: string;
    /** Files of the node in PEM, which are read again when they change. Needs the right to these paths. */ files?: {
      /** The certificate, followed by its intermediate certificates. */ certificate: string;
      /** The private key, not encrypted. */ key: string;
    };
    /** Answers HTTP with a redirect to HTTPS. false: serves both. */ redirect?: boolean;
  };
  /** How long the target may take to begin its response, or to take more of a request's content. */ timeout?: string | number;
  /** How long a response that has begun, or a WebSocket, may be silent. */ idleTimeout?: string | number;
};
export type Route = Resource<RouteSpec, Schemas["RouteResourceStatus"]>;

/** Passwords, keys and other confidential values. They are encrypted before they are stored, and shown only in that form. */
export type SecretSpec = {
  /** Values by name, as text. All values together have up to 512 KiB. */ data?: Record<string, string>;
  /** Values by name that are not text, in Base64. */ binary?: Record<string, string>;
  /** Host of a container registry, such as ghcr.io, whose credentials are data.username and data.password. */ registry?: string;
};
export type Secret = Resource<SecretSpec, Schemas["ResourceStatus"]>;

/** Members that agree though some of them lie, and the voters who decide through them. This is how it is founded: afterwards only initiatives change it, except for sources and stopped. */
export type SwarmSpec = {
  /** Its members on this node do not run. They keep their keys and logs. */ stopped?: boolean;
  /** The founders, which run on this node. */ members?: Array<{
    /** Its name. */ name: string;
    /** Its weight among the members. */ stake?: number;
    /** Tasks that it carries out at a time. */ capacity?: number;
    /** ADDRESS:PORT; default: a free port of 127.0.0.1. */ listen?: string;
    /** HOST:PORT at which other members reach it; default: listen. */ address?: string;
  }>;
  /** Who decides initiatives. */ voters?: Array<{
    /** The voter's name. */ name: string;
    /** The weight of the vote. */ stake?: number;
    /** Its Ed25519 public key in hex, as aether swarm key prints it. */ key: string;
  }>;
  /** Who checks feasibility and impact before the vote. */ validators?: Array<{
    /** Its name. */ name: string;
    /** Its Ed25519 public key in hex, as aether swarm key prints it. */ key?: string;
    /** An automaton that validates instead of a person. */ automaton?: string;
    /** An app that does. */ app?: string;
    /** An agent that does. */ agent?: string;
    /** What the agent is to look for. */ instructions?: string;
    /** The member on whose node the automaton, app or agent runs; default: the first. */ member?: string;
  }>;
  /** Without validators, initiatives go straight to the vote. */ validation?: {
    /** Validators per initiative, as far as there are so many. */ assigned?: number;
    /** Of these, how many must approve. */ needed?: number;
    /** How long they have. */ period?: string | number;
  };
  /** How votes are counted. */ voting?: {
    /** pbft counts heads, stake_weighted stakes; hybrid needs both. */ tally?: "pbft" | "stake_weighted" | "hybrid";
    /** The share that must approve: 0.7, or "2/3". */ threshold?: number | string;
    /** The share of all stake that must have voted for an approval. */ participation?: number | string;
    /** A vote weighs the square root of its stake. */ quadratic?: boolean;
    /** legacy counts as Aether Swarm does: repeated votes count again, and the threshold is rounded. */ mode?: "exact" | "legacy";
    /** How long voters have. */ period?: string | number;
  };
  /** How tasks are carried out. */ execution?: {
    /** How long a member may be silent before its task goes to another. */ lease?: string | number;
    /** Per task. */ attempts?: number;
  };
  /** What misconduct costs. */ stake?: {
    /** Locked from the proposer's stake while an initiative is open, and lost if validators reject it. */ deposit?: number;
    /** Percent of its stake that a convicted member loses. */ penalty?: number;
    /** A member may have a third of the stake or more, so that the swarm depends on it. */ allowDominant?: boolean;
  };
  /** Chooses the timeouts: a primary is suspected after 0.5 s or 4 s. */ network?: "lan" | "wan";
  /** JSON feeds that this node scouts for public goods. */ sources?: Array<{
    /** Its name. */ name: string;
    /** http or https. */ url: string;
    /** For all that it finds; default: by keywords. */ category?: string;
    /** How often it is read. */ every?: string | number;
    /** Discoveries with at least this score become initiatives. */ proposeFrom?: number;
  }>;
  /** Set by aether swarm join: the fingerprint of a swarm that was founded elsewhere. */ joined?: string;
};
export type Swarm = Resource<SwarmSpec, Schemas["ResourceStatus"]>;

/** A directory that outlives the cells that mount it. */
export type VolumeSpec = {
  /** Size of a file system of its own, from 16Mi; it can be raised later. Needs a daemon that runs as root. Absent: it shares the disk of the daemon's state. */ size?: string | number;
  /** Whether several workloads may mount it for writing at once. Otherwise the second one waits. Volumes from version 0.1.0 are shared unless this is false. */ shared?: boolean;
};
export type Volume = Resource<VolumeSpec, Schemas["VolumeResourceStatus"]>;

/** Carries values between a port of an automaton and MQTT, HTTP, Modbus TCP, an app or a process. */
export type WireSpec = {
  /** Where values come from: exactly one member. One of from and to is an automaton. */ from: {
    /** AUTOMATON/OUTPUT */ automaton?: string;
    /** Subscribes to a topic. */ mqtt?: {
      /** mqtt://HOST[:PORT], or mqtts:// for TLS. */ broker: string;
      /** The topic; may have + and #. */ topic: string;
      /** A secret with username and password, and with ca for a private certificate authority. */ secret?: string;
      /** Quality of service. Default: 1. */ qos?: number;
      /** Only with homeAssistant: the broker keeps what is set there. Default: true. */ retain?: boolean;
      /** Announces the port to Home Assistant by MQTT discovery, with its availability. */ homeAssistant?: {
        /** Name of the entity. Default: that of the port. */ name?: string;
        /** Unique id of the entity. Default: from the names of owner and wire. */ id?: string;
        /** Home Assistant's discovery prefix. Default: homeassistant. */ prefix?: string;
        /** Such as temperature. */ deviceClass?: string;
        /** Unit of a number, such as °C. */ unit?: string;
        /** Lowest number that can be set. Default: 0. */ min?: number;
        /** Highest number that can be set. Default: 100. */ max?: number;
        /** Step of a number. Default: 1 for whole numbers, else 0.1. */ step?: number;
      };
    };
    /** Polls a URL. */ http?: {
      /** http:// or https://. */ url: string;
      /** Default: GET. */ method?: "GET" | "POST";
      /** Further headers. */ headers?: Record<string, string>;
      /** A secret with token (Bearer), or username and password (Basic), or header and value; and with ca for a private certificate authority. */ secret?: string;
    };
    /** Polls a Modbus TCP device. */ modbus?: {
      /** Name or address. */ host: string;
      /** Default: 502. */ port?: number;
      /** Unit identifier. Default: 1. */ unit?: number;
      /** The table of the device. */ table: "coil" | "discreteInput" | "holdingRegister" | "inputRegister";
      /** From 0: register 40001 of a manual is holdingRegister 0. */ address: number;
      /** Of registers; 32 bits take two. Default: uint16. */ type?: "uint16" | "int16" | "uint32" | "int32" | "float32";
      /** Of two registers. Default: highFirst. */ wordOrder?: "highFirst" | "lowFirst";
    };
    /** An app of the same owner, with topic or command. */ app?: {
      /** The app. */ name: string;
      /** What the app publishes there. */ topic?: string;
      /** Polled; the answer is the value. */ command?: string;
    };
    /** Lines of the standard output of a process. */ process?: {
      /** CELL/PROCESS */ name: string;
      /** Only lines that start with this, without it. */ prefix?: string;
    };
    /** Takes values by POST /v1/wires/NAME/values. */ webhook?: {
      /** A secret whose token, of at least 16 bytes, is accepted as a bearer token for this wire alone. */ secret?: string;
    };
  };
  /** Where values go: exactly one member. One of from and to is an automaton. */ to: {
    /** AUTOMATON/INPUT */ automaton?: string;
    /** Publishes on a topic. */ mqtt?: {
      /** mqtt://HOST[:PORT], or mqtts:// for TLS. */ broker: string;
      /** The topic. */ topic: string;
      /** A secret with username and password, and with ca for a private certificate authority. */ secret?: string;
      /** Quality of service. Default: 1. */ qos?: number;
      /** The broker keeps the last value. Default: only with homeAssistant. */ retain?: boolean;
      /** Announces the port to Home Assistant by MQTT discovery, with its availability. */ homeAssistant?: {
        /** Name of the entity. Default: that of the port. */ name?: string;
        /** Unique id of the entity. Default: from the names of owner and wire. */ id?: string;
        /** Home Assistant's discovery prefix. Default: homeassistant. */ prefix?: string;
        /** Such as temperature. */ deviceClass?: string;
        /** Unit of a number, such as °C. */ unit?: string;
        /** For the statistics of a number. Default: measurement. */ stateClass?: "measurement" | "total" | "total_increasing";
      };
    };
    /** Calls a URL with each value. */ http?: {
      /** http:// or https://; {value} in path or query stands for the value. */ url: string;
      /** Default: POST. The value is the body, except with GET. */ method?: "GET" | "POST" | "PUT" | "PATCH";
      /** Further headers. */ headers?: Record<string, string>;
      /** A secret with token (Bearer), or username and password (Basic), or header and value; and with ca for a private certificate authority. */ secret?: string;
    };
    /** Writes to a Modbus TCP device. */ modbus?: {
      /** Name or address. */ host: string;
      /** Default: 502. */ port?: number;
      /** Unit identifier. Default: 1. */ unit?: number;
      /** The table of the device. */ table: "coil" | "holdingRegister";
      /** From 0: register 40001 of a manual is holdingRegister 0. */ address: number;
      /** Of registers; 32 bits take two. Default: uint16. */ type?: "uint16" | "int16" | "uint32" | "int32" | "float32";
      /** Of two registers. Default: highFirst. */ wordOrder?: "highFirst" | "lowFirst";
    };
    /** An app of the same owner, with topic or command. */ app?: {
      /** The app. */ name: string;
      /** The app receives each value there. */ topic?: string;
      /** Sent with each value as its argument. */ command?: string;
    };
    /** Runs a command in a cell for each value. */ process?: {
      /** The cell. */ name: string;
      /** Program and arguments. The value is a line on standard input, and the variable VALUE. */ command: Array<string>;
    };
  };
  /** Messages are JSON, and the value is at this path, such as air.temperature. */ field?: string;
  /** Numbers are multiplied by this on their way. Default: 1. */ scale?: number;
  /** Added after scale. Default: 0. */ offset?: number;
  /** How the other end spells true and false. */ words?: {
    /** For true. */ on: string;
    /** For false. */ off: string;
  };
  /** Time between polls (default: 10s), or after which an unchanged output is sent again (default: never). At least 100ms. */ every?: string | number;
  /** Also allow the node's own addresses and those of its cells. For administrators, and users whose policy has namespaces: [network]. */ allowLocal?: boolean;
};
export type Wire = Resource<WireSpec, Schemas["WireResourceStatus"]>;

export interface Kinds {
  agents: Agent;
  alerts: Alert;
  apps: App;
  automata: Automaton;
  backups: Backup;
  cells: Cell;
  configs: Config;
  deployments: Deployment;
  devices: Device;
  firmwares: Firmware;
  jobs: Job;
  machinesnapshots: MachineSnapshot;
  machines: Machine;
  networks: Network;
  nodes: Node;
  pods: Pod;
  processes: Process;
  rollouts: Rollout;
  routes: Route;
  secrets: Secret;
  swarms: Swarm;
  volumes: Volume;
  wires: Wire;
}

export interface Specs {
  Agent: AgentSpec;
  Alert: AlertSpec;
  App: AppSpec;
  Automaton: AutomatonSpec;
  Backup: BackupSpec;
  Cell: CellSpec;
  Config: ConfigSpec;
  Deployment: DeploymentSpec;
  Device: DeviceSpec;
  Firmware: FirmwareSpec;
  Job: JobSpec;
  MachineSnapshot: MachineSnapshotSpec;
  Machine: MachineSpec;
  Network: NetworkSpec;
  Node: NodeSpec;
  Pod: PodSpec;
  Process: ProcessSpec;
  Rollout: RolloutSpec;
  Route: RouteSpec;
  Secret: SecretSpec;
  Swarm: SwarmSpec;
  Volume: VolumeSpec;
  Wire: WireSpec;
}

export interface Schemas {
  AgentState: "provisioning" | "running" | "idle" | "hibernating" | "stopping" | "stopped" | "error";
  AgentSize: { cpu_millicores: number; memory_mb: number; runtime_version: string; isolation?: "container" | "micro_v_m" | "microvm" | null } | null;
  AgentView: { agent_id: string; name: string; status: Schemas["AgentState"]; spec: Schemas["AgentSize"]; created_at: string; updated_at: string; last_heartbeat_at?: string; error_message?: string };
  SessionView: { session_id?: string; agent_id?: string; status?: "active" | "closed"; created_at?: string; closed_at?: string };
  AgentProgress: { phase: string; settled: boolean; message: string; isolation?: string };
  Checkpoints: { items: Array<{ name?: string; takenAt?: string }> };
  AgentResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; id?: string; isolation?: "machine" | "cell"; isolationReason?: string; sandbox?: string; controlPlane?: string; lastFault?: { at: string; message: string }; busy?: Array<string> };
  AlertTest: { items: Array<{ receiver: "webhook" | "mail"; error?: string }> };
  AlertReceiver: { sentAt?: string; error?: string; retryAt?: string; failures?: number };
  AlertResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; firing?: number; problems?: Array<{ kind: string; name: string; rule: "Failed" | "NotReady" | "Restarts" | "OutOfMemory" | "RolledBack" | "Phase" | "DiskPressure" | "Test"; state: "firing" | "resolved"; message: string; since: string; changedAt: string; until?: string; told: Record<string, "firing" | "resolved"> }>; receivers?: Record<string, Schemas["AlertReceiver"]> };
  AppState: { name: string; version?: string; device?: string; state: string; message?: string; sha256: string; size?: number; signed?: boolean; source?: string; autostart?: boolean; priority?: number; starts?: number; crashes?: number; crashesInARow?: number; capabilities: Schemas["AppCapabilities"]; restart?: { policy: string; maxRetries: number; delayMilliseconds: number }; commands?: Array<unknown>; previousVersion?: string; onTrial?: boolean; statistics?: Schemas["AppStatistics"] };
  AppStatistics: { executionMicroseconds: number; calls: number; memoryBytes: number; loadMicroseconds?: number; memoryPeakBytes?: number; storageBytes?: number; handles?: number; denied?: number; rateLimited?: number; droppedMessages?: number; logLines?: number; droppedLogLines?: number; fuelUsed?: number };
  AppCrashList: { items: Array<Schemas["AppCrash"]> };
  AppAuditList: { items: Array<Record<string, unknown>> };
  AppControl: { action: "start" | "stop" | "restart" | "rollback" };
  AppCommand: { command: string; arguments?: unknown | null; timeoutSeconds?: number | null };
  AppAnswer: { answer?: unknown; answerBase64?: string };
  AppButtons: { held?: Array<"home" | "up" | "down" | "left" | "right" | "a" | "b" | "x" | "y"> | null };
  AppRights: { grant?: Array<string> | null; revoke?: Array<string> | null };
  AppArtifact: { artifact: string; size: number };
  AppArtifactList: { items: Array<Schemas["AppArtifact"]> };
  AppUploadRequest: { size: number; sha256?: string | null };
  AppUpload: { id: string; received: number; size?: number; sha256?: string };
  DeviceInfo: { name: string; fw_version: string; chip: string };
  DeviceStatus: { storage_free: number; storage_total: number; uptime_s: number };
  OlderDeviceStatus: { ip: string; uptime: number; mem: number };
  DeviceTelemetry: { battery_pct: number | null; battery_mv: number | null; current_ma: number | null; charging: boolean | null; load: Array<number>; memory_total: number; memory_available: number; uptime_s: number; temperature_c: number | null; temperatures: Array<{ sensor: string; celsius: number }> };
  DeviceSettings: { display_brightness?: number | null; display_timeout_en?: boolean | null; display_timeout_s?: number | null; power_dispoff_s?: number | null; power_sleep_s?: number | null; devmode_enabled?: boolean | null };
  DeviceSettingsChange: { status: "ok"; updated: number };
  DevicePower: { action: "reboot" | "sleep" | "poweroff" };
  DeviceAppList: Array<{ id: number; name: string; version: string; state: "new" | "installed" | "running" | "stopped" | "error" | "failed"; size: number; crashes: number }>;
  OlderDeviceAppList: { apps: Array<{ name: string; state: string }> };
  DeviceResult: { status: "ok"; name: string };
  DeviceInstalled: { status: "ok"; name: string; size: number };
  DeviceLogs: { logs: Array<string> };
  DeviceError: { error: unknown };
  AppCapabilities: { requested?: Array<string>; granted: Array<string>; denied: Array<string> };
  AppCrash: { at: string; kind: string; reason: string; version: string; uptimeMilliseconds: number; exitCode?: number; backTrace?: Array<string> };
  AppResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; version?: string; sha256?: string; signed?: boolean; capabilities?: Schemas["AppCapabilities"]; restarts?: number; crashes?: number; lastCrash?: Schemas["AppCrash"]; startedAt?: string; devices?: Record<string, number>; placements?: Array<{ device: string; phase: string; updated: boolean; state?: string; message?: string }> };
  AutomatonState: { name: string; device?: string; execution: "loaded" | "running" | "paused" | "stopped" | "error"; state: string; states: Array<string>; inputs: Record<string, unknown>; outputs: Record<string, unknown>; variables: Record<string, unknown>; ticks: number; transitions: number; errors: number; skippedTicks?: number; latenessMaxMilliseconds?: number; startedAt?: string; clockMilliseconds?: number; resting?: boolean; lastError?: string; safe?: "asked" | "stopped" | "error" | "silence"; silent?: Array<string>; connectionProblems?: Array<string> };
  TraceRunList: { items: Array<Schemas["TraceRun"]> };
  TraceRun: { run: number; current: boolean; whole: boolean; files: number; bytes: number; writtenAt: string };
  AutomatonValues: Record<string, unknown>;
  AutomatonControl: { action: "pause" | "resume" | "step" | "stop" | "start" | "reset" | "restart" | "force" | "raise"; count?: number; state?: string; event?: string };
  AutomatonResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; startedAt?: string; state?: string; states?: Array<string>; outputs?: Record<string, unknown>; ticks?: number; transitions?: number; errors?: number; lastError?: string; restarts?: number; nextRestartAt?: string; history?: { quickEnds: number; failedAt?: string; fingerprint?: string }; devices?: Record<string, number>; placements?: Array<{ device: string; phase: string; updated: boolean; state?: string; message?: string }> };
  BackupProgress: { progress?: string; result?: Record<string, unknown>; error?: Record<string, unknown> };
  BackupRuns: { items: Array<{ id: string; complete: boolean; node?: string }>; problems: Array<string> };
  BackupRestore: { kind: "Volume" | "Machine" | "MachineSnapshot" | "Agent" | "Cell"; name: string; owner?: string; as?: string; from?: string; node?: string };
  BackupRun: { id: string; startedAt: string; finishedAt: string; addedBytes: number; pauseMilliseconds: number; problems: Array<string>; warnings: Array<string> };
  BackupResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; lastRun?: Schemas["BackupRun"]; lastSuccessAt?: string; nextRunAt?: string; repositories?: Array<string> };
  CellResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; readyAt?: string; addresses?: Array<string>; processes?: { total: number; running: number }; backups?: Array<string>; layer?: string; ports?: Array<Schemas["PortClaim"]>; restarts?: number };
  ReachedLimit: { kind: string; field: string; bytes?: number };
  ProcessExit: { reason: "Completed" | "Error" | "Signaled" | "OOMKilled" | "Stopped" | "Unhealthy" | "StartFailed" | "Lost"; summary: string; exitCode?: number; signal?: string; limit?: Schemas["ReachedLimit"]; pid?: number; startedAt?: string; finishedAt: string; message: string };
  ProcessResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; pid?: number; startedAt?: string; finishedAt?: string; exitCode?: number; signal?: string; limit?: Schemas["ReachedLimit"]; droppedOutputBytes?: number; restarts?: number; outOfMemoryKills?: number; nextRestartAt?: string; lastExit?: Schemas["ProcessExit"]; history?: { quickEnds: number; fingerprint?: string; variables?: string; files?: string } };
  ReplicaCounts: { wanted: number; ready: number; updated: number; summary: string; cells: Array<string> };
  Revision: { revision: number; createdAt: string; cause: string; outcome: "RollingOut" | "Complete" | "RolledBack" | "Superseded"; version: string; template: string; message?: string };
  DeploymentResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; replicas?: Schemas["ReplicaCounts"]; revision?: number; restartCount?: number; ports?: Array<Schemas["PortClaim"]>; history?: Array<Schemas["Revision"]>; templates?: Record<string, Record<string, unknown>> };
  PodResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; replicas?: Schemas["ReplicaCounts"]; revision?: number; restartCount?: number; ports?: Array<Schemas["PortClaim"]>; restarts?: number; addresses?: Array<string>; instances?: Record<string, { ready: boolean; addresses: Array<string>; containers: Record<string, { phase: string; restarts: number; message?: string; lastExit?: { summary?: string; exitCode?: number; finishedAt?: string } }> }>; history?: Array<Schemas["Revision"]>; templates?: Record<string, Record<string, unknown>> };
  NetworkResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; range?: string; gateway?: string; range6?: string; gateway6?: string; memberCount?: number; members?: Array<{ name: string; address?: string; address6?: string }> };
  ProcessEvent: { time: string; type: string; cell?: string; process?: string; message?: string; program?: string; pid?: number; cellPid?: number; parent?: number; exitCode?: number; signal?: string; sender?: number };
  ClusterPlace: { clustered: boolean; role: "single" | "leader" | "follower" | "worker"; node?: string; leader?: string; connected?: boolean; problem?: string };
  JoinTokenRequest: { lifetimeSeconds?: number | null; uses?: number | null; labels?: Record<string, string> | null; controlPlane?: boolean | null };
  JoinToken: { id: string; token?: string; uses: number; expiresAt: string; labels: Schemas["Labels"]; controlPlane: boolean; createdBy: string };
  ClusterJoin: { token: string; name?: string | null; labels?: Record<string, string> | null; through?: Array<string> | null; listen?: string | null };
  ClusterChange: { node: string; removed?: boolean };
  ClusterRecovery: { nodes: Array<string>; items: Array<{ owner: string; kind: string; name: string; node: string; change: "created" | "moved" | "replaced"; rivals: Array<string>; kept: boolean }> };
  NodeAmounts: { cpu: number; memory: number; workloads: number };
  NodeResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; role?: "leader" | "follower" | "worker" | "kubernetes"; connected?: boolean; since?: string; version?: string; protocol?: number; address?: string; addresses?: Array<string>; key?: string; epoch?: number; arrivalRevision?: number; awaitsRecovery?: boolean; refusal?: string; diskPressure?: string; capacity?: Schemas["NodeAmounts"]; allocated?: Schemas["NodeAmounts"]; kinds?: Array<string>; onlyReplicas?: boolean; labels?: Schemas["Labels"]; taints?: Array<{ key: string; value?: string; effect?: string }> };
  ConsoleTicket: { url: string; expiresAt: string; notice?: string };
  ConsoleSignIn: { ticket?: string; token?: string; code?: string; state?: string; attempt?: string };
  ConsoleSession: { id: string; user: string; method: "ticket" | "token" | "provider"; origin: string; remote: string; browser: string; createdAt: string; usedAt: string; expiresAt: string; current: boolean };
  DeviceSeriesList: { items: Array<{ name: string; automaton?: string; points: Array<Array<number>> }> };
  DeviceRecordList: { items: Array<{ cursor: number; series: "events" | "snapshots"; time: string; source: string; fields: Record<string, unknown> }> };
  DeviceResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; transport?: "serial" | "udp" | "websocket" | "mqtt" | "tcp" | "coap" | "ddi"; address?: string; protocol?: number; attributes?: Record<string, unknown>; instance?: string; profile?: string; board?: string; firmware?: Record<string, unknown>; healthy?: boolean; problems?: Array<string>; lastSeen?: string; enrolled?: boolean; keyIssuedAt?: string };
  DeviceTokenRequest: { name?: string | null; prefix?: string | null; labels?: Record<string, string> | null; for?: string | null | number; uses?: number | null };
  DeviceToken: { id: string; name?: string; prefix?: string; labels?: Schemas["Labels"]; uses: number; used: number; createdAt: string; expiresAt: string };
  IssuedDeviceToken: { id: string; name?: string; prefix?: string; labels?: Schemas["Labels"]; uses: number; used: number; createdAt: string; expiresAt: string; token: string; servers: Record<string, string> };
  DeviceTokenList: { items: Array<Schemas["DeviceToken"]> };
  DeviceDiscoveries: { servers: Record<string, string>; items: Array<{ transport: string; address: string; name: string; reason: string; count: number; lastSeen: string }>; ports: Array<{ path: string; state: string }> };
  DeviceState: { protocol: number; transport: string; address: string; instance: string; profile: string; problems: Array<string>; description?: Record<string, unknown> };
  DeviceShellResult: { output: string; status: number };
  DeviceCommandRequest: { action: "shell" | "reboot" | "rotateKey" | "setTime"; line?: string | null; key?: string | null; for?: string | null | number; disruptive?: boolean | null; force?: boolean | null };
  DeviceCommand: { id: number; action: string; line?: string; key?: string; waitsForWindow?: boolean; state: "Queued" | "Sent" | "Done" | "Failed" | "Expired"; createdAt: string; expiresAt: string; finishedAt?: string; output?: string; status?: number; message?: string };
  DeviceCommandList: { items: Array<Schemas["DeviceCommand"]> };
  FirmwareStatus: { state: "idle"; percent: number; running_version: string };
  HostUpdateRequest: { url: string };
  HostUpdate: { state: "idle" | "receiving" | "validating" | "installing" | "ready" | "onTrial" | "confirmed" | "rolledBack" | "failed"; running: string; release?: string; previous?: string; percent?: number; reason?: string; enabled: boolean };
  Image: { name: string; names: Array<string>; digest: string; owner: string; size: number; layers: number; createdAt: string; configuration: { entrypoint?: Array<string>; command?: Array<string>; environment?: Array<string>; user?: string; directory?: string; ports?: Array<string>; volumes?: Array<string>; labels?: Record<string, string>; architecture?: string; os?: string; healthCheck?: { test?: Array<string>; retries?: number; intervalMilliseconds?: number; timeoutMilliseconds?: number; startPeriodMilliseconds?: number; startIntervalMilliseconds?: number } | null } };
  ImagePrune: { images: number; layers: number; bytes: number };
  PullProgress: { layers: number; layersDone: number; bytes: number; bytesTotal?: number };
  JobRun: { number: number; process: string; trigger: "apply" | "schedule" | "manual"; attempt: number; first: number; firstAt: string; dueAt: string; createdAt: string; phase: "Running" | "Completed" | "Failed"; startedAt?: string; finishedAt?: string; exitCode?: number; reason?: string; message?: string; retryAt?: string };
  JobResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; nextRunAt?: string; nextRun?: string; lastSuccessAt?: string; completed?: number; failed?: number; skipped?: number; lastRun?: Schemas["JobRun"]; runs?: Array<Schemas["JobRun"]>; position?: { handledUntil: string; timing: string; work: string } };
  MachineSize: { at?: string; memory: number; cpus: number; devices?: string };
  MachineResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; driver?: string; restarts?: number; pid?: number; lastLoss?: { at: string; message: string }; addresses?: Array<string>; accelerator?: "kvm" | "emulation"; booted?: Schemas["MachineSize"]; saved?: { bytes: number; microseconds: number; onDisk: boolean }; process?: { startedAt: string; finishedAt?: string; message?: string; exitCode?: number }; ports?: Array<Schemas["PortClaim"]> };
  MachineSnapshotResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; spares?: number; version?: number; driver?: string; bytes?: number; memory?: number; cpus?: number; clones?: { memory: string; cpus: number; booted: Schemas["MachineSize"]; process?: Record<string, unknown>; mounts?: Array<Record<string, unknown>> } };
  Labels: Record<string, string>;
  Roles: Array<string>;
  NewUser: { name: string; roles?: Schemas["Roles"]; team?: Schemas["Team"] };
  Team: string;
  UserTeam: { team?: Schemas["Team"] };
  AccessRule: { actions?: Array<"get" | "apply" | "delete" | "logs" | "exec" | "control" | "send">; kinds?: Array<string>; names?: Array<string>; owners?: Array<string> };
  AccessRules: Array<Schemas["AccessRule"]>;
  UserAccess: { access: Schemas["AccessRules"] };
  Caller: { name: string; owner: string; team?: Schemas["Team"]; roles: Array<string>; access: Schemas["AccessRules"] };
  Rights: Record<string, Array<"get" | "apply" | "delete" | "logs" | "exec" | "control" | "send">>;
  AuditPage: { items: Array<{ time: string; user?: string | null; owner?: string; requestId?: string; remote?: string; method?: string; path?: string; status?: number; micros?: number; refusal?: string; app?: string; event?: string; detail?: string; lost?: number }>; continue?: string };
  QuotaChanges: Record<string, unknown>;
  UserRoles: { roles?: Schemas["Roles"] };
  User: { name: string; roles: Schemas["Roles"]; team?: Schemas["Team"]; access?: Schemas["AccessRules"]; createdAt: string; tokens: Array<{ id: string; createdAt: string; expiresAt: string }> };
  UserList: { items: Array<Schemas["User"]> };
  RemovedUser: { name: string };
  UserTokenRequest: { lifetimeSeconds?: number };
  IssuedToken: { token: string; id: string; expiresAt: string };
  RevokedTokens: { revoked: number };
  CertificateList: { items: Array<{ name: string; serial: string; createdAt: string; expiresAt: string }> };
  CertificateRequest: { name: string; kind?: "client" | "node"; form?: "aether" | "aurae"; hosts?: Array<string>; lifetimeSeconds?: number; request: string };
  IssuedCertificate: { id: string; name: string; serial: string; expiresAt: string; certificate: string; authority: string };
  CertificateStatus: { serial: string; revoked: boolean; revokedAt?: string };
  DaemonCertificates: { trustDomain: string; certificate: string; authority: string; renewalAt: string };
  Rotation: { authority?: boolean };
  NodePlacement: { node?: string; selector?: string; tolerations?: Array<string>; spreadGroup?: string; spreadBy?: string; onNodeLoss?: "move" | "wait"; moveAfter?: string };
  Manifests: Array<Manifest>;
  ResourceList: { items: Array<Resource>; revision: number; continue?: string };
  ApplyResults: { results: Array<{ action: "created" | "updated" | "unchanged"; notice?: string; planned?: "created" | "updated" | "unchanged"; changes?: Array<{ path: string; type: "added" | "changed" | "removed"; old?: unknown; new?: unknown }>; restarts?: Array<Schemas["Reference"]>; usedBy?: Array<Schemas["Reference"]>; resource: Resource }>; pruned?: Array<{ kind: string; name: string; uid?: string; action: "pruned" | "kept"; notice?: string; error?: Record<string, unknown> }> };
  Reference: { kind: string; name: string };
  WatchEvent: { type: "created" | "updated" | "deleted" | "synced" | "error"; revision?: number; resource?: Resource; error?: Record<string, unknown> };
  KindList: { items: Array<Record<string, unknown>> };
  StatsList: { items: Array<{ kind: string; name: string; cpuMillicores?: number; cpuNanoseconds?: number; memoryBytes?: number; memoryLimitBytes?: number; processes?: number }> };
  Quota: { used?: number; limit?: number };
  Quotas: { owner: string; quotas: Record<string, Schemas["Quota"]> };
  OpenConnections: { items: Array<{ id: string; user: string; owner: string; method: string; path: string; address: string; startedAt: string }> };
  EventList: { items: Array<{ time: string; warning: boolean; reason: string; message: string }> };
  LogEntry: { time: string; stream: "stdout" | "stderr"; line: string };
  Version: { version: string; features: Array<{ name: string; available: boolean; reason?: string | null }> };
  TokenRequest: { user: string; roles?: Array<"admin"> | null; lifetimeSeconds?: number | null };
  Token: { token: string; expiresAt: string };
  Error: { error: { code: string; message: string; field?: string; accepted?: string; retryAfterSeconds?: number; requestId?: string } };
  Condition: { type: string; status: "False" | "True"; reason: string; message: string; since: string };
  ResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]> };
  PortClaim: { hostAddress: string; hostPort: number; protocol?: "tcp" | "udp"; declaredAt: string };
  KubernetesPlace: { pod?: string; container?: string; node?: string; services?: Array<string>; serving?: boolean; claim?: string; uid?: string; run?: string; fingerprint?: string; earlierRestarts?: number; turn?: number; process?: Record<string, unknown> };
  WorkloadPart: { kind: string; name: string; path: string; route: string };
  WorkloadMatch: { kind: string; name: string; several: boolean; parts: Array<Schemas["WorkloadPart"]> };
  WorkloadUsage: { cpuMillicores: number; memoryBytes: number; parts: number; measured: number };
  PlacementList: { items: Array<Schemas["Placement"]> };
  Placement: { device: string; phase: "Pending" | "Waiting" | "Running" | "Paused" | "Stopped" | "Failed" | "Refused" | "Offline"; updated: boolean; state?: string; message?: string; kind?: "Automaton" | "App"; name?: string; generation?: number; execution?: string; inputs?: Record<string, unknown>; outputs?: Record<string, unknown>; variables?: Record<string, unknown>; version?: string };
  DeviceRewindRequest: { to: string; automata?: Array<string> | null; network?: boolean | null; dryRun?: boolean | null };
  NetworkRewindRequest: { devices: Array<string>; to: string; automata?: Array<string> | null; network?: boolean | null; dryRun?: boolean | null };
  Rewind: { to: string; dryRun: boolean; fingerprint: string; items: Array<Schemas["RewoundAutomaton"]> };
  RewoundAutomaton: { device: string; automaton: string; at: string; cursor: number; eventsReplayed: number; state: string; variables: Record<string, unknown>; fingerprint: string; inFlight: Array<Record<string, unknown>> };
  DeviceConnectionList: { items: Array<Schemas["DeviceConnection"]> };
  DeviceConnection: { from: Schemas["ConnectionEnd"]; to: Schemas["ConnectionEnd"]; delivered: number; failed: number; dropped: number; lastError?: string; value?: unknown; valueAt?: string; latencyMilliseconds?: { last: number; average: number; max: number } };
  ConnectionEnd: { automaton: string; output?: string; input?: string; onNode: boolean; devices: Array<string>; deviceCount: number };
  NetworkTimeline: { devices: Array<string>; items: Array<Schemas["NetworkEvent"]>; deliveries: Array<Schemas["NetworkDelivery"]> };
  NetworkEvent: { cursor: number; at: string; device: string; source: string; type?: string; from?: string; to?: string; transition?: string; name?: string; value?: unknown; message?: string; cause?: { automaton: string; output: string; device?: string; cursor?: number } };
  NetworkDelivery: { from: Schemas["NetworkEvent"]; to: Schemas["NetworkEvent"]; name: string; value: unknown };
  RolloutDeviceList: { items: Array<Schemas["RolloutDevice"]>; total: number };
  RolloutDevice: { name: string; state: "Waiting" | "Sending" | "Installing" | "Soaking" | "Updated" | "Current" | "Skipped" | "Reverting" | "Reverted" | "Stranded"; failed: boolean; message: string; since: string; stage?: number; from?: string; sent?: number; size?: number };
  FirmwareToken: { id: string; createdAt: string; device?: string; labels?: Schemas["Labels"]; token?: string; url?: string };
  FirmwareResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; version?: string; format?: string; sha256?: string; securityCounter?: number; size?: number; sha1?: string; md5?: string };
  RolloutResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; version?: string; stage?: number; progress?: string; devices?: Record<string, number>; stages?: Array<{ size: number; updating: number; updated: number; failed: number; reverted: number }>; startedAt?: string; finishedAt?: string };
  RouteResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; url?: string; ready?: string; paths?: Array<{ path: string; target: string; replicas: number }>; certificate?: { source: string; state: "Pending" | "Valid" | "Expired" | "Failed"; issuer?: string; notAfter?: string; renewAt?: string; failures?: number; retryAt?: string; message?: string; authority?: string } };
  SecretRotation: { sealed: number; unreadable: number };
  SwarmState: { name: string; id: string; fingerprint: string; epoch: number; view: number; primary: string; height: number; checkpoint: number; logHash: string; quorum: boolean; seenBy: string; mode: string; members: Array<Schemas["SwarmMember"]>; voters: Array<Schemas["SwarmVoter"]>; validators: Array<Schemas["SwarmValidator"]>; validation: Record<string, unknown>; voting: Schemas["SwarmVoting"]; execution: Record<string, unknown>; stake: { deposit: number; penalty: number; allowDominant?: boolean }; open: number; totals: Record<string, number>; evidence: Array<Schemas["SwarmConviction"]>; accused: Array<string>; problems: Array<string>; genesis?: Record<string, unknown> };
  SwarmList: { items: Array<Record<string, unknown>>; height: number };
  Initiative: { id: number; title: string; phase: "validating" | "voting" | "approved" | "executing" | "executed" | "failed" | "rejected" | "expired" | "withdrawn"; proposer: string; member: string; createdAt: string; deadline?: string; closedAt?: string; message: string; tally?: { heads: Schemas["VoteCount"]; stake: Schemas["VoteCount"] }; proposal: string; swarm: string; height: number; deposit?: { voter: string; amount: number }; validators: Array<string>; attestationsNeeded: number; attestations: Array<Schemas["Ballot"]>; electorate: Array<Schemas["SwarmVoter"]>; voting?: Schemas["SwarmVoting"]; votes: Array<Schemas["Ballot"]>; tasks: Array<Schemas["SwarmTask"]> };
  Ballot: { text: string; signature: string };
  Receipt: { format: string; fingerprint: string; initiative: Record<string, unknown>; proposal: string; certificate: string };
  SwarmMember: { name: string; id: string; key: string; formerKey?: string; address: string; stake: number; capacity: number; invited?: boolean; awaitsKey?: boolean; local: boolean; mode: string; weight: number; height?: number; lag?: number; offences: number; problem?: string };
  SwarmVoter: { name: string; key: string; stake: number; number?: number };
  SwarmValidator: { name: string; key?: string; automaton?: string; app?: string; agent?: string; member?: string; instructions?: string };
  SwarmConviction: { member: string; offence: string; epoch: number; view: number; slot: number; burned: number; time: string; proof?: string };
  SwarmVoting: { tally: "pbft" | "stake_weighted" | "hybrid"; threshold: number | string; participation: number | string; quadratic: boolean; mode: string; period: number | string };
  VoteCount: { total: number; needed: number; approve: number; reject: number; abstain: number };
  InitiativeSummary: { id: number; title: string; phase: "validating" | "voting" | "approved" | "executing" | "executed" | "failed" | "rejected" | "expired" | "withdrawn"; proposer: string; member: string; createdAt: string; deadline?: string; closedAt?: string; message: string; tally?: { heads: Schemas["VoteCount"]; stake: Schemas["VoteCount"] } };
  SwarmTask: { name: string; state: "waiting" | "running" | "done" | "failed"; until?: string; limit?: string; compensation: boolean; members: Array<string>; message: string; initiative?: number };
  SwarmEvent: { number: number; height: number; time: string; kind: string; initiative?: number; text: string };
  SwarmDiscovery: { title: string; url: string; description?: string; category: string; score: number; source: string; member?: string; createdAt: string; initiative?: number };
  Trash: { items: Array<{ id: string; kind: string; name: string; owner: string; node?: string; bytes: number; deletedAt: string; expiresAt: string }>; unreachable: Array<string> };
  VolumeResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; size?: number; sharedByDefault?: boolean; used?: number; free?: number; diskPressure?: string; users?: Array<string> };
  WireValue: { value: unknown };
  WireResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; from?: string; to?: string; values?: number; refused?: number; failures?: number; value?: unknown; valueAt?: string; lastRefusal?: string; lastRefusalAt?: string };
}

export interface Operations {
  "GET /v1/agents": { answer: { agents: Array<Schemas["AgentView"]> } };
  "POST /v1/agents": { json: { name: string; spec?: Schemas["AgentSize"] }; answer: Schemas["AgentView"] };
  "GET /v1/agents/{name}": { params: { name: string }; answer: Schemas["AgentView"] };
  "DELETE /v1/agents/{name}": { params: { name: string }; query?: { force?: boolean }; answer: undefined };
  "POST /v1/agents/{name}/start": { params: { name: string }; answer: { agent_id?: string; status?: Schemas["AgentState"] } };
  "POST /v1/agents/{name}/stop": { params: { name: string }; answer: { agent_id?: string; status?: Schemas["AgentState"] } };
  "POST /v1/agents/{name}/restart": { params: { name: string }; answer: { agent_id?: string; status?: Schemas["AgentState"] } };
  "POST /v1/agents/{name}/hibernate": { params: { name: string }; answer: { agent_id?: string; status?: Schemas["AgentState"] } };
  "POST /v1/agents/{name}/wake": { params: { name: string }; answer: { agent_id?: string; status?: Schemas["AgentState"] } };
  "GET /v1/agents/{name}/logs": { params: { name: string }; query?: { tail?: number; since?: string; source?: "node" | "runtime" | "egress" | "tools"; after?: number }; answer: { logs?: Array<{ seq?: number; timestamp?: string; level?: string; source?: string; message?: string }> } };
  "GET /v1/agents/{name}/status": { params: { name: string }; answer: { status?: Schemas["AgentState"]; uptime_seconds?: number; active_sessions?: number; last_heartbeat_at?: string; resource_usage?: { cpu_percent?: number; memory_mb?: number } } };
  "POST /v1/agents/{name}/sessions": { params: { name: string }; answer: { session_id?: string; agent_id?: string; ws_url?: string; created_at?: string } };
  "GET /v1/agents/{name}/sessions": { params: { name: string }; answer: { sessions?: Array<Schemas["SessionView"]> } };
  "GET /v1/sessions/{session}": { params: { session: string }; answer: Schemas["SessionView"] };
  "DELETE /v1/sessions/{session}": { params: { session: string }; answer: undefined };
  "POST /v1/agents/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "hibernate" | "wake" }; answer: Schemas["AgentProgress"] };
  "GET /v1/agents/{name}/state": { params: { name: string }; answer: Schemas["AgentProgress"] };
  "GET /v1/agents/{name}/usage": { params: { name: string }; answer: { cpuMillicores?: number; turns?: number; toolCalls?: number; inputTokens?: number; outputTokens?: number; awakeSeconds?: number; starts?: number; memoryBytes?: number; recordSeq?: number; recordHash?: string } };
  "GET /v1/agents/{name}/tools": { params: { name: string }; answer: { items?: Array<{ name?: string; server?: string; description?: string; inputSchema?: Record<string, unknown> }>; servers?: Array<{ name?: string; protocolVersion?: string; warnings?: Array<string>; error?: string }> } };
  "GET /v1/agents/{name}/checkpoints": { params: { name: string }; answer: Schemas["Checkpoints"] };
  "PUT /v1/agents/{name}/checkpoints/{checkpoint}": { params: { name: string; checkpoint: string }; answer: Schemas["Checkpoints"] };
  "DELETE /v1/agents/{name}/checkpoints/{checkpoint}": { params: { name: string; checkpoint: string }; answer: Schemas["Checkpoints"] };
  "POST /v1/agents/{name}/prompts": { params: { name: string }; json: { prompt: string; cancelOnClose?: boolean | null }; answer: { answer?: string } };
  "POST /v1/agents/{name}/rollback": { params: { name: string }; json: { checkpoint?: string | null }; answer: { checkpoint?: string } };
  "GET /v1/agents/{name}/files": { params: { name: string }; query?: { path?: string; workspace?: string }; answer: { items?: Array<{ name?: string; type?: string; size?: number; modified?: number }> } };
  "PUT /v1/agents/{name}/file": { params: { name: string }; query?: { path?: string; workspace?: string }; body?: Body; answer: Record<string, unknown> };
  "DELETE /v1/agents/{name}/file": { params: { name: string }; query?: { path?: string; workspace?: string }; answer: Record<string, unknown> };
  "PUT /v1/agents/{name}/task": { params: { name: string }; query?: { name?: string; seconds?: number }; answer: Record<string, unknown> };
  "GET /v1/agents/{name}/ports": { params: { name: string }; answer: { items?: Array<number> } };
  "POST /v1/agents/{name}/ports": { params: { name: string }; json: { port: number; seconds?: number | null }; answer: { url?: string; expiresAt?: string } };
  "DELETE /v1/agents/{name}/ports": { params: { name: string }; answer: Record<string, unknown> };
  "POST /v1/alerts/{name}/control": { params: { name: string }; json: { action: "test" }; answer: Schemas["AlertTest"] };
  "GET /v1/apps/{name}/state": { params: { name: string }; query?: { device?: string }; answer: Schemas["AppState"] };
  "GET /v1/apps/{name}/stats": { params: { name: string }; answer: Schemas["AppStatistics"] };
  "GET /v1/apps/{name}/crashes": { params: { name: string }; answer: Schemas["AppCrashList"] };
  "GET /v1/apps/{name}/audit": { params: { name: string }; answer: Schemas["AppAuditList"] };
  "POST /v1/apps/{name}/control": { params: { name: string }; query?: { device?: string }; json: Schemas["AppControl"]; answer: Schemas["AppState"] };
  "POST /v1/apps/{name}/commands": { params: { name: string }; query?: { device?: string }; json: Schemas["AppCommand"]; answer: Schemas["AppAnswer"] };
  "POST /v1/apps/{name}/buttons": { params: { name: string }; json: Schemas["AppButtons"]; answer: Schemas["AppButtons"] };
  "POST /v1/apps/{name}/capabilities": { params: { name: string }; json: Schemas["AppRights"]; answer: Resource };
  "GET /v1/app-artifacts": { answer: Schemas["AppArtifactList"] };
  "POST /v1/app-artifacts": { query?: { sha256?: string }; body?: Body; answer: Schemas["AppArtifact"] };
  "POST /v1/app-uploads": { json: Schemas["AppUploadRequest"]; answer: Schemas["AppUpload"] };
  "GET /v1/app-uploads/{id}": { params: { id: string }; answer: Schemas["AppUpload"] };
  "PUT /v1/app-uploads/{id}": { params: { id: string }; query: { offset: number }; body?: Body; answer: Schemas["AppUpload"] };
  "DELETE /v1/app-uploads/{id}": { params: { id: string }; answer: Record<string, unknown> };
  "POST /v1/app-uploads/{id}/commit": { params: { id: string }; query?: { install?: string }; answer: Record<string, unknown> };
  "GET /v1/automata/{name}/state": { params: { name: string }; query?: { device?: string }; answer: Schemas["AutomatonState"] };
  "GET /v1/automata/{name}/traces": { params: { name: string }; answer: Schemas["TraceRunList"] };
  "GET /v1/automata/{name}/events": { params: { name: string }; query?: { kinds?: string }; answer: Schemas["EventList"] };
  "POST /v1/automata/{name}/inputs": { params: { name: string }; query?: { device?: string }; json: Schemas["AutomatonValues"]; answer: Schemas["AutomatonState"] };
  "POST /v1/automata/{name}/variables": { params: { name: string }; query?: { device?: string }; json: Schemas["AutomatonValues"]; answer: Schemas["AutomatonState"] };
  "POST /v1/automata/{name}/control": { params: { name: string }; query?: { device?: string }; json: Schemas["AutomatonControl"]; answer: Schemas["AutomatonState"] };
  "GET /v1/backups/{name}/runs": { params: { name: string }; answer: Schemas["BackupRuns"] };
  "POST /v1/processes/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "reload" }; answer: Record<string, unknown> };
  "POST /v1/deployments/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "reload" }; answer: Record<string, unknown> };
  "POST /v1/pods/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "reload" }; answer: Record<string, unknown> };
  "PUT /v1/cells/{name}/files": { params: { name: string }; query: { path: string; user?: string; name?: string; keepOwners?: boolean }; body?: Body; answer: undefined };
  "GET /v1/cluster": { answer: Schemas["ClusterPlace"] };
  "GET /v1/cluster/tokens": { answer: { items: Array<Schemas["JoinToken"]> } };
  "POST /v1/cluster/tokens": { json: Schemas["JoinTokenRequest"]; answer: Schemas["JoinToken"] };
  "DELETE /v1/cluster/tokens/{name}": { params: { name: string }; answer: Schemas["JoinToken"] };
  "POST /v1/cluster/join": { json: Schemas["ClusterJoin"]; answer: Schemas["ClusterChange"] };
  "POST /v1/cluster/leave": { json: { force?: boolean | null }; answer: Schemas["ClusterChange"] };
  "POST /v1/cluster/recover": { json: { discard?: boolean | null; prefer?: Array<string> | null; dryRun?: boolean | null }; answer: Schemas["ClusterRecovery"] };
  "POST /v1/console/tickets": { json: { loopback?: boolean | null }; answer: Schemas["ConsoleTicket"] };
  "GET /v1/console/sign-in": { answer: { provider?: string } };
  "POST /v1/console/sign-in": { json: Schemas["ConsoleSignIn"]; answer: { proof: string; session: Schemas["ConsoleSession"] } };
  "POST /v1/console/sign-in/provider": { answer: { url: string; attempt: string } };
  "GET /v1/console/sessions": { answer: { items: Array<Schemas["ConsoleSession"]> } };
  "DELETE /v1/console/sessions/{id}": { params: { id: string }; answer: { id: string } };
  "GET /v1/devices/{name}/metrics": { params: { name: string }; query?: { since?: string; until?: string; limit?: number }; answer: Schemas["DeviceSeriesList"] };
  "GET /v1/devices/{name}/timeline": { params: { name: string }; query?: { since?: string; until?: string; limit?: number }; answer: Schemas["DeviceRecordList"] };
  "POST /v1/device-tokens": { json: Schemas["DeviceTokenRequest"]; answer: Schemas["IssuedDeviceToken"] };
  "GET /v1/device-tokens": { answer: Schemas["DeviceTokenList"] };
  "DELETE /v1/device-tokens/{id}": { params: { id: string }; answer: Schemas["DeviceToken"] };
  "GET /v1/device-discoveries": { answer: Schemas["DeviceDiscoveries"] };
  "GET /v1/devices/{name}/state": { params: { name: string }; answer: Schemas["DeviceState"] };
  "POST /v1/devices/{name}/shell": { params: { name: string }; json: { line: string }; answer: Schemas["DeviceShellResult"] };
  "POST /v1/devices/{name}/control": { params: { name: string }; json: { action: "reboot" | "rotateKey" | "setTime"; force?: boolean | null }; answer: { action: string } };
  "POST /v1/devices/{name}/commands": { params: { name: string }; json: Schemas["DeviceCommandRequest"]; answer: Schemas["DeviceCommand"] };
  "GET /v1/devices/{name}/commands": { params: { name: string }; answer: Schemas["DeviceCommandList"] };
  "GET /v1/services": { query?: { name?: string }; answer: { items: Array<{ name: string; cell: string; network?: string; port: number; protocol: "tcp" | "udp"; addresses: Array<string>; published: Array<string>; healthy: boolean; since: string; message?: string }> } };
  "GET /v1/host/update": { answer: Schemas["HostUpdate"] };
  "POST /v1/host/update": { json: Schemas["HostUpdateRequest"]; answer: Schemas["HostUpdate"] };
  "POST /v1/host/update/confirm": { answer: Schemas["HostUpdate"] };
  "POST /v1/host/update/rollback": { answer: Schemas["HostUpdate"] };
  "GET /v1/images": { answer: { items: Array<Schemas["Image"]> } };
  "POST /v1/images": { query?: { name?: string; file?: string; path?: string }; body?: Body; answer: Schemas["Image"] };
  "GET /v1/images/{name}": { params: { name: string }; answer: Schemas["Image"] };
  "DELETE /v1/images/{name}": { params: { name: string }; query?: { purge?: boolean }; answer: Schemas["Image"] };
  "POST /v1/image-prunes": { answer: Schemas["ImagePrune"] };
  "POST /v1/jobs/{name}/control": { params: { name: string }; json: { action: "run" }; answer: Resource };
  "POST /v1/machines/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "pause" | "resume" | "hibernate" | "wake" }; answer: Resource };
  "GET /v1/machines/{name}/state": { params: { name: string }; answer: Resource };
  "GET /v1/machinesnapshots/{name}/state": { params: { name: string }; answer: Resource };
  "GET /v1/version": { answer: Schemas["Version"] };
  "GET /v1/users": { answer: Schemas["UserList"] };
  "POST /v1/users": { json: Schemas["NewUser"]; answer: Schemas["User"] };
  "GET /v1/connections": { answer: Schemas["OpenConnections"] };
  "DELETE /v1/connections/{id}": { params: { id: string }; answer: undefined };
  "PUT /v1/users/{name}": { params: { name: string }; json: Schemas["UserRoles"]; answer: Schemas["User"] };
  "DELETE /v1/users/{name}": { params: { name: string }; answer: Schemas["RemovedUser"] };
  "PUT /v1/users/{name}/team": { params: { name: string }; json: Schemas["UserTeam"]; answer: Schemas["User"] };
  "POST /v1/users/{name}/access": { params: { name: string }; json: Schemas["AccessRule"]; answer: Schemas["User"] };
  "PUT /v1/users/{name}/access": { params: { name: string }; json: Schemas["UserAccess"]; answer: Schemas["User"] };
  "GET /v1/caller": { answer: Schemas["Caller"] };
  "GET /v1/caller/rights": { query?: { name?: string }; answer: Schemas["Rights"] };
  "GET /v1/audit": { query?: { limit?: number; before?: string; user?: string; contains?: string; strangers?: boolean }; answer: Schemas["AuditPage"] };
  "GET /v1/settings": { answer: Record<string, unknown> };
  "POST /v1/users/{name}/tokens": { params: { name: string }; json: Schemas["UserTokenRequest"]; answer: Schemas["IssuedToken"] };
  "DELETE /v1/users/{name}/tokens": { params: { name: string }; answer: Schemas["RevokedTokens"] };
  "DELETE /v1/users/{name}/tokens/{id}": { params: { name: string; id: string }; answer: Schemas["RevokedTokens"] };
  "GET /v1/identities/certificates": { answer: Schemas["CertificateList"] };
  "POST /v1/identities/certificates": { json: Schemas["CertificateRequest"]; answer: Schemas["IssuedCertificate"] };
  "GET /v1/identities/certificates/{name}": { params: { name: string }; answer: Schemas["CertificateStatus"] };
  "DELETE /v1/identities/certificates/{name}": { params: { name: string }; answer: Schemas["RevokedTokens"] };
  "GET /v1/identities/daemon": { answer: Schemas["DaemonCertificates"] };
  "POST /v1/identities/daemon": { json: Schemas["Rotation"]; answer: Schemas["DaemonCertificates"] };
  "GET /v1/kinds": { answer: Schemas["KindList"] };
  "POST /v1/apply": { query?: { set?: string; prune?: boolean; withData?: boolean; dryRun?: boolean }; json?: Schemas["Manifests"]; body?: Body; answer: Schemas["ApplyResults"] };
  "GET /v1/stats": { answer: Schemas["StatsList"] };
  "GET /v1/quota": { answer: Schemas["Quotas"] };
  "PUT /v1/quota": { json: Schemas["QuotaChanges"]; answer: Schemas["Quotas"] };
  "GET /v1/{kinds}": { params: { kinds: string }; query?: { selector?: string; limit?: number; continue?: string }; answer: Schemas["ResourceList"] };
  "POST /v1/{kinds}": { params: { kinds: string }; query?: { dryRun?: boolean }; json?: Manifest; body?: Body; answer: Resource };
  "GET /v1/{kinds}/{name}": { params: { kinds: string; name: string }; answer: Resource };
  "PUT /v1/{kinds}/{name}": { params: { kinds: string; name: string }; query?: { dryRun?: boolean }; json?: Manifest; body?: Body; answer: Resource };
  "DELETE /v1/{kinds}/{name}": { params: { kinds: string; name: string }; query?: { purge?: boolean }; answer: Resource };
  "GET /v1/{kinds}/{name}/events": { params: { kinds: string; name: string }; answer: Schemas["EventList"] };
  "GET /v1/workloads/{name}": { params: { name: string }; query: { verb: "logs" | "exec" | "copy" | "ports" | "start" | "stop" | "restart" | "usage" | "events"; kind?: string }; answer: Schemas["WorkloadMatch"] };
  "PUT /v1/{kinds}/{name}/files": { params: { kinds: string; name: string }; query: { container?: string; path: string; user?: string; name?: string; keepOwners?: boolean }; body?: Body; answer: undefined };
  "POST /v1/{kinds}/{name}/control": { params: { kinds: string; name: string }; json: { action: string }; answer: Record<string, unknown> };
  "GET /v1/{kinds}/{name}/usage": { params: { kinds: string; name: string }; query?: { container?: string }; answer: Schemas["WorkloadUsage"] };
  "POST /v1/dev/token": { json: Schemas["TokenRequest"]; answer: Schemas["Token"] };
  "GET /v1/automata/{name}/devices": { params: { name: string }; answer: Schemas["PlacementList"] };
  "GET /v1/apps/{name}/devices": { params: { name: string }; answer: Schemas["PlacementList"] };
  "GET /v1/devices/{name}/placements": { params: { name: string }; answer: Schemas["PlacementList"] };
  "POST /v1/devices/{name}/rewind": { params: { name: string }; json: Schemas["DeviceRewindRequest"]; answer: Schemas["Rewind"] };
  "POST /v1/device-rewinds": { json: Schemas["NetworkRewindRequest"]; answer: Schemas["Rewind"] };
  "GET /v1/device-connections": { answer: Schemas["DeviceConnectionList"] };
  "GET /v1/device-timeline": { query?: { devices?: string; from?: string; through?: string; limit?: number }; answer: Schemas["NetworkTimeline"] };
  "POST /v1/firmware-artifacts": { body?: Body; answer: { artifact: string; size: number } };
  "GET /v1/rollouts/{name}/devices": { params: { name: string }; query?: { state?: "Waiting" | "Sending" | "Installing" | "Soaking" | "Updated" | "Current" | "Skipped" | "Reverting" | "Reverted" | "Stranded" | "Failed"; offset?: number; limit?: number }; answer: Schemas["RolloutDeviceList"] };
  "POST /v1/rollouts/{name}/control": { params: { name: string }; json: { action: "pause" | "resume" | "abort" }; answer: Resource };
  "GET /v1/firmware-tokens": { answer: { items: Array<Schemas["FirmwareToken"]> } };
  "POST /v1/firmware-tokens": { json: { device?: string | null; gateway?: boolean | null; labels?: Record<string, string> | null }; answer: Schemas["FirmwareToken"] };
  "DELETE /v1/firmware-tokens/{id}": { params: { id: string }; answer: Schemas["FirmwareToken"] };
  "POST /v1/secret-keys": { answer: Schemas["SecretRotation"] };
  "GET /v1/swarms/{name}/state": { params: { name: string }; query?: { genesis?: boolean }; answer: Schemas["SwarmState"] };
  "GET /v1/swarms/{name}/initiatives": { params: { name: string }; answer: { items: Array<Schemas["InitiativeSummary"]>; height: number } };
  "POST /v1/swarms/{name}/initiatives": { params: { name: string }; json: { initiative: unknown; ballot?: Schemas["Ballot"] }; answer: Schemas["Initiative"] };
  "GET /v1/swarms/{name}/initiatives/{id}": { params: { name: string; id: number }; answer: Schemas["Initiative"] };
  "DELETE /v1/swarms/{name}/initiatives/{id}": { params: { name: string; id: number }; answer: Schemas["Initiative"] };
  "POST /v1/swarms/{name}/initiatives/{id}/ballots": { params: { name: string; id: number }; json: Schemas["Ballot"]; answer: Schemas["Initiative"] };
  "GET /v1/swarms/{name}/initiatives/{id}/receipt": { params: { name: string; id: number }; answer: Schemas["Receipt"] };
  "GET /v1/swarms/{name}/tasks": { params: { name: string }; answer: { items: Array<Schemas["SwarmTask"]>; height: number } };
  "GET /v1/swarms/{name}/audit": { params: { name: string }; query?: { after?: number }; answer: { items: Array<Schemas["SwarmEvent"]>; height: number } };
  "POST /v1/swarms/{name}/join": { params: { name: string }; json: { token: string; listen?: string }; answer: Resource };
  "POST /v1/swarms/{name}/control": { params: { name: string }; json: { action: "suspect" | "rejoin"; member?: string }; answer: Schemas["SwarmState"] };
  "GET /v1/swarms/{name}/discoveries": { params: { name: string }; query?: { limit?: number }; answer: { items: Array<Schemas["SwarmDiscovery"]>; height: number } };
  "POST /v1/swarms/{name}/discoveries": { params: { name: string }; answer: Schemas["SwarmList"] };
  "GET /v1/trash": { answer: Schemas["Trash"] };
  "DELETE /v1/trash/{id}": { params: { id: string }; answer: undefined };
  "POST /v1/trash/{id}/restore": { params: { id: string }; query?: { name?: string }; answer: Resource };
  "PUT /v1/volumes/{name}/files": { params: { name: string }; body?: Body; answer: undefined };
  "POST /v1/wires/{name}/values": { params: { name: string }; json?: unknown; body?: Body; answer: Schemas["WireValue"] };
}
