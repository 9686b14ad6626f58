tags:
  - {name: console, description: "Browser sessions. A session is identified by its cookie together with the header `Aether-Proof`"}
paths:
  /v1/console/tickets:
    post:
      operationId: issueConsoleTicket
      tags: [console]
      summary: "Create a single-use URL, valid for a minute, that signs a browser in as the caller"
      description: "Cannot be called from a browser session."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                loopback: {type: boolean, nullable: true, description: "For callers on the daemon's host: return a URL without TLS"}
      responses:
        "201": {description: "The URL", content: {application/json: {schema: {$ref: "#/components/schemas/ConsoleTicket"}}}}
  /v1/console/sign-in:
    get:
      operationId: describeSignIn
      tags: [console]
      summary: "Sign-in methods other than tickets and tokens"
      security: []
      responses:
        "200":
          description: "The name of the OpenID Connect provider, if there is one"
          content: {application/json: {schema: {type: object, properties: {provider: {type: string}}}}}
    post:
      operationId: signIn
      tags: [console]
      summary: "Start a session"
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
      summary: "Start signing in with the OpenID Connect provider"
      security: []
      responses:
        "200":
          description: "The URL to redirect to, and the `attempt` that the browser keeps until it returns"
          content: {application/json: {schema: {type: object, required: [url, attempt], properties: {url: {type: string}, attempt: {type: string}}}}}
        "403": {$ref: "#/components/responses/Forbidden"}
  /v1/console/sessions:
    get:
      operationId: listConsoleSessions
      tags: [console]
      summary: "List the caller's sessions; administrators see all"
      responses:
        "200":
          description: "The sessions, newest first"
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ConsoleSession"}}}}}}
  /v1/console/sessions/{id}:
    delete:
      operationId: endConsoleSession
      tags: [console]
      summary: "End a session, closing its streams and terminals"
      parameters:
        - {name: id, in: path, required: true, description: "ID of the session, or `current`", schema: {type: string}}
      responses:
        "200": {description: "The session has ended", content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}}}}}}
components:
  schemas:
    ConsoleTicket:
      type: object
      required: [url, expiresAt]
      properties:
        url: {type: string}
        expiresAt: {type: string, format: date-time}
        notice: {type: string, description: "Why a URL without TLS was not returned"}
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
        remote: {type: string, description: "Client address that started the session"}
        browser: {type: string, description: "The browser's `User-Agent`"}
        createdAt: {type: string, format: date-time}
        usedAt: {type: string, format: date-time}
        expiresAt: {type: string, format: date-time}
        current: {type: boolean, description: "Whether this is the session of the request"}
