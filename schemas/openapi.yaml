openapi: 3.0.3
info:
  title: Aether
  version: "1"
  description: |
    One API for everything that Aether runs. Resources are declared with `PUT` or `POST /v1/apply`; their observed state
    is in `status`. Every error response has the same form (`Error`). Resources of other owners return `404`.

    No token is needed on the daemon's Unix socket: anyone who can open it is an administrator. A client certificate
    identifies its holder in place of a token. Administrators, and users authorized by the daemon's `policy.access`
    setting, can act for another owner with the header `Aether-Owner: NAME` (percent-encoded). Administrators list the
    resources of all owners with `Aether-Owner: *`, which also works for workloads, stats, watches, images and the trash.
servers:
  - url: /
security:
  - bearer: []
tags:
  - {name: resources, description: Declare and read resources}
  - {name: users, description: "Users to whom the daemon issues tokens"}
  - {name: identities, description: "Client certificates and the daemon's certificates"}
  - {name: service, description: The daemon itself}
# Responses of every operation, and those of every operation that requires a token.
x-responses:
  all:
    "400": Invalid
    "404": NotFound
    "405": MethodNotAllowed
    "406": NotAcceptable
    "408": RequestTimeout
    "413": TooLarge
    "414": URITooLong
    "429": RateLimited
    "431": HeadersTooLarge
    "500": Internal
    "503": Unavailable
  withToken:
    "401": Unauthenticated
    "403": Forbidden
    "415": UnsupportedMediaType
    "423": ApprovalPending
