// This correct Kafka service uses franz-go's automatic commits. They cover only the records of earlier polls, and the
// service polls again only after the broker has stored its invoices.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("BROKERS"), ",")...),
		kgo.ConsumerGroup("billing-"+os.Getenv("IN")),
		kgo.ConsumeTopics(os.Getenv("IN")),
		kgo.DefaultProduceTopic(os.Getenv("OUT")),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for running.Err() == nil {
		fetches := client.PollFetches(running)
		fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		var invoices []*kgo.Record
		for _, order := range fetches.Records() {
			invoices = append(invoices, kgo.KeySliceRecord(order.Key, fmt.Appendf(nil, `{"invoiceFor": %s}`, order.Value)))
		}
		if err := client.ProduceSync(context.Background(), invoices...).FirstErr(); err != nil {
			log.Fatal(err)
		}
	}
}
