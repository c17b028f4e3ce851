import { expect, test } from '@jest/globals'
import { BrokerId, type Logger, silentLogger } from '@gregor/base'
import { PeerError, type PeerConnection } from '@gregor/rpc'
import { MetadataStore } from '@gregor/metadata'
import { AddressBook } from '../../src/quorum/address-book.ts'
import { QuorumClient } from '../../src/quorum/quorum-client.ts'

/** Creates a client whose requests to another node fail with the given errors, one after another. */
function asker(failures: readonly PeerError[]) {
  const other = { nodeId: 2, host: 'other', port: 19_092 }
  const left = [...failures]
  const call = (): Promise<never> => Promise.reject(left.shift() ?? new Error('asked too often'))
  const connect = (address: typeof other) => ({ address, call, close: () => {} }) as unknown as PeerConnection
  const book = new AddressBook({
    nodeId: BrokerId(1),
    peers: { connect },
    image: new MetadataStore(),
    configured: [other],
    bootstrapServers: []
  })
  const warnings: string[] = []
  const logger: Logger = { ...silentLogger, warn: (_fields, message) => void warnings.push(message) }
  const address = () => ({ host: 'me', port: 19_091 })
  const quorumClient = new QuorumClient({ nodeId: BrokerId(1), directoryId: 'd', address, book, logger })
  return { quorumClient, warnings, why: () => quorumClient.failureOf(other) }
}

test('the client logs a rejection once and leaves other failures for the caller to report', async () => {
  const refused = new PeerError('refused', 'refused by node 2: node 2 belongs to cluster x, but node 1 to cluster y')
  const gone = new PeerError('broken', 'ECONNREFUSED')
  const { quorumClient, warnings, why } = asker([refused, gone, refused])
  await quorumClient.queryAll()
  expect(why()).toBe(refused.message)
  await quorumClient.queryAll()
  expect(why()).toBe('ECONNREFUSED')
  await quorumClient.queryAll()
  expect(warnings).toEqual([expect.stringContaining('belongs to cluster x, but node 1 to cluster y')])
})
