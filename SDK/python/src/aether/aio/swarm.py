import re
import time
from collections.abc import AsyncGenerator, Callable
from typing import TYPE_CHECKING, Literal

from .. import contract
from ..ballots import (
    BallotDetails,
    BallotFields,
    Choice,
    Signer,
    exact_json,
    holder_of,
    is_open,
    latest_ballots,
    sign_ballot,
    subject_of,
)
from ..contract import Initiative, SwarmEvent
from ..errors import ApiError, invalid
from ..messages import Gap, StopEvent
from .follow import AsyncFollower, follow
from .transport import sleep

if TYPE_CHECKING:
    from .client import AsyncClient

__all__ = ["AsyncSwarmHandle", "create_swarm"]

DEFAULT_MEMBERS = ("m1", "m2", "m3", "m4")
DEPOSIT_ATTEMPTS_MAX = 64
VALIDATION_POLLS_MAX = 30
POLL_SECONDS = 0.1


def require_seconds(field: str, seconds: float) -> None:
    if not seconds > 0:
        raise invalid(field, f"is {seconds}", "more than 0 seconds")


def details_of(reason: str | None, feasibility: int | None = None, impact: int | None = None) -> BallotDetails:
    """Returns the optional fields of a ballot, without those that are None."""
    details: BallotDetails = {}
    if reason is not None:
        details["reason"] = reason
    if feasibility is not None:
        details["feasibility"] = feasibility
    if impact is not None:
        details["impact"] = impact
    return details


async def create_swarm(
    client: "AsyncClient", name: str, spec: contract.SwarmSpec, timeout: float
) -> "AsyncSwarmHandle":
    """Creates a swarm, and waits until it has a quorum unless it is stopped."""
    require_seconds("timeout", timeout)
    members = [{"name": member} for member in DEFAULT_MEMBERS]
    manifest = {"kind": "Swarm", "metadata": {"name": name}, "spec": {"members": members, **spec}}
    await client.request("POST", "/v1/resources/swarms", json=manifest)
    swarm = client.swarm(name)
    if spec.get("stopped"):
        return swarm
    deadline = time.monotonic() + timeout
    while time.monotonic() < deadline:
        state = await swarm.state()
        local_members = [member for member in state["members"] if member["local"]]
        failed = [member for member in local_members if "height" not in member and "problem" in member]
        if failed:
            raise ApiError(503, "UNAVAILABLE", "; ".join(f"{each['name']}: {each['problem']}" for each in failed))
        if state["quorum"] and state["height"] > 0:
            return swarm
        await sleep(POLL_SECONDS)
    raise ApiError(408, "REQUEST_TIMEOUT", f"after {timeout} s the members of swarm {name} have no quorum")


