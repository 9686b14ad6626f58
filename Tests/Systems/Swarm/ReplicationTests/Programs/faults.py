"""faults.py SCENARIO: runs the function of that name, then checks logs, states and the clients' history."""

import contextlib
import itertools
import os
import resource
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import intruder
from history import seeded
from swarm import CHECKPOINT_INTERVAL, Swarm, run, wait

ALL = range(4)


def begin(swarm, environment=None):
    swarm.start(*ALL, environment=environment)
    swarm.start_clients()
    swarm.progress()


def prove_vote(swarm, place):
    """Without another member there is a quorum only if this one votes."""
    swarm.settle()
    other = swarm.other(place, swarm.primary())
    swarm.kill(other)
    swarm.progress()
    swarm.start(other)


def pass_checkpoints(swarm, place, count):
    height = swarm.status(place)["executed"] + count * CHECKPOINT_INTERVAL
    wait("checkpoints pass", lambda: swarm.status(place)["executed"] >= height)


def kills(swarm):
    begin(swarm)
    primary = swarm.primary()
    swarm.kill(primary)
    swarm.progress()
    # More than the others keep, so that it needs their state.
    pass_checkpoints(swarm, swarm.other(primary), 5)
    swarm.start(primary)
    prove_vote(swarm, primary)
    swarm.kill(*ALL)
    swarm.start(*ALL)
    swarm.progress()
    assert swarm.status(0)["epoch"] == 0, "a log did not survive"


def power_cuts(swarm):
    """All at once, and their logs keep only what was synced."""
    disks = swarm.faulty_disks()
    for place in ALL:
        swarm.set(place, "delay", swarm.chance.randint(5, 15))
    begin(swarm, disks)
    for _ in range(3):
        swarm.kill(*ALL)
        for place in ALL:
            log = swarm.folder / f"{place}/log"
            log.write_bytes((swarm.folder / f"{place}.synced-{log.stat().st_ino}").read_bytes())
        swarm.start(*ALL, environment=disks)
        swarm.progress(swarm.chance.randint(5, 25))
    assert swarm.status(0)["epoch"] == 0, "a log did not survive"


def pauses(swarm):
    begin(swarm)
    primary = swarm.primary()
    first, second = (swarm.members[place].process for place in (primary, swarm.other(primary)))
    first.send_signal(signal.SIGSTOP)
    swarm.progress()
    second.send_signal(signal.SIGSTOP)
    os.waitpid(second.pid, os.WUNTRACED)
    swarm.standstill()
    first.send_signal(signal.SIGCONT)
    swarm.progress()
    second.send_signal(signal.SIGCONT)


def partitions(swarm):
    begin(swarm)
    order = swarm.chance.sample(ALL, 4)
    swarm.split(order[:2], order[2:])
    swarm.standstill()
    swarm.heal()
    swarm.progress()
    swarm.settle()

    # The primary can send, but hears nothing of the other members.
    primary = swarm.primary()
    swarm.drop(primary, ALL)
    swarm.progress()
    swarm.heal()
    swarm.settle()

    # The primary loses its cable and restarts meanwhile: all others keep half-open links. Then it cannot be dialled.
    primary = swarm.primary()
    run(f"ip link set v{primary} down")
    swarm.kill(primary)
    swarm.progress()
    swarm.drop(primary, ALL, "tcp flags == syn")
    run(f"ip link set v{primary} up")
    swarm.start(primary)
    prove_vote(swarm, primary)


def clock_jumps(swarm):
    for place in ALL:
        swarm.start(place, environment=swarm.faulty_clock(place))
    swarm.start_clients()
    swarm.progress()
    primary = swarm.primary()
    for places, hours in (([primary], 24), ([primary], -24), ([swarm.other(primary)], 2), (ALL, -5), (ALL, 5)):
        for place in places:
            swarm.set(place, "clock", f"{hours:+}h")
            assert abs(swarm.status(place)["clock"] - time.time() - 3600 * hours) < 600, "the clock has not jumped"
        swarm.progress()


