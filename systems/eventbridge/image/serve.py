"""Runs moto on loopback, and lets the proxy take over the way from a rule to its targets (see upstream.ts)."""
import json
import logging
import sys

from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.core.utils import unix_time_millis
from moto.events.models import Rule, events_backends
from moto.server import DomainDispatcherApplication, create_backend_app
from moto.sqs.models import Queue, SQSBackend, sqs_backends
from werkzeug.serving import make_server
from werkzeug.wrappers import Request, Response

from arrays import readings

# moto would deliver inside PutEvents, once and in order. This is also its only code that calls a target over HTTP.
Rule.send_to_targets = lambda *_, **__: None
# For each message that it hands out, this check goes through the whole queue nine times, so a backlog would only grow.
SQSBackend.is_message_valid_based_on_retention_period = lambda *_: True


def visible_messages(queue):
    now = unix_time_millis()
    return [message for message in queue._messages if message.visible_at < now and message.delayed_until <= now]


# moto's own version reads the clock twice for each message of the queue, in every receive.
Queue.messages = property(visible_messages)


def matches(pattern, event):
    return any(pattern.matches_event(reading) for reading in readings(event, pattern.get_pattern()))


def route(region, bus, text):
    event = json.loads(text)
    found = events_backends[ACCOUNT][region].event_buses.get(bus)
    if found is None:
        return None
    return [
        {"rule": rule.arn, "target": target}
        for rule in found.rules.values()
        # moto lets a rule without a pattern match everything, but such a rule only has a schedule.
        if rule.state != "DISABLED" and rule.event_pattern.get_pattern() and matches(rule.event_pattern, event)
        for target in rule.targets
    ]


def send(queue, body, group=None, attributes=None):
    _, _, _, region, _, name = queue.split(":")
    typed = {key: {"DataType": "String", "StringValue": value} for key, value in (attributes or {}).items()}
    try:
        sqs_backends[ACCOUNT][region].send_message(name, body, message_attributes=typed, group_id=group)
    except Exception as error:
        return getattr(error, "message", None) or repr(error)


def queues():
    return [
        {"name": queue.name, "messages": len(queue._messages), "waitSeconds": int(queue.receive_message_wait_time_seconds)}
        for backend in sqs_backends[ACCOUNT].values()
        for queue in backend.queues.values()
    ]


OWN = {
    "/ordeal/route": lambda events: [route(**event) for event in events],
    "/ordeal/send": lambda messages: [send(**message) for message in messages],
    "/ordeal/queues": lambda _: queues(),
}
aws = DomainDispatcherApplication(create_backend_app)
for service in ("events", "sqs"):
    aws.app_instances[service] = create_backend_app(service)


def application(environ, start_response):
    own = OWN.get(environ["PATH_INFO"])
    app = aws if own is None else Response(json.dumps(own(json.loads(Request(environ).get_data()))))
    return app(environ, start_response)


logging.getLogger("werkzeug").setLevel(logging.ERROR)
# There is one thread, because moto's DeleteMessage can drop a message that another thread adds at the same time.
server = make_server("127.0.0.1", 0, application, threaded=False)
sys.stdout.write(f"{server.port}\n")
sys.stdout.flush()
server.serve_forever()
