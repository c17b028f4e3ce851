import { expect, test } from '@jest/globals'
import { describeHost } from '../src/check-command.ts'
import { readHostConfig } from '../src/host/host-config.ts'

const described = (text: string): string[] =>
  describeHost(readHostConfig('f', text, { environment: {}, readFile: () => '' }))
    .split('\n')
    .map((line) => line.trimEnd())

test('summarizes a config file and lists its non-default settings', () => {
  const text = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@10.0.0.1:9093,2@10.0.0.2:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://one.example:9092
controller.listener.names=CONTROLLER
log.dirs=/data/a,/data/b
num.partitions=7
log.retention.hours=168
num.io.threads=99
`
  expect(described(text)).toEqual([
    'node                 1 (broker and controller)',
    'quorum               1@10.0.0.1:9093, 2@10.0.0.2:9093',
    'clients (PLAINTEXT)  *:9092, advertised as one.example:9092',
    'other nodes          *:9093',
    'metrics              http://127.0.0.1:9644/metrics',
    'console              http://127.0.0.1:9644/console/, for clients of PLAINTEXT',
    'records              /data/a, /data/b',
    'metadata             /data/a',
    'num.partitions       7',
    expect.stringMatching(/^warning: .*without effect: num\.io\.threads/)
  ])
})

test('lists every process of a host', () => {
  const text = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@10.0.0.1:19092
listeners=PLAINTEXT://10.0.0.1:9092,CONTROLLER://10.0.0.1:19092
controller.listener.names=CONTROLLER
log.dirs=/data
gregor.processes=2
gregor.memory.max.bytes=1073741824
`
  expect(described(text)).toEqual([
    'node                     1 (broker and controller)',
    'quorum                   1@10.0.0.1:19092',
    'clients (PLAINTEXT)      10.0.0.1:9092, advertised as 10.0.0.1:9092',
    'other nodes              10.0.0.1:19092',
    'metrics                  http://127.0.0.1:9644/metrics',
    'console                  http://127.0.0.1:9644/console/, for clients of PLAINTEXT',
    'records                  /data',
    'metadata                 /data',
    'gregor.processes         2',
    'gregor.memory.max.bytes  1073741824',
    'memory per process       512 MiB',
    'shared rack              10.0.0.1',
    '',
    'node                     2 (broker)',
    'clients (PLAINTEXT)      10.0.0.1:9093, advertised as 10.0.0.1:9093',
    'other nodes              10.0.0.1:19093',
    'records                  /data/brokers/2',
    'metadata                 /data/brokers/2'
  ])
})
