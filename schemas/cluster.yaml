paths:
  /v1/nodes/{name}/metrics:
    get:
      operationId: nodeMetrics
      tags: [service]
      summary: "What a node has at /metrics, for administrators"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "Text exposition format 0.0.4", content: {text/plain: {schema: {type: string}}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cluster:
    get:
      operationId: getCluster
      tags: [service]
      summary: "This daemon's place in a cluster"
      responses:
        "200":
          description: "Its role"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterPlace"}}}
  /v1/cluster/tokens:
    get:
      operationId: listJoinTokens
      tags: [service]
      summary: "The join tokens that can still be used"
      description: "For the role `admin`."
      responses:
        "200":
          description: "Without their secrets"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/JoinToken"}}
    post:
      operationId: createJoinToken
      tags: [service]
      summary: "Make a token with which machines join"
      description: "For the role `admin`, at a control plane."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/JoinTokenRequest"}}
      responses:
        "201":
          description: "The only answer that has `token`"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/JoinToken"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cluster/tokens/{name}:
    delete:
      operationId: revokeJoinToken
      tags: [service]
      summary: "Revoke a join token"
      description: "For the role `admin`. The nodes that have joined with it stay."
      parameters:
        - {name: name, in: path, required: true, description: "Its id", schema: {type: string}}
      responses:
        "200":
          description: "What it was"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/JoinToken"}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/cluster/join:
    post:
      operationId: joinCluster
      tags: [service]
      summary: "Make this daemon a node of another one's cluster"
      description: "For the role `admin`. The daemon must have no resources."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/ClusterJoin"}}
      responses:
        "202":
          description: "It has joined, and now restarts in place"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterChange"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/cluster/leave:
    post:
      operationId: leaveCluster
      tags: [service]
      summary: "Make this worker a single machine again"
      description: "For the role `admin`."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                force: {type: boolean, nullable: true, description: "End the work that is still on it, and delete its data"}
      responses:
        "202":
          description: "It has left, and now restarts in place"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterChange"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cluster/recover:
    post:
      operationId: recoverWorkers
      tags: [service]
      summary: "After a restore, declare the data that workers have and the store lacks"
      description: "For the role `admin`, at a control plane."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                discard: {type: boolean, nullable: true, description: "Delete it instead"}
                prefer: {type: array, items: {type: string}, nullable: true, description: "Nodes whose copy is kept where several have one"}
                dryRun: {type: boolean, nullable: true, description: "Only list it"}
      responses:
        "200":
          description: "What was found"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterRecovery"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
components:
  schemas:
    ClusterPlace:
      type: object
      required: [clustered, role]
      properties:
        clustered: {type: boolean}
        role: {type: string, enum: [single, leader, follower, worker]}
        node: {type: string, description: "The name of this node"}
        leader: {type: string, description: "Absent while it is not connected"}
        connected: {type: boolean, description: "It leads, or has a session with the leader"}
        problem: {type: string, description: "Why it is not connected"}
    JoinTokenRequest:
      type: object
      additionalProperties: false
      properties:
        lifetimeSeconds: {type: integer, format: int64, minimum: 1, maximum: 31536000, nullable: true, description: "Default 3600"}
        uses: {type: integer, format: int64, minimum: 1, maximum: 100000, nullable: true, description: "How many machines may join; default 1"}
        labels: {type: object, additionalProperties: {type: string}, nullable: true, description: "For the nodes that join with it"}
        controlPlane: {type: boolean, nullable: true, description: "For further control planes; needs etcd"}
    JoinToken:
      type: object
      required: [id, uses, expiresAt, labels, controlPlane, createdBy]
      properties:
        id: {type: string}
        token: {type: string}
        uses: {type: integer, format: int64, description: "How many are left"}
        expiresAt: {type: string, format: date-time}
        labels: {$ref: "#/components/schemas/Labels"}
        controlPlane: {type: boolean}
        createdBy: {type: string}
    ClusterJoin:
      type: object
      required: [token]
      additionalProperties: false
      properties:
        token: {type: string}
        name: {type: string, nullable: true, description: "Of the node; default: the host name"}
        labels: {type: object, additionalProperties: {type: string}, nullable: true}
        through: {type: array, items: {type: string}, nullable: true, description: "HOST:PORT, used instead of the addresses that the control planes advertise"}
        listen: {type: string, nullable: true, description: "Of a control plane: ADDRESS:PORT of its Node API"}
    ClusterChange:
      type: object
      required: [node]
      properties:
        node: {type: string}
        removed: {type: boolean, description: "After leaving: whether the cluster has removed the Node"}
    ClusterRecovery:
      type: object
      required: [nodes, items]
      properties:
        nodes: {type: array, items: {type: string}, description: "The workers that were waiting"}
        items:
          type: array
          items:
            type: object
            required: [owner, kind, name, node, change, rivals, kept]
            properties:
              owner: {type: string}
              kind: {type: string}
              name: {type: string}
              node: {type: string}
              change: {type: string, enum: [created, moved, replaced], description: "Since the backup"}
              rivals: {type: array, items: {type: string}, description: "Other nodes with data under its name"}
              kept: {type: boolean, description: "Otherwise the node deletes it"}
    NodeAmounts:
      type: object
      required: [cpu, memory, workloads]
      properties:
        cpu: {type: integer, description: "Thousandths of a core"}
        memory: {type: integer, description: "Bytes"}
        workloads: {type: integer}
    NodeResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            role: {type: string, enum: [leader, follower, worker, kubernetes], description: "Absent until its machine has joined"}
            connected: {type: boolean, default: false}
            since: {type: string, format: date-time, description: "When connected last changed"}
            version: {type: string}
            protocol: {type: integer}
            address: {type: string}
            addresses: {type: array, items: {type: string}, description: "Where other nodes reach a control plane"}
            key: {type: string, description: "The fingerprint of its key"}
            epoch: {type: integer, default: 0}
            arrivalRevision: {type: integer, description: "The latest revision at which a resource has arrived on it"}
            awaitsRecovery: {type: boolean, default: false, description: "It knows more than a restored store"}
            refusal: {type: string, description: "Why it is not connected"}
            diskPressure: {type: string}
            capacity: {$ref: "#/components/schemas/NodeAmounts"}
            allocated: {$ref: "#/components/schemas/NodeAmounts"}
            kinds: {type: array, items: {type: string}, description: "What it can run"}
            onlyReplicas: {type: boolean, default: false}
            labels: {$ref: "#/components/schemas/Labels"}
            taints: {type: array, items: {type: object, required: [key], properties: {key: {type: string}, value: {type: string}, effect: {type: string}}}}
