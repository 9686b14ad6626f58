paths:
  /v1/images:
    get:
      operationId: listImages
      tags: [images]
      summary: "The images of the user"
      responses:
        "200":
          description: "Images by name"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Image"}}
    post:
      operationId: loadImage
      tags: [images]
      summary: "Load an image from an archive"
      description: >-
        The body is what `docker save` writes, an archive of an OCI image layout, or one of a root file system; also
        compressed with gzip or zstd. It is unpacked while it arrives.
      parameters:
        - {name: name, in: query, schema: {type: string}, description: "Name of the image; otherwise that in the archive"}
        - {name: file, in: query, schema: {type: string}, description: "Name of the archive, for images without one"}
        - name: path
          in: query
          schema: {type: string}
          description: "For the role `admin`: an archive or folder of the node, instead of the body"
      requestBody:
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        "201":
          description: "The image"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Image"}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/images/{name}:
    get:
      operationId: getImage
      parameters: [{name: name, in: path, required: true, schema: {type: string}, description: "A name or digest, percent-encoded"}]
      tags: [images]
      summary: "An image"
      responses:
        "200":
          description: "The image"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Image"}}}
    delete:
      operationId: deleteImage
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}, description: "A name or digest, percent-encoded"}
        - {name: purge, in: query, schema: {type: boolean}, description: "Erase it as soon as no cell uses it"}
      tags: [images]
      summary: "Remove a name of an image"
      description: "With its last name the image moves to the trash."
      responses:
        "200":
          description: "The image as it was"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Image"}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/image-pulls:
    post:
      operationId: pullImage
      tags: [images]
      summary: "Fetch an image from its registry"
      description: "Uses the credentials that the user declared as a Secret for this registry."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string, description: "Such as `debian:12` or `ghcr.io/ada/shop@sha256:...`"}
      responses:
        "200":
          description: "Lines of JSON: how much has arrived, then the image, or an error if the pull breaks off"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-ndjson: {schema: {type: string}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/image-prunes:
    post:
      operationId: pruneImages
      tags: [images]
      summary: "Delete images without a name that no cell uses, and the caches of builds"
      description: "For the role `admin`; for all users."
      responses:
        "200":
          description: "What was deleted"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ImagePrune"}}}
        "507": {$ref: "#/components/responses/StorageFull"}
components:
  schemas:
    Image:
      type: object
      required: [name, names, digest, owner, size, layers, createdAt, configuration]
      properties:
        name: {type: string, description: "The name by which it was asked for, otherwise its first name or digest"}
        names: {type: array, items: {type: string}}
        digest: {type: string, description: "Of the manifest"}
        owner: {type: string}
        size: {type: integer, description: "Bytes of the files in all layers"}
        layers: {type: integer}
        createdAt: {type: string, format: date-time}
        configuration:
          type: object
          description: "How its makers want it to be started"
          properties:
            entrypoint: {type: array, items: {type: string}}
            command: {type: array, items: {type: string}}
            environment: {type: array, items: {type: string}}
            user: {type: string}
            directory: {type: string}
            ports: {type: array, items: {type: string}}
            volumes: {type: array, items: {type: string}}
            labels: {type: object, additionalProperties: {type: string}}
            architecture: {type: string}
            os: {type: string}
            healthCheck:
              type: object
              nullable: true
              description: "`HEALTHCHECK`; 0 stands for Docker's default"
              properties:
                test: {type: array, items: {type: string}, description: "`NONE`, `CMD` and words, or `CMD-SHELL` and a command"}
                retries: {type: integer}
                intervalMilliseconds: {type: integer}
                timeoutMilliseconds: {type: integer}
                startPeriodMilliseconds: {type: integer}
                startIntervalMilliseconds: {type: integer}
    ImagePrune:
      type: object
      required: [images, layers, bytes]
      properties:
        images: {type: integer}
        layers: {type: integer}
        bytes: {type: integer}
    PullProgress:
      description: "A line of POST /v1/image-pulls"
      type: object
      required: [layers, layersDone, bytes]
      properties:
        layers: {type: integer}
        layersDone: {type: integer}
        bytes: {type: integer}
        bytesTotal: {type: integer}