def slow_disk(swarm):
    begin(swarm, swarm.faulty_disks())
    primary = swarm.primary()
    swarm.set(primary, "delay", 2000)
    swarm.progress(40)
    swarm.set(primary, "delay", 0)
    prove_vote(swarm, primary)


def failing_disks(swarm):
    def halts(place, reason):
        wait("it halts", lambda: swarm.status(place)["mode"] == "halted: its log cannot be written")
        assert reason in swarm.status(place)["failure"], swarm.status(place)
        swarm.progress()
        swarm.kill(place)

    begin(swarm, swarm.faulty_disks())
    place = swarm.primary()
    swarm.set(place, "delay", -1)
    halts(place, "Input/output error")

    # Room for its log, but not for the next one.
    log = swarm.folder / f"{place}/log"
    content = log.read_bytes()
    run(f"mount -t tmpfs -o size={len(content) + 4096} full {log.parent}")
    log.write_bytes(content)
    swarm.start(place)
    halts(place, "No space left")
    run(f"mount -o remount,size=16m {log.parent}")
    swarm.start(place)
    prove_vote(swarm, place)
    assert swarm.status(place)["epoch"] == 0, "the log did not survive"


def lost_logs(swarm):
    def damage(log):
        content = bytearray(log.read_bytes())
        # The header ends at 48, and says how much is durable.
        content[swarm.chance.randrange(max(48, int.from_bytes(content[24:32], "little")))] ^= 1
        log.write_bytes(content)

    begin(swarm)
    first = swarm.primary()
    for epoch, (place, lose) in enumerate(((first, damage), (swarm.other(first), Path.unlink)), 1):
        swarm.kill(place)
        lose(swarm.folder / f"{place}/log")
        swarm.start(place)
        status = swarm.status(place)
        assert status["mode"] == "recovering" or status["epoch"] == epoch, status
        prove_vote(swarm, place)
        assert swarm.status(place)["epoch"] == epoch
        swarm.settle()


def twins(swarm):
    """Two processes have the first primary's key. Each has its own log and clients, and reaches a part of the others."""
    swarm.liars = {0, 4}
    lone, second = swarm.other(0), (4, 1, 2, 3)
    rest = [place for place in (1, 2, 3) if place != lone]
    swarm.drop(0, [lone])
    swarm.drop(4, rest)
    swarm.start(0, *rest)
    swarm.start(4, member=0, peers=second)
    swarm.start(lone, peers=second)
    swarm.start_clients(range(2), second)
    swarm.start_clients(range(2, 4))
    wait("the twins are convicted", lambda: all(swarm.status(place)["convicted"] == [0] for place in (1, 2, 3)))
    pass_checkpoints(swarm, lone, 3)


def strangers(swarm):
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (96, limits[1]))
    begin(swarm)
    resource.setrlimit(resource.RLIMIT_NOFILE, limits)
    place, chance = swarm.primary(), swarm.chance

    def link(name):
        return intruder.link(place, name, swarm.folder)

    def is_refused(name):
        return intruder.until_closed(link(name), intruder.fetch_handovers()) == b""

    assert is_refused("stranger") and is_refused(None)
    for _ in range(10):
        intruder.until_closed(intruder.connect(place), b"\x16\3\1\0\x40" + chance.randbytes(chance.randint(64, 4000)))

    # Admitted clients that send what no honest one sends.
    offences = (
        intruder.frame(10, chance.randbytes(200)),
        (2 << 20).to_bytes(4, "little"),
        intruder.frame(19, bytes(4)),
        intruder.registration("client 11", signer="stranger"),
    )
    for number, offence in enumerate(offences, 8):
        assert intruder.until_closed(link(f"client {number}"), offence) == b""

    # A forgery counts even if the request has been executed, so that the replica would not look at its signature.
    with link("client 13") as connection:
        connection.sendall(intruder.registration("client 13"))
        assert next(intruder.codes(connection)) == 8
        assert intruder.until_closed(connection, intruder.registration("client 13", signer="stranger")) == b""

    # Floods. A busy machine only lowers these counts.
    with link("client 12") as connection:
        since = time.monotonic()
        connection.sendall(intruder.fetch_handovers() * 1000 + intruder.registration("client 12"))
        answers = len(list(itertools.takewhile(lambda code: code == 21, intruder.codes(connection))))
        assert 0 < answers <= 40 + 20 * (time.monotonic() - since), answers
        connection.sendall(intruder.registration("client 12") * 2000)
        assert len(list(itertools.islice(intruder.codes(connection), 2000))) == 2000
        # Less what two TLS records hold, which are read before the limit takes effect.
        assert 100 * answers + 2000 - 250 <= 4000 + 2000 * (time.monotonic() - since)

    # More silent connections than it has descriptors.
    silent = [intruder.connect(place) for _ in range(120)]
    pass_checkpoints(swarm, place, 3)
    for connection in silent:
        connection.close()

    # Garbage with a member's key is held against that member alone, and it is let in again.
    member = swarm.other(place)
    swarm.offenders = {member}
    swarm.kill(member)

    def is_blamed():
        # After so many failed handshakes, this host is refused for a while.
        with contextlib.suppress(OSError):
            intruder.until_closed(link(f"member {member}"), intruder.frame(2, chance.randbytes(192)))
        return any(peer["offences"] for peer in swarm.status(place)["peers"])

    wait("the member is blamed", is_blamed)
    swarm.start(member)
    wait("it is heard again", lambda: all(peer["isHeard"] for peer in swarm.status(member)["peers"]))


