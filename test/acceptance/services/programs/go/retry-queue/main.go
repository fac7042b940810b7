// This correct RabbitMQ service fails its first attempt at one order in five. The broker moves that order to a retry
// queue, and returns it two seconds later. Orders arrive at the exchange IN with the key "order".
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Any error ends the process, and the broker then requeues the unacknowledged orders.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// RabbitMQ may lose a dead letter unless the queue has both this strategy and this overflow behaviour.
func deadLettersTo(queue string) amqp.Table {
	return amqp.Table{
		"x-queue-type":              "quorum",
		"x-dead-letter-exchange":    "",
		"x-dead-letter-routing-key": queue,
		"x-dead-letter-strategy":    "at-least-once",
		"x-overflow":                "reject-publish",
	}
}

// declare creates the exchange and both queues, and returns the queue to consume.
func declare(channel *amqp.Channel, exchange string) string {
	work, retry := exchange+".work", exchange+".retry"
	delayed := deadLettersTo(work)
	delayed["x-message-ttl"] = int32(2000)
	must(channel.QueueDeclare(retry, true, false, false, false, delayed))
	must(channel.QueueDeclare(work, true, false, false, false, deadLettersTo(retry)))
	check(channel.ExchangeDeclare(exchange, "direct", true, false, false, false, nil))
	check(channel.QueueBind(work, "order", exchange, false, nil))
	return work
}

func main() {
	channel := must(must(amqp.Dial(os.Getenv("AMQP_URL"))).Channel())
	work := declare(channel, os.Getenv("IN"))
	check(channel.Confirm(false))
	check(channel.Qos(20, 0, false))
	returned := channel.NotifyReturn(make(chan amqp.Return, 1))
	for delivery := range must(channel.Consume(work, "", false, false, false, false, nil)) {
		var order struct{ ID int }
		check(json.Unmarshal(delivery.Body, &order))
		if order.ID%5 == 0 && delivery.Headers["x-death"] == nil {
			check(delivery.Reject(false))
			continue
		}
		invoice := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: fmt.Appendf(nil, `{"invoice": "INV-%d"}`, order.ID)}
		confirmed := must(channel.PublishWithDeferredConfirm("", os.Getenv("OUT"), true, false, invoice)).Wait()
		if !confirmed || len(returned) > 0 {
			log.Fatal("The broker did not store an invoice.")
		}
		check(delivery.Ack(false))
	}
	log.Fatal("The subscription ended.")
}
