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
  schemas:
    CellResourceStatus:
      description: "Phases: Pending, Creating, Running, Paused, Degraded, Failed, Stopping, Stopped, Terminating"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            readyAt: {type: string, format: date-time, description: "When the cell was created on the node"}
            addresses: {type: array, items: {type: string}}
            processes: {type: object, required: [total, running], properties: {total: {type: integer}, running: {type: integer}}}
            backups: {type: array, items: {type: string}, description: "The backups for which it is paused"}
            layer: {type: string, description: "Set while it has files that it has written over its image"}
            ports: {type: array, items: {$ref: "#/components/schemas/PortClaim"}}
            restarts: {type: integer, default: 0, description: "Of all that runs in it"}
    ReachedLimit:
      description: "The limit for which a process was killed"
      type: object
      required: [kind, field]
      properties:
        kind: {type: string, description: "Of the resource that sets it"}
        field: {type: string}
        bytes: {type: integer}
    ProcessExit:
      description: "How a run has ended"
      type: object
      required: [reason, summary, finishedAt, message]
      properties:
        reason: {type: string, enum: [Completed, Error, Signaled, OOMKilled, Stopped, Unhealthy, StartFailed, Lost]}
        summary: {type: string, description: "For tables, such as 0 or SIGSEGV"}
        exitCode: {type: integer}
        signal: {type: string}
        limit: {$ref: "#/components/schemas/ReachedLimit"}
        pid: {type: integer}
        startedAt: {type: string, format: date-time, description: "Absent if it never ran"}
        finishedAt: {type: string, format: date-time}
        message: {type: string}
    ProcessResourceStatus:
      description: "Phases: Pending, Starting, Unready, Running, BackOff, Stopping, Stopped, Completed, Failed, Terminating"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            pid: {type: integer, description: "While it runs"}
            startedAt: {type: string, format: date-time}
            finishedAt: {type: string, format: date-time}
            exitCode: {type: integer}
            signal: {type: string}
            limit: {$ref: "#/components/schemas/ReachedLimit"}
            droppedOutputBytes: {type: integer, default: 0, description: "Lost because the log could not be written"}
            restarts: {type: integer, default: 0, description: "Since its specification last changed"}
            outOfMemoryKills: {type: integer, default: 0}
            nextRestartAt: {type: string, format: date-time}
            lastExit: {$ref: "#/components/schemas/ProcessExit"}
            history:
              type: object
              required: [quickEnds]
              properties:
                quickEnds: {type: integer}
                fingerprint: {type: string}
                variables: {type: string}
                files: {type: string}
              description: "What a restarted daemon continues from"
    ReplicaCounts:
      type: object
      required: [wanted, ready, updated, summary, cells]
      properties:
        wanted: {type: integer}
        ready: {type: integer}
        updated: {type: integer, description: "Of the current revision"}
        summary: {type: string, description: "Such as 2/3"}
        cells: {type: array, items: {type: string}}
    Revision:
      type: object
      required: [revision, createdAt, cause, outcome, version, template]
      properties:
        revision: {type: integer}
        createdAt: {type: string, format: date-time}
        cause: {type: string}
        outcome: {type: string, enum: [RollingOut, Complete, RolledBack, Superseded]}
        version: {type: string, description: "Identifies all that its replicas are made from"}
        template: {type: string, description: "A name in templates"}
        message: {type: string, description: "Why it was rolled back"}
    DeploymentResourceStatus:
      description: "Phases: Pending, Progressing, Running, Degraded, Failed, Stopped, Terminating"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            replicas: {$ref: "#/components/schemas/ReplicaCounts"}
            revision: {type: integer, description: "That of the replicas that are wanted"}
            restartCount: {type: integer, default: 0, description: "Restarts on request"}
            ports: {type: array, items: {$ref: "#/components/schemas/PortClaim"}}
            history: {type: array, items: {$ref: "#/components/schemas/Revision"}, description: "Oldest first"}
            templates: {type: object, additionalProperties: {type: object}, description: "What the revisions have declared"}
    PodResourceStatus:
      description: "Phases as for a deployment, and Completed"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            replicas: {$ref: "#/components/schemas/ReplicaCounts"}
            revision: {type: integer, description: "That of the replicas that are wanted"}
            restartCount: {type: integer, default: 0, description: "Restarts on request"}
            ports: {type: array, items: {$ref: "#/components/schemas/PortClaim"}}
            restarts: {type: integer, default: 0, description: "Of all containers"}
            addresses: {type: array, items: {type: string}}
            instances:
              type: object
              additionalProperties:
                type: object
                required: [ready, addresses, containers]
                properties:
                  ready: {type: boolean}
                  addresses: {type: array, items: {type: string}}
                  containers:
                    type: object
                    additionalProperties:
                      type: object
                      required: [phase, restarts]
                      properties:
                        phase: {type: string}
                        restarts: {type: integer}
                        message: {type: string}
                        lastExit: {type: object, properties: {summary: {type: string}, exitCode: {type: integer}, finishedAt: {type: string, format: date-time}}}
              description: "The replicas, by name"
            history: {type: array, items: {$ref: "#/components/schemas/Revision"}, description: "Oldest first"}
            templates: {type: object, additionalProperties: {type: object}, description: "What the revisions have declared"}
    NetworkResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            range: {type: string}
            gateway: {type: string}
            range6: {type: string}
            gateway6: {type: string}
            memberCount: {type: integer, default: 0}
            members: {type: array, items: {type: object, required: [name], properties: {name: {type: string}, address: {type: string}, address6: {type: string}}}}
    ProcessEvent:
      description: "A line of GET /v1/events"
      type: object
      required: [time, type]
      properties:
        time: {type: string, format: date-time}
        type: {type: string, description: "fork, start, exit, signal, oom or phase; others are notices about the stream"}
        cell: {type: string}
        process: {type: string}
        message: {type: string}
        program: {type: string}
        pid: {type: integer}
        cellPid: {type: integer}
        parent: {type: integer}
        exitCode: {type: integer}
        signal: {type: string}
        sender: {type: integer}
