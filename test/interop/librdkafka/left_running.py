"""Runs a producer, a group member and a consumer that keeps its own offsets, all on one topic with two partitions.

test/support/brokers/left-running.ts describes the input and output. Arguments: BOOTSTRAP TOPIC.
"""
import itertools
import os
import select
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, topic = sys.argv[1:]
common = {'bootstrap.servers': bootstrap}


def say(*words):
    os.write(1, (' '.join(map(str, words)) + '\n').encode())


def consume(kind):
    group = topic if kind == 'group' else 'unused'
    consumer = Consumer({**common, 'group.id': group, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
    if kind == 'group':
        consumer.subscribe([topic])
    else:
        consumer.assign([TopicPartition(topic, 0, 0), TopicPartition(topic, 1, 0)])
    while True:
        records = consumer.consume(500, 0.1)
        for record in records:
            if record.error():
                print(record.error(), file=sys.stderr)
            else:
                say(kind, record.partition(), record.offset(), record.value().decode())
        if kind == 'group' and records:
            try:
                for place in consumer.commit(asynchronous=False):
                    if place.offset >= 0 and not place.error:
                        say('committed', place.partition, place.offset)
            except KafkaException as error:
                print(error, file=sys.stderr)


def delivered(error, record):
    if error:
        say('failed', record.value().decode(), error)
    else:
        say('acked', record.partition(), record.offset(), record.value().decode(), round(record.latency() * 1000))


for kind in ('own', 'group'):
    threading.Thread(target=consume, args=(kind,)).start()
producer = Producer({**common, 'enable.idempotence': True})
for number in itertools.count():
    producer.produce(topic, str(number), partition=number % 2, on_delivery=delivered)
    producer.poll(0)
    if select.select([sys.stdin], [], [], 0.02)[0]:
        break
producer.flush()
say('stopped')
