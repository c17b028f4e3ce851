import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { openHttp, urlOf } from '../support/clients/http.ts'
import { admin, caughtUp, clientContext, eventualRows, sorted, untilJob, write } from './support/continuous.ts'
import { patientQueries, TEST_MS, until } from './support/patience.ts'
import { sql } from './support/sql.ts'
import { fillTopic } from './support/topics.ts'

const STATE_BYTES_MAX = 100_000

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  const settings = {
    ...patientQueries,
    'sql.state.max.bytes': String(STATE_BYTES_MAX),
    'sql.max.concurrent.queries': '5'
  }
  cluster = await startTestCluster({ brokers: 1, settings })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const at = (seconds: number): string =>
  new Date(Date.UTC(2024, 0, 1) + seconds * 1000).toISOString().replace('.000', '')
const send = (topic: string, seconds: readonly number[], k = 1): Promise<void> =>
  write(
    context,
    topic,
    seconds.map((second) => ({ value: { t: at(second), k } }))
  )
const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

async function topic(name: string, seconds: readonly number[]): Promise<void> {
  await fillTopic(cluster, name, [])
  await send(name, seconds)
}

async function expectRows(select: string, ...rows: unknown[][]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

const perSecond = (from: string): string =>
  `SELECT window_start, count(*) AS n FROM tumble(${from}, t, INTERVAL 1 SECOND) GROUP BY ALL`

test.concurrent(
  'a late record corrects a window that has left memory, also after a restart with or without the local file',
  async () => {
    await topic('history', upTo(20_000))
    await sql(cluster, `CREATE MATERIALIZED VIEW counts AS ${perSecond('history')}`)
    const { details, stateTopic } = await untilJob(
      cluster,
      'counts',
      (job) => Number(job.details['stateDiskRows']) > 19_000
    )
    expect(details['stateDiskBytes']).toBeGreaterThan(STATE_BYTES_MAX)
    const restart = async (whilePaused?: () => Promise<void>): Promise<void> => {
      await caughtUp(cluster, 'counts')
      await admin(cluster, 'POST /jobs/counts/pause')
      await whilePaused?.()
      await send('history', [7, 19_999])
      await admin(cluster, 'POST /jobs/counts/resume')
    }
    const corrected = 'FROM counts WHERE n > 1'
    await restart()
    await expectRows(corrected, [at(7), 2], [at(19_999), 2])
    await restart()
    await expectRows(corrected, [at(7), 3], [at(19_999), 3])
    await restart(async () => {
      const files = await readdir(cluster.layout.folder, { recursive: true })
      const file = files.find((path) => path.includes(stateTopic.split('.').at(-1)!) && path.endsWith('cache.duckdb'))
      await rm(join(cluster.layout.folder, file!))
    })
    await expectRows(corrected, [at(7), 4], [at(19_999), 4])
    await expectRows('SELECT count(*) FROM counts', [20_000])
  },
  TEST_MS
)

test.concurrent(
  'a late record merges two sessions of a view',
  async () => {
    await topic('visits', [0, 8, ...upTo(5).map((second) => 100 + second)])
    await sql(
      cluster,
      `CREATE MATERIALIZED VIEW stays AS SELECT k, window_start, window_end, count(*) AS n
      FROM session(visits, t, INTERVAL 5 SECONDS, k) GROUP BY ALL`
    )
    const last = [1, at(100), at(109), 5]
    await expectRows('FROM stays', [1, at(0), at(5), 1], [1, at(8), at(13), 1], last)
    await send('visits', [4])
    await expectRows('FROM stays', [1, at(0), at(13), 3], last)
  },
  TEST_MS
)

test.concurrent(
  'after the retention, a view keeps the row of a window and rejects its records, also after a restart',
  async () => {
    await topic('ticks', [0, 0])
    await sql(
      cluster,
      `CREATE MATERIALIZED VIEW brief WITH (retention = '1s', lateness = '0s') AS ${perSecond('ticks')}`
    )
    let second = 0
    await until('the first window is forgotten', async () => {
      await send('ticks', [++second])
      const { horizon } = (await caughtUp(cluster, 'brief')).details
      return typeof horizon === 'string' && Date.parse(horizon) >= Date.parse(at(1))
    })
    await admin(cluster, 'POST /jobs/brief/pause')
    await send('ticks', [0])
    await admin(cluster, 'POST /jobs/brief/resume')
    await expectRows(`SELECT _value->>'t', _headers::VARCHAR LIKE '%no longer has the state%' FROM "brief.rejected"`, [
      at(0),
      true
    ])
    await expectRows('FROM brief WHERE n > 1', [at(0), 2])
  },
  TEST_MS
)

test.concurrent(
  'in a stream, a late record counts in its open windows and is reported, unless a filter drops it',
  async () => {
    await topic('hits', [11, 11, 11])
    await sql(
      cluster,
      `CREATE STREAM sliding WITH (lateness = '0s', idle = 'never') AS SELECT window_start, count(*) AS n
      FROM hop(hits, t, INTERVAL 10 SECONDS, INTERVAL 20 SECONDS) WHERE k = 1 GROUP BY ALL`
    )
    await untilJob(cluster, 'sliding', ({ details }) => Date.parse(String(details['watermark'])) === Date.parse(at(11)))
    await send('hits', [9, -1], 2)
    await send('hits', [9, -1, 40, 40, 40])
    await expectRows('FROM sliding', [at(0), 4], [at(10), 3])
    await expectRows(
      `SELECT _value->>'t', (_value->>'k')::INTEGER, _headers::VARCHAR LIKE '%still open%' FROM "sliding.rejected"`,
      [at(9), 1, true],
      [at(-1), 1, false]
    )
  },
  TEST_MS
)

test.concurrent(
  'a followed query corrects a window that has left memory',
  async () => {
    // This is enough for the rows to be moved.
    await topic('followed', upTo(200_000))
    const response = await openHttp(`${urlOf(cluster)}/v1/sql?follow=true`, {
      body: `${perSecond('followed')} HAVING n > 1`
    })
    const lines: { row?: unknown; progress?: { recordsRead: number } }[] = []
    createInterface(response)
      .on('line', (line) => lines.push(JSON.parse(line) as never))
      .on('error', () => {})
    await until(
      'the topic has been read',
      () => lines.filter((line) => line.progress?.recordsRead === 200_000).length > 1
    )
    await send('followed', [7])
    expect(await until('a row has arrived', () => lines.find(({ row }) => row)?.row)).toEqual([at(7), 2])
    response.destroy()
  },
  TEST_MS
)
