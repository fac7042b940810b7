"""This correct Kafka service uses the consumer protocol of KIP-848, in which the broker sets the session timeout."""
import json
import signal
import threading
from os import environ

from confluent_kafka import Consumer, KafkaException, Producer

stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
producer = Producer({"bootstrap.servers": environ["BROKERS"], "enable.idempotence": True})
consumer = Consumer({
    "bootstrap.servers": environ["BROKERS"],
    "group.id": f"billing-{environ['IN']}",
    "group.protocol": "consumer",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})


def exit_if_failed(error, _invoice):
    if error:
        raise KafkaException(error)


consumer.subscribe([environ["IN"]])
while not stopping.is_set():
    order = consumer.poll(0.5)
    if order is None:
        continue
    if order.error():
        raise KafkaException(order.error())
    invoice = json.dumps({"invoice": f"INV-{json.loads(order.value())['id']}"})
    producer.produce(environ["OUT"], invoice, order.key(), on_delivery=exit_if_failed)
    producer.flush()
    try:
        consumer.commit(order, asynchronous=False)
    except KafkaException as error:
        # A failed commit can only repeat an order.
        print(error, flush=True)
consumer.close()
