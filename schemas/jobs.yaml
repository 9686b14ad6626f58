paths:
  /v1/jobs/{name}/control:
    post:
      operationId: controlJob
      tags: [jobs]
      summary: "run: start a run now, even if the job is suspended. stop: cancel the current run and suspend the job. start: resume it; without a schedule, also run it. restart: cancel the current run, resume the job and run it"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [action], properties: {action: {type: string, enum: [run, start, stop, restart]}}}}}}
      responses:
        "200": {description: "The job; a new run is its `status.lastRun`", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
components:
  schemas:
    JobRun:
      description: "One attempt of a job, which is one process"
      type: object
      required: [number, process, trigger, attempt, first, firstAt, dueAt, createdAt, phase]
      properties:
        number: {type: integer}
        process: {type: string}
        trigger: {type: string, enum: [apply, schedule, manual]}
        attempt: {type: integer, description: "Attempt number, starting at 1"}
        first: {type: integer, description: "The number of the first attempt"}
        firstAt: {type: string, format: date-time}
        dueAt: {type: string, format: date-time}
        createdAt: {type: string, format: date-time}
        phase: {type: string, enum: [Running, Completed, Failed]}
        startedAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        exitCode: {type: integer}
        reason: {type: string, description: "While it runs: why it is being stopped"}
        message: {type: string}
        retryAt: {type: string, format: date-time, description: "When the next attempt is due, until that starts"}
    JobResourceStatus:
      description: "Phases: Pending, Scheduled, Suspended, Running, Completed, Failed, Terminating"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            nextRunAt: {type: string, format: date-time}
            nextRun: {type: string, description: "Time of the next run, in the schedule's time zone"}
            lastSuccessAt: {type: string, format: date-time}
            completed: {type: integer, default: 0}
            failed: {type: integer, default: 0, description: "Runs that failed with no retry left"}
            skipped: {type: integer, default: 0, description: "Scheduled runs that were skipped"}
            lastRun: {$ref: "#/components/schemas/JobRun"}
            runs: {type: array, items: {$ref: "#/components/schemas/JobRun"}, description: "Oldest first"}
            position:
              type: object
              required: [handledUntil, timing, work]
              properties:
                handledUntil: {type: string, format: date-time, description: "Scheduled times up to this one have been run or skipped"}
                timing: {type: string}
                work: {type: string}
              description: "Internal state that the daemon resumes from after a restart"
