paths:
  /v1/backups/{name}/runs:
    get:
      operationId: listBackupRuns
      tags: [backups]
      summary: "List the backups in the repository (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "In the order in which they were made", content: {application/json: {schema: {$ref: "#/components/schemas/BackupRuns"}}}}
    post:
      operationId: runBackup
      tags: [backups]
      summary: "Back up all nodes now (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: acceptMissing, in: query, description: "Give up host directories and disks that only earlier backups have", schema: {type: boolean}}
      responses:
        "200": {description: "Progress lines, then a line with the result or error", content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/BackupProgress"}}}}
  /v1/backups/{name}/cancellations:
    post:
      operationId: cancelBackup
      tags: [backups]
      summary: "Cancel the running backup, and wait for its after hooks (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "The run that has ended", content: {application/json: {schema: {$ref: "#/components/schemas/BackupRun"}}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/backups/{name}/verifications:
    post:
      operationId: verifyBackup
      tags: [backups]
      summary: "Read and check all data in the repository (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "Progress lines, then a line with the result or error", content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/BackupProgress"}}}}
  /v1/backups/{name}/restores:
    post:
      operationId: restoreFromBackup
      tags: [backups]
      summary: "Restore one resource with its data, or a host path (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BackupRestore"}}}}
      responses:
        "200": {description: "Progress lines, then a line with the result or error", content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/BackupProgress"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
components:
  schemas:
    BackupProgress:
      type: object
      properties:
        progress: {type: string, description: "The current step. A line that contains \"warning: \" tells of a difficulty instead."}
        result: {type: object, description: "The run as in status.lastRun, the restored resource, or a RestoredPath"}
        error: {type: object}
    BackupRuns:
      type: object
      required: [items, problems]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, complete]
            properties:
              id: {type: string, description: "Start time in UTC, such as 20270131-020000"}
              complete: {type: boolean}
              node: {type: string}
        problems: {type: array, items: {type: string}, description: "Repositories that could not be read"}
    BackupRestore:
      type: object
      additionalProperties: false
      description: "Either kind and name, or path."
      properties:
        kind: {type: string, enum: [Volume, Machine, MachineSnapshot, Agent, Cell, App, Automaton]}
        name: {type: string}
        owner: {type: string}
        path: {type: string, description: "The absolute path of a host directory or file"}
        as: {type: string, description: "Restore it under this name, or to this path"}
        from: {type: string, description: "ID of the backup. Default: the one that was made last"}
        node: {type: string, description: "Node that it was on. Default: its current node, or the only one whose backup has it"}
        onto: {type: string, description: "Node to restore it onto. Default: the node that it was on if that is connected, or the leader"}
    RestoredPath:
      type: object
      required: [path]
      properties:
        path: {type: string}
        node: {type: string}
    BackupRun:
      type: object
      required: [id, startedAt, finishedAt, addedBytes, pauseMilliseconds, problems, warnings]
      properties:
        id: {type: string}
        startedAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        addedBytes: {type: integer}
        pauseMilliseconds: {type: integer, description: "The longest pause of a workload"}
        problems: {type: array, items: {type: string}}
        warnings: {type: array, items: {type: string}}
        leftOut: {type: array, items: {type: string}, description: "Data that is neither saved nor excluded"}
        cancelled: {type: boolean}
    BackupResourceStatus:
      description: "Phases: Ready, Running, Degraded, Stopped"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            lastRun: {$ref: "#/components/schemas/BackupRun"}
            lastSuccessAt: {type: string, format: date-time}
            nextRunAt: {type: string, format: date-time}
            runningSince: {type: string, format: date-time, description: "The start of the run that is in progress"}
            repositories: {type: array, items: {type: string}, description: "Repositories that have been written to"}
