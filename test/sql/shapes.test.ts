import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { admin, caughtUp, clientContext, eventualRows, sorted, type TestRecord, write } from './support/continuous.ts'
import { patientQueries } from './support/patience.ts'
import { sql } from './support/sql.ts'
import { fillTopic } from './support/topics.ts'

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: patientQueries })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const at = (seconds: number): string => new Date(Date.UTC(2024, 0, 1) + seconds * 1000).toISOString()

/** The times are out of order, but by less than the default lateness. */
const events = (from: number, to: number, factor: number): TestRecord[] =>
  Array.from({ length: to - from }, (_, index) => from + index).map((n) => ({
    value: { k: (n * n * factor) % 7, v: (n * 31) % 11, t: at(n + factor / 10 - (n % 3) * 2) }
  }))

const queries = {
  sessions: `SELECT k, window_start, window_end, list(v ORDER BY _offset) AS vs
    FROM session(a, t, INTERVAL 3 SECONDS, k) WHERE k >= 0 GROUP BY ALL`,
  hops: `SELECT window_start, k, count(DISTINCT v) AS n
    FROM hop(a, t, INTERVAL 5 SECONDS, INTERVAL 20 SECONDS) WHERE k >= 0 GROUP BY window_start, k
    QUALIFY rank() OVER (PARTITION BY window_start ORDER BY n DESC) = 1`,
  pairs: `SELECT a.*, b.v AS w FROM a LEFT JOIN b ON a.k = b.k AND b.t BETWEEN a.t AND a.t + INTERVAL 4 SECONDS WHERE a.k >= 0`,
  versions: 'SELECT a.*, b.v AS w FROM a ASOF JOIN (FROM b WHERE v > 2) b ON a.k = b.k AND a.t >= b.t WHERE a.k >= 0'
}

test('continuous queries that buffer rows survive a restart, and give the same result as a one-time query', async () => {
  await Promise.all(['a', 'b'].map((topic) => fillTopic(cluster, topic, [])))
  await Promise.all([write(context, 'a', events(0, 100, 1)), write(context, 'b', events(0, 100, 2))])
  for (const [name, select] of Object.entries(queries))
    await sql(cluster, `CREATE STREAM ${name} WITH (idle = 'never') AS ${select}`)
  for (const name of Object.keys(queries)) {
    await caughtUp(cluster, name)
    await admin(cluster, `POST /jobs/${name}/pause`)
  }

  // The last record is only there to advance the watermark past all the other records.
  const last = { value: { k: -1, v: 0, t: at(10_000) } }
  await write(context, 'a', [...events(100, 200, 1), last])
  await write(context, 'b', [...events(100, 200, 2), last])
  for (const name of Object.keys(queries)) await admin(cluster, `POST /jobs/${name}/resume`)
  for (const [name, select] of Object.entries(queries)) {
    const { rows } = await sql(cluster, select)
    expect(rows.length).toBeGreaterThan(30)
    expect(await eventualRows(cluster, `FROM ${name}`, rows)).toEqual(sorted(rows))
  }
})
