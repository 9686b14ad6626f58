"""Builds and signs the ballots of voters and validators (docs/reference/swarms.md, API), without the network."""

import hashlib
import json
from collections.abc import Iterable, Sequence
from typing import Literal, Protocol, TypeAlias, TypeVar, get_args, runtime_checkable

from typing_extensions import NotRequired, TypedDict

from . import contract
from .errors import ApiError, invalid

Choice: TypeAlias = Literal["approve", "reject", "abstain"]
Role: TypeAlias = Literal["voter", "validator", "proposer"]
Person = TypeVar("Person", bound=contract.SwarmVoter | contract.SwarmValidator)

OPEN_PHASES = ("validating", "voting", "approved", "executing")
TEXT_BYTES_MAX = 2048
NUMBER_MAX = 2**63 - 1


@runtime_checkable
class Signer(Protocol):
    """An `aether.keys.SigningKey`, or anything else that makes Ed25519 signatures."""

    @property
    def name(self) -> str: ...

    @property
    def public_key(self) -> str:
        """The public key in hex."""

    def sign(self, message: bytes) -> bytes: ...


class BallotDetails(TypedDict, total=False):
    """The optional fields of a ballot."""

    reason: str
    feasibility: int
    impact: int


class BallotFields(TypedDict):
    """The fields in the signed text of a ballot."""

    # The result of `subject_of`, which identifies what the ballot is about.
    subject: str
    role: Role
    name: str
    choice: Choice
    # The sequence number, which must be higher than that of the signer's previous ballot.
    number: int
    reason: NotRequired[str]
    feasibility: NotRequired[int]
    impact: NotRequired[int]


def is_open(initiative: contract.Initiative | contract.InitiativeSummary) -> bool:
    """Whether an initiative can still change. Phases that this SDK does not know count as closed."""
    return initiative["phase"] in OPEN_PHASES


def subject_of(swarm: str, id: int, proposal: str) -> str:
    """Returns the hash that binds a ballot to a swarm's ID, an initiative and the exact text of its proposal.

    A deposit has 0 as the `id`.
    """
    return hashlib.sha256(utf8("initiative", f"{swarm} {id} {proposal}")).hexdigest()


def digest_of(initiative: contract.Initiative) -> str:
    """Returns the digest that `aether swarm show` prints, computed from the proposal's text."""
    return subject_of(initiative["swarm"], initiative["id"], initiative["proposal"])


def sign_ballot(fields: BallotFields, key: Signer) -> contract.Ballot:
    """Validates the fields, and returns them as JSON together with the key's signature."""
    if fields["choice"] not in get_args(Choice):
        raise invalid("choice", f'is "{fields["choice"]}"', ", ".join(get_args(Choice)))
    require_integer("number", fields["number"], 0, NUMBER_MAX)
    for score in ("feasibility", "impact"):
        require_integer(score, fields.get(score, 0), 0, 100)
    text = exact_json("reason", fields)
    if (size := len(text.encode())) > TEXT_BYTES_MAX:
        accepted = f"a ballot of up to {TEXT_BYTES_MAX} bytes in UTF-8"
        raise invalid("reason", f"makes the ballot {size} bytes long", accepted)
    return {"text": text, "signature": key.sign(f"aether ballot\n{text}".encode()).hex()}


def latest_ballots(ballots: Iterable[contract.Ballot]) -> dict[str, BallotFields]:
    """Returns the last ballot of each person, by name. The signatures are not checked."""
    latest: dict[str, BallotFields] = {}
    for ballot in ballots:
        fields = json.loads(ballot["text"])
        fields["number"] = fields.get("number") or 0
        latest[fields["name"]] = fields
    return latest


def holder_of(key: Signer, people: Sequence[Person], role: Role) -> Person:
    """Returns the person who has this key. As in the CLI, the key's own name does not have to be theirs."""
    if not isinstance(key, Signer):
        raise invalid("key", "is not a key", "the result of generate_key, import_key or load_key")
    for person in people:
        if person.get("key") == key.public_key.lower():
            return person
    names = ", ".join(person["name"] for person in people if "key" in person)
    accepted = f"the key of a {role}: {names or 'there is none'}"
    message = f"key of {key.name} is not that of a {role}; accepted: {accepted}"
    raise ApiError(403, "FORBIDDEN", message, "key", accepted)


def require_integer(field: str, value: object, minimum: int, maximum: int) -> None:
    if isinstance(value, bool) or not isinstance(value, int) or not minimum <= value <= maximum:
        raise invalid(field, f"is {value!r}", f"an integer from {minimum} to {maximum}")


def exact_json(field: str, content: object) -> str:
    """Serializes content as compact JSON, and raises ApiError for `field` if JSON or UTF-8 cannot represent it.

    Non-ASCII characters are not escaped, since people read the text and its size is limited.
    """
    try:
        text = json.dumps(content, ensure_ascii=False, allow_nan=False, separators=(",", ":"))
    except (ValueError, TypeError) as error:
        raise invalid(field, f"cannot be written as JSON ({error})", "JSON's types, with finite numbers") from None
    utf8(field, text)
    return text


def utf8(field: str, text: str) -> bytes:
    """Encodes text as UTF-8, and raises ApiError for `field` if it contains an unpaired surrogate."""
    try:
        return text.encode()
    except UnicodeEncodeError:
        raise invalid(field, "contains an unpaired surrogate", "valid Unicode") from None
