paths:
  /v1/host/update:
    get:
      operationId: hostUpdate
      tags: [service]
      summary: "State of the host update"
      responses:
        "200":
          description: "The state"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/HostUpdate"}}}
    post:
      operationId: beginHostUpdate
      tags: [service]
      summary: "Download an update of the host, verify it, and prepare it for the next start"
      description: "Requires the role `admin`. Its progress is reported in the state; nothing is restarted."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/HostUpdateRequest"}}
      responses:
        "202":
          description: "The update has started"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/HostUpdate"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/host/update/confirm:
    post:
      operationId: confirmHostUpdate
      tags: [service]
      summary: "Confirm the version of the host that is on trial"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The state"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/HostUpdate"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/host/update/rollback:
    post:
      operationId: rollbackHostUpdate
      tags: [service]
      summary: "Return to the previous version at the next start"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The state"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/HostUpdate"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/ota/status:
    get:
      operationId: firmwareStatus
      tags: [reference]
      summary: "The running version"
      responses:
        "200":
          description: "The running version"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/FirmwareStatus"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/ota/status:
    get:
      operationId: olderFirmwareStatus
      tags: [reference]
      summary: "The running version, for older tools"
      responses:
        "200":
          description: "The running version"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/FirmwareStatus"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/ota/upload:
    post:
      operationId: firmwareUpload
      tags: [reference]
      summary: "Not supported; use `/v1/host/update`"
      responses:
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /api/v1/ota/confirm:
    post:
      operationId: firmwareConfirm
      tags: [reference]
      summary: "Confirm the version of the host that is on trial; requires the role admin"
      responses:
        "200":
          description: "The running version"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/FirmwareStatus"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /api/ota/confirm:
    post:
      operationId: olderFirmwareConfirm
      tags: [reference]
      summary: "Confirm the version of the host that is on trial; requires the role admin"
      responses:
        "200":
          description: "The running version"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/FirmwareStatus"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /upload:
    post:
      operationId: olderFirmwareUpload
      tags: [reference]
      summary: "Not supported; use `/v1/host/update`"
      responses:
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
components:
  schemas:
    FirmwareStatus:
      type: object
      required: [state, percent, running_version]
      properties: {state: {type: string, enum: [idle]}, percent: {type: integer}, running_version: {type: string}}
    HostUpdateRequest:
      type: object
      additionalProperties: false
      required: [url]
      properties:
        url: {type: string, minLength: 9, maxLength: 2048, pattern: "^https://"}
    HostUpdate:
      type: object
      required: [state, running, enabled]
      properties:
        state: {type: string, enum: [idle, receiving, validating, installing, ready, onTrial, confirmed, rolledBack, failed]}
        running: {type: string, description: "Version of the daemon"}
        release: {type: string, description: "Version that the state refers to"}
        previous: {type: string, description: "The version after a rollback, or `installed`"}
        percent: {type: integer, minimum: 0, maximum: 100}
        reason: {type: string}
        enabled: {type: boolean, description: "Whether there is a key that may sign updates"}