class AsyncSwarmHandle:
    """A swarm, as the members on the daemon's node see it. Ballots are signed here, and private keys are never sent."""

    def __init__(self, client: "AsyncClient", name: str) -> None:
        self.client = client
        self.name = name

    async def state(self) -> contract.SwarmState:
        """Returns the swarm's members, voters, rules and fingerprint."""
        return await self.client.call("GET /v1/swarms/{name}/state", name=self.name)

    async def initiatives(self) -> list[contract.InitiativeSummary]:
        """Returns the open initiatives and the most recent closed ones."""
        return (await self.client.call("GET /v1/swarms/{name}/initiatives", name=self.name))["items"]

    async def initiative(self, id: int) -> Initiative:
        return await self.client.call("GET /v1/swarms/{name}/initiatives/{id}", name=self.name, id=id)

    async def propose(self, proposal: contract.InitiativeSpec | str, *, key: Signer | None = None) -> Initiative:
        """Proposes an initiative. Repeating a proposal that is still open returns the same initiative.

        proposal: a string must be JSON, and is proposed byte for byte.
        key: the key of the voter who pays the deposit. It is used only if the swarm requires one.
        """
        text = proposal if isinstance(proposal, str) else exact_json("initiative", proposal)
        state = await self.state()
        deposit = state["stake"]["deposit"]
        if deposit == 0:
            return await self._submit({"initiative": text})
        if key is None:
            raise invalid("key", f"is missing, and swarm {self.name} takes a deposit of {deposit}", "a voter's key")
        subject = subject_of(state["id"], 0, text)
        voter = holder_of(key, state["voters"], "voter")
        attempt = 1
        while True:
            number = voter.get("number", 0) + 1
            fields = BallotFields(subject=subject, role="proposer", name=voter["name"], choice="approve", number=number)
            try:
                return await self._submit({"initiative": text, "ballot": sign_ballot(fields, key)})
            except ApiError as error:
                if error.code != "FORBIDDEN" or attempt == DEPOSIT_ATTEMPTS_MAX:
                    raise
                # Another proposal of this voter may have taken the number.
                voter = holder_of(key, (await self.state())["voters"], "voter")
                if voter.get("number", 0) < number:
                    raise
            attempt += 1

    async def vote(
        self, id: int, choice: Choice, *, key: Signer, reason: str | None = None, digest: str | None = None
    ) -> Initiative:
        """Votes, or changes the vote of the key's holder.

        digest: sign only if the initiative's digest starts with this. See `digest_of`.
        """
        return await self._cast_ballot(id, "voter", choice, details_of(reason), key, digest)

    async def attest(
        self,
        id: int,
        choice: Choice,
        *,
        key: Signer,
        reason: str | None = None,
        digest: str | None = None,
        feasibility: int | None = None,
        impact: int | None = None,
    ) -> Initiative:
        """States, as a validator, whether the initiative should go to a vote. The scores are 0 to 100."""
        return await self._cast_ballot(id, "validator", choice, details_of(reason, feasibility, impact), key, digest)

    async def withdraw(self, id: int) -> Initiative:
        """Withdraws your own initiative before it is decided."""
        return await self.client.call("DELETE /v1/swarms/{name}/initiatives/{id}", name=self.name, id=id)

    async def wait(
        self, id: int, *, until: Literal["closed", "validated"] = "closed", timeout: float = 60
    ) -> Initiative:
        """Waits until an initiative is closed, also across a restart of the daemon. Its `phase` tells how it has ended.

        until: "validated" ends as soon as the initiative is in any other phase than `validating`.
        """
        if until not in ("closed", "validated"):
            raise invalid("until", f'is "{until}"', "closed, validated")
        require_seconds("timeout", timeout)
        follower = AsyncFollower(self.client, self.name, timeout)
        phase = "not known"
        after = 0
        while initiative := await follower.initiative(id):
            phase = initiative["phase"]
            if not is_open(initiative) or (until == "validated" and phase != "validating"):
                return initiative
            if events := await follower.next(after):
                after = events[-1]["number"]
        raise ApiError(408, "REQUEST_TIMEOUT", f"after {timeout} s initiative {id} is {phase}")

    async def events(self, *, after: int = 0) -> list[SwarmEvent]:
        """Returns the events that the swarm keeps, oldest first."""
        return (await self.client.call("GET /v1/swarms/{name}/audit", name=self.name, query={"after": after}))["items"]

    def follow(
        self,
        *,
        after: int | None = None,
        seconds: float | None = None,
        stop: StopEvent | None = None,
        on_state: Callable[[bool], object] | None = None,
        on_gap: Callable[[Gap], object] | None = None,
    ) -> AsyncGenerator[SwarmEvent, None]:
        """Yields the events that the swarm keeps, then each new one. It reconnects without skipping or repeating any.

        after: begin after the event with this number; by default with the oldest that the swarm keeps.
        seconds: end after this time.
        stop: end when this is set, such as by another thread. It is checked about once a second.
        on_state: called when the connection is made or lost. Without it, a failure of the first attempt is raised.
        on_gap: called when the swarm no longer keeps the next events. Without it, that is raised as COMPACTED.
        """
        if seconds is not None:
            require_seconds("seconds", seconds)
        return follow(AsyncFollower(self.client, self.name, seconds, stop, on_state), after, on_gap)

    async def receipt(self, id: int) -> contract.Receipt:
        """Returns the proof of an initiative's state, which `aether.engine.Engine.verify_receipt` checks."""
        return await self.client.call("GET /v1/swarms/{name}/initiatives/{id}/receipt", name=self.name, id=id)

    async def _submit(self, proposal: contract.ProposeJson) -> Initiative:
        return await self.client.call("POST /v1/swarms/{name}/initiatives", name=self.name, json=proposal)

    async def _cast_ballot(
        self,
        id: int,
        role: Literal["voter", "validator"],
        choice: Choice,
        details: BallotDetails,
        key: Signer,
        digest: str | None,
    ) -> Initiative:
        """Checks the initiative's phase and digest, then signs and sends a vote or an attestation."""
        if digest is not None and not re.fullmatch(r"[0-9a-fA-F]{1,64}", digest):
            raise invalid("digest", f'is "{digest}"', "1 to 64 hex digits, the start of an initiative's digest")
        is_vote = role == "voter"
        state = await self.state()
        initiative = await (self._wait_for_validation(id, state) if is_vote else self.initiative(id))
        phase = "voting" if is_vote else "validating"
        if initiative["phase"] != phase:
            raise ApiError(422, "FAILED_PRECONDITION", f"initiative {id} is {initiative['phase']}, not {phase}")
        subject = subject_of(initiative["swarm"], id, initiative["proposal"])
        if not subject.startswith((digest or "").lower()):
            message = f"digest is {digest}, but that of initiative {id} is {subject}: it is not what you have read"
            raise ApiError(409, "CONFLICT", message, "digest")
        names = [voter["name"] for voter in initiative["electorate"]] if is_vote else initiative["validators"]
        # The current keys count, not the keys from when the vote began.
        current_people = state["voters"] if is_vote else state["validators"]
        name = holder_of(key, [person for person in current_people if person["name"] in names], role)["name"]
        previous = latest_ballots(initiative["votes"] if is_vote else initiative["attestations"]).get(name)
        number = previous["number"] + 1 if previous else 1
        fields: BallotFields = {
            "subject": subject,
            "role": role,
            "name": name,
            "choice": choice,
            "number": number,
            **details,
        }
        ballot = sign_ballot(fields, key)
        return await self.client.call(
            "POST /v1/swarms/{name}/initiatives/{id}/ballots", name=self.name, id=id, json=ballot
        )

    async def _wait_for_validation(self, id: int, state: contract.SwarmState) -> Initiative:
        """Returns the initiative after giving automata and apps a moment to validate it, as the CLI does."""
        is_automated = any("key" not in validator for validator in state["validators"])
        initiative = await self.initiative(id)
        for _ in range(VALIDATION_POLLS_MAX if is_automated else 0):
            if initiative["phase"] != "validating":
                break
            await sleep(POLL_SECONDS)
            initiative = await self.initiative(id)
        return initiative
