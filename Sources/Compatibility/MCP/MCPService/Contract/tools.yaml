# The tools as clients list them. Arguments are checked against `inputSchema`, which is also where their defaults are.
# Schemas keep to what all providers of models accept: no references, no alternatives, one type for each property.

- name: create
  title: Create a sandbox
  description: >-
    Create an isolated Linux sandbox and wait until it runs. An agent is the usual choice: it starts quickly, has a
    workspace, hibernates when idle, wakes on any use, and can be prompted, forked and rolled back. A machine is a plain
    microVM. Neither reaches a network unless spec allows it (egress of an agent, network of a machine).
    Delete it when it is no longer needed.
  annotations: &adds {readOnlyHint: false, destructiveHint: false, idempotentHint: false, openWorldHint: true}
  inputSchema:
    type: object
    additionalProperties: false
    required: [kind, name]
    properties:
      kind: &sandbox {type: string, enum: [agent, machine], description: The kind of sandbox.}
      name: &new {type: string, minLength: 1, maxLength: 63, description: "The name of the new sandbox: letters, digits and -."}
      image: {type: string, description: "An OCI image such as python:3.12. Without one it has a shell and basic programs."}
      memory: {type: string, description: "Such as 512Mi, which is the default, or 2Gi."}
      spec:
        type: object
        additionalProperties: true
        description: 'Further fields, which explain lists, such as {"egress": [{"host": "api.example.com"}]} for an agent.'
  outputSchema: &state
    type: object
    required: [kind, name, phase]
    properties:
      kind: {type: string}
      name: {type: string}
      phase: {type: string}
      isolation: {type: string, description: What an agent runs in.}
      checkpoint: {type: string, description: The checkpoint that was taken or used.}

- name: run
  title: Run a command
  description: >-
    Run a command with sh -c in a sandbox or container, and return its exit code and output. Each call has a new shell: files stay,
    variables and the directory do not. Of a stream longer than 32 KiB the beginning and the end are returned; redirect
    it to a file for read_file. To leave a server running: COMMAND >log 2>&1 &
  annotations: &changes {readOnlyHint: false, destructiveHint: true, idempotentHint: false, openWorldHint: true}
  inputSchema:
    type: object
    additionalProperties: false
    required: [name, command]
    properties:
      kind: &runs {type: string, x-verb: exec, description: &optional Needed only if several kinds have that name.}
      name: &name {type: string, minLength: 1, maxLength: 512, description: Its name. A container of a pod has the name POD/CONTAINER.}
      command: {type: string, minLength: 1, maxLength: 65536, description: A command line or script.}
      input: {type: string, maxLength: 4194304, description: Its standard input.}
      directory: {type: string, minLength: 1, description: "An absolute path to run it in. Default for an agent: its workspace."}
      environment: {type: object, additionalProperties: {type: string}, description: Variables by name.}
      timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, default: 60, description: It is killed after this time.}
  outputSchema:
    type: object
    required: [stdout, stderr, timedOut, truncated]
    properties:
      exitCode: {type: integer, description: 128 plus the number of a signal that has killed it. Absent after a timeout.}
      stdout: {type: string}
      stderr: {type: string}
      timedOut: {type: boolean}
      truncated: {type: boolean, description: Whether the middle of a stream is left out.}
      message: {type: string, description: Why it was killed.}

- name: read_file
  title: Read a file or list a directory
  description: >-
    Read a part of a file in a sandbox, or list a directory. Text comes as it is, anything else in Base64. If the result
    has nextOffset, call again with that as offset for more.
  annotations: &reads {readOnlyHint: true, openWorldHint: false}
  inputSchema:
    type: object
    additionalProperties: false
    required: [name, path]
    properties:
      kind: *runs
      name: *name
      path: &path {type: string, minLength: 1, maxLength: 4096, description: "Absolute, or relative to the directory of run, which is \".\"."}
      offset: {type: integer, minimum: 0, maximum: 9007199254740991, default: 0, description: Bytes of a file or entries of a directory to skip.}
      length: {type: integer, minimum: 1, maximum: 65536, default: 32768, description: Bytes of a file to read at most.}
      encoding: {type: string, enum: [text, base64], default: text, description: base64 encodes text as well.}
  outputSchema:
    type: object
    required: [type]
    properties:
      type: {type: string, enum: [file, directory]}
      size: {type: integer, description: Bytes of the whole file.}
      encoding: {type: string, enum: [text, base64]}
      content: {type: string}
      entries:
        type: array
        items:
          type: object
          properties:
            name: {type: string}
            type: {type: string, enum: [file, directory, link, other]}
            size: {type: integer}
      nextOffset: {type: integer}

- name: write_file
  title: Write a file
  description: >-
    Create or replace a file in a sandbox, and the directories that lead to it. A replaced file keeps its mode. One call
    carries up to 4 MiB; send larger files in parts with append.
  annotations: {readOnlyHint: false, destructiveHint: true, idempotentHint: false, openWorldHint: false}
  inputSchema:
    type: object
    additionalProperties: false
    required: [name, path, content]
    properties:
      kind: *runs
      name: *name
      path: *path
      content: {type: string, maxLength: 4194304, description: What to write.}
      encoding: {type: string, enum: [text, base64], default: text, description: How content is encoded.}
      append: {type: boolean, default: false, description: Add to the end of the file.}
  outputSchema:
    type: object
    required: [bytesWritten]
    properties:
      bytesWritten: {type: integer}

