"""Tests librdkafka transactions: commit, abort, fencing, and an exactly-once copy of a topic. Prints one JSON object."""
import json
import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap = sys.argv[1]
records = int(sys.argv[2])
# The caller creates these topics, each with three partitions.
run = sys.argv[3]
plain, source, copy = f'plain-{run}', f'source-{run}', f'copy-{run}'


def producer(transactional_id):
    made = Producer({'bootstrap.servers': bootstrap, 'transactional.id': f'{transactional_id}-{run}', 'linger.ms': 1})
    made.init_transactions(60)
    return made


def read(topic, isolation):
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': f'{isolation}-{topic}', 'isolation.level': isolation,
                         'enable.partition.eof': True, 'auto.offset.reset': 'earliest'})
    consumer.assign([TopicPartition(topic, partition, 0) for partition in range(3)])
    values, ended, until = [], set(), time.monotonic() + 60
    while len(ended) < 3 and time.monotonic() < until:
        message = consumer.poll(0.5)
        if message is None:
            continue
        if message.error():
            ended.add(message.partition())
        else:
            values.append(message.value().decode())
    consumer.close()
    return values


def outcomes():
    """Runs 12 transactions, and aborts every third one after its records are written."""
    with_aborts = producer('outcomes')
    for number in range(12):
        with_aborts.begin_transaction()
        for key in range(20):
            with_aborts.produce(plain, key=str(key), value=f'{number}')
        with_aborts.flush()
        if number % 3 == 2:
            with_aborts.abort_transaction(60)
        else:
            with_aborts.commit_transaction(60)
    committed = read(plain, 'read_committed')
    return len(committed), sum(int(value) % 3 == 2 for value in committed), len(read(plain, 'read_uncommitted'))


def zombie():
    """Checks that the first of two producers with the same transactional id is fenced."""
    first = producer('fenced')
    first.begin_transaction()
    first.produce(plain, value='zombie')
    first.flush()
    producer('fenced')
    try:
        first.commit_transaction(60)
        return 'committed'
    except KafkaException as error:
        return error.args[0].name()


def committed_offsets(consumer):
    """librdkafka does not automatically look up the new coordinator here."""
    until = time.monotonic() + 60
    while True:
        try:
            return consumer.committed(consumer.assignment(), 30)
        except KafkaException:
            if time.monotonic() > until:
                raise
            time.sleep(0.2)


class Stuck(Exception):
    pass


def send_offsets(copier, consumer):
    """librdkafka 2.16 can hang here if a coordinator dies, regardless of the timeout. In production it would be
    restarted.
    """
    outcome = []

    def send():
        try:
            copier.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                               consumer.consumer_group_metadata(), 60)
            outcome.append(None)
        except KafkaException as error:
            outcome.append(error)

    sending = threading.Thread(target=send, daemon=True)
    sending.start()
    sending.join(20)
    if not outcome:
        raise Stuck
    if outcome[0] is not None:
        raise outcome[0]


def copy_all():
    """Copies up to 25 records per transaction, and aborts every third transaction."""
    # Without idempotence, a retry after a broker failure would write duplicates before anything is copied.
    feeder = Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True})
    for number in range(records):
        feeder.produce(source, value=str(number))
    feeder.flush()
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': f'copier-{run}', 'auto.offset.reset': 'earliest',
                         'enable.auto.commit': False, 'isolation.level': 'read_committed'})
    consumer.subscribe([source])
    copier = producer('copier')
    copied, turn, until = 0, 0, time.monotonic() + 120
    while copied < records and time.monotonic() < until:
        messages = [message for message in consumer.consume(25, 1) if not message.error()]
        if not messages:
            continue
        turn += 1
        try:
            copier.begin_transaction()
            for message in messages:
                copier.produce(copy, value=message.value())
            send_offsets(copier, consumer)
            if turn % 3:
                copier.commit_transaction(60)
                copied += len(messages)
                continue
            copier.flush()
            copier.abort_transaction(60)
        except Stuck:
            # The next producer with the same id fences this producer, which aborts the open transaction.
            stuck.append(copier)
            copier = producer('copier')
        except KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            copier.abort_transaction(60)
        for place in committed_offsets(consumer):
            consumer.seek(TopicPartition(place.topic, place.partition, max(place.offset, 0)))
    consumer.close()
    found = sorted(map(int, read(copy, 'read_committed')))
    return {'copied': copied, 'missing': len(set(range(records)) - set(found)), 'doubled': len(found) - len(set(found))}


stuck = []
committed, aborted_seen, written = outcomes()
print(json.dumps({'committed': committed, 'abortedSeen': aborted_seen, 'written': written,
                  'zombie': zombie(), 'copy': copy_all()}))
sys.stdout.flush()
# Stuck producers would keep the process alive.
os._exit(0)
