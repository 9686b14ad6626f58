apiVersion: aether/v1
kind: App
metadata: {name: house}
spec:
  source: {file: mesh-chat/build/mesh-chat.wasm}
  device: {name: house}
  capabilities: [app.info, ipc, mesh, settings]
  environment: {node: "1"}
---
apiVersion: aether/v1
kind: App
metadata: {name: barn}
spec:
  source: {file: mesh-chat/build/mesh-chat.wasm}
  device: {name: barn}
  capabilities: [app.info, ipc, mesh, settings]
  environment: {node: "2"}
