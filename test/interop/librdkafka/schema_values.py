"""Prints random schemas, each with a value as JSON and as encoded by fastavro or Google's protobuf. Arguments: seed,
count.
"""
import base64
import decimal
import io
import json
import random
import struct
import sys

import fastavro
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

decimal.getcontext().prec = 100
rng = random.Random(int(sys.argv[1]))
Field = descriptor_pb2.FieldDescriptorProto


def integer(bits, signed=True):
    value = rng.getrandbits(rng.randint(1, bits - signed))
    return -value - 1 if signed and rng.random() < 0.5 else value


def real(code):
    value = struct.unpack(code, rng.randbytes(struct.calcsize(code)))[0]
    return value if value - value == 0 and rng.random() < 0.7 else rng.choice([0.0, -0.0, 5.0, 0.5])


def text():
    return ''.join(rng.choices('a"7.ö😀', k=rng.randint(0, 4)))


def avro_sample(name, depth, kind=None):
    """Returns a schema, a value for fastavro, and the value's JSON text with wrapped unions."""
    simple = ['int', 'long', 'float', 'double', 'string', 'decimal', 'fixed']
    kind = kind or rng.choice(simple + (['array', 'map', 'record', 'union', 'union'] if depth else []))
    if kind in ('decimal', 'fixed'):
        precision = rng.randint(1, 38)
        schema = {'type': 'bytes', 'logicalType': 'decimal', 'precision': precision, 'scale': rng.randint(0, precision)}
        # Unlike Java, fastavro pads negative powers of two with a byte. Odd numbers have only one encoding.
        unscaled = (rng.randrange(10 ** rng.randint(1, precision)) | 1) * rng.choice([1, -1])
        value = decimal.Decimal(unscaled).scaleb(-schema['scale'])
        return schema | ({'type': 'fixed', 'name': name, 'size': 16} if kind == 'fixed' else {}), value, str(value)
    if kind in simple:
        makers = {'int': lambda: integer(32), 'long': lambda: integer(64), 'float': lambda: real('f'), 'double': lambda: real('d'), 'string': text}
        value = makers[kind]()
        return kind, value, json.dumps(value)
    if kind == 'union':
        kinds = rng.sample(['int', 'long', 'float', 'double', 'string', 'decimal', 'array', 'map', 'record'], 3) + ['record']
        branches = [avro_sample(f'{name}{at}', depth - 1, one) for at, one in enumerate(kinds)]
        schema, value, shown = rng.choice(branches)
        branch = schema if isinstance(schema, str) else schema.get('name', schema['type'])
        return [one[0] for one in branches], (branch, value), f'{{"{branch}":{shown}}}'
    schema, value, shown = avro_sample(f'{name}i', max(depth - 1, 0))
    if kind == 'array':
        return {'type': 'array', 'items': schema}, [value, value], f'[{shown},{shown}]'
    if kind == 'map':
        return {'type': 'map', 'values': schema}, {'a': value}, f'{{"a":{shown}}}'
    return {'type': 'record', 'name': name, 'fields': [{'name': 'a', 'type': schema}]}, {'a': value}, f'{{"a":{shown}}}'


def avro_case():
    schema, value, shown = avro_sample('T', 3)
    output = io.BytesIO()
    fastavro.schemaless_writer(output, schema, value)
    return {'type': 'AVRO', 'schema': json.dumps(schema), 'hex': output.getvalue().hex(), 'json': shown}


proto_values = {
    Field.TYPE_INT32: lambda: integer(32),
    Field.TYPE_SINT32: lambda: integer(32),
    Field.TYPE_FIXED32: lambda: integer(32, False),
    Field.TYPE_INT64: lambda: integer(64),
    Field.TYPE_SINT64: lambda: integer(64),
    Field.TYPE_SFIXED64: lambda: integer(64),
    Field.TYPE_UINT64: lambda: integer(64, False),
    Field.TYPE_FLOAT: lambda: real('f'),
    Field.TYPE_DOUBLE: lambda: real('d'),
    Field.TYPE_BOOL: lambda: rng.random() < 0.5,
    Field.TYPE_STRING: text,
    Field.TYPE_BYTES: lambda: rng.randbytes(rng.randint(0, 5)),
}


def fill(message, depth):
    for field in message.DESCRIPTOR.fields:
        if field.message_type:
            if depth:
                fill(getattr(message, field.name), depth - 1)
        elif field.name.startswith('many'):
            getattr(message, field.name).extend(proto_values[field.type]() for _ in range(rng.randint(0, 3)))
        elif rng.random() < 0.8:
            setattr(message, field.name, proto_values[field.type]())


def protobuf_case():
    file = descriptor_pb2.FileDescriptorProto(name='m.proto', syntax=rng.choice(['proto2', 'proto3']))
    fields = file.message_type.add(name='M').field
    fields.add(name='inner', number=1, label=Field.LABEL_OPTIONAL, type=Field.TYPE_MESSAGE, type_name='.M')
    for number in rng.sample(range(2, 3000), 8):
        prefix, label = rng.choice([('one', Field.LABEL_OPTIONAL), ('many', Field.LABEL_REPEATED)])
        fields.add(name=f'{prefix}_of_{number}', number=number, label=label, type=rng.choice(list(proto_values)))
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    message = message_factory.GetMessageClass(pool.FindMessageTypeByName('M'))()
    fill(message, 2)
    schema = base64.b64encode(file.SerializeToString()).decode()
    return {'type': 'PROTOBUF', 'schema': schema, 'hex': message.SerializeToString().hex(), 'json': json_format.MessageToJson(message)}


json.dump([make() for make in (avro_case, protobuf_case) for _ in range(int(sys.argv[2]))], sys.stdout)
