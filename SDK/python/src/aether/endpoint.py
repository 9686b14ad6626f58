"""Finds a daemon's address and the caller's credentials, and encodes request paths, without using the network."""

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
CHUNK_BYTES = 64 << 10


def path(template: str, *parts: str | int) -> str:
    """Fills a template with percent-encoded parts: `path("/v1/cells/{}", "shop/web")` is "/v1/cells/shop%2Fweb"."""
    return template.format(*map(segment, parts))


def segment(part: str | int) -> str:
    """Percent-encodes one segment of a path, and refuses values that would change the path's meaning."""
    if part in ("", ".", ".."):
        raise invalid("name", f'is "{part}"', "the name of something")
    return quote(str(part), safe="")


def target(path: str, query: Query | None) -> str:
    """Returns the request target, which is the path with its query string."""
    if not re.fullmatch(r"/[\w.][!-~]*", path, re.ASCII):
        raise invalid("path", f'is "{path}"', "a percent-encoded path such as /v1/cells")
    pairs = []
    for name, value in (query or {}).items():
        items = value if isinstance(value, list | tuple) else [value]
        for item in items:
            if item is not None:
                text = str(item).lower() if isinstance(item, bool) else str(item)
                pairs.append(f"{quote(name)}={quote(text, safe='')}")
    if not pairs:
        return path
    separator = "&" if "?" in path else "?"
    return path + separator + "&".join(pairs)


def ca_in_token(token: str) -> bytes | None:
    """Returns the CA certificate that a token of the daemon contains. It is trusted as much as the token's source."""
    try:
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        return base64.b64decode(claims["ca"]) or None
    except (ValueError, LookupError, TypeError):
        # The daemon says what is wrong with the token.
        return None


def local_daemon_url(token: str | None) -> str:
    """Returns the URL of the user's own daemon if there is one, and otherwise that of the system's daemon."""
    if token:
        # On the Unix socket the caller would be an administrator, and not the user that the token names.
        raise invalid("url", "is missing, and there is a token", "the argument url, or AETHER_SERVER")
    user_socket = os.path.expanduser("~/.local/share/aether/run/aetherd.sock")
    has_own_daemon = os.path.exists(user_socket) and os.geteuid() != 0
    return "unix://" + (user_socket if has_own_daemon else "/run/aether/aetherd.sock")


def set_tcp_options(opened: socket.socket) -> None:
    """Turns off Nagle's algorithm, and turns on keepalive probes."""
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    opened.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    if idle := getattr(socket, "TCP_KEEPIDLE", None):
        opened.setsockopt(socket.IPPROTO_TCP, idle, KEEPALIVE_IDLE_SECONDS)


def tls_context(token: str | None, ca: File | None, cert: File | None, key: File | None) -> ssl.SSLContext:
    """Returns a context that trusts `ca`, or else the token's CA, or else the system's, and presents `cert` if set."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    field = "ca"
    try:
        if ca:
            context.load_verify_locations(ca)
        elif certificate := ca_in_token(token or ""):
            context.load_verify_locations(cadata=certificate)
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
        self.url = url or os.environ.get("AETHER_SERVER") or local_daemon_url(token)
        self.credentials = {"aether-owner": quote(owner, safe="*")} if owner else {}
        if token is not None:
            token = token.strip()
            if not re.fullmatch(r"[\w.~+/=-]+", token, re.ASCII):
                raise invalid(
                    "token", "is empty or has other characters than a token", "what `aether user token` prints"
                )
            self.credentials["authorization"] = "Bearer " + token
        self.socket_path = self.url.removeprefix("unix://")
        # The context stays None for a Unix socket.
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
        """Returns the arguments for `connect` of the websockets library, except for the socket."""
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
