paths:
  /socket/websocket:
    get:
      operationId: aetheriumSocket
      tags: [devices]
      summary: "The gateway of Aetherium Automata, for its IDE and its device servers"
      description: "A WebSocket with Phoenix channels. Each join needs a token, in its payload or in the query."
      security: []
      parameters:
        - {name: vsn, in: query, description: "The version of Phoenix's frames", schema: {type: string, enum: ["2.0.0"]}}
        - {name: token, in: query, schema: {type: string}}
        - {name: server_id, in: query, schema: {type: string}}
      responses:
        "101":
          description: "The connection is upgraded to a WebSocket"
        "426": {$ref: "#/components/responses/UpgradeRequired"}
