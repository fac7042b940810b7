import json
from base64 import b64decode, b64encode
from urllib.request import ProxyHandler, build_opener


def call(endpoint, method, **fields):
    body = json.dumps({name: b64encode(value).decode() for name, value in fields.items()})
    with build_opener(ProxyHandler({})).open(f"{endpoint}/v3/kv/{method}", body.encode(), timeout=20) as response:
        return json.load(response)


def test_a_write_survives_its_leader(etcd):
    call(etcd.endpoints["n1"], "put", key=b"flag", value=b"on")
    [old] = etcd.do("kill leader")["nodes"]
    [new] = etcd.do(f"choose {{ role: leader, not: {old} }}")["nodes"]
    assert b64decode(call(etcd.endpoints[new], "range", key=b"flag")["kvs"][0]["value"]) == b"on"
