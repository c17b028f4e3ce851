// Runs a producer, a group member and a consumer that keeps its own offsets, all on one topic with two partitions.
// test/support/brokers/left-running.ts describes the input and output. Arguments: BOOTSTRAP TOPIC.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var ctx = context.Background()

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(os.Args[1]))...)
	if err != nil {
		panic(err)
	}
	return client
}

func consume(kind string, client *kgo.Client) {
	for {
		fetches := client.PollFetches(ctx)
		fetches.EachError(func(_ string, _ int32, err error) { fmt.Fprintln(os.Stderr, err) })
		records := fetches.Records()
		next := map[int32]int64{}
		for _, record := range records {
			fmt.Println(kind, record.Partition, record.Offset, string(record.Value))
			next[record.Partition] = record.Offset + 1
		}
		if kind == "group" && client.CommitRecords(ctx, records...) == nil {
			for partition, offset := range next {
				fmt.Println("committed", partition, offset)
			}
		}
	}
}

func main() {
	topic := os.Args[2]
	go consume("own", connect(kgo.ConsumeTopics(topic)))
	go consume("group", connect(kgo.ConsumeTopics(topic), kgo.ConsumerGroup(topic), kgo.DisableAutoCommit()))
	var isStopping atomic.Bool
	go func() {
		os.Stdin.Read(make([]byte, 1))
		isStopping.Store(true)
	}()
	producer := connect(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for number := 0; !isStopping.Load(); number++ {
		value, sent := strconv.Itoa(number), time.Now()
		record := &kgo.Record{Topic: topic, Partition: int32(number % 2), Value: []byte(value)}
		producer.Produce(ctx, record, func(record *kgo.Record, err error) {
			if err != nil {
				fmt.Println("failed", value, err)
			} else {
				fmt.Println("acked", record.Partition, record.Offset, value, time.Since(sent).Milliseconds())
			}
		})
		time.Sleep(20 * time.Millisecond)
	}
	producer.Flush(ctx)
	fmt.Println("stopped")
	select {}
}
