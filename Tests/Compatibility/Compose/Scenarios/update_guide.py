"""Runs every command of docs/guides/update.md with a real PostgreSQL, and compares what it prints."""

import subprocess

from guides import follow
from node import PROJECT, free_port, main, read, scenario, write


@scenario
def a_failed_migration_is_taken_back_with_every_row(node):
    node.start()
    image = subprocess.check_output([PROJECT + "/scripts/testing/debian-image", "postgres"], text=True).strip()
    node.sh(f"aether image import {image} --name postgres:17; cp -r {PROJECT}/Examples/notes/web .")
    port = str(free_port())
    write(node.folder + "/compose.yaml", read(PROJECT + "/Examples/notes/compose.yaml").replace("8080", port))
    follow(node, read(PROJECT + "/docs/guides/update.md").replace("8080", port))


main()
