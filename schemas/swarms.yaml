paths:
  /v1/swarms/{name}/state:
    get:
      operationId: swarmState
      tags: [swarms]
      summary: "Members, stakes, view, primary, height and evidence, as this node sees them"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {name: genesis, in: query, description: "Also how it was founded, for a join token", schema: {type: boolean}}
      responses:
        "200": {description: "The state", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmState"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/initiatives:
    get:
      operationId: listInitiatives
      tags: [swarms]
      summary: "Open initiatives, and the most recent closed ones"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      responses:
        "200": {description: "In the order of their ids", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmList"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: propose
      tags: [swarms]
      summary: "Propose an initiative (schemas/initiative.json), as an object or as the text of one"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [initiative], properties: {initiative: {}, ballot: {$ref: "#/components/schemas/Ballot"}}}}}}
      responses:
        "201": {description: "The initiative", content: {application/json: {schema: {$ref: "#/components/schemas/Initiative"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/initiatives/{id}:
    get:
      operationId: getInitiative
      tags: [swarms]
      summary: "One initiative with its ballots and tasks"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {$ref: "#/components/parameters/Initiative"}
      responses:
        "200": {description: "The initiative", content: {application/json: {schema: {$ref: "#/components/schemas/Initiative"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
    delete:
      operationId: withdrawInitiative
      tags: [swarms]
      summary: "Withdraw an own initiative before the first vote"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {$ref: "#/components/parameters/Initiative"}
      responses:
        "200": {description: "The initiative", content: {application/json: {schema: {$ref: "#/components/schemas/Initiative"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/initiatives/{id}/ballots:
    post:
      operationId: castBallot
      tags: [swarms]
      summary: "Vote or validate"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {$ref: "#/components/parameters/Initiative"}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Ballot"}}}}
      responses:
        "200": {description: "The initiative", content: {application/json: {schema: {$ref: "#/components/schemas/Initiative"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/initiatives/{id}/receipt:
    get:
      operationId: getReceipt
      tags: [swarms]
      summary: "How an initiative stands, signed by a quorum of the members"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {$ref: "#/components/parameters/Initiative"}
      responses:
        "200": {description: "The receipt", content: {application/json: {schema: {$ref: "#/components/schemas/Receipt"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/tasks:
    get:
      operationId: listTasks
      tags: [swarms]
      summary: "The tasks of these initiatives"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      responses:
        "200": {description: "The tasks", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmList"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/audit:
    get:
      operationId: swarmAudit
      tags: [swarms]
      summary: "The most recent history"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {name: after, in: query, description: "Only events with a higher number", schema: {type: integer, minimum: 0}}
      responses:
        "200": {description: "The events, oldest first", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmList"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/join:
    post:
      operationId: joinSwarm
      tags: [swarms]
      summary: "Run a member of a swarm that was founded elsewhere"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [token], properties: {token: {type: string}, listen: {type: string}}}}}}
      responses:
        "201": {description: "The Swarm of this node", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/control:
    post:
      operationId: controlSwarm
      tags: [swarms]
      summary: "Ask for another primary, or bring back a halted member"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [suspect, rejoin]}, member: {type: string}}}}}}
      responses:
        "200": {description: "The state", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmState"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/discoveries:
    get:
      operationId: listDiscoveries
      tags: [swarms]
      summary: "The latest 500 discoveries of the swarm's sources"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {name: limit, in: query, description: "At most so many", schema: {type: integer, minimum: 0}}
      responses:
        "200": {description: "Newest first, with title, url, description, category, score, source, member, createdAt and initiative", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmList"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: scout
      tags: [swarms]
      summary: "Read all sources now"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      responses:
        "200": {description: "For each source: source, found, added, and problem if it failed", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmList"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
components:
  parameters:
    Swarm: {name: name, in: path, required: true, schema: {type: string}}
    Initiative: {name: id, in: path, required: true, schema: {type: integer, minimum: 1}}
  schemas:
    SwarmState:
      type: object
      required: [name, id, fingerprint, epoch, view, primary, height, logHash, quorum, members, voters, validators, evidence]
      properties:
        name: {type: string}
        id: {type: string, description: "What ballots are bound to"}
        fingerprint: {type: string, description: "What receipts are checked against"}
        epoch: {type: integer}
        view: {type: integer}
        primary: {type: string}
        height: {type: integer}
        logHash: {type: string, description: "Equal at all honest members at one height"}
        quorum: {type: boolean, description: "Whether this node hears enough members"}
        members: {type: array, items: {type: object}}
        voters: {type: array, items: {type: object}}
        validators: {type: array, items: {type: object}}
        evidence: {type: array, items: {type: object}}
        problems: {type: array, items: {type: string}}
    SwarmList:
      type: object
      required: [items, height]
      properties:
        items: {type: array, items: {type: object}}
        height: {type: integer}
    Initiative:
      type: object
      required: [id, title, phase, proposer, proposal, swarm, votes, attestations, tasks]
      properties:
        id: {type: integer}
        title: {type: string}
        phase: {type: string, enum: [validating, voting, approved, executing, executed, failed, rejected, expired, withdrawn]}
        proposer: {type: string}
        proposal: {type: string, description: "JSON; ballots are signed over these bytes"}
        swarm: {type: string}
        tally: {type: object}
        votes: {type: array, items: {$ref: "#/components/schemas/Ballot"}}
        attestations: {type: array, items: {$ref: "#/components/schemas/Ballot"}}
        tasks: {type: array, items: {type: object}}
    Ballot:
      type: object
      additionalProperties: false
      required: [text, signature]
      properties:
        text: {type: string, description: "JSON with subject, role, name, choice, number, and optionally reason, feasibility, impact"}
        signature: {type: string, description: "Ed25519 in hex, over `aether ballot`, a line feed and the text"}
    Receipt:
      type: object
      required: [format, fingerprint, initiative, proposal, certificate]
      properties:
        format: {type: string}
        fingerprint: {type: string}
        initiative: {type: object}
        proposal: {type: string}
        certificate: {type: string, description: "Base64; the other fields only repeat what it proves"}
