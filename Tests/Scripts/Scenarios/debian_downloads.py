"""Downloads from Debian fall back to its archive. The real apt reads small signed repositories on local HTTP servers."""

import functools
import hashlib
import shlex
import shutil
import threading
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from node import PROJECT, free_port, main, same, scenario

SCRIPTS = PROJECT + "/scripts/dependencies"
CURRENT_KEYS = "debian-archive-keyring.gpg"
REMOVED_KEYS = "debian-archive-removed-keys.gpg"
PAST = "Sat, 01 Jan 2022 00:00:00 UTC"


class Handler(SimpleHTTPRequestHandler):
    def log_request(self, *_):
        self.server.requests.append(self.path)

    def log_error(self, *_):
        pass


class Server:
    """A mirror or an archive, with the repositories /debian and /debian-security."""

    def __init__(self, node, name):
        self.name = name
        self.folder = Path(node.folder, name)
        self.folder.mkdir()
        self.http = ThreadingHTTPServer(("127.0.0.1", free_port()), functools.partial(Handler, directory=self.folder))
        self.http.requests = []
        self.address = f"http://127.0.0.1:{self.http.server_port}/debian"
        threading.Thread(target=self.http.serve_forever, daemon=True).start()

    def stop(self):
        self.http.shutdown()
        self.http.server_close()


class Debian:
    """Both servers, and a system whose keyrings and settings of apt are those of the scenario."""

    def __init__(self, node):
        self.node = node
        self.folder = Path(node.folder)
        self.mirror = Server(node, "mirror")
        self.archive = Server(node, "archive")
        self.architecture = node.sh("dpkg --print-architecture")
        node.environment |= {
            "AETHER_DEBIAN_MIRROR": self.mirror.address,
            "AETHER_DEBIAN_ARCHIVE": self.archive.address,
            "XDG_CACHE_HOME": node.folder + "/cache",
            "GNUPGHOME": node.folder + "/gnupg",
            "no_proxy": "127.0.0.1",
        }
        node.sh("mkdir -m 700 gnupg; mkdir -p keyrings lists/partial apt/{apt.conf,preferences,sources.list}.d")
        (self.folder / "apt/apt.conf").write_text('Acquire::Retries "0";\n')
        for key in ["current", "other"]:
            self.gpg(f"--passphrase '' --quick-generate-key {key} ed25519 sign never")
        self.gpg(f"--export current >keyrings/{CURRENT_KEYS}")

    def gpg(self, arguments):
        # The agent would outlive the scenario.
        self.node.sh(f"trap 'gpgconf --kill gpg-agent' EXIT; gpg --batch --yes {arguments}")

    def publish(self, server, suite, package, key="current", expired=False, files=None):
        """Creates a suite with one package, whose file /origin names the server and the suite."""
        repository = server.folder / ("debian-security" if suite.endswith("-security") else "debian")
        tree = self.folder / "trees" / server.name / suite
        control = f"Package: {package}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: a test\n"
        contents = {"DEBIAN/control": control.encode(), "origin": f"{server.name} {suite}".encode()} | (files or {})
        for name, content in contents.items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).write_bytes(content)
        deb = f"pool/main/{package}_1_all.deb"
        self.node.sh(f"chmod -R u=rwX,go=rX {tree}; mkdir -p {repository}/pool/main")
        self.node.sh(f"dpkg-deb --root-owner-group --build {tree} {repository}/{deb}")

        index = f"main/binary-{self.architecture}/Packages"
        folder = repository / "dists" / suite
        (folder / index).parent.mkdir(parents=True, exist_ok=True)
        digest, size = digest_and_size(repository / deb)
        (folder / index).write_text(f"{control}Filename: {deb}\nSize: {size}\nSHA256: {digest}\n")
        digest, size = digest_and_size(folder / index)
        release = f"Label: Debian\nCodename: {suite}\nDate: Fri, 01 Jan 2021 00:00:00 UTC\n"
        if expired:
            release += f"Valid-Until: {PAST}\n"
        release += f"Architectures: {self.architecture}\nComponents: main\nSHA256:\n {digest} {size} {index}\n"
        (folder / "Release").write_text(release)
        if key:
            self.gpg(f"--local-user {key} --output {folder}/InRelease --clearsign {folder}/Release")
        return folder

    def publish_bookworm(self, server, **options):
        self.publish(server, "bookworm", "base", **options)
        self.publish(server, "bookworm-security", "fix", **options)

    def command(self, line):
        mounts = "mount --bind keyrings /usr/share/keyrings; mount --bind apt /etc/apt"
        mounts += "; mount --bind lists /var/lib/apt/lists"
        return f"PATH={SCRIPTS}:$PATH unshare --mount bash -ec {shlex.quote(f'{mounts}; {line}')}"

    def run(self, line):
        return self.node.sh(self.command(line))

    def refuses(self, line, message):
        self.node.refuses(self.command(line), message)

    def origins(self, packages):
        """Downloads the packages, and returns where each came from."""
        self.run(f"rm -rf debs; debian-download debs {packages}")
        names = [package.partition("/")[0] for package in packages.split()]
        return [self.node.sh(f"dpkg --fsys-tarfile debs/{name}_1_all.deb | tar -xO ./origin") for name in names]


