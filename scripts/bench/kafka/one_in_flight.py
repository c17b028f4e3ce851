"""one_in_flight.py BOOTSTRAP TOPIC RECORDS: prints how long single records wait for their acknowledgement."""
import json
import sys
import time

from confluent_kafka import KafkaException, Producer

WARM_RECORDS = 200

bootstrap, topic, records = sys.argv[1], sys.argv[2], int(sys.argv[3])
producer = Producer({'bootstrap.servers': bootstrap, 'acks': 'all', 'linger.ms': 0})


def micros_of_one():
    errors = []
    start = time.perf_counter()
    producer.produce(topic, b'x' * 100, partition=0, on_delivery=lambda error, _: errors.append(error))
    while not errors:
        producer.poll(1)
    if errors[0] is not None:
        raise KafkaException(errors[0])
    return (time.perf_counter() - start) * 1e6


latencies = sorted([micros_of_one() for _ in range(WARM_RECORDS + records)][WARM_RECORDS:])
print(json.dumps({'p50Micros': latencies[records // 2], 'p99Micros': latencies[records * 99 // 100]}))
