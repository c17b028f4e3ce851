"""A librdkafka share consumer that acknowledges each record according to its value, until a released record is
redelivered.
"""
import json
import sys

from confluent_kafka import AcknowledgeType, ShareConsumer

bootstrap, name = sys.argv[1:]
consumer = ShareConsumer({'bootstrap.servers': bootstrap, 'group.id': name, 'share.acknowledgement.mode': 'explicit'})
consumer.subscribe([name])
tries, errors = [], []
while 'release#2' not in tries:
    for message in consumer.poll(0.5):
        value, count = message.value().decode(), message.delivery_count()
        tries.append(f'{value}#{count}')
        consumer.acknowledge(message, getattr(AcknowledgeType, value.upper()) if count == 1 else AcknowledgeType.ACCEPT)
    errors += [str(error) for error in consumer.commit_sync().values() if error is not None]
consumer.close()
print(json.dumps({'tries': tries, 'errors': errors}))
