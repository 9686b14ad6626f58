"""Stand-ins for chat services and for a heartbeat monitor. Each enforces the limits that its service documents."""

import json
import threading
from dataclasses import dataclass
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from node import free_port


@dataclass
class Request:
    method: str
    path: str
    headers: Message
    body: bytes

    def json(self):
        return json.loads(self.body)


class Service:
    """Records all requests. `receive` returns the status of the response, and adds what readers see to `posted`."""

    path = "/"

    def __init__(self):
        self.requests = []
        self.posted = []
        # A status and headers with which every request is refused.
        self.refusal = None
        service = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"] or 0))
                request = Request(self.command, self.path, self.headers, body)
                status, headers = service.refusal or (service.receive(request), {})
                service.requests.append(request)
                self.send_response(status)
                for name, value in headers.items():
                    self.send_header(name, value)
                self.end_headers()

            do_GET = do_POST

            def log_message(self, *_):
                pass

        server = ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
        self.url = f"http://127.0.0.1:{server.server_port}{self.path}"
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def receive(self, request):
        return 200

    def spec(self, **more):
        return {"url": self.url, "private": True} | more


class Discord(Service):
    path = "/api/webhooks/123456789012345678/token"

    def receive(self, request):
        message = request.json()
        content = message.get("content", "")
        if not 0 < len(content) <= 2000:
            return 400
        self.mentions_allowed = message.get("allowed_mentions") != {"parse": []}
        self.posted.append(content)
        return 204


class Slack(Service):
    path = "/services/T000/B000/token"

    def receive(self, request):
        message = request.json()
        if not message.get("text"):
            return 400
        self.reads_markup = message.get("mrkdwn", True)
        self.posted.append(message["text"][:4000])
        return 200


class Teams(Service):
    """A workflow accepts any JSON, and then posts only the Adaptive Cards of a message of up to 28 KB."""

    path = "/workflows/1/triggers/manual/paths/invoke?sig=token"

    def receive(self, request):
        if len(request.body.decode().encode("utf-16")) > 28_000:
            return 202
        for attachment in request.json().get("attachments", []):
            card = attachment["content"]
            if (
                attachment["contentType"] == "application/vnd.microsoft.card.adaptive"
                and card["type"] == "AdaptiveCard"
            ):
                # A TextBlock would be read as Markdown.
                blocks = [block for block in card["body"] if block["type"] == "RichTextBlock"]
                self.posted.append("\n".join(run["text"] for block in blocks for run in block["inlines"]))
        return 202


class Ntfy(Service):
    """A longer message would become an attachment, which a server without storage for them refuses."""

    path = "/topic"

    def receive(self, request):
        title = request.headers["Title"] or ""
        if len(request.body) >= 4096 or len(title) > 1024:
            return 400
        self.posted.append(f"{title}\n{request.body.decode()}")
        return 200


class SmallReceiver(Service):
    """A receiver of Alertmanager's format with a limit that the daemon cannot know."""

    def receive(self, request):
        if len(request.body) > 8000:
            return 413
        self.posted.append(request.json()["text"])
        return 200
