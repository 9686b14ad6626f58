"""A runtime by Aura Swarm's contract that misbehaves as it is told."""

import base64
import hashlib
import http.server
import os
import time

FRAMES = {
    b"close": b"\x88\x02" + (4321).to_bytes(2),
    b"garbage": b"\xff\x00 not a frame",
    b"huge": b"\x81\x7f" + (1 << 40).to_bytes(8) + b"x" * 1000,
    b"latin": b"\x81\x02\xe9!",
}


class Runtime(http.server.BaseHTTPRequestHandler):
    health = b"healthy"

    def do_GET(self):
        if self.path != "/stream":
            self.wfile.write(b'HTTP/1.0 200 OK\r\n\r\n{"status": "%s"}' % self.health)
            return
        key = self.headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        accept = base64.b64encode(hashlib.sha1(key.encode()).digest())
        self.wfile.write(
            b"HTTP/1.1 101 \r\nupgrade: websocket\r\nconnection: upgrade\r\nsec-websocket-accept: %s\r\n\r\n"
            % accept
        )
        while (head := self.rfile.read(6)) and head[0] != 0x88:
            order = bytes(
                byte ^ head[2 + index % 4]
                for index, byte in enumerate(self.rfile.read(head[1] & 127))
            )
            if order == b"drop":
                return
            if order == b"exit":
                os._exit(3)
            if order == b"sicken":
                Runtime.health = b"unhealthy"
            if order == b"flood":
                self.flood()
            self.wfile.write(FRAMES.get(order, bytes([head[0], len(order)]) + order))

    def flood(self):
        self.connection.settimeout(2)
        for sent in range(0, 1 << 30, 65535):
            try:
                self.wfile.write(b"\x82\x7e\xff\xff" + bytes(65535))
            except TimeoutError:
                print("stalled after", sent, flush=True)
                time.sleep(600)


http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Runtime).serve_forever()
