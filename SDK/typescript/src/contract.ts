// Written by scripts/generate from schemas/; do not edit.
// deno-fmt-ignore-file
import type { Body } from "./connection.js";
import type { Manifest, Resource } from "./resource.js";

/** A long-lived AI agent in a sandbox, which hibernates when idle. */
export type AgentSpec = {
  /** Where the agent runs. A machine keeps its processes across hibernation and forks; a cell keeps only its files. auto uses a machine if the node can run one. */ isolation?: "auto" | "machine" | "cell";
  /** Image for the root file system. Default: BusyBox in a machine, or the node's root, read-only, in a cell. */ image?: string;
  /** The agent to fork. Unset fields are inherited from it and keep their values on later updates, so use egress: [] to clear that list. */ from?: {
    /** Name of the agent to fork. */ agent: string;
    /** Checkpoint to fork from. Default: the agent's current state. */ checkpoint?: string;
  };
  /** Memory, from 128Mi to 8Gi. A change restarts the agent. */ memory?: string | number;
  /** CPU limit, from 100m to 4. A change restarts the agent. */ cpu?: string | number;
  /** Writable disk space, from 256Mi to 100Gi. It can grow, which restarts the agent. */ disk?: string | number;
  /** Desired state. It is set to hibernated when the agent is idle, and any request to the agent sets it back. */ state?: "running" | "hibernated" | "stopped";
  /** Idle time before the agent hibernates; 0s for never. */ sleepAfter?: string | number;
  /** Changing this value restarts the agent. */ restartedAt?: string;
  /** The model to use. Default: the daemon's agents.model setting, or else the scripted model. */ model?: {
    /** The type of API; openai is any chat completions API. */ provider: "scripted" | "openai" | "anthropic";
    /** The provider's name for the model. */ name?: string;
    /** The other models that programs in the sandbox may use at this provider: names, or the start of names followed by *. Default: all. */ allowed?: Array<string>;
    /** The base URL, as for the provider's SDK. Default: the provider's own. */ url?: string;
    /** For openai: chat completions or the Responses API. Default: chat, unless the model asks for responses. */ api?: "chat" | "responses";
    /** The system prompt. Default: a description of the sandbox. */ instructions?: string;
    /** Maximum number of tokens in one answer. Default: 8192 for anthropic, otherwise the provider's default. */ maxTokens?: number;
    /** Size at which the conversation is summarized even if it fits the window, up to 8Mi. Default: 256Ki, or 2Mi with window. */ context?: string | number;
    /** The model's context window in tokens. Default: learned from the model's refusals. */ window?: number;
    /** How long a request is retried while the provider is unreachable, loading or rate limiting, up to 24h. Default: 5m. */ retryFor?: string | number;
    /** How long an answer may go without data before it is retried, from 1s to 14m. Keep-alive messages are not data. Default: 10m. */ idleTimeout?: string | number;
    /** Limits of one turn. With speaks or the scripted model, only time can be set. */ budget?: {
      /** Input and output tokens of all requests, as the provider counts them, checked before each model step. Default: no limit. */ tokens?: number;
      /** Time since the turn began, from 1s to 30d, after which whatever runs is cancelled. Default: no limit. */ time?: string | number;
      /** How often the same calls may return the same results in a row; at most 5 times if they all fail. Default: 25. */ repeats?: number;
    };
    /** Additional fields for each request, such as temperature; null removes a field. */ options?: Record<string, unknown>;
    /** Allows a URL on the node, on a private network or with an IP address, as in egress. */ private?: boolean;
    /** The Secret with the API key, which the egress proxy adds. */ secret?: string;
    /** Key within the Secret. Default: its only key. */ key?: string;
    /** Header that carries the API key. Default: authorization, or x-api-key for anthropic. */ header?: string;
  };
  /** The tools that the model can call. */ tools?: {
    /** Built-in tools to enable. Default: all. */ enabled?: Array<"fs.ls" | "fs.read" | "fs.write" | "fs.edit" | "search.code" | "workspace.snapshot" | "workspace.restore" | "cmd.run" | "http.request">;
    /** Restricts cmd.run to these programs, which run without a shell. */ commands?: Array<string>;
    /** Timeout of one tool call, from 1s to 24h. Default: 60s. */ timeout?: string | number;
    /** Maximum number of tool calls in one turn. Default: 100. */ maxCalls?: number;
    /** The owner's automata whose state the agent may read and whose inputs it may set. */ automata?: Array<string>;
    /** The owner's apps that the agent may send commands to. */ apps?: Array<string>;
    /** Set by a swarm on its own agents, which get its tools as swarm__TOOL. */ swarm?: string;
    /** Tool calls that wait for the vote of a swarm. */ approval?: {
      /** A swarm of the same owner. */ swarm: string;
      /** Names of tools, or prefixes followed by *, such as cmd.run or github__*. */ tools: Array<string>;
    };
    /** MCP servers, whose tools are exposed as NAME__TOOL. A server with command or image runs in its own cell while the agent is awake. */ servers?: Array<{
      /** Name of the server: a letter, then letters, digits and -, with single _ between them. */ name: string;
      /** Tools to expose to the agent, by the server's names for them. Default: all. */ enabled?: Array<string>;
      /** Timeout for startup and for each call, from 1s to 10m. Default: tools.timeout, capped at 10m. */ timeout?: string | number;
      /** Runs the command in the agent's workspace, with the agent's image, environment and egress, instead of in its own cell. */ workspace?: boolean;
      /** Image for the server's root file system. Default: the node's root, read-only. */ image?: string;
      /** A program that speaks MCP on standard input and output. Default: the image's command. */ command?: Array<string>;
      /** Environment variables. Put API keys in secrets instead. */ environment?: Record<string, string>;
      /** Environment variables taken from Secrets, by variable name. The agent cannot see their values. */ secrets?: Record<string, {
        /** The name of a Secret. */ secret: string;
        /** Key within the Secret. Default: its only key. */ key?: string;
      }>;
      /** Hosts that the server may reach, in the same format as the agent's egress. Default: none. */ egress?: Array<{
        /** Same as in the agent's egress. */ host: string;
        /** Same as in the agent's egress. */ private?: boolean;
        /** Same as in the agent's egress. */ secret?: string;
        /** Same as in the agent's egress. */ key?: string;
        /** Same as in the agent's egress. */ header?: string;
        /** Same as in the agent's egress. */ user?: string;
        /** Same as in the agent's egress. */ prefix?: string;
      }>;
      /** Memory, including the files that the server writes, from 32Mi to 8Gi. Default: 512Mi. */ memory?: string | number;
      /** CPU limit, from 100m to 4. Default: 500m. */ cpu?: string | number;
      /** Endpoint of a streamable HTTP server, instead of a program. */ url?: string;
      /** Headers for requests to url. Put API keys in secret instead. */ headers?: Record<string, string>;
      /** Allows a private url, as in the agent's egress. */ private?: boolean;
      /** A Secret whose value the node adds to each request to url. */ secret?: string;
      /** Same as in the agent's egress. */ key?: string;
      /** Same as in the agent's egress. */ header?: string;
      /** Same as in the agent's egress. */ prefix?: string;
    }>;
  };
  /** Hosts that the agent may reach, in addition to its model's host. */ egress?: Array<{
    /** NAME, *.NAME, or * for any public host. Allows ports 80 and 443, unless you append :PORT. */ host: string;
    /** Allows any protocol, such as SSH or PostgreSQL, instead of only HTTP and TLS. Needs HOST:PORT without a wildcard. */ tcp?: boolean;
    /** Allows the host to be the node, on a private network, or an IP address. Needs permission to use the node's network. */ private?: boolean;
    /** A Secret whose value the proxy adds to each request. Only HTTPS is then allowed. */ secret?: string;
    /** Key within the Secret. Default: its only key. */ key?: string;
    /** Header that carries the secret. Default: authorization. */ header?: string;
    /** User name for Basic authentication, as used by git. The secret is the password. */ user?: string;
    /** Text before the secret in the header. Default: "Basic " with user, otherwise "Bearer " in the authorization header. */ prefix?: string;
  }>;
  /** Protocol of a program that answers instead of a model. text: one run per prompt; json: lines of the stream protocol; acp: the Agent Client Protocol; websocket: Aura Swarm's runtime contract. */ speaks?: "text" | "json" | "acp" | "websocket";
  /** How an ACP program's permission requests are handled. allow: grant them; ask: ask the user in the chat. Default: allow. */ permissions?: "allow" | "ask";
  /** With permissions: ask, the time after which an unanswered request is rejected, from 1s to 24h. Default: 10m. */ permissionTimeout?: string | number;
  /** The program that answers instead of a model. Default: the image's command. */ command?: Array<string>;
  /** Environment variables of the agent's programs. The agent can read the secrets among them, so put API keys in egress instead. */ environment?: Record<string, string | {
    /** Name of a secret. */ secret: string;
    /** Key within the secret. */ key: string;
  } | {
    /** Name of a config. */ config: string;
    /** Key within the config. */ key: string;
  }>;
  /** Volumes, secrets and configs to mount. A change restarts the agent. With a volume, it has no checkpoints or forks, and hibernation ends its processes. */ mounts?: Array<{
    /** Name of a volume. */ volume: string;
    /** Mount point inside the sandbox. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
    /** Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath. */ copy?: boolean;
  } | {
    /** Name of a secret, whose values become files in memory. */ secret: string;
    /** Directory inside the sandbox; with key, a file. */ target: string;
    /** Mount only this key, as the file at target. */ key?: string;
    /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
    /** With key: the owner of the file. Default: 0. */ user?: number;
    /** With key: the group of the file. Default: 0. */ group?: number;
  } | {
    /** Name of a config, whose values become files in memory. */ config: string;
    /** Directory inside the sandbox; with key, a file. */ target: string;
    /** Mount only this key, as the file at target. */ key?: string;
    /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
    /** With key: the owner of the file. Default: 0. */ user?: number;
    /** With key: the group of the file. Default: 0. */ group?: number;
  }>;
  /** Give the agent a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. A change restarts the agent. A fork gets an identity of its own. */ identity?: boolean;
  /** A private network to join while the agent is awake. It reaches only the members, never the outside. Forks do not inherit it. */ network?: {
    /** Name of one of the owner's private networks. */ name: string;
    /** Additional DNS names in the network. */ aliases?: Array<string>;
    /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
    /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
  };
  /** Set by E2B's API on its sandboxes. If you remove it, the sandbox becomes an ordinary agent. */ e2b?: {
    /** The template that the sandbox was created from. */ template: string;
    /** Metadata from the client, for finding the sandbox. */ metadata?: Record<string, string>;
    /** Timeout in seconds given at creation. A request that wakes the sandbox sets this timeout again, but at least 300 seconds. */ timeout?: number;
    /** When the sandbox was last resumed. */ startedAt?: string;
    /** When endsAt was set. The sandbox does not end before the time between the two has really passed. */ timeoutSetAt?: string;
    /** When the timeout expires. Applies only while the sandbox is running. */ endsAt?: string;
    /** State of the sandbox after the timeout. Default: deleted. */ onTimeout?: "deleted" | "hibernated" | "stopped";
    /** Wake the sandbox on requests from E2B's SDKs or to its ports. */ autoResume?: boolean;
    /** The client's allow_internet_access value. Informational; spec.egress is what is enforced. */ internet?: boolean;
    /** Network options as the client sent them. */ network?: {
      /** Allows access to the sandbox's ports without a token. */ allowPublicTraffic?: boolean;
      /** The Host header that the sandbox's servers receive; ${PORT} is replaced with the port. */ maskRequestHost?: string;
      /** Informational; spec.egress is what is enforced. */ allowOut?: Array<string>;
      /** Informational; not enforced. */ denyOut?: Array<string>;
    };
    /** Hashes of the Idempotency-Key and the request that created it. */ request?: string;
  };
  /** Marks a snapshot or built template of E2B's API, from which sandboxes are forked. */ e2bTemplate?: {
    /** Name in E2B's API. */ name: string;
    /** Tags in E2B's API. Default: default. */ tags?: Array<string>;
    /** Set until the build is complete. */ building?: boolean;
    /** Set if the build's steps have run in this agent, so that its image lacks their files. */ changesImage?: boolean;
  };
  /** What a template of E2B's API sets for the processes of its sandboxes. */ e2bProcess?: {
    /** The user of commands that name none. Default: user. */ user?: string;
    /** The working directory of commands that name none. Default: the user's home. */ directory?: string;
    /** A shell command that is started at each boot. */ start?: string;
    /** A shell command that is repeated after that until it succeeds. */ ready?: string;
  };
  /** The hosts of those rules in the daemon's agents.e2b.egress setting that apply in addition to egress. */ e2bEgress?: Array<string>;
  /** Name in Aura Swarm's API. Default: metadata.name. */ displayName?: string;
  /** The runtime_version given at creation in Aura Swarm's API. */ runtimeVersion?: string;
  /** CPU and memory, spelled as for every kind. */ limits?: {
    /** Alias of cpu. */ cpu?: string | number;
    /** Alias of memory. */ memory?: string | number;
  };
  /** Alias of state: stopped. */ stopped?: boolean;
};
export type Agent = Resource<AgentSpec, Schemas["AgentResourceStatus"]>;

/** Notifies a webhook or email address when the owner's resources have problems, and when they are resolved. */
export type AlertSpec = {
  /** Resources to watch, which must match every field. Default: all of the owner's resources. */ watch?: {
    /** Owners whose resources are watched, or * for all. Only for administrators. Default: the alert's owner. */ owners?: Array<string>;
    /** Resource kinds, such as Process or Job. Store, Token, JoinToken and Certificate are accepted too. */ kinds?: Array<string>;
    /** Names, or prefixes followed by *, such as shop/*. */ names?: Array<string>;
    /** Label selector, such as tier=web,env!=test. */ selector?: string;
  };
  /** Sends no notifications and no heartbeats. Problems that are still firing are sent once the field is removed. */ stopped?: boolean;
  /** Conditions that fire the alert. Only the listed rules apply. */ when?: {
    /** Fires when a resource that should be ready has not been ready for this long. For administrators, that includes an unreachable node and etcd without a quorum. */ notReady?: string | number;
    /** Fires when the phase is Failed or Error, when a job's last run failed with no retry left, or when a swarm is overridden. */ failed?: boolean;
    /** Fires when a resource restarts repeatedly. */ restarts?: {
      /** Minimum number of restarts. */ count?: number;
      /** Time window for the count. The alert resolves after this long without a restart. */ within?: string | number;
    };
    /** Fires when a resource was OOM-killed in the last 10 minutes. */ outOfMemory?: boolean;
    /** Fires when a new version failed and was rolled back. */ rolledBack?: boolean;
    /** Fires when a token or certificate expires within this time, such as 14d. */ expiring?: string | number;
    /** Fires when an initiative of a swarm waits for people, is about to expire, has expired or has failed. */ votes?: boolean;
    /** Fires when a resource stays in certain phases. */ phase?: {
      /** Phases, such as Stopped or Running. */ in: Array<string>;
      /** How long the resource must stay in them. */ for?: string | number;
    };
  };
  /** URL at which recipients reach the console, for links. Default: the daemon's address. */ console?: string;
  /** How long to wait for more changes before sending a notification, and the minimum time between notifications. */ groupWait?: string | number;
  /** Interval at which a notification is repeated while the alert is firing; at least 1m. Default: never. */ repeat?: string | number;
  /** Sends notifications in POST requests. */ webhook?: {
    /** An https or http URL, or a reference to a secret that holds one. */ url: string | {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    };
    /** Sent as Authorization: Bearer. */ token?: {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    };
    /** auto: the format of the service that the URL belongs to, or else alertmanager. alertmanager: the body of Prometheus Alertmanager's webhook, plus a text field. text: only the text field. slack, discord, teams, ntfy: a message for that service. */ format?: "auto" | "alertmanager" | "text" | "slack" | "discord" | "teams" | "ntfy";
    /** CA certificates in PEM to trust instead of the node's. */ authority?: string;
    /** Allows the server to be this node or on a private network. Needs permission to use the node's network. */ private?: boolean;
  };
  /** Sends notifications by SMTP. */ mail?: {
    /** HOST or HOST:PORT. The default port depends on tls: 587 for starttls, 465 for implicit, 25 for none. */ server: string;
    /** Address of the sender. */ from: string;
    /** One or more recipient addresses. */ to: string | Array<string>;
    /** starttls: required after the greeting. implicit: from the first byte. none: no encryption, and no login. */ tls?: "starttls" | "implicit" | "none";
    /** SMTP user name. Default: the address in from. */ username?: string;
    /** SMTP password. Default: no login. */ password?: {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    };
    /** CA certificates in PEM to trust instead of the node's. */ authority?: string;
    /** Allows the server to be this node or on a private network. Needs permission to use the node's network. */ private?: boolean;
  };
  /** Sends GET requests to an outside monitor, which reports when they stop. */ heartbeat?: {
    /** An https or http URL, or a reference to a secret that holds one. */ url: string | {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    };
    /** Sent as Authorization: Bearer. */ token?: {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    };
    /** Interval between requests, from 1s to 24h. */ every?: string | number;
    /** CA certificates in PEM to trust instead of the node's. */ authority?: string;
    /** Allows the server to be this node or on a private network. Needs permission to use the node's network. */ private?: boolean;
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
  /** Runs it on devices instead of the node: the device with this name, or all devices whose labels match. */ device?: {
    /** The name of a device. */ name?: string;
    /** A label selector, such as site=a. */ label?: string;
  };
  /** Upper limit of the app's capabilities: names, PREFIX.* or *. The app gets those that its manifest requests. Default: everything that its manifest requests except privileged capabilities. A change takes effect immediately. */ capabilities?: Array<string>;
  /** Resource limits. Default: the node's limits, lowered by the manifest. A change restarts the app. */ quotas?: {
    /** Linear memory, and memory that the host holds for the app, including handles: 64Ki to 4Gi. */ memory?: string | number;
    /** Total size of its files, up to 64Gi. */ storage?: string | number;
    /** Share of one processor core, from 10m to 1. */ cpu?: string | number;
    /** Open files, sockets, timers and similar handles at a time. */ handles?: number;
    /** Processor time between two waits, from 10ms to 10m. */ executionTimeout?: string | number;
    /** Log lines per second. */ logLines?: number;
    /** Network traffic in bytes per second, both directions together. */ network?: string | number;
    /** Approximate number of instructions for one run; every start gets the full amount. The app then runs on an engine that counts instructions, about a third slower, and stops at the same instruction in every run and on every processor. When the fuel is used up, the app fails with "fuel exhausted", and restart determines what follows. */ fuel?: number;
  };
  /** What happens after the app traps or exits with a non-zero status. Default: the setting in its manifest. */ restart?: {
    /** never: it stays stopped. onFailure: it is restarted. */ policy?: "never" | "onFailure";
    /** Maximum number of restarts in a row, after which the app stays failed. Default: 2. */ limit?: number;
    /** Instead of limit: consecutive failures after which the app stays failed, which is limit plus 1. */ maxRetries?: number;
    /** Delay before the first restart, up to 24h; doubles with each further one. */ delay?: string | number;
  };
  /** Stops the app and keeps it from starting. Its files and settings are kept. Removing the field starts it. */ stopped?: boolean;
  /** Start the app after its installation and when the node boots. Otherwise use aether app start. */ autostart?: boolean;
  /** Apps with a higher priority start first when the node boots. */ priority?: number;
  /** Arguments after the app's name. A change restarts the app. */ arguments?: Array<string>;
  /** Environment variables, and defaults for settings_get. A change restarts the app. */ environment?: Record<string, string>;
  /** Addresses that the app may connect to, within the hosts and ports that its manifest allows. */ network?: {
    /** Also allow loopback, link-local and cloud metadata addresses. Needs the admin role or a policy with namespaces: [network], unless the daemon accepts unsigned apps. Private networks are allowed without it, except those in outbound.deny. A change restarts the app. */ allowLocal?: boolean;
  };
  /** Requirements for the app's signature. */ trust?: {
    /** allow: accept an unsigned app if the node accepts unsigned apps. refuse: one of the node's trusted keys must have signed it. */ unsigned?: "allow" | "refuse";
  };
  /** CPU and memory, spelled as for every kind. */ limits?: {
    /** Alias of quotas.cpu. */ cpu?: string | number;
    /** Alias of quotas.memory. */ memory?: string | number;
  };
};
export type App = Resource<AppSpec, Schemas["AppResourceStatus"]>;

/** A state machine that runs on a node or on devices. */
export type AutomatonSpec = {
  /** The automaton: the text of its document, the document itself, or an object with text or artifact (the output of aether automaton compile, in Base64), and file, the file name for error messages. With file alone, aether apply sends the contents of that file, relative to the manifest. onChange says what an edit keeps. */ source: string | Record<string, unknown>;
  /** What the running automaton keeps when an edit changes its behavior. keep: states, timers and variables, where they still exist. restart: variables; it starts again in its initial state. reset: only its inputs. */ onChange?: "keep" | "restart" | "reset";
  /** Ticks in lockstep with other lockstep automata that have the same tick length, and every connection to it takes exactly one tick. Set for the automata of a system. */ lockstep?: boolean;
  /** Initial values of inputs, by name. */ inputs?: Record<string, boolean | number | string>;
  /** Execution semantics. Default: those of the document, or strict. */ semantics?: "strict" | "compat";
  /** Time between two ticks, from 1ms to 1h. */ tick?: string | number;
  /** Seed of all random numbers. */ seed?: number;
  /** Where it runs: local is the node of this daemon. */ node?: "local";
  /** Runs it on devices instead of the node: the device with this name, or all devices whose labels match. */ device?: {
    /** The name of a device. */ name?: string;
    /** A label selector, such as site=a. */ label?: string;
  };
  /** Binds inputs and outputs to the pins and sensors of its devices. Each item has one of pin, analog, sensor and pwm. */ io?: Array<{
    /** The name of an input or output. */ variable: string;
    /** A digital pin, for a bool or for pulses. With sensor, the pin of the 1-Wire bus or the SPI chip select. */ pin?: number;
    /** An analog input, which is read in millivolts. */ analog?: number;
    /** The quantity to read: temperature in degrees Celsius, humidity in percent, pressure in kilopascals, or another reading of the chip. */ sensor?: string;
    /** The sensor chip: a supported one such as sht4x or ds18b20, or the name of an item in chips. Default: one from the device's setting sensors, or else the board's own. */ chip?: string;
    /** The I2C address of the chip. Default: its usual one. */ address?: number;
    /** The ID of a ds18b20, such as 28-0316a2795bff. Required if the bus has more than one. */ id?: string;
    /** How long a new level of an input pin must last to count, from 1ms to 10s. Default: no debouncing. */ debounce?: string | number;
    /** Counts how often an input pin becomes active. With total, the pulses are added to the variable; with perSecond, it gets their rate over the last interval. */ pulses?: "total" | "perSecond";
    /** A PWM channel, for an output from 0 to 1. */ pwm?: number;
    /** The resistor of an input pin. Default: none. */ pull?: "up" | "down";
    /** A low level stands for true, as with most relay boards. */ activeLow?: boolean;
    /** Time between two readings, from 1ms to 24h. Default: 20ms for the level of a pin, that of a described chip, otherwise 1s. */ every?: string | number;
    /** Of pwm, in hertz. Default: 1000. */ frequency?: number;
  }>;
  /** Describes I2C and SPI sensors for io, so that they need no driver in the firmware. */ chips?: Array<{
    /** The name for chip in io. It replaces a supported chip of the same name. */ name: string;
    /** The bus of the chip. Default: i2c. */ bus?: "i2c" | "spi";
    /** The usual I2C address. Required on that bus. */ address?: number;
    /** The SPI mode. Default: 0. */ spiMode?: number;
    /** Time between two readings of an input that has no every of its own, from 1ms to 24h. Default: 1s. */ every?: string | number;
    /** The transfers of one measurement. The bytes that they read are joined to one answer. */ steps: Array<{
      /** The bytes to send first, such as a command or the number of a register. */ write?: Array<number>;
      /** The number of bytes to read next, in the same transfer. */ read?: number;
      /** The time to wait after the transfer. All steps together can wait for 10s. */ wait?: string | number;
    }>;
    /** Conditions on the answer. If one fails, the measurement gives no readings. Each has one of crc8, sum, equals and differs. */ checks?: Array<{
      /** The position of the first byte in the answer, from 0. */ byte: number;
      /** The number of bytes, without their checksum. Default: 2. */ bytes?: number;
      /** The polynomial of a CRC-8 in the next byte, such as 0x31. Bits are processed from the highest. */ crc8?: number;
      /** The initial value of the CRC. Default: 0. */ initial?: number;
      /** The next byte is the lowest byte of the sum. */ sum?: boolean;
      /** The value that up to four bytes must have, as a big-endian number. */ equals?: number;
      /** A value that they must not have, such as that of a missing probe. */ differs?: number;
      /** The bits that equals or differs compares. Default: all. */ mask?: number;
    }>;
    /** The numbers in the answer. Each value is the number times scale, plus offset. */ readings: Array<{
      /** The name for sensor in io. */ name: string;
      /** The position of the first byte in the answer, from 0. */ byte: number;
      /** The number of bytes. Default: 2. */ bytes?: number;
      /** The lowest byte comes first. */ littleEndian?: boolean;
      /** The number of low bits to drop. Default: 0. */ shift?: number;
      /** The number of bits to keep after the shift. Default: all. */ bits?: number;
      /** The bits are a number in two's complement. */ signed?: boolean;
      /** The value of the lowest bit. Default: 1. */ scale?: number;
      /** The value of the number 0. Default: 0. */ offset?: number;
    }>;
  }>;
  /** The variables that survive a reset of a device. Default: all but readings, events, flags, and outputs that may switch something. */ retain?: Array<string>;
  /** After a reset of its device, the automaton continues with its states, timers and variables. Its outputs stay safe until its inputs are fresh. */ resume?: boolean;
  /** Stops the automaton and keeps it from starting. Its outputs take their safe values. Removing the field starts it in its initial state, with the current values of its variables. */ stopped?: boolean;
  /** Pauses the automaton and stops its clock. Its outputs keep their values. */ suspended?: boolean;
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
    /** The factor for scale, or the value to add for offset. */ amount?: number;
    /** Values arrive one tick later; every cycle of connections needs at least one delayed connection. */ delayed?: boolean;
  }>;
};
export type Automaton = Resource<AutomatonSpec, Schemas["AutomatonResourceStatus"]>;

