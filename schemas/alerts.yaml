paths:
  /v1/alerts/{name}/control:
    post:
      operationId: controlAlert
      tags: [alerts]
      summary: "Send one test notification to each receiver of an alert"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [test]}}}}}}
      responses:
        "200": {description: "The result of each delivery", content: {application/json: {schema: {$ref: "#/components/schemas/AlertTest"}}}}
components:
  schemas:
    AlertTest:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [receiver]
            properties:
              receiver: {type: string, enum: [webhook, mail, heartbeat]}
              error: {type: string, description: "Absent if the receiver accepted the notification"}
    AlertReceiver:
      type: object
      properties:
        sentAt: {type: string, format: date-time}
        error: {type: string}
        retryAt: {type: string, format: date-time}
        failures: {type: integer, default: 0}
    AlertResourceStatus:
      description: "Phases: Ready, Firing, Degraded, Stopped"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            firing: {type: integer, default: 0}
            problems:
              type: array
              items:
                type: object
                required: [kind, name, rule, state, message, since, changedAt, told]
                properties:
                  owner: {type: string, description: "Absent for the alert's own owner"}
                  kind: {type: string}
                  name: {type: string}
                  rule: {type: string, enum: [Failed, NotReady, Restarts, OutOfMemory, RolledBack, Phase, DiskPressure, Validation, Vote, VoteExpiring, VoteFailed, Override, NoQuorum, Expiring, Expired, Forbidden, Test]}
                  state: {type: string, enum: [firing, resolved]}
                  message: {type: string}
                  details: {type: string, description: "For a vote: what would change"}
                  since: {type: string, format: date-time}
                  changedAt: {type: string, format: date-time}
                  until: {type: string, format: date-time, description: "When the problem resolves automatically"}
                  told: {type: object, additionalProperties: {type: string, enum: [firing, resolved]}, description: "What each receiver was last notified of. While the recipients of mail differ in that, each has its own entry, mail:ADDRESS."}
            receivers: {type: object, additionalProperties: {$ref: "#/components/schemas/AlertReceiver"}}
            heartbeat:
              type: object
              required: [since]
              properties:
                since: {type: string, format: date-time, description: "When the monitor began to accept heartbeats, or to fail"}
                error: {type: string, description: "Absent if the monitor accepted the last heartbeat"}
