"""Tests that librdkafka producers continue after a partition has lost their state. Prints one JSON object.

Topics are deleted and recreated between the batches of an idempotent producer, between transactions, and during a
transaction that is then committed or aborted. Each case reports how many later transactions (or deliveries) succeeded,
and whether they finished within the time limit.
"""
import json
import sys
import time

from confluent_kafka import KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic

bootstrap = sys.argv[1]
run = str(int(time.time() * 1000))
admin = AdminClient({'bootstrap.servers': bootstrap})
ROUNDS = 4
# This is much longer than a busy machine needs, but shorter than any timeout that a client might be waiting on.
PATIENCE_SECONDS = 8


def make(topic):
    """The deletion of the previous topic with this name may still be in progress."""
    until = time.monotonic() + 30
    while True:
        try:
            for future in admin.create_topics([NewTopic(topic, 1, 3)]).values():
                future.result(15)
            return topic
        except KafkaException:
            if time.monotonic() > until:
                raise
            time.sleep(0.1)


def delete(topic):
    for future in admin.delete_topics([topic]).values():
        future.result(15)


def send(producer, topic, count=5):
    """Returns the number of records delivered."""
    delivered = []
    for number in range(count):
        producer.produce(topic, value=str(number), partition=0,
                         on_delivery=lambda error, _: delivered.append(error) if error is None else None)
    producer.flush(30)
    return len(delivered)


def idempotent():
    topic = make(f'idempotent-{run}')
    producer = Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True, 'linger.ms': 0})
    before = send(producer, topic)
    delete(topic)
    make(topic)
    return before + send(producer, topic)


def transactions(producer, topic):
    """Runs several transactions in sequence and returns how many were committed."""
    began = time.monotonic()
    for committed in range(ROUNDS):
        try:
            producer.begin_transaction()
            send(producer, topic)
            producer.commit_transaction(60)
        except KafkaException as error:
            return f'{committed} committed, then {error.args[0].name()}'
    return ROUNDS if time.monotonic() - began < PATIENCE_SECONDS else 'late'


def transactional(name, open_until=None, again=True):
    """`open_until` is the outcome of the transaction that has records in the topic when it is deleted."""
    topic = make(f'{name}-{run}')
    producer = Producer({'bootstrap.servers': bootstrap, 'transactional.id': topic, 'linger.ms': 0})
    producer.init_transactions(60)
    transactions(producer, topic)
    if open_until is not None:
        producer.begin_transaction()
        send(producer, topic)
    delete(topic)
    if again:
        make(topic)
    if open_until == 'commit':
        producer.commit_transaction(60)
    if open_until == 'abort':
        producer.abort_transaction(60)
    return transactions(producer, topic if again else make(f'other-{name}-{run}'))


print(json.dumps({
    'idempotent': idempotent(),
    'between transactions': transactional('between'),
    'within one that commits': transactional('commits', 'commit'),
    'within one that aborts': transactional('aborts', 'abort'),
    'deleted permanently': transactional('gone', 'commit', again=False),
}))
