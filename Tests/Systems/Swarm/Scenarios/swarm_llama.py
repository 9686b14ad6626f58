"""The example of a swarm of agents, with SmolLM2-135M-Instruct on llama.cpp as its workers and one voter."""

import os
import signal

from node import PROJECT, Skipped, free_port, main, read, scenario
from town import check_run

LLAMA = PROJECT + "/.build/llama"
# So small a model cannot choose among tools. It answers with the lines that stand in for them.
GRAMMAR = 'root ::= ("APPROVE" | "REJECT") " " words "\\nDONE " words\nwords ::= [A-Za-z] [a-z ]{3,24}'


@scenario
def the_example_with_a_real_model(node):
    if not os.path.exists(LLAMA + "/model.gguf"):
        raise Skipped("llama.cpp comes from conda-forge")
    signal.alarm(3600)
    port = free_port()
    node.spawn(f"{LLAMA}/bin/llama-server -m {LLAMA}/model.gguf --host 0.0.0.0 --port {port} -t 1 -np 7 -c 28672 --temp 0 >llama.log 2>&1")
    options = {"grammar": GRAMMAR, "tools": None, "tool_choice": None}
    model = {"provider": "openai", "name": "m", "url": f"http://198.18.41.1:{port}/v1", "private": True, "maxTokens": 60, "options": options}
    check_run(node, model, seconds=3000)
    assert read(node.folder + "/llama.log").count("total time") >= 100


main()
