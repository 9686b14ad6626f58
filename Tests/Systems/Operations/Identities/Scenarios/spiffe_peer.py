"""Runs in a pod: a server or a client of mutual TLS, with the identity that PyPI's `spiffe` keeps up to date.

    spiffe_peer.py serve PORT PREFIX    greets the clients whose SPIFFE IDs start with PREFIX
    spiffe_peer.py call PORT ID         calls the server with that SPIFFE ID, again and again

Both print a line of JSON for each connection.
"""

import json
import socket
import ssl
import sys
import tempfile
import time

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding
from spiffe import X509Source

TIMEOUT = 60


def tls_context(source, protocol):
    """Returns a context with the source's current SVID and bundle, and the certificate of that SVID."""
    current = source.get_x509_context()
    svid = current.default_svid
    context = ssl.SSLContext(protocol)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_REQUIRED
    for root in current.x509_bundle_set.get_bundle_for_trust_domain(svid.spiffe_id.trust_domain).x509_authorities:
        context.load_verify_locations(cadata=root.public_bytes(Encoding.DER))
    with tempfile.TemporaryDirectory() as folder:
        svid.save(folder + "/chain.pem", folder + "/key.pem", Encoding.PEM)
        context.load_cert_chain(folder + "/chain.pem", folder + "/key.pem")
    return context, svid.leaf


def peer_of(connection):
    certificate = x509.load_der_x509_certificate(connection.getpeercert(binary_form=True))
    names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    (spiffe_id,) = names.get_values_for_type(x509.UniformResourceIdentifier)
    return spiffe_id, certificate


def issuer_key(certificate):
    return certificate.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier.hex()


def report(**fields):
    print(json.dumps(fields), flush=True)


def serve(source, port, prefix):
    with socket.create_server(("127.0.0.1", port)) as listener:
        while True:
            plain, _ = listener.accept()
            plain.settimeout(TIMEOUT)
            context, _ = tls_context(source, ssl.PROTOCOL_TLS_SERVER)
            try:
                with context.wrap_socket(plain, server_side=True) as connection:
                    client, _ = peer_of(connection)
                    is_admitted = client.startswith(prefix)
                    connection.sendall(b"welcome" if is_admitted else b"refused")
                    report(client=client, admitted=is_admitted)
            except OSError as error:
                report(error=str(error))


def call(source, port, expected):
    while True:
        context, own = tls_context(source, ssl.PROTOCOL_TLS_CLIENT)
        try:
            with context.wrap_socket(socket.create_connection(("127.0.0.1", port), TIMEOUT)) as connection:
                server, certificate = peer_of(connection)
                answer = connection.recv(100).decode() if server == expected else f"the server is {server}"
                report(answer=answer, issuers=[issuer_key(own), issuer_key(certificate)])
        except OSError as error:
            report(answer=str(error), issuers=[])
        time.sleep(0.2)


if __name__ == "__main__":
    role, port, name = sys.argv[1:]
    {"serve": serve, "call": call}[role](X509Source(), int(port), name)
