"""A project follows a Git repository, which `git http-backend` serves."""

import base64
import hashlib
import hmac
import json
import os
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import requests
from chats import User
from node import PATIENCE, free_port, main, same, scenario, until, write
from updating import SERVICE, result, revision, start, version, watch_project

TOKEN = "0123456789abcdef0123"


class Repository(ThreadingHTTPServer):
    """A repository with the branch main, and its server. With `login`, every request needs that."""

    def __init__(self, node, login=None):
        self.node, self.folder, self.requests = node, node.folder + "/shop", []
        node.sh("git init -q -b main shop")

        class Handler(BaseHTTPRequestHandler):
            def do_GET(inner):
                self.requests.append(inner.path)
                body = inner.rfile.read(int(inner.headers["Content-Length"] or 0))
                if login and inner.headers["Authorization"] != "Basic " + base64.b64encode(login.encode()).decode():
                    inner.wfile.write(b"HTTP/1.0 401 \r\nWWW-Authenticate: Basic\r\nContent-Length: 0\r\n\r\n")
                    return
                path, _, query = inner.path.partition("?")
                variables = {
                    "GIT_PROJECT_ROOT": node.folder,
                    "GIT_HTTP_EXPORT_ALL": "1",
                    "GIT_PROTOCOL": inner.headers["Git-Protocol"] or "",
                    "REQUEST_METHOD": inner.command,
                    "PATH_INFO": path,
                    "QUERY_STRING": query,
                    "CONTENT_TYPE": inner.headers["Content-Type"] or "",
                }
                answer = subprocess.run(
                    ["git", "http-backend"], input=body, env=variables, capture_output=True, check=False
                ).stdout
                status = 404 if answer.startswith(b"Status") else 200
                inner.wfile.write(
                    b"HTTP/1.0 %d \r\nContent-Length: %d\r\n" % (status, len(answer.partition(b"\r\n\r\n")[2])) + answer
                )

            do_POST = do_GET

        super().__init__(("127.0.0.1", free_port()), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/shop"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def commit(self, files):
        """Writes files, of which those that are no text become JSON, and returns the commit."""
        for name, content in files.items():
            os.makedirs(os.path.dirname(f"{self.folder}/{name}"), exist_ok=True)
            write(f"{self.folder}/{name}", content if isinstance(content, str) else json.dumps(content))
        return self.node.sh("""cd shop; git add -A
            git -c user.name=Ada -c user.email=ada@example.com commit -q --allow-empty -m change; git rev-parse HEAD""")


def notify(node, headers, body=b"{}", project="shop"):
    url = f"https://127.0.0.1:{node.port}/v1/compose/hooks/root/{project}"
    return requests.post(url, body, headers=headers, verify=node.root + "/pki/bundle.pem", timeout=PATIENCE).status_code


def push(node, repository, files):
    """Commits and calls the webhook, and returns the failure of that commit, if any."""
    commit = repository.commit(files)
    same(notify(node, {"X-Gitlab-Token": TOKEN}), 202)
    until(lambda: commit == (status := result(node, "git")).get("commit") or commit[:12] in status.get("failure", ""))
    return result(node, "git").get("failure")


def follow(node, repository, options=""):
    node.sh("aether secret create hook token=-", TOKEN + "\n")
    return node.sh(f"aether compose -p shop follow {repository.url} --interval 0 --webhook-secret hook {options}")


@scenario
def pushes_are_built_and_deployed(node):
    registry = start(node)
    alert = watch_project(node)
    registry.publish("base", "base")
    repository = Repository(node, login="ada:open-sesame")
    web = SERVICE | {
        "build": {"context": "../web", "network": "none", "additional_contexts": {"notes": "../notes"}},
        "env_file": "../common.env",
        "environment": {"PASSWORD": "${PASSWORD}"},
        "configs": ["motd"],
    }
    project = {
        "services": {"web": web, "old": SERVICE | {"image": registry.name("base")}},
        "configs": {"motd": {"file": "motd"}},
    }
    os.makedirs(repository.folder + "/deploy")
    os.symlink("../notes/motd", repository.folder + "/deploy/motd")
    first = repository.commit({
        "deploy/shop.yaml": project,
        "common.env": "COLOUR=red",
        "notes/motd": "hello",
        "web/Dockerfile": f"FROM {registry.name('base')}\nCOPY . /app\nCOPY version /\nCOPY --from=notes motd /note",
        "web/.dockerignore": "Dockerfile\ndrafts\n!drafts/final",
        "web/drafts/first": "",
        "web/drafts/final": "",
        "web/version": "1",
    })  # fmt: skip
    node.refuses(f"aether compose -p shop follow {repository.url}", "needs another login")
    node.sh("aether secret create login username=ada password=-", "\ufeffopen-sesame\r\n")
    node.sh("aether secret create variables PASSWORD=-", "swordfish")
    assert first[:12] in follow(
        node, repository, "-f deploy/shop.yaml --branch main --secret login --variables-secret variables"
    )
    seen = node.sh(
        "aether exec shop-web -- sh -c 'echo $COLOUR $PASSWORD $(cat /motd) $(cat /note) $(ls /app /app/drafts)'"
    )
    same(seen, "red swordfish hello hello /app: drafts version /app/drafts: final")
    assert f"commit: {first}" in node.sh("aether describe project shop")

    del project["services"]["old"]
    same(push(node, repository, {"web/version": "2", "deploy/shop.yaml": project}), None)
    same((version(node, "web"), len(node.get("pods")["items"])), ("2", 1))
    same([source["services"] for source in node.get("project shop")["spec"]["sources"]], [["web"]])
    good = result(node, "git")["commit"]
    assert "web" in push(node, repository, {"web/version": "bad", "notes/motd": "goodbye"})
    same(
        (version(node, "web"), node.sh("aether exec shop-web -- cat /motd"), result(node, "git")["commit"]),
        ("2", "hello", good),
    )
    until(lambda: alert() == "firing")

    # The next daemon fetches, but does not try the same commit again.
    settled, before = revision(node, "web"), result(node, "git")
    node.kill()
    node.start()
    until(lambda: result(node, "git")["checkedAt"] != before["checkedAt"])
    same((revision(node, "web"), result(node, "git")["failure"]), (settled, before["failure"]))
    assert "web/Dockerfile:2" in push(
        node, repository, {"web/Dockerfile": f"FROM {registry.name('base')}\nCOPY missing /"}
    )
    failure = push(
        node, repository, {"deploy/shop.yaml": "services:\n  web:\n    image: box\n    ports: ['${PASSWORD}']"}
    )
    assert "deploy/shop.yaml:4" in failure and "swordfish" not in failure, failure
    same(revision(node, "web"), settled)

    # The image of a commit may arrive after it.
    assert "not in the registry" in push(
        node, repository, {"deploy/shop.yaml": {"services": {"web": SERVICE | {"image": registry.name("late")}}}}
    )
    registry.publish("late", "3")
    same(notify(node, {"X-Gitlab-Token": TOKEN}), 202)
    until(lambda: alert() == "resolved")
    same(version(node, "web"), "3")
    node.holds_nowhere("open-sesame", base64.b64encode(b"ada:open-sesame").decode(), TOKEN)
    node.sh("aether compose -p shop down")
    same((node.get("projects,pods")["items"], notify(node, {"X-Gitlab-Token": TOKEN})), ([], 401))
    until(lambda: not os.listdir(node.root + "/images/new"))


@scenario
def paths_stay_inside_the_checkout(node):
    registry = start(node)
    registry.publish("web", "1")
    repository = Repository(node)
    outside = write(node.folder + "/outside.yaml", "services: {}")
    os.symlink(outside, repository.folder + "/absolute")
    os.symlink("..", repository.folder + "/up")
    os.makedirs(repository.folder + "/linked")
    os.symlink(outside, repository.folder + "/linked/Dockerfile")
    repository.commit(
        {"compose.yaml": {"services": {"web": SERVICE | {"image": registry.name("web")}}}, "Dockerfile": "FROM scratch"}
    )
    follow(node, repository)
    head = f"services:\n  web:\n    image: {registry.name('web')}\n"
    leaves = "leads out of the repository"
    for text, line, message in [
        (f"include: [{outside}]", 4, leaves),
        ("include: [up/outside.yaml]", 4, leaves),
        ("    extends: {file: ../outside.yaml, service: web}", 4, leaves),
        ("    env_file: absolute", 4, leaves),
        ("    env_file: [{path: ../none, required: false}]", 4, leaves),
        (f"    label_file: {outside}", 4, leaves),
        ("    secrets: [key]\nsecrets: {key: {file: absolute}}", 5, leaves),
        (f"    configs: [key]\nconfigs: {{key: {{file: {outside}}}}}", 5, leaves),
        ("    build: ..", 4, leaves),
        ("    build: up", 4, leaves),
        (f"    build: {node.folder}", 4, leaves),
        ("    build: linked", 4, leaves),
        ("    build: {context: ., dockerfile: ../outside.yaml}", 4, leaves),
        ("    build: {context: ., additional_contexts: {host: up}}", 4, leaves),
        ("    volumes: ['./linked:/data']", 4, "mounts a relative path"),
        (f"    volumes: ['{node.folder}:/data']", 4, "outside the repository"),
        (f"    volumes: ['data:/data']\nvolumes: {{data: {{driver_opts: {{o: bind, device: {node.folder}}}}}}}", 4, "outside the repository"),
        (f"    x-aether: {{initContainers: [{{name: a, mounts: [{{source: {node.folder}, target: /a}}]}}]}}", 4, "outside the repository"),
    ]:  # fmt: skip
        failure = push(node, repository, {"compose.yaml": head + text})
        assert f"compose.yaml:{line}: " in failure and message in failure, (text, failure)
    os.remove(repository.folder + "/compose.yaml")
    assert "has no compose.yaml" in push(node, repository, {})
    node.sh("truncate -s 513M shop/large")
    repository.commit({})
    same(notify(node, {"X-Gitlab-Token": TOKEN}), 202)
    until(lambda: "has more than 512 MiB" in result(node, "git")["failure"])
    until(lambda: not os.listdir(node.root + "/images/new"))
    same((version(node, "web"), revision(node, "web")), ("1", 1))


@scenario
def polling_and_the_webhook(node):
    registry = start(node)
    repository = Repository(node)

    def commit(number):
        registry.publish(f"v{number}", str(number))
        return repository.commit(
            {"compose.yaml": {"services": {"web": SERVICE | {"image": registry.name(f"v{number}")}}}}
        )

    commit(1)
    follow(node, repository)
    body = b'{"ref": "refs/heads/other", "repository": {"clone_url": "ignored"}}'
    signature = hmac.new(TOKEN.encode(), body, hashlib.sha256).hexdigest()
    repository.requests.clear()
    for headers in [{}, {"X-Gitlab-Token": "wrong"}, {"X-Hub-Signature-256": "sha256=" + signature[::-1]}]:
        same(notify(node, headers, body), 401)
    same((notify(node, {"X-Gitlab-Token": TOKEN}, project="other"), repository.requests), (401, []))
    for number, headers in [(2, {"X-Hub-Signature-256": "sha256=" + signature}), (3, {"X-Gitea-Signature": signature})]:
        latest = commit(number)
        same(notify(node, headers, body), 202)
        until(lambda latest=latest: result(node, "git")["commit"] == latest)

    node.sh("aether compose -p shop undo")
    undone = result(node, "git")
    same(notify(node, {"X-Gitlab-Token": TOKEN}), 202)
    until(lambda: result(node, "git")["checkedAt"] != undone["checkedAt"])
    same((version(node, "web"), undone["rejectedCommit"], result(node, "git").get("failure")), ("2", latest, None))
    assert f"commit {undone['commit'][:12]}" in node.sh("aether compose -p shop history")

    node.sh(f"aether compose -p shop follow {repository.url} --interval 5s")
    until(lambda: result(node, "git")["commit"] == latest)
    node.sh("aether compose -p shop stop")
    same(notify(node, {"X-Gitlab-Token": TOKEN}), 401)
    latest = commit(4)
    until(lambda: "while the project is stopped" in result(node, "git").get("message", ""))
    node.sh("aether compose -p shop start")
    until(lambda: result(node, "git")["commit"] == latest)
    node.sh("aether compose -p shop follow --off")
    same((result(node, "git"), version(node, "web")), ({}, "4"))


@scenario
def settings_and_permissions_are_checked(node):
    start(node, policy={"access": [{"users": ["bob"], "kinds": ["projects", "pods", "cells"]}]})
    repository = Repository(node)
    node.sh("aether secret create short token=abc other=1; aether secret create empty other=1")
    for words, message in [
        ("file:///srv/shop", "spec.git.url"),
        ("ext::true", "spec.git.url"),
        ("git@localhost:shop.git", "SSH is not supported"),
        (repository.url.replace("//", "//ada:sesame@"), "with the login in a secret"),
        (f"{repository.url} --branch 'a:b'", "spec.git.branch"),
        (f"{repository.url} -f ../compose.yaml", "spec.git.files"),
        (f"{repository.url} --interval 0", "spec.git.interval"),
        (f"{repository.url} --interval soon", "spec.git.interval"),
        (f"{repository.url} --secret missing", "missing"),
        (f"{repository.url} --secret empty", "spec.git.secret"),
        (f"{repository.url} --webhook-secret short", "at least 16 bytes"),
        ("--off --branch main", "cannot be combined"),
    ]:
        node.refuses(f"aether compose -p shop follow {words}", message)
    node.refuses(f"aether compose follow {repository.url}", "-p")
    same(node.get("projects")["items"], [])

    bob = User(node, "bob")
    node.sh("aether secret create login token=abc --owner bob")
    command = f"AETHER_TOKEN={bob.token} aether compose -p shop follow {repository.url}"
    node.refuses(command + " --secret login", 'may not get Secret "login"')
    node.refuses(command + " --interval 5s", "the role admin")
    same(repository.requests, [])
    node.sh("aether user delete bob")
    until(lambda: "the permissions of bob have changed" in result(node, "git", "--owner bob")["failure"])

    # A project that has never been deployed can be removed too.
    node.refuses(f"aether compose -p shop follow {repository.url} --branch none", "couldn't find remote ref")
    node.sh("aether compose -p shop down")
    same(node.get("projects")["items"], [])


if __name__ == "__main__":
    main()
