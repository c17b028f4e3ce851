import { afterEach, describe, expect, test } from '@jest/globals'
import type { PeerHandlers } from '../../src/index.ts'
import { cleanUp, collect, connectTo, startNode } from '../support/nodes.ts'

const handlers: Partial<PeerHandlers> = {
  session: (stream) => {
    collect(stream)
    stream.send({ heartbeat: {} })
  },
  call: async () => ({ leaderId: 1 })
}

describe('peer admission', () => {
  afterEach(cleanUp)

  test('rejects a node of another cluster with an error that gives both ids and says what to do', async () => {
    const { port } = await startNode({ nodeId: 1, clusterId: 'cluster-a', handlers })
    const connection = connectTo({ from: 2, to: 1, port, clusterId: 'cluster-b' })
    const end = await collect(connection.session()).ended
    expect(end.kind).toBe('refused')
    expect(end.message).toContain('node 1 belongs to cluster cluster-a, but node 2 belongs to cluster cluster-b')
    expect(end.message).toContain('controller.quorum.voters')
    const failure = await connection.call({}, { deadlineMs: 10_000 }).catch((error: unknown) => error)
    expect(failure).toMatchObject({ name: 'PeerError', kind: 'refused' })
    expect(await connection.ping({ deadlineMs: 10_000 }).catch((error: unknown) => error)).toMatchObject({
      kind: 'refused'
    })
  })

  test('rejects a caller that expects a different node', async () => {
    const { port } = await startNode({ nodeId: 1, handlers })
    const end = await collect(connectTo({ from: 2, to: 3, port }).session()).ended
    expect(end.kind).toBe('refused')
    expect(end.message).toContain('node 2 tried to connect to node 3, but reached node 1 at that address')
  })

  test.each([
    { here: '', there: 'cluster-a' },
    { here: 'cluster-a', there: '' },
    { here: '', there: '' }
  ])(
    'accepts a caller if either side does not know its cluster id yet: "$here" locally, "$there" remotely',
    async ({ here, there }) => {
      const { port } = await startNode({ nodeId: 1, clusterId: here, handlers })
      await collect(connectTo({ from: 2, to: 1, port, clusterId: there }).session()).arrived(1)
    }
  )

  test('rejects a call to a service that the node does not provide', async () => {
    const { port, server } = await startNode({ nodeId: 1, handlers })
    const connection = connectTo({ from: 2, to: 1, port })
    const end = await collect(connection.follow()).ended
    expect(end).toMatchObject({ kind: 'refused', message: expect.stringContaining('node 1 does not serve follow') })
    expect(() => server.register(handlers)).toThrow('registered twice')
  })
})

describe('a port that is in use', () => {
  afterEach(cleanUp)

  test('causes an error that says what to do', async () => {
    const { port } = await startNode({ nodeId: 1 })
    await expect(startNode({ nodeId: 2, port })).rejects.toThrow(
      `cannot listen for peers on 127.0.0.1:${port}: another process is using that port`
    )
  })
})
