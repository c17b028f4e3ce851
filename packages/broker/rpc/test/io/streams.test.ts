import { createHash } from 'node:crypto'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { StreamDecoder } from '@grpc/grpc-js/build/src/stream-decoder.js'
import type {
  FollowerMessage,
  FollowerMessageInput,
  LeaderMessage,
  LeaderMessageInput,
  PeerIdentity,
  PeerStream,
  StreamEnd
} from '../../src/index.ts'
import { cleanUp, collect, connectTo, deferred, features, startNode } from '../support/nodes.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

type LeaderEnd = PeerStream<LeaderMessageInput, FollowerMessage>

/** Opens both ends of one Follow stream, with node 1 as leader and node 2 as follower. */
async function followStream(limits = {}) {
  const accepted = deferred<{ stream: LeaderEnd; peer: PeerIdentity }>()
  const handlers = { follow: (stream: LeaderEnd, peer: PeerIdentity) => accepted.resolve({ stream, peer }) }
  const { port } = await startNode({ nodeId: 1, limits, handlers })
  const connection = connectTo({ from: 2, to: 1, port, limits })
  const follower = connection.follow()
  const { stream: leader, peer } = await accepted.promise
  return { connection, follower, leader, peer }
}

const push = (handle: number, records: Buffer): LeaderMessageInput => ({
  push: [{ handle, records, highWatermark: handle }]
})

describe('a stream between two nodes', () => {
  afterEach(cleanUp)

  test('delivers messages in order in both directions and identifies the other end', async () => {
    const { follower, leader, peer } = await followStream()
    expect(peer).toEqual({ nodeId: 2, incarnationId: 'dialler-2', features })
    const atLeader = collect(leader)
    const atFollower = collect(follower)
    for (let epoch = 1; epoch <= 1000; epoch++) {
      follower.send({ brokerEpoch: epoch })
      leader.send(push(epoch, Buffer.from(`batch ${epoch}`)))
    }
    const epochs = (await atLeader.arrived(1000)).map((message) => message.brokerEpoch)
    const batches = (await atFollower.arrived(1000)).map((message) => message.push[0]!.records!.toString())
    expect(epochs).toEqual(Array.from({ length: 1000 }, (_, index) => index + 1))
    expect(batches).toEqual(Array.from({ length: 1000 }, (_, index) => `batch ${index + 1}`))
  })

  test('does not pass its messages through grpc-js, on either side', async () => {
    const decode = jest.spyOn(StreamDecoder.prototype, 'write')
    const { follower, leader } = await followStream()
    follower.send({ brokerEpoch: 1 })
    leader.send(push(1, Buffer.alloc(100_000)))
    await Promise.all([collect(leader).arrived(1), collect(follower).arrived(1)])
    expect(decode).not.toHaveBeenCalled()
    decode.mockRestore()
  })

  test('keeps the order of messages that are sent while it is being established', async () => {
    const accepted = deferred<LeaderEnd>()
    const { port } = await startNode({ nodeId: 1, handlers: { follow: (stream) => accepted.resolve(stream) } })
    const follower = connectTo({ from: 2, to: 1, port }).follow()
    const epochs = Array.from({ length: 300 }, (_, index) => index + 1)
    for (const brokerEpoch of epochs.slice(0, 100)) follower.send({ brokerEpoch })
    const atLeader = collect(await accepted.promise)
    await atLeader.arrived(10)
    for (const brokerEpoch of epochs.slice(100, 200)) follower.send({ brokerEpoch })
    await atLeader.arrived(200)
    for (const brokerEpoch of epochs.slice(200)) follower.send({ brokerEpoch })
    expect((await atLeader.arrived(300)).map(({ brokerEpoch }) => brokerEpoch)).toEqual(epochs)
  })

  test('breaks if the peer sends a message that is within its own size limit but exceeds ours', async () => {
    const follow = (stream: LeaderEnd) => void stream.send(push(1, Buffer.alloc(2000)))
    const { port } = await startNode({ nodeId: 1, handlers: { follow } })
    const follower = connectTo({ from: 2, to: 1, port, limits: { messageBytesMax: 1000 } }).follow()
    expect(await collect(follower).ended).toMatchObject({
      kind: 'broken',
      message: expect.stringContaining('limit of 1000')
    })
  })

  test('delivers 8 MiB of records intact in a single message', async () => {
    const { follower, leader } = await followStream()
    const records = Buffer.alloc(8 * 1024 * 1024)
    for (let at = 0; at < records.length; at += 4) records.writeUInt32LE(at, at)
    leader.send(push(7, records))
    const [message] = await collect(follower).arrived(1)
    expect(message!.push[0]!.records!.equals(records)).toBe(true)
  })

  test('pauses when its send window is full and resumes without loss when the receiver reads', async () => {
    const limits = { sendWindowBytes: 64 * 1024, receiveWindowBytes: 128 * 1024 }
    const { connection, follower, leader } = await followStream(limits)
    const batch = Buffer.alloc(16 * 1024)
    const count = 2000
    let sent = 0
    const fill = (): void => {
      while (sent < count && leader.writable) leader.send(push(sent++, batch))
    }
    collect(leader, fill)
    fill()
    expect(sent).toBe(4)
    expect(leader.writable).toBe(false)

    // The follower is not reading, so flow control blocks the leader. Other calls on the connection still work.
    for (let round = 0; round < 20; round++) await connection.ping({ deadlineMs: 10_000 })
    expect(sent).toBeLessThan(100)

    const messages = await collect(follower).arrived(count)
    expect(messages.map((message) => message.push[0]!.highWatermark)).toEqual(
      Array.from({ length: count }, (_, i) => i)
    )
  })

  test('delivers all messages and then ends gracefully on both sides when one side closes', async () => {
    const { follower, leader } = await followStream()
    const atLeader = collect(leader)
    const atFollower = collect(follower)
    leader.send(push(1, Buffer.from('last words')))
    leader.close()
    expect(await atFollower.ended).toMatchObject({ kind: 'closed' })
    expect(atFollower.messages).toHaveLength(1)
    expect(await atLeader.ended).toMatchObject({ kind: 'closed' })
    expect(follower.send({ heartbeat: true })).toBe(false)
    expect(follower.writable).toBe(false)
  })

  test('ends gracefully when the dialing side closes', async () => {
    const { follower, leader } = await followStream()
    const atLeader = collect(leader)
    const atFollower = collect(follower)
    follower.send({ brokerEpoch: 5 })
    follower.close()
    expect(await atLeader.ended).toMatchObject({ kind: 'closed' })
    expect(atLeader.messages.map((message) => message.brokerEpoch)).toEqual([5])
    expect(await atFollower.ended).toEqual({ kind: 'closed', message: 'ended on this side' })
  })

  test('reports its end even to a listener that is added afterwards', async () => {
    const { follower, leader } = await followStream()
    leader.close()
    follower.close()
    expect(await collect(follower).ended).toMatchObject({ kind: 'closed' })
    expect(await collect(leader).ended).toMatchObject({ kind: 'closed' })
  })

  test('breaks if a message exceeds the limit, without affecting anything else', async () => {
    const { follower, leader } = await followStream({ messageBytesMax: 1000 })
    const [atLeader, atFollower] = [collect(leader), collect(follower)]
    expect(leader.send(push(1, Buffer.alloc(1001)))).toBe(false)
    expect(await atLeader.ended).toMatchObject({ kind: 'broken', message: expect.stringContaining('limit of 1000') })
    expect(await atFollower.ended).toMatchObject({ kind: 'broken' })
  })

  test('ends immediately when its connection is closed, and cannot be reopened on that connection', async () => {
    const { connection, follower, leader } = await followStream()
    const atLeader = collect(leader)
    connection.close()
    expect(await collect(follower).ended).toMatchObject({ kind: 'closed' })
    expect(await atLeader.ended).toMatchObject({ kind: 'closed' })
    expect(await collect(connection.raft()).ended).toMatchObject({ kind: 'closed' })
  })

  test('carries batches of Raft messages with their entries', async () => {
    const { port } = await startNode({ nodeId: 1, handlers: { raft: (stream) => collectAndEcho(stream) } })
    const stream = connectTo({ from: 2, to: 1, port }).raft()
    const entries = [{ index: 8, term: 3, kind: 'normal' as const, data: Buffer.from('topic created') }]
    const batch = [
      { type: 'append' as const, from: 2, to: 1, term: 3, prevIndex: 7, prevTerm: 2, entries, commit: 7 },
      { type: 'timeoutNow' as const, from: 2, to: 1, term: 3 }
    ]
    stream.send(batch)
    expect(await collect(stream).arrived(1)).toEqual([batch])
  })
})

