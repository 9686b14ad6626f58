paths:
  /v1/image-builds:
    post:
      operationId: buildImage
      tags: [images]
      summary: "Build an image from a Containerfile"
      description: >-
        The body is one line of JSON, and then the context as a tar archive, optionally compressed with gzip or zstd. The line
        has `containerfile` (its text), and optionally `file` (its name for messages), `tags`, `arguments`, `labels`,
        `secrets` (Base64 by id), `target`, `platform`, `cache`, `pull`, `network` (`default`, `none`, `host`) and `egress` (as for
        cells). `contexts` has named contexts: `docker-image://IMAGE`, a URL, or the path of a folder in the archive. `context`
        is the folder of the main context, by default the top. Closing the connection cancels the build.
      requestBody:
        required: true
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        "200":
          description: "Lines of JSON, each with `step`, `message` or `output` (Base64); the last has `image` or `error`"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-ndjson: {schema: {type: string}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/images/{name}/archive:
    get:
      operationId: exportImage
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}, description: "A name or digest, percent-encoded"}
        - {name: files, in: query, schema: {type: boolean}, description: "Export the merged files instead of the layers"}
        - {name: with, in: query, schema: {type: string}, description: "More images for the same archive, separated by commas"}
      tags: [images]
      summary: "Export an image as an archive"
      responses:
        "200":
          description: "An OCI image layout that `docker load` reads as well, or the files"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-tar: {schema: {type: string, format: binary}}}
        "507": {$ref: "#/components/responses/StorageFull"}
  /v1/image-pushes:
    post:
      operationId: pushImage
      tags: [images]
      summary: "Push an image to a registry"
      description: >-
        Uses the login in `credentials`. Without one, or if it is refused, uses the owner's Secret for this registry, which the
        caller must be allowed to read. Layers are packed again, so the digest in the registry differs from that on the node.
        Closing the connection cancels the push.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string, description: "Name or digest of the image on the node"}
                destination: {type: string, description: "Such as `ghcr.io/ada/shop:1.0`; default is `name`"}
                credentials:
                  type: object
                  description: "Logins by registry, such as `docker.io` or `localhost:5000`, for this request only"
                  additionalProperties: {$ref: "#/components/schemas/RegistryLogin"}
      responses:
        "200":
          description: "JSON Lines: `PullProgress`, then `PushedImage`, or an error if the push fails"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestId"}}
          content: {application/x-ndjson: {schema: {type: string}}}
        "507": {$ref: "#/components/responses/StorageFull"}
