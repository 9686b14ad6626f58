paths:
  /v1/services:
    get:
      operationId: services
      tags: [workloads]
      summary: "The services that the caller's cells announce, with their health"
      parameters:
        - {name: name, in: query, description: "Only services with this name", schema: {type: string}}
      responses:
        "200":
          description: "One item for each service of each cell"
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [name, cell, port, protocol, addresses, published, healthy, since]
                      properties:
                        name: {type: string}
                        cell: {type: string}
                        network: {type: string}
                        port: {type: integer}
                        protocol: {type: string, enum: [tcp, udp]}
                        addresses: {type: array, items: {type: string}, description: "Addresses of the cell in its network"}
                        published: {type: array, items: {type: string}, description: "ADDRESS:PORT on the node"}
                        healthy: {type: boolean}
                        since: {type: string, format: date-time}
                        message: {type: string, description: "Why the last check failed"}
