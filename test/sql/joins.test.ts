import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { admin, clientContext, eventualRows, sorted, type TestRecord, untilJob, write } from './support/continuous.ts'
import { patientQueries, TEST_MS } from './support/patience.ts'
import { sql } from './support/sql.ts'
import { fillTopic } from './support/topics.ts'

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: { ...patientQueries, 'sql.state.disk.max.bytes': '50000' } })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const at = (seconds: number): string => new Date(Date.UTC(2024, 0, 1) + seconds * 1000).toISOString()
const order = (amount: number, seconds: number): TestRecord => ({ value: { currency: 'CHF', amount, t: at(seconds) } })
const rate = (rate: number, seconds: number): TestRecord => ({ key: 'CHF', value: { rate, t: at(seconds) } })

async function expectRows(select: string, ...rows: unknown[][]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

test(
  'a late version corrects a view, also after a restart, and a stream reports it',
  async () => {
    await fillTopic(cluster, 'orders', [])
    await fillTopic(cluster, 'rates', [], { configs: { 'cleanup.policy': 'compact' } })
    await write(context, 'rates', [rate(2, 0), rate(3, 20)])
    await write(context, 'orders', [order(1, 5), order(10, 15), order(100, 25), order(0, 30)])
    const join = 'FROM orders o ASOF LEFT JOIN history(rates) r ON o.currency = r._key AND o.t >= r.t'
    await sql(cluster, `CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n, sum(amount * rate) AS euros ${join}`)
    await sql(cluster, `CREATE STREAM priced WITH (lateness = '0s', idle = 'never') AS SELECT amount, rate ${join}`)
    await expectRows('SELECT n, euros::INT FROM total', [4, 322])
    await expectRows('FROM priced', [1, 2], [10, 2], [100, 3])

    await admin(cluster, 'POST /jobs/total/pause')
    await untilJob(cluster, 'total', ({ state }) => state === 'paused')
    await admin(cluster, 'POST /jobs/total/resume')
    await write(context, 'rates', [rate(5, 10), rate(7, 28)])
    await write(context, 'orders', [{ value: { currency: 'CHF', amount: 1, t: null } }, order(0, 31)])
    await expectRows('SELECT n, euros::INT FROM total', [6, 352])
    await expectRows('FROM priced', [1, 2], [10, 2], [100, 3], [0, 7])
    await expectRows(`SELECT _value->>'rate' FROM "priced.rejected"`, ['5'], ['7'], [null])
    await expectRows('SELECT count(*) FROM "total.rejected"', [0])
  },
  TEST_MS
)

test(
  'a view that must retain its records stops at the limit, and one with partial results goes on',
  async () => {
    await fillTopic(cluster, 'sales', [])
    await fillTopic(cluster, 'shops', [], { configs: { 'cleanup.policy': 'compact' } })
    await write(context, 'shops', [{ key: '1', value: { name: 'north', share: 2 } }])
    await write(
      context,
      'sales',
      Array.from({ length: 3000 }, () => ({ value: { shop: '1', amount: 1 } }))
    )
    const create = (name: string, value: string): string =>
      `CREATE MATERIALIZED VIEW ${name} AS SELECT name, sum(${value}) AS n FROM sales JOIN shops p ON p._key = shop GROUP BY ALL`
    await sql(cluster, create('revenue', 'amount'))
    await sql(cluster, create('shares', 'amount * share'))
    await expectRows('FROM revenue', ['north', 3000])
    await write(context, 'shops', [{ key: '1', value: { name: 'south', share: 2 } }])
    await expectRows('FROM revenue', ['south', 3000])
    const { error } = await untilJob(cluster, 'shares', (job) => job.error !== null)
    expect(error).toMatch(/sql.state.disk.max.bytes.*ASOF JOIN.*refresh/)
  },
  TEST_MS
)
