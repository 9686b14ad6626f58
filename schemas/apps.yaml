tags:
  - {name: apps, description: "State, logs, commands, capabilities and uploads of apps"}
  - {name: reference, description: "AkiraOS device endpoints, for its tools"}
paths:
  /v1/apps/{name}/state:
    get:
      operationId: appState
      tags: [apps]
      summary: "State of an installed app"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      responses:
        "200":
          description: "State of the app"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppState"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/stats:
    get:
      operationId: appStats
      tags: [apps]
      summary: "Resource usage of a running app since its start"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "Statistics"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppStatistics"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/screen:
    get:
      operationId: appScreen
      tags: [apps]
      summary: "Screen of an app"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "Image of the whole screen"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {image/png: {schema: {type: string, format: binary}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/frames:
    get:
      operationId: appFrames
      tags: [apps]
      summary: "Screen of an app, and each change of it"
      description: "A WebSocket. A binary message has width and height of the screen, then left, top, width and height of an area, then its pixels as RGB565; all are little-endian numbers of 16 bits. An empty message means that the screen does not show this app."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "101":
          description: "Switched to the WebSocket protocol"
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/apps/{name}/logs:
    get:
      operationId: appLogs
      tags: [apps]
      summary: "Log of an app"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/Tail"}
        - {$ref: "#/components/parameters/LogsFrom"}
        - {$ref: "#/components/parameters/LogsSince"}
        - {$ref: "#/components/parameters/Timestamps"}
      responses:
        "200":
          description: "Log lines, as text or as one JSON object each"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}, application/x-ndjson: {schema: {type: string}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/crashes:
    get:
      operationId: appCrashes
      tags: [apps]
      summary: "Latest failures of an app, oldest first"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "Failures"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppCrashList"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/audit:
    get:
      operationId: appAudit
      tags: [apps]
      summary: "Latest security events of an app"
      parameters:
        - {$ref: "#/components/parameters/Name"}
      responses:
        "200":
          description: "Events, oldest first; the tag chains each one to its predecessor"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppAuditList"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/control:
    post:
      operationId: controlApp
      tags: [apps]
      summary: "Start, stop, restart or roll back an app"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AppControl"}}
      responses:
        "200":
          description: "State of the app"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppState"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/commands:
    post:
      operationId: commandApp
      tags: [apps]
      summary: "Send a command and wait for the answer"
      description: "The app receives the command and, after a space, the arguments. Returns 422 if it does not accept commands, and 408 if it does not answer in time."
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {name: device, in: query, description: "For workloads with spec.device: the device to use, if there are several", schema: {type: string, maxLength: 253}}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AppCommand"}}
      responses:
        "200":
          description: "Answer of the app"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppAnswer"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/buttons:
    post:
      operationId: holdAppButtons
      tags: [apps]
      summary: "Hold buttons down, and release all others"
      description: "Returns 422 if the app is not on the screen."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AppButtons"}}
      responses:
        "200":
          description: "The buttons that are held"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppButtons"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/apps/{name}/capabilities:
    post:
      operationId: changeAppCapabilities
      tags: [apps]
      summary: "Grant and revoke capabilities"
      description: "Changes spec.capabilities; takes effect immediately, also for a running app."
      parameters:
        - {$ref: "#/components/parameters/Name"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AppRights"}}
      responses:
        "200":
          description: "The resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Resource"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/app-events:
    get:
      operationId: appEvents
      tags: [apps]
      summary: "State changes of all apps"
      description: "A WebSocket. Each message is an object with type lifecycle, sequence, time, app, state and change."
      responses:
        "101":
          description: "Switched to the WebSocket protocol"
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "426": {$ref: "#/components/responses/UpgradeRequired"}
  /v1/app-artifacts:
    get:
      operationId: listArtifacts
      tags: [apps]
      summary: "Uploaded artifacts by SHA-256"
      responses:
        "200":
          description: "Artifacts"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppArtifactList"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    post:
      operationId: uploadArtifact
      tags: [apps]
      summary: "Upload an app in one request"
      parameters:
        - {$ref: "#/components/parameters/SHA256"}
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary, minLength: 1}}
          application/wasm: {schema: {type: string, format: binary, minLength: 1}}
          application/gzip: {schema: {type: string, format: binary, minLength: 1}}
      responses:
        "201":
          description: "The artifact, for spec.source of a resource"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppArtifact"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/app-uploads:
    post:
      operationId: beginUpload
      tags: [apps]
      summary: "Start a chunked upload"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/AppUploadRequest"}}
      responses:
        "201":
          description: "The upload"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppUpload"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/app-uploads/{id}:
    get:
      operationId: uploadStatus
      tags: [apps]
      summary: "Progress of an upload"
      parameters:
        - {$ref: "#/components/parameters/UploadID"}
      responses:
        "200":
          description: "The upload"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppUpload"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    put:
      operationId: continueUpload
      tags: [apps]
      summary: "Upload the next chunk"
      description: "Bytes that were already received are skipped. Returns 409 if earlier bytes are missing."
      parameters:
        - {$ref: "#/components/parameters/UploadID"}
        - {$ref: "#/components/parameters/UploadOffset"}
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
          application/wasm: {schema: {type: string, format: binary}}
          application/gzip: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: "The upload"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AppUpload"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    delete:
      operationId: abortUpload
      tags: [apps]
      summary: "Cancel an upload"
      parameters:
        - {$ref: "#/components/parameters/UploadID"}
      responses:
        "200":
          description: "The upload was cancelled"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /v1/app-uploads/{id}/commit:
    post:
      operationId: commitUpload
      tags: [apps]
      summary: "Turn a complete upload into an artifact"
      parameters:
        - {$ref: "#/components/parameters/UploadID"}
        - {$ref: "#/components/parameters/Install"}
      responses:
        "201":
          description: "The artifact, and the app if install was given"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/info:
    get:
      operationId: deviceInfo
      tags: [reference]
      summary: "Name, version and processor"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceInfo"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/system:
    get:
      operationId: olderDeviceInfo
      tags: [reference]
      summary: "Name, version and processor, for older tools"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceInfo"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/status:
    get:
      operationId: deviceStatus
      tags: [reference]
      summary: "Upload storage of the caller, and uptime of the host"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceStatus"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/status:
    get:
      operationId: olderDeviceStatus
      tags: [reference]
      summary: "Address, uptime and memory, for older tools"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/OlderDeviceStatus"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/telemetry:
    get:
      operationId: deviceTelemetry
      tags: [reference]
      summary: "Battery, load, memory, uptime and temperatures of the host"
      description: "Fields that do not apply to the host are null."
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceTelemetry"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/settings:
    get:
      operationId: deviceSettings
      tags: [reference]
      summary: "AkiraOS's device settings, as far as they apply to a host"
      description: "Fields that do not apply to a host are null."
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceSettings"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    put:
      operationId: changeDeviceSettings
      tags: [reference]
      summary: "Change AkiraOS's device settings"
      description: "Accepts settings that match the current state. Returns 501 if the host has no such display or sleep setting, and 403 for a change of the development mode, which only the operator can make."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/DeviceSettings"}}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceSettingsChange"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
    post:
      operationId: changeDeviceSettingsByPost
      tags: [reference]
      summary: "Change AkiraOS's device settings, like PUT"
      description: "Accepts settings that match the current state. Returns 501 if the host has no such display or sleep setting, and 403 for a change of the development mode, which only the operator can make."
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/DeviceSettings"}}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceSettingsChange"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /api/v1/power:
    post:
      operationId: devicePower
      tags: [reference]
      summary: "Not available through this API"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/DevicePower"}}
      responses:
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /api/reboot:
    post:
      operationId: deviceReboot
      tags: [reference]
      summary: "Not available through this API"
      responses:
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /api/cmd:
    get:
      operationId: deviceShell
      tags: [reference]
      summary: "Not available through this API"
      responses:
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "501": {$ref: "#/components/responses/Unimplemented"}
  /api/v1/apps:
    get:
      operationId: deviceApps
      tags: [reference]
      summary: "The caller's apps"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceAppList"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
    delete:
      operationId: deviceUninstall
      tags: [reference]
      summary: "Uninstall an app"
      parameters:
        - {$ref: "#/components/parameters/DeviceName"}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceResult"}}}
        "400": {$ref: "#/components/responses/DeviceNameMissing"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/apps/start:
    post:
      operationId: deviceStart
      tags: [reference]
      summary: "Start an app"
      parameters:
        - {$ref: "#/components/parameters/DeviceName"}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceResult"}}}
        "400": {$ref: "#/components/responses/DeviceNameMissing"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/v1/apps/stop:
    post:
      operationId: deviceStop
      tags: [reference]
      summary: "Stop an app"
      parameters:
        - {$ref: "#/components/parameters/DeviceName"}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceResult"}}}
        "400": {$ref: "#/components/responses/DeviceNameMissing"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/apps/list:
    get:
      operationId: olderDeviceApps
      tags: [reference]
      summary: "The caller's apps, for older tools"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/OlderDeviceAppList"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/apps/start:
    post:
      operationId: olderDeviceStart
      tags: [reference]
      summary: "Start an app"
      parameters:
        - {$ref: "#/components/parameters/DeviceName"}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceResult"}}}
        "400": {$ref: "#/components/responses/DeviceNameMissing"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/apps/stop:
    post:
      operationId: olderDeviceStop
      tags: [reference]
      summary: "Stop an app"
      parameters:
        - {$ref: "#/components/parameters/DeviceName"}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceResult"}}}
        "400": {$ref: "#/components/responses/DeviceNameMissing"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/apps/uninstall:
    post:
      operationId: olderDeviceUninstall
      tags: [reference]
      summary: "Uninstall an app"
      parameters:
        - {$ref: "#/components/parameters/DeviceName"}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceResult"}}}
        "400": {$ref: "#/components/responses/DeviceNameMissing"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/apps/install:
    post:
      operationId: deviceInstall
      tags: [reference]
      summary: "Install a module or a package"
      description: "Without name the name in the manifest is used."
      parameters:
        - {$ref: "#/components/parameters/DeviceInstallName"}
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary, minLength: 1}}
          application/wasm: {schema: {type: string, format: binary, minLength: 1}}
          application/gzip: {schema: {type: string, format: binary, minLength: 1}}
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceInstalled"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
        "507": {$ref: "#/components/responses/StorageFull"}
  /api/v1/logs:
    get:
      operationId: deviceLogs
      tags: [reference]
      summary: "Latest log lines of the caller's apps"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceLogs"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
  /api/logs:
    get:
      operationId: olderDeviceLogs
      tags: [reference]
      summary: "Latest log lines of the caller's apps, for older tools"
      responses:
        "200":
          description: "The result"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceLogs"}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/FailedPrecondition"}
components:
  parameters:
    LogsFrom: {name: from, in: query, description: Start at this line number, schema: {type: integer, format: int64, minimum: 0}}
    SHA256: {name: sha256, in: query, description: Expected SHA-256 of the bytes, schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}}
    UploadID: {name: id, in: path, required: true, description: Identifier from the response that started the upload, schema: {type: string, pattern: "^[0-9a-f]{32}$"}}
    UploadOffset: {name: offset, in: query, required: true, description: Offset of the first byte sent, schema: {type: integer, minimum: 0, maximum: 2147483647}}
    Install: {name: install, in: query, description: "Install the artifact as an app with this name; if empty, the name in its manifest", schema: {type: string, maxLength: 63}}
    DeviceName: {name: name, in: query, required: true, description: Name of the app, schema: {type: string, pattern: "^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(/[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?){0,7}$"}}
    DeviceInstallName: {name: name, in: query, description: "Name of the app; if absent or empty, the name in its manifest", schema: {type: string, maxLength: 63}}
  schemas:
    AppState:
      type: object
      required: [name, state, sha256, capabilities]
      properties:
        name: {type: string}
        version: {type: string}
        device: {type: string}
        state: {type: string}
        message: {type: string, description: "On a device: why the app is not running"}
        sha256: {type: string}
        size: {type: integer}
        signed: {type: boolean}
        source: {type: string}
        autostart: {type: boolean}
        priority: {type: integer}
        starts: {type: integer}
        crashes: {type: integer}
        crashesInARow: {type: integer}
        capabilities: {$ref: "#/components/schemas/AppCapabilities"}
        restart: {type: object, required: [policy, maxRetries, delayMilliseconds], properties: {policy: {type: string}, maxRetries: {type: integer}, delayMilliseconds: {type: integer}}}
        commands: {type: array, items: {}}
        previousVersion: {type: string}
        onTrial: {type: boolean}
        statistics: {$ref: "#/components/schemas/AppStatistics"}
    AppStatistics:
      type: object
      required: [executionMicroseconds, calls, memoryBytes]
      additionalProperties: {type: integer}
      properties:
        executionMicroseconds: {type: integer}
        calls: {type: integer}
        memoryBytes: {type: integer}
        loadMicroseconds: {type: integer, default: 0}
        memoryPeakBytes: {type: integer, default: 0}
        storageBytes: {type: integer, default: 0}
        handles: {type: integer, default: 0}
        denied: {type: integer, default: 0}
        rateLimited: {type: integer, default: 0}
        droppedMessages: {type: integer, default: 0}
        logLines: {type: integer, default: 0}
        droppedLogLines: {type: integer, default: 0}
        fuelUsed: {type: integer, description: "Approximate number of instructions; only for apps with a fuel limit"}
    AppCrashList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/AppCrash"}}}
    AppAuditList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {type: object, required: [number, time, event, detail, count, tag]}}}
    AppControl:
      type: object
      required: [action]
      additionalProperties: false
      properties: {action: {type: string, enum: [start, stop, restart, rollback]}}
    AppCommand:
      type: object
      required: [command]
      additionalProperties: false
      properties:
        command: {type: string, minLength: 1, maxLength: 256}
        arguments: {description: "A string, or any other JSON value", nullable: true}
        timeoutSeconds: {type: integer, nullable: true, minimum: 1, maximum: 60, default: 5}
    AppAnswer:
      type: object
      properties:
        answer: {description: "A string, or the JSON value that the app sent"}
        answerBase64: {type: string, description: "Any other answer, in Base64"}
    AppButtons:
      type: object
      additionalProperties: false
      properties:
        held: {type: array, nullable: true, items: {type: string, enum: [home, up, down, left, right, a, b, x, y]}}
    AppRights:
      type: object
      additionalProperties: false
      properties:
        grant: {type: array, nullable: true, items: {type: string}}
        revoke: {type: array, nullable: true, items: {type: string}}
    AppArtifact:
      type: object
      required: [artifact, size]
      properties: {artifact: {type: string}, size: {type: integer}}
    AppArtifactList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/AppArtifact"}}}
    AppUploadRequest:
      type: object
      required: [size]
      additionalProperties: false
      properties:
        size: {type: integer, minimum: 1, maximum: 67108864}
        sha256: {type: string, nullable: true, pattern: "^[0-9a-fA-F]{64}$"}
    AppUpload:
      type: object
      required: [id, received]
      properties: {id: {type: string}, received: {type: integer}, size: {type: integer}, sha256: {type: string}}
    DeviceInfo:
      type: object
      required: [name, fw_version, chip]
      properties: {name: {type: string}, fw_version: {type: string}, chip: {type: string}}
    DeviceStatus:
      type: object
      required: [storage_free, storage_total, uptime_s]
      properties: {storage_free: {type: integer}, storage_total: {type: integer}, uptime_s: {type: integer}}
    OlderDeviceStatus:
      type: object
      required: [ip, uptime, mem]
      properties: {ip: {type: string}, uptime: {type: integer}, mem: {type: integer, description: Available bytes}}
    DeviceTelemetry:
      type: object
      required: [battery_pct, battery_mv, current_ma, charging, load, memory_total, memory_available, uptime_s, temperature_c, temperatures]
      properties:
        battery_pct: {type: integer, nullable: true}
        battery_mv: {type: integer, nullable: true}
        current_ma: {type: integer, nullable: true, description: Positive while charging}
        charging: {type: boolean, nullable: true}
        load: {type: array, minItems: 3, maxItems: 3, items: {type: number}, description: "Load averages over 1, 5 and 15 minutes"}
        memory_total: {type: integer, description: Bytes}
        memory_available: {type: integer, description: Bytes}
        uptime_s: {type: integer}
        temperature_c: {type: number, nullable: true, description: The highest of all sensors}
        temperatures:
          type: array
          items:
            type: object
            required: [sensor, celsius]
            properties: {sensor: {type: string}, celsius: {type: number}}
    DeviceSettings:
      type: object
      additionalProperties: false
      properties:
        display_brightness: {type: integer, minimum: 0, maximum: 86400, nullable: true}
        display_timeout_en: {type: boolean, nullable: true}
        display_timeout_s: {type: integer, minimum: 0, maximum: 86400, nullable: true}
        power_dispoff_s: {type: integer, minimum: 0, maximum: 86400, nullable: true}
        power_sleep_s: {type: integer, minimum: 0, maximum: 86400, nullable: true}
        devmode_enabled: {type: boolean, nullable: true, description: Whether unsigned apps are accepted}
    DeviceSettingsChange:
      type: object
      required: [status, updated]
      properties: {status: {type: string, enum: [ok]}, updated: {type: integer}}
    DevicePower:
      type: object
      required: [action]
      additionalProperties: false
      properties: {action: {type: string, enum: [reboot, sleep, poweroff]}}
    DeviceAppList:
      type: array
      items:
        type: object
        required: [id, name, version, state, size, crashes]
        properties:
          id: {type: integer}
          name: {type: string}
          version: {type: string}
          state: {type: string, enum: [new, installed, running, stopped, error, failed]}
          size: {type: integer, description: Bytes of the module}
          crashes: {type: integer, description: Consecutive failures}
    OlderDeviceAppList:
      type: object
      required: [apps]
      properties:
        apps:
          type: array
          items:
            type: object
            required: [name, state]
            properties: {name: {type: string}, state: {type: string}}
    DeviceResult:
      type: object
      required: [status, name]
      properties: {status: {type: string, enum: [ok]}, name: {type: string}}
    DeviceInstalled:
      type: object
      required: [status, name, size]
      properties: {status: {type: string, enum: [ok]}, name: {type: string}, size: {type: integer}}
    DeviceLogs:
      type: object
      required: [logs]
      properties: {logs: {type: array, items: {type: string}}}
    DeviceError:
      type: object
      required: [error]
      properties: {error: {description: "A string, as in AkiraOS, or the error object of `Error`"}}
    AppCapabilities:
      type: object
      required: [granted, denied]
      properties:
        requested: {type: array, items: {type: string}}
        granted: {type: array, items: {type: string}}
        denied: {type: array, items: {type: string}, description: "Requested, but not granted"}
    AppCrash:
      type: object
      required: [at, kind, reason, version, uptimeMilliseconds]
      properties:
        at: {type: string, format: date-time}
        kind: {type: string}
        reason: {type: string}
        version: {type: string}
        uptimeMilliseconds: {type: integer}
        exitCode: {type: integer}
        backTrace: {type: array, items: {type: string}}
    AppResourceStatus:
      description: "Phases: Installed, Starting, Running, Stopping, Stopped, Completed, BackOff, Failed"
      allOf:
        - {$ref: "#/components/schemas/ResourceStatus"}
        - type: object
          properties:
            version: {type: string}
            sha256: {type: string}
            signed: {type: boolean}
            capabilities: {$ref: "#/components/schemas/AppCapabilities"}
            restarts: {type: integer, default: 0}
            crashes: {type: integer, default: 0}
            lastCrash: {$ref: "#/components/schemas/AppCrash"}
            startedAt: {type: string, format: date-time}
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
  responses:
    DeviceNameMissing: {description: "The name is missing or not valid", content: {application/json: {schema: {$ref: "#/components/schemas/DeviceError"}}}}
