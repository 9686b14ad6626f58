"""`POST /v1/compose/plans`: only the request's files exist, the work is limited, and nothing changes."""

import json

from chats import User
from node import main, same, scenario, write

PRIVATE = "only-the-daemon-knows"


def plan(user, text, others=(), status=200, **fields):
    files = [{"path": path, "text": content} for path, content in ({"compose.yaml": text} | dict(others)).items()]
    answer = user.call("POST", "/v1/compose/plans", {"action": "up", "name": "app", "files": files} | fields, status)
    assert PRIVATE not in json.dumps(answer), answer
    return answer


def refused(user, text, message, others=()):
    answer = plan(user, text, others)
    errors = [each for each in answer["findings"] if each["severity"] == "error"]
    assert any(message in each["message"] for each in errors), (text[:200], answer["findings"][:5])
    same(answer["steps"], [])
    return errors[0]


def service(fields, rest=""):
    return f"services:\n  a:\n    image: box\n    {fields}\n{rest}"


def files_and_variables(node, ada):
    """The files are in the daemon's working directory, and the variable in its environment."""
    for name in ["private.env", ".env"]:
        write(f"{node.folder}/{name}", f"LEAK={PRIVATE}\n")
    write(node.folder + "/private.yaml", service(f"command: {PRIVATE}"))
    for place in [node.folder + "/", "", "./", "~/", f"../..{node.folder}/"]:
        for text in [
            service(f"env_file: {place}private.env"),
            service(f"label_file: {place}private.env"),
            service(f"extends: {{file: {place}private.yaml, service: a}}"),
            service("secrets: [s]", f"secrets: {{s: {{file: {place}private.env}}}}"),
            service("configs: [c]", f"configs: {{c: {{file: {place}private.env}}}}"),
            f"include: [{place}private.yaml]",
        ]:
            refused(ada, text, "is not among the files")
    refused(ada, "", "is not among the files", {".env": f"COMPOSE_FILE={node.folder}/private.yaml"})
    refused(ada, service("secrets: [s]", "secrets: {s: {environment: LEAK}}"), "LEAK is not set")
    answer = plan(ada, service("environment: [LEAK, 'A=${LEAK}', 'B=${GIVEN}']"), variables={"GIVEN": "b"})
    same(answer["unsetVariables"], ["LEAK"])
    same(answer["steps"][1]["resources"][0]["spec"]["containers"][0]["environment"], {"A": "", "B": "b"})

    for source in ["./data", ".", "../data", "~/data", "${HOME}/data", "${PWD}/data"]:
        error = refused(ada, service(f"volumes: ['{source}:/data']"), "aether compose up")
        same((error["file"], error["line"]), ("compose.yaml", 4))
    folder = "volumes: {v: {driver_opts: {o: bind, device: ../data}}}"
    refused(ada, service("volumes: ['v:/data']", folder), "aether compose up")
    refused(ada, "services: {a: {build: .}}", "aether compose up")
    refused(ada, service("configs: [c]", "configs: {c: {file: big}}"), "aether compose up", {"big": "x" * 600_000})


def limits(ada):
    doubling = "A0=xxxxxxxxxxxxxxxx\n" + "".join(f"A{n + 1}=$A{n}$A{n}\n" for n in range(17))
    refused(ada, service("tty: true"), "grow beyond", {".env": doubling + "B=$A17\n" * 1000})
    refused(ada, service("command: '" + "${X:+$A17}" * 1000 + "'"), "too large", {".env": doubling})
    many = "".join(f"  s{n}: *s\n" for n in range(100))
    refused(ada, "services:\n  s: &s {image: box, environment: [A17]}\n" + many, "too large", {".env": doubling})
    aliases = "x-0: &a0 [x]\n" + "".join(f"x-{n + 1}: &a{n + 1} [*a{n}, *a{n}, *a{n}]\n" for n in range(25))
    refused(ada, aliases, "")
    refused(ada, "include: [compose.yaml]", "refers back to itself")
    refused(ada, "services:\n" + "".join(f"  s{n}: {{image: box}}\n" for n in range(129)), "more than 128 services")
    refused(ada, "#" * (5 << 20), "longer than 4194304 bytes")
    plan(ada, "#" * (17 << 20), status=413)
    for fields, field in [
        ({"name": "a,b=c"}, "name"),
        ({"files": [{"path": "../compose.yaml", "text": ""}]}, "files[0].path"),
        ({"files": [{"path": "/etc/compose.yaml", "text": ""}]}, "files[0].path"),
        ({"files": [{"path": "compose.yaml"}]}, "files[0]"),
        ({"files": [{"path": str(n), "text": ""} for n in range(1025)]}, "files"),
        ({"volumes": True}, "volumes"),
    ]:
        same(plan(ada, "", status=400, **fields)["error"]["field"], field)


def permissions(node, ada):
    plan(User(node, "vic", role="viewer"), service("tty: true"), status=403)
    bob = User(node, "bob")
    same(refused(bob, service(f"volumes: ['{node.root}:/state']"), "bob")["line"], 4)
    steps = plan(ada, service("tty: true"))["steps"]
    same([step["action"] for step in steps], ["apply", "apply", "wait"])
    same([ada.call("GET", f"/v1/{kind}")["items"] for kind in ["pods", "networks"]], [[], []])
    ada.call("POST", "/v1/apply?set=app", steps[0]["resources"])
    for user, names in [(ada, ["app-default"]), (bob, [])]:
        down = user.call("POST", "/v1/compose/plans", {"action": "down", "name": "app"})
        same([target["name"] for step in down["steps"] for target in step["targets"]], names)


@scenario
def guards(node):
    node.start(prefix=f"env LEAK={PRIVATE} HOME={node.folder}")
    ada = User(node, "ada", role="admin")
    files_and_variables(node, ada)
    limits(ada)
    permissions(node, ada)


main()
