"""nginx in front of a scenario's daemon, with the configuration from the manual."""

import re

from node import PROJECT, free_port, read, until, write


def start_nginx(node, path=""):
    """Serves the daemon under a path, with TLS 1.2 only and the certificate `front.pem`. Returns its URL."""
    locations = re.search(r"```nginx\n(.*?)```", read(PROJECT + "/docs/guides/operate.md"), re.DOTALL)[1]
    locations = locations.replace("location / ", f"location {path}/ ").replace(":7443", f":{node.port}/")
    port, folder = free_port(), node.folder
    node.sh(
        "[ -e front.pem ] || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout front.key"
        " -out front.pem -subj /CN=front -addext subjectAltName=IP:127.0.0.1"
    )
    temporary = "".join(f"{use}_temp_path {use};" for use in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    tls = "ssl_protocols TLSv1.2; ssl_certificate front.pem; ssl_certificate_key front.key;"
    server = f"server {{ listen 127.0.0.1:{port} ssl; {tls} {locations} }}"
    process = f"daemon off; master_process off; pid {port}.pid; events {{}}"
    write(f"{folder}/{port}.conf", f"{process} http {{ access_log off; {temporary} {server} }}")
    node.spawn(f"/usr/sbin/nginx -p {folder} -e log -c {port}.conf")
    url = f"https://127.0.0.1:{port}{path}"
    until(lambda: node.succeeds(f"curl -sf --cacert front.pem {url}/healthz"))
    return url
