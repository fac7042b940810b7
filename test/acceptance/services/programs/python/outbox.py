"""This correct RabbitMQ service stores each invoice in SQLite, acknowledges the order, and publishes the invoice later.

Any error ends the process. Its successor has the same POD, so it opens the same file and publishes what is left.
"""
import json
import sqlite3
from os import environ
from pathlib import Path

import pika

DRAIN_SECONDS = 2

folder = Path(environ["OUTBOX"])
folder.mkdir(parents=True, exist_ok=True)
database = sqlite3.connect(folder / f"{environ['IN']}-{environ['POD']}.sqlite", isolation_level=None)
database.execute("pragma journal_mode = wal")
database.execute("create table if not exists outbox (id integer primary key)")


def store(channel, delivery, _properties, body):
    database.execute("insert or ignore into outbox values (?)", [json.loads(body)["id"]])
    channel.basic_ack(delivery.delivery_tag)


def drain():
    for (order,) in database.execute("select id from outbox").fetchall():
        invoice = json.dumps({"invoice": f"INV-{order}"})
        # The call returns only after the broker has confirmed the invoice.
        invoices.basic_publish("", environ["OUT"], invoice, pika.BasicProperties(delivery_mode=2), mandatory=True)
        database.execute("delete from outbox where id = ?", [order])
    connection.call_later(DRAIN_SECONDS, drain)


connection = pika.BlockingConnection(pika.URLParameters(environ["AMQP_URL"]))
invoices = connection.channel()
invoices.confirm_delivery()
orders = connection.channel()
orders.basic_qos(prefetch_count=20)
orders.basic_consume(environ["IN"], store)
connection.call_later(DRAIN_SECONDS, drain)
orders.start_consuming()
