"""A receiver of mail."""

import email
import email.policy

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from node import PATIENCE, free_port


class Mailbox:
    def __init__(self, **options):
        self.seen, self.port = [], free_port()
        # The recipients of each message in `seen`.
        self.envelopes = []
        # Replies that refuse an address at once, or refuse the text of any message that is also for that address.
        self.recipient_refusals = {}
        self.content_refusals = {}
        Controller(self, "127.0.0.1", self.port, ready_timeout=PATIENCE, authenticator=self.check, **options).start()

    def check(self, server, session, envelope, mechanism, data):
        return AuthResult(success=(data.login, data.password) == (b"aether@example.org", b"hunter2"), handled=False)

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address in self.recipient_refusals:
            return self.recipient_refusals[address]
        if address.startswith("later"):
            return "450 greylisted"
        return "550 no such user" if address.startswith("nobody") else envelope.rcpt_tos.append(address) or "250 OK"

    async def handle_DATA(self, server, session, envelope):
        for address in envelope.rcpt_tos:
            if address in self.content_refusals:
                return self.content_refusals[address]
        self.envelopes.append(envelope.rcpt_tos)
        self.seen.append(email.message_from_bytes(envelope.content, policy=email.policy.strict))
        return "250 OK"

    def messages_to(self, address):
        return [message for message, recipients in zip(self.seen, self.envelopes) if address in recipients]

    def spec(self, **more):
        server = f"localhost:{self.port}"
        return {"server": server, "from": "aether@example.org", "to": "ada@example.org", "private": True} | more
