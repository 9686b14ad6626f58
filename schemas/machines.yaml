tags:
  - {name: machines, description: "Virtual machines and their snapshots"}
paths:
  /v1/machines/{name}/control:
    post:
      operationId: controlMachine
      tags: [machines]
      summary: "Set `spec.state`, or reboot"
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
              properties: {action: {type: string, enum: [start, stop, restart, pause, resume, hibernate, wake]}}
      responses:
        "200":
          description: The resource
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/machines/{name}/state:
    get:
      operationId: awaitMachine
      tags: [machines]
      summary: "Wait up to one second for a machine's spec to take effect or fail"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: The resource
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
  /v1/machinesnapshots/{name}/state:
    get:
      operationId: awaitMachineSnapshot
      tags: [machines]
      summary: "Wait up to one second for a snapshot to become ready or fail"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: The resource
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
  /v1/machines/{name}/logs:
    get:
      operationId: machineLogs
      tags: [machines]
      summary: "Output of the machine's process, or of its console"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/Tail"}
        - {$ref: "#/components/parameters/LogsSince"}
        - {$ref: "#/components/parameters/Stream"}
        - {$ref: "#/components/parameters/Timestamps"}
        - {$ref: "#/components/parameters/Previous"}
        - {name: console, in: query, description: "Return the console output even if the machine has a process", schema: {type: boolean, default: false}}
      responses:
        "200":
          description: "Lines, as for processes"
          content: {text/plain: {schema: {type: string}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/machines/{name}/exec:
    get:
      operationId: machineExec
      tags: [machines]
      summary: "Run a command inside a machine"
      description: "A WebSocket as for cells. It waits for a machine that is starting; the client sends nothing until it gets channel 7."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: command, in: query, description: "Program and arguments; repeat the parameter for each", style: form, explode: true, schema: {type: array, maxItems: 256, items: {type: string}}}
        - {$ref: "#/components/parameters/TTY"}
        - {$ref: "#/components/parameters/Stdin"}
        - {$ref: "#/components/parameters/Columns"}
        - {$ref: "#/components/parameters/Rows"}
        - {$ref: "#/components/parameters/ExecUser"}
        - {$ref: "#/components/parameters/ExecDirectory"}
        - {$ref: "#/components/parameters/ExecEnvironment"}
        - {name: entrypoint, in: query, description: "`command` is optional, and follows the image's entry point", schema: {type: boolean, default: false}}
        - {name: remove, in: query, description: "Delete the machine afterwards", schema: {type: boolean, default: false}}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
    post:
      operationId: runInMachine
      tags: [machines]
      summary: "Run a command inside a machine, without a WebSocket"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: command, in: query, description: "Program and arguments; repeat the parameter for each", schema: {type: array, maxItems: 256, items: {type: string}}}
        - {$ref: "#/components/parameters/ExecUser"}
        - {$ref: "#/components/parameters/ExecDirectory"}
        - {$ref: "#/components/parameters/ExecEnvironment"}
        - {name: entrypoint, in: query, description: "`command` is optional, and follows the image's entry point", schema: {type: boolean, default: false}}
        - {name: remove, in: query, description: "Delete the machine afterwards", schema: {type: boolean, default: false}}
      requestBody: {description: "Standard input of the command", content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {$ref: "#/components/responses/CommandOutput"}
  /v1/machines/{name}/console:
    get:
      operationId: machineConsole
      tags: [machines]
      summary: "The serial console"
      description: "A WebSocket like that of `exec`; the byte 0x1D (Ctrl-]) ends it."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/machines/{name}/api:
    get:
      operationId: machineAPI
      tags: [machines]
      summary: "A connection to the API of aetherd in the machine"
      description: "A WebSocket like that of `exec`, whose input and output are the bytes of one HTTP connection."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
components:
  schemas:
    MachineSize:
      description: "The size that a machine booted with"
      type: object
      required: [memory, cpus]
      properties:
        at: {type: string, format: date-time}
        memory: {type: integer, description: "Bytes"}
        cpus: {type: integer}
        devices: {type: string, description: "Identifies its disks and mounts"}
    MachineResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            driver: {type: string}
            restarts: {type: integer, default: 0}
            pid: {type: integer}
            lastLoss: {type: object, required: [at, message], properties: {at: {type: string, format: date-time}, message: {type: string}}}
            addresses: {type: array, items: {type: string}}
            accelerator: {type: string, enum: [kvm, emulation]}
            booted: {$ref: "#/components/schemas/MachineSize"}
            saved:
              type: object
              required: [bytes, microseconds, onDisk]
              properties:
                bytes: {type: integer}
                microseconds: {type: integer}
                onDisk: {type: boolean}
              description: "Set while the machine is hibernated"
            process:
              type: object
              required: [startedAt]
              properties:
                startedAt: {type: string, format: date-time}
                finishedAt: {type: string, format: date-time}
                message: {type: string}
                exitCode: {type: integer}
            ports: {type: array, items: {$ref: "#/components/schemas/PortClaim"}}
    MachineSnapshotResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            spares: {type: integer, description: "Clones that are kept ready"}
            version: {type: integer}
            driver: {type: string}
            bytes: {type: integer}
            memory: {type: integer, description: "Bytes"}
            cpus: {type: integer}
            clones:
              type: object
              required: [memory, cpus, booted]
              properties:
                memory: {type: string}
                cpus: {type: integer}
                booted: {$ref: "#/components/schemas/MachineSize"}
                process: {type: object}
                mounts: {type: array, items: {type: object}}
              description: "In a cluster: what its clones inherit"
