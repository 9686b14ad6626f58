"""The table of a benchmark that runs once and has no peer, and its file in Benchmarks/results."""

import json
from pathlib import Path

rows: list[dict[str, object]] = []


def report(metric: str, unit: str, value: float) -> None:
    rows.append(
        {"metric": metric, "unit": unit, "ours": value, "peer": None, "peerName": None, "ratio": None}
        | {"aim": "", "runs": 1, "spread": 0}
    )
    print(f"{metric:78} {value:11,.{2 if value < 10 else 1}f} {unit}", flush=True)


def save(path: str | None, machine: str) -> None:
    if path:
        Path(path).write_text(json.dumps({"machine": machine, "rows": rows}, indent=2) + "\n")
