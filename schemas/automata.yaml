tags:
  - {name: automata, description: "State, trace, inputs and control of running automata"}
paths:
  /v1/automata/{name}/state:
    get:
      operationId: automatonState
      tags: [automata]
      summary: "The state of an automaton"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      responses:
        "200":
          description: "The full state of the automaton"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AutomatonState"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/automata/{name}/logs:
    get:
      operationId: automatonLogs
      tags: [automata]
      summary: "Transitions, script output and errors of an automaton, as readable lines"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/Tail"}
        - {$ref: "#/components/parameters/LogsSince"}
        - {$ref: "#/components/parameters/Stream"}
        - {$ref: "#/components/parameters/Timestamps"}
        - {$ref: "#/components/parameters/Previous"}
      responses:
        "200":
          description: "Lines, as for processes"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/automata/{name}/trace:
    get:
      operationId: automatonTrace
      tags: [automata]
      summary: "The trace of an automaton"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/TraceTail"}
        - {$ref: "#/components/parameters/TraceRun"}
        - {$ref: "#/components/parameters/EventKinds"}
      responses:
        "200":
          description: "JSON Lines: the header, the retained lines, then new lines as they appear"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-ndjson: {schema: {type: string}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/automata/{name}/traces:
    get:
      operationId: automatonTraces
      tags: [automata]
      summary: "Runs of an automaton whose traces are retained"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "Runs, oldest first; each start of an automaton begins a new run"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/TraceRunList"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/automata/{name}/events:
    get:
      operationId: automatonEvents
      tags: [automata]
      summary: "Events of an automaton"
      description: "A WebSocket. The first message is `{kind: state, state: AutomatonState}`, all others are lines of the trace."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/EventKinds"}
      responses:
        "101":
          description: "The connection is upgraded to a WebSocket"
        "200":
          description: "Without an upgrade: recent events of the resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/EventList"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/automata/{name}/inputs:
    post:
      operationId: setAutomatonInputs
      tags: [automata]
      summary: "Set inputs atomically"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AutomatonValues"}}
      responses:
        "200":
          description: "The full state of the automaton"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AutomatonState"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/automata/{name}/variables:
    post:
      operationId: setAutomatonVariables
      tags: [automata]
      summary: "Set outputs and internal variables atomically"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AutomatonValues"}}
      responses:
        "200":
          description: "The full state of the automaton"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AutomatonState"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/automata/{name}/control:
    post:
      operationId: controlAutomaton
      tags: [automata]
      summary: "Pause, resume, step, stop, start, reset, force a state, raise an event"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AutomatonControl"}}
      responses:
        "200":
          description: "The full state of the automaton"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AutomatonState"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
components:
  parameters:
    EventKinds: {name: kinds, in: query, description: "Kinds of events, comma-separated - state, transitions, outputs, inputs, variables, logs, errors; default is all", schema: {type: string, maxLength: 1024}}
    TraceTail: {name: tail, in: query, description: Number of most recent retained lines, schema: {type: integer, minimum: 0, maximum: 1000000}}
    TraceRun: {name: run, in: query, description: "Number of the run; default is the current run", schema: {type: integer, minimum: 1, maximum: 4294967295}}
  schemas:
    AutomatonState:
      type: object
      required: [name, execution, state, states, inputs, outputs, variables, ticks, transitions, errors]
      properties:
        name: {type: string}
        device: {type: string}
        execution: {type: string, enum: [loaded, running, paused, stopped, error]}
        state: {type: string}
        states: {type: array, items: {type: string}}
        inputs: {type: object}
        outputs: {type: object}
        variables: {type: object}
        ticks: {type: integer, format: int64}
        transitions: {type: integer, format: int64}
        errors: {type: integer, format: int64}
        skippedTicks: {type: integer, format: int64}
        latenessMaxMilliseconds: {type: integer, format: int64}
        startedAt: {type: string, format: date-time}
        clockMilliseconds: {type: integer, format: int64}
        resting: {type: boolean}
        lastError: {type: string}
        safe: {type: string, enum: [asked, stopped, error, silence], description: Why outputs show their safe values.}
        silent: {type: array, items: {type: string}, description: Inputs that have not been written in time.}
        connectionProblems: {type: array, items: {type: string}}
    TraceRunList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/TraceRun"}}
    TraceRun:
      type: object
      required: [run, current, whole, files, bytes, writtenAt]
      properties:
        run: {type: integer, format: int64}
        current: {type: boolean}
        whole: {type: boolean, description: "Whether the trace is complete from the start of the run; otherwise it begins with a snapshot"}
        files: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        writtenAt: {type: string, format: date-time}
    AutomatonValues:
      type: object
      minProperties: 1
      maxProperties: 1024
      additionalProperties: {}
    AutomatonControl:
      type: object
      additionalProperties: false
      required: [action]
      properties:
        action: {type: string, enum: [pause, resume, step, stop, start, reset, restart, force, raise], description: "restart is an alias for reset"}
        count: {type: integer, minimum: 1, maximum: 10000, description: "For step: number of ticks"}
        state: {type: string, description: "For force: the state to enter"}
        event: {type: string, description: "For raise: the event"}
    AutomatonResourceStatus:
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            startedAt: {type: string, format: date-time}
            state: {type: string}
            states: {type: array, items: {type: string}, description: "The active states, if the automaton has parallel states"}
            outputs: {type: object}
            ticks: {type: integer}
            transitions: {type: integer}
            errors: {type: integer}
            lastError: {type: string}
            restarts: {type: integer, default: 0}
            nextRestartAt: {type: string, format: date-time}
            history:
              type: object
              required: [quickEnds]
              properties:
                quickEnds: {type: integer}
                failedAt: {type: string, format: date-time}
                fingerprint: {type: string}
              description: "Internal state that the daemon resumes from after a restart"
            devices: {type: object, additionalProperties: {type: integer}, description: "On devices: device counts, in total and by phase"}
            placements:
              type: array
              items:
                type: object
                required: [device, phase, updated]
                properties:
                  device: {type: string}
                  phase: {type: string}
                  updated: {type: boolean}
                  state: {type: string}
                  message: {type: string}
              description: "On devices: the first few placements, those with problems first"