- name: fork
  title: Fork a sandbox
  description: >-
    Make an independent copy of a sandbox, with its files, its conversation and, in a microVM, its running processes:
    to try something risky, or several things side by side. Without checkpoint an agent's checkpoint "fork" is replaced.
  annotations: *adds
  inputSchema:
    type: object
    additionalProperties: false
    required: [kind, name, newName]
    properties:
      kind: *sandbox
      name: *name
      newName: *new
      checkpoint: {type: string, minLength: 1, maxLength: 63, description: "Copy this checkpoint, which control has taken, and not the present."}
  outputSchema: *state

- name: control
  title: Start, stop, restart, scale, hibernate, checkpoint or roll back
  description: >-
    Change the state of a workload and wait for that. stop ends its processes until start; scale sets the replicas of a
    deployment or pod. Only for agents and machines: checkpoint saves it; rollback returns an agent to a checkpoint and
    loses what came after (for a machine, fork its checkpoint); hibernate frees its memory until wake.
  annotations: {readOnlyHint: false, destructiveHint: true, idempotentHint: false, openWorldHint: false}
  inputSchema:
    type: object
    additionalProperties: false
    required: [name, action]
    properties:
      kind: {type: string, x-verb: start, description: *optional}
      name: *name
      action: {type: string, enum: [checkpoint, rollback, hibernate, wake, stop, start, restart, scale], description: What to do.}
      replicas: {type: integer, minimum: 0, description: "For scale: how many."}
      checkpoint: {type: string, minLength: 1, maxLength: 63, description: "Its name. Default: \"last\" for checkpoint, the newest for rollback."}
  outputSchema: *state

- name: prompt
  title: Prompt an agent
  description: >-
    Give an agent a task or question, and wait for its answer. It works with its own model and tools in its sandbox, and
    remembers earlier prompts. An agent without a model only understands orders such as "list the files".
  annotations: *changes
  inputSchema:
    type: object
    additionalProperties: false
    required: [name, prompt]
    properties:
      name: *name
      prompt: {type: string, minLength: 1, maxLength: 262144, description: What to tell it.}
  outputSchema:
    type: object
    required: [answer]
    properties:
      answer: {type: string, description: Of more than 64 KiB the beginning and the end.}

- name: get
  title: List workloads, or get resources and their events
  description: >-
    Without arguments, list all workloads with their state, images, ports and usage. With kind, list the resources of
    that kind. With name, return one resource with its spec, status and recent events. Use it to find names, and to see
    why something does not run.
  annotations: *reads
  inputSchema:
    type: object
    additionalProperties: false
    properties:
      kind: &kind {type: string, minLength: 1, maxLength: 63, description: "Such as agent, machine, cell, process or job; explain lists all."}
      name: *name
      selector: {type: string, description: "For a list: labels to match, such as tier=web,env!=test."}
      cursor: {type: string, description: "For a list: nextCursor of the previous page."}
  outputSchema:
    type: object
    properties:
      resource: {type: object}
      events: {type: array, items: {type: object}}
      items: {type: array, items: {type: object}}
      nextCursor: {type: string}

- name: delete
  title: Delete a resource
  description: Delete a resource of any kind for good, with its files, its logs and the resources inside it, and wait until it is gone.
  annotations: {readOnlyHint: false, destructiveHint: true, idempotentHint: true, openWorldHint: false}
  inputSchema:
    type: object
    additionalProperties: false
    required: [kind, name]
    properties:
      kind: *kind
      name: *name
  outputSchema:
    type: object
    required: [gone]
    properties:
      gone: {type: boolean, description: false if its removal was not seen to end; it goes on.}

- name: read_logs
  title: Read a log
  description: >-
    Return the last lines of a log, with their times, up to 64 KiB. That of an agent tells what it has done and which
    hosts it has called or was refused. That of a deployment or pod has the lines of all its processes.
  annotations: *reads
  inputSchema:
    type: object
    additionalProperties: false
    required: [name]
    properties:
      kind: {type: string, x-verb: logs, description: *optional}
      name: *name
      lines: {type: integer, minimum: 1, maximum: 1000, default: 100, description: How many.}
      previous: {type: boolean, default: false, description: "The log of the previous run, such as before a crash or a rollback."}
  outputSchema:
    type: object
    required: [log]
    properties:
      log: {type: string}

- name: apply
  title: Apply YAML
  description: >-
    Create or replace resources of any kind: all of them, or none. Each document has kind (such as Cell), metadata.name
    and the whole spec, whose fields explain lists. It does not wait until they run; get shows that. Try dryRun first
    to see what would change.
  annotations: {readOnlyHint: false, destructiveHint: true, idempotentHint: true, openWorldHint: true}
  inputSchema:
    type: object
    additionalProperties: false
    required: [yaml]
    properties:
      yaml: {type: string, minLength: 1, maxLength: 4194304, description: "YAML documents separated by ---, or JSON."}
      dryRun: {type: boolean, default: false, description: Only check them and report the changes.}
  outputSchema:
    type: object
    required: [results]
    properties:
      results: {type: array, items: {type: object}}

- name: explain
  title: Explain kinds and fields
  description: Without arguments, list the kinds of resources. With kind, return the JSON schema of its spec, with descriptions and defaults.
  annotations: *reads
  inputSchema:
    type: object
    additionalProperties: false
    properties:
      kind: *kind
      field: {type: string, description: "Only this field, such as spec.egress."}
  outputSchema:
    type: object
    properties:
      kinds: {type: array, items: {type: object}}
      kind: {type: string}
      summary: {type: string}
      schema: {type: object}
