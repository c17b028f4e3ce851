import { afterEach, describe, expect, test } from '@jest/globals'
import { ANY_NODE, type PeerConnection, type PeerHandlers, type PeerStream } from '../../src/index.ts'
import { cleanUp, collect, connectTo, deferred, startNode, startProxy } from '../support/nodes.ts'

const deadlineMs = 60_000
const limits = { connectTimeoutMs: deadlineMs }

/**
 * Starts nodes 1 and 2 behind one host name. The name resolves to node 2 until the test fixes the mapping. `reached`
 * lists the nodes that served a request.
 */
async function staleName() {
  const reached: number[] = []
  const start = (nodeId: number) => {
    const serve = (stream: PeerStream<never, unknown>): void => {
      reached.push(nodeId)
      collect(stream)
      stream.close()
    }
    const call: PeerHandlers['call'] = async () => {
      reached.push(nodeId)
      return { leaderId: nodeId }
    }
    return startNode({ nodeId, handlers: { raft: serve, session: serve, follow: serve, relay: serve, call } })
  }
  const [wanted, other] = [await start(1), await start(2)]
  const name = await startProxy(other.port)
  return { reached, port: name.port, correct: () => name.redirect(wanted.port) }
}

const endOf = async (stream: PeerStream<never, unknown>): Promise<string> => (await collect(stream).ended).kind
const call = (connection: PeerConnection, bytes: number): Promise<string> =>
  connection.call({ forward: { body: Buffer.alloc(bytes) } }, { deadlineMs }).then(
    () => 'closed',
    (error: { readonly kind: string }) => error.kind
  )

const uses: Record<string, (connection: PeerConnection) => Promise<string>> = {
  Raft: (connection) => endOf(connection.raft()),
  snapshots: (connection) => endOf(connection.raft({ large: true })),
  heartbeats: (connection) => endOf(connection.session()),
  replication: (connection) => endOf(connection.follow()),
  'relayed HTTP requests': (connection) => endOf(connection.relay()),
  'forwarded requests': (connection) => call(connection, 10),
  'large forwarded requests': (connection) => call(connection, 100_000)
}

describe('a host name that temporarily resolves to the wrong node', () => {
  afterEach(cleanUp)

  test.each(Object.entries(uses))(
    'never lets %s reach the wrong node, and works on the first attempt after DNS is corrected',
    async (_, use) => {
      const { reached, port, correct } = await staleName()
      const connection = connectTo({ from: 3, to: 1, port, limits })
      expect([await use(connection), await use(connection)]).toEqual(['refused', 'refused'])
      correct()
      expect(await use(connection)).toBe('closed')
      expect(reached).toEqual([1])
    }
  )

  test('is resolved again for each call to a bootstrap server', async () => {
    const { reached, port, correct } = await staleName()
    const connection = connectTo({ from: 3, to: ANY_NODE, port, limits })
    await call(connection, 10)
    correct()
    await call(connection, 10)
    expect(reached).toEqual([2, 1])
  })

  test('when one stream on a connection is rejected, the other open streams on that connection keep working', async () => {
    const accepted = deferred<() => void>()
    const session: PeerHandlers['session'] = (stream) => {
      collect(stream)
      accepted.resolve(() => stream.send({}))
    }
    const { port } = await startNode({ nodeId: 1, handlers: { session } })
    const connection = connectTo({ from: 3, to: 1, port, limits })
    const open = collect(connection.session())
    const send = await accepted.promise
    expect(await endOf(connection.raft())).toBe('refused')
    send()
    expect(await open.arrived(1)).toHaveLength(1)
  })
})
