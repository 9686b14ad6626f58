"""A registry whose contents and answers a scenario controls."""

import gzip
import hashlib
import io
import json
import tarfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from node import free_port

OCI = "application/vnd.oci.image."


def digest(content):
    return "sha256:" + hashlib.sha256(content).hexdigest()


class Registry:
    """Serves `contents` by the last part of the path. `answer` may respond first, and then returns True."""

    def __init__(self, answer=lambda request: False):
        self.port, self.contents, self.requests, self.answer = free_port(), {}, [], answer
        self.host = f"127.0.0.1:{self.port}"
        self.listen()

    def listen(self):
        registry = self

        class Request(BaseHTTPRequestHandler):
            def log_message(self, *_):
                pass

            def reply(self, status, body=b"", **headers):
                body = body if isinstance(body, bytes) else json.dumps(body).encode()
                self.send_response(status)
                for name, value in ({"Content_Length": len(body)} | headers).items():
                    self.send_header(name.replace("_", "-"), str(value))
                self.end_headers()
                self.wfile.write(b"" if self.command == "HEAD" else body)
                return True

            def body(self):
                return self.rfile.read(int(self.headers["Content-Length"] or 0))

            def do_GET(self):
                registry.requests.append((self.command, self.path, self.headers["Authorization"]))
                if not registry.answer(self):
                    content = registry.contents.get(self.path.rsplit("/", 1)[1])
                    self.reply(200 if content else 404, content or b"")

            do_HEAD = do_POST = do_PUT = do_DELETE = do_GET

        self.server = ThreadingHTTPServer(("127.0.0.1", self.port), Request)
        threading.Thread(target=self.server.serve_forever, args=[0.02], daemon=True).start()

    def add(self, kind, content, tag=None):
        content = content if isinstance(content, bytes) else json.dumps(content).encode()
        self.contents[digest(content)] = self.contents[tag] = content
        return {"mediaType": OCI + kind, "digest": digest(content), "size": len(content)}

    def image(self, tag, *layers):
        configuration = {"os": "linux", "rootfs": {"type": "layers", "diff_ids": [digest(layer) for layer in layers]}}
        manifest = {
            "schemaVersion": 2,
            "config": self.add("config.v1+json", configuration),
            "layers": [self.add("layer.v1.tar+gzip", gzip.compress(layer, 1, mtime=0)) for layer in layers],
        }
        return self.add("manifest.v1+json", manifest, tag)

    def index(self, tag, *entries):
        return self.add("index.v1+json", {"schemaVersion": 2, "manifests": entries}, tag)


def layer(*entries):
    """Each is a name and its contents, or a name, a type and the target of a link."""
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        for name, content, *target in entries:
            entry = tarfile.TarInfo(name)
            if target:
                entry.type, entry.linkname = content, target[0]
            else:
                entry.size = len(content)
            tar.addfile(entry, io.BytesIO(content))
    return archive.getvalue()
