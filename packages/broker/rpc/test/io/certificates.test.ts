// Tests mutual TLS between nodes. Clients that are not nodes must be rejected, even if their certificates were signed
// by the same CA as the nodes' certificates.
import { copyFileSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import { afterAll, afterEach, describe, expect, test } from '@jest/globals'
import { type Logger, noMetrics, silentLogger } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { ListenerTls, tryParameters } from '@gregor/tls'
import { CertificateAuthority } from '../../../../../test/support/brokers/certificates.ts'
import {
  type PeerConnection,
  type PeerHandlers,
  type PeerSecurity,
  type RefusedClient,
  whyRefusedByNodes
} from '../../src/index.ts'
import { cleanUp, collect, connectTo, deferred, startNode } from '../support/nodes.ts'

const authority = new CertificateAuthority()
const strangers = new CertificateAuthority('Strangers')
const node = authority.issue('/CN=node').file
const alice = authority.issue('/CN=alice').file
afterAll(() => {
  authority.remove()
  strangers.remove()
})
afterEach(cleanUp)

/** `nodes` corresponds to super.users. If undefined, every certificate from the CA is accepted as a node. */
async function securedBy(
  file: string,
  options: {
    readonly nodes?: string[] | undefined
    readonly checksHost?: boolean
    readonly allowsPlaintext?: boolean
    readonly logger?: Logger
  } = {}
): Promise<PeerSecurity> {
  const nodes = 'nodes' in options ? options.nodes && new Set(options.nodes) : new Set<string>()
  const values = { 'ssl.keystore.location': file, 'ssl.truststore.location': authority.file }
  const tls = await ListenerTls.open({
    listener: 'CONTROLLER',
    values: parseBrokerConfig(new Map(Object.entries({ ...values, 'ssl.client.auth': 'required' }))).config.values,
    fileSystem: {
      readFile,
      stat: async (path) => {
        const { size, mtimeMs } = await stat(path)
        return { size, modifiedMs: mtimeMs, folder: false }
      }
    },
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    logger: options.logger ?? silentLogger,
    metrics: noMetrics,
    tryParameters,
    refuseNew: (next, of) => whyRefusedByNodes(next, { tls: of, nodes })
  })
  const { checksHost = true, allowsPlaintext = false } = options
  return { tls, nodes, checksHost, allowsPlaintext }
}

/** Returns a logger and the lines that it has logged. */
function recording(): { readonly logger: Logger; readonly lines: string[] } {
  const lines: string[] = []
  const log = (_: object, message: string): void => void lines.push(message)
  const logger: Logger = { trace: log, debug: () => {}, info: log, warn: log, error: log, child: () => logger }
  return { logger, lines }
}

const ping = (connection: PeerConnection): Promise<unknown> =>
  connection.ping({ deadlineMs: 10_000 }).then(
    ({ nodeId }) => nodeId,
    (error: unknown) => error
  )

/**
 * One function for each service on the port. Each function makes a call and resolves when the call completes, whether
 * or not it succeeds.
 */
const services: Readonly<Record<string, (connection: PeerConnection) => Promise<unknown>>> = {
  raft: async (connection) => {
    const stream = connection.raft()
    stream.send([])
    return (await collect(stream).ended).message
  },
  session: async (connection) => {
    const stream = connection.session()
    stream.send({})
    return (await collect(stream).ended).message
  },
  follow: async (connection) => {
    const stream = connection.follow()
    stream.send({})
    return (await collect(stream).ended).message
  },
  call: (connection) => connection.call({}, { deadlineMs: 10_000 }).catch((error: unknown) => error),
  ping
}

describe('nodes with certificates', () => {
  test('can use every service', async () => {
    const asked: string[] = []
    const handlers: Partial<PeerHandlers> = {
      raft: (stream) => (asked.push('raft'), stream.listen({ onMessage: () => stream.close(), onEnd: () => {} })),
      session: (stream) => (asked.push('session'), stream.listen({ onMessage: () => stream.close(), onEnd: () => {} })),
      follow: (stream) => (asked.push('follow'), stream.listen({ onMessage: () => stream.close(), onEnd: () => {} })),
      call: async () => (asked.push('call'), {})
    }
    const { port } = await startNode({ nodeId: 1, handlers, security: await securedBy(node) })
    const connection = connectTo({ from: 2, to: 1, port, security: await securedBy(authority.issue('/CN=node').file) })
    for (const use of Object.values(services)) await use(connection)
    expect(asked).toEqual(['raft', 'session', 'follow', 'call'])
    expect(await ping(connection)).toBe(1)
  })

  test('may have different names if super.users lists them, or if names are not checked', async () => {
    const other = authority.issue('/CN=other').file
    for (const nodes of [['User:CN=node', 'User:CN=other'], undefined]) {
      const { port } = await startNode({ nodeId: 1, security: await securedBy(node, { nodes }) })
      expect(await ping(connectTo({ from: 2, to: 1, port, security: await securedBy(other, { nodes }) }))).toBe(1)
    }
  })

  test.each([
    [
      'a client of the cluster',
      () => securedBy(alice, { nodes: ['User:CN=node'] }),
      /User:CN=alice, which is not a node/
    ],
    [
      'a client with a certificate from another CA',
      () => securedBy(strangers.issue('/CN=node').file),
      /is not signed by any/
    ],
    [
      'a node with a server-only certificate',
      () => securedBy(authority.issue('/CN=node', { usage: 'serverAuth' }).file),
      /is not valid for client authentication/
    ]
  ])('all services reject %s and log the reason', async (_, stranger, why) => {
    const used: string[] = []
    const handlers = Object.fromEntries(
      ['raft', 'session', 'follow', 'call'].map((name) => [name, () => void used.push(name)])
    ) as unknown as PeerHandlers
    const refused: RefusedClient[] = []
    const security = await securedBy(node)
    const onRefusedClient = (client: RefusedClient): void => void refused.push(client)
    const { port } = await startNode({ nodeId: 1, handlers, security, onRefusedClient })
    const connection = connectTo({ from: 2, to: 1, port, security: await stranger() })
    for (const [name, use] of Object.entries(services)) {
      expect([name, String(await use(connection))]).toEqual([name, expect.stringMatching(/node 1 at .*(failed|broke)/)])
    }
    expect(used).toEqual([])
    expect(refused.length).toBeGreaterThanOrEqual(Object.keys(services).length)
    for (const { client, what } of refused) {
      expect(client).toMatch(/^127\.0\.0\.1:\d+$/)
      expect(what).toMatch(why)
    }
  })

  test('reject plaintext clients and clients without a certificate', async () => {
    const refused = deferred<RefusedClient>()
    const { port } = await startNode({
      nodeId: 1,
      security: await securedBy(node),
      onRefusedClient: refused.resolve
    })
    const socket = connectTls({ port, host: '127.0.0.1', ca: await readFile(authority.file), ALPNProtocols: ['h2'] })
    socket.on('error', () => {})
    expect((await refused.promise).reason).toBe('no certificate')
    expect(String(await ping(connectTo({ from: 2, to: 1, port })))).toMatch(/failed/)
  })

  test('do not connect to an impostor that is listening on the address of a node', async () => {
    const { logger, lines } = recording()
    const taken = await startNode({ nodeId: 1, security: await securedBy(alice, { nodes: undefined }) })
    const security = await securedBy(node)
    await ping(connectTo({ from: 2, to: 1, port: taken.port, security, logger }))
    expect(lines).toEqual([expect.stringContaining('User:CN=alice, which is not a node of this cluster')])
  })

  test("ssl.endpoint.identification.algorithm: a node's certificate must match its host, unless the setting is empty", async () => {
    const elsewhere = authority.issue('/CN=node', { hosts: 'DNS:elsewhere' }).file
    const { port } = await startNode({ nodeId: 1, security: await securedBy(elsewhere) })
    const { logger, lines } = recording()
    const strict = connectTo({ from: 2, to: 1, port, security: await securedBy(node), logger })
    expect(String(await ping(strict))).toContain('not valid for the host 127.0.0.1 (DNS:elsewhere)')
    expect(lines).toHaveLength(1)
    const lax = connectTo({ from: 2, to: 1, port, security: await securedBy(node, { checksHost: false }) })
    expect(await ping(lax)).toBe(1)
  })

  test('gregor.nodes.allow.plaintext: a node can reach both plaintext nodes and nodes that require TLS', async () => {
    const changing = await securedBy(node, { allowsPlaintext: true })
    const one = await startNode({ nodeId: 1, security: changing })
    expect(await ping(connectTo({ from: 2, to: 1, port: one.port }))).toBe(1)
    expect(await ping(connectTo({ from: 2, to: 1, port: one.port, security: changing }))).toBe(1)

    const two = await startNode({ nodeId: 2 })
    const connection = connectTo({ from: 1, to: 2, port: two.port, security: changing })
    await ping(connection)
    expect(await ping(connection)).toBe(2)
    await two.server.close()
    await startNode({ nodeId: 2, port: two.port, security: await securedBy(node) })
    await ping(connection)
    expect(await ping(connection)).toBe(2)
  })

  test('reload certificates at runtime, unless other nodes would reject the new ones', async () => {
    const file = join(authority.folder, 'changing.pem')
    copyFileSync(node, file)
    const { logger, lines } = recording()
    const security = await securedBy(file, { logger })
    const handlers = { raft: (opened: Parameters<PeerHandlers['raft']>[0]) => void collect(opened) }
    const { port } = await startNode({ nodeId: 1, handlers, security })
    const other = await securedBy(node)
    const connection = connectTo({ from: 2, to: 1, port, security: other })
    const back = await startNode({ nodeId: 2, security: other })
    const stream = connection.raft()
    for (const [next, line] of [
      [
        authority.issue('/CN=renamed').file,
        /super\.users does not contain User:CN=renamed: add that name on all nodes first/
      ],
      [
        strangers.issue('/CN=node').file,
        /ssl\.truststore\.location does not contain its issuer: add the issuer on all nodes first/
      ],
      [authority.issue('/CN=node').file, /new connections use the new certificate/]
    ] as const) {
      copyFileSync(next, file)
      await security.tls.refresh()
      expect(lines.at(-1)).toMatch(line)
      expect(await ping(connection)).toBe(1)
      expect(await ping(connectTo({ from: 1, to: 2, port: back.port, security }))).toBe(2)
    }
    expect(stream.writable).toBe(true)
  })
})
