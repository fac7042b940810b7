"""The client of docs/guide/validate-your-raft-store.md. It sends each operation once, to its own node."""
import json
import os
import sys
from http.client import HTTPConnection, HTTPException

ROUTES = {"read": ("GET", "kv"), "write": ("PUT", "kv")} | {f: ("POST", f) for f in ("cas", "append", "add", "remove")}
NOT_THE_LEADER = 421


def perform(operation):
    f = operation["f"]
    if f not in ROUTES:
        return {"type": "fail", "error": f"the store has no {f}"}
    method, path = ROUTES[f]
    # A read changes nothing, so without an answer it failed. Anything else may have happened.
    unsure = "fail" if f == "read" else "info"
    connection = HTTPConnection(os.environ["ORDEAL_TARGET"], timeout=operation["deadlineMs"] / 1000)
    try:
        connection.request(method, f"/{path}/{operation['key']}", None if f == "read" else json.dumps(operation["value"]))
        response = connection.getresponse()
        text = response.read().decode().strip()
        if response.status == 200:
            return {"type": "ok", "value": json.loads(text)}
        return {"type": "fail" if response.status == NOT_THE_LEADER else unsure, "error": f"status {response.status}: {text}"}
    except ConnectionRefusedError as error:
        return {"type": "fail", "error": repr(error)}
    except (OSError, HTTPException) as error:
        return {"type": unsure, "error": repr(error)}
    finally:
        connection.close()


for line in sys.stdin:
    operation = json.loads(line)
    print(json.dumps({"id": operation["id"]} | perform(operation)), flush=True)
