"""Handles the keys of voters and validators, and the files of `aether swarm key`. No daemon sees a private key."""

import contextlib
import os
import re
import stat
import tempfile
from pathlib import Path

from .endpoint import File
from .errors import ApiError, invalid

try:
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
except ModuleNotFoundError as missing:
    raise ModuleNotFoundError(
        "keys need the package cryptography: run `pip install cryptography`, the extra [keys]", name=missing.name
    ) from missing

__all__ = ["SigningKey", "ensure_key", "export_key", "generate_key", "import_key", "load_key", "save_key"]


class SigningKey:
    """A named Ed25519 key. `public_key` is in hex, as it appears in the spec of a Swarm."""

    def __init__(self, name: str, private_key: Ed25519PrivateKey) -> None:
        public_bytes = private_key.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)
        self.name = name
        self.public_key = public_bytes.hex()
        self.private_key = private_key

    def sign(self, message: bytes) -> bytes:
        return self.private_key.sign(message)

    def __repr__(self) -> str:
        return f"<SigningKey {self.name} {self.public_key}>"


def generate_key(name: str) -> SigningKey:
    return SigningKey(name, Ed25519PrivateKey.generate())


def import_key(name: str, pem: str | bytes) -> SigningKey:
    """Reads the text of a key file."""
    refusal = invalid("pem", f"of {name} is not a private key", "Ed25519 in PKCS #8, as `aether swarm key` writes it")
    try:
        private_key = serialization.load_pem_private_key(pem.encode() if isinstance(pem, str) else pem, password=None)
    except (ValueError, TypeError, UnsupportedAlgorithm) as error:
        raise refusal from error
    if not isinstance(private_key, Ed25519PrivateKey):
        raise refusal
    return SigningKey(name, private_key)


def export_key(key: SigningKey) -> str:
    """Returns the private key as the text of a key file (PKCS #8 in PEM)."""
    pem = key.private_key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    return pem.decode()


def path_of(name: str, file: File | None) -> Path:
    """Returns `file` if it is given, and otherwise the default path of the named key."""
    if file is not None:
        return Path(file)
    if not re.fullmatch(r"(?!-)[a-zA-Z0-9-]{1,63}(?<!-)", name):
        raise invalid("name", f'is "{name}"', "1 to 63 of a-z, A-Z, 0-9 and -, not starting or ending with -")
    configuration = os.environ.get("AETHER_CONFIG")
    folder = Path.home() / ".aether" if configuration is None else Path(configuration).parent
    return folder / "keys" / f"{name}.pem"


def load_key(name: str, *, file: File | None = None) -> SigningKey:
    """Reads a key file. Like the CLI, it refuses a file that other users can access.

    file: by default ~/.aether/keys/NAME.pem, or keys/NAME.pem beside the file that AETHER_CONFIG names.
    """
    path = path_of(name, file)
    try:
        mode = path.stat().st_mode
    except FileNotFoundError:
        raise ApiError(404, "NOT_FOUND", f"there is no key of {name}: {path} does not exist") from None
    if not stat.S_ISREG(mode):
        raise invalid("file", f"{path} is not a regular file", "a key file")
    if os.name == "posix" and mode & 0o077:
        raise invalid("file", f"{path} has mode {mode & 0o777:o}", "a file that only its owner can access (chmod 600)")
    return import_key(name, path.read_bytes())


def save_key(key: SigningKey, *, file: File | None = None) -> Path:
    """Writes the key with mode 600, and returns the file's path. It never replaces a file."""
    path = path_of(key.name, file)
    for folder in reversed(path.parents):
        if not folder.exists():
            folder.mkdir(mode=0o700, exist_ok=True)
    with tempfile.NamedTemporaryFile(dir=path.parent, prefix=f"{path.name}.") as temporary_file:
        temporary_file.write(export_key(key).encode())
        temporary_file.flush()
        os.fsync(temporary_file.fileno())
        try:
            # Readers never see half a key, and unlike a rename, a link fails if the file exists.
            os.link(temporary_file.name, path)
        except FileExistsError:
            raise ApiError(409, "ALREADY_EXISTS", f"{path} exists, and a key is never replaced") from None
    return path


def ensure_key(name: str, *, file: File | None = None) -> SigningKey:
    """Loads a key, and creates it first if there is none, as `aether swarm key` does."""
    path = path_of(name, file)
    if not path.exists():
        # Another program may create the key in the meantime.
        with contextlib.suppress(ApiError):
            save_key(generate_key(name), file=path)
    return load_key(name, file=path)
