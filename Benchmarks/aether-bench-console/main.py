"""The console in Chromium without a GPU, on the machine that also runs the daemon and the load."""

import argparse
import contextlib
import http.client
import json
import os
import platform
import socket
import statistics
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

sys.path += map(str, Path(__file__).resolve().parents[2].glob("Tests/**/Scenarios"))

from browser import Console, console, expect
from large_automaton import large_automaton
from node import Node
from playwright.sync_api import Page

RUNS, WORKLOADS, BATCH = 3, 10_000, 50
rows: list[dict[str, Any]] = []

# Calls `step` in each frame, and counts the frames that a display of 60 Hz has missed.
FRAMES = """async ([seconds, selector, step]) => {
  const target = document.querySelector(selector), gaps = [], frame = () => new Promise(requestAnimationFrame);
  const steps = {
    none() {},
    scroll() { target.scrollTop += 120; },
    pan() { target.dispatchEvent(new WheelEvent("wheel", { deltaX: 12, deltaY: 12, bubbles: true, cancelable: true })); },
  };
  let last = await frame();
  for (const end = last + seconds * 1000; last < end;) {
    steps[step]();
    const now = await frame();
    gaps.push(now - last);
    last = now;
  }
  return gaps.reduce((sum, gap) => sum + Math.max(0, Math.round(gap / (1000 / 60)) - 1), 0);
}"""

# Never idle: two guards, a script and a transition in every tick.
BUSY = """config: {name: busy}
automata:
  states:
    up: {on_enter: count = count + 1}
    down: {}
  transitions:
    fall: {from: up, to: down, condition: count >= 0}
    rise: {from: down, to: up, condition: count >= 0}
variables:
  count: {type: int64, direction: output}
"""


def report(
    metric: str, unit: str, ours: list[float], aim: str = "", peer: tuple[str, list[float]] | None = None
) -> None:
    middle, theirs = statistics.median(ours), statistics.median(peer[1]) if peer else None
    ratio, spread = middle / theirs if theirs else None, (max(ours) - min(ours)) / middle if middle else 0
    rows.append(
        {"metric": metric, "unit": unit, "ours": middle, "peer": theirs, "peerName": peer and peer[0], "ratio": ratio}
        | {"aim": aim, "runs": len(ours), "spread": spread}
    )
    beside = (f"{theirs:,.0f} {peer[0]}" if peer else "") + (f", {ratio:.2f} ×" if ratio else "")
    print(f"{metric:62} {middle:11,.1f} {unit:8} {spread:5.0%}  {aim:8} {beside}", flush=True)


def dropped(page: Page, seconds: int, selector: str = "body", step: str = "none") -> list[float]:
    return [page.evaluate(FRAMES, [seconds, selector, step])]


def timed(action: Callable[[], object]) -> float:
    """In milliseconds."""
    begin = time.monotonic()
    action()
    return (time.monotonic() - begin) * 1000


def appears(page: Page, selector: str, text: str) -> None:
    """Looks in every frame, where `expect` would wait longer and longer."""
    page.wait_for_function(
        "([selector, text]) => document.querySelector(selector)?.textContent.includes(text)",
        arg=[selector, text],
        timeout=300_000,
    )


def first_paint(user: Console) -> None:
    page = user.page
    network = page.context.new_cdp_session(page)
    network.send("Network.enable")
    network.send("Network.setCacheDisabled", {"cacheDisabled": True})
    paints, sizes = [], []
    for _ in range(RUNS):
        page.reload()
        appears(page, "main", "Nothing runs yet")
        paints.append(page.evaluate("performance.now()"))
        entries = "[...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]"
        sizes.append(page.evaluate(entries + ".reduce((sum, each) => sum + each.transferSize, 0)") / 1000)
    network.detach()
    report("first paint of the overview with its data, empty cache", "ms", paints, "< 1000")
    report("transferred until then", "kB", sizes, "< 400")


def killed_process(user: Console) -> None:
    user.node.apply("Cell", "shop")
    delays = []
    for run in range(RUNS):
        user.node.apply("Process", "shop/web", command=["sleep", f"99{run}"], restart={"policy": "never"})
        appears(user.page, "main", "Nothing is wrong")
        os.kill(user.node.get("process shop/web")["status"]["pid"], 9)
        delays.append(timed(lambda: appears(user.page, "tbody", "Failed")))
        user.node.sh("aether delete process shop/web")
    report("from kill -9 to the changed row", "ms", delays, "< 1000")


def long_log(user: Console) -> None:
    command = ["sh", "-c", "seq -f 'line %.0f of a log' 1000000; sleep 999"]
    user.node.apply("Cell", "shop")
    user.node.apply("Process", "shop/talk", command=command, log={"maxSize": "128Mi"})
    page = user.go("processes/shop%2Ftalk/logs")
    report("a million log lines: loading", "ms", [timed(lambda: appears(page, ".log-status", "1,000,000 lines"))])
    page.get_by_role("log").press("Home")
    report("  frames dropped of 600, scrolling", "frames", dropped(page, 10, "[role=log]", "scroll"), "0")
    user.node.sh("aether delete cell shop")


def open_draft(user: Console, text: str) -> None:
    page = user.go("studio")
    with page.expect_file_chooser() as chooser:
        user.press("Import")
    chooser.value.set_files({"name": "bench.yaml", "mimeType": "text/yaml", "buffer": text.encode()})
    page.wait_for_selector("[aria-label=Graph] [role=option]")


