paths:
  /api/swarm/execute:
    post:
      operationId: executeSwarmTask
      x-errors: SwarmTaskError
      tags: [swarms]
      summary: "Aether Swarm: scout, verify, and propose the best discoveries"
      parameters:
        - {name: swarm_id, in: query, description: "Name of the swarm. Defaults to the only swarm, or the only one with sources", schema: {type: string}}
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [task], properties: {task: {type: string}, categories: {type: array, nullable: true, items: {type: string}}, swarm_id: {type: string, nullable: true}}}}}}
      responses:
        "200": {description: "What was found, verified and proposed", content: {application/json: {schema: {type: object, required: [success, task, taskId, status, phases, cortensor, totalTime, discoveries, verified, executed]}}}}
  /api/ws:
    get:
      operationId: followSwarms
      tags: [swarms]
      summary: "Aether Swarm: events, metrics and commands over a WebSocket"
      responses:
        "101": {description: "Text messages with type and payload. From the client: subscribe, get_metrics, swarm_command. To it: swarm_event, metrics_update, consensus_update, command_result, error"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
components:
  responses:
    SwarmTaskError: {description: "`error` is a string, except when the gateway rejects the caller", content: {application/json: {schema: {type: object, required: [error], properties: {success: {type: boolean}}}}}}
