import { describe, expect, test } from '@jest/globals'
import { checkGreeting, parseGreeting } from '../src/handshake.ts'

const features = 'group.version=0-1,gregor.version=1-6'
const self = { nodeId: 1, incarnationId: 'mine', clusterId: () => 'cluster-a', features }
const greeting = { clusterId: 'cluster-a', fromNodeId: 2, incarnationId: 'theirs', toNodeId: 1, features }

describe('the handshake', () => {
  test('is accepted if the caller belongs to this cluster and expects this node', () => {
    expect(checkGreeting(greeting, self)).toEqual({ ok: true, value: { nodeId: 2, incarnationId: 'theirs', features } })
  })

  test('is accepted if the caller knows the address of this node but not its id', () => {
    const headers = new Map([
      ['gregor-from-node-id', '2'],
      ['gregor-to-node-id', '-1'],
      ['gregor-incarnation-id', 'x'],
      ['gregor-features', features]
    ])
    const parsed = parseGreeting((name) => headers.get(name))
    expect(checkGreeting(parsed, self).ok).toBe(true)
  })

  test('is rejected if the caller is a second process with the same node id', () => {
    const refused = checkGreeting({ ...greeting, fromNodeId: 1 }, self)
    expect(refused).toEqual({ ok: false, error: 'two processes use node id 1: give each its own node.id' })
  })

  test.each([
    ['0.1.0', undefined],
    ['0.2.0', 'gregor.version=1-3,metadata.version=30-30']
  ])('is rejected if the caller runs %s', (_, announced) => {
    expect(checkGreeting({ ...greeting, features: announced }, self)).toEqual({
      ok: false,
      error:
        'node 2 runs Gregor 0.2.0 or older, which cannot work with the version on node 1: upgrade every node to 0.3.0 first, or stop all nodes and upgrade them together'
    })
  })

  test('is accepted if the caller runs a later release', () => {
    expect(checkGreeting({ ...greeting, features: 'gregor.version=2-10' }, self).ok).toBe(true)
  })

  test('is accepted if a node connects to itself', () => {
    expect(checkGreeting({ ...greeting, fromNodeId: 1, incarnationId: 'mine' }, self).ok).toBe(true)
  })

  test.each([
    { what: 'nothing at all', headers: {} },
    { what: 'a negative node id', headers: { 'gregor-from-node-id': '-1' } },
    { what: 'a non-numeric node id', headers: { 'gregor-to-node-id': '1e3' } },
    { what: 'no incarnation', headers: { 'gregor-incarnation-id': undefined } }
  ])('is invalid if it has $what', ({ what, headers }) => {
    const good = { 'gregor-from-node-id': '2', 'gregor-to-node-id': '1', 'gregor-incarnation-id': 'x' }
    const all = new Map<string, string | undefined>(
      Object.entries(what === 'nothing at all' ? {} : { ...good, ...headers })
    )
    const parsed = parseGreeting((name) => all.get(name))
    expect(parsed).toBeUndefined()
    expect(checkGreeting(parsed, self)).toMatchObject({
      ok: false,
      error: expect.stringContaining('no valid handshake')
    })
  })
})
