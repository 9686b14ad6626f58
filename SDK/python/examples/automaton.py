"""python automaton.py thermostat.yaml: checks, compiles, runs and replays an automaton, without a daemon."""

import sys
from pathlib import Path

from aether.engine import Engine, Source
from aether.simulation import Simulation

engine = Engine()
source: Source = {"file": sys.argv[1], "text": Path(sys.argv[1]).read_bytes()}
print(f"{engine.check(source)['contents']}; compiled: {len(engine.compile(source))} bytes")

run = engine.run(source, {"seed": 7, "ticks": 200, "input": ["100:temp=17.5"], "trace": True})
print(f"trace {run['traceHash']}, replays: {'yes' if engine.replay(run['trace'])['identical'] else 'no'}")

with Simulation(engine, source, {"seed": 7}) as simulation:
    simulation.set_breakpoints([{"state": "heating"}])
    simulation.run(10)
    simulation.set("temp", 17.5)
    view = simulation.run(1000)
    print(f"{view['automata'][0]['states'][0]} at tick {view['tick']}")
