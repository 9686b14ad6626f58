"""A program in a sandbox that asks models. Its input is a list of URLs with requests, and each answer becomes a line."""

import json
import sys
import time
import urllib.error
import urllib.request

ATTEMPTS_MAX = 600

for url, body in json.load(sys.stdin):
    request = urllib.request.Request(url, json.dumps(body).encode(), {"content-type": "application/json"})
    for attempt in range(ATTEMPTS_MAX):
        request.data = json.dumps(body | {"user": f"{body.get('user')}/{attempt}"}).encode()
        try:
            with urllib.request.urlopen(request, timeout=60) as response:
                status, text = response.status, response.read().decode()
        except urllib.error.HTTPError as error:
            status, text = error.code, error.read().decode()
            # The proxy outlives a killed daemon by a moment, and fails the requests that were in flight.
            if status == 502 and "the process that does this has ended" in text:
                continue
        except Exception:  # noqa: BLE001
            # The daemon is down, or has broken the answer off.
            time.sleep(0.1)
            continue
        print(json.dumps({"user": json.loads(request.data)["user"], "status": status, "text": text}), flush=True)
        break
