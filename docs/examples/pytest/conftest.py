import json
from subprocess import PIPE, Popen
from types import SimpleNamespace

import pytest


@pytest.fixture
def etcd():
    # Leaving this block closes ordeal's input, and waits until the cluster is removed.
    with Popen(["npx", "--no", "ordeal", "up", "etcd", "--json"], stdin=PIPE, stdout=PIPE, text=True) as up:
        def read():
            answer = json.loads(up.stdout.readline())
            assert answer["ok"], answer["error"]
            return answer

        def do(line):
            print(line, file=up.stdin, flush=True)
            return read()

        yield SimpleNamespace(endpoints={node["name"]: node["endpoint"] for node in read()["nodes"]}, do=do)
        print(do("exit")["report"])
