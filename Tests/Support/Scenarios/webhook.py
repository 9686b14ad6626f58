"""A receiver of alerts."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from node import free_port


class Hook(ThreadingHTTPServer):
    def __init__(self, tls):
        self.status, self.seen, self.port = 200, [], free_port()

        class Handler(BaseHTTPRequestHandler):
            def do_POST(inner):
                body, status = json.loads(inner.rfile.read(int(inner.headers["Content-Length"]))), self.status
                if status == 200:
                    self.seen.append(body | {"path": inner.path, "token": inner.headers["Authorization"]})
                inner.send_response(status)
                inner.end_headers()

            def log_message(*_):
                pass

        super().__init__(("127.0.0.1", self.port), Handler)
        self.socket = tls.wrap_socket(self.socket, server_side=True) if tls else self.socket
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def told(self):
        return [{(a["labels"]["name"], a["labels"]["alertname"], a["status"]) for a in n["alerts"]} for n in self.seen]
