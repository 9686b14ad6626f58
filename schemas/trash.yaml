paths:
  /v1/trash:
    get:
      operationId: listTrash
      tags: [trash]
      summary: "List deleted resources whose data is still there"
      responses:
        "200": {description: "The oldest first", content: {application/json: {schema: {$ref: "#/components/schemas/Trash"}}}}
  /v1/trash/{id}:
    delete:
      operationId: purgeTrash
      tags: [trash]
      summary: "Erase the data of a deleted resource"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "204": {description: "It has been erased"}
        "409": {$ref: "#/components/responses/Conflict"}
  /v1/trash/{id}/restore:
    post:
      operationId: restoreFromTrash
      tags: [trash]
      summary: "Declare a deleted resource again, with its data"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {name: name, in: query, description: "Another name for it", schema: {type: string}}
      responses:
        "201": {description: "It starts when its data is back", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
components:
  schemas:
    Trash:
      type: object
      required: [items, unreachable]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, kind, name, owner, bytes, deletedAt, expiresAt]
            properties:
              id: {type: string, description: "The uid of the resource"}
              kind: {type: string}
              name: {type: string}
              owner: {type: string}
              node: {type: string}
              bytes: {type: integer}
              deletedAt: {type: string, format: date-time}
              expiresAt: {type: string, format: date-time}
        unreachable: {type: array, items: {type: string}, description: "Nodes whose trash is left out"}