/** Encrypted, incremental backups of all nodes, stored by restic. Only administrators can create one. */
export type BackupSpec = {
  /** /FOLDER, sftp:USER@HOST:/FOLDER, s3:https://HOST/BUCKET, rest:https://HOST/NAME, azure:CONTAINER:/FOLDER, gs:BUCKET:/FOLDER, b2:BUCKET:FOLDER, swift:CONTAINER:/FOLDER or rclone:REMOTE:FOLDER. The first backup creates it. */ repository: string;
  /** A secret with RESTIC_PASSWORD, and with the login of the storage under the names of restic's variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. */ secret: string;
  /** Extended restic options, such as s3.region=eu-west-1. */ options?: Array<string>;
  /** Directories and files of the hosts to save. Those that a Compose project writes to below its own directory are saved anyway. */ include?: Array<string>;
  /** Directories and files of the hosts that are neither saved nor reported. node/NAME leaves out a whole node. */ exclude?: Array<string>;
  /** Suspends the schedule. Backups can still be run and restored by hand. */ stopped?: boolean;
  /** Schedule in the same format as for jobs, such as "0 2 * * *" or @daily. Default: manual backups only. */ schedule?: string;
  /** The time zone of the schedule, and of the days in keep. */ timeZone?: string;
  /** Retention policy for complete backups. */ keep?: {
    /** Number of most recent backups to keep. */ last?: number;
    /** Number of hourly backups to keep: the last one of each hour. */ hourly?: number;
    /** Number of daily backups to keep: the last one of each day. */ daily?: number;
    /** Number of weekly backups to keep: the last one of each week. */ weekly?: number;
    /** Number of monthly backups to keep: the last one of each month. */ monthly?: number;
    /** Number of yearly backups to keep: the last one of each year. */ yearly?: number;
  };
  /** Percentage of the repository's data that is read back after each backup. Its structure is always checked. */ verifyPercent?: number;
  /** How long a workload may be frozen while its changed files are copied. If copying takes longer, the workload resumes and the backup is incomplete. */ pauseLimit?: string | number;
  /** A backup, restore or verification that takes longer is cancelled and fails. The after hooks still run. */ timeout?: string | number;
  /** A scheduled backup that has not finished this long after it was due counts as failed, for alerts. */ lateAfter?: string | number;
  /** Commands to run in workloads, for example to dump a database to its volume. */ hooks?: Array<{
    /** A cell, a deployment, a pod, or POD/CONTAINER. */ in: string;
    /** Owner of the workload. Default: the backup's owner. */ owner?: string;
    /** Runs before the backup. If it fails, the backup is incomplete. */ before?: Array<string>;
    /** Runs after the backup, even if it failed or was cancelled. */ after?: Array<string>;
    /** Timeout of each command. */ timeout?: string | number;
  }>;
};
export type Backup = Resource<BackupSpec, Schemas["BackupResourceStatus"]>;

/** An isolated environment on a node: namespaces, a root file system and limits that its processes share. */
export type CellSpec = {
  /** Limits for all processes of the cell together. Default: no limits. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu. */ cpuQuota?: number;
    /** Length of a period in microseconds. Default: 100000. */ cpuPeriod?: number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** CPU cores that the cell may use, such as 0-3,6. Default: all. */ cpus?: string;
    /** NUMA memory nodes that the cell may use, such as 0. Default: all. */ memoryNodes?: string;
    /** Maximum memory. Above it the kernel kills a process (OOM). */ memory?: string | number;
    /** Throttling threshold: above it, processes are slowed down and their memory is reclaimed. */ memoryHigh?: string | number;
    /** Memory that is reclaimed only when none can be reclaimed elsewhere. */ memoryLow?: string | number;
    /** Memory that is never reclaimed. */ memoryMin?: string | number;
    /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
    /** Memory in huge pages, by page size: {2Mi: 64Mi}. Default: no limit. */ hugePages?: Record<string, string | number>;
    /** Relative share of disk time when disks are busy. */ ioWeight?: number;
    /** Per-disk I/O limits. */ io?: Array<{
      /** Major and minor device number, such as 8:0 (see lsblk). */ device: string;
      /** Bytes read per second. */ readBytes?: string | number;
      /** Bytes written per second. */ writeBytes?: string | number;
      /** Read operations per second. */ reads?: number;
      /** Write operations per second. */ writes?: number;
    }>;
    /** Maximum number of processes and threads. */ processes?: number;
  };
  /** Kernel namespaces to create for the cell. If one is false, the cell shares the node's. */ namespaces?: {
    /** File system mounts. */ mount?: boolean;
    /** Process ids. */ pid?: boolean;
    /** Network interfaces, addresses and ports. */ network?: boolean;
    /** System V IPC and message queues. */ ipc?: boolean;
    /** Hostname. */ uts?: boolean;
    /** View of control groups. */ cgroup?: boolean;
    /** User and group IDs: user 0 in the cell owns nothing outside it. If false, user 0 is the node's root. */ user?: boolean;
  };
  /** The root file system. */ root?: {
    /** Directory on the node. Default: /, unless there is an image. */ path?: string;
    /** Container image, such as debian:12, ghcr.io/owner/name@sha256:… or an imported image. */ image?: string;
    /** When to pull the image from its registry. */ pull?: "missing" | "always" | "never";
    /** readOnly: no writes. overlay: writes go to a layer that lasts as long as the cell. readWrite: writes change the directory on the node. Default: overlay for images, otherwise readOnly. */ mode?: "readOnly" | "overlay" | "readWrite";
  };
  /** Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it. */ mounts?: Array<{
    /** Directory or file on the node. */ source: string;
    /** Mount point inside the cell. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts. */ keepOwners?: boolean;
    /** rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node. */ propagation?: "rprivate" | "rslave" | "rshared";
  } | {
    /** Name of a volume. */ volume: string;
    /** Mount point inside the cell. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
    /** Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath. */ copy?: boolean;
  } | {
    /** Name of a secret, whose values become files in memory. */ secret: string;
    /** Directory inside the cell; with key, a file. */ target: string;
    /** Mount only this key, as the file at target. */ key?: string;
    /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
    /** With key: the owner of the file. Default: 0. */ user?: number;
    /** With key: the group of the file. Default: 0. */ group?: number;
  } | {
    /** Name of a config, whose values become files in memory. */ config: string;
    /** Directory inside the cell; with key, a file. */ target: string;
    /** Mount only this key, as the file at target. */ key?: string;
    /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
    /** With key: the owner of the file. Default: 0. */ user?: number;
    /** With key: the group of the file. Default: 0. */ group?: number;
  } | {
    /** Name of a directory that the containers of the pod share. */ emptyDir: string;
    /** Mount point inside the container. */ target: string;
    mode?: "readOnly" | "readWrite";
  } | {
    /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
    /** Mount point inside the cell. */ target: string;
    /** Mode of its top directory, in octal. Default: "1777". */ permissions?: string;
    /** Owner of its top directory. Default: 0. */ user?: number;
    /** Group of its top directory. Default: 0. */ group?: number;
    /** Programs in it cannot be run. */ noexec?: boolean;
  }>;
  /** Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1. */ hostname?: string;
  /** NIS domain name inside the cell. Default: the node's. */ domainname?: string;
  /** Kernel settings of the cell's own namespaces, such as net.core.somaxconn. */ sysctls?: Record<string, string>;
  /** Devices of the node that the cell may read and write. They have the same mode and owners as on the node. */ devices?: Array<{
    /** Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all. */ source: string;
    /** Path inside the cell. Default: the same as on the node. */ target?: string;
  }>;
  /** Run the image as container engines do: the process main is PID 1 and gets fresh mounts at each start, and setuid programs work within the user namespace. Set by aether run, and by pods. */ container?: boolean;
  /** In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans. */ init?: boolean;
  /** In a container: setuid programs such as sudo, and file capabilities, have no effect. */ noNewPrivileges?: boolean;
  /** In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable. */ strictReadOnly?: boolean;
  /** In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators. */ privileged?: boolean;
  /** Give the cell an identity and Aether's programs. A process without a command then runs a nested aetherd on port 7443. */ daemon?: boolean;
  /** Give the cell a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. The containers of a pod share its identity. */ identity?: boolean;
  /** Marks the cell as one of several replicas NAME/... that share their ports. While ready, they resolve as NAME in their network. Set by deployments and pods. */ replica?: boolean;
  /** Marks the cell as a pod: its child cells are containers that share its network, IPC, host name and users. It has no root file system or processes itself. Set by pods. */ pod?: boolean;
  /** In a pod: child cells whose main processes run to completion one at a time before the containers start, and again when the pod is recreated. Set by pods. */ initContainers?: Array<string>;
  /** In a pod: child cells whose main processes start in this order and stop in reverse order. The pod's ports accept clients while all are ready. Set by pods. */ containers?: Array<string>;
  /** Directories that the containers of a pod can mount. They are empty at first, and last as long as the replica. */ emptyDirs?: Array<{
    name: string;
    /** Storage medium. memory counts towards the limits of the writer, and is cleared by a reboot. */ medium?: "disk" | "memory";
    /** Size limit; writes beyond it fail. Required with memory. On disk, it is at least 16Mi, and unlimited by default. */ size?: string | number;
  }>;
  /** Size of /dev/shm, which the containers of a pod share. Default: 64Mi. */ shmSize?: string | number;
  /** Delete the cell when all its processes have exited and will not be restarted. */ autoRemove?: boolean;
  /** Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service. */ services?: Array<{
    /** Name of the service. Several cells may announce the same name. */ name: string;
    /** Port inside the cell. */ port: number;
    protocol?: "tcp" | "udp";
    /** Health check. Without http, grpc or exec, it checks that a TCP port accepts a connection. */ check?: {
      /** Path for an HTTP GET, which must return a status from 200 to 399. */ http?: string;
      /** Service that grpc.health.v1 must report as serving; empty for the whole server. */ grpc?: string;
      /** Command that must exit with status 0. */ exec?: Array<string>;
      /** TCP port to check. Default: the service's port. */ port?: number;
      /** Interval between checks. */ interval?: string | number;
      /** Time after which a check fails. */ timeout?: string | number;
      /** Consecutive failed checks after which a healthy service is unhealthy. */ failures?: number;
    };
  }>;
  /** Ports of the cell that are published on the node. */ ports?: Array<{
    /** Protocol of the port. http is TCP with HTTP/1, where clients are asked to reconnect before a process is stopped. */ protocol?: "tcp" | "udp" | "http";
    /** Source address that the program sees. keep (the default): the client's address. hidden: connections from other hosts come from 192.0.0.6. proxyProtocol: like hidden, and connections start with a PROXY protocol header. */ clientAddress?: "hidden" | "keep" | "proxyProtocol";
    /** Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either. */ loopback?: boolean;
    /** The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses. */ direct?: boolean;
    /** Port inside the cell. */ port: number;
    /** Port on the node. */ hostPort: number;
    /** Address on the node. */ hostAddress?: string;
    /** Publishes this many consecutive ports, beginning at port and hostPort. Default: 1. */ count?: number;
  }>;
  /** Network access beyond the cell's loopback. Default: none. */ network?: {
    /** Name of one of the owner's private networks. Its cells reach each other by name; other owners' cells cannot join it. */ name?: string;
    /** Additional DNS names in the network. */ aliases?: Array<string>;
    /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
    /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
    /** Additional networks, each of which must be a declared Network. */ others?: Array<{
      name: string;
      /** Additional DNS names in the network. */ aliases?: Array<string>;
      /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
      /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
    }>;
    /** Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network. */ hosts?: Record<string, string>;
    /** DNS servers for names outside its networks. Queries are sent from the workload, so egress must allow them. Default: those of the daemon. */ dns?: Array<string>;
    /** Bandwidth limits for each network interface. */ bandwidth?: {
      /** Incoming bytes per second, such as 10Mi. */ ingress?: string | number;
      /** Outgoing bytes per second. */ egress?: string | number;
    };
    /** Allowed outbound destinations: all, none, or a list. */ egress?: "none" | "all" | Array<{
      /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
      /** Ports such as 443 or 8000-8100. Default: all. */ ports?: Array<number | string>;
      /** Protocol to allow. Default: TCP and UDP. */ protocol?: "tcp" | "udp";
    }>;
  };
  /** namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine. */ isolation?: "namespaces" | "machine";
  /** Stop the cell's processes and release its ports, memory and volumes. Its writable layer is kept. */ stopped?: boolean;
  /** Freeze every process of the cell. */ paused?: boolean;
  /** Alias of root.image. */ image?: string;
};
export type Cell = Resource<CellSpec, Schemas["CellResourceStatus"]>;

/** Settings and configuration files that processes get as environment variables or files. Anyone with get permission can read the values. */
export type ConfigSpec = {
  /** Text values by key. The total size of all values is limited to 512 KiB. */ data?: Record<string, string>;
  /** Binary values by key, in Base64. */ binary?: Record<string, string>;
};
export type Config = Resource<ConfigSpec, Schemas["ResourceStatus"]>;

