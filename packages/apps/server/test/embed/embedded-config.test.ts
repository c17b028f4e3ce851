import { resolve } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import type { BrokerSettings } from '../../src/embed/broker-settings.ts'
import { embeddedConfig } from '../../src/embed/embedded-config.ts'

const data = { 'log.dirs': ['data'] }

describe('the config of an embedded broker', () => {
  test('needs only a directory, and defaults to a single-broker cluster with no admin port', () => {
    const config = embeddedConfig(data)
    expect(config).toMatchObject({
      nodeId: 1,
      roles: { broker: true, controller: true },
      voters: [{ id: 1, host: '127.0.0.1', port: 19_092 }],
      rpc: { host: '127.0.0.1', port: 19_092 },
      advertised: [{ host: '127.0.0.1', port: 9092 }],
      logDirs: [resolve('data')],
      admin: undefined,
      warnings: []
    })
    expect(config.values['offsets.topic.replication.factor']).toBe(1)
  })

  test('accepts settings of every type and ignores undefined values', () => {
    const settings: BrokerSettings = {
      ...data,
      'node.id': 7,
      listeners: ['PLAINTEXT://127.0.0.1:60000'],
      'auto.create.topics.enable': false,
      'compression.type': 'lz4',
      'num.partitions': undefined,
      'offsets.topic.replication.factor': 2
    }
    const { nodeId, voters, values } = embeddedConfig(settings)
    expect({ nodeId, voters }).toEqual({ nodeId: 7, voters: [{ id: 7, host: '127.0.0.1', port: 50_000 }] })
    expect(values['auto.create.topics.enable']).toBe(false)
    expect(values['compression.type']).toBe('lz4')
    expect(values['num.partitions']).toBe(1)
    expect(values['offsets.topic.replication.factor']).toBe(2)
  })

  test('uses the configured inter-node listener', () => {
    const listeners = ['PLAINTEXT://127.0.0.1:9192', 'PEERS://:9193']
    const config = embeddedConfig({ ...data, listeners, 'controller.listener.names': ['PEERS'] })
    expect(config).toMatchObject({ rpc: { port: 9193 }, voters: [{ id: 1, host: '127.0.0.1', port: 9193 }] })
    expect(config.clientListeners).toHaveLength(1)
  })

  test('describes a multi-broker cluster if the settings mention other nodes', () => {
    const voters = { 'controller.quorum.voters': ['1@10.0.0.1:9093', '2@10.0.0.2:9093'] }
    expect(() => embeddedConfig({ ...data, ...voters })).toThrow(
      /node\.id: is required.*\n.*process\.roles: is required/
    )
  })

  test.each<[unknown, string]>([
    [{}, "settings of startBroker: log.dirs: is required: the data directories, as in ['./data']"],
    [
      { ...data, 'gregor.processes': 2 },
      'gregor.processes: applies only to `gregor server`: startBroker runs a single broker'
    ],
    [
      { 'log.dir': ['data'], 'num.partition': 3 },
      'num.partition: is not a broker config; did you mean num.partitions?'
    ],
    [{ ...data, 'num.partitions': 0 }, 'num.partitions=0: expected a whole number from 1 to 2147483647'],
    [{ ...data, listeners: ['9092'] }, '"9092" is not of the form NAME://host:port, as in PLAINTEXT://:9092']
  ])('rejects %j with an actionable error', (settings, message) => {
    expect(() => embeddedConfig(settings as BrokerSettings)).toThrow(message)
  })
})
