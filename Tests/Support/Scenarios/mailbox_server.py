"""A receiver of mail."""

import email
import email.policy

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from node import PATIENCE, free_port


class Mailbox:
    def __init__(self, **options):
        self.seen, self.port = [], free_port()
        Controller(self, "127.0.0.1", self.port, ready_timeout=PATIENCE, authenticator=self.check, **options).start()

    def check(self, server, session, envelope, mechanism, data):
        return AuthResult(success=(data.login, data.password) == (b"aether@example.org", b"hunter2"), handled=False)

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("later"):
            return "450 greylisted"
        return "550 no such user" if address.startswith("nobody") else envelope.rcpt_tos.append(address) or "250 OK"

    async def handle_DATA(self, server, session, envelope):
        self.seen.append(email.message_from_bytes(envelope.content, policy=email.policy.strict))
        return "250 OK"

    def spec(self, **more):
        server = f"localhost:{self.port}"
        return {"server": server, "from": "aether@example.org", "to": "ada@example.org", "private": True} | more