describe('a stream whose listener copies the bytes that it needs', () => {
  afterEach(cleanUp)

  type FollowerEnd = PeerStream<FollowerMessageInput, LeaderMessage>

  const listen = (follower: FollowerEnd, onRecords: (records: Buffer) => void): Promise<StreamEnd> =>
    new Promise((resolve) => {
      follower.listen({
        copiesBytes: true,
        onMessage: (message) => onRecords(message.push[0]!.records!),
        onEnd: resolve
      })
    })
  const digestOf = (bytes: Buffer): string => createHash('sha1').update(bytes).digest('hex')

  test.each(['before', 'after'])('reuses one receive buffer if it listens %s it is established', async (when) => {
    const { connection, follower, leader } = await followStream()
    if (when === 'after') await connection.ping({ deadlineMs: 10_000 })
    const buffers: ArrayBufferLike[] = []
    const ended = listen(follower, (records) => buffers.push(records.buffer))
    for (let handle = 1; handle <= 5; handle++) {
      await connection.ping({ deadlineMs: 10_000 })
      leader.send(push(handle, Buffer.alloc(10_000)))
    }
    leader.close()
    await ended
    expect(buffers).toHaveLength(5)
    expect(new Set(buffers).size).toBe(1)
  })

  test('delivers all message sizes intact on concurrent streams, including those sent before it listens', async () => {
    const random = seededRandom(3)
    const transfers = [0, 1, 5].map(async (pings) => {
      const sizes = [...Array.from({ length: 200 }, () => 1 + random.int(40_000)), 5_000_000, 262_144, 1]
      const batches = sizes.map((size) => Buffer.alloc(size, random.bytes(251)))
      const { connection, follower, leader } = await followStream()
      for (const batch of batches) leader.send(push(1, batch))
      for (let ping = 0; ping < pings; ping++) await connection.ping({ deadlineMs: 10_000 })
      const digests: string[] = []
      await listen(follower, (records) => {
        if (digests.push(digestOf(records)) === batches.length) leader.close()
      })
      expect(digests).toEqual(batches.map(digestOf))
    })
    await Promise.all(transfers)
  })

  test.each(['follower', 'connection'] as const)('stops delivering if the listener closes the %s', async (closed) => {
    const ends = await followStream()
    let received = 0
    const ended = listen(ends.follower, () => {
      if (++received === 3) ends[closed].close()
    })
    for (let handle = 1; handle <= 100; handle++) ends.leader.send(push(handle, Buffer.alloc(10_000)))
    await Promise.all([ended, collect(ends.leader).ended])
    expect(received).toBe(3)
  })
})

function collectAndEcho<Message>(stream: PeerStream<Message, Message>): void {
  stream.listen({ onMessage: (message) => void stream.send(message), onEnd: () => {} })
}
