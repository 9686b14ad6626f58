"""Speaks to a replica's listener without the product's client."""

import contextlib
import datetime
import hashlib
import socket
import ssl
import struct

from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from swarm import PORT, SECONDS_MAX, host

CLUSTER = struct.pack("<QQ", 1, 1)


def sha256(content):
    return hashlib.sha256(content).digest()


def key_of(name):
    """As aether-replica derives it."""
    return Ed25519PrivateKey.from_private_bytes(sha256(name.encode()))


def connect(place):
    return socket.create_connection((host(place), PORT), SECONDS_MAX)


def link(place, name, folder):
    """A TLS connection with the key of that name; without a name, without a certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_alpn_protocols(["aether-swarm/1"])
    if name:
        key, subject = key_of(name), x509.Name.from_rfc4514_string("CN=anybody")
        day, pem = datetime.datetime(2020, 1, 1, tzinfo=datetime.UTC), serialization.Encoding.PEM
        certificate = x509.CertificateBuilder(subject, subject, key.public_key(), 1, day, day).sign(key, None)
        secret = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        (folder / "intruder.pem").write_bytes(certificate.public_bytes(pem) + secret)
        context.load_cert_chain(folder / "intruder.pem")
    return context.wrap_socket(connect(place))


def frame(code, body):
    return struct.pack("<IBBH", 4 + len(body), 1, code, 0) + body


def fetch_handovers():
    return frame(20, bytes(8))


def registration(name, signer=None):
    key = key_of(name).public_key().public_bytes_raw()
    client = sha256(key)[:16]
    head = client + struct.pack("<QQHI", 0, 1, 0, 0)
    statement = b"SWPBFT01" + CLUSTER + struct.pack("<QB5xHQQQ", 0, 10, 0xFFFF, 0, 0, 1)
    statement += sha256(b"\0" + head) + sha256(b"\7" + client + bytes(8))
    return frame(10, head + bytes(8) + key + key_of(signer or name).sign(statement))


def codes(connection):
    """The kinds of the frames that arrive."""
    with connection.makefile("rb") as stream:
        while head := stream.read(4):
            yield stream.read(struct.unpack("<I", head)[0])[1]


def until_closed(connection, content):
    """Sends, and returns what arrives before the other end closes. A timeout is an error."""
    received = b""
    with connection, contextlib.suppress(ConnectionError, ssl.SSLError):
        connection.sendall(content)
        while len(received) < 1 << 16 and (part := connection.recv(4096)):
            received += part
    assert len(received) < 1 << 16, "the connection stays open"
    return received
