import type { ConfigKey } from '../../kit/index.ts'
import { spoolKey } from './keys.ts'
import { s3Keys } from './s3-keys.ts'

const formats = ['avro.AvroFormat', 'bytearray.ByteArrayFormat', 'json.JsonFormat', 'parquet.ParquetFormat'].map(
  (name) => `io.confluent.connect.s3.format.${name}`
)
const partitioners = ['Default', 'Field', 'TimeBased', 'Daily', 'Hourly'].map(
  (name) => `io.confluent.connect.storage.partitioner.${name}Partitioner`
)
const storage = 'io.confluent.connect.s3.storage.S3Storage'

/** Config keys for features that are not implemented. Only the value that turns the feature off is accepted. */
const fixed = Object.entries({
  'store.kafka.keys': 'false',
  'store.kafka.headers': 'false',
  's3.object.tagging': 'false',
  'enable.conditional.writes': 'true',
  'directory.delim': '/'
}).map(([name, value]): ConfigKey => ({
  name,
  type: 'STRING',
  group: 'Format',
  default: value,
  choices: [value],
  doc: 'Only the default is supported.'
}))

export const confluentKeys: readonly ConfigKey[] = [
  ...s3Keys({ 's3.region': 'us-west-2', 's3.path.style.access.enabled': 'true' }),
  {
    name: 'storage.class',
    type: 'CLASS',
    group: 'Bucket',
    default: storage,
    choices: [storage],
    doc: 'The kind of store.'
  },
  {
    name: 'format.class',
    type: 'CLASS',
    group: 'Format',
    isRequired: true,
    choices: formats,
    doc: 'The format of the objects.'
  },
  {
    name: 's3.compression.type',
    type: 'STRING',
    group: 'Format',
    default: 'none',
    choices: ['none', 'gzip'],
    doc: 'The compression for JsonFormat and ByteArrayFormat.'
  },
  {
    name: 'avro.codec',
    type: 'STRING',
    group: 'Format',
    default: 'null',
    choices: ['null', 'deflate', 'snappy'],
    doc: 'The compression for AvroFormat.'
  },
  {
    name: 'parquet.codec',
    type: 'STRING',
    group: 'Format',
    default: 'snappy',
    choices: ['none', 'gzip', 'snappy'],
    doc: 'The compression for ParquetFormat.'
  },
  {
    name: 'json.decimal.format',
    type: 'STRING',
    group: 'Format',
    default: 'BASE64',
    choices: ['BASE64', 'NUMERIC'],
    doc: 'How JsonFormat writes decimals.'
  },
  {
    name: 'format.bytearray.extension',
    type: 'STRING',
    group: 'Format',
    default: '.bin',
    doc: 'The extension for ByteArrayFormat.'
  },
  {
    name: 'format.bytearray.separator',
    type: 'STRING',
    group: 'Format',
    doc: 'The text after each record in ByteArrayFormat. The default is a line feed.'
  },
  {
    name: 'schema.compatibility',
    type: 'STRING',
    group: 'Format',
    default: 'NONE',
    choices: ['NONE', 'BACKWARD', 'FORWARD', 'FULL'],
    doc: 'With NONE, each schema has its own Avro or Parquet object. Otherwise, an object uses the newest schema among its records, plus any fields that exist only in older records.'
  },
  {
    name: 'behavior.on.null.values',
    type: 'STRING',
    group: 'Format',
    default: 'fail',
    choices: ['fail', 'ignore'],
    doc: 'If set to fail, a tombstone is treated as a bad record. If set to ignore, it is skipped and counted in the status.'
  },
  ...fixed,
  {
    name: 'partitioner.class',
    type: 'CLASS',
    group: 'Directories',
    default: partitioners[0]!,
    choices: partitioners,
    doc: "How the directories below a topic's directory are chosen."
  },
  { name: 'partition.field.name', type: 'LIST', group: 'Directories', doc: 'The fields for FieldPartitioner.' },
  {
    name: 'partition.duration.ms',
    type: 'LONG',
    group: 'Directories',
    default: '-1',
    doc: 'The time span that each directory covers with TimeBasedPartitioner.'
  },
  {
    name: 'path.format',
    type: 'STRING',
    group: 'Directories',
    doc: "The path for TimeBasedPartitioner, such as 'year'=YYYY/'month'=MM. It can use YYYY, MM, dd, HH, mm and ss."
  },
  {
    name: 'timezone',
    type: 'STRING',
    group: 'Directories',
    doc: 'The time zone for directory names and for rotate.schedule.interval.ms.'
  },
  {
    name: 'timestamp.extractor',
    type: 'STRING',
    group: 'Directories',
    default: 'Wallclock',
    choices: ['Wallclock', 'Record', 'RecordField'],
    doc: "The source of a record's time."
  },
  {
    name: 'timestamp.field',
    type: 'STRING',
    group: 'Directories',
    default: 'timestamp',
    doc: 'The field for the RecordField extractor.'
  },
  {
    name: 'file.delim',
    type: 'STRING',
    group: 'Directories',
    default: '+',
    doc: 'The separator between topic, partition and offset in an object name.'
  },
  {
    name: 'filename.offset.zero.pad.width',
    type: 'INT',
    group: 'Directories',
    default: '10',
    min: 0,
    max: 30,
    doc: 'The minimum number of digits used for the offset in an object name.'
  },
  {
    name: 'flush.size',
    type: 'INT',
    group: 'Closing files',
    isRequired: true,
    min: 1,
    doc: "A partition's open objects are closed when they contain this many records in total."
  },
  {
    name: 'rotate.interval.ms',
    type: 'LONG',
    group: 'Closing files',
    default: '-1',
    doc: 'An object is closed when the timestamp of the next record is this much later than the timestamp of the first record in the object.'
  },
  {
    name: 'rotate.schedule.interval.ms',
    type: 'LONG',
    group: 'Closing files',
    default: '-1',
    doc: 'Objects are closed at multiples of this interval, counted from midnight. If this is not set, objects are closed after 10 minutes, or after rotate.interval.ms if that is longer.'
  },
  spoolKey
]

export const confluentTuningKeys: readonly (string | RegExp)[] = [
  'locale',
  'schema.generator.class',
  'retry.backoff.ms',
  'shutdown.timeout.ms',
  'max.write.duration.ms',
  'max.files.scan.limit',
  /^schemas?\.cache\.(?:size|config)$/,
  /^s3\.(?:part\.(?:size|retries)|retry\.backoff\.ms|wan\.mode|http\.send\.expect\.continue|compression\.level|send\.digest)$/,
  /^s3\.elastic\.buffer\./
]
