"""Simulated devices on one node, over all transports, 1 % of them Byzantine. They run on the machine of the daemon."""

import argparse
import os
import platform
import resource
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.path += [
    str(folder) for name in ["Benchmarks", "Tests/**/Scenarios"] for folder in Path(__file__).resolve().parents[2].glob(name)
]

from fleet import Fleet
from node import Node, read, write
from single_run import report, save

SERIAL_MAX, PATIENCE = 48, 1800
THERMOSTAT = """config: {name: thermostat}
automata:
  states:
    measuring: {on_enter: "temp = component('board_temp'):read_c() heating = temp < 21"}
  transitions: {again: {from: measuring, to: measuring, type: timed, after: 30s}}
variables:
  temp: {type: double, direction: output}
  heating: {type: bool, direction: output}
"""


def processor_seconds(process):
    fields = read(f"/proc/{process.pid}/stat").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def resident_bytes(process):
    return int(read(f"/proc/{process.pid}/statm").split()[1]) * os.sysconf("SC_PAGE_SIZE")


def wait(what, condition):
    end = time.monotonic() + PATIENCE
    while time.monotonic() < end:
        if value := condition():
            return value
        time.sleep(0.5)
    sys.exit(f"timed out: {what}")


class Benchmark:
    def __init__(self, node, count, seconds):
        self.node, self.count, self.seconds = node, count, seconds
        self.byzantine = -(-count // 100)
        self.honest = count - self.byzantine
        self.fleet = Fleet(node, mqtt=True)
        self.simulations = []
        self.empty = resident_bytes(node.daemon)

    def timed(self, title, action):
        begin, used = time.monotonic(), processor_seconds(self.node.daemon)
        result = action()
        report(title, "s", time.monotonic() - begin)
        report("  CPU of the daemon, per device", "ms", (processor_seconds(self.node.daemon) - used) * 1000 / self.count)
        return result

    def enrol(self):
        self.node.sh("aether firmware keygen key.pem")
        serial = min(SERIAL_MAX, self.count // 4)
        groups = [
            f"--count {self.count - serial} --transport udp,websocket,mqtt --byzantine {self.byzantine}",
            f"--count {serial} --transport serial --prefix line",
        ]
        for group in groups:
            command = f"aether device simulate {group} --trust key.pem --set ota.confirm=1s --label site=a"
            self.simulations.append(self.node.spawn(command, stdout=subprocess.PIPE))
        for simulation in self.simulations:
            if "are online" not in simulation.stdout.readline():
                sys.exit("the devices did not come online")

    def steady(self, title):
        time.sleep(min(10, self.seconds))
        processes = [self.node.daemon, *self.simulations]
        begin, before, delays = time.monotonic(), [processor_seconds(each) for each in processes], []
        while time.monotonic() < begin + self.seconds:
            asked = time.monotonic()
            self.fleet.call("POST", f"/v1/devices/sim-{len(delays) % 3}/shell", {"line": "sys health"})
            delays.append((time.monotonic() - asked) * 1000)
            time.sleep(0.5)
        elapsed = time.monotonic() - begin
        shares = [(processor_seconds(each) - used) / elapsed for each, used in zip(processes, before, strict=True)]
        report(f"{title}: CPU of the daemon", "% of a core", shares[0] * 100)
        report("  per device", "µs/s", shares[0] * 1e6 / self.count)
        report("  memory of the daemon, per device", "KiB", (resident_bytes(processes[0]) - self.empty) / 1024 / self.count)
        report("  a shell command on a device, median", "ms", statistics.median(delays))
        report("  slowest", "ms", max(delays))
        report("  CPU of the simulation", "% of a core", sum(shares[1:]) * 100)
        report("  memory of the simulation, per device", "KiB", sum(map(resident_bytes, processes[1:])) / 1024 / self.count)

    def place(self):
        self.node.apply("Automaton", "thermostat", None, device={"label": "site=a"}, source=THERMOSTAT)

        def running():
            return self.fleet.call("GET", "/v1/automata/thermostat").get("status", {}).get("devices", {}).get("running", 0)

        wait("placement", lambda: running() >= self.honest)

    def roll_out(self, name, version, code, options):
        write(f"{self.node.folder}/{name}", code + os.urandom(4096).hex())
        self.node.sh(f"aether firmware sign {name} --key key.pem --release {version} -o {name}.img")
        self.node.sh(f"aether rollout start {name}.img --name {name} --stages 1%,10%,100% {options}")
        return self.reached(name, "Withdrawing")

    def reached(self, name, *phases):
        """The status of a rollout, once it has ended or is in one of those phases."""

        def status():
            found = self.fleet.call("GET", "/v1/rollouts/" + name).get("status", {})
            return found.get("phase") in ["Completed", "Withdrawn", "Failed", *phases] and found

        return wait("the rollout " + name, status)

    def byzantine_names(self) -> set[str]:
        """Those of the first simulation end with the Byzantine ones."""
        last = self.count - min(SERIAL_MAX, self.count // 4)
        return {f"sim-{number}" for number in range(last - self.byzantine, last)}

    def honest_devices(self):
        byzantine = self.byzantine_names()
        return [status for name, status in self.fleet.devices().items() if name not in byzantine]

    def count_left_out(self, rollout: str) -> int:
        """Counts the honest devices that a rollout has not updated, and prints the reason for each."""
        ignored = self.byzantine_names()
        count = 0
        for offset in range(0, self.count, 10_000):
            page = self.fleet.call("GET", f"/v1/rollouts/{rollout}/devices?limit=10000&offset={offset}")
            for member in page["items"]:
                if member["state"] != "Updated" and member["name"] not in ignored:
                    print(f"  {member['name']} is {member['state']}: {member['message']}", flush=True)
                    count += 1
        return count

    def bad_release(self):
        """It passes its trial on the device, so only the server can bring the devices back."""

        def are_back():
            return all(
                each["phase"] == "Online" and each["healthy"] and each["firmware"]["version"].startswith("1.0.0")
                for each in self.honest_devices()
            )

        options, begin = "--soak 10s --deadline 1m", time.monotonic()
        self.timed(
            "a release that fails after its trial: until no more devices get it",
            lambda: self.roll_out("bad", "2.0.0", "simulate:fails-later", options),
        )
        wait("all honest devices online and healthy with the first release", are_back)
        report("  until all honest devices run the first release", "s", time.monotonic() - begin)
        # A device that does not follow its orders holds this up until the deadline.
        status = self.reached("bad")
        report("  until it is withdrawn", "s", time.monotonic() - begin)
        assert status["phase"] == "Withdrawn" and status["stage"] == 1, status
        report("  devices that failed", "devices", status["devices"]["failed"])
        report("  devices that were brought back", "devices", sum(stage["reverted"] for stage in status["stages"]))
        wait("all honest devices online and healthy with the first release", are_back)

    def good_release(self):
        options = "--soak 2s --deadline 1m --concurrency 500 --max-failures 10%"
        status = self.timed("a good release: until it is complete", lambda: self.roll_out("good", "3.0.0", "", options))
        assert status["phase"] == "Completed", status
        updated = sum(each["firmware"]["version"].startswith("3.0.0") for each in self.honest_devices())
        report(f"  honest devices that run it, of {self.honest}", "devices", updated)
        report("  honest devices that the rollout lists as not updated", "devices", self.count_left_out("good"))
        report("  memory of the daemon, per device", "KiB", (resident_bytes(self.node.daemon) - self.empty) / 1024 / self.count)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", help="write the results as JSON")
    parser.add_argument("--count", type=int, default=os.environ.get("AETHER_DEVICES", "10000"), help="or AETHER_DEVICES (10000)")
    parser.add_argument("--seconds", type=float, default=30, help="of each measurement of a steady state (30)")
    options = parser.parse_args()
    if options.count < 20:
        parser.error(f"--count is {options.count}; accepted: 20 or more")
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    machine = f"{os.cpu_count()} CPUs, Linux {platform.release()}, {options.count} devices"
    print(machine, flush=True)
    node = Node()
    try:
        benchmark = Benchmark(node, options.count, options.seconds)
        benchmark.timed("enrolment of all", benchmark.enrol)
        benchmark.steady("metrics every 10 s")
        benchmark.timed("an automaton runs on all honest ones", benchmark.place)
        benchmark.steady("with the automaton")
        benchmark.bad_release()
        benchmark.good_release()
    except BaseException:
        print(read(node.folder + "/log")[-2000:], file=sys.stderr)
        raise
    finally:
        node.remove()
        save(options.output, machine)


main()
