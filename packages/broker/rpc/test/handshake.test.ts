import { describe, expect, test } from '@jest/globals'
import { checkGreeting, parseGreeting } from '../src/handshake.ts'

const self = { nodeId: 1, incarnationId: 'mine', clusterId: () => 'cluster-a' }
const greeting = { clusterId: 'cluster-a', fromNodeId: 2, incarnationId: 'theirs', toNodeId: 1 }

describe('the handshake', () => {
  test('is accepted if the caller belongs to this cluster and expects this node', () => {
    expect(checkGreeting(greeting, self)).toEqual({ ok: true, value: { nodeId: 2, incarnationId: 'theirs' } })
  })

  test('is accepted if the caller knows the address of this node but not its id', () => {
    const headers = new Map([
      ['gregor-from-node-id', '2'],
      ['gregor-to-node-id', '-1'],
      ['gregor-incarnation-id', 'x']
    ])
    const parsed = parseGreeting((name) => headers.get(name))
    expect(checkGreeting(parsed, self).ok).toBe(true)
  })

  test('is rejected if the caller is a second process with the same node id', () => {
    const refused = checkGreeting({ ...greeting, fromNodeId: 1 }, self)
    expect(refused).toEqual({ ok: false, error: 'two processes use node id 1: give each its own node.id' })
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
