paths:
  /v1/swarms/{name}/state:
    get:
      operationId: swarmState
      tags: [swarms]
      summary: "Members, stakes, view, primary, height and evidence, as this node sees them"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {name: genesis, in: query, description: "Include the initial configuration, for a join token", schema: {type: boolean}}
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
        "200": {description: "The initiatives, sorted by ID", content: {application/json: {schema: {type: object, required: [items, height], properties: {items: {type: array, items: {$ref: "#/components/schemas/InitiativeSummary"}}, height: {type: integer}, stale: {type: boolean, description: "As in SwarmState"}}}}}}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: propose
      tags: [swarms]
      summary: "Propose an initiative (schemas/initiative.json), as an object or as JSON text"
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
      summary: "Withdraw your own initiative before it is decided"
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
      summary: "Receipt of an initiative's status, signed by a quorum of the members"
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
        "200": {description: "The tasks", content: {application/json: {schema: {type: object, required: [items, height], properties: {items: {type: array, items: {$ref: "#/components/schemas/SwarmTask"}}, height: {type: integer}, stale: {type: boolean, description: "As in SwarmState"}}}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/audit:
    get:
      operationId: swarmAudit
      tags: [swarms]
      summary: "Recent entries of the swarm's audit log"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {name: after, in: query, description: "Only events with a higher number", schema: {type: integer, minimum: 0}}
        - {name: wait, in: query, description: "Seconds to wait for an event if there is none yet", schema: {type: integer, minimum: 0, maximum: 60}}
      responses:
        "200": {description: "The events, oldest first", content: {application/json: {schema: {type: object, required: [items, height], properties: {items: {type: array, items: {$ref: "#/components/schemas/SwarmEvent"}}, height: {type: integer}, stale: {type: boolean, description: "As in SwarmState"}}}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/join:
    post:
      operationId: joinSwarm
      tags: [swarms]
      summary: "Run a member of a swarm that was created elsewhere"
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
      summary: "Request a new primary, recover a halted member, or move to the latest version; `start` and `stop` work as for other workloads"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [suspect, rejoin, upgrade]}, member: {type: string}}}}}}
      responses:
        "200": {description: "The state", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmState"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/swarms/{name}/override:
    post:
      operationId: overrideSwarm
      tags: [swarms]
      summary: "In an emergency, let the calling administrator do without this swarm's approval for a while; audited"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [reason], properties: {reason: {type: string}, seconds: {type: integer, minimum: 1, maximum: 14400, default: 900}}}}}}
      responses:
        "200": {description: "The override", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmOverride"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
    delete:
      operationId: endSwarmOverride
      tags: [swarms]
      summary: "End the override now"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      responses:
        "200": {description: "The override", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmOverride"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/agents:
    get:
      operationId: listSwarmAgents
      tags: [swarms]
      summary: "The swarm's agents, what each is doing, and the queues of tasks"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      responses:
        "200": {description: "The agents", content: {application/json: {schema: {$ref: "#/components/schemas/SwarmAgents"}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/messages:
    get:
      operationId: listSwarmMessages
      tags: [swarms]
      summary: "The latest messages between the swarm's agents"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
      responses:
        "200": {description: "Oldest first", content: {application/json: {schema: {type: object, required: [items, height], properties: {items: {type: array, items: {$ref: "#/components/schemas/SwarmMessage"}}, height: {type: integer}, stale: {type: boolean, description: "As in SwarmState"}}}}}}
        "404": {$ref: "#/components/responses/NotFound"}
  /v1/swarms/{name}/discoveries:
    get:
      operationId: listDiscoveries
      tags: [swarms]
      summary: "The latest 500 discoveries of the swarm's sources"
      parameters:
        - {$ref: "#/components/parameters/Swarm"}
        - {name: limit, in: query, description: "Maximum number of discoveries", schema: {type: integer, minimum: 0}}
      responses:
        "200": {description: "Newest first", content: {application/json: {schema: {type: object, required: [items, height], properties: {items: {type: array, items: {$ref: "#/components/schemas/SwarmDiscovery"}}, height: {type: integer}, stale: {type: boolean, description: "As in SwarmState"}}}}}}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: scout
      tags: [swarms]
      summary: "Fetch all sources now"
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
      required: [name, id, fingerprint, epoch, view, primary, height, checkpoint, logHash, quorum, seenBy, mode, members, voters, validators, validation, voting, execution, stake, open, totals, evidence, accused, problems]
      properties:
        name: {type: string}
        id: {type: string, description: "The ID that ballots are bound to"}
        fingerprint: {type: string, description: "The fingerprint that receipts are verified against"}
        epoch: {type: integer}
        view: {type: integer}
        primary: {type: string}
        height: {type: integer}
        checkpoint: {type: integer}
        logHash: {type: string, description: "The same on all honest members at a given height"}
        quorum: {type: boolean, description: "Whether this node is in contact with a quorum of members"}
        stale: {type: boolean, description: "Present if this node's members are cut off or catching up, so that the others may have decided more"}
        seenBy: {type: string}
        mode: {type: string}
        members: {type: array, items: {$ref: "#/components/schemas/SwarmMember"}}
        voters: {type: array, items: {$ref: "#/components/schemas/SwarmVoter"}}
        validators: {type: array, items: {$ref: "#/components/schemas/SwarmValidator"}}
        validation: {type: object}
        voting: {$ref: "#/components/schemas/SwarmVoting"}
        execution: {type: object}
        stake: {type: object, required: [deposit, penalty], properties: {deposit: {type: integer}, penalty: {type: integer}, allowDominant: {type: boolean}}}
        open: {type: integer}
        totals: {type: object, additionalProperties: {type: integer}}
        evidence: {type: array, items: {$ref: "#/components/schemas/SwarmConviction"}}
        accused: {type: array, items: {type: string}}
        problems: {type: array, items: {type: string}}
        version: {type: integer, description: "The version of the swarm's protocol"}
        warnings: {type: array, items: {type: string}, description: "Known weaknesses of that version"}
        override: {$ref: "#/components/schemas/SwarmOverride"}
        genesis: {type: object}
    SwarmResourceStatus:
      description: "Phases: Ready, Degraded (a member is missing), NoQuorum, Stopped, Failed"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            members: {type: string, description: "Those that take part, of all, such as 3/4"}
            waiting: {type: integer, description: "Initiatives that wait for people"}
            initiatives: {type: array, items: {$ref: "#/components/schemas/InitiativeNotice"}, description: "The oldest 50 that wait for people, and those that have just failed or expired"}
            override: {$ref: "#/components/schemas/SwarmOverride"}
    InitiativeNotice:
      type: object
      required: [id, title, phase, proposer, createdAt, time, message, difference]
      properties:
        id: {type: integer}
        title: {type: string}
        phase: {type: string}
        proposer: {type: string}
        createdAt: {type: string, format: date-time}
        time: {type: string, format: date-time, description: "Its deadline, or when it was closed"}
        message: {type: string}
        difference: {type: string, description: "Shortened"}
    SwarmOverride:
      type: object
      required: [account, reason, since, until]
      properties:
        account: {type: string}
        reason: {type: string}
        since: {type: string, format: date-time}
        until: {type: string, format: date-time}
        recorded: {type: boolean, description: "Whether it is in the swarm's own audit log, which needs a quorum"}
    SwarmAgents:
      type: object
      required: [items, groups, height]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/SwarmAgent"}}
        groups: {type: array, items: {$ref: "#/components/schemas/SwarmAgentGroup"}}
        height: {type: integer}
        stale: {type: boolean, description: "As in SwarmState"}
    SwarmAgent:
      type: object
      required: [name, group, member, roles, state, activity]
      properties:
        name: {type: string}
        group: {type: string, description: "Its entry in agents"}
        member: {type: string}
        roles: {type: array, items: {type: string}}
        state: {type: string, enum: [starting, idle, working, hibernated]}
        activity: {type: string, description: "Its task, or the initiative that waits for it"}
        key: {type: string, description: "The public key of its ballots and messages"}
        problem: {type: string, description: "Only on its member's node"}
    SwarmAgentGroup:
      type: object
      required: [name, spec, min, max, awake, waiting, running]
      properties:
        name: {type: string}
        spec: {type: object, description: "As it was voted"}
        min: {type: integer}
        max: {type: integer}
        awake: {type: integer}
        waiting: {type: integer, description: "Tasks in its queue"}
        running: {type: integer}
    SwarmMessage:
      type: object
      required: [id, time, from, to, text, unread, signed, signature]
      properties:
        id: {type: integer}
        time: {type: string, format: date-time}
        from: {type: string}
        to: {type: string, description: "An agent, or all"}
        text: {type: string}
        unread: {type: array, items: {type: string}, description: "Recipients that have yet to get it"}
        signed: {type: string, description: "The JSON that the sender signed"}
        signature: {type: string, description: "Ed25519 in hex, over `aether message`, a line feed and signed"}
    SwarmList:
      type: object
      required: [items, height]
      properties:
        items: {type: array, items: {type: object}}
        height: {type: integer}
        stale: {type: boolean, description: "As in SwarmState"}
    Initiative:
      type: object
      required: [id, title, phase, proposer, member, createdAt, message, proposal, swarm, height, validators, attestationsNeeded, attestations, electorate, votes, tasks]
      properties:
        id: {type: integer}
        title: {type: string}
        phase: {type: string, enum: [validating, voting, approved, executing, executed, failed, rejected, expired, withdrawn, superseded]}
        proposer: {type: string}
        member: {type: string}
        createdAt: {type: string, format: date-time}
        deadline: {type: string, format: date-time}
        closedAt: {type: string, format: date-time}
        message: {type: string}
        tally: {type: object, required: [heads, stake], properties: {heads: {$ref: "#/components/schemas/VoteCount"}, stake: {$ref: "#/components/schemas/VoteCount"}}}
        proposal: {type: string, description: "JSON; ballots are signed over these bytes"}
        difference: {type: string, description: "What its tasks change, as the proposer's node saw it"}
        swarm: {type: string}
        height: {type: integer}
        stale: {type: boolean, description: "As in SwarmState"}
        deposit: {type: object, required: [voter, amount], properties: {voter: {type: string}, amount: {type: integer}}}
        validators: {type: array, items: {type: string}}
        attestationsNeeded: {type: integer}
        attestations: {type: array, items: {$ref: "#/components/schemas/Ballot"}}
        electorate: {type: array, items: {$ref: "#/components/schemas/SwarmVoter"}}
        voting: {$ref: "#/components/schemas/SwarmVoting"}
        votes: {type: array, items: {$ref: "#/components/schemas/Ballot"}}
        tasks: {type: array, items: {$ref: "#/components/schemas/SwarmTask"}}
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
    SwarmMember:
      type: object
      required: [name, id, key, address, stake, capacity, local, mode, weight, offences]
      properties:
        name: {type: string}
        id: {type: string}
        key: {type: string}
        formerKey: {type: string}
        address: {type: string}
        stake: {type: integer}
        capacity: {type: integer}
        invited: {type: boolean}
        awaitsKey: {type: boolean}
        free: {type: object, required: [memory, cpu, time], description: "Bytes and thousandths of a core on its node, reported while tasks wait", properties: {memory: {type: integer}, cpu: {type: integer}, time: {type: string, format: date-time}}}
        local: {type: boolean, description: "Whether it runs on this node"}
        mode: {type: string}
        weight: {type: integer, description: "The member's stake in the current epoch; 0 until it has joined"}
        height: {type: integer}
        lag: {type: integer}
        offences: {type: integer}
        problem: {type: string}
    SwarmVoter:
      type: object
      required: [name, key, stake]
      properties:
        name: {type: string}
        key: {type: string}
        stake: {type: integer}
        account: {type: string}
        agent: {type: boolean}
        number: {type: integer, description: "Number of the last proposal that this voter signed"}
    SwarmValidator:
      type: object
      required: [name]
      properties:
        name: {type: string}
        key: {type: string}
        automaton: {type: string}
        app: {type: string}
        agent: {type: string}
        member: {type: string}
        instructions: {type: string}
    SwarmConviction:
      type: object
      required: [member, offence, epoch, view, slot, burned, time]
      properties:
        member: {type: string}
        offence: {type: string}
        epoch: {type: integer}
        view: {type: integer}
        slot: {type: integer}
        burned: {type: integer}
        time: {type: string, format: date-time}
        proof: {type: string}
    SwarmVoting:
      type: object
      required: [tally, threshold, participation, quadratic, mode, period]
      properties:
        tally: {type: string, enum: [pbft, stake_weighted, hybrid]}
        threshold: {oneOf: [{type: number}, {type: string}]}
        participation: {oneOf: [{type: number}, {type: string}]}
        selfApproval: {type: boolean}
        quadratic: {type: boolean}
        mode: {type: string}
        period: {oneOf: [{type: number}, {type: string}]}
    VoteCount:
      type: object
      required: [total, needed, approve, reject, abstain]
      properties:
        total: {type: integer}
        needed: {type: integer}
        approve: {type: integer}
        reject: {type: integer}
        abstain: {type: integer}
    InitiativeSummary:
      type: object
      required: [id, title, phase, proposer, member, createdAt, message]
      properties:
        id: {type: integer}
        title: {type: string}
        phase: {type: string, enum: [validating, voting, approved, executing, executed, failed, rejected, expired, withdrawn, superseded]}
        proposer: {type: string}
        member: {type: string}
        createdAt: {type: string, format: date-time}
        deadline: {type: string, format: date-time}
        closedAt: {type: string, format: date-time}
        message: {type: string}
        tally: {type: object, required: [heads, stake], properties: {heads: {$ref: "#/components/schemas/VoteCount"}, stake: {$ref: "#/components/schemas/VoteCount"}}}
    SwarmTask:
      type: object
      required: [name, state, compensation, members, message]
      properties:
        name: {type: string}
        state: {type: string, enum: [waiting, running, done, failed]}
        until: {type: string, format: date-time}
        limit: {type: string, format: date-time}
        compensation: {type: boolean}
        members: {type: array, items: {type: string}, description: "The member that ran each attempt"}
        agents: {type: array, items: {type: string}, description: "The agent that ran each attempt"}
        message: {type: string}
        initiative: {type: integer, description: "The task's initiative; only in the list of all tasks"}
    SwarmEvent:
      type: object
      required: [number, height, time, kind, text]
      properties:
        number: {type: integer}
        height: {type: integer}
        time: {type: string, format: date-time}
        kind: {type: string}
        initiative: {type: integer}
        text: {type: string}
    SwarmDiscovery:
      type: object
      required: [title, url, category, score, source, createdAt]
      properties:
        title: {type: string}
        url: {type: string}
        description: {type: string}
        category: {type: string}
        score: {type: integer}
        source: {type: string}
        member: {type: string}
        createdAt: {type: string, format: date-time}
        initiative: {type: integer}