def restarts(swarm):
    """Within one process, which must not keep anything of the stopped replica."""
    begin(swarm)
    place = swarm.primary()
    member = swarm.members[place]

    def held():
        """Open files and event loops, and sockets: one listener, and one link for each member and client."""
        listing = subprocess.getoutput(f"ls -l /proc/{member.process.pid}/fd")
        return [listing.count(kind) for kind in (f"{swarm.folder}/{place}", "eventpoll", "socket:")]

    wait("all links are up", lambda: held()[2] == 8)
    before = held()
    for _ in range(3):
        assert member.ask("restart") == {"released": True}
        wait("its own client is answered", lambda: member.ask("submit"))
    wait("descriptors are closed", lambda: held() == before)
    swarm.members.pop(place).process.stdin.close()
    assert member.process.wait(60) == 0


def rests(swarm):
    """Idle members fall silent, and still notice a request, a crash and a lost cable."""

    def rest():
        wait("all are idle", lambda: all(swarm.status(place)["isIdle"] for place in ALL))

    def is_silent():
        height = swarm.status(0)["executed"]
        time.sleep(1.3)
        return swarm.status(0)["executed"] == height

    def is_missed(place):
        others = (swarm.status(other) for other in ALL if other != place)
        return not any(peer["isHeard"] for status in others for peer in status["peers"] if peer["member"] == place)

    swarm.start(*ALL)
    rest()
    wait("heartbeats stop", is_silent)
    wait("a request is answered", lambda: swarm.members[swarm.other(swarm.primary())].ask("submit"))
    rest()

    primary = swarm.primary()
    swarm.kill(primary)
    wait("the primary is missed and replaced", lambda: is_missed(primary) and swarm.primary() != primary)
    swarm.start(primary)
    rest()

    place = swarm.other(swarm.primary())
    run(f"ip link set v{place} down")
    wait("the member is missed", lambda: is_missed(place))
    run(f"ip link set v{place} up")
    swarm.start_clients()


def main(name):
    assert os.getpid() == 1, "run it with: unshare --net --pid --mount-proc --kill-child"
    started = time.monotonic()
    with tempfile.TemporaryDirectory() as folder:
        swarm = Swarm(folder, seeded(name))
        try:
            globals()[name](swarm)
            print(f"{name}: {swarm.check()}, {time.monotonic() - started:.1f} s")
        except BaseException:
            print(*swarm.statuses.items(), (swarm.folder / "errors").read_text()[-6000:], sep="\n")
            raise
        finally:
            swarm.is_ending = True
            for member in swarm.members.values():
                member.process.kill()
                member.process.wait()
            for mount in filter(os.path.ismount, swarm.folder.iterdir()):
                run(f"umount {mount}")


main(sys.argv[1])
