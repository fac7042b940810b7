"""A key-value store on PySyncObj, with the reads and writes of docs/examples/raft. Reads go through the log too."""
import json
import logging
import os
import random
from contextlib import suppress
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjException, replicated

REFUSALS = {FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.DISCARDED, FAIL_REASON.NOT_LEADER}
STATES = ("follower", "candidate", "leader")


class Store(SyncObj):
    def __init__(self):
        conf = SyncObjConf(
            journalFile="/data/journal",
            fullDumpFile="/data/dump",
            onStateChanged=lambda _, state: logging.info("state: %s", STATES[state]),
        )
        if os.environ["SNAPSHOTS"] == "often":
            conf.logCompactionMinEntries = 30
        # The ballast stands for the rest of an application's state. It is random, because snapshots are compressed.
        ballast = random.Random(1).randbytes(1024 * int(os.environ["BALLAST"]))
        own = os.environ["NAME"]
        super().__init__(f"{own}:7200", [f"{peer}:7200" for peer in os.environ["PEERS"].split(",") if peer != own], conf)
        # The library's thread may already have loaded a snapshot.
        self.__dict__.setdefault("values", {})
        self.__dict__.setdefault("ballast", ballast)

    @replicated
    def read(self, key):
        return self.values.get(key)

    @replicated
    def write(self, key, value):
        self.values[key] = value


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.answer(store.read)

    def do_PUT(self):
        self.answer(store.write, json.loads(self.rfile.read(int(self.headers["Content-Length"]))))

    def answer(self, method, *arguments):
        try:
            status, result = 200, method(self.path, *arguments, sync=True, timeout=120)
        except SyncObjException as error:
            status, result = (421 if error.errorCode in REFUSALS else 504), f"reason {error.errorCode}"
        body = json.dumps(result).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle(self):
        with suppress(ConnectionError):  # A client hangs up at its deadline.
            super().handle()

    def log_request(self, *_):
        pass


class Server(ThreadingTCPServer):
    request_queue_size = 512
    allow_reuse_address = daemon_threads = True


logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
store = Store()
Server(("", 8080), Handler).serve_forever()
