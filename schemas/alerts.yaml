paths:
  /v1/alerts/{name}/control:
    post:
      operationId: controlAlert
      tags: [alerts]
      summary: "Send a test notice to each receiver of an alert, once"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [test]}}}}}}
      responses:
        "200": {description: "How each delivery went", content: {application/json: {schema: {$ref: "#/components/schemas/AlertTest"}}}}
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
              receiver: {type: string, enum: [webhook, mail]}
              error: {type: string, description: "Absent: the receiver accepted the notice"}
