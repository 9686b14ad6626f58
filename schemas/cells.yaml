tags:
  - {name: workloads, description: "Logs, statistics and commands of running workloads"}
paths:
  /v1/processes/{name}/logs:
    get:
      operationId: logs
      tags: [workloads]
      summary: "Output of a process, with history"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/Tail"}
        - {$ref: "#/components/parameters/LogsSince"}
        - {$ref: "#/components/parameters/Stream"}
        - {$ref: "#/components/parameters/Timestamps"}
      responses:
        "200":
          description: "Lines; with `Accept: application/x-ndjson` one `LogEntry` per line"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}}
  /v1/processes/{name}/control:
    post:
      operationId: controlProcess
      tags: [workloads]
      summary: "Start, stop, restart or reload a process"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [action]
              properties:
                action: {type: string, enum: [start, stop, restart, reload]}
      responses:
        "200":
          description: "The resource, with the status that it had before"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/deployments/{name}/control:
    post:
      operationId: controlDeployment
      tags: [workloads]
      summary: "Start, stop, restart or reload the replicas of a deployment"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [action]
              properties:
                action: {type: string, enum: [start, stop, restart, reload]}
      responses:
        "200":
          description: "The resource, with the status that it had before"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/pods/{name}/control:
    post:
      operationId: controlPod
      tags: [workloads]
      summary: "Start, stop, restart or reload the replicas of a pod"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [action]
              properties:
                action: {type: string, enum: [start, stop, restart, reload]}
      responses:
        "200":
          description: "The resource, with the status that it had before"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cells/{name}/exec:
    get:
      operationId: exec
      tags: [workloads]
      summary: "Run a command inside a cell"
      description: "A WebSocket with subprotocol `aether.exec.v1`. The first byte of a binary message is its channel - 0 stdin, 1 stdout, 2 stderr, 3 end of stdin, 4 terminal size (two big-endian 16-bit numbers, columns and rows), 5 exit status (JSON), 6 a signal for the command (one byte)."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Command"}
        - {$ref: "#/components/parameters/TTY"}
        - {$ref: "#/components/parameters/Stdin"}
        - {$ref: "#/components/parameters/Columns"}
        - {$ref: "#/components/parameters/Rows"}
        - {$ref: "#/components/parameters/ExecUser"}
        - {$ref: "#/components/parameters/ExecDirectory"}
        - {$ref: "#/components/parameters/ExecEnvironment"}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
    post:
      operationId: runInCell
      tags: [workloads]
      summary: "Run a command inside a cell, without a WebSocket"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: command, in: query, description: "Program and arguments; repeat the parameter for each", schema: {type: array, maxItems: 256, items: {type: string}}}
        - {$ref: "#/components/parameters/ExecUser"}
        - {$ref: "#/components/parameters/ExecDirectory"}
        - {$ref: "#/components/parameters/ExecEnvironment"}
      requestBody: {description: "Its standard input", content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {$ref: "#/components/responses/CommandOutput"}
  /v1/cells/{name}/port-forward:
    get:
      operationId: forwardPort
      tags: [workloads]
      summary: "Connect to a TCP port inside a cell"
      description: "A WebSocket with subprotocol `aether.port-forward.v1`, for one connection to 127.0.0.1, or else ::1, in the cell. The daemon first sends a text message - `{}` when it has connected, or an error. From then on binary messages are the connection's bytes, and an empty one ends a direction. The client closes the WebSocket when both have ended."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: port, in: query, required: true, schema: {type: integer, minimum: 1, maximum: 65535}}
        - {name: outside, in: query, description: "The connection is for a client on another machine, and does not come from loopback", schema: {type: boolean}}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/cells/{name}/files:
    get:
      operationId: readCellFiles
      tags: [workloads]
      summary: "A file or directory of a cell as a tar archive"
      description: "Names begin with the last part of `path`. Devices, sockets, /proc and /sys are left out."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: path, in: query, required: true, description: "Path in the cell", schema: {type: string, minLength: 1}}
        - {name: user, in: query, description: "Who reads, as USER or USER:GROUP; absent - user 0", schema: {type: string}}
        - {name: followLink, in: query, description: "Follow `path` if it is a symbolic link", schema: {type: boolean}}
      responses:
        "200":
          description: "The archive; after a failure it ends without its last chunk"
          content: {application/x-tar: {schema: {type: string, format: binary}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    put:
      operationId: writeCellFiles
      tags: [workloads]
      summary: "Unpack a tar archive in a cell"
      description: "Into `path` if that is a directory; otherwise the one file or directory of the archive becomes `path`."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: path, in: query, required: true, description: "Path in the cell", schema: {type: string, minLength: 1}}
        - {name: user, in: query, description: "Who writes, as USER or USER:GROUP; absent - user 0", schema: {type: string}}
        - {name: name, in: query, description: "Another name for the one file or directory of the archive in a directory `path`", schema: {type: string}}
        - {name: keepOwners, in: query, description: "Keep the archive's owners and set-id bits", schema: {type: boolean}}
      requestBody: {required: true, content: {application/x-tar: {schema: {type: string, format: binary}}}}
      responses:
        "204":
          description: "The files have been written"
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/runs:
    get:
      operationId: run
      tags: [workloads]
      summary: "Create a cell and run one command in it"
      description: "A WebSocket like that of `exec`. The client first sends a text message - JSON with `name`, and the specifications `cell` and `process` - and nothing else until it gets channel 7. When the command has ended, the cell gives up its ports, or is deleted if it has `autoRemove`."
      parameters:
        - {$ref: "#/components/parameters/TTY"}
        - {$ref: "#/components/parameters/Stdin"}
        - {$ref: "#/components/parameters/Columns"}
        - {$ref: "#/components/parameters/Rows"}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/events:
    get:
      operationId: processEvents
      tags: [workloads]
      summary: "Recent changes of phases; with `follow` signals, starts and exits of processes from now on"
      parameters:
        - {$ref: "#/components/parameters/Follow"}
        - {name: cell, in: query, description: "Only this cell and the cells in it", schema: {type: string}}
      responses:
        "200":
          description: "One JSON object per line, with `time` and `type`"
          content: {application/x-ndjson: {schema: {type: string}}}
components:
  responses:
    CommandOutput:
      description: "The output as it is written; closing the connection kills the command. As text, both streams, and a last line `aether: …` if the command has failed. As JSON, lines with `stdout` or `stderr` in Base64, and a last one with `code`, `signal` or `error`."
      content:
        text/plain: {schema: {type: string}}
        application/x-ndjson: {schema: {type: string}}
  parameters:
    Columns: {name: columns, in: query, description: "Initial width of the terminal", schema: {type: integer, minimum: 1, maximum: 65535, default: 80}}
    Rows: {name: rows, in: query, description: "Initial height of the terminal", schema: {type: integer, minimum: 1, maximum: 65535, default: 24}}
    LogsSince: {name: since, in: query, description: "Only lines since this time (RFC 3339, UTC)", schema: {type: string, format: date-time, maxLength: 30}}
    Stream: {name: stream, in: query, description: Which output stream, schema: {type: string, enum: [stdout, stderr, all], default: all}}
    Command: {name: command, in: query, required: true, description: "Program and arguments; repeat the parameter for each", style: form, explode: true, schema: {type: array, minItems: 1, maxItems: 256, items: {type: string}}}
    TTY: {name: tty, in: query, description: Allocate a terminal, schema: {type: boolean, default: false}}
    Stdin: {name: stdin, in: query, description: The client sends standard input, schema: {type: boolean, default: false}}
    ExecUser: {name: user, in: query, description: "USER or USER:GROUP, by name or number", schema: {type: string}}
    ExecDirectory: {name: directory, in: query, description: Working directory, schema: {type: string}}
    ExecEnvironment: {name: env, in: query, description: "NAME=VALUE; repeat the parameter for each", style: form, explode: true, schema: {type: array, items: {type: string, pattern: "^[^=]+="}}}
