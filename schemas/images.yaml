paths:
  /v1/images:
    get:
      operationId: listImages
      tags: [images]
      summary: "List the user's images"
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
        The body is the output of `docker save`, or an archive of an OCI image layout or a root file system,
        optionally compressed with gzip or zstd. It is unpacked as it arrives.
      parameters:
        - {name: name, in: query, schema: {type: string}, description: "Name of the image; default is the name in the archive"}
        - {name: file, in: query, schema: {type: string}, description: "File name of the archive, used if the image has no name"}
        - name: path
          in: query
          schema: {type: string}
          description: "Path of an archive or directory on the node, instead of the body; requires the role `admin`"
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
      summary: "Untag an image"
      description: "When its last name is removed, the image moves to the trash."
      responses:
        "200":
          description: "The image before the change"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Image"}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/image-pulls:
    post:
      operationId: pullImage
      tags: [images]
      summary: "Pull an image from its registry"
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
          description: "JSON Lines: download progress, then the image, or an error if the pull fails"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-ndjson: {schema: {type: string}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/image-prunes:
    post:
      operationId: pruneImages
      tags: [images]
      summary: "Delete unused untagged images and build caches"
      description: "Requires the role `admin`. Applies to all users."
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
        name: {type: string, description: "The requested name, otherwise the image's first name or digest"}
        names: {type: array, items: {type: string}}
        digest: {type: string, description: "Digest of the manifest"}
        owner: {type: string}
        size: {type: integer, description: "Bytes of the files in all layers"}
        layers: {type: integer}
        createdAt: {type: string, format: date-time}
        configuration:
          type: object
          description: "The image's runtime configuration"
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
