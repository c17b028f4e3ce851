import { expect, test } from '@jest/globals'
import { type PeerAddress, type PeerConnection, PeerPool, type Peers } from '../src/index.ts'

/** Fake connections that only track their address and whether they are closed. */
function fakePeers(): Peers & { readonly events: string[] } {
  const events: string[] = []
  return {
    events,
    connect(address: PeerAddress) {
      events.push(`connect ${address.port}`)
      return { address, close: () => events.push(`close ${address.port}`) } as unknown as PeerConnection
    }
  }
}

const at = (port: number): PeerAddress => ({ nodeId: 1, host: 'one', port })

test('the pool keeps one connection per node until the address of the node changes', () => {
  const peers = fakePeers()
  const pool = new PeerPool(peers)
  const first = pool.connect(at(1))
  expect(pool.connect(at(1))).toBe(first)
  expect(pool.get(1)).toBe(first)
  const moved = pool.connect(at(2))
  expect(pool.get(1)).toBe(moved)
  expect(peers.events).toEqual(['connect 1', 'close 1', 'connect 2'])
})

test('a disconnected node gets a new connection', () => {
  const peers = fakePeers()
  const pool = new PeerPool(peers)
  pool.connect(at(1))
  pool.disconnect(1)
  expect(pool.get(1)).toBeUndefined()
  pool.connect(at(1))
  pool.close()
  expect(peers.events).toEqual(['connect 1', 'close 1', 'connect 1', 'close 1'])
})
