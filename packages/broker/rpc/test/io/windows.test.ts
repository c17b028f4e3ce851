import { afterEach, describe, expect, test } from '@jest/globals'
import type { SnapshotMessage } from 'raft-ts'
import type { CallRequest, PeerConnection, PeerStream, RaftBatch } from '../../src/index.ts'
import { cleanUp, collect, connectTo, deferred, startNode, startProxy } from '../support/nodes.ts'

const mebibyte = 1024 * 1024
const body = Buffer.alloc(4 * mebibyte, 'gregor')
const patience = { deadlineMs: 10_000 }

/** This request exceeds the initial window of a connection, so it uses the channel for large calls. */
const first = { forward: { body: Buffer.alloc(100 * 1024) } }

const confState = { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }

const chunk = (data: Uint8Array): RaftBatch => {
  const envelope = { from: 2, to: 1, term: 1 }
  const snapshot = { index: 5, term: 1, confState, data: new Uint8Array(0) }
  const message: SnapshotMessage = { type: 'snapshot', ...envelope, snapshot }
  return [{ type: 'snapshotChunk', ...envelope, chunk: { message, offset: 0, size: body.length, data } }]
}

// On a high-latency link, each wait for a window update costs a round trip.
describe('HTTP/2 flow control', () => {
  afterEach(cleanUp)

  test('lets a 4 MiB request through without a window update', async () => {
    const arrived = deferred<number>()
    const call = async ({ forward }: CallRequest) => {
      if (forward!.body.length === body.length) arrived.resolve(forward!.body.length)
      return {}
    }
    const { port } = await startNode({ nodeId: 1, handlers: { call } })
    const proxy = await startProxy(port)
    const connection = connectTo({ from: 2, to: 1, port: proxy.port })
    await connection.call(first, patience)
    proxy.silenceNode()
    connection.call({ forward: { body } }, patience).catch(() => {})
    expect(await arrived.promise).toBe(body.length)
  })

  test('lets a 4 MiB response through without a window update', async () => {
    const call = async () => {
      proxy.silenceDiallers()
      return { forward: { body } }
    }
    const { port } = await startNode({ nodeId: 1, handlers: { call } })
    const proxy = await startProxy(port)
    const response = await connectTo({ from: 2, to: 1, port: proxy.port }).call({}, patience)
    expect(response.forward!.body.length).toBe(body.length)
  })

  test('lets a 4 MiB snapshot through without a window update', async () => {
    const accepted = deferred<PeerStream<RaftBatch, RaftBatch>>()
    const { port } = await startNode({ nodeId: 1, handlers: { raft: (stream) => accepted.resolve(stream) } })
    const proxy = await startProxy(port)
    const stream = connectTo({ from: 2, to: 1, port: proxy.port }).raft({ large: true })
    stream.send(chunk(body.subarray(0, 1)))
    const received = collect(await accepted.promise)
    await received.arrived(1)
    proxy.silenceNode()
    for (let sent = 0; sent < 4; sent++) stream.send(chunk(body.subarray(0, mebibyte)))
    expect(await received.arrived(5)).toHaveLength(5)
  })
})

describe('calls and Raft messages', () => {
  afterEach(cleanUp)

  const large: readonly [what: string, send: (connection: PeerConnection) => void][] = [
    ['a request', (connection) => void connection.call({ forward: { body } }, patience).catch(() => {})],
    ['a snapshot', (connection) => void connection.raft({ large: true }).send(chunk(body))]
  ]
  test.each(large)('are not blocked when %s is stuck', async (_, send) => {
    const accepted: PeerStream<RaftBatch, RaftBatch>[] = []
    const call = async () => ({ leaderId: 3 })
    const { port } = await startNode({ nodeId: 1, handlers: { call, raft: (stream) => void accepted.push(stream) } })
    const proxy = await startProxy(port, { bytesMax: mebibyte })
    const connection = connectTo({ from: 2, to: 1, port: proxy.port })
    const raft = connection.raft()
    await connection.call({}, patience)
    const received = collect(accepted[0]!)
    send(connection)
    await proxy.stuck(1)
    expect(await connection.call({}, patience)).toMatchObject({ leaderId: 3 })
    raft.send([{ type: 'timeoutNow', from: 2, to: 1, term: 1 }])
    expect(await received.arrived(1)).toMatchObject([[{ type: 'timeoutNow' }]])
  })
})
