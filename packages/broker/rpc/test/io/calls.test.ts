import { afterEach, describe, expect, test } from '@jest/globals'
import { PeerError, type CallRequest, type PeerIdentity } from '../../src/index.ts'
import { cleanUp, connectTo, deferred, startNode } from '../support/nodes.ts'

const failureOf = (promise: Promise<unknown>): Promise<PeerError> =>
  promise.then(
    () => new PeerError('broken', 'there was a response'),
    (error: unknown) => error as PeerError
  )

describe('a call', () => {
  afterEach(cleanUp)

  test('returns its response', async () => {
    const call = async (request: CallRequest, peer: PeerIdentity) => ({
      leaderId: peer.nodeId,
      forward: { body: Buffer.concat([request.forward!.body, Buffer.from(' done')]) }
    })
    const { port } = await startNode({ nodeId: 1, handlers: { call } })
    const request = { forward: { apiKey: 19, apiVersion: 7, body: Buffer.from('create'), principal: 'User:ann' } }
    const response = await connectTo({ from: 2, to: 1, port }).call(request, { deadlineMs: 10_000 })
    expect(response).toMatchObject({ errorCode: 0, leaderId: 2, forward: { body: Buffer.from('create done') } })
  })

  test('carries a multi-megabyte body in both directions', async () => {
    const call = async (request: CallRequest) => ({ forward: { body: request.forward!.body } })
    const { port } = await startNode({ nodeId: 1, handlers: { call } })
    const body = Buffer.alloc(9 * 1024 * 1024, 'gregor')
    const response = await connectTo({ from: 2, to: 1, port }).call({ forward: { body } }, { deadlineMs: 10_000 })
    expect(response.forward!.body.equals(body)).toBe(true)
  })

  test('fails at its deadline if the handler does not respond', async () => {
    const { port } = await startNode({ nodeId: 1, handlers: { call: () => new Promise<never>(() => {}) } })
    const failure = await failureOf(connectTo({ from: 2, to: 1, port }).call({}, { deadlineMs: 30 }))
    expect(failure).toMatchObject({ name: 'PeerError', kind: 'deadline' })
    expect(failure.message).toContain(`node 1 at 127.0.0.1:${port}`)
  })

  test('fails with a "broken" error if its handler throws, but the next call succeeds', async () => {
    let calls = 0
    const call = async () => {
      if (calls++ === 0) throw new Error('disk on fire')
      return { leaderId: 1 }
    }
    const { port } = await startNode({ nodeId: 1, handlers: { call } })
    const connection = connectTo({ from: 2, to: 1, port })
    const failure = await failureOf(connection.call({}, { deadlineMs: 10_000 }))
    expect(failure).toMatchObject({ kind: 'broken', message: expect.stringContaining('disk on fire') })
    expect(await connection.call({}, { deadlineMs: 10_000 })).toMatchObject({ leaderId: 1 })
  })

  test('is rejected locally if it exceeds the size limit', async () => {
    const limits = { messageBytesMax: 1000 }
    const { port } = await startNode({ nodeId: 1, limits, handlers: { call: async () => ({}) } })
    const connection = connectTo({ from: 2, to: 1, port, limits })
    const failure = await failureOf(connection.call({ forward: { body: Buffer.alloc(1000) } }, { deadlineMs: 10_000 }))
    expect(failure).toMatchObject({ kind: 'refused', message: expect.stringContaining('over the limit of 1000 bytes') })
  })

  test('fails with a "broken" error if its connection is closed before the response arrives', async () => {
    const asked = deferred<void>()
    const never = new Promise<never>(() => {})
    const { port } = await startNode({ nodeId: 1, handlers: { call: () => (asked.resolve(), never) } })
    const connection = connectTo({ from: 2, to: 1, port })
    const failure = failureOf(connection.call({}, { deadlineMs: 600_000 }))
    await asked.promise
    connection.close()
    expect(await failure).toMatchObject({ kind: 'broken' })
    expect(await failureOf(connection.call({}, { deadlineMs: 10_000 }))).toMatchObject({ kind: 'broken' })
  })
})

describe('a ping', () => {
  afterEach(cleanUp)

  test('returns the incarnation id of the peer', async () => {
    const { port, incarnationId } = await startNode({ nodeId: 1 })
    expect(await connectTo({ from: 2, to: 1, port }).ping({ deadlineMs: 10_000 })).toEqual({ nodeId: 1, incarnationId })
  })
})