def digest_and_size(path):
    content = path.read_bytes()
    return hashlib.sha256(content).hexdigest(), len(content)


@scenario
def each_suite_comes_from_the_mirror_until_the_mirror_drops_it(node):
    debian = Debian(node)
    for server, expired in [(debian.mirror, False), (debian.archive, True)]:
        debian.publish_bookworm(server, expired=expired)
        debian.publish(server, "bookworm-backports", "newer", expired=expired)
    packages = "base fix newer/bookworm-backports"
    same(debian.origins(packages), ["mirror bookworm", "mirror bookworm-security", "mirror bookworm-backports"])
    same(debian.archive.http.requests, [])

    shutil.rmtree(debian.mirror.folder / "debian/dists/bookworm-backports")
    same(debian.origins(packages), ["mirror bookworm", "mirror bookworm-security", "archive bookworm-backports"])

    node.sh("rm -r mirror/*")
    same(debian.origins(packages), ["archive bookworm", "archive bookworm-security", "archive bookworm-backports"])


@scenario
def an_expired_suite_is_accepted_only_from_the_archive(node):
    debian = Debian(node)
    debian.publish(debian.mirror, "bookworm", "base")
    debian.publish(debian.mirror, "bookworm-security", "fix", expired=True)
    debian.refuses("debian-download debs fix", "bookworm-security is expired on the mirror")
    debian.publish(debian.archive, "bookworm-security", "fix", expired=True)
    same(debian.origins("fix"), ["archive bookworm-security"])


@scenario
def a_missing_suite_and_an_unreachable_server_have_their_own_errors(node):
    debian = Debian(node)
    missing = f"bookworm is missing on the mirror {debian.mirror.address}"
    debian.refuses("debian-download debs base", f"{missing}, and missing in the archive {debian.archive.address}")

    debian.archive.stop()
    debian.refuses(
        "debian-download debs base", f"{missing}, and the archive {debian.archive.address} cannot be reached"
    )

    archive = Server(node, "second-archive")
    debian.publish_bookworm(archive)
    node.environment["AETHER_DEBIAN_ARCHIVE"] = archive.address
    debian.mirror.stop()
    debian.refuses("debian-download debs base", f"cannot reach the mirror {debian.mirror.address}")
    same(archive.http.requests, [])


@scenario
def the_archive_needs_a_valid_signature(node):
    debian = Debian(node)
    debian.publish(debian.archive, "bookworm-security", "fix")
    for line in ["debian-download debs base", "debian-bootstrap bookworm root --variant=extract --include=base"]:
        node.sh("rm -rf archive/debian")
        debian.publish(debian.archive, "bookworm", "base", key=None)
        debian.refuses(line, "has no valid signature")

        suite = debian.publish(debian.archive, "bookworm", "base")
        node.sh(f"sed -i 's/^Label: Debian/Label: Changed/' {suite}/InRelease")
        debian.refuses(line, "has no valid signature")

        debian.publish(debian.archive, "bookworm", "base", key="other")
        debian.refuses(line, "is signed with an unknown key")
    same(list(debian.folder.glob("debs/*")) + list(debian.folder.glob("root/*")), [])


