import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { type RawClient, rawClient } from '../../../../test/support/clients/raw-client.ts'
import { until } from '../../../../test/support/until.ts'
import { createCluster, type TestCluster } from '../src/index.ts'

const names = Array.from({ length: 200 }, (_, index) => `name-${index}`)

interface Listing {
  /** The key type in FindCoordinator. */
  readonly keyType: number
  /** Creates a group or a transactional id, and returns the error code. */
  readonly create: (client: RawClient, name: string) => Promise<number>
  readonly list: (client: RawClient) => Promise<{ errorCode: number; listed: string[] }>
}

const listings: Record<string, Listing> = {
  ListGroups: {
    keyType: 0,
    async create(client, groupId) {
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
      const topics = [{ name: 'wide', topicId: ZERO_TOPIC_ID, partitions }]
      const response = await client.request(OffsetCommitApi, 8, { groupId, memberId: '', topics })
      return response.topics[0]!.partitions[0]!.errorCode
    },
    async list(client) {
      const { errorCode, groups } = await client.request(ListGroupsApi, 5, {})
      return { errorCode, listed: groups.map(({ groupId }) => groupId) }
    }
  },
  ListTransactions: {
    keyType: 1,
    async create(client, transactionalId) {
      return (await client.request(InitProducerIdApi, 4, { transactionalId, transactionTimeoutMs: 60_000 })).errorCode
    },
    async list(client) {
      const request = { stateFilters: [], producerIdFilters: [] }
      const { errorCode, transactionStates } = await client.request(ListTransactionsApi, 0, request)
      return { errorCode, listed: transactionStates.map(({ transactionalId }) => transactionalId) }
    }
  }
}

let cluster: TestCluster

beforeAll(async () => {
  // A broker takes over these partitions first, which delays its takeover of the coordinators' partitions.
  cluster = await createCluster({ brokers: 3, topics: { wide: { partitions: 600 } } })
})
afterAll(() => cluster.stop())

async function createAll({ keyType, create }: Listing): Promise<void> {
  const clients = await Promise.all([1, 2, 3].map((id) => rawClient(cluster.broker(id).port)))
  await clients[0]!.request(FindCoordinatorApi, 4, { keyType, coordinatorKeys: names })
  for (const name of names) {
    await until(`${name} is created`, async () =>
      (await Promise.all(clients.map((client) => create(client, name)))).includes(ErrorCode.NONE)
    )
  }
  for (const client of clients) client.close()
}

/** Returns the names that broker 1 coordinates according to its own metadata. */
async function coordinatedNames(client: RawClient, { keyType }: Listing): Promise<string[]> {
  const { coordinators } = await client.request(FindCoordinatorApi, 4, { keyType, coordinatorKeys: names })
  return coordinators.filter(({ nodeId }) => nodeId === 1).map(({ key }) => key)
}

test.each(Object.entries(listings))(
  '%s returns an error instead of an incomplete list while a broker is becoming a coordinator',
  async (_api, listing) => {
    await createAll(listing)
    await cluster.broker(1).restart()
    const client = await rawClient(cluster.broker(1).port)
    try {
      // Leadership returns a second after the restart. The takeover is short, so the test polls without a pause.
      const endMs = performance.now() + 30_000
      let expected: string[] = []
      let response = await listing.list(client)
      while ((expected.length === 0 || response.errorCode !== ErrorCode.NONE) && performance.now() < endMs) {
        ;[expected, response] = await Promise.all([coordinatedNames(client, listing), listing.list(client)])
      }

      expect(expected.length).toBeGreaterThan(0)
      expect(response.errorCode).toBe(ErrorCode.NONE)
      expect(response.listed).toEqual(expect.arrayContaining(expected))
    } finally {
      client.close()
    }
  }
)
