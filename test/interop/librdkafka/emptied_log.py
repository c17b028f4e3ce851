"""Tests that an idempotent librdkafka producer continues after retention deletes all its records and the leader
changes.

Prints "emptied LEADER" when the log is empty, waits for a line, and then prints how many of ten more records were
delivered.
"""
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

bootstrap, topic = sys.argv[1:]
admin = AdminClient({'bootstrap.servers': bootstrap})
settings = {'retention.ms': '1', 'segment.ms': '1'}
for future in admin.create_topics([NewTopic(topic, 1, 3, config=settings)]).values():
    future.result(15)
producer = Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True, 'linger.ms': 0})


def send():
    delivered = []
    for number in range(10):
        producer.produce(topic, value=str(number), partition=0,
                         on_delivery=lambda error, _: delivered.append(1) if error is None else None)
    producer.flush(60)
    return len(delivered)


send()
consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': 'nobody'})
until = time.monotonic() + 60
while time.monotonic() < until:
    start, end = consumer.get_watermark_offsets(TopicPartition(topic, 0), timeout=10, cached=False)
    if start == end == 10:
        break
    time.sleep(0.2)
leader = admin.list_topics(topic, 10).topics[topic].partitions[0].leader
print('emptied', leader if start == end else f'not: {start} to {end}', flush=True)
sys.stdin.readline()
print('delivered', send(), flush=True)
