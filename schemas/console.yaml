tags:
  - {name: console, description: "Sessions of browsers. A session is identified by its cookie together with the header `Aether-Proof`"}
paths:
  /v1/console/tickets:
    post:
      operationId: issueConsoleTicket
      tags: [console]
      summary: "An address that signs a browser in as the caller: once, within a minute"
      description: "Not for sessions."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                loopback: {type: boolean, nullable: true, description: "For callers on the daemon's machine: an address without TLS"}
      responses:
        "201": {description: "The address", content: {application/json: {schema: {$ref: "#/components/schemas/ConsoleTicket"}}}}
  /v1/console/sign-in:
    get:
      operationId: describeSignIn
      tags: [console]
      summary: "How to sign in besides tickets and tokens"
      security: []
      responses:
        "200":
          description: "The name of the OpenID Connect provider, if there is one"
          content: {application/json: {schema: {type: object, properties: {provider: {type: string}}}}}
    post:
      operationId: signIn
      tags: [console]
      summary: "Begin a session"
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ConsoleSignIn"}}}
      responses:
        "201":
          description: "The session, whose cookie is set"
          content:
            application/json:
              schema:
                type: object
                required: [proof, session]
                properties:
                  proof: {type: string, description: "For the header `Aether-Proof`"}
                  session: {$ref: "#/components/schemas/ConsoleSession"}
        "401": {$ref: "#/components/responses/Unauthenticated"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
  /v1/console/sign-in/provider:
    post:
      operationId: beginSignInAtProvider
      tags: [console]
      summary: "Begin to sign in with the OpenID Connect provider"
      security: []
      responses:
        "200":
          description: "Where the browser goes, and the `attempt` that it keeps for its return"
          content: {application/json: {schema: {type: object, required: [url, attempt], properties: {url: {type: string}, attempt: {type: string}}}}}
        "403": {$ref: "#/components/responses/Forbidden"}
  /v1/console/sessions:
    get:
      operationId: listConsoleSessions
      tags: [console]
      summary: "The caller's sessions; for administrators those of all"
      responses:
        "200":
          description: "The sessions, newest first"
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ConsoleSession"}}}}}}
  /v1/console/sessions/{id}:
    delete:
      operationId: endConsoleSession
      tags: [console]
      summary: "End a session with its streams and terminals"
      parameters:
        - {name: id, in: path, required: true, description: "Its id, or `current`", schema: {type: string}}
      responses:
        "200": {description: "It has ended", content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}}}}}}
components:
  schemas:
    ConsoleTicket:
      type: object
      required: [url, expiresAt]
      properties:
        url: {type: string}
        expiresAt: {type: string, format: date-time}
        notice: {type: string, description: "Why the address is not one without TLS"}
    ConsoleSignIn:
      type: object
      description: "`ticket`, or `token`, or `code` with `state` and `attempt`"
      additionalProperties: false
      properties:
        ticket: {type: string}
        token: {type: string}
        code: {type: string}
        state: {type: string}
        attempt: {type: string}
    ConsoleSession:
      type: object
      required: [id, user, method, origin, remote, browser, createdAt, usedAt, expiresAt, current]
      properties:
        id: {type: string}
        user: {type: string}
        method: {type: string, enum: [ticket, token, provider]}
        origin: {type: string}
        remote: {type: string, description: "The address from which it began"}
        browser: {type: string, description: "Its `User-Agent`"}
        createdAt: {type: string, format: date-time}
        usedAt: {type: string, format: date-time}
        expiresAt: {type: string, format: date-time}
        current: {type: boolean, description: "It is the session of this request"}
