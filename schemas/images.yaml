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
  /v1/images/{name}/tags:
    post:
      operationId: tagImage
      parameters: [{name: name, in: path, required: true, schema: {type: string}, description: "A name or digest, percent-encoded"}]
      tags: [images]
      summary: "Give an image another name"
      description: "An image that has this name loses it."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string, description: "Such as `ghcr.io/ada/shop:1.0`; without a digest"}
      responses:
        "200":
          description: "The image"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Image"}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/images/{name}/configuration:
    get:
      operationId: getImageConfiguration
      parameters: [{name: name, in: path, required: true, schema: {type: string}, description: "A name or digest, percent-encoded"}]
      tags: [images]
      summary: "The OCI configuration of an image"
      responses:
        "200":
          description: "The configuration as the image has it"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {type: object}}}
  /v1/images/{name}/history:
    get:
      operationId: getImageHistory
      parameters: [{name: name, in: path, required: true, schema: {type: string}, description: "A name or digest, percent-encoded"}]
      tags: [images]
      summary: "The steps that made an image"
      responses:
        "200":
          description: "The steps"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ImageHistory"}}}
  /v1/image-pulls:
    post:
      operationId: pullImage
      tags: [images]
      summary: "Pull an image from its registry"
      description: "Uses the login in `credentials`. Without one, or if it is refused, uses the owner's Secret for this registry."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string, description: "Such as `debian:12` or `ghcr.io/ada/shop@sha256:...`"}
                platform: {type: string, description: "Such as `linux/arm64`. Default: that of the node."}
                credentials:
                  type: object
                  description: "Logins by registry, such as `docker.io` or `localhost:5000`, for this request only"
                  additionalProperties: {$ref: "#/components/schemas/RegistryLogin"}
      responses:
        "200":
          description: "JSON Lines: download progress, then the image, or an error if the pull fails"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-ndjson: {schema: {type: string}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/image-updates:
    get:
      operationId: listImageUpdates
      tags: [images]
      summary: "Compare the images that workloads run with what their tags name in the registry"
      description: "It covers the pods, deployments and cells that the caller may read. It uses the owner's Secret for each registry, and pulls nothing."
      parameters:
        - {name: selector, in: query, schema: {type: string}, description: "Only the workloads with these labels, such as `compose/project=shop`"}
      responses:
        "200":
          description: "One item for each tag and running image"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ImageUpdateList"}}}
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
    RegistryLogin:
      description: "A user name and password, or an identity token"
      type: object
      properties:
        username: {type: string}
        password: {type: string}
        identityToken: {type: string, description: "An OAuth 2 refresh token for the registry's token server"}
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
    ImageHistory:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/ImageStep"}, description: "The latest first"}
    ImageStep:
      type: object
      required: [createdBy, comment, size]
      properties:
        createdAt: {type: string, format: date-time}
        createdBy: {type: string, description: "The instruction or command"}
        comment: {type: string}
        size: {type: integer, description: "Bytes of the files in its layer"}
    PushedImage:
      description: "The last line of POST /v1/image-pushes"
      type: object
      required: [name, digest]
      properties:
        name: {type: string}
        digest: {type: string, description: "Digest of the manifest in the registry"}
    ImageUpdateList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/ImageUpdate"}}
    ImageUpdate:
      type: object
      required: [name, state, running, workloads]
      properties:
        name: {type: string, description: "The tag, as the workloads write it"}
        state: {type: string, enum: [current, outdated, local, unknown], description: "local: the image was built or imported, so no registry is asked. unknown: the registry has not told."}
        running: {type: string, description: "The digest of the image that the workloads run"}
        latest: {type: string, description: "The digest that a pull of the tag would give, which is that for the node's platform"}
        message: {type: string, description: "Why the state is unknown"}
        workloads: {type: array, items: {$ref: "#/components/schemas/Reference"}}
    ImagePrune:
      type: object
      required: [images, layers, bytes]
      properties:
        images: {type: integer}
        layers: {type: integer}
        bytes: {type: integer}
        keptByTrash: {type: integer, default: 0, description: "Untagged images that stay only because files of containers in the trash need them"}
    PullProgress:
      description: "A line of POST /v1/image-pulls or /v1/image-pushes"
      type: object
      required: [layers, layersDone, bytes]
      properties:
        layers: {type: integer}
        layersDone: {type: integer}
        bytes: {type: integer}
        bytesTotal: {type: integer}
