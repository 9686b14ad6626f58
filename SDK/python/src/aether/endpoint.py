"""Where a daemon is and how requests to it are written. Nothing here uses the network."""

import base64
import json
import os
import re
import socket
import ssl
from collections.abc import Mapping, Sequence
from typing import Any, TypeAlias
from urllib.parse import quote, urlsplit

from .errors import invalid

Headers: TypeAlias = Mapping[str, str]
# A list repeats the parameter; None leaves it out.
Query: TypeAlias = Mapping[str, object]
File: TypeAlias = str | os.PathLike[str]

CONNECT_SECONDS = 10
CLOSE_SECONDS = 2
KEEPALIVE_IDLE_SECONDS = 15
MESSAGE_BYTES_MAX = 16 << 20
PIECE_BYTES = 64 << 10


def path(template: str, *parts: str | int) -> str:
    """Fills in and encodes: `path("/v1/cells/{}", "shop/web")` is "/v1/cells/shop%2Fweb"."""
    return template.format(*map(segment, parts))


def segment(part: str | int) -> str:
    if part in ("", ".", ".."):
        raise invalid("name", f'is "{part}"', "the name of something")
    return quote(str(part), safe="")


def target(path: str, query: Query | None) -> str:
    if not re.fullmatch(r"/[\w.][!-~]*", path, re.ASCII):
        raise invalid("path", f'is "{path}"', "a percent-encoded path such as /v1/cells")
    pairs = [
        f"{quote(name)}={quote(str(item).lower() if isinstance(item, bool) else str(item), safe='')}"
        for name, value in (query or {}).items()
        for item in (value if isinstance(value, list | tuple) else [value])
        if item is not None
    ]
    return path + (("&" if "?" in path else "?") + "&".join(pairs) if pairs else "")


def authority_of(token: str) -> bytes | None:
    """The authority in a token of the daemon. It is trusted like the source of the token."""
    try:
        return base64.b64decode(json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))["ca"]) or None
    except (ValueError, LookupError, TypeError):
        # The daemon says what is wrong with the token.
        return None


def local_daemon(token: str | None) -> str:
    if token:
        # On its socket the caller would be an administrator, and not who the token says.
        raise invalid("url", "is missing, and there is a token", "the argument url, or AETHER_SERVER")
    own = os.path.expanduser("~/.local/share/aether/run/aetherd.sock")
    return "unix://" + (own if os.path.exists(own) and os.geteuid() != 0 else "/run/aether/aetherd.sock")


def set_tcp_options(opened: socket.socket) -> None:
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    opened.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    if idle := getattr(socket, "TCP_KEEPIDLE", None):
        opened.setsockopt(socket.IPPROTO_TCP, idle, KEEPALIVE_IDLE_SECONDS)


def tls_context(token: str | None, ca: File | None, cert: File | None, key: File | None) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    field = "ca"
    try:
        if ca:
            context.load_verify_locations(ca)
        elif authority := authority_of(token or ""):
            context.load_verify_locations(cadata=authority)
        else:
            context.load_default_certs()
        field = "cert"
        if cert:
            context.load_cert_chain(cert, key)
    except OSError as error:
        raise invalid(field, f"cannot be read: {error}", "the path of a PEM file") from error
    return context


class Endpoint:
    """The address of a daemon, and the caller's credentials for it."""

    def __init__(
        self,
        url: str | None,
        *,
        token: str | None,
        owner: str | None,
        ca: File | None,
        cert: File | None,
        key: File | None,
    ) -> None:
        token = (os.environ.get("AETHER_TOKEN") or None) if token is None else token
        self.url = url or os.environ.get("AETHER_SERVER") or local_daemon(token)
        self.credentials = {"aether-owner": quote(owner, safe="*")} if owner else {}
        if token is not None:
            if not re.fullmatch(r"[\w.~+/=-]+", token := token.strip(), re.ASCII):
                raise invalid(
                    "token", "is empty or has other characters than a token", "what `aether user token` prints"
                )
            self.credentials["authorization"] = "Bearer " + token
        self.socket_path = self.url.removeprefix("unix://")
        # None for a Unix socket.
        self.tls: ssl.SSLContext | None = None
        self.host = "localhost"
        self.port = 0
        self.authority = "localhost"
        self.prefix = ""
        if self.url.startswith("unix:///"):
            return
        try:
            parts = urlsplit(self.url)
            if parts.scheme != "https" or not parts.hostname or parts.username:
                raise ValueError
            self.host = parts.hostname
            self.port = parts.port or 443
        except ValueError:
            raise invalid("url", f'is "{self.url}"', "https://HOST:PORT or unix:///PATH") from None
        self.authority = parts.netloc
        self.prefix = parts.path.rstrip("/")
        self.tls = tls_context(token, ca, cert, key)

    def websocket_options(self, address: str, protocols: Sequence[str]) -> dict[str, Any]:
        """The arguments for `connect` of websockets, except for the socket."""
        return {
            "uri": f"{'wss' if self.tls else 'ws'}://{self.authority}{address}",
            "ssl": self.tls,
            "additional_headers": self.credentials,
            "subprotocols": list(protocols) or None,
            "compression": None,
            "open_timeout": None,
            "close_timeout": CLOSE_SECONDS,
            # A client that reads slowly would not see the answers to pings in time.
            "ping_interval": None,
            "max_size": MESSAGE_BYTES_MAX,
        }