def large_graph(user: Console) -> None:
    page = user.page
    report("1,000 states: opening", "ms", [timed(lambda: open_draft(user, large_automaton(1000)))])
    expect(page.get_by_role("status", name="Draft")).to_contain_text("Valid")
    report("  frames dropped of 600, panning", "frames", dropped(page, 10, "[role=listbox][aria-label=Graph]", "pan"), "0")
    user.press("Simulation", role="tab")
    expect(page.get_by_role("slider", name="Timeline")).to_be_visible()
    page.keyboard.press("F8")
    report("  frames dropped of 600, simulating", "frames", dropped(page, 10), "0")


def simulation(user: Console, minutes: float) -> None:
    page = user.page
    open_draft(user, BUSY)
    Path(user.node.folder, "busy.yaml").write_text(BUSY)
    user.press("Simulation", role="tab")
    page.get_by_label("Speed").select_option(label="Fastest")
    timeline = page.get_by_role("slider", name="Timeline")

    def run(seconds: float) -> float:
        first, begin = int(timeline.input_value()), time.monotonic()
        page.keyboard.press("F8")
        time.sleep(seconds)
        page.keyboard.press("F8")
        return float((int(timeline.input_value()) - first) / (time.monotonic() - begin))

    # The page hashes the trace of every tick, and so the command writes one.
    ticks, ours, native = 2_000_000, [], []
    command = f"aether automaton run busy.yaml --ticks {ticks} --trace - >/dev/null"
    for _ in range(RUNS):
        ours.append(run(4))
        native.append(ticks * 1000 / timed(lambda: user.node.sh(command)))
    report("simulated ticks, with the trace's hash", "per s", ours, "≥ 0.4 ×", ("aether automaton run", native))

    def memory() -> float:
        """Of the page's process, WebAssembly included, in MiB."""
        page.request_gc()
        processes = user.browser.new_browser_cdp_session().send("SystemInfo.getProcessInfo")["processInfo"]
        files = [Path(f"/proc/{each['id']}/statm") for each in processes if each["type"] == "renderer"]
        return max(int(file.read_text().split()[1]) for file in files) * os.sysconf("SC_PAGE_SIZE") / (1 << 20)

    before, first = memory(), int(timeline.input_value())
    run(minutes * 60)
    hours = (int(timeline.input_value()) - first) / 360_000
    report(f"memory after {minutes:g} more minutes ({hours:.0f} simulated hours)", "MiB", [memory()], "flat", ("before", [before]))


def apply_batches(node: Node) -> Callable[[int], None]:
    """Applies the batch of that number. The first round creates the automata, later ones change a label."""
    connection = http.client.HTTPConnection("localhost")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.connect(f"{node.root}/run/aetherd.sock")
    spec = {"tick": "1h", "source": {"config": {"name": "idle"}, "automata": {"states": {"idle": {}}}}}

    def apply(batch: int) -> None:
        labels = {"round": str(batch * BATCH // WORKLOADS)}
        names = [f"a{batch % (WORKLOADS // BATCH) + index * WORKLOADS // BATCH:05}" for index in range(BATCH)]
        documents = [{"kind": "Automaton", "metadata": {"name": name, "labels": labels}, "spec": spec} for name in names]
        connection.request("POST", "/v1/apply", json.dumps(documents), {"Content-Type": "application/json"})
        response = connection.getresponse()
        content = response.read()
        assert response.status == 200, content

    return apply


@contextlib.contextmanager
def updates(apply: Callable[[int], None], first: int, rates: list[float]) -> Iterator[None]:
    """1,000 changes a second; appends the rate that was reached."""
    done = threading.Event()

    def work() -> None:
        begin, count = time.monotonic(), 0
        while not done.wait(begin + count * BATCH / 1000 - time.monotonic()):
            apply(first + count)
            count += 1
        rates.append(count * BATCH / (time.monotonic() - begin))

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def many_workloads(user: Console) -> None:
    page, apply = user.go(""), apply_batches(user.node)
    for batch in range(WORKLOADS // BATCH):
        apply(batch)
    user.node.sh(f"aether wait automaton a{WORKLOADS - 1:05} --for phase=Running --timeout 120s")
    loads = []
    for _ in range(RUNS):
        page.reload()
        appears(page, ".kinds", "10,000")
        loads.append(page.evaluate("performance.now()"))
    report("10,000 workloads: loading the overview", "ms", loads)
    report("  frames dropped of 600, scrolling", "frames", dropped(page, 10, ".table", "scroll"), "0")
    rates: list[float] = []
    with updates(apply, 1000, rates):
        ours = dropped(page, 60)
    page.goto("about:blank")
    with updates(apply, 3000, rates):
        blank = dropped(page, 60)
    report("  updates", "per s", rates[:1], "1000")
    report("  frames dropped of 3,600 meanwhile", "frames", ours, "0", ("an empty page", blank))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", help="write the results as JSON")
    parser.add_argument("--minutes", type=float, default=1, help="of simulation at full speed, for its memory (1)")
    parser.add_argument("--only", help="the name of one measurement")
    options = parser.parse_args()
    measurements: dict[str, Callable[[Console], None]] = {
        "paint": first_paint,
        "kill": killed_process,
        "log": long_log,
        "graph": large_graph,
        "simulation": lambda user: simulation(user, options.minutes),
        "workloads": many_workloads,
    }
    if options.only not in [None, *measurements]:
        parser.error(f"--only is {options.only}; accepted: {', '.join(measurements)}")
    node = Node()
    try:
        with console(node) as user:
            machine = f"{os.cpu_count()} CPUs, Linux {platform.release()}, Chromium {user.browser.version}"
            print(f"{machine}\n{'METRIC':62} {'OURS':>11} {'UNIT':7} SPREAD  {'AIM':8} PEER")
            for name, measure in measurements.items():
                if options.only in [None, name]:
                    measure(user)
    finally:
        node.remove()
    if options.output:
        Path(options.output).write_text(json.dumps({"machine": machine, "rows": rows}, indent=2) + "\n")


main()
