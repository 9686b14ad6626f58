paths:
  /v1/devices/{name}/logs:
    get:
      operationId: getDeviceLogs
      tags: [devices]
      summary: "Log of a device, including its automata and apps"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/Follow"}
        - {$ref: "#/components/parameters/Tail"}
        - {name: from, in: query, description: Start at this line number, schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: "#/components/parameters/RecordsSince"}
        - {$ref: "#/components/parameters/Timestamps"}
      responses:
        "200":
          description: "Log lines, as text or as one JSON object each"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}, application/x-ndjson: {schema: {type: string}}}
  /v1/devices/{name}/metrics:
    get:
      operationId: getDeviceMetrics
      tags: [devices]
      summary: "Metrics of a device and outputs of its automata over time"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/RecordsSince"}
        - {$ref: "#/components/parameters/RecordsUntil"}
        - {$ref: "#/components/parameters/RecordsLimit"}
      responses:
        "200":
          description: "The series, by name"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceSeriesList"}}}
  /v1/devices/{name}/timeline:
    get:
      operationId: getDeviceRecords
      tags: [devices]
      summary: "Events and snapshots of a device"
      parameters:
        - {$ref: "#/components/parameters/Name"}
        - {$ref: "#/components/parameters/RecordsSince"}
        - {$ref: "#/components/parameters/RecordsUntil"}
        - {$ref: "#/components/parameters/RecordsLimit"}
      responses:
        "200":
          description: "Records in the order of their arrival"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceRecordList"}}}
  /v1/device-metrics:
    get:
      operationId: scrapeDeviceMetrics
      tags: [devices]
      summary: "The latest readings of the caller's devices, for Prometheus"
      responses:
        "200":
          description: "Prometheus' text format"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {text/plain: {schema: {type: string}}}
components:
  parameters:
    RecordsSince: {name: since, in: query, description: "Only records since this time (RFC 3339, UTC)", schema: {type: string}}
    RecordsUntil: {name: until, in: query, description: "Only records up to this time (RFC 3339, UTC)", schema: {type: string}}
    RecordsLimit: {name: limit, in: query, description: Return only this many of the newest records, schema: {type: integer, minimum: 1, maximum: 100000, default: 1000}}
  schemas:
    DeviceSeriesList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, points]
            properties:
              name: {type: string}
              automaton: {type: string, description: "The automaton that has this output; absent for a device metric"}
              points: {type: array, description: "Milliseconds since 1970, and the value", items: {type: array, items: {type: number}}}
    DeviceRecordList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [cursor, series, time, source, fields]
            properties:
              cursor: {type: integer, format: int64}
              series: {type: string, enum: [events, snapshots]}
              time: {type: string, format: date-time}
              source: {type: string, description: "The automaton or app; empty for the device itself"}
              fields: {type: object}
