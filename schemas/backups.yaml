paths:
  /v1/backups/{name}/runs:
    get:
      operationId: listBackupRuns
      tags: [backups]
      summary: "List the backups in the repository (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "Oldest first", content: {application/json: {schema: {$ref: "#/components/schemas/BackupRuns"}}}}
    post:
      operationId: runBackup
      tags: [backups]
      summary: "Back up all nodes now (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "Progress lines, then a line with the result or error", content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/BackupProgress"}}}}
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
      summary: "Restore one resource with its data (administrators)"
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
        progress: {type: string}
        result: {type: object, description: "The run as in status.lastRun, or the restored resource"}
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
      required: [kind, name]
      properties:
        kind: {type: string, enum: [Volume, Machine, MachineSnapshot, Agent, Cell]}
        name: {type: string}
        owner: {type: string}
        as: {type: string, description: "Restore it under this name"}
        from: {type: string, description: "ID of the backup. Default: the latest"}
        node: {type: string, description: "Node that the resource was on. Default: its current node, or the leader"}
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
    BackupResourceStatus:
      description: "Phases: Ready, Running, Degraded"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            lastRun: {$ref: "#/components/schemas/BackupRun"}
            lastSuccessAt: {type: string, format: date-time}
            nextRunAt: {type: string, format: date-time}
            repositories: {type: array, items: {type: string}, description: "Repositories that have been written to"}
