paths:
  /v1/secret-keys:
    post:
      operationId: rotateSecretKeys
      tags: [service]
      summary: "Create a new encryption key and re-encrypt all secrets with it"
      description: "Requires the role `admin`. Earlier keys are kept, for backups."
      responses:
        "200":
          description: "The number of secrets"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/SecretRotation"}}}
        "507": {$ref: "#/components/responses/StorageFull"}
components:
  schemas:
    SecretRotation:
      type: object
      required: [sealed, unreadable]
      properties:
        sealed: {type: integer, description: "Secrets encrypted with the new key"}
        unreadable: {type: integer, description: "Secrets left unchanged because none of the daemon's keys can decrypt them"}
