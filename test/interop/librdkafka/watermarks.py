"""Queries the offsets of all partitions with librdkafka as soon as a broker is listening. Prints one JSON object."""
import json
import socket
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

bootstrap, what = sys.argv[1:]
topic, partitions = 'asked-at-once', 12

if what == 'create':
    # Each partition has one replica, so it has no leader until its broker is back.
    admin = AdminClient({'bootstrap.servers': bootstrap})
    admin.create_topics([NewTopic(topic, partitions, 1)])[topic].result(15)
    print(json.dumps(True))
    sys.exit()

answered, failed = [], []


def ask(address):
    host, port = address.split(':')
    while True:
        try:
            socket.create_connection((host, int(port)), 1).close()
            break
        except OSError:
            time.sleep(0.002)
    for client in range(4):
        consumer = Consumer({'bootstrap.servers': address, 'group.id': 'unused'})
        for partition in range(partitions):
            try:
                answered.append(consumer.get_watermark_offsets(TopicPartition(topic, partition), timeout=10))
            except KafkaException as error:
                failed.append(f'client {client} of {address}, partition {partition}: {error}')
        consumer.close()


clients = [threading.Thread(target=ask, args=[address]) for address in bootstrap.split(',')]
for thread in clients:
    thread.start()
for thread in clients:
    thread.join()
print(json.dumps({'answered': len(answered), 'failed': failed}))