@scenario
def keys_that_debian_has_retired_still_verify_their_suite(node):
    debian = Debian(node)
    debian.publish_bookworm(debian.archive, key="other", expired=True)
    debian.gpg(f"--export other >keyrings/{REMOVED_KEYS}")
    same(debian.origins("base fix"), ["archive bookworm", "archive bookworm-security"])


@scenario
def an_old_keyring_learns_newer_keys_from_the_previous_release(node):
    debian = Debian(node)
    debian.publish_bookworm(debian.mirror, key="other")
    debian.gpg("--export other >newer.gpg")
    files = {f"usr/share/keyrings/{CURRENT_KEYS}": (debian.folder / "newer.gpg").read_bytes()}

    # A release cannot vouch for the key that it is signed with.
    debian.publish(debian.archive, "bullseye", "debian-archive-keyring", key="other", files=files)
    debian.refuses("debian-download debs base", "is signed with an unknown key")

    debian.publish(debian.archive, "bullseye", "debian-archive-keyring", expired=True, files=files)
    same(debian.origins("base fix"), ["mirror bookworm", "mirror bookworm-security"])


@scenario
def a_new_system_is_bootstrapped_from_either_server(node):
    debian = Debian(node)
    debian.gpg(f"--export other >keyrings/{REMOVED_KEYS}")
    debian.publish(debian.mirror, "trixie", "base")
    debian.publish(debian.archive, "bookworm", "base", key="other", expired=True)
    for suite, server in [("trixie", debian.mirror), ("bookworm", debian.archive)]:
        debian.run(f"debian-bootstrap {suite} {suite} --variant=extract --include=base")
        same(node.sh(f"cat {suite}/origin"), f"{server.name} {suite}")
    same(node.sh("cat trixie/etc/apt/sources.list"), f"deb {debian.mirror.address} trixie main")
    same(
        node.sh("cat bookworm/etc/apt/sources.list"),
        f"deb [check-valid-until=no] {debian.archive.address} bookworm main",
    )


@scenario
def the_source_of_a_library_comes_from_either_server(node):
    debian = Debian(node)
    path = "l/library/library_1.orig.tar.gz"
    node.sh("mkdir -p library {mirror,archive}/debian/pool/main/l/library; echo text >library/file")
    node.sh(f"tar -czf mirror/debian/pool/main/{path} library")
    digest, _ = digest_and_size(debian.mirror.folder / "debian/pool/main" / path)
    unpack = f"rm -rf cache source; debian-source {path} {digest} source; cat source/file"
    same(debian.run(unpack), "text")
    same(debian.archive.http.requests, [])

    node.sh(f"mv mirror/debian/pool/main/{path} archive/debian/pool/main/{path}")
    same(debian.run(unpack), "text")

    node.sh(f"echo changed >>archive/debian/pool/main/{path}")
    debian.refuses(unpack, "does not have the expected SHA-256")
    node.sh(f"rm archive/debian/pool/main/{path}")
    debian.refuses(unpack, f"and missing in the archive {debian.archive.address}")
    debian.mirror.stop()
    debian.refuses(unpack, f"cannot reach the mirror {debian.mirror.address}")


@scenario
def the_addresses_come_from_apt_and_debootstrap(node):
    """These commands only print addresses. apt reads no other server than the scenario's."""
    debian = Debian(node)
    del node.environment["AETHER_DEBIAN_MIRROR"]
    default_mirror = debian.run("debian-mirror")
    default_archive = debian.run("AETHER_DEBIAN_ARCHIVE= debian-archive")
    assert default_archive.startswith("http") and default_archive.endswith("/debian"), default_archive
    assert default_archive != default_mirror

    for server, expected in [(debian.mirror, debian.mirror.address), (debian.archive, default_mirror)]:
        debian.publish(server, "bookworm", "base")
        source = f"deb [signed-by=/usr/share/keyrings/{CURRENT_KEYS}] {server.address} bookworm main\n"
        (debian.folder / "apt/sources.list").write_text(source)
        debian.run("apt-get update")
        same(debian.run("debian-mirror"), expected)


main()
