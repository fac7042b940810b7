"""For each line on stdin, this sends 100 records, consumes them in a group, and prints how many it has seen in all."""
import sys

from confluent_kafka import Consumer, Producer

common = {"bootstrap.servers": sys.argv[1]}
producer = Producer({**common, "enable.idempotence": True})
consumer = Consumer({**common, "group.id": "python", "auto.offset.reset": "earliest"})
sent, seen = set(), set()
for _ in sys.stdin:
    for number in range(len(sent), len(sent) + 100):
        sent.add(b"python-%d" % number)
        producer.produce("orders", b"python-%d" % number)
    producer.flush()
    if not seen:
        consumer.subscribe(["orders"])
    while seen != sent:
        seen |= sent & {message.value() for message in consumer.consume(100, 0.2)}
    print(len(seen), flush=True)
