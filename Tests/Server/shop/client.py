"""Prints the answer to each request, or why it failed, until it is killed."""

import time
import urllib.request

for _ in range(100_000):
    try:
        print(urllib.request.urlopen("http://127.0.0.1:8091/", timeout=120).read().decode().strip(), flush=True)
    except OSError as error:
        print(error, flush=True)
    time.sleep(0.2)