paths:
  /healthz:
    get:
      operationId: health
      tags: [service]
      summary: "Liveness check"
      security: []
      responses:
        "200":
          description: "The process is alive"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}}
  /readyz:
    get:
      operationId: ready
      tags: [service]
      summary: "Readiness check"
      security: []
      parameters:
        - {name: ignoreDisk, in: query, description: "Report ready even when the disk is full", schema: {type: boolean}}
      responses:
        "507": {$ref: "#/components/responses/StorageFull"}
        "200":
          description: "The daemon accepts requests"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}}
  /metrics:
    get:
      operationId: metrics
      tags: [service]
      summary: "Metrics for Prometheus"
      description: |
        Without a token only from loopback. Series of individual owners and apps require the role `admin`; others get sums.
      security: [{}, {bearer: []}]
      responses:
        "200":
          description: "Text exposition format 0.0.4"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}}
  /.well-known/jwks.json:
    get:
      operationId: jwks
      tags: [service]
      summary: "Public keys of the development issuer"
      description: "Only if the development issuer is enabled."
      security: []
      responses:
        "200":
          description: "JSON Web Key Set (RFC 7517)"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
  /v1/openapi.yaml:
    get:
      operationId: openapi
      tags: [service]
      summary: "This document"
      security: []
      responses:
        "200":
          description: "OpenAPI"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/yaml: {schema: {type: string}}}
  /v1/version:
    get:
      operationId: version
      tags: [service]
      summary: "Version and features of the daemon"
      responses:
        "200":
          description: "Version"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Version"}}}
  /v1/users:
    get:
      operationId: listUsers
      tags: [users]
      summary: "The daemon's own users and their tokens"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The users, sorted by name"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/UserList"}}}
    post:
      operationId: addUser
      tags: [users]
      summary: "Add a user"
      description: "Requires the role `admin`."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/NewUser"}}
      responses:
        "201":
          description: "The user"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/connections:
    get:
      operationId: listConnections
      tags: [users]
      summary: "List the requests, streams and terminals that are open"
      description: "Administrators see all, others their own."
      responses:
        "200":
          description: "Oldest first"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/OpenConnections"}}}
  /v1/connections/{id}:
    delete:
      operationId: endConnection
      tags: [users]
      summary: "Close an open request, stream or terminal"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "204": {description: "It will be closed within a second"}
  /v1/users/{name}:
    put:
      operationId: changeUser
      tags: [users]
      summary: "Change the roles of a user, with immediate effect"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/UserRoles"}}
      responses:
        "200":
          description: "The user"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    delete:
      operationId: removeUser
      tags: [users]
      summary: "Remove a user and revoke all tokens and certificates"
      description: "Requires the role `admin`. The user's resources are kept. The name is refused, whoever issued its token, until it is added again."
      parameters:
        - {$ref: "#/components/parameters/User"}
        - {name: stop, in: query, description: "Also stop the user's workloads, without deleting anything. This works for a user who was removed earlier, too.", schema: {type: boolean}}
      responses:
        "200":
          description: "The removed user"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RemovedUser"}}}
  /v1/users/{name}/workloads:
    get:
      operationId: listUserWorkloads
      tags: [users]
      summary: "List what goes on acting with a user's permissions"
      description: "Requires the role `admin`. The user may have been removed."
      parameters:
        - {$ref: "#/components/parameters/User"}
      responses:
        "200":
          description: "The user's workloads, and those of their team that need an administrator whom the team lacks"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/UserWorkloadList"}}}
  /v1/users/{name}/team:
    put:
      operationId: setTeam
      tags: [users]
      summary: "Change the team of a user, with immediate effect"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/UserTeam"}}
      responses:
        "200":
          description: "The user"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/users/{name}/access:
    post:
      operationId: addAccessRule
      tags: [users]
      summary: "Add an access rule to a user"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AccessRule"}}
      responses:
        "200":
          description: "The user"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
    put:
      operationId: replaceAccessRules
      tags: [users]
      summary: "Replace the access rules of a user"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/UserAccess"}}
      responses:
        "200":
          description: "The user"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
  /v1/caller:
    get:
      operationId: describeCaller
      tags: [users]
      summary: "The caller's identity, team, roles and access rules"
      responses:
        "200":
          description: "The caller"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Caller"}}}
  /v1/caller/rights:
    get:
      operationId: listRights
      tags: [users]
      summary: "What the caller may do with each kind"
      parameters:
        - {name: name, in: query, description: "Name of a resource; if absent, the actions allowed on at least one resource", schema: {type: string, maxLength: 2048}}
      responses:
        "200":
          description: "The allowed actions by kind"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Rights"}}}
  /v1/audit:
    get:
      operationId: searchAudit
      tags: [service]
      summary: "Entries of the audit log, newest first"
      description: "Requires the role `admin`. A page ends after 4 MiB have been searched, so it may be empty and have `continue`."
      parameters:
        - {name: limit, in: query, description: Maximum number of entries, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: before, in: query, description: "`continue` from the previous page", schema: {type: string}}
        - {name: user, in: query, description: Only entries of this user, schema: {type: string, maxLength: 512}}
        - {name: contains, in: query, description: "Only entries that contain this text, ignoring case", schema: {type: string, maxLength: 256}}
        - {name: strangers, in: query, description: Return requests without valid credentials instead, schema: {type: boolean, default: false}}
      responses:
        "200":
          description: "A page of entries"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AuditPage"}}}
  /v1/settings:
    get:
      operationId: settings
      tags: [service]
      summary: "The configuration in effect, without secrets"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "In the form of the configuration file, with `paths` and the `options` of systems"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
  /v1/users/{name}/tokens:
    post:
      operationId: issueToken
      tags: [users]
      summary: "Create a token for a user"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/UserTokenRequest"}}
      responses:
        "201":
          description: "The token, which is shown only once"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/IssuedToken"}}}
    delete:
      operationId: revokeTokens
      tags: [users]
      summary: "Revoke all tokens of a user, with immediate effect"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
      responses:
        "200":
          description: "The number of revoked tokens"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RevokedTokens"}}}
  /v1/users/{name}/tokens/{id}:
    delete:
      operationId: revokeToken
      tags: [users]
      summary: "Revoke one token, with immediate effect"
      description: "Requires the role `admin`."
      parameters:
        - {$ref: "#/components/parameters/User"}
        - {name: id, in: path, required: true, description: "Id of the token, from the list of users", schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: "The number of revoked tokens"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RevokedTokens"}}}
  /v1/identities/certificates:
    get:
      operationId: listCertificates
      tags: [identities]
      summary: "The certificates that were issued and are valid"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The certificates, sorted by name"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CertificateList"}}}
    post:
      operationId: issueCertificate
      tags: [identities]
      summary: "Issue a certificate for a key that stays with the client"
      description: |
        Requires the role `admin`. The certificate is an X.509 SVID, `spiffe://TRUSTDOMAIN/client/NAME`, whatever names the
        signing request has.
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/CertificateRequest"}}
      responses:
        "201":
          description: "The certificate"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/IssuedCertificate"}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/identities/certificates/{name}:
    get:
      operationId: certificateStatus
      tags: [identities]
      summary: "Whether a certificate is revoked"
      parameters:
        - {name: name, in: path, required: true, description: "Serial number in hexadecimal digits", schema: {type: string, pattern: "^(0[xX])?[0-9A-Fa-f:]+$"}}
      responses:
        "200":
          description: "Whether this daemon has revoked it"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CertificateStatus"}}}
    delete:
      operationId: revokeCertificates
      tags: [identities]
      summary: "Revoke certificates, with immediate effect"
      description: "Requires the role `admin`."
      parameters:
        - {name: name, in: path, required: true, description: "Certificate holder, such as `ci` or `node/worker-1`, or a serial number", schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: "The number of revoked certificates"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RevokedTokens"}}}
  /v1/identities/workload-keys:
    get:
      operationId: workloadKeys
      tags: [identities]
      summary: "Public keys that verify the JWTs of workloads"
      description: "A worker answers with status 404."
      security: []
      responses:
        "200":
          description: "JSON Web Key Set (RFC 7517)"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
  /v1/identities/daemon:
    get:
      operationId: daemonCertificates
      tags: [identities]
      summary: "The daemon's certificate and CA certificates"
      responses:
        "200":
          description: "The certificates"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DaemonCertificates"}}}
    post:
      operationId: rotateCertificates
      tags: [identities]
      summary: "Renew the daemon's certificates without interrupting open connections"
      description: "Requires the role `admin`."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Rotation"}}
      responses:
        "200":
          description: "The new certificates"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DaemonCertificates"}}}
  /v1/identities/upstream:
    get:
      operationId: getUpstream
      tags: [identities]
      summary: "A signing request for the daemon's CA, and its chain to another CA"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The signing request, and the chain if there is one"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Upstream"}}}
    put:
      operationId: setUpstream
      tags: [identities]
      summary: "Make the daemon's CA an intermediate of another CA"
      description: "Requires the role `admin`."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/UpstreamCertificates"}}
      responses:
        "200":
          description: "The signing request, and the chain if there is one"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Upstream"}}}
    delete:
      operationId: removeUpstream
      tags: [identities]
      summary: "Remove the chain to another CA"
      description: "Requires the role `admin`."
      responses:
        "200":
          description: "The signing request, and the chain if there is one"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Upstream"}}}
  /v1/kinds:
    get:
      operationId: listKinds
      tags: [resources]
      summary: "Kinds of resource with their schemas and table columns"
      description: "With the header `Prefer: return=minimal`, the schemas are empty."
      responses:
        "200":
          description: "Kinds"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/KindList"}}}
  /v1/apply:
    post:
      operationId: apply
      tags: [resources]
      summary: "Create or update several resources together"
      description: "All resources are validated first, then written in one transaction. Pruning follows."
      parameters:
        - {name: set, in: query, description: "The resources become members of this set", schema: {type: string, pattern: "^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$"}}
        - {name: prune, in: query, description: "Delete the other members of the set", schema: {type: boolean, default: false}}
        - {name: withData, in: query, description: "Also prune members that hold data, and erase it", schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/DryRun"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Manifests"}}
          application/yaml: {schema: {type: string}}
      responses:
        "200":
          description: "The result for each resource, in the order of the request"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ApplyResults"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/watch:
    get:
      operationId: watch
      tags: [resources]
      summary: "Stream of changes to resources"
      description: "A WebSocket (RFC 6455). Each text message is a `WatchEvent`. Resume with `since`."
      parameters:
        - {$ref: "#/components/parameters/WatchKinds"}
        - {$ref: "#/components/parameters/Selector"}
        - {$ref: "#/components/parameters/Since"}
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "410": {$ref: "#/components/responses/Compacted"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/live:
    get:
      operationId: live
      tags: [resources]
      summary: "Poll statuses with live metrics"
      description: |
        A WebSocket. Each message, a JSON array of up to 256 strings `KIND/NAME`, is answered with `items` of `kind`, `name`,
        `revision` and `status`, at most ten times a second. Missing and forbidden resources are omitted.
      responses:
        "101":
          description: "The connection has been upgraded to a WebSocket"
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/stats:
    get:
      operationId: stats
      tags: [workloads]
      summary: "Current CPU and memory usage by workload"
      responses:
        "200":
          description: "Usage by workload"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/StatsList"}}}
  /v1/quota:
    get:
      operationId: quota
      tags: [service]
      summary: "Quotas of the caller and their current use"
      responses:
        "200":
          description: "Use and limit of each quota"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Quotas"}}}
    put:
      operationId: setQuotas
      tags: [users]
      summary: "Set quotas of the owner that `Aether-Owner` names"
      description: "Requires the role `admin`."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/QuotaChanges"}}
      responses:
        "200":
          description: "Use and limit of each quota"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Quotas"}}}
  /v1/{kinds}:
    get:
      operationId: list
      tags: [resources]
      summary: "Resources of a kind"
      description: "This endpoint and those below it are also at /v1/resources/{kinds}; for agents, they are only there."
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/Selector"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Continue"}
      responses:
        "200":
          description: "One page of the list"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ResourceList"}}}
        "410": {$ref: "#/components/responses/Compacted"}
    post:
      operationId: create
      tags: [resources]
      summary: "Create a resource"
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/DryRun"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Manifest"}}
          application/yaml: {schema: {type: string}}
      responses:
        "200":
          description: "What would be stored (dry run)"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "201":
          description: "The stored resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/{kinds}/{name}:
    get:
      operationId: get
      tags: [resources]
      summary: "One resource"
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "The resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
    put:
      operationId: put
      tags: [resources]
      summary: "Create or update a resource"
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/IfMatch"}
        - {$ref: "#/components/parameters/IfNoneMatch"}
        - {$ref: "#/components/parameters/DryRun"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Manifest"}}
          application/yaml: {schema: {type: string}}
      responses:
        "200":
          description: "The stored resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "201":
          description: "The new resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/PreconditionFailed"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
    delete:
      operationId: delete
      tags: [resources]
      summary: "Delete a resource and the resources inside it"
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/IfMatch"}
        - {name: purge, in: query, description: "Erase its data immediately instead of moving it to the trash", schema: {type: boolean}}
      responses:
        "200":
          description: "The resource has been removed"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "202":
          description: "The resource is being stopped and will then be removed"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/{kinds}/{name}/events:
    get:
      operationId: events
      tags: [resources]
      summary: "Recent events of a resource, oldest first"
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "Events"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/EventList"}}}
  /v1/{kinds}/{name}/relations:
    get:
      operationId: relations
      tags: [resources]
      summary: "What a resource is part of, what it uses, and what uses it"
      parameters:
        - {$ref: "#/components/parameters/Kinds"}
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200": {description: "The relations", content: {application/json: {schema: {$ref: "#/components/schemas/Relations"}}}}
  /v1/workloads:
    get:
      operationId: listWorkloads
      tags: [workloads]
      summary: "One row for each workload that the caller declared and may read, with its state, ports and usage"
      parameters:
        - {$ref: "#/components/parameters/Selector"}
        - {name: all, in: query, description: "Also the cells and processes that a deployment, pod, job or cell consists of", schema: {type: boolean, default: false}}
      responses:
        "200": {description: "The workloads, sorted by name", content: {application/json: {schema: {$ref: "#/components/schemas/WorkloadList"}}}}
  /v1/other-owners:
    get:
      operationId: listOtherOwners
      tags: [users]
      summary: "The other owners that have resources of some kinds"
      description: "The list is empty unless the caller has the role `admin`."
      parameters:
        - {name: kinds, in: query, description: "Plurals, separated by commas. Default: the kinds of workloads.", schema: {type: string}}
        - {$ref: "#/components/parameters/Selector"}
      responses:
        "200": {description: "The owners, sorted by name", content: {application/json: {schema: {$ref: "#/components/schemas/OwnerList"}}}}
  /v1/workloads/{name}:
    get:
      operationId: findWorkload
      tags: [workloads]
      summary: "Resolve NAME, KIND/NAME or POD/CONTAINER to a workload and the endpoints that perform a verb on it"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: verb, in: query, required: true, schema: {type: string, enum: [logs, exec, copy, ports, start, stop, restart, scale, usage, events]}}
        - {name: kind, in: query, description: "Only this kind, such as `Pod`", schema: {type: string}}
      responses:
        "200": {description: "The workload", content: {application/json: {schema: {$ref: "#/components/schemas/WorkloadMatch"}}}}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/logs:
    get:
      operationId: workloadLogs
      tags: [workloads]
      summary: "Logs of a workload; if it has several processes, each line names its process"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/Tail"}
        - {$ref: "#/components/parameters/LogsSince"}
        - {$ref: "#/components/parameters/Stream"}
        - {$ref: "#/components/parameters/Timestamps"}
        - {$ref: "#/components/parameters/Previous"}
      responses:
        "200": {description: "Lines", content: {text/plain: {schema: {type: string}}, application/x-ndjson: {schema: {type: string}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/exec:
    get:
      operationId: workloadExec
      tags: [workloads]
      summary: "Run a command in a workload, as in a cell; with several replicas, a running one is used"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
        - {$ref: "#/components/parameters/Command"}
        - {$ref: "#/components/parameters/ExecUser"}
        - {$ref: "#/components/parameters/ExecDirectory"}
        - {$ref: "#/components/parameters/ExecEnvironment"}
        - {$ref: "#/components/parameters/TTY"}
        - {$ref: "#/components/parameters/Stdin"}
        - {$ref: "#/components/parameters/Columns"}
        - {$ref: "#/components/parameters/Rows"}
      responses:
        "101": {description: "The connection has been upgraded to a WebSocket"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    post:
      operationId: runInWorkload
      tags: [workloads]
      summary: "Run a command in a workload, without a WebSocket"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
        - {$ref: "#/components/parameters/Command"}
        - {$ref: "#/components/parameters/ExecUser"}
        - {$ref: "#/components/parameters/ExecDirectory"}
        - {$ref: "#/components/parameters/ExecEnvironment"}
      requestBody: {description: "Standard input of the command", content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {$ref: "#/components/responses/CommandOutput"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/files:
    get:
      operationId: readWorkloadFiles
      tags: [workloads]
      summary: "Download a file or directory of a workload as a tar archive, as for a cell"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
        - {name: path, in: query, required: true, schema: {type: string, minLength: 1}}
        - {$ref: "#/components/parameters/ExecUser"}
        - {name: followLink, in: query, schema: {type: boolean}}
      responses:
        "200": {description: "The archive", content: {application/x-tar: {schema: {type: string, format: binary}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    put:
      operationId: writeWorkloadFiles
      tags: [workloads]
      summary: "Unpack a tar archive in a workload, as in a cell"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
        - {name: path, in: query, required: true, schema: {type: string, minLength: 1}}
        - {$ref: "#/components/parameters/ExecUser"}
        - {name: name, in: query, schema: {type: string}}
        - {name: keepOwners, in: query, schema: {type: boolean}}
      requestBody: {required: true, content: {application/x-tar: {schema: {type: string, format: binary}}}}
      responses:
        "204": {description: "The files have been written"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/port-forward:
    get:
      operationId: forwardWorkloadPort
      tags: [workloads]
      summary: "Connect to a TCP port in a workload, as in a cell"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
        - {name: port, in: query, required: true, schema: {type: integer, minimum: 1, maximum: 65535}}
        - {name: outside, in: query, schema: {type: boolean}}
      responses:
        "101": {description: "The connection has been upgraded to a WebSocket"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/control:
    post:
      operationId: controlWorkload
      tags: [workloads]
      summary: "Start, stop or restart a workload; a kind may have more actions"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [action], properties: {action: {type: string}}}}}}
      responses:
        "200": {description: "The resource, or the state of its kind", content: {application/json: {schema: {type: object}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/scale:
    post:
      operationId: scaleWorkload
      tags: [workloads]
      summary: "Set the number of replicas; this needs the same permissions and approvals as any change of the spec"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [replicas], properties: {replicas: {type: integer, minimum: 0}, shareVolumes: {type: boolean, description: "Also sets spec.shareVolumes"}}}}}}
      responses:
        "200": {description: "The resource. A warning about the new number is in status.notice.", content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/{kinds}/{name}/usage:
    get:
      operationId: workloadUsage
      tags: [workloads]
      summary: "Current CPU and memory usage of a workload, across all replicas"
      parameters:
        - {$ref: "#/components/parameters/WorkloadKinds"}
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Container"}
      responses:
        "200": {description: "The metrics", content: {application/json: {schema: {$ref: "#/components/schemas/WorkloadUsage"}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/dev/token:
    post:
      operationId: devToken
      tags: [service]
      summary: "A token from the development issuer"
      description: "Only from loopback, and only if the development issuer is enabled."
      security: []
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/TokenRequest"}}
      responses:
        "200":
          description: "Token"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}
        "403": {$ref: "#/components/responses/Forbidden"}
        "415": {$ref: "#/components/responses/UnsupportedMediaType"}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, bearerFormat: JWT, description: "JWT signed with EdDSA, ES256 or RS256. `sub` is the user name. Resources belong to the user's team, or to the user if they have no team."}
  headers:
    RequestId: {description: Also in the audit log, schema: {type: string}}
  parameters:
    User: {name: name, in: path, required: true, description: "Name of a user", schema: {type: string, minLength: 1, maxLength: 64}}
    Kinds: {name: kinds, in: path, required: true, description: "Plural of a kind, such as `cells`", schema: {type: string}}
    Name: {name: name, in: path, required: true, description: "Name, with `/` written as `%2F`", schema: {type: string, pattern: "^[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?(/[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?){0,31}$"}}
    Selector: {name: selector, in: query, description: "Labels, such as `tier=web,env!=test,cache,!old`", schema: {type: string, maxLength: 4096}}
    Limit: {name: limit, in: query, description: Maximum number of resources per page, schema: {type: integer, minimum: 1, maximum: 1000, default: 500}}
    Continue: {name: continue, in: query, description: "`continue` from the previous page", schema: {type: string, maxLength: 2048}}
    DryRun: {name: dryRun, in: query, description: Validate only; nothing is written, schema: {type: boolean, default: false}}
    IfMatch: {name: If-Match, in: header, description: "Revision that the resource must have, in quotes; `*` for any that exists", schema: {type: string, maxLength: 64}}
    IfNoneMatch: {name: If-None-Match, in: header, description: "`*`: only create; or revisions in quotes that the resource must not have", schema: {type: string, maxLength: 64}}
    Since: {name: since, in: query, description: "Send only changes after this revision; if absent, the existing resources are sent first", schema: {type: integer, format: int64, minimum: 0}}
    WatchKinds: {name: kinds, in: query, description: "Plural names of kinds, comma-separated; default is all", schema: {type: string, maxLength: 1024}}
    Columns: {name: columns, in: query, description: "Initial width of the terminal", schema: {type: integer, minimum: 1, maximum: 65535, default: 80}}
    Rows: {name: rows, in: query, description: "Initial height of the terminal", schema: {type: integer, minimum: 1, maximum: 65535, default: 24}}
    LogsSince: {name: since, in: query, description: "Only lines since this time (RFC 3339, UTC)", schema: {type: string, format: date-time, maxLength: 30}}
    Stream: {name: stream, in: query, description: Which output stream, schema: {type: string, enum: [stdout, stderr, all], default: all}}
    Command: {name: command, in: query, required: true, description: "Program and arguments; repeat the parameter for each", style: form, explode: true, schema: {type: array, minItems: 1, maxItems: 256, items: {type: string}}}
    TTY: {name: tty, in: query, description: Allocate a terminal, schema: {type: boolean, default: false}}
    Stdin: {name: stdin, in: query, description: The client sends standard input, schema: {type: boolean, default: false}}
    ExecUser: {name: user, in: query, description: "USER or USER:GROUP, by name or number", schema: {type: string}}
    ExecDirectory: {name: directory, in: query, description: Working directory, schema: {type: string}}
    ExecEnvironment: {name: env, in: query, description: "NAME=VALUE; repeat the parameter for each", style: form, explode: true, schema: {type: array, items: {type: string, pattern: "^[^=]+="}}}
    WorkloadKinds: {name: kinds, in: path, required: true, description: "Plural of a kind; `verbs` in `/v1/kinds` lists the endpoints that it supports", schema: {type: string}}
    Container: {name: container, in: query, description: "For a pod, select this container; commands, files and ports default to the first one", schema: {type: string}}
    Follow: {name: follow, in: query, description: Keep sending new lines, schema: {type: boolean, default: false}}
    Tail: {name: tail, in: query, description: Number of lines from the end of the history, schema: {type: integer, minimum: 0, maximum: 1000000}}
    Previous: {name: previous, in: query, description: "The log of the last run that has ended, or of the revision that was rolled back or replaced; it is never followed", schema: {type: boolean, default: false}}
    Timestamps: {name: timestamps, in: query, description: Add a timestamp before each line, schema: {type: boolean, default: false}}
  schemas:
    Labels: {type: object, additionalProperties: {type: string}}
    Roles:
      type: array
      maxItems: 16
      description: "`admin`, `viewer`, or roles from the daemon's policy"
      items: {type: string, pattern: "^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$"}
    NewUser:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9_.@+][A-Za-z0-9_.@+-]{0,63}$"}
        roles: {$ref: "#/components/schemas/Roles"}
        team: {$ref: "#/components/schemas/Team"}
    Team: {type: string, description: "The owner whose resources the user shares", pattern: "^[A-Za-z0-9_.@+][A-Za-z0-9_.@+-]{0,63}$"}
    UserTeam:
      type: object
      additionalProperties: false
      properties:
        team: {$ref: "#/components/schemas/Team"}
    AccessRule:
      type: object
      description: "As in `policy.access` of the configuration"
      additionalProperties: false
      properties:
        actions: {type: array, items: {type: string, enum: [get, apply, delete, logs, exec, control, send]}}
        kinds: {type: array, items: {type: string}}
        names: {type: array, items: {type: string}}
        owners: {type: array, items: {type: string}}
    AccessRules: {type: array, maxItems: 32, items: {$ref: "#/components/schemas/AccessRule"}}
    UserAccess:
      type: object
      required: [access]
      additionalProperties: false
      properties:
        access: {$ref: "#/components/schemas/AccessRules"}
    Caller:
      type: object
      required: [name, owner, roles, access]
      properties:
        name: {type: string}
        owner: {type: string, description: "The owner whose resources the request acts on"}
        team: {$ref: "#/components/schemas/Team"}
        roles: {type: array, items: {type: string}}
        access: {$ref: "#/components/schemas/AccessRules"}
    Rights:
      type: object
      additionalProperties: {type: array, items: {type: string, enum: [get, apply, delete, logs, exec, control, send]}}
    AuditPage:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            description: "A request, an event of a workload, or the number of `lost` entries"
            required: [time]
            properties:
              time: {type: string}
              user: {type: string, nullable: true}
              owner: {type: string}
              requestId: {type: string}
              remote: {type: string}
              method: {type: string}
              path: {type: string}
              status: {type: integer}
              micros: {type: integer}
              refusal: {type: string}
              app: {type: string}
              event: {type: string}
              detail: {type: string}
              lost: {type: integer}
        continue: {type: string, description: "Absent if there are no older entries"}
    QuotaChanges:
      type: object
      description: "Quotas by name: an amount, `unlimited`, or null to use the configured value"
    UserRoles:
      type: object
      additionalProperties: false
      properties:
        roles: {$ref: "#/components/schemas/Roles"}
    User:
      type: object
      required: [name, roles, createdAt, tokens]
      properties:
        name: {type: string}
        roles: {$ref: "#/components/schemas/Roles"}
        team: {$ref: "#/components/schemas/Team"}
        access: {$ref: "#/components/schemas/AccessRules"}
        createdAt: {type: string, format: date-time}
        tokens:
          type: array
          items:
            type: object
            required: [id, createdAt, expiresAt]
            properties:
              id: {type: string}
              createdAt: {type: string, format: date-time}
              expiresAt: {type: string, format: date-time}
    UserList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/User"}}
        removed:
          type: array
          description: "The users who were removed and have not been added again"
          items:
            type: object
            required: [name, removedAt]
            properties:
              name: {type: string}
              removedAt: {type: string, format: date-time}
    RemovedUser:
      type: object
      required: [name]
      properties:
        name: {type: string}
        workloads: {type: array, items: {$ref: "#/components/schemas/UserWorkload"}}
    UserWorkloadList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/UserWorkload"}}
    UserWorkload:
      type: object
      required: [owner, kind, name, stopped, stoppable, forbiddenFields]
      properties:
        owner: {type: string, description: "The user, or their team"}
        kind: {type: string}
        name: {type: string}
        stopped: {type: boolean, description: "Whether its spec stops it"}
        stoppable: {type: boolean, description: "Whether its kind can be stopped. Otherwise only deleting it ends it."}
        forbiddenFields: {type: array, items: {type: string}, description: "The fields that need a permission on the node which the owner does not have"}
        problem: {type: string, description: "Why this request could not stop it"}
    UserTokenRequest:
      type: object
      additionalProperties: false
      properties:
        lifetimeSeconds: {type: integer, minimum: 1, maximum: 31536000, default: 2592000}
    IssuedToken:
      type: object
      required: [token, id, expiresAt]
      properties:
        token: {type: string}
        id: {type: string}
        expiresAt: {type: string, format: date-time}
    RevokedTokens:
      type: object
      required: [revoked]
      properties:
        revoked: {type: integer}
    CertificateList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, serial, createdAt, expiresAt]
            properties:
              name: {type: string, description: "The holder: `ci`, or `node/worker-1`"}
              serial: {type: string}
              createdAt: {type: string, format: date-time}
              expiresAt: {type: string, format: date-time}
    CertificateRequest:
      type: object
      required: [name, request]
      additionalProperties: false
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9_.][A-Za-z0-9_.-]{0,63}$"}
        kind: {type: string, enum: [client, node], default: client}
        form: {type: string, enum: [aether, aurae], default: aether, description: "`aurae`: names and extensions as in Aurae's certificates"}
        hosts: {type: array, maxItems: 64, items: {type: string}, description: "Names and addresses of a node, for its clients"}
        lifetimeSeconds: {type: integer, minimum: 1, maximum: 31536000, default: 7776000}
        request: {type: string, description: "PKCS #10 signing request in PEM"}
    IssuedCertificate:
      type: object
      required: [id, name, serial, expiresAt, certificate, authority]
      properties:
        id: {type: string, description: "SPIFFE ID"}
        name: {type: string, description: "User name of the holder"}
        serial: {type: string}
        expiresAt: {type: string, format: date-time}
        certificate: {type: string, description: PEM}
        authority: {type: string, description: "The daemon's CA certificates in PEM"}
    CertificateStatus:
      type: object
      required: [serial, revoked]
      properties:
        serial: {type: string}
        revoked: {type: boolean}
        revokedAt: {type: string, format: date-time}
    DaemonCertificates:
      type: object
      required: [trustDomain, certificate, authority, renewalAt]
      properties:
        trustDomain: {type: string}
        certificate: {type: string, description: "PEM, followed by certificates that chain to earlier CAs"}
        authority: {type: string, description: "The CA certificates to trust, in PEM"}
        renewalAt: {type: string, format: date-time, description: "When the daemon renews a certificate next"}
    Upstream:
      type: object
      required: [request, inUse]
      properties:
        request: {type: string, description: "A signing request for the key of the daemon's CA, in PEM"}
        inUse: {type: boolean, description: "False without a chain, and if the chain has expired or is for an earlier key"}
        certificates: {type: string, description: "The chain, in PEM"}
        expiresAt: {type: string, format: date-time, description: "When the chain expires"}
    UpstreamCertificates:
      type: object
      additionalProperties: false
      required: [certificates]
      properties:
        certificates: {type: string, description: "In PEM: the certificate for the daemon's CA, further intermediate certificates, and the roots"}
    Rotation:
      type: object
      additionalProperties: false
      properties:
        authority: {type: boolean, default: false, description: "Also replace the CA key"}
    Manifest:
      type: object
      required: [kind, metadata]
      properties:
        apiVersion: {type: string, enum: [aether/v1]}
        kind: {type: string}
        metadata:
          type: object
          required: [name]
          properties:
            name: {type: string}
            labels: {$ref: "#/components/schemas/Labels"}
            annotations: {$ref: "#/components/schemas/Labels"}
            approval: {type: string, description: "The swarm that must approve every change, such as swarm/grants"}
            placement: {$ref: "#/components/schemas/NodePlacement"}
        spec: {type: object}
    NodePlacement:
      type: object
      description: "Which nodes of a cluster the workload may run on"
      additionalProperties: false
      properties:
        node: {type: string, description: "Run only on this node"}
        selector: {type: string, description: "Node label selector, such as zone=a,!spot"}
        tolerations: {type: array, items: {type: string}, description: "Tolerated taints: KEY, KEY=VALUE or *"}
        spreadGroup: {type: string, description: "Resources with the same group are kept apart"}
        spreadBy: {type: string, description: "Node label whose values the workload is spread across"}
        onNodeLoss: {type: string, enum: [move, wait]}
        moveAfter: {type: string, description: "How long the node must be down before the workload moves; default 60s"}
    Manifests: {type: array, minItems: 1, maxItems: 10000, items: {$ref: "#/components/schemas/Manifest"}}
    Resource:
      type: object
      required: [apiVersion, kind, metadata, spec, status]
      properties:
        apiVersion: {type: string}
        kind: {type: string}
        metadata:
          type: object
          required: [name, owner, uid, generation, revision, createdAt]
          properties:
            name: {type: string}
            owner: {type: string}
            labels: {$ref: "#/components/schemas/Labels"}
            annotations: {$ref: "#/components/schemas/Labels"}
            approval: {type: string, description: "The swarm that must approve every change, such as swarm/grants"}
            placement: {$ref: "#/components/schemas/NodePlacement"}
            uid: {type: string}
            generation: {type: integer, format: int64}
            revision: {type: integer, format: int64}
            createdAt: {type: string, format: date-time}
            deletedAt: {type: string, format: date-time}
            finalizers: {type: array, items: {type: string}}
        spec: {type: object}
        status: {type: object}
    ResourceList:
      type: object
      required: [items, revision]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Resource"}}
        revision: {type: integer, format: int64, description: Watch from this revision to miss no change}
        continue: {type: string}
    ApplyResults:
      type: object
      required: [results]
      properties:
        approvals: {type: array, items: {type: string}, description: "With dryRun: who would have to approve it, such as swarm/grants"}
        results:
          type: array
          items:
            type: object
            required: [action, resource]
            properties:
              action: {type: string, enum: [created, updated, unchanged]}
              notice: {type: string, description: "With dryRun: the effect of the change on the running workload. Otherwise: what became of the caller's changes of it that waited for approval"}
              warning: {type: string, description: "A risk of the resource as it is declared"}
              planned: {type: string, enum: [created, updated, unchanged], description: "With dryRun: the action that a real apply would take"}
              changes:
                type: array
                description: "With dryRun, for callers who may read the resource. Values of secrets are left out."
                items:
                  type: object
                  required: [path, type]
                  properties: {path: {type: string}, type: {type: string, enum: [added, changed, removed]}, old: {}, new: {}}
              restarts: {type: array, description: "Resources inside it that restart with it", items: {$ref: "#/components/schemas/Reference"}}
              usedBy: {type: array, description: "Running workloads that use this changed resource", items: {$ref: "#/components/schemas/Reference"}}
              resource: {$ref: "#/components/schemas/Resource"}
        pruned:
          type: array
          description: "With prune: the members of the set that the request does not declare"
          items:
            type: object
            required: [kind, name, action]
            properties:
              kind: {type: string}
              name: {type: string}
              uid: {type: string}
              action: {type: string, enum: [pruned, kept]}
              notice: {type: string, description: "Why it is kept, or what becomes of its data"}
              error: {type: object, description: "Set if it is kept because its deletion failed or is waiting for approval"}
    Reference:
      type: object
      required: [kind, name]
      properties: {kind: {type: string}, name: {type: string}}
    Relations:
      type: object
      required: [partOf, uses, usedBy, hiddenUsers]
      properties:
        partOf: {type: array, description: "The resources that it is part of, nearest first", items: {$ref: "#/components/schemas/Reference"}}
        uses:
          type: array
          description: "The resources that it names, whether they exist or not"
          items:
            type: object
            required: [kind, name, field]
            properties: {kind: {type: string}, name: {type: string}, field: {type: string, description: "The field that names it"}}
        usedBy:
          type: array
          description: "The resources that name it. A pod, deployment or job stands for its replicas and runs."
          items:
            type: object
            required: [kind, name, fields]
            properties:
              kind: {type: string}
              name: {type: string}
              fields: {type: array, description: "The fields that name it; empty if only replicas of an earlier revision do", items: {type: string}}
        hiddenUsers: {type: integer, format: int64, description: "The number of further users, which the caller may not read"}
    WatchEvent:
      type: object
      required: [type]
      properties:
        type: {type: string, enum: [created, updated, deleted, synced, error]}
        revision: {type: integer, format: int64}
        resource: {$ref: "#/components/schemas/Resource"}
        error: {type: object}
    KindList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {type: object}}}
    StatsList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [kind, name]
            properties:
              kind: {type: string}
              name: {type: string}
              cpuMillicores: {type: integer, format: int64}
              cpuNanoseconds: {type: integer, format: int64}
              memoryBytes: {type: integer, format: int64}
              memoryLimitBytes: {type: integer, format: int64}
              processes: {type: integer}
              owner: {type: string, description: "Only in a list of all owners"}
    Quota:
      type: object
      properties:
        used: {type: integer, format: int64}
        limit: {type: integer, format: int64, description: "Absent if there is no limit"}
    Quotas:
      type: object
      required: [owner, quotas]
      properties:
        owner: {type: string}
        quotas:
          type: object
          description: |
            `resources`: number of declared resources.
            `storage`: bytes that they occupy in the store.
            `processes`: number of declared processes.
            `memory`: sum of the memory limits of cells in bytes.
            `cpu`: sum of the CPU limits of cells in thousandths of a core.
            `logs`: maximum size of the logs of processes (`spec.log`) in bytes.
            `requests`: concurrent requests, including this one.
            `requestBytes`: bytes of concurrent requests and list responses.
            `requestsPerSecond`: average rate of requests.
            `agents`: number of declared agents.
            `volumes`: sum of the sizes of volumes in bytes.
            `disk`: bytes that images, builds, the files of workloads and the trash take on this node.
            `tokens`: tokens of models in the current calendar month (UTC), on all nodes.
            `cost`: the cost of those tokens, in millionths of the currency of the daemon's prices.
          additionalProperties: {$ref: "#/components/schemas/Quota"}
    OpenConnections:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, user, owner, method, path, address, startedAt]
            properties:
              id: {type: string, description: "The id of its request, as in the audit log"}
              user: {type: string}
              owner: {type: string}
              method: {type: string}
              path: {type: string}
              address: {type: string}
              startedAt: {type: string}
    EventList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [time, warning, reason, message]
            properties:
              time: {type: string, format: date-time}
              warning: {type: boolean}
              reason: {type: string}
              message: {type: string}
    LogEntry:
      type: object
      required: [time, stream, line]
      properties:
        time: {type: string, format: date-time}
        stream: {type: string, enum: [stdout, stderr]}
        line: {type: string}
        partial: {type: boolean, description: "The program has not ended this line yet"}
        process: {type: string, description: "Only in the merged log of several processes"}
    Version:
      type: object
      required: [version, features]
      properties:
        version: {type: string}
        features: {type: array, items: {type: object, required: [name, available], properties: {name: {type: string}, available: {type: boolean}, reason: {type: string, nullable: true}}}}
    TokenRequest:
      type: object
      additionalProperties: false
      required: [user]
      properties:
        user: {type: string, minLength: 1, maxLength: 128}
        roles: {type: array, nullable: true, items: {type: string, enum: [admin]}}
        lifetimeSeconds: {type: integer, nullable: true, minimum: 1, maximum: 86400, default: 3600}
    Token:
      type: object
      required: [token, expiresAt]
      properties:
        token: {type: string}
        expiresAt: {type: string, format: date-time}
    Error:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [code, message]
          properties:
            code: {type: string}
            message: {type: string}
            field: {type: string}
            accepted: {type: string}
            retryAfterSeconds: {type: integer}
            requestId: {type: string}
    Condition:
      description: "One aspect of a status"
      type: object
      required: [type, status, reason, message, since]
      properties:
        type: {type: string, description: "Such as Ready and Updated"}
        status: {type: string, enum: ["False", "True"]}
        reason: {type: string, description: "One word in CamelCase, for programs"}
        message: {type: string}
        since: {type: string, format: date-time, description: "When status or reason last changed"}
    ResourceStatus:
      description: "Status fields common to all kinds"
      type: object
      properties:
        phase: {type: string, description: "Such as Pending, Running, Failed, Terminating"}
        observedGeneration: {type: integer, description: "The `metadata.generation` that this status reflects"}
        reason: {type: string, description: "One word in CamelCase, for programs"}
        message: {type: string}
        notice: {type: string}
        stillUsedBy: {type: string, description: "Only in the answer to a deletion: the first of the resources that still use it"}
        nextRetryAt: {type: string, format: date-time, description: "When a failed operation on the node will be retried"}
        dataOn: {type: string, description: "The node on which its data has been created"}
        usage:
          type: object
          required: [memory]
          properties:
            memory: {type: integer, description: "Bytes"}
            cpu: {type: integer, description: "Thousandths of a core"}
            pressure: {type: object, additionalProperties: {type: number}, description: "Percent of the last ten seconds in which some process waited for cpu, memory or io"}
          description: "Current usage while it is running; omitted in watches"
        kubernetes: {$ref: "#/components/schemas/KubernetesPlace"}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}}
    PortClaim:
      description: "A port of the node that a workload has declared"
      type: object
      required: [hostAddress, hostPort, declaredAt]
      properties:
        hostAddress: {type: string}
        hostPort: {type: integer}
        protocol: {type: string, enum: [tcp, udp], default: "tcp"}
        declaredAt: {type: string, format: date-time, description: "If two workloads claim the same port, the earlier claim wins"}
        count: {type: integer, description: "Number of consecutive ports from `hostPort`; absent for one"}
    KubernetesPlace:
      description: "Where a workload runs on Kubernetes, and the state that the daemon resumes from after a restart"
      type: object
      properties:
        pod: {type: string}
        container: {type: string}
        node: {type: string}
        services: {type: array, items: {type: string}}
        serving: {type: boolean, default: false}
        claim: {type: string}
        uid: {type: string, description: "UID of its pod or claim"}
        run: {type: string}
        fingerprint: {type: string}
        earlierRestarts: {type: integer, default: 0, description: "Restarts in previous pods"}
        turn: {type: integer, default: 0, description: "Number of requested restarts"}
        process: {type: object, description: "For a machine: the status of its process"}
    WorkloadPart:
      type: object
      required: [kind, name, path, route]
      properties:
        kind: {type: string}
        name: {type: string}
        path: {type: string, description: "API path of the resource"}
        route: {type: string, description: "API path of the verb's endpoint"}
    WorkloadMatch:
      type: object
      required: [kind, name, several, parts]
      properties:
        kind: {type: string}
        name: {type: string}
        several: {type: boolean, description: "Whether it has a variable number of parts"}
        parts: {type: array, items: {$ref: "#/components/schemas/WorkloadPart"}}
    WorkloadRow:
      type: object
      required: [kind, name, state, health, images, ports, labels, createdAt]
      properties:
        kind: {type: string}
        name: {type: string}
        state: {type: string, description: "Its phase; for a cell, that of its processes if none of them runs"}
        health: {type: string, enum: [healthy, pending, degraded, failed, inactive], description: "`inactive`: completed, or stopped on request"}
        message: {type: string, description: "Why it is not healthy"}
        ready: {type: integer, description: "Number of replicas or processes that are ready"}
        desired: {type: integer, description: "Number of replicas or processes that should be ready"}
        restarts: {type: integer}
        images: {type: array, items: {type: string}}
        ports: {type: array, items: {type: string}, description: "Published ports, such as `127.0.0.1:8080->80/tcp`"}
        cpuMillicores: {type: integer, description: "Sum over all replicas; absent if nothing runs"}
        memoryBytes: {type: integer}
        memoryLimitBytes: {type: integer}
        processes: {type: integer}
        labels: {$ref: "#/components/schemas/Labels"}
        createdAt: {type: string, format: date-time}
        partOf: {type: string, description: "With `all`: the workload that it belongs to, as `KIND/NAME`"}
        owner: {type: string, description: "Only in a list of all owners"}
    OwnerList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {type: string}}
    WorkloadList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/WorkloadRow"}}
    WorkloadUsage:
      type: object
      required: [cpuMillicores, memoryBytes, parts, measured]
      properties:
        cpuMillicores: {type: integer}
        memoryBytes: {type: integer}
        parts: {type: integer, description: "How many cells, processes or machines it has"}
        measured: {type: integer, description: "Number of parts that are running and have reported; the metrics cover only these"}
  responses:
    CommandOutput:
      description: "The output as it is written; closing the connection kills the command. As text, both streams, and a last line `aether: …` if the command has failed. As JSON, lines with `stdout` or `stderr` in Base64, and a last one with `code`, `signal` or `error`."
      content:
        text/plain: {schema: {type: string}}
        application/x-ndjson: {schema: {type: string}}
    Invalid: {description: "The request or one of its fields is invalid", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Unimplemented: {description: "Not supported on this host; the message says why", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Unauthenticated: {description: "No valid token or client certificate", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Forbidden: {description: "The caller may not do this", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    NotFound: {description: "It does not exist, or belongs to another owner", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    MethodNotAllowed: {description: "The path does not support this method, see Allow", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    NotAcceptable: {description: "None of the content types in Accept is available", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    RequestTimeout: {description: "The request was sent too slowly", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Conflict: {description: "It already exists or has changed since it was read", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    PreconditionFailed: {description: "The resource matches If-None-Match", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Compacted: {description: "The changes since that revision are no longer kept; list again", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    TooLarge: {description: "The body is too large", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    URITooLong: {description: "The request line is too long", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    UnsupportedMediaType: {description: "The content type of the body is not supported", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    UpgradeRequired: {description: "This path requires a WebSocket", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    FailedPrecondition: {description: "Not possible in the current state", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    ApprovalPending: {description: "The change waits for a quorum; the message names the initiative", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    RateLimited: {description: "Too many requests, see Retry-After", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    HeadersTooLarge: {description: "The header fields are too large", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Internal: {description: "Internal error; the daemon's log has the reason under the request id", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    Unavailable: {description: "Not possible at the moment", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
    StorageFull: {description: "The store's disk is full", content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}}
