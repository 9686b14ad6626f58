paths:
  /v1/volumes/{name}/files:
    get:
      operationId: backUpVolume
      tags: [workloads]
      summary: "All files of a volume as a tar archive"
      description: "After a failure the response ends without its last chunk."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: pause, in: query, description: "Pause the cells that can write to the volume during the download", schema: {type: boolean}}
      responses:
        "200":
          description: "A POSIX archive with owners, modes, extended attributes, hard links and holes"
          content: {application/x-tar: {schema: {type: string, format: binary}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    put:
      operationId: restoreVolume
      tags: [workloads]
      summary: "Replace all files of a volume with those in a tar archive"
      description: "The replacement is atomic. The volume must not be mounted by any cell."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/x-tar: {schema: {type: string, format: binary}}}}
      responses:
        "204":
          description: "The files are on the disk"
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
components:
  schemas:
    VolumeResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            size: {type: integer, description: "Bytes; absent without a limit"}
            sharedByDefault: {type: boolean, default: false, description: "Whether the volume was created before spec.shared existed"}
            used: {type: integer, description: "Bytes"}
            free: {type: integer, description: "Bytes"}
            diskPressure: {type: string}
            users: {type: array, items: {type: string}, description: "What mounts it: the name of a cell, `machine NAME` or `agent NAME`"}
