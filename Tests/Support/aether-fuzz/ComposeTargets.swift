import ComposeFormat
import JSON

@testable import ComposeTranslation

/// The daemon reads and translates the Compose files that users upload.
let composeTargets: [String: Target] = [
  "compose": Target(text: composeSample) { translate(composeFile: $0) },
  "traefik-labels": Target(text: labelsSample, run: translate(traefikLabels:)),
  "traefik-rule": Target(text: "(Host(`a.test`, `*.b.test`) || !Path(\"/c\")) && PathPrefix(`/c/{id}`)") { text in
    guard let rule = try? TraefikRule(text) else { return }
    precondition(rule.alternatives.allSatisfy { $0.path.text.hasPrefix("/") })
  },
]

private let composeSample = """
  name: p
  services:
    a:
      image: a:${TAG:-1}
      command: sh -c 'echo "$$A"'
      ports: ["127.0.0.1:80-81:8080-8081/udp", {target: 1, published: "2"}]
      volumes: ["data:/d:ro", {type: tmpfs, target: /t, tmpfs: {size: 1m}}]
      healthcheck: {test: [CMD, "true"], interval: 1m30s, retries: 3, start_period: 1s}
      deploy: {replicas: 2, resources: {limits: {cpus: "0.5", memory: 1g}}, update_config: {order: start-first}}
      ulimits: {nofile: {soft: 1, hard: 2}}
      stop_grace_period: 1s
      networks: {n: {ipv4_address: 10.9.0.2}}
    b: {extends: a, depends_on: {a: {condition: service_healthy}}, ports: !reset [], networks: !override [n]}
  volumes: {data: {driver_opts: {size: 1g}}}
  networks: {n: {ipam: {config: [{subnet: 10.9.0.0/24}]}}}
  """

private let labelsSample = """
  routers.a.rule=Host(`a.test`) && PathPrefix(`/x`)
  routers.a.middlewares=all
  routers.a.priority=2
  routers.a.tls.certresolver=le
  routers.b.rule=Host(`a.test`, `www.a.test`)
  routers.b.middlewares=www,moved
  services.a.loadbalancer.server.port=80
  middlewares.all.chain.middlewares=ip,rate,strip,head,login,body
  middlewares.ip.ipallowlist.sourcerange=10.0.0.0/8,::1/128
  middlewares.rate.ratelimit.average=5
  middlewares.rate.ratelimit.period=1m
  middlewares.strip.stripprefix.prefixes=/x
  middlewares.head.headers.stsseconds=1
  middlewares.login.forwardauth.address=http://web:80/auth
  middlewares.body.buffering.maxrequestbodybytes=9
  middlewares.www.redirectregex.regex=^https?://www\\.(.*)
  middlewares.www.redirectregex.replacement=https://${1}
  middlewares.moved.redirectregex.regex=https://(.*)/(?:a|b)c
  middlewares.moved.redirectregex.replacement=https://$1/d
  """

private func translate(composeFile text: String) {
  let workspace = Workspace(uploaded: ["compose.yaml": Array(text.utf8)], environment: [:])
  let project = Project(Project.Selection(), in: workspace)
  guard project.findings.errors.isEmpty else { return }
  _ = Translation(project, Surroundings())
}

/// Each line is a label without `traefik.http.`, so that the search need not find valid YAML.
@Sendable private func translate(traefikLabels text: String) {
  let labels = text.split(separator: "\n").map { JSON.string("traefik.http." + $0.replacing("$", with: "$$")) }
  let service: JSON = ["image": "a", "expose": [80], "labels": .array(labels)]
  let file: JSON = ["name": "p", "x-aether": ["traefik": true], "services": ["web": service]]
  translate(composeFile: file.text())
}
