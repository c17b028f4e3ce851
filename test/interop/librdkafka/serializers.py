"""Writes and reads a record in each format through topics that require registered schemas, and prints what it read."""
import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

# Equivalent to protoc's output. Stop is not the first message in its file, and that file imports another.
pool = descriptor_pool.Default()
pool.Add(descriptor_pb2.FileDescriptorProto(name='line.proto', syntax='proto3', message_type=[{'name': 'Line'}]))
fields = [{'name': 'name', 'number': 1, 'type': 'TYPE_STRING'}, {'name': 'line', 'number': 2, 'type': 'TYPE_MESSAGE', 'type_name': '.Line'}]
messages = [{'name': 'First'}, {'name': 'Stop', 'field': [{**field, 'label': 'LABEL_OPTIONAL'} for field in fields]}]
pool.Add(descriptor_pb2.FileDescriptorProto(name='stop.proto', syntax='proto3', dependency=['line.proto'], message_type=messages))
Stop = message_factory.GetMessageClass(pool.FindMessageTypeByName('Stop'))

bootstrap, url = sys.argv[1:]
cluster = {'bootstrap.servers': bootstrap}
# Two clients, so that the reader finds nothing in the writer's cache.
writing, reading = (SchemaRegistryClient({'url': url}) for _ in range(2))
avro = json.dumps({'type': 'record', 'name': 'Stop', 'fields': [{'name': 'name', 'type': 'string'}]})
json_schema = json.dumps({'title': 'Stop', 'type': 'object', 'properties': {'name': {'type': 'string'}}})
stop = {'name': 'Zürich'}
in_header = {'schema.id.serializer': header_schema_id_serializer}
cases = {
    'avro': (AvroSerializer(writing, avro), AvroDeserializer(reading), stop),
    'header': (AvroSerializer(writing, avro, conf=in_header), AvroDeserializer(reading), stop),
    'json': (JSONSerializer(json_schema, writing), JSONDeserializer(None, schema_registry_client=reading), stop),
    'protobuf': (ProtobufSerializer(Stop, writing), ProtobufDeserializer(Stop, {}, reading), Stop(**stop)),
}

admin = AdminClient(cluster)
topics = [NewTopic(name, 1, config={'confluent.value.schema.validation': 'TRUE'}) for name in cases]
for created in admin.create_topics(topics).values():
    created.result()

producer = Producer({**cluster, 'enable.idempotence': True, 'batch.num.messages': 1})
consumer = Consumer({**cluster, 'group.id': 'serializers', 'enable.auto.commit': False, 'fetch.wait.max.ms': 10})
seen = {}
for topic, (serialize, deserialize, value) in cases.items():
    headers = []
    producer.produce(topic, serialize(value, SerializationContext(topic, MessageField.VALUE, headers)), headers=headers)
    producer.flush(60)
    consumer.assign([TopicPartition(topic, 0, 0)])
    message = consumer.poll(60)
    read = deserialize(message.value(), SerializationContext(topic, MessageField.VALUE, message.headers()))
    seen[topic] = read['name'] if isinstance(read, dict) else read.name

# A rejected batch must not block the in-flight batches that follow it.
seen['pipelined'] = []
typed = cases['avro'][0](stop, SerializationContext('avro', MessageField.VALUE))
for value in [b'plain text'] + [typed] * 4:
    producer.produce('avro', value, on_delivery=lambda error, sent: seen['pipelined'].append(error.name() if error else sent.offset()))
producer.flush(60)
consumer.close()
print(json.dumps(seen))
