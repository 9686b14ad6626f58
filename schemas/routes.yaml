paths: {}
components:
  schemas:
    RouteResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            url: {type: string}
            ready: {type: string, description: "Number of paths that have a replica, such as 1/2"}
            paths: {type: array, items: {type: object, required: [path, target, replicas], properties: {path: {type: string}, target: {type: string}, replicas: {type: integer}}}}
            certificate:
              type: object
              required: [source, state]
              properties:
                source: {type: string}
                state: {type: string, enum: [Pending, Valid, Expired, Failed]}
                issuer: {type: string}
                notAfter: {type: string, format: date-time}
                renewAt: {type: string, format: date-time}
                failures: {type: integer, default: 0}
                retryAt: {type: string, format: date-time}
                message: {type: string}
                authority: {type: string}
