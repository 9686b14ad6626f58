paths:
  /v1/trash:
    get:
      operationId: listTrash
      tags: [trash]
      summary: "List deleted resources whose data is still in the trash"
      responses:
        "200": {description: "Oldest first", content: {application/json: {schema: {$ref: "#/components/schemas/Trash"}}}}
  /v1/trash/{id}:
    delete:
      operationId: purgeTrash
      tags: [trash]
      summary: "Erase the data of a deleted resource"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "204": {description: "The data has been erased"}
        "409": {$ref: "#/components/responses/Conflict"}
  /v1/trash/{id}/restore:
    post:
      operationId: restoreFromTrash
      tags: [trash]
      summary: "Restore a deleted resource with its data"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {name: name, in: query, description: "Restore it under this name", schema: {type: string}}
      responses:
        "201": {description: "The resource, which starts once its data is restored", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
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
              origin: {type: string, description: "For the files of a container: the uid of the cell that wrote them"}
              saved: {type: boolean, description: "The item is a copy that was saved before an update, and was not deleted"}
              bytes: {type: integer}
              deletedAt: {type: string, format: date-time}
              expiresAt: {type: string, format: date-time}
        pending:
          type: array
          description: "Deleted resources that are still on an unreachable node. Their data is moved or erased when it returns."
          items:
            type: object
            required: [id, kind, name, owner, node, since]
            properties:
              id: {type: string, description: "The uid of the resource"}
              kind: {type: string}
              name: {type: string}
              owner: {type: string}
              node: {type: string}
              since: {type: string, format: date-time, description: "When the resource left the store"}
        unreachable: {type: array, items: {type: string}, description: "Unreachable nodes, whose trash is not listed"}
