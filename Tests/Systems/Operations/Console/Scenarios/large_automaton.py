"""An automaton of any size, for tests and benchmarks of the studio."""


def large_automaton(states, name="large"):
    """A ring of states s0, s1, ... with a timer to the next; every tenth can also skip ahead on the input `skip`."""
    lines = ["version: 0.0.1", f"config: {{name: {name}}}", "automata:", "  states:"]
    lines += [
        f"    s{index}: {{on_enter: steps = steps + 1}}" for index in range(states)
    ]
    lines.append("  transitions:")
    for index in range(states):
        lines.append(
            f"    next{index}: {{from: s{index}, to: s{(index + 1) % states}, type: timed, after: 10ms, priority: 1}}"
        )
        if index % 10 == 0:
            lines.append(
                f"    skip{index}: {{from: s{index}, to: s{(index + 7) % states}, condition: skip}}"
            )
    lines += [
        "variables:",
        "  skip: {type: bool, direction: input}",
        "  steps: {type: int64, direction: output}",
    ]
    return "\n".join(lines) + "\n"
