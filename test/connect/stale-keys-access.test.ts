// A Postgres source needs Read on a topic to find the keys that a truncate has left in it.
import { afterAll, expect, test } from '@jest/globals'
import { admin } from '../sql/support/continuous.ts'
import { eventually, TEST_MS } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { ConnectClient } from './support/connect.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

let cluster: TestCluster
let server: TestPostgres

afterAll(() => Promise.all([cluster?.dispose(), server?.dispose()]))

const grant = (acl: object) =>
  admin(cluster, 'POST /acls', { user: 'admin:secret', json: { acls: [{ principal: 'User:alice', ...acl }] } })

test(
  'says that the owner lacks Read, and writes the deletes once it is granted',
  async () => {
    ;[cluster, server] = await Promise.all([
      startTestCluster({ brokers: 1, settings: settingsFor([{ name: 'alice', permissions: [] }]) }),
      startTestPostgres()
    ])
    const [alice, reader] = [
      new ConnectClient(cluster, { user: 'alice' }),
      new ConnectClient(cluster, { user: 'admin' })
    ]
    const topics = { resource: 'topic', name: 'shop.', prefixed: true }
    await grant({ operation: 'Alter', resource: 'cluster' })
    for (const operation of ['Create', 'Write']) await grant({ operation, ...topics })
    await server.query('CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1), (2)')
    await alice.create('shop', {
      'connector.class': 'postgres-source',
      'database.hostname': `127.0.0.1:${server.port}`,
      'database.user': server.user,
      'database.password': server.password,
      'database.dbname': server.database,
      'topic.prefix': 'shop'
    })
    const note = async () => (await alice.status('shop')).gregor.details['staleKeys'] ?? null
    await reader.untilRecords('shop.public.items', 2)
    await server.query('TRUNCATE items')
    await eventually(async () => expect(await note()).toContain('needs Read on the topic'))
    await grant({ operation: 'Read', ...topics })
    const records = await reader.untilRecords('shop.public.items', 7)
    expect(records.filter(({ value }) => value === null)).toHaveLength(2)
    await eventually(async () => expect(await note()).toBeNull())
  },
  TEST_MS
)
