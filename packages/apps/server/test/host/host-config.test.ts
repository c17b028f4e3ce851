import { describe, expect, test } from '@jest/globals'
import { ConfigFileError } from '../../src/config/config-file.ts'
import {
  changeProblem,
  type HostConfig,
  readHostConfig,
  readProcessConfig,
  warnOfCores
} from '../../src/host/host-config.ts'

const sources = {
  environment: { HOST: 'one.example' },
  readFile: (path: string): string => {
    throw new Error(`${path} is not there`)
  }
}

const base = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.quorum.voters': '1@one.example:19092,5@two.example:19092,9@three.example:19092',
  listeners: 'PLAINTEXT://:9092,CONTROLLER://:19092',
  'advertised.listeners': 'PLAINTEXT://one.example:9092',
  'controller.listener.names': 'CONTROLLER',
  'log.dirs': '/data/a,/data/b'
}

function read(settings: Readonly<Record<string, string>>): HostConfig {
  const lines = Object.entries({ ...base, ...settings }).map(([key, value]) => `${key}=${value}`)
  return readHostConfig('f', lines.join('\n'), sources)
}

function refusal(settings: Readonly<Record<string, string>>): string {
  try {
    read(settings)
  } catch (error) {
    if (error instanceof ConfigFileError) return error.message
    throw error
  }
  return 'accepted'
}

const summary = ({ processes }: HostConfig) =>
  processes.map(({ config }) => ({
    id: config.nodeId,
    roles: Object.entries(config.roles).flatMap(([role, has]) => (has ? [role] : [])),
    clients: config.clientListeners.map(({ port }) => port),
    advertised: config.advertised.map(({ host, port }) => `${host}:${port}`),
    peers: `${config.advertisedRpc.host}:${config.advertisedRpc.port}`,
    folders: [...config.logDirs, config.metadataDir]
  }))

test('only the first process on a host joins the quorum automatically', () => {
  const key = 'controller.quorum.auto.join.enable'
  const { processes } = read({ 'gregor.processes': '2', [key]: 'true' })
  expect(processes.map(({ config }) => config.values[key])).toEqual([true, false])
})

test('gregor.processes: the first process runs the configured node, and the others each run an additional broker', () => {
  expect(summary(read({ 'gregor.processes': '3' }))).toEqual([
    {
      id: 1,
      roles: ['broker', 'controller'],
      clients: [9092],
      advertised: ['one.example:9092'],
      peers: 'one.example:19092',
      folders: ['/data/a', '/data/b', '/data/a']
    },
    {
      id: 2,
      roles: ['broker'],
      clients: [9093],
      advertised: ['one.example:9093'],
      peers: 'one.example:19093',
      folders: ['/data/a/brokers/2', '/data/b/brokers/2', '/data/a/brokers/2']
    },
    {
      id: 3,
      roles: ['broker'],
      clients: [9094],
      advertised: ['one.example:9094'],
      peers: 'one.example:19094',
      folders: ['/data/a/brokers/3', '/data/b/brokers/3', '/data/a/brokers/3']
    }
  ])
})

test("a single process uses the file's config unchanged", () => {
  for (const settings of [{}, { 'gregor.processes': '1' }]) {
    const { file, processes, warnings } = read(settings)
    expect(processes).toHaveLength(1)
    expect(processes[0]!.config).toBe(file)
    expect([file.rack, file.values['gregor.memory.max.bytes'], warnings]).toEqual([undefined, 512 * 1024 * 1024, []])
  }
})

test('gregor.processes.id.step: avoids id collisions in existing clusters', () => {
  const { processes } = read({ 'gregor.processes': '3', 'gregor.processes.id.step': '100' })
  expect(processes.map(({ config }) => config.nodeId)).toEqual([1, 101, 201])
})

describe('the ports of additional processes', () => {
  test.each([
    ['are consecutive', ':9092', ':19092', [9092, 9093, 9094]],
    ["are spaced apart to avoid collisions with Kafka's default ports", ':9092', ':9093', [9092, 9094, 9096]],
    [
      'are spread out if the client port and the inter-node port differ by less than 100',
      ':9092',
      ':9190',
      [9092, 9095, 9098]
    ],
    ['are assigned for an IPv6 address', '[::1]:9092', '[::1]:19092', [9092, 9093, 9094]]
  ])('%s', (_, clients, peers, expected) => {
    const { processes } = read({
      listeners: `PLAINTEXT://${clients},CONTROLLER://${peers}`,
      'gregor.processes': '3'
    })
    expect(processes.map(({ config }) => config.clientListeners[0]!.port)).toEqual(expected)
    const all = processes.flatMap(({ config }) => [config.rpc.port, ...config.clientListeners.map(({ port }) => port)])
    expect(new Set(all).size).toBe(6)
  })

  test('do not depend on the number of processes', () => {
    const listeners = 'PLAINTEXT://:9092,SSL://:9094,CONTROLLER://:9093'
    const protocols = 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT'
    const portsOf = (count: number) =>
      read({
        listeners,
        'listener.security.protocol.map': protocols,
        'gregor.processes.id.step': '10',
        'gregor.processes': String(count)
      }).processes.map(({ config }) => config.clientListeners.map(({ port }) => port))
    expect(portsOf(50).slice(0, 2)).toEqual(portsOf(2))
  })

  test('are assigned even if the broker has no inter-node listener', () => {
    const { processes } = read({
      'process.roles': 'broker',
      'node.id': '2',
      listeners: 'PLAINTEXT://:9092',
      'gregor.processes': '2'
    })
    expect(processes.map(({ config }) => config.advertisedRpc)).toEqual([
      { host: 'one.example', port: 19_092 },
      { host: 'one.example', port: 19_093 }
    ])
  })
})

