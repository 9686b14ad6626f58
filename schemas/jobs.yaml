paths:
  /v1/jobs/{name}/control:
    post:
      operationId: controlJob
      tags: [jobs]
      summary: "Start a run of a job now, even if it is suspended"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [run]}}}}}}
      responses:
        "200": {description: "The job; the new run is its `status.lastRun`", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
