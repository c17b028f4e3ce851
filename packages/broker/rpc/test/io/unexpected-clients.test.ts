// The first bytes of a connection show whether the client is a peer. If the client is not a peer, the connection is
// closed and reported.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { afterEach, describe, expect, test } from '@jest/globals'
import { noMetrics, silentLogger } from '@gregor/base'
import { createPeerServer, type PeerLimits, type PeerServer, type UnexpectedClient } from '../../src/index.ts'
import { cleanUp, connectTo, deferred, features } from '../support/nodes.ts'

const patient = { keepaliveTimeoutMs: 600_000 }
const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
/** The empty SETTINGS frame that follows the preface (RFC 9113, 6.5). */
const settings = Buffer.from('000000040000000000', 'hex')
/** A version 0 ApiVersions request without a client id. */
const kafkaRequest = Buffer.from('0000000a001200000000000100000a', 'hex')

let server: PeerServer | undefined
const sockets: Socket[] = []
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy()
  await cleanUp()
  await server?.close()
})

async function startServer(limits: Partial<PeerLimits> = patient) {
  const met = deferred<UnexpectedClient>()
  const identity = { nodeId: 1, incarnationId: 'incarnation', clusterId: () => 'cluster-a', features }
  const world = { logger: silentLogger, metrics: noMetrics, onUnexpectedClient: met.resolve }
  server = createPeerServer({ host: '127.0.0.1', port: 0, identity, limits, ...world })
  const { port } = await server.listen()
  return { port, unexpected: met.promise }
}

async function dial(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true })
  sockets.push(socket)
  socket.on('error', () => {})
  await once(socket, 'connect')
  return socket
}

describe('a connection to the peer port', () => {
  afterEach(cleanUp)

  test('is closed if it sends a Kafka request, and the client address and the received bytes are reported', async () => {
    const { port, unexpected } = await startServer()
    const socket = await dial(port)
    const client = `127.0.0.1:${socket.localPort}`
    socket.write(kafkaRequest)
    await once(socket, 'close')
    expect(await unexpected).toEqual({ client, bytes: kafkaRequest })
    expect(await connectTo({ from: 2, to: 1, port }).ping({ deadlineMs: 10_000 })).toMatchObject({ nodeId: 1 })
  })

  test('is recognized even if its bytes arrive one at a time', async () => {
    const { port, unexpected } = await startServer()
    const socket = await dial(port)
    for (let at = 0; at < kafkaRequest.length; at += 4) {
      socket.write(kafkaRequest.subarray(at, at + 4))
      await new Promise((resolve) => setImmediate(resolve))
    }
    expect((await unexpected).bytes.subarray(0, 12)).toEqual(kafkaRequest.subarray(0, 12))
  })

  test.each([1, 3, 5, 24, 27])('is recognized as a peer even if the first chunk has only %d bytes', async (size) => {
    const { port } = await startServer()
    const socket = await dial(port)
    const bytes = Buffer.concat([preface, settings])
    socket.write(bytes.subarray(0, size))
    await new Promise((resolve) => setImmediate(resolve))
    socket.write(bytes.subarray(size))
    // The server may send its own SETTINGS frame immediately, but it has to read our frame before it can send the
    // acknowledgement.
    const responses = new Set<string>()
    let rest: Buffer = Buffer.alloc(0)
    for await (const chunk of socket) {
      rest = Buffer.concat([rest, chunk as Buffer])
      for (let end = 0; rest.length >= 9 && rest.length >= (end = 9 + rest.readUIntBE(0, 3)); rest = rest.subarray(end))
        responses.add(`type ${rest[3]}, flags ${rest[4]}`)
      if (responses.has('type 4, flags 1')) break
    }
    expect([...responses]).toEqual(expect.arrayContaining(['type 4, flags 0', 'type 4, flags 1']))
  })

  test('is reported, along with the bytes that it sent, if it closes early', async () => {
    const { port, unexpected } = await startServer()
    ;(await dial(port)).end('\0\0')
    expect((await unexpected).bytes).toEqual(Buffer.from('\0\0'))
  })

  test('is eventually closed if it sends nothing', async () => {
    const { port } = await startServer({ keepaliveTimeoutMs: 50 })
    await once(await dial(port), 'close')
  })

  test('does not delay shutdown if it has sent nothing', async () => {
    const { port } = await startServer()
    const socket = await dial(port)
    // The server accepts connections in order, so once this ping succeeds, it has accepted the silent connection too.
    await connectTo({ from: 2, to: 1, port }).ping({ deadlineMs: 10_000 })
    await Promise.all([once(socket, 'close'), server!.close()])
  })
})