test("processes share the host's memory limit, metrics endpoint and rack", () => {
  const gibibyte = 1024 ** 3
  const of = (settings: Readonly<Record<string, string>>) =>
    read({ 'gregor.processes': '2', ...settings }).processes.map(({ config: { values, rack, admin } }) => [
      values['gregor.memory.max.bytes'] / gibibyte,
      rack,
      admin?.port
    ])
  expect(of({ 'gregor.memory.max.bytes': String(gibibyte), 'broker.rack': 'zone-a' })).toEqual([
    [0.5, 'zone-a', 9644],
    [0.5, 'zone-a', 9644]
  ])
  expect(of({ 'admin.port': '-1' })).toEqual([
    [0.5, 'one.example', undefined],
    [0.5, 'one.example', undefined]
  ])
})

test('a setting that names directories is mapped to the corresponding directories of each process', () => {
  const { processes } = read({
    'gregor.processes': '2',
    'metadata.log.dir': '/fast',
    'cordoned.log.dirs': '/data/b'
  })
  expect(processes.map(({ config }) => [config.metadataDir, config.values['cordoned.log.dirs']])).toEqual([
    ['/fast', ['/data/b']],
    ['/fast/brokers/2', ['/data/b/brokers/2']]
  ])
})

test.each([
  [
    { 'controller.quorum.voters': '1@a:1,2@b:1,3@c:1' },
    'gregor.processes.id.step=10 on all hosts: this host then uses the ids 1, 11'
  ],
  [{ listeners: 'PLAINTEXT://:0,CONTROLLER://:19092' }, 'listeners=PLAINTEXT://:0,CONTROLLER://:19092: has port 0'],
  [{ listeners: 'PLAINTEXT://:65534,CONTROLLER://:19092', 'gregor.processes': '3' }, 'use a port no higher than 65533'],
  [{ 'gregor.memory.max.bytes': '300000000' }, 'which need at least 402653184'],
  [{ 'admin.port': '0' }, 'admin.port=0: must be a port, or -1'],
  [
    { 'process.roles': 'controller', listeners: 'CONTROLLER://:19092', 'advertised.listeners': '' },
    'a controller-only node runs as one process'
  ],
  [{ 'gregor.processes': '101' }, 'gregor.processes=101: expected a whole number from 1 to 100']
])('%j is rejected on a multi-process host, and the error suggests a fix', (settings, message) => {
  expect(refusal({ 'gregor.processes': '2', ...settings })).toContain(message)
})

test('a process rebuilds the same config from the resolved properties that it receives', () => {
  const { processes } = read({
    'config.providers': 'env',
    'config.providers.env.class': 'EnvVarConfigProvider',
    'advertised.listeners': 'PLAINTEXT://${env:HOST}:9092',
    'gregor.processes': '2'
  })
  for (const { config, properties } of processes) {
    const handed = JSON.parse(JSON.stringify(properties)) as typeof properties
    const { environment: _, ...elsewhere } = sources
    expect(readProcessConfig('f', handed, { environment: {}, ...elsewhere })).toEqual(config)
  }
})

test.each([
  [{ 'num.partitions': '3', 'gregor.processes': '4' }, undefined],
  [{ 'gregor.processes': '1' }, undefined],
  [{ 'gregor.processes.id.step': '100' }, 'the process ids change'],
  [{ 'admin.port': '9000' }, 'the admin port changes'],
  [{ listeners: 'PLAINTEXT://:9093,CONTROLLER://:19092' }, "broker 1 would get another broker's port"]
])('a rolling restart that applies the config %j reports this problem: %s', (settings, problem) => {
  const now = { 'gregor.processes': '2' }
  expect(changeProblem(read(now), read({ ...now, ...settings }))).toBe(problem)
})

test('a host gets a warning if it runs more processes than it has cores', () => {
  const host = read({ 'gregor.processes': '3' })
  expect(warnOfCores(host, 3)).toEqual([])
  expect(warnOfCores(host, 2)).toEqual([expect.stringContaining('is 3, more than the available cores (2)')])
})
