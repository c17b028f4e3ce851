"""Writes Avro and Parquet files into a directory, and next to each NAME.expected with one JSON value per row."""
import base64, datetime as dt, json, random, sys, uuid
from decimal import Decimal, getcontext
import fastavro, pyarrow as pa, pyarrow.parquet as pq

getcontext().prec = 60
directory, seed = sys.argv[1], int(sys.argv[2])
random.seed(seed)


def clock(value):
    """Gregor prints three or six decimal places, or none."""
    precision = 'seconds' if value.microsecond == 0 else 'milliseconds' if value.microsecond % 1000 == 0 else 'microseconds'
    return value.replace(tzinfo=None).isoformat(timespec=precision)


def text(value):
    if isinstance(value, dict): return '{' + ','.join(f'{text(k)}:{text(v)}' for k, v in value.items()) + '}'
    if isinstance(value, list): return '[' + ','.join(map(text, value)) + ']'
    if isinstance(value, Decimal): return format(value, 'f')
    if isinstance(value, bytes): value = base64.b64encode(value).decode()
    elif isinstance(value, (dt.datetime, dt.time)): value = clock(value)
    elif isinstance(value, (dt.date, uuid.UUID)): value = str(value)
    return json.dumps(value, ensure_ascii=False)


def expect(name, rows):
    with open(f'{directory}/{name}.expected', 'w', encoding='utf-8') as file: file.writelines(text(row) + '\n' for row in rows)


maybe = lambda value: None if random.random() < 0.2 else value
several = lambda make: [make() for _ in range(random.randrange(4))]
word = lambda: random.choice(['', 'a', 'Müller €', '😀', 'x' * 40])
decimal = lambda digits, scale: Decimal(random.randrange(-10**digits + 1, 10**digits)).scaleb(-scale)
instant = lambda: dt.datetime(1970, 1, 1, tzinfo=dt.timezone.utc) + dt.timedelta(microseconds=random.randrange(-10**15, 10**15))

# Each column has an Arrow type, an Avro type and a generator.
logical = lambda type, name, **more: {'type': type, 'logicalType': name, **more}
array = lambda items: {'type': 'array', 'items': ['null', items]}
point = pa.struct([('x', pa.int32()), ('tags', pa.list_(pa.string()))])
columns = {
    'id': (pa.int64(), 'long', lambda: random.randrange(-2**63, 2**63)),
    'ok': (pa.bool_(), 'boolean', lambda: random.random() < 0.5),
    'rate': (pa.float64(), 'double', lambda: random.randrange(1000) + 0.25),
    'name': (pa.string(), 'string', word),
    'blob': (pa.binary(), 'bytes', lambda: random.randbytes(3)),
    'price': (pa.decimal128(9, 2), logical('bytes', 'decimal', precision=9, scale=2), lambda: decimal(9, 2)),
    'total': (pa.decimal128(38, 9), logical('bytes', 'decimal', precision=38, scale=9), lambda: decimal(38, 9)),
    'day': (pa.date32(), logical('int', 'date'), lambda: instant().date()),
    'time': (pa.time64('us'), logical('long', 'time-micros'), lambda: instant().time()),
    'at': (pa.timestamp('us', 'UTC'), logical('long', 'timestamp-micros'), instant),
    'grid': (pa.list_(pa.list_(pa.int32())), array(array('int')), lambda: several(lambda: maybe(several(lambda: maybe(random.randrange(9)))))),
    'points': (pa.map_(pa.string(), point),
               {'type': 'map', 'values': ['null', {'type': 'record', 'name': 'Point', 'fields': [
                   {'name': 'x', 'type': ['null', 'int']}, {'name': 'tags', 'type': ['null', array('string')]}]}]},
               lambda: dict(several(lambda: (word(), maybe({'x': maybe(1), 'tags': maybe(several(lambda: maybe(word())))}))))),
}
rows = [{name: maybe(make()) for name, (_, _, make) in columns.items()} for _ in range(700)]


def avro(name, fields, rows, **options):
    with open(f'{directory}/{name}', 'wb') as file:
        fastavro.writer(file, {'type': 'record', 'name': 'Row', 'fields': fields}, rows, sync_interval=4000, **options)
    expect(name, rows)


def parquet(name, table, rows, **options):
    pq.write_table(table, f'{directory}/{name}', row_group_size=300, data_page_size=500, write_batch_size=20, **options)
    expect(name, rows)


fields = [{'name': name, 'type': ['null', type]} for name, (_, type, _) in columns.items()]
for codec in ['null', 'deflate', 'snappy', 'zstandard', 'bzip2']: avro(f'{codec}.avro', fields, rows, codec=codec)
avro('recursive.avro', [{'name': 'id', 'type': 'long'}, {'name': 'next', 'type': ['null', 'Row']}],
     [{'id': 2**53 + 1, 'next': {'id': n, 'next': None}} for n in range(3)])
avro('empty.avro', fields, [])
avro('large-block.avro', [{'name': 'text', 'type': 'string'}], [{'text': 'x' * 200_000}], codec='deflate')

table = pa.Table.from_pylist(rows, pa.schema([(name, type) for name, (type, _, _) in columns.items()]))
for codec in ['none', 'snappy', 'gzip', 'zstd', 'lz4', 'brotli']: parquet(f'{codec}.parquet', table, rows, compression=codec)
parquet('version-2.parquet', table, rows, data_page_version='2.0', write_page_checksum=True, store_decimal_as_integer=True)
parquet('spark.parquet', table, rows, use_deprecated_int96_timestamps=True, use_dictionary=False)
parquet('delta.parquet', table, rows, use_dictionary=False, data_page_version='2.0',
        column_encoding={'id': 'DELTA_BINARY_PACKED', 'name': 'DELTA_BYTE_ARRAY', 'blob': 'DELTA_LENGTH_BYTE_ARRAY', 'rate': 'BYTE_STREAM_SPLIT'})
rare = [{'u64': 2**64 - 1, 'u32': 2**32 - 1, 'i8': -8, 'uuid': uuid.UUID(int=7), 'nothing': None, '__proto__': {'a': 1}}]
types = [pa.uint64(), pa.uint32(), pa.int8(), pa.uuid(), pa.null(), pa.struct([pa.field('a', pa.int32(), False)])]
parquet('rare-types.parquet', pa.Table.from_pylist([{**rare[0], 'uuid': rare[0]['uuid'].bytes}], pa.schema(zip(rare[0], types))), rare)
parquet('empty.parquet', table.slice(0, 0), [])
parquet('large-block.parquet', pa.table({'text': ['x' * 200_000]}), [{'text': 'x' * 200_000}])
