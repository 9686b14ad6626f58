tags:
  - {name: rollouts, description: "Firmware, its rollouts, and tokens of DDI targets"}
paths:
  /v1/firmware-artifacts:
    post:
      operationId: uploadFirmware
      tags: [rollouts]
      summary: "Upload a firmware file"
      description: "A file that no Firmware refers to is removed after a day."
      requestBody: {required: true, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "201":
          description: "The value for `spec.source.artifact`"
          content: {application/json: {schema: {type: object, required: [artifact, size], properties: {artifact: {type: string}, size: {type: integer}}}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/rollouts/{name}/devices:
    get:
      operationId: rolloutDevices
      tags: [rollouts]
      summary: "The devices of a rollout, in update order"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: state, in: query, description: "Only devices in this state, or those that have failed", schema: {type: string, enum: [Waiting, Sending, Installing, Soaking, Updated, Current, Skipped, Reverting, Reverted, Stranded, Failed]}}
        - {name: offset, in: query, schema: {type: integer, minimum: 0, maximum: 1000000, default: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 500}}
      responses:
        "200": {description: "Devices", content: {application/json: {schema: {$ref: "#/components/schemas/RolloutDeviceList"}}}}
  /v1/rollouts/{name}/control:
    post:
      operationId: controlRollout
      tags: [rollouts]
      summary: "Pause, resume or abort a rollout"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [pause, resume, abort]}}}}}}
      responses:
        "200": {description: "The rollout with its new specification", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/firmware-tokens:
    get:
      operationId: listFirmwareTokens
      tags: [rollouts]
      summary: "The tokens of DDI targets and gateways, without their secrets"
      responses:
        "200":
          description: "Tokens"
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/FirmwareToken"}}}}}}
    post:
      operationId: createFirmwareToken
      tags: [rollouts]
      summary: "A token for hawkBit's device API (DDI)"
      description: "With `device` a target token, which replaces the previous one; the device is created if it does not exist. With `gateway` a token for any target; unknown ones are created with the labels."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                device: {type: string, nullable: true}
                gateway: {type: boolean, nullable: true}
                labels: {type: object, nullable: true, additionalProperties: {type: string}}
      responses:
        "201": {description: "The token, which is shown only now", content: {application/json: {schema: {$ref: "#/components/schemas/FirmwareToken"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/firmware-tokens/{id}:
    delete:
      operationId: revokeFirmwareToken
      tags: [rollouts]
      summary: "Revoke a token of a DDI target or gateway"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: "The token that was revoked", content: {application/json: {schema: {$ref: "#/components/schemas/FirmwareToken"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
components:
  schemas:
    RolloutDeviceList:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/RolloutDevice"}}
        total: {type: integer, description: "Total number of matching devices"}
    RolloutDevice:
      type: object
      required: [name, state, failed, message, since]
      properties:
        name: {type: string}
        state: {type: string, enum: [Waiting, Sending, Installing, Soaking, Updated, Current, Skipped, Reverting, Reverted, Stranded]}
        failed: {type: boolean, description: "Whether it counts against `spec.maxFailures`"}
        message: {type: string}
        since: {type: string}
        stage: {type: integer, description: "Stage number, starting at 1; absent until its update starts"}
        from: {type: string, description: "The version that it ran before"}
        sent: {type: integer, description: "Bytes sent in the current transfer"}
        size: {type: integer, description: "Size of the current transfer, which may be a delta"}
    FirmwareToken:
      type: object
      required: [id, createdAt]
      properties:
        id: {type: string}
        createdAt: {type: string}
        device: {type: string, description: "Absent for a gateway"}
        labels: {$ref: "#/components/schemas/Labels"}
        token: {type: string}
        url: {type: string, description: "Base URL of the device API on this host"}
    FirmwareResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            version: {type: string}
            format: {type: string, description: "image, or any other file"}
            sha256: {type: string, description: "Absent until its file has been read"}
            securityCounter: {type: integer, default: 0}
            board: {type: string, description: "The board that the image names, if it names one"}
            size: {type: integer}
            sha1: {type: string}
            md5: {type: string}
    RolloutResourceStatus:
      description: "Phases: Pending, Running, Paused, Completed, Withdrawing, Withdrawn, Failed"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            version: {type: string}
            stage: {type: integer, description: "Current stage, starting at 1"}
            progress: {type: string, description: "Updated devices, such as 3/10"}
            devices: {type: object, additionalProperties: {type: integer}, description: "Device counts: total, failed, and by state"}
            stages:
              type: array
              items:
                type: object
                required: [size, updating, updated, failed, reverted]
                properties:
                  size: {type: integer}
                  updating: {type: integer}
                  updated: {type: integer}
                  failed: {type: integer}
                  reverted: {type: integer}
            startedAt: {type: string, format: date-time}
            finishedAt: {type: string, format: date-time}