/** Replicas of a program behind the same ports, each in its own cell. A change triggers a rolling update. */
export type DeploymentSpec = {
  /** Number of replicas. */ replicas?: number;
  /** Runs one replica on each node that metadata.placement allows, instead of a number of replicas. */ everyNode?: boolean;
  /** Volumes of which each replica has its own. A mount of the volume data in replica 2 of db gets the volume db-data-2, which is created when needed and never deleted automatically. */ replicaVolumes?: Array<{
    /** The name by which mounts refer to it. */ name: string;
    /** Size of each volume, at least 16Mi. Raising it grows the existing volumes. Default: no limit. */ size?: string | number;
  }>;
  /** Lets several replicas write to the same volumes at once. Without it, a volume that a single replica has written gets no second writer: more replicas are refused, and an update stops the old replica first. */ shareVolumes?: boolean;
  /** Stops all replicas. Set by aether stop and aether start. */ stopped?: boolean;
  /** The spec of each replica's cell. */ cell?: {
    /** Limits for all processes of the cell together. Default: no limits. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu. */ cpuQuota?: number;
      /** Length of a period in microseconds. Default: 100000. */ cpuPeriod?: number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** CPU cores that the cell may use, such as 0-3,6. Default: all. */ cpus?: string;
      /** NUMA memory nodes that the cell may use, such as 0. Default: all. */ memoryNodes?: string;
      /** Maximum memory. Above it the kernel kills a process (OOM). */ memory?: string | number;
      /** Throttling threshold: above it, processes are slowed down and their memory is reclaimed. */ memoryHigh?: string | number;
      /** Memory that is reclaimed only when none can be reclaimed elsewhere. */ memoryLow?: string | number;
      /** Memory that is never reclaimed. */ memoryMin?: string | number;
      /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
      /** Memory in huge pages, by page size: {2Mi: 64Mi}. Default: no limit. */ hugePages?: Record<string, string | number>;
      /** Relative share of disk time when disks are busy. */ ioWeight?: number;
      /** Per-disk I/O limits. */ io?: Array<{
        /** Major and minor device number, such as 8:0 (see lsblk). */ device: string;
        /** Bytes read per second. */ readBytes?: string | number;
        /** Bytes written per second. */ writeBytes?: string | number;
        /** Read operations per second. */ reads?: number;
        /** Write operations per second. */ writes?: number;
      }>;
      /** Maximum number of processes and threads. */ processes?: number;
    };
    /** Kernel namespaces to create for the cell. If one is false, the cell shares the node's. */ namespaces?: {
      /** File system mounts. */ mount?: boolean;
      /** Process ids. */ pid?: boolean;
      /** Network interfaces, addresses and ports. */ network?: boolean;
      /** System V IPC and message queues. */ ipc?: boolean;
      /** Hostname. */ uts?: boolean;
      /** View of control groups. */ cgroup?: boolean;
      /** User and group IDs: user 0 in the cell owns nothing outside it. If false, user 0 is the node's root. */ user?: boolean;
    };
    /** The root file system. */ root?: {
      /** Directory on the node. Default: /, unless there is an image. */ path?: string;
      /** Container image, such as debian:12, ghcr.io/owner/name@sha256:… or an imported image. */ image?: string;
      /** When to pull the image from its registry. */ pull?: "missing" | "always" | "never";
      /** readOnly: no writes. overlay: writes go to a layer that lasts as long as the cell. readWrite: writes change the directory on the node. Default: overlay for images, otherwise readOnly. */ mode?: "readOnly" | "overlay" | "readWrite";
    };
    /** Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it. */ mounts?: Array<{
      /** Directory or file on the node. */ source: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts. */ keepOwners?: boolean;
      /** rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node. */ propagation?: "rprivate" | "rslave" | "rshared";
    } | {
      /** Name of a volume. */ volume: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
      /** Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath. */ copy?: boolean;
    } | {
      /** Name of a secret, whose values become files in memory. */ secret: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Mount only this key, as the file at target. */ key?: string;
      /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
      /** With key: the owner of the file. Default: 0. */ user?: number;
      /** With key: the group of the file. Default: 0. */ group?: number;
    } | {
      /** Name of a config, whose values become files in memory. */ config: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Mount only this key, as the file at target. */ key?: string;
      /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
      /** With key: the owner of the file. Default: 0. */ user?: number;
      /** With key: the group of the file. Default: 0. */ group?: number;
    } | {
      /** Name of a directory that the containers of the pod share. */ emptyDir: string;
      /** Mount point inside the container. */ target: string;
      mode?: "readOnly" | "readWrite";
    } | {
      /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
      /** Mount point inside the cell. */ target: string;
      /** Mode of its top directory, in octal. Default: "1777". */ permissions?: string;
      /** Owner of its top directory. Default: 0. */ user?: number;
      /** Group of its top directory. Default: 0. */ group?: number;
      /** Programs in it cannot be run. */ noexec?: boolean;
    }>;
    /** Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1. */ hostname?: string;
    /** NIS domain name inside the cell. Default: the node's. */ domainname?: string;
    /** Kernel settings of the cell's own namespaces, such as net.core.somaxconn. */ sysctls?: Record<string, string>;
    /** Devices of the node that the cell may read and write. They have the same mode and owners as on the node. */ devices?: Array<{
      /** Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all. */ source: string;
      /** Path inside the cell. Default: the same as on the node. */ target?: string;
    }>;
    /** Run the image as container engines do: the process main is PID 1 and gets fresh mounts at each start, and setuid programs work within the user namespace. Set by aether run, and by pods. */ container?: boolean;
    /** In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans. */ init?: boolean;
    /** In a container: setuid programs such as sudo, and file capabilities, have no effect. */ noNewPrivileges?: boolean;
    /** In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable. */ strictReadOnly?: boolean;
    /** In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators. */ privileged?: boolean;
    /** Give the cell an identity and Aether's programs. A process without a command then runs a nested aetherd on port 7443. */ daemon?: boolean;
    /** Give the cell a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. The containers of a pod share its identity. */ identity?: boolean;
    /** Size of /dev/shm, which the containers of a pod share. Default: 64Mi. */ shmSize?: string | number;
    /** Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service. */ services?: Array<{
      /** Name of the service. Several cells may announce the same name. */ name: string;
      /** Port inside the cell. */ port: number;
      protocol?: "tcp" | "udp";
      /** Health check. Without http, grpc or exec, it checks that a TCP port accepts a connection. */ check?: {
        /** Path for an HTTP GET, which must return a status from 200 to 399. */ http?: string;
        /** Service that grpc.health.v1 must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. */ exec?: Array<string>;
        /** TCP port to check. Default: the service's port. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which a healthy service is unhealthy. */ failures?: number;
      };
    }>;
    /** Ports of the cell that are published on the node. */ ports?: Array<{
      /** Protocol of the port. http is TCP with HTTP/1, where clients are asked to reconnect before a process is stopped. */ protocol?: "tcp" | "udp" | "http";
      /** Source address that the program sees. keep (the default): the client's address. hidden: connections from other hosts come from 192.0.0.6. proxyProtocol: like hidden, and connections start with a PROXY protocol header. */ clientAddress?: "hidden" | "keep" | "proxyProtocol";
      /** Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either. */ loopback?: boolean;
      /** The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses. */ direct?: boolean;
      /** Port inside the cell. */ port: number;
      /** Port on the node. */ hostPort: number;
      /** Address on the node. */ hostAddress?: string;
      /** Publishes this many consecutive ports, beginning at port and hostPort. Default: 1. */ count?: number;
    }>;
    /** Network access beyond the cell's loopback. Default: none. */ network?: {
      /** Name of one of the owner's private networks. Its cells reach each other by name; other owners' cells cannot join it. */ name?: string;
      /** Additional DNS names in the network. */ aliases?: Array<string>;
      /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
      /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
      /** Additional networks, each of which must be a declared Network. */ others?: Array<{
        name: string;
        /** Additional DNS names in the network. */ aliases?: Array<string>;
        /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
        /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
      }>;
      /** Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network. */ hosts?: Record<string, string>;
      /** DNS servers for names outside its networks. Queries are sent from the workload, so egress must allow them. Default: those of the daemon. */ dns?: Array<string>;
      /** Bandwidth limits for each network interface. */ bandwidth?: {
        /** Incoming bytes per second, such as 10Mi. */ ingress?: string | number;
        /** Outgoing bytes per second. */ egress?: string | number;
      };
      /** Allowed outbound destinations: all, none, or a list. */ egress?: "none" | "all" | Array<{
        /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
        /** Ports such as 443 or 8000-8100. Default: all. */ ports?: Array<number | string>;
        /** Protocol to allow. Default: TCP and UDP. */ protocol?: "tcp" | "udp";
      }>;
    };
    /** namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine. */ isolation?: "namespaces" | "machine";
    /** Alias of root.image. */ image?: string;
  };
  /** The spec of each replica's process. */ process?: {
    /** Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image. */ command?: Array<string>;
    /** Additional arguments. Without command, they replace the image's default arguments. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Key within the config. */ key: string;
    }>;
    /** Working directory. Default: the image's, or /. */ directory?: string;
    /** User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0. */ user?: number | string;
    /** Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
    /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
    /** Text passed on standard input, followed by end of file. Default: empty input. */ stdin?: string;
    /** Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty. */ stdinOpen?: boolean;
    /** Allocate a terminal. */ tty?: boolean;
    /** Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits. */ keepDescendants?: boolean;
    /** Limits for this process and its children, within those of the cell. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
      /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
      /** Maximum number of processes and threads. */ processes?: number;
      /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
      /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
      /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
      /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
        /** The limit in effect; -1: unlimited. */ soft: number;
        /** How far the process may raise it; -1: unlimited. */ hard: number;
      }>;
    };
    /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
    /** In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root. */ setuidCapabilities?: Array<string>;
    /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
    /** What happens when the process exits. */ restart?: {
      /** always: restart it. onFailure: restart it only after a failure. never: do not restart it. */ policy?: "always" | "onFailure" | "never";
      /** Delay before the first restart. */ backoffMin?: string | number;
      /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
      /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
      /** Maximum number of restarts, after which the process stays failed. Default: no limit. */ limit?: number;
    };
    /** How the process is stopped. */ stop?: {
      /** Signal that is sent first. */ signal?: string | number;
      /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
      /** With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal. */ drainPeriod?: string | number;
    };
    /** How the process is told to reload its configuration. */ reload?: {
      /** Sent to the process itself, not to its children. */ signal?: string | number;
    };
    /** What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod. */ onChange?: "ignore" | "reload" | "restart";
    /** Health checks, each with one of http, tcp, grpc or exec. */ probes?: {
      /** Must pass once before the other probes start. The process is restarted if it does not pass within failures times interval. */ startup?: {
        /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
        /** Port that must accept a TCP connection. */ tcp?: number;
        /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which the probe fails. */ failures?: number;
      };
      /** If false, probes only report status: the cell's ports and names route to the process whether or not it is ready. Default: true. */ holdClients?: boolean;
      /** While this probe fails, the cell's ports accept no new clients. */ readiness?: {
        /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
        /** Port that must accept a TCP connection. */ tcp?: number;
        /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which the probe fails. */ failures?: number;
        /** Time after the start in which failed checks do not count, until one passes. If set, even to 0s, checks are timed like Docker's HEALTHCHECK: each one waits for its whole interval, including the first. */ startPeriod?: string | number;
        /** Interval between checks within startPeriod, until one passes. Default: 5s. */ startInterval?: string | number;
      };
      /** When this probe fails, the process is restarted. */ liveness?: {
        /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
        /** Port that must accept a TCP connection. */ tcp?: number;
        /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which the probe fails. */ failures?: number;
      };
    };
    /** Log retention. */ log?: {
      /** Size of one log file. */ maxSize?: string | number;
      /** Number of log files, including the current one. */ maxFiles?: number;
    };
  };
  /** Rolling update settings. */ rollout?: {
    /** Number of extra replicas allowed during an update. With 0, an old replica stops before a new one starts. Default: 0 if a replica can write to a volume or a directory of the node, otherwise 1. It is always 0 for a single replica that writes to a volume, unless shareVolumes is set. */ surge?: number;
    /** How long a new replica must stay ready before it replaces an old one. */ minReady?: string | number;
    /** How long a new replica may take to get ready. */ timeout?: string | number;
    /** What happens when an update fails. rollback: return to the last complete revision. wait: keep trying. */ onFailure?: "rollback" | "wait";
  };
  /** Alias of cell.root.image. */ image?: string;
  /** CPU and memory, spelled as for every kind. */ limits?: {
    /** Alias of cell.limits.cpu. */ cpu?: string | number;
    /** Alias of cell.limits.memory. */ memory?: string | number;
  };
  /** Retries, spelled as for every kind. */ restart?: {
    /** Alias of process.restart.limit. */ limit?: number;
  };
};
export type Deployment = Resource<DeploymentSpec, Schemas["DeploymentResourceStatus"]>;

/** A microcontroller or small computer that connects to this node. Enrolment creates the resource unless it already exists. Its status has phase (Pending, Online, Offline), transport, address, protocol, instance, profile, board, firmware, healthy, problems, lastSeen, enrolled and keyIssuedAt. */
export type DeviceSpec = {
  /** The target profile, which limits what can run on the device. Default: derived from the device type. */ profile?: "desktop_v1" | "esp32_lua_v1" | "esp32_ir_v1" | "mcxn947_lua_v1" | "avr_uno_v1";
  /** Key-value settings stored in the device's flash. Removing a key here removes it from the device, except for server. */ settings?: Record<string, string>;
  /** When reboots and updates may disrupt the device. Default: at any time. */ maintenance?: {
    /** UTC, an IANA name such as Europe/Berlin, or a POSIX rule. */ timeZone?: string;
    /** Weekly maintenance windows. */ windows: Array<{
      /** Days on which the window starts. Default: every day. */ days?: Array<"mon" | "tue" | "wed" | "thu" | "fri" | "sat" | "sun">;
      /** Start time, such as 02:30. */ start: string;
      /** Length of the window, from 1s to 7d. */ duration: string | number;
    }>;
  };
  /** Age at which the device's key is rotated; 0 for manual rotation only. */ keyLifetime?: string | number;
  /** Disconnects the device and refuses new sessions. It keeps its key. */ disabled?: boolean;
};
export type Device = Resource<DeviceSpec, Schemas["DeviceResourceStatus"]>;

/** A firmware release for devices: an MCUboot image, an .akfw package, or for DDI targets any file. Its spec is immutable. Its status has phase (Ready, Failed, Terminating), format (image, file), version, board (if the image names one), size, sha256 (as devices report it), securityCounter, sha1 and md5. */
export type FirmwareSpec = {
  /** The firmware file. */ source: {
    /** sha256: and 64 hexadecimal digits, from POST /v1/firmware-artifacts. */ artifact?: string;
    /** A path relative to the manifest, which aether apply uploads. */ file?: string;
  };
  /** File name reported to DDI targets; SWUpdate accepts only names that end in .swu. Default: the name of the resource. */ fileName?: string;
  /** Version, for a file that is not an image. Default: the name of the resource. */ version?: string;
};
export type Firmware = Resource<FirmwareSpec, Schemas["FirmwareResourceStatus"]>;

/** A proposal that a swarm votes on. */
export type InitiativeSpec = {
  /** A one-line title. */ title: string;
  /** Details for validators and voters. */ description?: string;
  /** A category, such as climate. */ category?: string;
  /** The cost, in the swarm's own unit. */ amount?: number;
  /** Anything else that validators and voters should see. */ data?: Record<string, unknown>;
  /** Tasks that run in parallel once the initiative is approved. */ tasks?: Array<{
    /** Name of the task. */ name: string;
    /** Resources to create or update, together, on one member's node. */ apply?: Array<Record<string, unknown>>;
    /** Resources to delete on that node. */ delete?: Array<{
      /** Kind of the resource, such as Cell. */ kind: string;
      /** Name of the resource. */ name: string;
      /** Erases its data instead of moving it to the trash. */ purge?: boolean;
    }>;
    /** Work for an executor agent, instead of apply and delete. */ prompt?: string;
    /** With prompt: the executor or pool. Default: the swarm's first. */ agent?: string;
    /** With apply: what must be free on the member's node. */ needs?: {
      /** Memory, such as 2Gi. */ memory?: string | number;
      /** Cores, such as 500m. */ cpu?: string | number;
    };
    /** Expected versions of resources by KIND/NAME: UID, UID/GENERATION, UID/GENERATION/HASH of the metadata, or none. The task fails if one differs. */ expect?: Record<string, string>;
    /** Run the task only on this member. */ member?: string;
    /** When the task is done. stored: the node has accepted the change. ready: the resources are running. completed: its processes and apps have exited successfully. */ until?: "stored" | "ready" | "completed";
    /** Timeout of each attempt. */ timeout?: string | number;
  }>;
  /** Tasks that run if a task fails permanently. */ onFailure?: Array<{
    /** Name of the task. */ name: string;
    /** Resources to create or update, together, on one member's node. */ apply?: Array<Record<string, unknown>>;
    /** Resources to delete on that node. */ delete?: Array<{
      /** Kind of the resource, such as Cell. */ kind: string;
      /** Name of the resource. */ name: string;
      /** Erases its data instead of moving it to the trash. */ purge?: boolean;
    }>;
    /** Work for an executor agent, instead of apply and delete. */ prompt?: string;
    /** With prompt: the executor or pool. Default: the swarm's first. */ agent?: string;
    /** With apply: what must be free on the member's node. */ needs?: {
      /** Memory, such as 2Gi. */ memory?: string | number;
      /** Cores, such as 500m. */ cpu?: string | number;
    };
    /** Expected versions of resources by KIND/NAME: UID, UID/GENERATION, UID/GENERATION/HASH of the metadata, or none. The task fails if one differs. */ expect?: Record<string, string>;
    /** Run the task only on this member. */ member?: string;
    /** When the task is done. stored: the node has accepted the change. ready: the resources are running. completed: its processes and apps have exited successfully. */ until?: "stored" | "ready" | "completed";
    /** Timeout of each attempt. */ timeout?: string | number;
  }>;
  /** A membership change. */ member?: {
    /** Name of the member. */ name: string;
    /** The change to make. */ action: "add" | "remove" | "change" | "rotate";
    /** For add and change: the member's stake. */ stake?: number;
    /** For add and change: the number of tasks that the member runs at a time. */ capacity?: number;
    /** For add and change: HOST:PORT. */ address?: string;
    /** For add: the public key of the join token. */ invitation?: string;
    /** Allows a change that moves more than a third of the stake, or gives one member a third. */ forced?: boolean;
  };
  /** Voters to add, change or remove. */ voters?: Array<{
    /** Name of the voter. */ name: string;
    /** The account with which this voter proposes, for voting.selfApproval. Default: the voter's name. */ account?: string;
    /** Weight of the vote; 0 removes the voter. */ stake?: number;
    /** Ed25519 public key in hex, as printed by aether swarm key. */ key?: string;
  }>;
  /** Validators to add or replace. An entry with only a name removes that validator. */ validators?: Array<{
    /** Name of the validator. */ name: string;
    /** Ed25519 public key in hex, as printed by aether swarm key. */ key?: string;
    /** An automaton that validates instead of a person. */ automaton?: string;
    /** An app that validates instead of a person. */ app?: string;
    /** An agent that validates instead of a person. */ agent?: string;
    /** Instructions that tell the agent what to check. */ instructions?: string;
    /** The member on whose node the automaton, app or agent runs; default: the first. */ member?: string;
  }>;
  /** Agents to add or replace. An entry with only a name removes that agent. */ agents?: Array<{
    /** Its name in the swarm. The Agent resource is called SWARM-NAME. */ name: string;
    /** What it does. Each role brings its tools. */ roles?: Array<"scout" | "proposer" | "validator" | "voter" | "executor">;
    /** Added to each request that the swarm makes of it. */ instructions?: string;
    /** The spec of an Agent. Every member can read it. */ template?: Record<string, unknown>;
    /** The member whose node runs it and holds its key. Default: voters and validators are spread over the members, a pool goes where there is room, and others run on the first. */ member?: string;
    /** For a voter: the weight of its vote. Default: 1000. */ stake?: number;
    /** For a scout: how often it is asked to search. Default: 1h. */ every?: string | number;
    /** The most prompts that it gets in an hour, apart from approved tasks. Default: 120. */ turnsPerHour?: number;
    /** For executors: makes this a pool of agents NAME-1, NAME-2 and so on, which follows the queue of tasks. */ scale?: {
      /** Agents that are always awake. Default: 0. */ min?: number;
      /** The most that are awake at a time. */ max: number;
      /** One agent is awake for this many unfinished tasks. Default: 4. */ tasksPerAgent?: number;
      /** How long an agent that is not needed stays awake. Default: 1m. */ idle?: string | number;
    };
  }>;
  /** Fields of validation, voting, execution and stake to change, as in a Swarm. */ rules?: Record<string, unknown>;
  /** Lets an account run commands inside a resource, and control it, for 15 minutes. */ access?: {
    /** The account that gets access. */ account: string;
    /** Kind of the resource, such as Cell. */ kind: string;
    /** Name of the resource. */ name: string;
    /** UID of the resource, so that access does not extend to a later resource with the same name. */ uid?: string;
    /** The member whose node has the resource. */ member: string;
  };
};

/** A program that runs to completion in a cell, once or on a schedule. The job's name without its last component names the cell, or a deployment, a pod or a pod's container. */
export type JobSpec = {
  /** A five-field cron expression, such as 30 2 * * mon-fri; @hourly, @daily, @weekly, @monthly or @yearly; or @every 90s. Without it, the job runs once, and again when its process fields change. */ schedule?: string;
  /** Time zone of the schedule, such as Europe/Berlin. */ timeZone?: string;
  /** What to do about missed runs, for example after the node was off. true: run once for the latest. false: skip them. A duration: run once if the latest is no older than that. */ catchUp?: boolean | string | number;
  /** What to do when a run is due while the previous one is still running. skip: skip the new run. queue: run after the previous one finishes. replace: stop the previous one, then run. */ overlap?: "skip" | "queue" | "replace";
  /** Run the job only with aether job run. A run in progress continues. */ suspend?: boolean;
  /** Number of retries after a failure. */ retries?: number;
  /** Delay before the first retry. */ backoffMin?: string | number;
  /** Maximum delay; the delay doubles with each retry up to this value, or stays at backoffMin if that is greater. */ backoffMax?: string | number;
  /** Time after which an attempt is stopped and counts as failed. Default: no limit. */ timeout?: string | number;
  /** Time limit for all attempts, including the delays between them. Default: no limit. */ deadline?: string | number;
  /** Number of runs that are kept with their logs. The latest failed run is kept in addition. */ history?: number;
  /** The pod that the job runs in. The daemon sets it from a name of the form POD/NAME or POD/CONTAINER/NAME. */ pod?: string;
  /** The pod's container that the job runs in. The daemon sets it from a name of the form POD/CONTAINER/NAME. Default: the first one. */ container?: string;
  /** The deployment that the job runs in. The daemon sets it from a name of the form DEPLOYMENT/NAME. */ deployment?: string;
  /** Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image. */ command?: Array<string>;
  /** Additional arguments. Without command, they replace the image's default arguments. */ args?: Array<string>;
  /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
    /** Name of a secret. */ secret: string;
    /** Key within the secret. */ key: string;
  } | {
    /** Name of a config. */ config: string;
    /** Key within the config. */ key: string;
  }>;
  /** Working directory. Default: the image's, or /. */ directory?: string;
  /** User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0. */ user?: number | string;
  /** Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
  /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
  /** Text passed on standard input, followed by end of file. Default: empty input. */ stdin?: string;
  /** Allocate a terminal. */ tty?: boolean;
  /** Limits for this process and its children, within those of the cell. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
    /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
    /** Maximum number of processes and threads. */ processes?: number;
    /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
    /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
    /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
    /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
      /** The limit in effect; -1: unlimited. */ soft: number;
      /** How far the process may raise it; -1: unlimited. */ hard: number;
    }>;
  };
  /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
  /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
  /** How the process is stopped. */ stop?: {
    /** Signal that is sent first. */ signal?: string | number;
    /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
    /** With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal. */ drainPeriod?: string | number;
  };
  /** Log retention. */ log?: {
    /** Size of one log file. */ maxSize?: string | number;
    /** Number of log files, including the current one. */ maxFiles?: number;
  };
  /** Retries, spelled as for every kind. */ restart?: {
    /** Alias of retries. */ limit?: number;
  };
  /** Alias of suspend. */ stopped?: boolean;
};
export type Job = Resource<JobSpec, Schemas["JobResourceStatus"]>;

/** A point-in-time copy of a machine's memory and disk, from which clones start. */
export type MachineSnapshotSpec = {
  /** The machine to snapshot. The snapshot is taken once. */ machine: string;
};
export type MachineSnapshot = Resource<MachineSnapshotSpec, Schemas["MachineSnapshotResourceStatus"]>;

