paths:
  /v1/nodes/{name}/metrics:
    get:
      operationId: nodeMetrics
      tags: [service]
      summary: "A node's /metrics (administrators)"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "Text exposition format 0.0.4", content: {text/plain: {schema: {type: string}}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/nodes/{name}/downtime:
    get:
      operationId: nodeDowntime
      tags: [service]
      summary: "List the replicas that a drain of the node would stop before their successors start"
      description: "Requires the role `admin`, on a control plane."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "The replicas, by owner and name"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/NodeDowntime"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/cluster:
    get:
      operationId: getCluster
      tags: [service]
      summary: "This daemon's role and status in its cluster"
      responses:
        "200":
          description: "The role and status"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterPlace"}}}
  /v1/cluster/tokens:
    get:
      operationId: listJoinTokens
      tags: [service]
      summary: "The join tokens that can still be used"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The tokens, without their secrets"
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
      summary: "Create a join token"
      description: "Requires the role `admin`, on a control plane."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/JoinTokenRequest"}}
      responses:
        "201":
          description: "The token; only this response includes `token`"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/JoinToken"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cluster/tokens/{name}:
    delete:
      operationId: revokeJoinToken
      tags: [service]
      summary: "Revoke a join token"
      description: "Requires the role `admin`. Nodes that joined with the token are not affected."
      parameters:
        - {name: name, in: path, required: true, description: "ID of the token", schema: {type: string}}
      responses:
        "200":
          description: "The revoked token"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/JoinToken"}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/cluster/join:
    post:
      operationId: joinCluster
      tags: [service]
      summary: "Join this daemon to a cluster"
      description: "Requires the role `admin`. The daemon must have no resources."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/ClusterJoin"}}
      responses:
        "202":
          description: "The daemon has joined and is restarting in place"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterChange"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/cluster/leave:
    post:
      operationId: leaveCluster
      tags: [service]
      summary: "Leave the cluster and make this worker a standalone host again"
      description: "Requires the role `admin`."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                force: {type: boolean, nullable: true, description: "Stop the remaining workloads and delete their data"}
      responses:
        "202":
          description: "The daemon has left and is restarting in place"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterChange"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cluster/spread:
    post:
      operationId: spreadReplicas
      tags: [service]
      summary: "Replace replicas on crowded nodes by new ones on emptier nodes"
      description: "Requires the role `admin`, on a control plane. Returns when the replacements have been requested."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                dryRun: {type: boolean, nullable: true, description: "Only list the replicas"}
      responses:
        "200":
          description: "The replicas that have yet to leave their nodes"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterSpread"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/cluster/recover:
    post:
      operationId: recoverWorkers
      tags: [service]
      summary: "After a restore, recreate the resources for data that workers have but the store lacks"
      description: "Requires the role `admin`, on a control plane."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                discard: {type: boolean, nullable: true, description: "Delete the data instead"}
                prefer: {type: array, items: {type: string}, nullable: true, description: "Nodes whose copy is kept where several have one"}
                dryRun: {type: boolean, nullable: true, description: "Only list the resources"}
      responses:
        "200":
          description: "What was found"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterRecovery"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/cluster/init:
    post:
      operationId: initCluster
      tags: [service]
      summary: "Make this daemon a control plane that runs etcd"
      description: "Requires the role `admin`. If the daemon runs etcd already, only `address` has an effect."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/ClusterInit"}}
      responses:
        "202":
          description: "The daemon's member of etcd; if it is new or has changed, the daemon is restarting in place"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/EtcdMember"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/cluster/recover-quorum:
    post:
      operationId: recoverQuorum
      tags: [service]
      summary: "Continue with this control plane alone, after etcd has lost its quorum"
      description: "Requires the role `admin`, on the local socket of a control plane that runs etcd."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                dryRun: {type: boolean, nullable: true, description: "Change nothing"}
      responses:
        "200":
          description: "What a recovery would keep and remove"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/QuorumRecovery"}}}
        "202":
          description: "The daemon is restarting in place to recover"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/QuorumRecovery"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /v1/cluster/rotation:
    get:
      operationId: getKeyRotation
      tags: [service]
      summary: "The progress of a rotation of the cluster's keys"
      description: "Requires the role `admin`, on a control plane."
      responses:
        "200":
          description: "The rotation is complete when there is no step and no pending node"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/KeyRotationStatus"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: rotateClusterKeys
      tags: [service]
      summary: "Replace the cluster key, and begin to replace the CA of the nodes"
      description: "Requires the role `admin`, on a control plane. All nodes must be connected. Join tokens are revoked."
      responses:
        "202":
          description: "A rotation is in progress"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/KeyRotationStart"}}}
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
        connected: {type: boolean, description: "Whether it is the leader or connected to the leader"}
        problem: {type: string, description: "Why it is not connected"}
        etcd: {$ref: "#/components/schemas/EtcdStatus"}
    EtcdStatus:
      type: object
      description: "Only for administrators, on a control plane that runs etcd"
      required: [members, quorum]
      properties:
        members: {type: array, items: {$ref: "#/components/schemas/EtcdMember"}, description: "Empty while this host's member does not answer"}
        quorum: {type: boolean}
        warning: {type: string, description: "Present if the number of members is unsafe, or this host has lost its member's address"}
        failure: {type: string, description: "Why this host's member does not run, if that is known"}
    EtcdMember:
      type: object
      required: [name, address]
      properties:
        name: {type: string, description: "The name of its node; empty until it has started"}
        address: {type: string, description: "HOST:PORT, at which the other members reach it"}
        learner: {type: boolean, description: "Whether it is still catching up, and does not vote"}
    ClusterInit:
      type: object
      additionalProperties: false
      properties:
        name: {type: string, nullable: true, description: "Name of the node; default: the host name"}
        address: {type: string, nullable: true, description: "Host name or IP address at which other control planes reach this one"}
        listen: {type: string, nullable: true, description: "ADDRESS:PORT of its Node API"}
    QuorumRecovery:
      type: object
      required: [node, revision, removed]
      properties:
        node: {type: string}
        revision: {type: integer, format: int64, description: "The store is kept at least up to this revision"}
        removed: {type: array, items: {type: string}, description: "The other control planes"}
    KeyRotationStart:
      type: object
      required: [started]
      properties:
        started: {type: boolean, description: "False if a rotation was in progress already"}
        clusterKey: {type: boolean, description: "Whether the cluster key was replaced, which needs etcd and no cluster.keyFile"}
    KeyRotationStatus:
      type: object
      required: [pending]
      properties:
        step: {type: string, enum: [trusting, issuing], description: "Whether nodes are learning the new CA, or getting certificates from it"}
        pending:
          type: array
          description: "The nodes that have not completed the step"
          items:
            type: object
            required: [node, reason]
            properties:
              node: {type: string}
              reason: {type: string}
    JoinTokenRequest:
      type: object
      additionalProperties: false
      properties:
        lifetimeSeconds: {type: integer, format: int64, minimum: 1, maximum: 31536000, nullable: true, description: "Default 3600"}
        uses: {type: integer, format: int64, minimum: 1, maximum: 100000, nullable: true, description: "Number of hosts that may join; default 1"}
        labels: {type: object, additionalProperties: {type: string}, nullable: true, description: "Labels for the nodes that join with the token"}
        controlPlane: {type: boolean, nullable: true, description: "For additional control planes; needs etcd"}
    JoinToken:
      type: object
      required: [id, uses, expiresAt, labels, controlPlane, createdBy]
      properties:
        id: {type: string}
        token: {type: string}
        uses: {type: integer, format: int64, description: "Remaining uses"}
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
        name: {type: string, nullable: true, description: "Name of the node; default: the host name"}
        labels: {type: object, additionalProperties: {type: string}, nullable: true}
        through: {type: array, items: {type: string}, nullable: true, description: "HOST:PORT, used instead of the addresses that the control planes advertise"}
        listen: {type: string, nullable: true, description: "For a control plane: ADDRESS:PORT of its Node API"}
        address: {type: string, nullable: true, description: "For a control plane that runs etcd: host name or IP address at which the others reach it"}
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
              change: {type: string, enum: [created, moved, replaced], description: "How the resource has changed since the backup"}
              rivals: {type: array, items: {type: string}, description: "Other nodes that have data under the same name"}
              kept: {type: boolean, description: "Whether this copy is kept; otherwise the node deletes it"}
    ClusterSpread:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [owner, name, node, leaving]
            properties:
              owner: {type: string}
              name: {type: string, description: "Of the replica's cell"}
              node: {type: string}
              leaving: {type: boolean, description: "Whether its replacement had been requested before"}
    NodeDowntime:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [owner, name, reason]
            properties:
              owner: {type: string}
              name: {type: string, description: "The name of the replica's cell"}
              reason: {type: string, description: "Why its successor cannot start first"}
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
            role: {type: string, enum: [leader, follower, worker, kubernetes], description: "Absent until the host has joined"}
            connected: {type: boolean, default: false}
            since: {type: string, format: date-time, description: "When connected last changed"}
            version: {type: string}
            protocol: {type: integer}
            address: {type: string}
            addresses: {type: array, items: {type: string}, description: "Addresses at which other nodes reach a control plane"}
            key: {type: string, description: "Fingerprint of the node's key"}
            epoch: {type: integer, default: 0}
            arrivalRevision: {type: integer, description: "The latest revision at which a resource arrived on the node"}
            awaitsRecovery: {type: boolean, default: false, description: "The node has seen later changes than the restored store"}
            refusal: {type: string, description: "Why the node is not connected"}
            pendingDeletions:
              type: array
              description: "The latest resources that were deleted while the node was unreachable, and that it still has"
              items:
                type: object
                required: [id, kind, name, owner, since]
                properties:
                  id: {type: string, description: "The uid of the resource"}
                  kind: {type: string}
                  name: {type: string}
                  owner: {type: string}
                  since: {type: string, format: date-time, description: "When the resource left the store"}
            diskPressure: {type: string}
            memoryPressure: {type: string}
            overlay:
              type: object
              description: "The node's part in networks that span nodes"
              properties:
                range: {type: string, description: "Where the members of networks on this node have their addresses"}
                publicKey: {type: string, description: "Of WireGuard"}
                port: {type: integer, default: 0, description: "UDP port of WireGuard"}
                peers: {type: array, items: {type: string}, description: "Nodes to which its tunnel works"}
                message: {type: string, description: "Why it has no tunnel"}
            capacity: {$ref: "#/components/schemas/NodeAmounts"}
            allocated: {$ref: "#/components/schemas/NodeAmounts"}
            kinds: {type: array, items: {type: string}, description: "Kinds that the node can run"}
            onlyReplicas: {type: boolean, default: false}
            labels: {$ref: "#/components/schemas/Labels"}
            taints: {type: array, items: {type: object, required: [key], properties: {key: {type: string}, value: {type: string}, effect: {type: string}}}}
