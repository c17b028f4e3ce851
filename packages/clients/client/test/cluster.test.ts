import { describe, expect, test } from '@jest/globals'
import { addressText } from '@gregor/base'
import type { Address } from '../src/address.ts'
import { Cluster } from '../src/cluster.ts'
import type { Connection } from '../src/connection.ts'
import { KafkaError } from '../src/errors.ts'

interface FakeConnection extends Connection {
  open: boolean
}

/** A fake network in which only the listed addresses are up. It records each dialed address. */
function fakeNet(...up: readonly string[]) {
  const dialled: string[] = []
  const connections: FakeConnection[] = []
  const dial = (address: Address): Promise<Connection> => {
    const name = addressText(address)
    dialled.push(name)
    if (!up.includes(name)) return Promise.reject(new KafkaError(`nothing listens at ${name}`))
    const connection: FakeConnection = {
      address,
      served: new Map(),
      features: {},
      open: true,
      request: () => Promise.reject(new KafkaError('not asked for here')),
      send: () => Promise.resolve(),
      close() {
        connection.open = false
      }
    }
    connections.push(connection)
    return Promise.resolve(connection)
  }
  return { dial, dialled, connections }
}
const bootstrap = [
  { host: 'a', port: 1 },
  { host: 'b', port: 2 }
]

describe('Cluster', () => {
  test('connects to the first reachable bootstrap address, and reuses the connection', async () => {
    const { dial, dialled } = fakeNet('b:2')
    const cluster = new Cluster({ bootstrap, dial })
    const connection = await cluster.any()
    expect(addressText(connection.address)).toBe('b:2')
    expect(await cluster.any()).toBe(connection)
    expect(dialled).toEqual(['a:1', 'b:2'])
  })

  test('reconnects after the connection closes', async () => {
    const { dial, dialled, connections } = fakeNet('a:1')
    const cluster = new Cluster({ bootstrap, dial })
    await cluster.any()
    connections[0]!.open = false
    await cluster.any()
    expect(dialled).toEqual(['a:1', 'a:1'])
  })

  test('opens one connection for concurrent callers, including when it reconnects', async () => {
    const { dial, dialled, connections } = fakeNet('a:1')
    const cluster = new Cluster({ bootstrap, dial })
    const twice = () => Promise.all([cluster.at(bootstrap[0]!), cluster.at(bootstrap[0]!)])
    await twice()
    connections[0]!.open = false
    const [one, other] = await twice()
    expect(one).toBe(other)
    expect(dialled).toEqual(['a:1', 'a:1'])
  })

  test('lists every failed address and suggests a fix if no broker is reachable', async () => {
    const cluster = new Cluster({
      bootstrap,
      dial: fakeNet().dial,
      advice: ({ length }) => `check these ${length} addresses`
    })
    await expect(cluster.any()).rejects.toThrow(
      /^nothing listens at a:1; nothing listens at b:2; check these 2 addresses$/
    )
  })

  test('closes all of its connections', async () => {
    const { dial, connections } = fakeNet('a:1', 'b:2')
    const cluster = new Cluster({ bootstrap, dial })
    await Promise.all(bootstrap.map((address) => cluster.at(address)))
    cluster.close()
    await Promise.resolve()
    expect(connections.map(({ open }) => open)).toEqual([false, false])
  })
})