/** A microVM that runs an image with its own kernel. Its disk persists until the machine is deleted. */
export type MachineSpec = {
  /** Image for the root file system. Without image, from or kernel, the guest's built-in BusyBox system is used. */ image?: string;
  /** Whether to pull the image when the machine is created. Default: missing. */ pull?: "missing" | "always" | "never";
  /** A MachineSnapshot to clone. memory, cpus and process are inherited from it unless set. */ from?: string;
  /** A custom kernel to boot instead of Aether's guest. The machine then has only the disks listed in disks. */ kernel?: {
    /** A kernel on the node: ELF with a PVH entry, or bzImage. */ path: string;
    /** An initial RAM disk on the node. */ initrd?: string;
    /** Kernel command-line arguments. */ args?: Array<string>;
  };
  /** Memory, at least 128Mi. Default: 512Mi. Growing beyond the boot size needs a reboot. */ memory?: string | number;
  /** Number of virtual CPUs. Default: 1. Growing beyond the boot count needs a reboot. */ cpus?: number;
  /** Writable disk space, from 256Mi to 4Ti. It can grow, which reboots the machine. Only written data takes space on the node. Default: 16Gi. */ disk?: string | number;
  /** The hypervisor. Default: the daemon's machines.driver setting. */ driver?: "qemu" | "firecracker" | "cloud-hypervisor";
  /** Desired state. */ state?: "running" | "paused" | "hibernated" | "stopped";
  /** A program to start at each boot; {} runs the image's command. */ process?: {
    /** Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the machine's image. */ command?: Array<string>;
    /** Additional arguments. Without command, they replace the image's default arguments. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Key within the config. */ key: string;
    }>;
    /** Working directory. Default: the image's, or /. */ directory?: string;
    /** User ID, or USER or USER:GROUP with names from the machine's /etc/passwd and /etc/group. Default: the image's user, or 0. */ user?: number | string;
    /** Allocate a terminal. */ tty?: boolean;
  };
  /** How the machine is stopped. A change applies from its next boot. */ stop?: {
    /** Time for the guest to power off before it is killed, up to 1h. Default: 30s, with a process 40s. */ gracePeriod?: string | number;
  };
  /** Give the machine a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. Clones do not inherit it. */ identity?: boolean;
  /** Serve the API of the daemon inside the machine on the machine's network, with mutual TLS. Needs identity. */ api?: {
    /** TCP port in the machine. Default: 7443. */ port?: number;
    /** SPIFFE IDs of the clients, which become administrators of that daemon. An ID that ends with /* stands for all IDs below it. */ clients: Array<string>;
  };
  /** Delete the machine when its process exits. */ autoRemove?: boolean;
  /** Volumes and files of the node, shared by virtio-fs; secrets, configs and file systems in memory. */ mounts?: Array<{
    /** Directory or file on the node. */ source: string;
    /** Mount point inside the machine. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** If true, user N in the machine owns the files of user N on the node. If false, the machine has the access of an unprivileged account on the node. Default: true with readWrite. */ keepOwners?: boolean;
  } | {
    /** Name of a volume. */ volume: string;
    /** Mount point inside the machine. */ target: string;
    mode?: "readOnly" | "readWrite";
    /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
    /** Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath. */ copy?: boolean;
  } | {
    /** Name of a secret, whose values become files in memory. */ secret: string;
    /** Directory inside the machine; with key, a file. */ target: string;
    /** Mount only this key, as the file at target. */ key?: string;
    /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
    /** With key: the owner of the file. Default: 0. */ user?: number;
    /** With key: the group of the file. Default: 0. */ group?: number;
  } | {
    /** Name of a config, whose values become files in memory. */ config: string;
    /** Directory inside the machine; with key, a file. */ target: string;
    /** Mount only this key, as the file at target. */ key?: string;
    /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
    /** With key: the owner of the file. Default: 0. */ user?: number;
    /** With key: the group of the file. Default: 0. */ group?: number;
  } | {
    /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
    /** Mount point inside the machine. */ target: string;
  }>;
  /** Raw disk files on the node to attach as block devices. */ disks?: Array<{
    /** A file on the node. */ source: string;
    /** Mount point of the disk's file system; / makes it the root. Default: not mounted. */ target?: string;
    /** File system type. Default: detected automatically. */ format?: "ext4" | "xfs" | "vfat";
    mode?: "readOnly" | "readWrite";
  }>;
  /** Ports of the machine that are published on the node. */ ports?: Array<{
    protocol?: "tcp" | "udp";
    /** Port inside the machine. */ port: number;
    /** Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either. */ loopback?: boolean;
    /** Port on the node. */ hostPort: number;
    /** Address on the node. */ hostAddress?: string;
    /** Publishes this many consecutive ports, beginning at port and hostPort. Default: 1. */ count?: number;
  }>;
  /** Network access beyond the machine's loopback. Default: none. */ network?: {
    /** Name of one of the owner's private networks. Its cells, machines and agents reach each other by name; other owners' cells cannot join it. */ name?: string;
    /** Additional DNS names in the network. */ aliases?: Array<string>;
    /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
    /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
    /** Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network. */ hosts?: Record<string, string>;
    /** Bandwidth limits for each network interface. */ bandwidth?: {
      /** Incoming bytes per second, such as 10Mi. */ ingress?: string | number;
      /** Outgoing bytes per second. */ egress?: string | number;
    };
    /** Allowed outbound destinations: all, none, or a list. */ egress?: "none" | "all" | Array<{
      /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
      /** Ports such as 443 or 8000-8100. Default: all. */ ports?: Array<number | string>;
      /** Protocol to allow. Default: TCP and UDP. */ protocol?: "tcp" | "udp";
    }>;
  };
  /** CPU and memory, spelled as for every kind. */ limits?: {
    /** Alias of cpus. A whole number. */ cpu?: string | number;
    /** Alias of memory. */ memory?: string | number;
  };
  /** Alias of state: stopped. */ stopped?: boolean;
};
export type Machine = Resource<MachineSpec, Schemas["MachineResourceStatus"]>;

/** A bridge network with its own addresses and policy. The owner's cells, machines and agents join it with spec.network. */
export type NetworkSpec = {
  /** Private IPv4 network such as 172.28.0.0/16; its first address is the gateway. Default: assigned by the node. */ range?: string;
  /** Also give members an IPv6 address. Default: true if range6 is set. */ ipv6?: boolean;
  /** IPv6 network such as fd00:1::/64. Default: assigned by the node. */ range6?: string;
  /** In a cluster, keeps all members on one node, as broadcast and multicast need. Implied by range, range6 and ipv6. */ local?: boolean;
  /** Blocks outbound traffic through this network, regardless of its members' egress. */ internal?: boolean;
  /** Bandwidth limits for each member. */ bandwidth?: {
    /** Incoming bytes per second, such as 10Mi. */ ingress?: string | number;
    /** Outgoing bytes per second. */ egress?: string | number;
  };
  /** Who may open connections to members. Default: all members, and nobody else. */ policy?: {
    /** Action for connections between members that match no rule. Default: allow. */ default?: "allow" | "deny";
    /** The first rule that matches decides. */ rules?: Array<{
      /** Action for matching connections. Default: allow. */ action?: "allow" | "deny";
      /** Source of the connection. Default: all members. */ from?: {
        /** Cells of this owner; without network, in any network. */ owner?: string;
        /** Match members of this other network instead. */ network?: string;
        /** Any of these cells, pods, deployments, machines, agents or aliases. */ names?: Array<string>;
        /** Members that have all of these labels. */ labels?: Record<string, string>;
      };
      /** Destination of the connection. Default: all members. */ to?: {
        /** Any of these cells, pods, deployments, machines, agents or aliases. */ names?: Array<string>;
        /** Members that have all of these labels. */ labels?: Record<string, string>;
      };
      /** Ports such as 443 or 8000-8100. Default: all. */ ports?: Array<number | string>;
      /** Protocol to match. Default: all. */ protocol?: "tcp" | "udp";
    }>;
  };
};
export type Network = Resource<NetworkSpec, Schemas["NetworkResourceStatus"]>;

/** A host in the cluster, or a Kubernetes cluster, that runs workloads. */
export type NodeSpec = {
  /** No new workloads are placed on the node. */ cordoned?: boolean;
  /** Moves the node's workloads to other nodes, and places no new ones on it. */ drain?: boolean;
  /** Taints repel workloads that do not tolerate them. */ taints?: Array<{
    /** Key of the taint, such as gpu. */ key: string;
    /** Value of the taint. A toleration without a value matches any value. */ value?: string;
    /** preferNoSchedule: use the node only if no other fits. noSchedule: place no new workloads. noExecute: also evict running workloads. */ effect?: "preferNoSchedule" | "noSchedule" | "noExecute";
  }>;
  /** Total resources that the node's workloads may declare. Default: what the node reports. */ capacity?: {
    /** CPU cores. */ cpu?: string | number;
    /** Memory in bytes. */ memory?: string | number;
    /** Number of workloads of all kinds. */ workloads?: number;
  };
};
export type Node = Resource<NodeSpec, Schemas["NodeResourceStatus"]>;

/** Containers that share a network, IPC and a host name. */
export type PodSpec = {
  /** Containers that run one at a time, each until it succeeds, before the main containers start. They have the same fields as containers, except probes; restart.policy is onFailure or never. */ initContainers?: Array<{
    /** Name of the container, unique in the pod. Commands refer to it as POD/NAME. */ name: string;
    /** Container image, such as debian:12. Default: the node's root file system. */ image?: string;
    /** When to pull the image from its registry. */ pull?: "missing" | "always" | "never";
    /** Makes the root file system read-only. If false, writes go to a layer that lasts as long as the replica. Default: false with an image, otherwise true. */ readOnly?: boolean;
    /** In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans. */ init?: boolean;
    /** In a container: setuid programs such as sudo, and file capabilities, have no effect. */ noNewPrivileges?: boolean;
    /** In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable. */ strictReadOnly?: boolean;
    /** In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators. */ privileged?: boolean;
    /** Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it. */ mounts?: Array<{
      /** Directory or file on the node. */ source: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts. */ keepOwners?: boolean;
      /** rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node. */ propagation?: "rprivate" | "rslave" | "rshared";
    } | {
      /** Name of a volume. */ volume: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
      /** Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath. */ copy?: boolean;
    } | {
      /** Name of a secret, whose values become files in memory. */ secret: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Mount only this key, as the file at target. */ key?: string;
      /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
      /** With key: the owner of the file. Default: 0. */ user?: number;
      /** With key: the group of the file. Default: 0. */ group?: number;
    } | {
      /** Name of a config, whose values become files in memory. */ config: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Mount only this key, as the file at target. */ key?: string;
      /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
      /** With key: the owner of the file. Default: 0. */ user?: number;
      /** With key: the group of the file. Default: 0. */ group?: number;
    } | {
      /** Name of a directory that the containers of the pod share. */ emptyDir: string;
      /** Mount point inside the container. */ target: string;
      mode?: "readOnly" | "readWrite";
    } | {
      /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
      /** Mount point inside the cell. */ target: string;
      /** Mode of its top directory, in octal. Default: "1777". */ permissions?: string;
      /** Owner of its top directory. Default: 0. */ user?: number;
      /** Group of its top directory. Default: 0. */ group?: number;
      /** Programs in it cannot be run. */ noexec?: boolean;
    }>;
    /** Devices of the node that the cell may read and write. They have the same mode and owners as on the node. */ devices?: Array<{
      /** Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all. */ source: string;
      /** Path inside the cell. Default: the same as on the node. */ target?: string;
    }>;
    /** Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image. */ command?: Array<string>;
    /** Additional arguments. Without command, they replace the image's default arguments. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Key within the config. */ key: string;
    }>;
    /** Working directory. Default: the image's, or /. */ directory?: string;
    /** User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0. */ user?: number | string;
    /** Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
    /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
    /** Text passed on standard input, followed by end of file. Default: empty input. */ stdin?: string;
    /** Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty. */ stdinOpen?: boolean;
    /** Allocate a terminal. */ tty?: boolean;
    /** Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits. */ keepDescendants?: boolean;
    /** Limits for this process and its children, within those of the cell. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
      /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
      /** Maximum number of processes and threads. */ processes?: number;
      /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
      /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
      /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
      /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
        /** The limit in effect; -1: unlimited. */ soft: number;
        /** How far the process may raise it; -1: unlimited. */ hard: number;
      }>;
    };
    /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
    /** In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root. */ setuidCapabilities?: Array<string>;
    /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
    /** What happens when the process exits. */ restart?: {
      /** onFailure: run it again until it succeeds. never: the pod fails if it fails. */ policy?: "onFailure" | "never";
      /** Delay before the first restart. */ backoffMin?: string | number;
      /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
      /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
      /** Maximum number of restarts, after which the process stays failed. Default: no limit. */ limit?: number;
    };
    /** How the process is stopped. */ stop?: {
      /** Signal that is sent first. */ signal?: string | number;
      /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
      /** With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal. */ drainPeriod?: string | number;
    };
    /** How the process is told to reload its configuration. */ reload?: {
      /** Sent to the process itself, not to its children. */ signal?: string | number;
    };
    /** What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod. */ onChange?: "ignore" | "reload" | "restart";
    /** Log retention. */ log?: {
      /** Size of one log file. */ maxSize?: string | number;
      /** Number of log files, including the current one. */ maxFiles?: number;
    };
  }>;
  /** The pod's containers. They start in order, each once the previous one is running and has passed its startup probe, and stop in reverse order. */ containers: Array<{
    /** Name of the container, unique in the pod. Commands refer to it as POD/NAME. */ name: string;
    /** Container image, such as debian:12. Default: the node's root file system. */ image?: string;
    /** When to pull the image from its registry. */ pull?: "missing" | "always" | "never";
    /** Makes the root file system read-only. If false, writes go to a layer that lasts as long as the replica. Default: false with an image, otherwise true. */ readOnly?: boolean;
    /** In a container: run a small init program as PID 1, which starts the command, forwards signals to it and reaps orphans. */ init?: boolean;
    /** In a container: setuid programs such as sudo, and file capabilities, have no effect. */ noNewPrivileges?: boolean;
    /** In a container with a read-only root: /run and /tmp are the image's and read-only too, instead of empty and writable. */ strictReadOnly?: boolean;
    /** In a container: give it the node's users and devices, all capabilities, no seccomp filter, and writable /proc and /sys. Only for administrators. */ privileged?: boolean;
    /** Directories and files to mount, in this order, except that a parent is mounted before the mounts inside it. */ mounts?: Array<{
      /** Directory or file on the node. */ source: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** If true, user N in the cell owns the files of user N on the node. If false, the cell has the access of an unprivileged account on the node. Default: true with readWrite. Has no effect on a file system without idmapped mounts. */ keepOwners?: boolean;
      /** rprivate (the default): later mounts are not passed on. rslave: what the node mounts below the source later appears in the cell. rshared: what the cell mounts there also appears on the node. */ propagation?: "rprivate" | "rslave" | "rshared";
    } | {
      /** Name of a volume. */ volume: string;
      /** Mount point inside the cell. */ target: string;
      mode?: "readOnly" | "readWrite";
      /** Directory or file in the volume to mount instead of all of it. A missing one is created as a directory. */ subPath?: string;
      /** Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath. */ copy?: boolean;
    } | {
      /** Name of a secret, whose values become files in memory. */ secret: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Mount only this key, as the file at target. */ key?: string;
      /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
      /** With key: the owner of the file. Default: 0. */ user?: number;
      /** With key: the group of the file. Default: 0. */ group?: number;
    } | {
      /** Name of a config, whose values become files in memory. */ config: string;
      /** Directory inside the cell; with key, a file. */ target: string;
      /** Mount only this key, as the file at target. */ key?: string;
      /** With key: the file mode, in octal. Default: "444". */ permissions?: string;
      /** With key: the owner of the file. Default: 0. */ user?: number;
      /** With key: the group of the file. Default: 0. */ group?: number;
    } | {
      /** Name of a directory that the containers of the pod share. */ emptyDir: string;
      /** Mount point inside the container. */ target: string;
      mode?: "readOnly" | "readWrite";
    } | {
      /** Size of an in-memory file system, empty at the start. */ tmpfs: string | number;
      /** Mount point inside the cell. */ target: string;
      /** Mode of its top directory, in octal. Default: "1777". */ permissions?: string;
      /** Owner of its top directory. Default: 0. */ user?: number;
      /** Group of its top directory. Default: 0. */ group?: number;
      /** Programs in it cannot be run. */ noexec?: boolean;
    }>;
    /** Devices of the node that the cell may read and write. They have the same mode and owners as on the node. */ devices?: Array<{
      /** Device file on the node, a directory with such files, or a CDI name such as nvidia.com/gpu=all. */ source: string;
      /** Path inside the cell. Default: the same as on the node. */ target?: string;
    }>;
    /** Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image. */ command?: Array<string>;
    /** Additional arguments. Without command, they replace the image's default arguments. */ args?: Array<string>;
    /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
      /** Name of a secret. */ secret: string;
      /** Key within the secret. */ key: string;
    } | {
      /** Name of a config. */ config: string;
      /** Key within the config. */ key: string;
    }>;
    /** Working directory. Default: the image's, or /. */ directory?: string;
    /** User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0. */ user?: number | string;
    /** Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
    /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
    /** Text passed on standard input, followed by end of file. Default: empty input. */ stdin?: string;
    /** Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty. */ stdinOpen?: boolean;
    /** Allocate a terminal. */ tty?: boolean;
    /** Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits. */ keepDescendants?: boolean;
    /** Limits for this process and its children, within those of the cell. */ limits?: {
      /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
      /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
      /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
      /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
      /** Maximum number of processes and threads. */ processes?: number;
      /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
      /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
      /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
      /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
        /** The limit in effect; -1: unlimited. */ soft: number;
        /** How far the process may raise it; -1: unlimited. */ hard: number;
      }>;
    };
    /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
    /** In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root. */ setuidCapabilities?: Array<string>;
    /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
    /** What happens when the process exits. */ restart?: {
      /** always: restart it. onFailure: restart it only after a failure. never: do not restart it. */ policy?: "always" | "onFailure" | "never";
      /** Delay before the first restart. */ backoffMin?: string | number;
      /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
      /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
      /** Maximum number of restarts, after which the process stays failed. Default: no limit. */ limit?: number;
    };
    /** How the process is stopped. */ stop?: {
      /** Signal that is sent first. */ signal?: string | number;
      /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
      /** With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal. */ drainPeriod?: string | number;
    };
    /** How the process is told to reload its configuration. */ reload?: {
      /** Sent to the process itself, not to its children. */ signal?: string | number;
    };
    /** What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod. */ onChange?: "ignore" | "reload" | "restart";
    /** Health checks, each with one of http, tcp, grpc or exec. */ probes?: {
      /** Must pass once before the other probes start. The process is restarted if it does not pass within failures times interval. */ startup?: {
        /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
        /** Port that must accept a TCP connection. */ tcp?: number;
        /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which the probe fails. */ failures?: number;
      };
      /** If false, probes only report status: the cell's ports and names route to the process whether or not it is ready. Default: true. */ holdClients?: boolean;
      /** While this probe fails, the cell's ports accept no new clients. */ readiness?: {
        /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
        /** Port that must accept a TCP connection. */ tcp?: number;
        /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which the probe fails. */ failures?: number;
        /** Time after the start in which failed checks do not count, until one passes. If set, even to 0s, checks are timed like Docker's HEALTHCHECK: each one waits for its whole interval, including the first. */ startPeriod?: string | number;
        /** Interval between checks within startPeriod, until one passes. Default: 5s. */ startInterval?: string | number;
      };
      /** When this probe fails, the process is restarted. */ liveness?: {
        /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
        /** Port that must accept a TCP connection. */ tcp?: number;
        /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
        /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
        /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
        /** Interval between checks. */ interval?: string | number;
        /** Time after which a check fails. */ timeout?: string | number;
        /** Consecutive failed checks after which the probe fails. */ failures?: number;
      };
    };
    /** Log retention. */ log?: {
      /** Size of one log file. */ maxSize?: string | number;
      /** Number of log files, including the current one. */ maxFiles?: number;
    };
  }>;
  /** Kernel namespaces to create for the cell. If one is false, the cell shares the node's. */ namespaces?: {
    /** File system mounts. */ mount?: boolean;
    /** Process ids. */ pid?: boolean;
    /** Network interfaces, addresses and ports. */ network?: boolean;
    /** System V IPC and message queues. */ ipc?: boolean;
    /** Hostname. */ uts?: boolean;
    /** View of control groups. */ cgroup?: boolean;
    /** User and group IDs: user 0 in the cell owns nothing outside it. If false, user 0 is the node's root. */ user?: boolean;
  };
  /** Limits for all processes of the cell together. Default: no limits. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** CPU time in microseconds per cpuPeriod, as in cpu.max; instead of cpu. */ cpuQuota?: number;
    /** Length of a period in microseconds. Default: 100000. */ cpuPeriod?: number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** CPU cores that the cell may use, such as 0-3,6. Default: all. */ cpus?: string;
    /** NUMA memory nodes that the cell may use, such as 0. Default: all. */ memoryNodes?: string;
    /** Maximum memory. Above it the kernel kills a process (OOM). */ memory?: string | number;
    /** Throttling threshold: above it, processes are slowed down and their memory is reclaimed. */ memoryHigh?: string | number;
    /** Memory that is reclaimed only when none can be reclaimed elsewhere. */ memoryLow?: string | number;
    /** Memory that is never reclaimed. */ memoryMin?: string | number;
    /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
    /** Memory in huge pages, by page size: {2Mi: 64Mi}. Default: no limit. */ hugePages?: Record<string, string | number>;
    /** Relative share of disk time when disks are busy. */ ioWeight?: number;
    /** Per-disk I/O limits. */ io?: Array<{
      /** Major and minor device number, such as 8:0 (see lsblk). */ device: string;
      /** Bytes read per second. */ readBytes?: string | number;
      /** Bytes written per second. */ writeBytes?: string | number;
      /** Read operations per second. */ reads?: number;
      /** Write operations per second. */ writes?: number;
    }>;
    /** Maximum number of processes and threads. */ processes?: number;
  };
  /** Directories that the containers of a pod can mount. They are empty at first, and last as long as the replica. */ emptyDirs?: Array<{
    name: string;
    /** Storage medium. memory counts towards the limits of the writer, and is cleared by a reboot. */ medium?: "disk" | "memory";
    /** Size limit; writes beyond it fail. Required with memory. On disk, it is at least 16Mi, and unlimited by default. */ size?: string | number;
  }>;
  /** namespaces (the default) shares the node's kernel; machine runs the cell in its own virtual machine. */ isolation?: "namespaces" | "machine";
  /** Hostname inside the cell or pod. Default: for a cell, the last component of its name; for a pod, its name followed by the revision and replica, such as shop-v1-1. */ hostname?: string;
  /** NIS domain name inside the cell. Default: the node's. */ domainname?: string;
  /** Ports of the cell that are published on the node. */ ports?: Array<{
    /** Protocol of the port. http is TCP with HTTP/1, where clients are asked to reconnect before a process is stopped. */ protocol?: "tcp" | "udp" | "http";
    /** Source address that the program sees. keep (the default): the client's address. hidden: connections from other hosts come from 192.0.0.6. proxyProtocol: like hidden, and connections start with a PROXY protocol header. */ clientAddress?: "hidden" | "keep" | "proxyProtocol";
    /** Whether clients can reach a program that listens only on loopback. Default: true. If false, connections from the node do not come from loopback either. */ loopback?: boolean;
    /** The kernel forwards TCP clients (DNAT) to the cell's address in its network, which is faster. The program must listen on all addresses. */ direct?: boolean;
    /** Port inside the cell. */ port: number;
    /** Port on the node. */ hostPort: number;
    /** Address on the node. */ hostAddress?: string;
    /** Publishes this many consecutive ports, beginning at port and hostPort. Default: 1. */ count?: number;
  }>;
  /** Network access beyond the cell's loopback. Default: none. */ network?: {
    /** Name of one of the owner's private networks. Its cells reach each other by name; other owners' cells cannot join it. */ name?: string;
    /** Additional DNS names in the network. */ aliases?: Array<string>;
    /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
    /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
    /** Additional networks, each of which must be a declared Network. */ others?: Array<{
      name: string;
      /** Additional DNS names in the network. */ aliases?: Array<string>;
      /** Static IPv4 address in the range of a declared Network. Default: assigned by the node. */ address?: string;
      /** Static IPv6 address in the range of a declared Network. Default: assigned by the node. */ address6?: string;
    }>;
    /** Extra host names that only this workload resolves. Each maps to an address, or to gateway for the node's address in its declared Network. */ hosts?: Record<string, string>;
    /** DNS servers for names outside its networks. Queries are sent from the workload, so egress must allow them. Default: those of the daemon. */ dns?: Array<string>;
    /** Bandwidth limits for each network interface. */ bandwidth?: {
      /** Incoming bytes per second, such as 10Mi. */ ingress?: string | number;
      /** Outgoing bytes per second. */ egress?: string | number;
    };
    /** Allowed outbound destinations: all, none, or a list. */ egress?: "none" | "all" | Array<{
      /** A hostname (*.example.org: all its subdomains), an address, or a network such as 10.1.0.0/16. */ to: string;
      /** Ports such as 443 or 8000-8100. Default: all. */ ports?: Array<number | string>;
      /** Protocol to allow. Default: TCP and UDP. */ protocol?: "tcp" | "udp";
    }>;
  };
  /** Services that the cell announces. While a service is healthy, cells in the same network can resolve it as NAME.service. */ services?: Array<{
    /** Name of the service. Several cells may announce the same name. */ name: string;
    /** Port inside the cell. */ port: number;
    protocol?: "tcp" | "udp";
    /** Health check. Without http, grpc or exec, it checks that a TCP port accepts a connection. */ check?: {
      /** Path for an HTTP GET, which must return a status from 200 to 399. */ http?: string;
      /** Service that grpc.health.v1 must report as serving; empty for the whole server. */ grpc?: string;
      /** Command that must exit with status 0. */ exec?: Array<string>;
      /** TCP port to check. Default: the service's port. */ port?: number;
      /** Interval between checks. */ interval?: string | number;
      /** Time after which a check fails. */ timeout?: string | number;
      /** Consecutive failed checks after which a healthy service is unhealthy. */ failures?: number;
    };
  }>;
  /** Give the cell a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. The containers of a pod share its identity. */ identity?: boolean;
  /** Size of /dev/shm, which the containers of a pod share. Default: 64Mi. */ shmSize?: string | number;
  /** Kernel settings of the cell's own namespaces, such as net.core.somaxconn. */ sysctls?: Record<string, string>;
  /** Number of replicas. */ replicas?: number;
  /** Runs one replica on each node that metadata.placement allows, instead of a number of replicas. */ everyNode?: boolean;
  /** Volumes of which each replica has its own. A mount of the volume data in replica 2 of db gets the volume db-data-2, which is created when needed and never deleted automatically. */ replicaVolumes?: Array<{
    /** The name by which mounts refer to it. */ name: string;
    /** Size of each volume, at least 16Mi. Raising it grows the existing volumes. Default: no limit. */ size?: string | number;
  }>;
  /** Lets several replicas write to the same volumes at once. Without it, a volume that a single replica has written gets no second writer: more replicas are refused, and an update stops the old replica first. */ shareVolumes?: boolean;
  /** Stops all replicas. Set by aether stop and aether start. */ stopped?: boolean;
  /** Rolling update settings. */ rollout?: {
    /** Number of extra replicas allowed during an update. With 0, an old replica stops before a new one starts. Default: 0 if a replica can write to a volume or a directory of the node, otherwise 1. It is always 0 for a single replica that writes to a volume, unless shareVolumes is set. */ surge?: number;
    /** How long a new replica must stay ready before it replaces an old one. */ minReady?: string | number;
    /** How long a new replica may take to get ready. */ timeout?: string | number;
    /** What happens when an update fails. rollback: return to the last complete revision. wait: keep trying. */ onFailure?: "rollback" | "wait";
  };
};
export type Pod = Resource<PodSpec, Schemas["PodResourceStatus"]>;

