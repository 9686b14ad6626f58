"""Runs every command of docs/guides/compose.md, and compares what it prints."""

import glob
import os
import subprocess

from guides import follow
from node import PROJECT, free_port, main, read, scenario, write

TIMES_AND_DURATIONS = r"\b\d{4}-\d\d-\d\dT\S+|\b(\d+(\.\d+)?(ms|s|m))+\b"


@scenario
def move_a_compose_application(node):
    node.start()
    image = subprocess.check_output([PROJECT + "/scripts/testing/debian-image"], text=True).strip()
    node.sh(f"aether image import {image} --name redis:7")
    port = str(free_port())

    def here(path):
        text = read(path).replace("/srv/shop", node.folder + "/srv").replace("8080", port).replace("sudo ", "")
        # No notice is sent within the time of this test.
        return text.replace("  webhook:", "  groupWait: 1h\n  webhook:") + "\n"

    node.sh(f"cp -r {PROJECT}/Examples/compose/web .")
    for path in glob.glob(PROJECT + "/Examples/shop/*") + [PROJECT + "/Examples/compose/compose.yaml"]:
        write(f"{node.folder}/{os.path.basename(path)}", here(path))
    follow(node, here(PROJECT + "/docs/guides/compose.md"), varying=TIMES_AND_DURATIONS)


main()
