import { describe, expect, test } from '@jest/globals'
import { type NodeConfig, readNodeConfig } from '../../src/config/node-config.ts'

const node = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:9093
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER`
const on = 'remote.log.storage.system.enable=true'
const bucket = 'gregor.tier.bucket=cold'
const endpoint = 'gregor.tier.endpoint=http://127.0.0.1:8333'
const read = (...lines: string[]): NodeConfig => readNodeConfig('f', [node, ...lines].join('\n'))

describe('the bucket settings', () => {
  test('require only a bucket name and an endpoint', () => {
    expect(read(on, bucket, endpoint)).toMatchObject({
      warnings: [],
      values: { 'remote.log.storage.system.enable': true }
    })
  })

  test('may be missing from a Kafka config file, in which case tiered storage is disabled and a warning is logged', () => {
    const { warnings, values } = read(on, 'remote.log.storage.manager.class.name=io.example.Plugin')
    expect(values['remote.log.storage.system.enable']).toBe(false)
    expect(warnings).toContainEqual(expect.stringContaining('is ignored without gregor.tier.bucket'))
  })

  test('cause a warning if tiered storage is not enabled', () => {
    expect(read(bucket).warnings).toEqual([`gregor.tier.bucket has no effect without ${on}`])
  })

  test.each([
    [[bucket], 'the URL of the object store'],
    [[endpoint], 'the name of an existing bucket'],
    [[endpoint, 'gregor.tier.bucket=s3://cold'], 'without s3://'],
    [[bucket, `${endpoint}/cold`], 'a URL without a path'],
    [[bucket, `${endpoint}99999`], 'the URL of the object store'],
    [[bucket, endpoint, 'gregor.tier.prefix=a/../b'], 'must not contain . or ..'],
    [[bucket, endpoint, 'gregor.tier.access.key.id=k'], 'is required with gregor.tier.access.key.id'],
    [
      [
        bucket,
        endpoint,
        'gregor.tier.access.key.id=k',
        'gregor.tier.secret.access.key=s',
        'gregor.tier.credentials=instance'
      ],
      'remove one'
    ]
  ])('are rejected for %j', (lines, message) => {
    expect(() => read(on, ...lines)).toThrow(message)
  })
})
