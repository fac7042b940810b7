# client.py
import json
import os
import sys
from http.client import HTTPConnection, HTTPException

server = os.environ["ORDEAL_TARGET"]  # host:port


def ask(method, key, body, seconds):
    connection = HTTPConnection(server, timeout=seconds)
    try:
        connection.request(method, f"/kv/{key}", body)
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(f"status {response.status}")
        return json.loads(response.read())
    finally:
        connection.close()


for line in sys.stdin:
    operation = json.loads(line)
    seconds = operation["deadlineMs"] / 1000
    answer = {"id": operation["id"]}
    try:
        if operation["f"] == "read":
            answer |= {"type": "ok", "value": ask("GET", operation["key"], None, seconds) or None}
        else:
            ask("PUT", operation["key"], str(operation["value"]), seconds)
            answer |= {"type": "ok"}
    except (OSError, HTTPException) as error:
        # A read changes nothing, so it failed. A write may have happened: nobody knows.
        answer |= {"type": "fail" if operation["f"] == "read" else "info", "error": repr(error)}
    print(json.dumps(answer), flush=True)
