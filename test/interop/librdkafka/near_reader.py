"""Reads one partition's committed records from the nearest replica with librdkafka, and prints their values."""
import sys

from confluent_kafka import Consumer, TopicPartition

bootstrap, topic, rack = sys.argv[1:]
consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': 'unused', 'enable.auto.commit': False,
                     'client.rack': rack, 'isolation.level': 'read_committed', 'auto.offset.reset': 'error'})
consumer.assign([TopicPartition(topic, 0, 0)])
while True:
    message = consumer.poll(0.5)
    if message is not None:
        print(message.error() or message.value().decode(), flush=True)