/** A program that runs in a cell. The cell is the process's name without its last component. */
export type ProcessSpec = {
  /** Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image. */ command?: Array<string>;
  /** Additional arguments. Without command, they replace the image's default arguments. */ args?: Array<string>;
  /** Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults. */ environment?: Record<string, string | {
    /** Name of a secret. */ secret: string;
    /** Key within the secret. */ key: string;
  } | {
    /** Name of a config. */ config: string;
    /** Key within the config. */ key: string;
  }>;
  /** Working directory. Default: the image's, or /. */ directory?: string;
  /** User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0. */ user?: number | string;
  /** Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id. */ group?: number;
  /** Supplementary group ids. */ supplementaryGroups?: Array<number>;
  /** Text passed on standard input, followed by end of file. Default: empty input. */ stdin?: string;
  /** Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty. */ stdinOpen?: boolean;
  /** Allocate a terminal. */ tty?: boolean;
  /** Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits. */ keepDescendants?: boolean;
  /** Limits for this process and its children, within those of the cell. */ limits?: {
    /** CPU time in cores, such as 0.5 or 500m. */ cpu?: string | number;
    /** Relative share of CPU time when the cores are busy. */ cpuWeight?: number;
    /** Maximum memory. Above it the kernel kills the process (OOM). */ memory?: string | number;
    /** Swap in addition to limits.memory, which must be set. Default: none. */ swap?: string | number;
    /** Maximum number of processes and threads. */ processes?: number;
    /** Maximum number of open file descriptors (RLIMIT_NOFILE). */ openFiles?: number;
    /** Maximum size of a written file (RLIMIT_FSIZE). */ fileSize?: string | number;
    /** Maximum size of a core dump (RLIMIT_CORE). */ coreSize?: string | number;
    /** Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize. */ ulimits?: Record<string, {
      /** The limit in effect; -1: unlimited. */ soft: number;
      /** How far the process may raise it; -1: unlimited. */ hard: number;
    }>;
  };
  /** Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped. */ capabilities?: Array<string>;
  /** In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root. */ setuidCapabilities?: Array<string>;
  /** Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter. */ seccomp?: "default" | "unconfined";
  /** What happens when the process exits. */ restart?: {
    /** always: restart it. onFailure: restart it only after a failure. never: do not restart it. */ policy?: "always" | "onFailure" | "never";
    /** Delay before the first restart. */ backoffMin?: string | number;
    /** Maximum delay; the delay doubles with each restart up to this value. */ backoffMax?: string | number;
    /** After running this long, the delay starts again at backoffMin. */ resetAfter?: string | number;
    /** Maximum number of restarts, after which the process stays failed. Default: no limit. */ limit?: number;
  };
  /** How the process is stopped. */ stop?: {
    /** Signal that is sent first. */ signal?: string | number;
    /** Time between the signal and SIGKILL. */ gracePeriod?: string | number;
    /** With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal. */ drainPeriod?: string | number;
  };
  /** Stops the process. Set by aether stop and aether start. */ stopped?: boolean;
  /** How the process is told to reload its configuration. */ reload?: {
    /** Sent to the process itself, not to its children. */ signal?: string | number;
  };
  /** What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod. */ onChange?: "ignore" | "reload" | "restart";
  /** Health checks, each with one of http, tcp, grpc or exec. */ probes?: {
    /** Must pass once before the other probes start. The process is restarted if it does not pass within failures times interval. */ startup?: {
      /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
      /** Port that must accept a TCP connection. */ tcp?: number;
      /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
      /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
      /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
      /** Interval between checks. */ interval?: string | number;
      /** Time after which a check fails. */ timeout?: string | number;
      /** Consecutive failed checks after which the probe fails. */ failures?: number;
    };
    /** If false, probes only report status: the cell's ports and names route to the process whether or not it is ready. Default: true. */ holdClients?: boolean;
    /** While this probe fails, the cell's ports accept no new clients. */ readiness?: {
      /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
      /** Port that must accept a TCP connection. */ tcp?: number;
      /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
      /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
      /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
      /** Interval between checks. */ interval?: string | number;
      /** Time after which a check fails. */ timeout?: string | number;
      /** Consecutive failed checks after which the probe fails. */ failures?: number;
      /** Time after the start in which failed checks do not count, until one passes. If set, even to 0s, checks are timed like Docker's HEALTHCHECK: each one waits for its whole interval, including the first. */ startPeriod?: string | number;
      /** Interval between checks within startPeriod, until one passes. Default: 5s. */ startInterval?: string | number;
    };
    /** When this probe fails, the process is restarted. */ liveness?: {
      /** Path for an HTTP GET on port, which must return a status from 200 to 399. */ http?: string;
      /** Port that must accept a TCP connection. */ tcp?: number;
      /** Service that grpc.health.v1 on port must report as serving; empty for the whole server. */ grpc?: string;
      /** Command that must exit with status 0. It runs with the user and environment of the process. */ exec?: Array<string>;
      /** Port for http and grpc, on the cell's loopback interface. */ port?: number;
      /** Interval between checks. */ interval?: string | number;
      /** Time after which a check fails. */ timeout?: string | number;
      /** Consecutive failed checks after which the probe fails. */ failures?: number;
    };
  };
  /** Log retention. */ log?: {
    /** Size of one log file. */ maxSize?: string | number;
    /** Number of log files, including the current one. */ maxFiles?: number;
  };
};
export type Process = Resource<ProcessSpec, Schemas["ProcessResourceStatus"]>;

/** A Compose project with the files that it was deployed from. The daemon writes it for aether compose and the console. */
export type ProjectSpec = {
  /** The name in Compose, which its resources have as the label compose/project. */ name: string;
  /** Deploys newer images on a schedule. Set it with aether compose auto-update. */ imageUpdates?: {
    /** When to check, in the format of a job's schedule. */ schedule: string;
    /** Time zone of the schedule, such as Europe/Berlin. */ timeZone?: string;
    /** The user with whose permissions the updates run. */ author?: {
      /** The name of the user. */ name: string;
      /** When the user set the updates up. */ since: string;
      /** The user's roles at that time. */ roles?: Array<string>;
      /** The identity in the user's certificate. */ spiffeID?: string;
      /** Identifies the period in which the user has these permissions. */ tenure?: string;
    };
  };
  /** Deploys the project from a Git repository. Set it with aether compose follow. */ git?: {
    /** The HTTPS or HTTP URL of the repository. */ url: string;
    /** The branch. Without it, the repository's default branch is used. */ branch?: string;
    /** The Compose files, relative to the top of the repository. Without them, compose.yaml is used. */ files?: Array<string>;
    /** The active profiles. */ profiles?: Array<string>;
    /** Time between fetches. With 0, only the webhook starts one. */ interval?: string | number;
    /** A secret with the login for the repository: token, or username and password. */ secret?: string;
    /** A secret whose values are variables for the Compose files. */ variablesSecret?: string;
    /** A secret whose token authenticates the webhook. Without it, there is no webhook. */ webhookSecret?: string;
    /** The user with whose permissions the updates run. */ author?: {
      /** The name of the user. */ name: string;
      /** When the user set the updates up. */ since: string;
      /** The user's roles at that time. */ roles?: Array<string>;
      /** The identity in the user's certificate. */ spiffeID?: string;
      /** Identifies the period in which the user has these permissions. */ tenure?: string;
    };
  };
  /** Pauses imageUpdates and git. It is the only field that you can edit. */ suspend?: boolean;
  /** One entry for each set of Compose files that has been deployed under this name. */ sources?: Array<{
    /** Identifies the entry in requests. */ id: string;
    /** The Compose files. Their paths are absolute if they came from a directory. */ files?: Array<string>;
    /** The services that the files declare. */ services?: Array<string>;
    /** The secrets that hold the contents of all files, and the variables. No workload can use them. */ secrets?: Array<string>;
    /** The salted SHA-256 hash of what the secrets hold. */ digest?: string;
  }>;
};
export type Project = Resource<ProjectSpec, Schemas["ProjectResourceStatus"]>;

/** Rolls out firmware to devices in stages. If too many fail, it stops and rolls back the updated devices. Its status has phase (Pending, Running, Paused, Completed, Withdrawing, Withdrawn, Failed), reason, message, version, stage (from 1), progress, startedAt, finishedAt, devices (counts by state, total and failed) and stages (size, updating, updated, failed and reverted of each). */
export type RolloutSpec = {
  /** The name of a Firmware. Immutable. */ firmware: string;
  /** The source.artifact that the firmware must have, so that an approval covers its bytes. Filled in if the firmware exists. Immutable. */ artifact?: string;
  /** Devices to update. Default: all of the owner's devices. Immutable. */ device?: {
    /** Name of a single device. */ name?: string;
    /** Label selector, such as site=a,!canary. */ label?: string;
  };
  /** Cumulative number of devices updated by the end of each stage, as increasing percentages or counts. Immutable. */ stages?: Array<string | number>;
  /** Number of failures to tolerate: a count, or a percentage of the devices up to the current stage, rounded down. */ maxFailures?: string | number;
  /** Time for a device to receive, start and confirm the firmware. A device that has not responded by then counts as failed. */ deadline?: string | number;
  /** How long a device must stay online and healthy after the update, without a reset. */ soak?: string | number;
  /** Maximum number of devices that download or install at a time. */ concurrency?: number;
  /** Also updates devices that are enrolled or labeled after the start, unless they have a newer version. It applies if the last stage is 100%. Default: true. */ laterDevices?: boolean;
  /** Pauses the rollout, so that no more devices start updating. */ paused?: boolean;
  /** Withdraws the rollout. Cannot be undone. */ aborted?: boolean;
};
export type Rollout = Resource<RolloutSpec, Schemas["RolloutResourceStatus"]>;

/** Routes HTTP requests by host name and path to pods, deployments, cells, machines or agents of the same owner, or to other servers. */
export type RouteSpec = {
  /** Host name in lower case, such as shop.example.com. *.example.com matches any name with exactly one more label. */ host: string;
  /** Further host names of the route, in the same form as host. One certificate covers all names. */ aliases?: Array<string>;
  /** Redirects requests for the aliases to host, such as from www.example.com to example.com. */ redirectAliases?: boolean;
  /** Routing rules. An exact match takes precedence, then the longest prefix. Each has exactly one of pod, deployment, cell, machine, agent, url, console, redirect and deny. */ paths: Array<{
    /** URL path, starting with /. */ path?: string;
    /** prefix: the path and everything below it, by whole segments. exact: only the path. startsWith: every path that begins with this text, so /admin also matches /admin.php. */ match?: "prefix" | "exact" | "startsWith";
    /** Removes the path from the request, and sends it as X-Forwarded-Prefix. */ strip?: boolean;
    /** Name of a pod. */ pod?: string;
    /** Name of a deployment. */ deployment?: string;
    /** Name of a cell. */ cell?: string;
    /** Name of a machine. */ machine?: string;
    /** Name of an agent. A request wakes it. */ agent?: string;
    /** Target port inside the workload. It does not need to be published. */ port?: number;
    /** A server outside of Aether, as http://HOST[:PORT] or https://HOST[:PORT]. */ url?: string;
    /** Allows the url to be this node or on a private network. Needs permission to use the node's network. */ private?: boolean;
    /** Serves Aether's console and API. Only administrators may set it, and the route needs tls. */ console?: boolean;
    /** Answers with a redirect. */ redirect?: {
      /** An http or https URL, or a path on the same host. */ to: string;
      /** 301 or 308 if the redirect is permanent, and 302, 303 or 307 if not. With 307 and 308, clients keep the method. */ status?: number;
      /** Appends the request's path and query. With strip, only the rest of the path is appended. */ keepPath?: boolean;
    };
    /** Refuses all requests for this path with status 403. */ deny?: boolean;
    /** What the port speaks. http1: HTTP/1.1. h2c: HTTP/2 without TLS, which gRPC needs. https: HTTP/1.1 over TLS. */ protocol?: "http1" | "h2c" | "https";
    /** How the certificate of an HTTPS target is checked. Default: against the node's CAs, for the host of the url or of the route. */ targetTLS?: {
      /** The name that the certificate must have. It is also sent in the handshake. */ serverName?: string;
      /** The certificates to trust instead of the node's CAs, in PEM. */ ca?: string;
      /** Accepts any certificate. */ insecure?: boolean;
    };
    /** The client addresses and ranges that are let in, such as 192.0.2.0/24. A path's list replaces that of the route. Default: all. */ allow?: Array<string>;
    /** Limits the requests of each client address, on each node. A path's limit replaces that of the route. */ rateLimit?: {
      /** How many requests a client may make in each period, on average. */ requests: number;
      /** From 1s to 24h. */ period?: string | number;
      /** How many requests may come at once. Default: requests. */ burst?: number;
    };
    /** The largest request body, such as 10Mi. A path's limit replaces that of the route. Default: no limit. */ bodyLimit?: string | number;
    /** Headers to set, by name. An empty value removes the header. A path's headers are applied after those of the route. */ headers?: {
      /** Headers of the requests that the target gets. */ request?: Record<string, string>;
      /** Headers of the responses that clients get. */ response?: Record<string, string>;
    };
    /** Compresses text responses with zstd or gzip for clients that accept it. A path's value replaces that of the route. */ compress?: boolean;
    /** Serves this path without the login that auth asks for. */ public?: boolean;
  }>;
  /** Serves HTTPS, with a certificate from exactly one of issuer, secret or files. Default: HTTP only. */ tls?: {
    /** node: the node's CA for routes. acme: the ACME CA in the daemon's settings. */ issuer?: "node" | "acme";
    /** Name of a secret with the values tls.crt and tls.key, in PEM. */ secret?: string;
    /** PEM files on the node, which are reloaded when they change. Needs permission to use these paths. */ files?: {
      /** The certificate, followed by its intermediate certificates. */ certificate: string;
      /** The private key, not encrypted. */ key: string;
    };
    /** Redirects HTTP to HTTPS. If false, both are served. */ redirect?: boolean;
  };
  /** Asks for a login on every path that is not public, by exactly one of basic and forward. Default: no login. */ auth?: {
    /** HTTP basic authentication. The target gets the user's name as X-Forwarded-User. */ basic?: {
      /** Name of a secret whose value users is an htpasswd file. */ secret: string;
    };
    /** Asks a service such as Authelia or oauth2-proxy about each request. A 2xx response lets it pass, and any other goes to the client. */ forward?: {
      /** Name of a pod. Exactly one of pod, deployment, cell, machine and agent is given. */ pod?: string;
      /** Name of a deployment. */ deployment?: string;
      /** Name of a cell. */ cell?: string;
      /** Name of a machine. */ machine?: string;
      /** Name of an agent. A request wakes it. */ agent?: string;
      /** Port inside the workload, which must speak HTTP/1.1. */ port: number;
      /** Path and query to ask at, such as /api/authz/forward-auth. */ path?: string;
      /** Headers of the service's response that the target gets, such as Remote-User. Clients cannot set them. */ headers?: Array<string>;
    };
  };
  /** The client addresses and ranges that are let in, such as 192.0.2.0/24. A path's list replaces that of the route. Default: all. */ allow?: Array<string>;
  /** Limits the requests of each client address, on each node. A path's limit replaces that of the route. */ rateLimit?: {
    /** How many requests a client may make in each period, on average. */ requests: number;
    /** From 1s to 24h. */ period?: string | number;
    /** How many requests may come at once. Default: requests. */ burst?: number;
  };
  /** The largest request body, such as 10Mi. A path's limit replaces that of the route. Default: no limit. */ bodyLimit?: string | number;
  /** Headers to set, by name. An empty value removes the header. A path's headers are applied after those of the route. */ headers?: {
    /** Headers of the requests that the target gets. */ request?: Record<string, string>;
    /** Headers of the responses that clients get. */ response?: Record<string, string>;
  };
  /** Compresses text responses with zstd or gzip for clients that accept it. A path's value replaces that of the route. */ compress?: boolean;
  /** Records each request, for aether logs. Turning it off erases the log. */ accessLog?: boolean;
  /** Stops serving the route. It keeps its host name. Removing the field serves it again. */ stopped?: boolean;
  /** How long the target may take to start its response, or to read more of the request body. For gRPC calls, only to accept a connection. */ timeout?: string | number;
  /** How long a started response, a WebSocket or a gRPC call may be idle. */ idleTimeout?: string | number;
};
export type Route = Resource<RouteSpec, Schemas["RouteResourceStatus"]>;

