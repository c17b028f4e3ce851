import { expect, test } from '@jest/globals'
import { checkConfig, configOf } from '../../../src/config/index.ts'
import { endpointOf } from '../../../src/connectors/file-sink/s3-keys.ts'

const bucket = {
  name: 'lake',
  topics: 'orders',
  's3.bucket.name': 'lake',
  'aws.access.key.id': 'id',
  'aws.secret.access.key': 'secret'
}
const short = { ...bucket, 'connector.class': 's3-sink' }
const confluent = {
  ...bucket,
  'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
  'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
  'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat',
  'flush.size': '3'
}
const timeBased = {
  ...confluent,
  'partitioner.class': 'io.confluent.connect.storage.partitioner.TimeBasedPartitioner',
  'partition.duration.ms': '3600000',
  'path.format': "'year'=YYYY/'month'=MM",
  timezone: 'Etc/UTC'
}
const problemsOf = (config: object) =>
  checkConfig(new Map(Object.entries(config))).map(({ key, isWarning }) => (isWarning ? `warning ${key}` : key))

test("accepts a typical config for Confluent's connector, and warns about keys that have no effect", () => {
  expect(problemsOf(short)).toEqual([])
  const usual = {
    ...timeBased,
    locale: 'en',
    's3.part.size': '5242880',
    'schema.compatibility': 'NONE',
    'parquet.codec': 'gzip'
  }
  expect(problemsOf(usual).sort()).toEqual(['warning locale', 'warning parquet.codec', 'warning s3.part.size'])
})

test.each([
  ['store.url', 'https://user:secret@s3.example.com', short],
  ['store.url', 'https://s3.example.com/lake', short],
  ['s3.region', 'example.com/', short],
  ['s3.bucket.name', 's3://lake', short],
  ['topics.dir', 'a/../../other-bucket', short],
  ['timezone', 'Mars/Olympus', { ...short, 'partition.by': 'day' }],
  ['timestamp.field', 'at', short],
  ['csv.delimiter', ';', short],
  ['compression', 'snappy', { ...short, format: 'csv' }],
  ['s3.credentials.provider.class', 'InstanceProfileCredentialsProvider', confluent],
  ['s3.ssea.name', 'rot13', confluent],
  ['s3.sse.kms.key.id', 'alias/lake', short],
  ['s3.credentials.provider.sts.role.external.id', 'shop', short],
  ['aws.secret.access.key', '', short],
  ['store.kafka.keys', 'true', confluent],
  ['file.delim', '/', confluent],
  ['path.format', 'YYYY/MMMM', timeBased],
  ['path.format', 'year=YYYY', timeBased],
  ['partition.duration.ms', '-1', timeBased],
  ['timezone', '', timeBased]
])('rejects %s=%s and names the key', (key, value, config) => {
  expect(problemsOf({ ...config, [key]: value })).toEqual([key])
})

test.each([
  [short, 'https://s3.us-east-1.amazonaws.com'],
  [confluent, 'https://s3.us-west-2.amazonaws.com'],
  [{ ...short, 's3.region': 'cn-north-1' }, 'https://s3.cn-north-1.amazonaws.com.cn']
])("derives AWS's endpoint from the region (%#)", (config, url) => {
  expect(endpointOf(configOf(config).config)).toBe(url)
})
