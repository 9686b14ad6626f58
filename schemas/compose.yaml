paths:
  /v1/compose/plans:
    post:
      operationId: planCompose
      tags: [compose]
      summary: "Work out the requests that deploy, start, stop, restart or remove a Compose project"
      description: >-
        Changes nothing. The client pulls the images, asks again if there were any, and then carries out the steps in order.
        Only the files and variables in the request exist; the daemon reads none of its own.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ComposeRequest"}}}
      responses:
        "200":
          description: "The plan. If a finding is an error, it has no steps."
          content: {application/json: {schema: {$ref: "#/components/schemas/ComposePlan"}}}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
  /v1/compose/projects/{project}/services/{service}:
    get:
      operationId: checkComposeService
      tags: [compose]
      summary: "Tell whether a service has reached the condition that a step waits for"
      parameters:
        - {name: project, in: path, required: true, schema: {type: string}}
        - {name: service, in: path, required: true, schema: {type: string}}
        - {name: condition, in: query, schema: {type: string, enum: [service_started, service_healthy, service_completed_successfully], default: service_started}}
        - {name: stage, in: query, description: "The stage in the previous answer", schema: {type: string}}
        - {name: waited, in: query, description: "Milliseconds since that stage was first reported; the wait fails when a stage takes too long", schema: {type: integer, minimum: 0, maximum: 1000000000000}}
      responses:
        "200":
          description: "Its progress"
          content: {application/json: {schema: {$ref: "#/components/schemas/ComposeProgress"}}}
components:
  schemas:
    ComposeRequest:
      type: object
      additionalProperties: false
      required: [action]
      properties:
        action: {type: string, enum: [up, start, stop, restart, down]}
        name: {type: string, maxLength: 253, description: "The project. With up, it defaults to the name in the file."}
        files:
          type: array
          maxItems: 256
          description: "With up: compose.yaml, and the files that it refers to, such as .env or compose.override.yaml"
          items:
            type: object
            additionalProperties: false
            required: [path]
            properties:
              path: {type: string, maxLength: 1024, description: "Relative to the project's directory"}
              text: {type: string}
              base64: {type: string, description: "Instead of text, for binary content"}
        variables: {type: object, additionalProperties: {type: string}, description: "With up: they override those in .env, as a shell's do"}
        profiles: {type: array, items: {type: string}, description: "With up: the active profiles"}
        removeOrphans: {type: boolean, description: "With up: delete the services that are no longer in the file"}
        services: {type: array, items: {type: string}, description: "With start, stop and restart: only these. Default: all."}
        volumes: {type: boolean, description: "With down: also delete the volumes, with their data"}
    ComposePlan:
      type: object
      required: [name, set, findings, unsetVariables, orphans, pulls, results, steps]
      properties:
        name: {type: string, description: "The project"}
        set: {type: string, description: "The parameter `set` for /v1/apply"}
        findings: {type: array, items: {$ref: "#/components/schemas/ComposeFinding"}}
        unsetVariables: {type: array, items: {type: string}, description: "Variables that the file uses and that have no value"}
        orphans: {type: array, items: {type: string}, description: "Services that exist but are no longer in the file"}
        pulls: {type: array, items: {type: string}, description: "Images to pull first. Their volumes and health checks can change the plan."}
        results: {type: array, items: {type: object}, description: "The results of a dry run of /v1/apply, for all resources"}
        steps: {type: array, items: {$ref: "#/components/schemas/ComposeStep"}}
    ComposeFinding:
      type: object
      required: [severity, message]
      properties:
        severity: {type: string, enum: [error, warning]}
        message: {type: string}
        file: {type: string}
        line: {type: integer}
        field: {type: string, description: "Such as services.web.ports[0]"}
    ComposeStep:
      type: object
      required: [action]
      properties:
        action:
          type: string
          enum: [apply, delete, start, stop, restart, wait]
          description: "start, stop and restart are actions of the route `control`. The next step follows once this one has taken effect."
        resources: {type: array, items: {$ref: "#/components/schemas/Manifest"}, description: "With apply. Secrets are in plain text."}
        targets: {type: array, items: {$ref: "#/components/schemas/Reference"}, description: "With delete, start, stop and restart"}
        seconds: {type: integer, description: "With targets: how long they may take"}
        service: {type: string, description: "The service that the step is about; with wait, the one to wait for"}
        condition: {type: string, description: "With wait"}
        dependent: {type: string, description: "With wait: the service that starts afterwards"}
        optional: {type: boolean, description: "With wait: go on even if it fails"}
    ComposeProgress:
      type: object
      required: [state, message, stage]
      properties:
        state: {type: string, enum: [reached, waiting, failed]}
        message: {type: string, description: "After a failure, it ends with the last lines of the service's log"}
        stage: {type: string}