/** Passwords, keys and other confidential values. They are encrypted before they are stored, and shown only in that form. */
export type SecretSpec = {
  /** Text values by key. The total size of all values is limited to 512 KiB. */ data?: Record<string, string>;
  /** Binary values by key, in Base64. */ binary?: Record<string, string>;
  /** Host of a container registry, such as ghcr.io, whose credentials are data.username and data.password. */ registry?: string;
};
export type Secret = Resource<SecretSpec, Schemas["ResourceStatus"]>;

/** A group that votes on initiatives, with Byzantine fault tolerant consensus among its members. The spec is the initial configuration: afterwards only initiatives can change it, except for sources and stopped. */
export type SwarmSpec = {
  /** Stops the members on this node. They keep their keys and logs. */ stopped?: boolean;
  /** The initial members. They run on this node, except for those with an invitation. */ members?: Array<{
    /** Name of the member. */ name: string;
    /** The member's weight in consensus. */ stake?: number;
    /** Number of tasks that the member runs at a time. */ capacity?: number;
    /** ADDRESS:PORT; default: a free port of 127.0.0.1. */ listen?: string;
    /** HOST:PORT at which other members reach it; default: listen. */ address?: string;
    /** Set by aether swarm create for a member with an address and no listen, which joins from another node: the public key of its token. */ invitation?: string;
  }>;
  /** The voters who decide on initiatives. */ voters?: Array<{
    /** The voter's name. */ name: string;
    /** The account with which this voter proposes, for voting.selfApproval. Default: the voter's name. */ account?: string;
    /** The weight of the vote. */ stake?: number;
    /** Ed25519 public key in hex, as printed by aether swarm key. */ key: string;
  }>;
  /** The validators who check feasibility and impact before the vote. */ validators?: Array<{
    /** Name of the validator. */ name: string;
    /** Ed25519 public key in hex, as printed by aether swarm key. */ key?: string;
    /** An automaton that validates instead of a person. */ automaton?: string;
    /** An app that validates instead of a person. */ app?: string;
    /** An agent that validates instead of a person. */ agent?: string;
    /** Instructions that tell the agent what to check. */ instructions?: string;
    /** The member on whose node the automaton, app or agent runs; default: the first. */ member?: string;
  }>;
  /** AI agents that take part. The swarm creates and guards them. */ agents?: Array<{
    /** Its name in the swarm. The Agent resource is called SWARM-NAME. */ name: string;
    /** What it does. Each role brings its tools. */ roles?: Array<"scout" | "proposer" | "validator" | "voter" | "executor">;
    /** Added to each request that the swarm makes of it. */ instructions?: string;
    /** The spec of an Agent. Every member can read it. */ template?: Record<string, unknown>;
    /** The member whose node runs it and holds its key. Default: voters and validators are spread over the members, a pool goes where there is room, and others run on the first. */ member?: string;
    /** For a voter: the weight of its vote. Default: 1000. */ stake?: number;
    /** For a scout: how often it is asked to search. Default: 1h. */ every?: string | number;
    /** The most prompts that it gets in an hour, apart from approved tasks. Default: 120. */ turnsPerHour?: number;
    /** For executors: makes this a pool of agents NAME-1, NAME-2 and so on, which follows the queue of tasks. */ scale?: {
      /** Agents that are always awake. Default: 0. */ min?: number;
      /** The most that are awake at a time. */ max: number;
      /** One agent is awake for this many unfinished tasks. Default: 4. */ tasksPerAgent?: number;
      /** How long an agent that is not needed stays awake. Default: 1m. */ idle?: string | number;
    };
  }>;
  /** Validation rules. Without validators, initiatives go straight to the vote. */ validation?: {
    /** Number of validators per initiative, if that many exist. */ assigned?: number;
    /** Number of assigned validators that must approve. */ needed?: number;
    /** Time that validators have to respond. */ period?: string | number;
  };
  /** How votes are counted. */ voting?: {
    /** pbft counts voters, stake_weighted counts stake, and hybrid requires both. */ tally?: "pbft" | "stake_weighted" | "hybrid";
    /** The share that must approve, such as 0.7. Default: 2/3. */ threshold?: number | string;
    /** The share of the total stake that must vote for an approval to be valid. */ participation?: number | string;
    /** Whether voters and validators may approve what they have proposed. Default: true. */ selfApproval?: boolean;
    /** Weights each vote by the square root of its stake. */ quadratic?: boolean;
    /** legacy counts as Aether Swarm does: repeated votes count again, and the threshold is rounded. */ mode?: "exact" | "legacy";
    /** Time that voters have to vote. */ period?: string | number;
  };
  /** How tasks are run. */ execution?: {
    /** How long a member may be unresponsive before its task is reassigned. */ lease?: string | number;
    /** Maximum number of attempts per task. */ attempts?: number;
  };
  /** Deposits and penalties. */ stake?: {
    /** Locked from the proposer's stake while an initiative is open, and lost if validators reject it. */ deposit?: number;
    /** Percentage of its stake that a member loses for proven misbehavior. */ penalty?: number;
    /** Allows a member to hold a third of the stake or more, which makes the swarm depend on it. */ allowDominant?: boolean;
  };
  /** Selects the timeouts: a primary is suspected after 0.5 s with lan, or 4 s with wan. */ network?: "lan" | "wan";
  /** JSON feeds that this node polls for public goods to propose. */ sources?: Array<{
    /** Name of the source. */ name: string;
    /** An http or https URL. */ url: string;
    /** Category for all of its discoveries; default: chosen by keywords. */ category?: string;
    /** Polling interval. */ every?: string | number;
    /** Discoveries with at least this score become initiatives. */ proposeFrom?: number;
  }>;
  /** Set by aether swarm join: the fingerprint of a swarm that was created elsewhere. */ joined?: string;
};
export type Swarm = Resource<SwarmSpec, Schemas["SwarmResourceStatus"]>;

/** A directory that outlives the cells that mount it. */
export type VolumeSpec = {
  /** Size of a dedicated file system, at least 16Mi; it can be increased later. Needs a daemon that runs as root. Without it, the volume shares the disk of the daemon's state directory. */ size?: string | number;
  /** Whether several workloads, or several replicas of one, may mount it for writing at once. Otherwise a second workload waits. On a volume of a Compose project, it does not cover replicas. Volumes that were created before this field existed are shared unless it is false. */ shared?: boolean;
};
export type Volume = Resource<VolumeSpec, Schemas["VolumeResourceStatus"]>;

/** Connects an automaton's input or output to MQTT, HTTP, Modbus TCP, an app or a process. */
export type WireSpec = {
  /** Source of the values; set exactly one field. Either from or to must be an automaton. */ from: {
    /** AUTOMATON/OUTPUT, or AUTOMATON/INPUT for the readings of a sensor. */ automaton?: string;
    /** Subscribes to a topic. */ mqtt?: {
      /** mqtt://HOST[:PORT], or mqtts:// for TLS. */ broker: string;
      /** The topic, which may contain the wildcards + and #. */ topic: string;
      /** A secret with username and password, and with ca for a private CA. */ secret?: string;
      /** Quality of service. Default: 1. */ qos?: number;
      /** Only with homeAssistant: the broker retains values that are set from Home Assistant. Default: false. */ retain?: boolean;
      /** Announces the port to Home Assistant by MQTT discovery, with its availability. */ homeAssistant?: {
        /** Name of the entity. Default: the name of the port. */ name?: string;
        /** Unique ID of the entity. Default: derived from the names of the owner and the wire. */ id?: string;
        /** Home Assistant's discovery prefix. Default: homeassistant. */ prefix?: string;
        /** Home Assistant device class, such as temperature. */ deviceClass?: string;
        /** Unit of a number, such as °C. */ unit?: string;
        /** Lowest number that can be set. Default: 0. */ min?: number;
        /** Highest number that can be set. Default: 100. */ max?: number;
        /** Step of a number. Default: 1 for whole numbers, else 0.1. */ step?: number;
      };
    };
    /** Polls a URL. */ http?: {
      /** http:// or https://. */ url: string;
      /** Default: GET. */ method?: "GET" | "POST";
      /** Additional request headers. */ headers?: Record<string, string>;
      /** A secret with token (Bearer), or username and password (Basic or Digest), or header and value; and with ca for a private CA. */ secret?: string;
    };
    /** Polls a Modbus device: by TCP with host, or by RTU with serial. */ modbus?: {
      /** Name or address. */ host?: string;
      /** Default: 502. */ port?: number;
      /** With host: tcp for Modbus TCP, or rtu for a gateway that passes RTU frames through unchanged. Default: tcp. */ framing?: "tcp" | "rtu";
      /** A serial port of the node, such as /dev/ttyUSB0. */ serial?: string;
      /** Speed of the serial port. Default: 9600. */ baud?: number;
      /** Of the serial port. Default: none. */ parity?: "none" | "even" | "odd";
      /** Of the serial port. Default: 1. */ stopBits?: number;
      /** Time between connecting and the first request, for devices that ignore requests at first. At most 10s. Default: 0s. */ connectDelay?: string | number;
      /** Unit identifier. Default: 1. */ unit?: number;
      /** The Modbus data table. */ table: "coil" | "discreteInput" | "holdingRegister" | "inputRegister";
      /** Zero-based address: register 40001 in a device manual is holdingRegister 0. */ address: number;
      /** Data type of the registers; 32-bit types use two. Default: uint16. */ type?: "uint16" | "int16" | "uint32" | "int32" | "float32";
      /** Word order of two-register values. Default: highFirst. */ wordOrder?: "highFirst" | "lowFirst";
      /** Register values that mean that there is no reading, before scale and offset, such as [32767]. They are not written to the input. */ noReading?: Array<number>;
    };
    /** An app of the same owner, with topic or command. */ app?: {
      /** The app. */ name: string;
      /** Topic that the app publishes values on. */ topic?: string;
      /** Command to poll; its answer is the value. */ command?: string;
    };
    /** Lines of the standard output of a process. */ process?: {
      /** CELL/PROCESS */ name: string;
      /** Use only lines that start with this prefix, which is removed. */ prefix?: string;
    };
    /** Accepts values at POST /v1/wires/NAME/values. */ webhook?: {
      /** A secret whose token, of at least 16 bytes, is accepted as a bearer token for this wire alone. */ secret?: string;
    };
  };
  /** Destination of the values; set exactly one field. Either from or to must be an automaton. */ to: {
    /** AUTOMATON/INPUT */ automaton?: string;
    /** Publishes on a topic. */ mqtt?: {
      /** mqtt://HOST[:PORT], or mqtts:// for TLS. */ broker: string;
      /** The topic. */ topic: string;
      /** A secret with username and password, and with ca for a private CA. */ secret?: string;
      /** Quality of service. Default: 1. */ qos?: number;
      /** Whether the broker retains the last value. Default: true only with homeAssistant. */ retain?: boolean;
      /** Announces the port to Home Assistant by MQTT discovery, with its availability. */ homeAssistant?: {
        /** Name of the entity. Default: the name of the port. */ name?: string;
        /** Unique ID of the entity. Default: derived from the names of the owner and the wire. */ id?: string;
        /** Home Assistant's discovery prefix. Default: homeassistant. */ prefix?: string;
        /** Home Assistant device class, such as temperature. */ deviceClass?: string;
        /** Unit of a number, such as °C. */ unit?: string;
        /** Home Assistant state class, for statistics of a number. Default: measurement. */ stateClass?: "measurement" | "total" | "total_increasing";
      };
    };
    /** Calls a URL with each value. */ http?: {
      /** http:// or https://; {value} in path or query stands for the value. */ url: string;
      /** Default: POST. The value is the body, except with GET. */ method?: "GET" | "POST" | "PUT" | "PATCH";
      /** Additional request headers. */ headers?: Record<string, string>;
      /** A secret with token (Bearer), or username and password (Basic or Digest), or header and value; and with ca for a private CA. */ secret?: string;
    };
    /** Writes to a Modbus device: by TCP with host, or by RTU with serial. */ modbus?: {
      /** Name or address. */ host?: string;
      /** Default: 502. */ port?: number;
      /** With host: tcp for Modbus TCP, or rtu for a gateway that passes RTU frames through unchanged. Default: tcp. */ framing?: "tcp" | "rtu";
      /** A serial port of the node, such as /dev/ttyUSB0. */ serial?: string;
      /** Speed of the serial port. Default: 9600. */ baud?: number;
      /** Of the serial port. Default: none. */ parity?: "none" | "even" | "odd";
      /** Of the serial port. Default: 1. */ stopBits?: number;
      /** Time between connecting and the first request, for devices that ignore requests at first. At most 10s. Default: 0s. */ connectDelay?: string | number;
      /** Unit identifier. Default: 1. */ unit?: number;
      /** The Modbus data table. */ table: "coil" | "holdingRegister";
      /** Uses function 15 or 16 for a single coil or register too, for devices that lack 5 and 6. */ writeMultiple?: boolean;
      /** Zero-based address: register 40001 in a device manual is holdingRegister 0. */ address: number;
      /** Data type of the registers; 32-bit types use two. Default: uint16. */ type?: "uint16" | "int16" | "uint32" | "int32" | "float32";
      /** Word order of two-register values. Default: highFirst. */ wordOrder?: "highFirst" | "lowFirst";
    };
    /** An app of the same owner, with topic or command. */ app?: {
      /** The app. */ name: string;
      /** Topic on which the app receives each value. */ topic?: string;
      /** Command that is sent with each value as its argument. */ command?: string;
    };
    /** Runs a command in a cell for each value. */ process?: {
      /** The cell. */ name: string;
      /** Program and arguments. The value is a line on standard input, and the variable VALUE. */ command: Array<string>;
    };
  };
  /** Path of the value in JSON messages, such as air.temperature. Put a backslash before a dot that is part of a name. */ field?: string;
  /** Factor that numbers are multiplied by. Default: 1. */ scale?: number;
  /** Added after scale. Default: 0. */ offset?: number;
  /** The strings that the other side uses for true and false. */ words?: {
    /** String for true. */ on: string;
    /** String for false. */ off: string;
  };
  /** Time between polls (default: 10s), or after which an unchanged output is sent again (default: never). At least 100ms. */ every?: string | number;
  /** The device, if the automaton runs on more than one. */ device?: string;
  /** Disconnects the wire, so that it carries no values. Removing the field connects it again. */ stopped?: boolean;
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
  projects: Project;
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
  Project: ProjectSpec;
  Rollout: RolloutSpec;
  Route: RouteSpec;
  Secret: SecretSpec;
  Swarm: SwarmSpec;
  Volume: VolumeSpec;
  Wire: WireSpec;
}

