"""Checks that calls to registers are linearizable, from their times and results alone. Run, it tests itself."""

import itertools
import math
import os
import random
from typing import NamedTuple

STEPS_MAX = 2_000_000


class Call(NamedTuple):
    """Atomic operations: ("r", register), ("w", register, value) or ("c", register, value, expected)."""

    begin: float
    end: float
    operations: tuple
    # What the reads and compare-and-sets found. None: it may take effect at any time after `begin`, or never.
    found: tuple | None


def seeded(name):
    seed = int(os.environ.get("AETHER_SEED", random.randrange(10**7)))
    print(f"{name}: AETHER_SEED={seed}", flush=True)
    return random.Random(seed)


def apply(call, state):
    """The state after the call; None if it would have found something else."""
    values, found = dict(state), []
    for kind, register, *rest in call.operations:
        value = values.get(register, "")
        if kind != "w":
            found.append(value)
        if kind == "w" or kind == "c" and value == rest[1]:
            values[register] = rest[0]
    return frozenset(values.items()) if call.found in (None, tuple(found)) else None


def is_linearizable(calls):
    """The search of Wing and Gong, which remembers where it has been."""
    known = sorted((call for call in calls if call.found is not None), key=lambda call: call.begin)
    compared = [operation for call in calls for operation in call.operations if operation[0] == "c"]
    seen = {value for call in known for value in call.found} | {operation[3] for operation in compared}
    # Writes that nobody has seen explain nothing, unless they make one part of another unknown call fail.
    keeps_all = any(
        call.found is None and len(call.operations) > 1 and any(operation[0] == "c" for operation in call.operations)
        for call in calls
    )
    unknown = [
        call
        for call in calls
        if call.found is None and any(part[0] != "r" and (keeps_all or part[2] in seen) for part in call.operations)
    ]
    # The known calls that have begun and are still to be placed, the next to begin, the unknown ones left, the state.
    stack = [((), 0, frozenset(range(len(unknown))), frozenset())]
    visited = set()
    for _ in range(STEPS_MAX):
        if not stack:
            return False
        position = stack.pop()
        if position in visited:
            continue
        visited.add(position)
        waiting, following, left, state = position
        deadline = min((known[index].end for index in waiting), default=math.inf)
        while following < len(known) and known[following].begin <= deadline:
            waiting, deadline, following = (*waiting, following), min(deadline, known[following].end), following + 1
        if not waiting:
            return True
        for index in left:
            if unknown[index].begin <= deadline:
                stack.append((waiting, following, left - {index}, apply(unknown[index], state)))
        for index in sorted(waiting, key=lambda index: -known[index].end):
            if (after := apply(known[index], state)) is not None:
                stack.append((tuple(other for other in waiting if other != index), following, left, after))
    raise AssertionError(f"no verdict on {len(calls)} calls after {STEPS_MAX} steps")


def by_trying_all_orders(calls):
    for count in range(len(calls) + 1):
        for order in itertools.permutations(calls, count):
            if any(call.found is not None and call not in order for call in calls) or any(
                late.found is not None and late.end < early.begin for early, late in itertools.combinations(order, 2)
            ):
                continue
            state = frozenset()
            if all((state := apply(call, state)) is not None for call in order):
                return True
    return False


def test():
    def write(begin, end, value, found=()):
        return Call(begin, end, (("w", 0, value),), found)

    def read(begin, end, value):
        return Call(begin, end, (("r", 0),), (value,))

    def swap(begin, end, value, expected):
        return Call(begin, end, (("c", 0, value, expected),), (expected,))

    both = Call(0, 9, (("w", 0, "a"), ("w", 1, "a")), ())
    good = {
        "overlapping": [write(0, 9, "a"), read(1, 2, ""), read(3, 4, "a")],
        "unknown, never executed": [write(0, 1, "a", None), read(2, 3, "")],
        "unknown, executed late": [write(0, 1, "a", None), write(2, 3, "b"), read(4, 5, "b"), read(6, 7, "a")],
    }
    bad = {
        "lost write": [write(0, 1, "a"), read(2, 3, "")],
        "stale read": [write(0, 1, "a"), write(2, 3, "b"), read(4, 5, "a")],
        "read from the future": [read(0, 1, "a"), write(2, 3, "a")],
        "value of nobody": [read(0, 1, "a")],
        "new, then old": [write(0, 9, "a"), read(1, 2, "a"), read(3, 4, "")],
        "two winners": [swap(0, 9, "a", ""), swap(1, 8, "b", "")],
        "executed twice": [write(0, 1, "a", None), read(2, 3, "a"), write(4, 5, "b"), read(6, 7, "a")],
        "unknown, before its call": [read(0, 1, "a"), write(2, 3, "a", None)],
        "half a batch": [both, Call(1, 2, (("r", 0), ("r", 1)), ("a", ""))],
    }
    for name, calls in (good | bad).items():
        assert is_linearizable(calls) == (name in good), name

    chance, verdicts = seeded("history"), []
    for _ in range(1500):
        calls = []
        for _ in range(chance.randint(2, 5)):
            operations = tuple(
                (kind, chance.randrange(2), chance.choice("abc"), chance.choice(["", "a"]))[: 2 + "rwc".index(kind)]
                for kind in chance.choices("rwc", k=chance.randint(1, 2))
            )
            found = tuple(chance.choice(["", "", "a", "b"]) for operation in operations if operation[0] != "w")
            begin = chance.random()
            calls.append(Call(begin, begin + chance.random() / 2, operations, found if chance.random() < 0.7 else None))
        verdicts.append(is_linearizable(calls))
        assert verdicts[-1] == by_trying_all_orders(calls), calls
    assert 200 < sum(verdicts) < 1300, sum(verdicts)


if __name__ == "__main__":
    test()
