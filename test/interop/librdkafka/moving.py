"""Writes 30 records with each codec, then resumes a group, commits, and prints what it read. Arguments: BOOTSTRAP NAME."""
import json
import sys

from confluent_kafka import Consumer, Producer

bootstrap, name = sys.argv[1:]
codecs = ["none", "gzip", "snappy", "lz4", "zstd"]
for codec in codecs:
    producer = Producer({"bootstrap.servers": bootstrap, "compression.type": codec, "enable.idempotence": True})
    for index in range(30):
        producer.produce("librdkafka", key=f"{codec} {index}", value=f"{name} " * 20, headers={"codec": codec})
    assert producer.flush(60) == 0

consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "librdkafka", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["librdkafka"])
read = {}
while read.get(name, 0) < 30 * len(codecs):
    for message in consumer.consume(100, 0.1):
        if message.error() is None:
            word = message.value().split()[0].decode()
            read[word] = read.get(word, 0) + 1
consumer.commit(asynchronous=False)
consumer.close()
print(json.dumps(read))