export interface Schemas {
  AgentState: "provisioning" | "running" | "idle" | "hibernating" | "stopping" | "stopped" | "error";
  SpendingList: { month: string; items: Array<{ owner: string; model: string; inputTokens: number; cacheReadTokens: number; cacheWriteTokens: number; outputTokens: number; estimatedTokens: number; cost: number }> };
  AgentSize: { cpu_millicores: number; memory_mb: number; runtime_version: string; isolation?: "container" | "micro_v_m" | "microvm" | null } | null;
  AgentView: { agent_id: string; name: string; status: Schemas["AgentState"]; spec: Schemas["AgentSize"]; created_at: string; updated_at: string; last_heartbeat_at?: string; error_message?: string };
  SessionView: { session_id?: string; agent_id?: string; status?: "active" | "closed"; created_at?: string; closed_at?: string };
  AgentProgress: { phase: string; settled: boolean; message: string; isolation?: string; reason?: string };
  Checkpoints: { items: Array<{ name?: string; takenAt?: string }> };
  AgentResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; id?: string; isolation?: "machine" | "cell"; isolationReason?: string; sandbox?: string; controlPlane?: string; lastFault?: { at: string; message: string }; busy?: Array<string> };
  AlertTest: { items: Array<{ receiver: "webhook" | "mail" | "heartbeat"; error?: string }> };
  AlertReceiver: { sentAt?: string; error?: string; retryAt?: string; failures?: number };
  AlertResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; firing?: number; problems?: Array<{ owner?: string; kind: string; name: string; rule: "Failed" | "NotReady" | "Restarts" | "OutOfMemory" | "RolledBack" | "Phase" | "DiskPressure" | "Validation" | "Vote" | "VoteExpiring" | "VoteFailed" | "Override" | "NoQuorum" | "Expiring" | "Expired" | "Forbidden" | "Test"; state: "firing" | "resolved"; message: string; details?: string; since: string; changedAt: string; until?: string; told: Record<string, "firing" | "resolved"> }>; receivers?: Record<string, Schemas["AlertReceiver"]>; heartbeat?: { since: string; error?: string } };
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
  AppResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; version?: string; sha256?: string; signed?: boolean; capabilities?: Schemas["AppCapabilities"]; restarts?: number; crashes?: number; lastCrash?: Schemas["AppCrash"]; startedAt?: string; devices?: Record<string, number>; placements?: Array<{ device: string; phase: string; updated: boolean; state?: string; message?: string }> };
  AutomatonState: { name: string; device?: string; execution: "loaded" | "running" | "paused" | "stopped" | "error"; state: string; states: Array<string>; inputs: Record<string, unknown>; outputs: Record<string, unknown>; variables: Record<string, unknown>; ticks: number; transitions: number; errors: number; skippedTicks?: number; latenessMaxMilliseconds?: number; startedAt?: string; clockMilliseconds?: number; resting?: boolean; lastError?: string; safe?: "asked" | "stopped" | "error" | "silence"; silent?: Array<string>; connectionProblems?: Array<string> };
  TraceRunList: { items: Array<Schemas["TraceRun"]> };
  TraceRun: { run: number; current: boolean; whole: boolean; files: number; bytes: number; writtenAt: string };
  AutomatonValues: Record<string, unknown>;
  AutomatonControl: { action: "pause" | "resume" | "step" | "stop" | "start" | "reset" | "restart" | "force" | "raise"; count?: number; state?: string; event?: string };
  AutomatonResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; startedAt?: string; state?: string; states?: Array<string>; outputs?: Record<string, unknown>; ticks?: number; transitions?: number; errors?: number; lastError?: string; restarts?: number; nextRestartAt?: string; history?: { quickEnds: number; failedAt?: string; fingerprint?: string }; devices?: Record<string, number>; placements?: Array<{ device: string; phase: string; updated: boolean; state?: string; message?: string }> };
  BackupProgress: { progress?: string; result?: Record<string, unknown>; error?: Record<string, unknown> };
  BackupRuns: { items: Array<{ id: string; complete: boolean; node?: string }>; problems: Array<string> };
  BackupRestore: { kind?: "Volume" | "Machine" | "MachineSnapshot" | "Agent" | "Cell" | "App" | "Automaton"; name?: string; owner?: string; path?: string; as?: string; from?: string; node?: string; onto?: string };
  RestoredPath: { path: string; node?: string };
  BackupRun: { id: string; startedAt: string; finishedAt: string; addedBytes: number; pauseMilliseconds: number; problems: Array<string>; warnings: Array<string>; leftOut?: Array<string>; cancelled?: boolean };
  BackupResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; lastRun?: Schemas["BackupRun"]; lastSuccessAt?: string; nextRunAt?: string; runningSince?: string; repositories?: Array<string> };
  CellResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; readyAt?: string; addresses?: Array<string>; processes?: { total: number; running: number; summary?: string }; backups?: Array<string>; layer?: string; filesLostAt?: string; ports?: Array<Schemas["PortClaim"]>; restarts?: number };
  ReachedLimit: { kind: string; field: string; bytes?: number };
  ProcessExit: { reason: "Completed" | "Error" | "Signaled" | "OOMKilled" | "Stopped" | "Unhealthy" | "StartFailed" | "Lost"; summary: string; exitCode?: number; signal?: string; limit?: Schemas["ReachedLimit"]; pid?: number; startedAt?: string; finishedAt: string; message: string };
  ProcessResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; pid?: number; startedAt?: string; finishedAt?: string; exitCode?: number; signal?: string; limit?: Schemas["ReachedLimit"]; droppedOutputBytes?: number; restarts?: number; outOfMemoryKills?: number; nextRestartAt?: string; lastExit?: Schemas["ProcessExit"]; history?: { quickEnds: number; fingerprint?: string; variables?: string; files?: string } };
  ReplicaCounts: { wanted: number; ready: number; updated: number; summary: string; cells: Array<string> };
  Revision: { revision: number; createdAt: string; cause: string; outcome: "RollingOut" | "Complete" | "RolledBack" | "Superseded"; version: string; template: string; message?: string; imagesResolvedAt?: string; containers?: boolean; images?: Record<string, string>; preparation?: "Pending" | "Abandoned" };
  RestoredFiles: { id: string; replica: number; container: string; image: string; node?: string };
  DeploymentResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; replicas?: Schemas["ReplicaCounts"]; revision?: number; restartCount?: number; homes?: Record<string, string>; numbers?: Array<number>; ports?: Array<Schemas["PortClaim"]>; history?: Array<Schemas["Revision"]>; templates?: Record<string, Record<string, unknown>>; restoredFiles?: Array<Schemas["RestoredFiles"]> };
  PodResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; replicas?: Schemas["ReplicaCounts"]; revision?: number; restartCount?: number; ports?: Array<Schemas["PortClaim"]>; homes?: Record<string, string>; numbers?: Array<number>; restarts?: number; addresses?: Array<string>; instances?: Record<string, { ready: boolean; addresses: Array<string>; containers: Record<string, { phase: string; restarts: number; message?: string; lastExit?: { summary?: string; exitCode?: number; finishedAt?: string } }> }>; history?: Array<Schemas["Revision"]>; templates?: Record<string, Record<string, unknown>>; restoredFiles?: Array<Schemas["RestoredFiles"]> };
  NetworkResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; range?: string; gateway?: string; range6?: string; gateway6?: string; memberCount?: number; members?: Array<{ name: string; address?: string; address6?: string }> };
  ProcessEvent: { time: string; type: string; cell?: string; process?: string; message?: string; program?: string; pid?: number; cellPid?: number; parent?: number; exitCode?: number; signal?: string; sender?: number };
  ClusterPlace: { clustered: boolean; role: "single" | "leader" | "follower" | "worker"; node?: string; leader?: string; connected?: boolean; problem?: string; etcd?: Schemas["EtcdStatus"] };
  EtcdStatus: { members: Array<Schemas["EtcdMember"]>; quorum: boolean; warning?: string; failure?: string };
  EtcdMember: { name: string; address: string; learner?: boolean };
  ClusterInit: { name?: string | null; address?: string | null; listen?: string | null };
  QuorumRecovery: { node: string; revision: number; removed: Array<string> };
  KeyRotationStart: { started: boolean; clusterKey?: boolean };
  KeyRotationStatus: { step?: "trusting" | "issuing"; pending: Array<{ node: string; reason: string }> };
  JoinTokenRequest: { lifetimeSeconds?: number | null; uses?: number | null; labels?: Record<string, string> | null; controlPlane?: boolean | null };
  JoinToken: { id: string; token?: string; uses: number; expiresAt: string; labels: Schemas["Labels"]; controlPlane: boolean; createdBy: string };
  ClusterJoin: { token: string; name?: string | null; labels?: Record<string, string> | null; through?: Array<string> | null; listen?: string | null; address?: string | null };
  ClusterChange: { node: string; removed?: boolean };
  ClusterRecovery: { nodes: Array<string>; items: Array<{ owner: string; kind: string; name: string; node: string; change: "created" | "moved" | "replaced"; rivals: Array<string>; kept: boolean }> };
  ClusterSpread: { items: Array<{ owner: string; name: string; node: string; leaving: boolean }> };
  NodeDowntime: { items: Array<{ owner: string; name: string; reason: string }> };
  NodeAmounts: { cpu: number; memory: number; workloads: number };
  NodeResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; role?: "leader" | "follower" | "worker" | "kubernetes"; connected?: boolean; since?: string; version?: string; protocol?: number; address?: string; addresses?: Array<string>; key?: string; epoch?: number; arrivalRevision?: number; awaitsRecovery?: boolean; refusal?: string; pendingDeletions?: Array<{ id: string; kind: string; name: string; owner: string; since: string }>; diskPressure?: string; memoryPressure?: string; overlay?: { range?: string; publicKey?: string; port?: number; peers?: Array<string>; message?: string }; capacity?: Schemas["NodeAmounts"]; allocated?: Schemas["NodeAmounts"]; kinds?: Array<string>; onlyReplicas?: boolean; labels?: Schemas["Labels"]; taints?: Array<{ key: string; value?: string; effect?: string }> };
  ProjectImageStatus: { checkedAt?: string; updatedAt?: string; message?: string; failure?: string; attempts?: Array<Schemas["ProjectImageAttempt"]> };
  ProjectImageAttempt: { service: string; digest: string; failure?: string };
  ProjectGitStatus: { checkedAt?: string; commit?: string; updatedAt?: string; isCurrent?: boolean; message?: string; failure?: string; rejectedCommit?: string; rejection?: string };
  ProjectUpdate: { run: string; commit?: string; images?: Array<Schemas["ProjectImageAttempt"]>; previousTags?: Record<string, string> };
  ComposeRequest: { action: "up" | "create" | "start" | "stop" | "restart" | "down" | "undo"; name?: string; files?: Array<{ path: string; text?: string; base64?: string; stored?: boolean }>; variables?: Record<string, string>; profiles?: Array<string>; origin?: Schemas["ComposeOrigin"]; source?: string; afterRun?: string; services?: Array<string>; noDependencies?: boolean; onlyDependencies?: boolean; removeOrphans?: boolean; moved?: boolean; pull?: boolean; recreate?: "changed" | "always" | "never"; recreateDependencies?: boolean; renewVolumes?: boolean; rollback?: boolean; saveData?: boolean; except?: Array<string>; revision?: number; data?: boolean; scale?: Record<string, number>; wait?: boolean; timeoutSeconds?: number; graceSeconds?: number; fileServices?: Array<string>; fileVolumes?: Array<string>; volumes?: boolean };
  ComposeOrigin: { directory: string; files?: Array<string>; envFiles?: Array<string>; projectDirectory?: string; entries?: Record<string, string>; privateFiles?: Array<string> };
  ComposeSubmission: { name: string; findings: Array<Schemas["ComposeFinding"]>; unsetVariables: Array<string>; run?: string };
  ComposeRunEvent: { message?: string; warning?: string; activity?: string; pod?: string; state?: "succeeded" | "failed" | "cancelled"; failure?: Schemas["ComposeFailure"] };
  ComposeFailure: { code: string; message: string };
  ComposeSource: { files: Array<{ path: string; text?: string; stored?: boolean }>; variables: Array<string>; profiles: Array<string>; directory?: string };
  ProjectRun: { id: string; action: string; author: string; startedAt: string; state: "running" | "succeeded" | "failed" | "cancelled"; failure?: Schemas["ComposeFailure"]; plan?: Schemas["ProjectPlan"] };
  ProjectPlan: { request: Schemas["ComposeRequest"]; source?: string; services: Array<string>; roles: Array<string>; isListed?: boolean; spiffeID?: string; tenure?: string; changedPods?: Array<string>; resources?: Array<Schemas["Reference"]>; revision?: number; earlierRevision?: number; failure?: Schemas["ComposeFailure"] };
  ProjectRevision: { revision: number; createdAt: string; author?: string; cause: string; outcome: "deploying" | "complete" | "failed"; run?: string; commit?: string; restores?: number; images?: Record<string, string>; sources?: Array<Record<string, unknown>>; snapshot?: Schemas["ProjectSnapshot"]; data?: Schemas["ProjectData"] };
  ProjectSnapshot: { secrets: Array<string>; digest: string };
  ProjectData: { savedAt: string; copies: Array<{ id: string; kind: string; name: string; node?: string }> };
  ProjectResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; runs?: Array<Schemas["ProjectRun"]>; history?: Array<Schemas["ProjectRevision"]>; imageUpdates?: Schemas["ProjectImageStatus"]; git?: Schemas["ProjectGitStatus"]; update?: Schemas["ProjectUpdate"]; outdatedPods?: Record<string, string> };
  ComposePlan: { name: string; set: string; findings: Array<Schemas["ComposeFinding"]>; unsetVariables: Array<string>; orphans: Array<string>; pulls: Array<string>; results: Array<Record<string, unknown>>; steps: Array<Schemas["ComposeStep"]> };
  ComposeFinding: { severity: "error" | "warning"; message: string; file?: string; line?: number; field?: string };
  ComposeStep: { action: "apply" | "delete" | "start" | "stop" | "restart" | "wait"; resources?: Array<Manifest>; targets?: Array<Schemas["Reference"]>; seconds?: number; service?: string; condition?: string; dependent?: string; optional?: boolean };
  ComposeProgress: { state: "reached" | "waiting" | "failed"; message: string; stage: string };
  ConsoleTicket: { url: string; expiresAt: string; notice?: string };
  ConsoleSignIn: { ticket?: string; token?: string; code?: string; state?: string; attempt?: string };
  PasswordSignIn: { email: string; password: string; code?: string; browserKey?: string };
  PasswordSession: { proof: string; session: Schemas["ConsoleSession"]; browserKey: string };
  PasswordLinkToken: { token: string };
  PasswordChoice: { token: string; password: string };
  PasswordAccount: { user: string; email: string; hasPassword: boolean; hasTotp: boolean; linkExpiresAt?: string; browserKey?: string };
  PasswordAccountList: { items: Array<Schemas["PasswordAccount"]> };
  PasswordInvitation: { email?: string | null; lifetimeSeconds?: number | null };
  PasswordReset: { email?: string | null; clearTotp?: boolean | null; lifetimeSeconds?: number | null };
  PasswordLink: { url: string; email: string; expiresAt: string };
  DisabledPassword: { user: string };
  PasswordChange: { password: string; newPassword: string };
  TotpKey: { key: string; uri: string };
  TotpEnrolment: { password: string; key: string; code: string };
  TotpRemoval: { password: string; code: string };
  OwnTokenRequest: { password: string; code?: string; lifetimeSeconds?: number | null };
  ConsoleSession: { id: string; user: string; method: "ticket" | "token" | "provider" | "password"; origin: string; remote: string; browser: string; createdAt: string; usedAt: string; expiresAt: string; current: boolean };
  DeviceSeriesList: { items: Array<{ name: string; automaton?: string; points: Array<Array<number>> }> };
  DeviceRecordList: { items: Array<{ cursor: number; series: "events" | "snapshots"; time: string; source: string; fields: Record<string, unknown> }> };
  DeviceResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; transport?: "serial" | "udp" | "websocket" | "mqtt" | "tcp" | "coap" | "ddi"; address?: string; protocol?: number; attributes?: Record<string, unknown>; instance?: string; profile?: string; board?: string; firmware?: Record<string, unknown>; healthy?: boolean; problems?: Array<string>; lastSeen?: string; enrolled?: boolean; authentication?: "key" | "token" | "certificate"; keyIssuedAt?: string };
  DeviceTokenRequest: { name?: string | null; prefix?: string | null; labels?: Record<string, string> | null; for?: string | null | number; uses?: number | null };
  DeviceToken: { id: string; name?: string; prefix?: string; labels?: Schemas["Labels"]; uses: number; used: number; createdAt: string; expiresAt: string };
  IssuedDeviceToken: { id: string; name?: string; prefix?: string; labels?: Schemas["Labels"]; uses: number; used: number; createdAt: string; expiresAt: string; token: string; servers: Record<string, string> };
  DeviceCredential: { token?: string; certificate?: string; authority?: string; servers: Record<string, string> };
  DeviceTokenList: { items: Array<Schemas["DeviceToken"]> };
  DeviceDiscoveries: { servers: Record<string, string>; items: Array<{ transport: string; address: string; name: string; reason: string; count: number; lastSeen: string }>; ports: Array<{ path: string; state: string }> };
  DeviceState: { protocol: number; transport: string; address: string; instance: string; profile: string; problems: Array<string>; description?: Record<string, unknown> };
  DeviceShellResult: { output: string; status: number };
  DeviceCommandRequest: { action: "shell" | "reboot" | "rotateKey" | "setTime"; line?: string | null; key?: string | null; for?: string | null | number; disruptive?: boolean | null; force?: boolean | null };
  DeviceCommand: { id: number; action: string; line?: string; key?: string; waitsForWindow?: boolean; state: "Queued" | "Sent" | "Done" | "Failed" | "Expired"; createdAt: string; expiresAt: string; finishedAt?: string; output?: string; status?: number; message?: string };
  DeviceCommandList: { items: Array<Schemas["DeviceCommand"]> };
  HistoryMeasure: "cpu" | "memory" | "diskSpace" | "diskRead" | "diskWritten" | "networkReceived" | "networkSent" | "networkLoopback" | "requests" | "clientErrors" | "serverErrors" | "latency";
  HistorySeries: { name: Schemas["HistoryMeasure"]; capacity?: number; points: Array<Array<number>> };
  History: { since: string; until: string; stepMilliseconds: number; complete: boolean; items: Array<Schemas["HistorySeries"]> };
  FirmwareStatus: { state: "idle"; percent: number; running_version: string };
  HostUpdateRequest: { url: string };
  HostUpdate: { state: "idle" | "receiving" | "validating" | "installing" | "ready" | "onTrial" | "confirmed" | "rolledBack" | "failed"; running: string; release?: string; previous?: string; percent?: number; reason?: string; enabled: boolean };
  RegistryLogin: { username?: string; password?: string; identityToken?: string };
  Image: { name: string; names: Array<string>; digest: string; owner: string; size: number; layers: number; createdAt: string; configuration: { entrypoint?: Array<string>; command?: Array<string>; environment?: Array<string>; user?: string; directory?: string; ports?: Array<string>; volumes?: Array<string>; labels?: Record<string, string>; architecture?: string; os?: string; healthCheck?: { test?: Array<string>; retries?: number; intervalMilliseconds?: number; timeoutMilliseconds?: number; startPeriodMilliseconds?: number; startIntervalMilliseconds?: number } | null } };
  ImageHistory: { items: Array<Schemas["ImageStep"]> };
  ImageStep: { createdAt?: string; createdBy: string; comment: string; size: number };
  PushedImage: { name: string; digest: string };
  ImageUpdateList: { items: Array<Schemas["ImageUpdate"]> };
  ImageUpdate: { name: string; state: "current" | "outdated" | "local" | "unknown"; running: string; latest?: string; message?: string; workloads: Array<Schemas["Reference"]> };
  ImagePrune: { images: number; layers: number; bytes: number; keptByTrash?: number };
  PullProgress: { layers: number; layersDone: number; bytes: number; bytesTotal?: number };
  JobRun: { number: number; process: string; trigger: "apply" | "schedule" | "manual"; attempt: number; first: number; firstAt: string; dueAt: string; createdAt: string; phase: "Running" | "Completed" | "Failed"; startedAt?: string; finishedAt?: string; exitCode?: number; reason?: string; message?: string; retryAt?: string };
  JobResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; nextRunAt?: string; nextRun?: string; lastSuccessAt?: string; completed?: number; failed?: number; skipped?: number; lastRun?: Schemas["JobRun"]; runs?: Array<Schemas["JobRun"]>; position?: { handledUntil: string; timing: string; work: string } };
  MachineSize: { at?: string; memory: number; cpus: number; devices?: string };
  MachineResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; driver?: string; restarts?: number; pid?: number; lastLoss?: { at: string; message: string }; addresses?: Array<string>; accelerator?: "kvm" | "emulation"; booted?: Schemas["MachineSize"]; saved?: { bytes: number; microseconds: number; onDisk: boolean }; process?: { startedAt: string; finishedAt?: string; message?: string; exitCode?: number }; ports?: Array<Schemas["PortClaim"]> };
  MachineSnapshotResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; spares?: number; version?: number; driver?: string; bytes?: number; memory?: number; cpus?: number; clones?: { memory: string; cpus: number; booted: Schemas["MachineSize"]; process?: Record<string, unknown>; mounts?: Array<Record<string, unknown>> } };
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
  UserList: { items: Array<Schemas["User"]>; removed?: Array<{ name: string; removedAt: string }> };
  RemovedUser: { name: string; workloads?: Array<Schemas["UserWorkload"]> };
  UserWorkloadList: { items: Array<Schemas["UserWorkload"]> };
  UserWorkload: { owner: string; kind: string; name: string; stopped: boolean; stoppable: boolean; forbiddenFields: Array<string>; problem?: string };
  UserTokenRequest: { lifetimeSeconds?: number };
  IssuedToken: { token: string; id: string; expiresAt: string };
  RevokedTokens: { revoked: number };
  CertificateList: { items: Array<{ name: string; serial: string; createdAt: string; expiresAt: string }> };
  CertificateRequest: { name: string; kind?: "client" | "node"; form?: "aether" | "aurae"; hosts?: Array<string>; lifetimeSeconds?: number; request: string };
  IssuedCertificate: { id: string; name: string; serial: string; expiresAt: string; certificate: string; authority: string };
  CertificateStatus: { serial: string; revoked: boolean; revokedAt?: string };
  DaemonCertificates: { trustDomain: string; certificate: string; authority: string; renewalAt: string };
  Upstream: { request: string; inUse: boolean; certificates?: string; expiresAt?: string };
  UpstreamCertificates: { certificates: string };
  Rotation: { authority?: boolean };
  NodePlacement: { node?: string; selector?: string; tolerations?: Array<string>; spreadGroup?: string; spreadBy?: string; onNodeLoss?: "move" | "wait"; moveAfter?: string };
  Manifests: Array<Manifest>;
  ResourceList: { items: Array<Resource>; revision: number; continue?: string };
  ApplyResults: { approvals?: Array<string>; results: Array<{ action: "created" | "updated" | "unchanged"; notice?: string; warning?: string; planned?: "created" | "updated" | "unchanged"; changes?: Array<{ path: string; type: "added" | "changed" | "removed"; old?: unknown; new?: unknown }>; restarts?: Array<Schemas["Reference"]>; usedBy?: Array<Schemas["Reference"]>; resource: Resource }>; pruned?: Array<{ kind: string; name: string; uid?: string; action: "pruned" | "kept"; notice?: string; error?: Record<string, unknown> }> };
  Reference: { kind: string; name: string };
  Relations: { partOf: Array<Schemas["Reference"]>; uses: Array<{ kind: string; name: string; field: string }>; usedBy: Array<{ kind: string; name: string; fields: Array<string> }>; hiddenUsers: number };
  WatchEvent: { type: "created" | "updated" | "deleted" | "synced" | "error"; revision?: number; resource?: Resource; error?: Record<string, unknown> };
  KindList: { items: Array<Record<string, unknown>> };
  StatsList: { items: Array<{ kind: string; name: string; cpuMillicores?: number; cpuNanoseconds?: number; memoryBytes?: number; memoryLimitBytes?: number; processes?: number; owner?: string }> };
  Quota: { used?: number; limit?: number };
  Quotas: { owner: string; quotas: Record<string, Schemas["Quota"]> };
  OpenConnections: { items: Array<{ id: string; user: string; owner: string; method: string; path: string; address: string; startedAt: string }> };
  EventList: { items: Array<{ time: string; warning: boolean; reason: string; message: string }> };
  LogEntry: { time: string; stream: "stdout" | "stderr"; line: string; partial?: boolean; process?: string };
  Version: { version: string; features: Array<{ name: string; available: boolean; reason?: string | null }> };
  TokenRequest: { user: string; roles?: Array<"admin"> | null; lifetimeSeconds?: number | null };
  Token: { token: string; expiresAt: string };
  Error: { error: { code: string; message: string; field?: string; accepted?: string; retryAfterSeconds?: number; requestId?: string } };
  Condition: { type: string; status: "False" | "True"; reason: string; message: string; since: string };
  ResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]> };
  PortClaim: { hostAddress: string; hostPort: number; protocol?: "tcp" | "udp"; declaredAt: string; count?: number };
  KubernetesPlace: { pod?: string; container?: string; node?: string; services?: Array<string>; serving?: boolean; claim?: string; uid?: string; run?: string; fingerprint?: string; earlierRestarts?: number; turn?: number; process?: Record<string, unknown> };
  WorkloadPart: { kind: string; name: string; path: string; route: string };
  WorkloadMatch: { kind: string; name: string; several: boolean; parts: Array<Schemas["WorkloadPart"]> };
  WorkloadRow: { kind: string; name: string; state: string; health: "healthy" | "pending" | "degraded" | "failed" | "inactive"; message?: string; ready?: number; desired?: number; restarts?: number; images: Array<string>; ports: Array<string>; cpuMillicores?: number; memoryBytes?: number; memoryLimitBytes?: number; processes?: number; labels: Schemas["Labels"]; createdAt: string; partOf?: string; owner?: string };
  OwnerList: { items: Array<string> };
  WorkloadList: { items: Array<Schemas["WorkloadRow"]> };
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
  NetworkEvent: { cursor: number; at: string; device: string; source: string; type?: string; from?: string; to?: string; transition?: string; name?: string; value?: unknown; message?: string; unavailable?: Array<string>; cause?: { automaton: string; output: string; device?: string; cursor?: number } };
  NetworkDelivery: { from: Schemas["NetworkEvent"]; to: Schemas["NetworkEvent"]; name: string; value: unknown };
  RolloutDeviceList: { items: Array<Schemas["RolloutDevice"]>; total: number };
  RolloutDevice: { name: string; state: "Waiting" | "Sending" | "Installing" | "Soaking" | "Updated" | "Current" | "Skipped" | "Reverting" | "Reverted" | "Stranded"; failed: boolean; message: string; since: string; stage?: number; from?: string; sent?: number; size?: number };
  FirmwareToken: { id: string; createdAt: string; device?: string; labels?: Schemas["Labels"]; token?: string; url?: string };
  FirmwareResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; version?: string; format?: string; sha256?: string; securityCounter?: number; board?: string; size?: number; sha1?: string; md5?: string };
  RolloutResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; version?: string; stage?: number; progress?: string; devices?: Record<string, number>; stages?: Array<{ size: number; updating: number; updated: number; failed: number; reverted: number }>; startedAt?: string; finishedAt?: string };
  RouteResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; url?: string; ready?: string; paths?: Array<{ path: string; target: string; replicas: number }>; certificate?: { source: string; state: "Pending" | "Valid" | "Expired" | "Failed"; issuer?: string; notAfter?: string; renewAt?: string; failures?: number; retryAt?: string; message?: string; authority?: string } };
  SecretRotation: { sealed: number; unreadable: number };
  SwarmState: { name: string; id: string; fingerprint: string; epoch: number; view: number; primary: string; height: number; checkpoint: number; logHash: string; quorum: boolean; stale?: boolean; seenBy: string; mode: string; members: Array<Schemas["SwarmMember"]>; voters: Array<Schemas["SwarmVoter"]>; validators: Array<Schemas["SwarmValidator"]>; validation: Record<string, unknown>; voting: Schemas["SwarmVoting"]; execution: Record<string, unknown>; stake: { deposit: number; penalty: number; allowDominant?: boolean }; open: number; totals: Record<string, number>; evidence: Array<Schemas["SwarmConviction"]>; accused: Array<string>; problems: Array<string>; version?: number; warnings?: Array<string>; override?: Schemas["SwarmOverride"]; genesis?: Record<string, unknown> };
  SwarmResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; members?: string; waiting?: number; initiatives?: Array<Schemas["InitiativeNotice"]>; override?: Schemas["SwarmOverride"] };
  InitiativeNotice: { id: number; title: string; phase: string; proposer: string; createdAt: string; time: string; message: string; difference: string };
  SwarmOverride: { account: string; reason: string; since: string; until: string; recorded?: boolean };
  SwarmAgents: { items: Array<Schemas["SwarmAgent"]>; groups: Array<Schemas["SwarmAgentGroup"]>; height: number; stale?: boolean };
  SwarmAgent: { name: string; group: string; member: string; roles: Array<string>; state: "starting" | "idle" | "working" | "hibernated"; activity: string; key?: string; problem?: string };
  SwarmAgentGroup: { name: string; spec: Record<string, unknown>; min: number; max: number; awake: number; waiting: number; running: number };
  SwarmMessage: { id: number; time: string; from: string; to: string; text: string; unread: Array<string>; signed: string; signature: string };
  SwarmList: { items: Array<Record<string, unknown>>; height: number; stale?: boolean };
  Initiative: { id: number; title: string; phase: "validating" | "voting" | "approved" | "executing" | "executed" | "failed" | "rejected" | "expired" | "withdrawn" | "superseded"; proposer: string; member: string; createdAt: string; deadline?: string; closedAt?: string; message: string; tally?: { heads: Schemas["VoteCount"]; stake: Schemas["VoteCount"] }; proposal: string; difference?: string; swarm: string; height: number; stale?: boolean; deposit?: { voter: string; amount: number }; validators: Array<string>; attestationsNeeded: number; attestations: Array<Schemas["Ballot"]>; electorate: Array<Schemas["SwarmVoter"]>; voting?: Schemas["SwarmVoting"]; votes: Array<Schemas["Ballot"]>; tasks: Array<Schemas["SwarmTask"]> };
  Ballot: { text: string; signature: string };
  Receipt: { format: string; fingerprint: string; initiative: Record<string, unknown>; proposal: string; certificate: string };
  SwarmMember: { name: string; id: string; key: string; formerKey?: string; address: string; stake: number; capacity: number; invited?: boolean; awaitsKey?: boolean; free?: { memory: number; cpu: number; time: string }; local: boolean; mode: string; weight: number; height?: number; lag?: number; offences: number; problem?: string };
  SwarmVoter: { name: string; key: string; stake: number; account?: string; agent?: boolean; number?: number };
  SwarmValidator: { name: string; key?: string; automaton?: string; app?: string; agent?: string; member?: string; instructions?: string };
  SwarmConviction: { member: string; offence: string; epoch: number; view: number; slot: number; burned: number; time: string; proof?: string };
  SwarmVoting: { tally: "pbft" | "stake_weighted" | "hybrid"; threshold: number | string; participation: number | string; selfApproval?: boolean; quadratic: boolean; mode: string; period: number | string };
  VoteCount: { total: number; needed: number; approve: number; reject: number; abstain: number };
  InitiativeSummary: { id: number; title: string; phase: "validating" | "voting" | "approved" | "executing" | "executed" | "failed" | "rejected" | "expired" | "withdrawn" | "superseded"; proposer: string; member: string; createdAt: string; deadline?: string; closedAt?: string; message: string; tally?: { heads: Schemas["VoteCount"]; stake: Schemas["VoteCount"] } };
  SwarmTask: { name: string; state: "waiting" | "running" | "done" | "failed"; until?: string; limit?: string; compensation: boolean; members: Array<string>; agents?: Array<string>; message: string; initiative?: number };
  SwarmEvent: { number: number; height: number; time: string; kind: string; initiative?: number; text: string };
  SwarmDiscovery: { title: string; url: string; description?: string; category: string; score: number; source: string; member?: string; createdAt: string; initiative?: number };
  Trash: { items: Array<{ id: string; kind: string; name: string; owner: string; node?: string; origin?: string; saved?: boolean; bytes: number; deletedAt: string; expiresAt: string }>; pending?: Array<{ id: string; kind: string; name: string; owner: string; node: string; since: string }>; unreachable: Array<string> };
  VolumeResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; size?: number; sharedByDefault?: boolean; used?: number; free?: number; diskPressure?: string; users?: Array<string> };
  WireValue: { value: unknown };
  WireResourceStatus: { phase?: string; observedGeneration?: number; reason?: string; message?: string; notice?: string; stillUsedBy?: string; nextRetryAt?: string; dataOn?: string; usage?: { memory: number; cpu?: number; pressure?: Record<string, number> }; kubernetes?: Schemas["KubernetesPlace"]; conditions?: Array<Schemas["Condition"]>; from?: string; to?: string; values?: number; refused?: number; failures?: number; value?: unknown; valueAt?: string; lastRefusal?: string; lastRefusalAt?: string; rounded?: number; lastRounding?: string };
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
  "GET /v1/agents/{name}/usage": { params: { name: string }; answer: { cpuMillicores?: number; turns?: number; toolCalls?: number; inputTokens?: number; outputTokens?: number; estimatedTokens?: number; cost?: number; awakeSeconds?: number; starts?: number; memoryBytes?: number; recordSeq?: number; recordHash?: string } };
  "GET /v1/spending": { query?: { month?: string }; answer: Schemas["SpendingList"] };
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
  "POST /v1/backups/{name}/cancellations": { params: { name: string }; answer: Schemas["BackupRun"] };
  "POST /v1/processes/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "reload"; signal?: string; graceSeconds?: number }; answer: Record<string, unknown> };
  "POST /v1/deployments/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "reload" }; answer: Record<string, unknown> };
  "POST /v1/pods/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "reload" }; answer: Record<string, unknown> };
  "PUT /v1/cells/{name}/files": { params: { name: string }; query: { path: string; user?: string; name?: string; keepOwners?: boolean }; body?: Body; answer: undefined };
  "GET /v1/nodes/{name}/downtime": { params: { name: string }; answer: Schemas["NodeDowntime"] };
  "GET /v1/cluster": { answer: Schemas["ClusterPlace"] };
  "GET /v1/cluster/tokens": { answer: { items: Array<Schemas["JoinToken"]> } };
  "POST /v1/cluster/tokens": { json: Schemas["JoinTokenRequest"]; answer: Schemas["JoinToken"] };
  "DELETE /v1/cluster/tokens/{name}": { params: { name: string }; answer: Schemas["JoinToken"] };
  "POST /v1/cluster/join": { json: Schemas["ClusterJoin"]; answer: Schemas["ClusterChange"] };
  "POST /v1/cluster/leave": { json: { force?: boolean | null }; answer: Schemas["ClusterChange"] };
  "POST /v1/cluster/spread": { json: { dryRun?: boolean | null }; answer: Schemas["ClusterSpread"] };
  "POST /v1/cluster/recover": { json: { discard?: boolean | null; prefer?: Array<string> | null; dryRun?: boolean | null }; answer: Schemas["ClusterRecovery"] };
  "POST /v1/cluster/init": { json: Schemas["ClusterInit"]; answer: Schemas["EtcdMember"] };
  "POST /v1/cluster/recover-quorum": { json: { dryRun?: boolean | null }; answer: Schemas["QuorumRecovery"] };
  "GET /v1/cluster/rotation": { answer: Schemas["KeyRotationStatus"] };
  "POST /v1/cluster/rotation": { answer: Schemas["KeyRotationStart"] };
  "POST /v1/compose/plans": { json: Schemas["ComposeRequest"]; answer: Schemas["ComposePlan"] };
  "POST /v1/compose/runs": { json: Schemas["ComposeRequest"]; answer: Schemas["ComposeSubmission"] };
  "DELETE /v1/compose/projects/{project}/runs/{run}": { params: { project: string; run: string }; answer: Schemas["ComposeRunEvent"] };
  "GET /v1/compose/projects/{project}/sources/{source}": { params: { project: string; source: string }; answer: Schemas["ComposeSource"] };
  "GET /v1/compose/projects/{project}/services/{service}": { params: { project: string; service: string }; query?: { condition?: "service_started" | "service_healthy" | "service_completed_successfully"; stage?: string; waited?: number }; answer: Schemas["ComposeProgress"] };
  "PUT /v1/compose/projects/{project}/image-updates": { params: { project: string }; json: Record<string, unknown>; answer: Resource };
  "DELETE /v1/compose/projects/{project}/image-updates": { params: { project: string }; answer: Resource };
  "PUT /v1/compose/projects/{project}/git": { params: { project: string }; json: Record<string, unknown>; answer: Resource };
  "DELETE /v1/compose/projects/{project}/git": { params: { project: string }; answer: Resource };
  "POST /v1/compose/hooks/{owner}/{project}": { params: { owner: string; project: string }; answer: Record<string, unknown> };
  "POST /v1/console/tickets": { json: { loopback?: boolean | null }; answer: Schemas["ConsoleTicket"] };
  "GET /v1/console/sign-in": { answer: { provider?: string; passwords?: boolean } };
  "POST /v1/console/sign-in": { json: Schemas["ConsoleSignIn"]; answer: { proof: string; session: Schemas["ConsoleSession"] } };
  "POST /v1/console/sign-in/provider": { answer: { url: string; attempt: string } };
  "GET /v1/console/sessions": { answer: { items: Array<Schemas["ConsoleSession"]> } };
  "DELETE /v1/console/sessions/{id}": { params: { id: string }; answer: { id: string } };
  "POST /v1/passwords/sign-in": { json: Schemas["PasswordSignIn"]; answer: Schemas["PasswordSession"] };
  "POST /v1/passwords/link": { json: Schemas["PasswordLinkToken"]; answer: Schemas["PasswordAccount"] };
  "POST /v1/passwords/choice": { json: Schemas["PasswordChoice"]; answer: Schemas["PasswordAccount"] };
  "GET /v1/passwords": { answer: Schemas["PasswordAccountList"] };
  "POST /v1/users/{name}/invitation": { params: { name: string }; json: Schemas["PasswordInvitation"]; answer: Schemas["PasswordLink"] };
  "POST /v1/users/{name}/password-reset": { params: { name: string }; json: Schemas["PasswordReset"]; answer: Schemas["PasswordLink"] };
  "DELETE /v1/users/{name}/password": { params: { name: string }; answer: Schemas["DisabledPassword"] };
  "GET /v1/account": { answer: Schemas["PasswordAccount"] };
  "PUT /v1/account/password": { json: Schemas["PasswordChange"]; answer: Schemas["PasswordAccount"] };
  "POST /v1/account/totp-keys": { answer: Schemas["TotpKey"] };
  "PUT /v1/account/totp": { json: Schemas["TotpEnrolment"]; answer: Schemas["PasswordAccount"] };
  "POST /v1/account/totp-removal": { json: Schemas["TotpRemoval"]; answer: Schemas["PasswordAccount"] };
  "POST /v1/account/tokens": { json: Schemas["OwnTokenRequest"]; answer: Schemas["IssuedToken"] };
  "GET /v1/devices/{name}/metrics": { params: { name: string }; query?: { since?: string; until?: string; limit?: number }; answer: Schemas["DeviceSeriesList"] };
  "GET /v1/devices/{name}/timeline": { params: { name: string }; query?: { since?: string; until?: string; limit?: number }; answer: Schemas["DeviceRecordList"] };
  "POST /v1/device-tokens": { json: Schemas["DeviceTokenRequest"]; answer: Schemas["IssuedDeviceToken"] };
  "GET /v1/device-tokens": { answer: Schemas["DeviceTokenList"] };
  "DELETE /v1/device-tokens/{id}": { params: { id: string }; answer: Schemas["DeviceToken"] };
  "GET /v1/device-discoveries": { answer: Schemas["DeviceDiscoveries"] };
  "POST /v1/devices/{name}/credentials": { params: { name: string }; json: { request?: string | null }; answer: Schemas["DeviceCredential"] };
  "DELETE /v1/devices/{name}/credentials": { params: { name: string }; answer: { name: string } };
  "GET /v1/devices/{name}/state": { params: { name: string }; answer: Schemas["DeviceState"] };
  "POST /v1/devices/{name}/shell": { params: { name: string }; json: { line: string }; answer: Schemas["DeviceShellResult"] };
  "POST /v1/devices/{name}/control": { params: { name: string }; json: { action: "reboot" | "restart" | "rotateKey" | "setTime"; force?: boolean | null }; answer: { action: string } };
  "POST /v1/devices/{name}/commands": { params: { name: string }; json: Schemas["DeviceCommandRequest"]; answer: Schemas["DeviceCommand"] };
  "GET /v1/devices/{name}/commands": { params: { name: string }; answer: Schemas["DeviceCommandList"] };
  "GET /v1/services": { query?: { name?: string }; answer: { items: Array<{ name: string; cell: string; network?: string; port: number; protocol: "tcp" | "udp"; addresses: Array<string>; published: Array<string>; healthy: boolean; since: string; message?: string }> } };
  "GET /v1/{kinds}/{name}/history": { params: { kinds: string; name: string }; query?: { since?: string; until?: string; period?: string; points?: number }; answer: Schemas["History"] };
  "GET /v1/host/history": { query?: { since?: string; until?: string; period?: string; points?: number }; answer: Schemas["History"] };
  "GET /v1/host/update": { answer: Schemas["HostUpdate"] };
  "POST /v1/host/update": { json: Schemas["HostUpdateRequest"]; answer: Schemas["HostUpdate"] };
  "POST /v1/host/update/confirm": { answer: Schemas["HostUpdate"] };
  "POST /v1/host/update/rollback": { answer: Schemas["HostUpdate"] };
  "GET /v1/images": { answer: { items: Array<Schemas["Image"]> } };
  "POST /v1/images": { query?: { name?: string; file?: string; path?: string }; body?: Body; answer: Schemas["Image"] };
  "GET /v1/images/{name}": { params: { name: string }; answer: Schemas["Image"] };
  "DELETE /v1/images/{name}": { params: { name: string }; query?: { purge?: boolean }; answer: Schemas["Image"] };
  "POST /v1/images/{name}/tags": { params: { name: string }; json: { name: string }; answer: Schemas["Image"] };
  "GET /v1/images/{name}/configuration": { params: { name: string }; answer: Record<string, unknown> };
  "GET /v1/images/{name}/history": { params: { name: string }; answer: Schemas["ImageHistory"] };
  "GET /v1/image-updates": { query?: { selector?: string }; answer: Schemas["ImageUpdateList"] };
  "POST /v1/image-prunes": { answer: Schemas["ImagePrune"] };
  "POST /v1/jobs/{name}/control": { params: { name: string }; json: { action: "run" | "start" | "stop" | "restart" }; answer: Resource };
  "POST /v1/machines/{name}/control": { params: { name: string }; json: { action: "start" | "stop" | "restart" | "pause" | "resume" | "hibernate" | "wake" }; answer: Resource };
  "GET /v1/machines/{name}/state": { params: { name: string }; answer: Resource };
  "GET /v1/machinesnapshots/{name}/state": { params: { name: string }; answer: Resource };
  "GET /v1/version": { answer: Schemas["Version"] };
  "GET /v1/users": { answer: Schemas["UserList"] };
  "POST /v1/users": { json: Schemas["NewUser"]; answer: Schemas["User"] };
  "GET /v1/connections": { answer: Schemas["OpenConnections"] };
  "DELETE /v1/connections/{id}": { params: { id: string }; answer: undefined };
  "PUT /v1/users/{name}": { params: { name: string }; json: Schemas["UserRoles"]; answer: Schemas["User"] };
  "DELETE /v1/users/{name}": { params: { name: string }; query?: { stop?: boolean }; answer: Schemas["RemovedUser"] };
  "GET /v1/users/{name}/workloads": { params: { name: string }; answer: Schemas["UserWorkloadList"] };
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
  "GET /v1/identities/workload-keys": { answer: Record<string, unknown> };
  "GET /v1/identities/daemon": { answer: Schemas["DaemonCertificates"] };
  "POST /v1/identities/daemon": { json: Schemas["Rotation"]; answer: Schemas["DaemonCertificates"] };
  "GET /v1/identities/upstream": { answer: Schemas["Upstream"] };
  "PUT /v1/identities/upstream": { json: Schemas["UpstreamCertificates"]; answer: Schemas["Upstream"] };
  "DELETE /v1/identities/upstream": { answer: Schemas["Upstream"] };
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
  "GET /v1/{kinds}/{name}/relations": { params: { kinds: string; name: string }; answer: Schemas["Relations"] };
  "GET /v1/workloads": { query?: { selector?: string; all?: boolean }; answer: Schemas["WorkloadList"] };
  "GET /v1/other-owners": { query?: { kinds?: string; selector?: string }; answer: Schemas["OwnerList"] };
  "GET /v1/workloads/{name}": { params: { name: string }; query: { verb: "logs" | "exec" | "copy" | "ports" | "start" | "stop" | "restart" | "scale" | "usage" | "events"; kind?: string }; answer: Schemas["WorkloadMatch"] };
  "PUT /v1/{kinds}/{name}/files": { params: { kinds: string; name: string }; query: { container?: string; path: string; user?: string; name?: string; keepOwners?: boolean }; body?: Body; answer: undefined };
  "POST /v1/{kinds}/{name}/control": { params: { kinds: string; name: string }; json: { action: string }; answer: Record<string, unknown> };
  "POST /v1/{kinds}/{name}/scale": { params: { kinds: string; name: string }; json: { replicas: number; shareVolumes?: boolean }; answer: Resource };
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
  "GET /v1/swarms/{name}/initiatives": { params: { name: string }; answer: { items: Array<Schemas["InitiativeSummary"]>; height: number; stale?: boolean } };
  "POST /v1/swarms/{name}/initiatives": { params: { name: string }; json: { initiative: unknown; ballot?: Schemas["Ballot"] }; answer: Schemas["Initiative"] };
  "GET /v1/swarms/{name}/initiatives/{id}": { params: { name: string; id: number }; answer: Schemas["Initiative"] };
  "DELETE /v1/swarms/{name}/initiatives/{id}": { params: { name: string; id: number }; answer: Schemas["Initiative"] };
  "POST /v1/swarms/{name}/initiatives/{id}/ballots": { params: { name: string; id: number }; json: Schemas["Ballot"]; answer: Schemas["Initiative"] };
  "GET /v1/swarms/{name}/initiatives/{id}/receipt": { params: { name: string; id: number }; answer: Schemas["Receipt"] };
  "GET /v1/swarms/{name}/tasks": { params: { name: string }; answer: { items: Array<Schemas["SwarmTask"]>; height: number; stale?: boolean } };
  "GET /v1/swarms/{name}/audit": { params: { name: string }; query?: { after?: number; wait?: number }; answer: { items: Array<Schemas["SwarmEvent"]>; height: number; stale?: boolean } };
  "POST /v1/swarms/{name}/join": { params: { name: string }; json: { token: string; listen?: string }; answer: Resource };
  "POST /v1/swarms/{name}/control": { params: { name: string }; json: { action: "suspect" | "rejoin" | "upgrade"; member?: string }; answer: Schemas["SwarmState"] };
  "POST /v1/swarms/{name}/override": { params: { name: string }; json: { reason: string; seconds?: number }; answer: Schemas["SwarmOverride"] };
  "DELETE /v1/swarms/{name}/override": { params: { name: string }; answer: Schemas["SwarmOverride"] };
  "GET /v1/swarms/{name}/agents": { params: { name: string }; answer: Schemas["SwarmAgents"] };
  "GET /v1/swarms/{name}/messages": { params: { name: string }; answer: { items: Array<Schemas["SwarmMessage"]>; height: number; stale?: boolean } };
  "GET /v1/swarms/{name}/discoveries": { params: { name: string }; query?: { limit?: number }; answer: { items: Array<Schemas["SwarmDiscovery"]>; height: number; stale?: boolean } };
  "POST /v1/swarms/{name}/discoveries": { params: { name: string }; answer: Schemas["SwarmList"] };
  "GET /v1/trash": { answer: Schemas["Trash"] };
  "DELETE /v1/trash/{id}": { params: { id: string }; answer: undefined };
  "POST /v1/trash/{id}/restore": { params: { id: string }; query?: { name?: string }; answer: Resource };
  "PUT /v1/volumes/{name}/files": { params: { name: string }; body?: Body; answer: undefined };
  "POST /v1/wires/{name}/values": { params: { name: string }; json?: unknown; body?: Body; answer: Schemas["WireValue"] };
}
