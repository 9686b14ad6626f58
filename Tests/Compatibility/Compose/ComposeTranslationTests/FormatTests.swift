import ComposeFormat
import JSON
import Testing

/// A project in /app, whose first file is compose.yaml.
func project(
  _ text: String, _ others: [String: String] = [:], environment: [String: String] = [:],
  _ change: (inout Project.Selection) -> Void = { _ in }
) -> Project {
  var selection = Project.Selection()
  change(&selection)
  let workspace = Workspace(directory: "/app", environment: environment) { path in
    (path == "/app/compose.yaml" ? text : others[String(path.trimmingPrefix("/app/"))]).map { Array($0.utf8) }
  }
  return Project(selection, in: workspace)
}

func json(_ text: String) throws -> JSON { try JSON.parse(text.replacing("'", with: "\"")) }

/// The expected values are what Docker Compose reads, except that its `!reset` misses a variable that was an item of a list.
@Suite struct FormatTests {
  private func field(_ name: String, _ value: String) -> JSON? {
    let read = project("services:\n  a:\n    image: x\n    \(name): \(value)")
    #expect(read.findings.errors.map(\.description) == [])
    return read.service("a")?[name]?.json
  }

  @Test(arguments: [
    (
      "environment", "{A: 010, B: 1.10, C: yes, D: 1_000, E: 22:22, F: True}",
      "{'A':'8','B':'1.1','C':'yes','D':'1000','E':'22:22','F':'true'}"
    ),
    ("environment", "[A=b=c, B=, C, A=d]", "{'A':'d','B':'','C':null}"),
    (
      "ports", "[80, '[::1]:90:91/udp']",
      "[{'target':80,'protocol':'tcp'},{'target':91,'protocol':'udp','published':'90','host_ip':'::1'}]"
    ),
    (
      "ports", "[8-9:1-2]",
      "[{'target':1,'protocol':'tcp','published':'8'},{'target':2,'protocol':'tcp','published':'9'}]"
    ),
    (
      "volumes", "[../x:/x:ro]",
      "[{'type':'bind','source':'/x','target':'/x','read_only':true,'bind':{'create_host_path':true}}]"
    ),
    ("command", #"sh -c "a \"b\"" '' c\ d && e"#, #"['sh','-c','a \"b\"','','c d']"#),
    ("entrypoint", "''", "[]"), ("restart", "no", "'no'"), ("read_only", "yes", "true"),
    ("shm_size", "1.5GB", "1610612736"),
    ("healthcheck", "{test: a b}", "{'test':['CMD-SHELL','a b']}"),
    ("ulimits", "{nofile: 5}", "{'nofile':{'soft':5,'hard':5}}"),
    ("extra_hosts", "['a:::1', b=1.2.3.4]", "['a=::1','b=1.2.3.4']"),
  ])
  func shortSyntax(name: String, written: String, expected: String) throws {
    #expect(field(name, written) == (try json(expected)))
  }

  @Test func aNameWithoutUsableCharactersIsRefusedUnlessAnotherIsGiven() {
    let text = "name: Магазин\nservices: {a: {image: x}}"
    let errors = project(text).findings.errors.map(\.description)
    #expect(errors.count == 1)
    for part in ["name", "is \"Магазин\"; accepted: a-z", "use -p app"] {
      #expect(errors.first?.contains(part) == true)
    }
    for named in [project(text) { $0.name = "shop" }, project(text, environment: ["COMPOSE_PROJECT_NAME": "shop"])] {
      #expect(named.name == "shop" && named.findings.errors.isEmpty)
    }
  }

  @Test func variables() throws {
    let read = project(
      """
      \u{FEFF}name: n-${B}\r
      services:\r
        a:
          image: x
          env_file: [more.env, {path: none.env, required: false}]
          environment: [A, "B=$B ${U:-${E:-d}} ${E-d}|${A:+y}${U+n} $$A $ $U", "N=$COMPOSE_PROJECT_NAME", OWN=1]
      """, [".env": "A=bar\r\nB=foo$A\nE=\nS=file", "more.env": "export OWN=0\nx.y: 'a$b'\nS\nQ=\"$S\\n\\$S\" # c"],
      environment: ["S": "shell"])
    #expect(
      read.services[0].value["environment"]?.json
        == (try json(
          #"{'A':'bar','B':'foobar d |y $A $ ','N':'n-foobar','OWN':'1','x.y':'a$b','S':'shell','Q':'shell\n$S'}"#)))
    #expect(
      read.findings.warnings.map(\.description) == ["compose.yaml:6: the variable U is not set, and counts as empty"])
  }

  @Test func filesAreMerged() throws {
    let read = project(
      """
      include: [sub/more.yaml]
      x-one: &one {user: one, hostname: one}
      x-two: &two {user: two, tty: true}
      services:
        a:
          <<: [*one, *two]
          extends: {file: sub/base.yaml, service: base}
          command: [a]
          ports: ["1:1"]
          dns: [a]
          environment: [A=1, B=1]
      """,
      [
        "sub/base.yaml": "services: {base: {image: x, cap_add: [KILL], volumes: [./d:/d, ./e:/e]}}",
        "sub/more.yaml": "services: {b: {image: $I, build: .}}", "sub/.env": "I=inner",
        "compose.override.yaml": """
        services:
          a: {command: [b], ports: !reset [], dns: !override [b], environment: {B: 2, A: !reset null}, volumes: [./f:/e], cap_add: [CHOWN, KILL]}
        """,
      ])
    #expect(read.findings.errors.isEmpty)
    let service = try #require(read.service("a"))
    #expect(service["volumes"]?.items.map { $0["source"]?.text } == ["/app/sub/d", "/app/f"])
    #expect(
      service.json.with(["volumes": .none, "networks": .none])
        == (try json(
          "{'image':'x','cap_add':['KILL','CHOWN'],'user':'one','hostname':'one','tty':true,'command':['b'],'dns':['b'],'environment':{'B':'2'}}"
        )))
    #expect(read.service("b")?["image"]?.text == "inner" && read.service("b")?.at("build.context")?.text == "/app/sub")
  }

  @Test func profilesAndOrder() {
    let text = "services: {a: {image: x, depends_on: [b]}, b: {image: x}, c: {image: x, profiles: [p], links: [b]}}"
    #expect(project(text).services.map(\.name) == ["b", "a"])
    #expect(project(text) { $0.profiles = ["p"] }.services.map(\.name) == ["b", "a", "c"])
    #expect(project(text) { $0.services = ["c"] }.services.map(\.name) == ["b", "c"])
  }

  @Test func allProblemsHaveTheirLines() {
    let read = project(
      """
      services:
        a:
          image: ${I:?choose one}
          port: [1]
          volumes: [data:/d]
          depends_on: [b]
        b:
          extends: b
          mem_limit: lots
          depends_on: [a]
          env_file: gone.env
      """)
    #expect(read.findings.errors.map(\.place.line).sorted() == [3, 4, 5, 7, 8, 9, 10, 11])
    #expect(read.findings.errors.contains { $0.description.hasSuffix("did you mean ports?") })
  }
}
