import { resolve } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { ConfigFileError } from '../../src/config/config-file.ts'
import { readNodeConfig } from '../../src/config/node-config.ts'

const combined = `process.roles=broker,controller
node.id=2
controller.quorum.voters=1@127.0.0.1:19092,2@127.0.0.1:19093,3@127.0.0.1:19094
listeners=PLAINTEXT://127.0.0.1:9093,CONTROLLER://127.0.0.1:19093
advertised.listeners=PLAINTEXT://broker-two.example:9093
controller.listener.names=CONTROLLER
log.dirs=/data/a,/data/b
`

function problemsOf(text: string): string[] {
  try {
    readNodeConfig('server.properties', text)
  } catch (error) {
    if (error instanceof ConfigFileError) return error.message.split('\n')
    throw error
  }
  return []
}

describe('node config', () => {
  test("addresses and directories are read from a combined KRaft node's config file", () => {
    const config = readNodeConfig('server.properties', combined)
    expect(config).toMatchObject({
      nodeId: 2,
      rpc: { host: '127.0.0.1', port: 19_093 },
      clientListeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9093 }],
      advertised: [{ name: 'PLAINTEXT', host: 'broker-two.example', port: 9093, securityProtocol: 'PLAINTEXT' }],
      logDirs: ['/data/a', '/data/b'],
      metadataDir: '/data/a',
      admin: { host: '127.0.0.1', port: 9645 },
      warnings: []
    })
    expect(config.voters.map(({ id, port }) => [id, port])).toEqual([
      [1, 19_092],
      [2, 19_093],
      [3, 19_094]
    ])
  })

  test.each([
    ['localhost', '10.0.0.7', true],
    ['127.0.0.1', '10.0.0.7', true],
    ['broker-two', '10.0.0.7', false],
    ['localhost', '127.0.0.1', false]
  ])('a broker advertises %s and has a peer at %s (loopback warning expected: %s)', (advertised, other, warns) => {
    const text = combined.replace('broker-two.example', advertised).replace('1@127.0.0.1', `1@${other}`)
    const found = readNodeConfig('server.properties', text).warnings.filter((line) =>
      line.includes('advertised.listeners')
    )
    expect(found).toHaveLength(warns ? 1 : 0)
  })

  test('node.id, broker.id: either key sets the node id', () => {
    const older = combined.replace('node.id=2', 'broker.id=3')
    expect([readNodeConfig('f', combined).nodeId, readNodeConfig('f', older).nodeId]).toEqual([2, 3])
  })

  test('log.dir: is the data directory if log.dirs is not set', () => {
    const { logDirs, metadataDir } = readNodeConfig('f', combined.replace('log.dirs=/data/a,/data/b', 'log.dir=/one'))
    expect([logDirs, metadataDir]).toEqual([['/one'], '/one'])
  })

  test.each([
    ['a space after the comma', '/a, /b', ['/a', '/b']],
    ['a trailing slash', '/a/', ['/a']],
    ['a relative path', 'd/data,~/x', [resolve('d/data'), resolve('~/x')]]
  ])('log.dirs: accepts %s', (_, value, directories) => {
    const text = combined.replace('/data/a,/data/b', value)
    expect(readNodeConfig('f', text)).toMatchObject({ logDirs: directories, metadataDir: directories[0] })
  })

  test.each([
    ['/a,/a', 'lists /a twice'],
    ['/a,/a/', 'lists /a twice'],
    ['/a,', 'expected a comma-separated list']
  ])('log.dirs: %s is rejected', (value, message) => {
    expect(problemsOf(combined.replace('/data/a,/data/b', value))).toEqual([expect.stringContaining(message)])
  })

  test("cordoned.log.dirs: must be either * or a list of this node's log directories", () => {
    const problems = (dirs: string): string[] => problemsOf(`${combined}cordoned.log.dirs=${dirs}\n`)
    expect(['', '/data/b', '/data/a,/data/b', '*'].flatMap(problems)).toEqual([])
    expect(problems('/data/c').join()).toContain("contains /data/c, but the broker's log dirs are /data/a, /data/b")
    expect(problems('*,/data/a').join()).toContain('* means all log dirs and must be the only entry')
  })

  test('all problems in a file are reported together, without duplicates', () => {
    const text = combined.replace('node.id=2', 'node.id=two').replace('controller.listener.names=CONTROLLER', '')
    expect(problemsOf(`${text}num.partitions=0\n`)).toEqual([
      expect.stringContaining('node.id=two: expected'),
      expect.stringContaining('num.partitions=0: expected'),
      expect.stringContaining('controller.listener.names: is required')
    ])
  })

  test('admin.listener: sets the address of the admin port', () => {
    expect(readNodeConfig('f', `${combined}admin.listener=10.0.0.1\n`).admin).toMatchObject({
      host: '10.0.0.1',
      port: 9645
    })
  })

  test("listener.security.protocol.map: a client listener can use any of Kafka's protocols", () => {
    const map = (protocol: string): string =>
      `${combined}listener.security.protocol.map=PLAINTEXT:${protocol},CONTROLLER:PLAINTEXT\n`
    expect(problemsOf(map('PLAINTEXT'))).toEqual([])
    expect(problemsOf(map('SASL_SSL'))[0]).toContain('sasl.enabled.mechanisms')
    const { clientListeners, advertised, warnings } = readNodeConfig('f', map('SSL'))
    expect([clientListeners[0]!.securityProtocol, advertised[0]!.securityProtocol]).toEqual(['SSL', 'SSL'])
    expect(warnings).toEqual([
      expect.stringMatching(/nodes communicate in plaintext.*Set CONTROLLER:SSL in listener\.security\.protocol\.map/)
    ])
  })

  test('every listener needs a protocol, except for the two default listeners of a plaintext cluster', () => {
    const named = (names: string, map: string): string[] =>
      problemsOf(
        combined
          .replace('listeners=PLAINTEXT', `listeners=${names}`)
          .replace('advertised.listeners=PLAINTEXT', `advertised.listeners=${names}`) + map
      )
    expect(named('PLAINTEXT', 'listener.security.protocol.map=OTHER:PLAINTEXT')).toEqual([])
    expect(named('EXTERNAL', '')).toEqual([
      expect.stringContaining('needs an entry for the listener EXTERNAL, as in EXTERNAL:PLAINTEXT')
    ])
    expect(named('EXTERNAL', 'listener.security.protocol.map=EXTERNAL:TLS')).toContainEqual(
      expect.stringContaining('has EXTERNAL:TLS; valid protocols are PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL')
    )
    expect(named('EXTERNAL', 'listener.security.protocol.map=EXTERNAL:SSL')).toContainEqual(
      expect.stringContaining('needs an entry for the listener CONTROLLER')
    )
  })

  test('listener.security.protocol.map: connections between nodes can use TLS or plaintext, but not SASL', () => {
    const map = (protocol: string): string =>
      `${combined}listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:${protocol}\n`
    const { peerListener, warnings } = readNodeConfig('f', map('SSL'))
    expect(peerListener).toEqual({ name: 'CONTROLLER', securityProtocol: 'SSL' })
    expect(warnings).toEqual([expect.stringMatching(/every certificate that the trust store of CONTROLLER trusts/)])
    for (const protocol of ['SASL_SSL', 'SASL_PLAINTEXT']) {
      expect(problemsOf(map(protocol))).toEqual([
        expect.stringMatching(`has CONTROLLER:${protocol}, .* use CONTROLLER:SSL, or use CONTROLLER:PLAINTEXT`)
      ])
    }
  })

  test('a key that refers to a nonexistent listener causes a warning', () => {
    const text = `${combined}listener.name.plaintext.num.network.threads=5\nlistener.name.outside.num.network.threads=5\n`
    expect(readNodeConfig('f', text).warnings).toEqual([
      expect.stringContaining('without effect: listener.name.plaintext.num.network.threads'),
      expect.stringMatching(/^listener\.name\.outside\..* has no effect: .* are listener\.name\.plaintext\.…/)
    ])
  })

  test("Kafka 4's sample config file creates a single-node quorum, because the node is its own bootstrap server", () => {
    const sample = `process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
num.network.threads=3
num.io.threads=8
socket.send.buffer.bytes=102400
socket.receive.buffer.bytes=102400
socket.request.max.bytes=104857600
log.dirs=/tmp/kraft-combined-logs
num.partitions=1
num.recovery.threads.per.data.dir=1
offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
log.retention.hours=168
log.segment.bytes=1073741824
log.retention.check.interval.ms=300000
`
    const config = readNodeConfig('server.properties', sample)
    expect(config.voters).toEqual([{ id: 1, host: 'localhost', port: 9093 }])
    expect(config.advertised).toEqual([
      { name: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 'PLAINTEXT' }
    ])
    // A single warning lists the settings that have no effect. Settings that are at their default value are omitted.
    expect(config.warnings).toEqual([expect.stringMatching(/without effect: .*num\.recovery\.threads\.per\.data\.dir/)])
    expect(config.warnings[0]).not.toContain('num.io.threads')
  })

  test('a node that is not in the voter list joins the quorum, and logs a warning unless it is a broker-only node', () => {
    const outsider = combined.replace('node.id=2', 'node.id=7')
    expect(readNodeConfig('f', outsider)).toMatchObject({
      nodeId: 7,
      roles: { broker: true, controller: true },
      admin: { port: 9647 },
      warnings: ['node 7 is not in controller.quorum.voters, so it joins the quorum as an observer']
    })
    const broker = readNodeConfig('f', outsider.replace('broker,controller', 'broker'))
    expect([broker.roles, broker.warnings]).toEqual([{ broker: true, controller: false }, []])
  })

  test('a controller does not need a client listener', () => {
    const controller = combined
      .replace('broker,controller', 'controller')
      .replace('PLAINTEXT://127.0.0.1:9093,', '')
      .replace('advertised.listeners=PLAINTEXT://broker-two.example:9093\n', '')
    expect(readNodeConfig('f', controller)).toMatchObject({
      roles: { broker: false, controller: true },
      clientListeners: [],
      advertised: [],
      advertisedRpc: { host: '127.0.0.1', port: 19_093 }
    })
  })

  test('a node discovers the quorum through its bootstrap servers, and uses its advertised listener as its address', () => {
    const joiner = combined
      .replace(/controller\.quorum\.voters=.*/, 'controller.quorum.bootstrap.servers=10.0.0.1:9093,10.0.0.2:9093')
      .replace('broker-two.example:9093', 'broker-two.example:9093,CONTROLLER://broker-two.example:19093')
    expect(readNodeConfig('f', joiner)).toMatchObject({
      voters: [],
      bootstrapServers: [
        { host: '10.0.0.1', port: 9093 },
        { host: '10.0.0.2', port: 9093 }
      ],
      advertisedRpc: { host: 'broker-two.example', port: 19_093 }
    })
  })

  describe('a broker without an inter-node listener', () => {
    const broker = `process.roles=broker
node.id=2
controller.quorum.bootstrap.servers=controller.example:9093
listeners=OUTSIDE://:9094,INSIDE://10.0.0.2:9092
advertised.listeners=OUTSIDE://public.example:9094,INSIDE://two.example:9092
listener.security.protocol.map=OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT
controller.listener.names=CONTROLLER
`

    test('inter.broker.listener.name: selects the client listener from which the inter-node address is derived', () => {
      expect(readNodeConfig('f', `${broker}inter.broker.listener.name=INSIDE\n`)).toMatchObject({
        rpc: { host: '10.0.0.2', port: 19_092 },
        advertisedRpc: { host: 'two.example', port: 19_092 }
      })
      expect(readNodeConfig('f', broker)).toMatchObject({
        rpc: { host: '', port: 19_094 },
        advertisedRpc: { host: 'public.example', port: 19_094 }
      })
    })

    test('gets one warning that explains how to choose the port', () => {
      expect(readNodeConfig('f', broker).warnings).toEqual([
        expect.stringMatching(
          /this broker uses 19094\. To choose another port, add CONTROLLER:\/\/HOST:PORT to listeners$/
        )
      ])
    })

    test('uses an inter-node port below the client port if a port above it would be out of range', () => {
      const high = broker.replaceAll('9094', '60000')
      expect(readNodeConfig('f', high).rpc.port).toBe(50_000)
    })
  })

  test.each([
    ['localhost:19093', true],
    ['127.0.0.1:19093', true],
    ['another.example:19093', false],
    ['localhost:9999', false]
  ])('a controller forms its own quorum only if it is its own bootstrap server (%s: %s)', (server, alone) => {
    const text = combined.replace(/controller\.quorum\.voters=.*/, `controller.quorum.bootstrap.servers=${server}`)
    const { voters, bootstrapServers } = readNodeConfig('f', text)
    expect([voters.length, bootstrapServers.length]).toEqual(alone ? [1, 0] : [0, 1])
  })

  test('a broker is not a voter even if the controller has the same port as its own listener', () => {
    const broker = combined
      .replace('broker,controller', 'broker')
      .replace(/controller\.quorum\.voters=.*/, 'controller.quorum.bootstrap.servers=localhost:19093')
    expect(readNodeConfig('f', broker)).toMatchObject({ voters: [], bootstrapServers: [{ port: 19_093 }] })
  })

  test('IPv6 addresses are accepted with or without brackets, as in Kafka', () => {
    const hosts = ['[::1]', '::1', '[2001:db8::1]', '2001:db8::1', '[fe80::1%eth0]', '::']
    const found = hosts.map((host) => {
      const text = combined.replace('PLAINTEXT://127.0.0.1:9093', `PLAINTEXT://${host}:9093`)
      return readNodeConfig('f', text).clientListeners[0]
    })
    expect(found.map((listener) => listener!.host)).toEqual([
      '::1',
      '::1',
      '2001:db8::1',
      '2001:db8::1',
      'fe80::1%eth0',
      '::'
    ])
  })

  test('the warning for an unknown key includes the line number and the closest known key', () => {
    expect(readNodeConfig('f', `${combined}num.partition=3\n`).warnings).toEqual([
      'f:8: unknown key num.partition is ignored; did you mean num.partitions?'
    ])
  })

  test("the keys of Kafka's tiered storage plugins are reported as having no effect, and not as unknown", () => {
    const names = [
      'remote.log.metadata.topic.min.isr',
      'rlmm.config.remote.log.metadata.topic.min.isr',
      'rsm.config.dir'
    ]
    expect(readNodeConfig('f', combined + names.map((name) => `${name}=1\n`).join('')).warnings).toEqual([
      expect.stringContaining(`without effect: ${names.join(', ')} (`)
    ])
  })

  test('a key for an unsupported feature causes a warning unless the key has its default value', () => {
    const text = `${combined}transaction.two.phase.commit.enable=true\nssl.client.auth=none\nssl.keystore.location=\n`
    expect(readNodeConfig('f', text).warnings).toEqual([
      expect.stringMatching(
        /^f:8: transaction\.two\.phase\.commit\.enable is ignored: two-phase commit is not supported yet/
      )
    ])
  })

  test('a duplicate key causes a warning, and the last value wins', () => {
    const config = readNodeConfig('f', `${combined}num.partitions=3\nnum.partitions=4\n`)
    expect(config.values['num.partitions']).toBe(4)
    expect(config.warnings).toEqual(['f:9: num.partitions is set more than once; this line takes effect'])
  })

  test('the error for each invalid value includes the file, line, key, value and allowed values', () => {
    expect(problemsOf(`${combined}num.partitions=many\nauto.create.topics.enable=yes\n`)).toEqual([
      'server.properties:8: num.partitions=many: expected a whole number from 1 to 2147483647',
      'server.properties:9: auto.create.topics.enable=yes: expected true or false'
    ])
  })

  test.each([
    [
      'process.roles=broker,controller',
      '',
      /process\.roles: is required: use "broker" or "controller", or "broker,controller" for both roles/
    ],
    [
      'process.roles=broker,controller',
      'process.roles=broker\ncontroller.quorum.auto.join.enable=true',
      /controller\.quorum\.auto\.join\.enable=true: requires the controller role/
    ],
    [
      'process.roles=broker,controller',
      'process.roles=controller',
      /listeners=.*: has PLAINTEXT, but a controller-only node does not serve Kafka clients/
    ],
    [
      'controller.quorum.voters=1@127.0.0.1:19092,2@127.0.0.1:19093,3@127.0.0.1:19094',
      'controller.quorum.bootstrap.servers=10.0.0.1',
      /:3: controller\.quorum\.bootstrap\.servers=10\.0\.0\.1: "10\.0\.0\.1" is not of the form host:port/
    ],
    ['controller.listener.names=CONTROLLER', '', /controller\.listener\.names: is required/],
    [
      ',CONTROLLER://127.0.0.1:19093',
      '',
      /:4: listeners=.*: needs an entry CONTROLLER for the other nodes \(controller\.listener\.names\), as in CONTROLLER:\/\/:9093/
    ],
    [
      'PLAINTEXT://127.0.0.1:9093,CONTROLLER://127.0.0.1:19093',
      'PLAINTEXT://0.0.0.0:9093,CONTROLLER://:9093',
      /lists port 9093 twice/
    ],
    [
      'process.roles=broker,controller',
      'process.roles=broker',
      /:1: process\.roles=broker: node 2 is in controller\.quorum\.voters and therefore also needs the controller role/
    ],
    ['2@127.0.0.1:19093', '2@127.0.0.1', /"2@127\.0\.0\.1" is not of the form id@host:port/],
    [
      'PLAINTEXT://127.0.0.1:9093,',
      'PLAINTEXT://127.0.0.1,',
      /"PLAINTEXT:\/\/127\.0\.0\.1" is not of the form NAME:\/\/host:port/
    ],
    ['PLAINTEXT://127.0.0.1:9093,', 'SSL://127.0.0.1:9093,', /needs an entry for the listener CONTROLLER/],
    ['broker-two.example', '0.0.0.0', /not an address that a client could connect to/]
  ])('replacing %s with "%s" prevents startup', (from, to, expected) => {
    expect(problemsOf(combined.replace(from, to)).join('\n')).toMatch(expected)
  })
})
