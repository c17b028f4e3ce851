import { setTimeout as pause } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { join } from 'node:path'
import type { LinkResults } from '@gregor/link'
import { callOperation } from '../clients/admin-api.ts'
import { kafkaClient, withAdmin } from '../clients/kafka.ts'
import { runOk } from '../run.ts'
import { repository } from '../sources.ts'
import { until } from '../until.ts'
import type { TestCluster } from './cluster.ts'

const PRODUCERS = 4
const PARTITIONS = 3
const WAIT_MS = 120_000

interface Round {
  /** The name of the link, and the prefix of its topics. */
  readonly name: string
  readonly source: string
  readonly standby: TestCluster
  readonly loseSource: () => Promise<void> | void
}

/** Fails over while producers write transfers to random partitions. Checks that each transfer is whole or absent. */
export async function failOverUnderLoad({
  name,
  source,
  standby,
  loseSource
}: Round): Promise<LinkResults['failover']> {
  const topics = [`${name}-debits`, `${name}-credits`]
  const created = topics.map((topic) => ({ topic, numPartitions: PARTITIONS }))
  await withAdmin(kafkaClient(source), (admin) => admin.createTopics({ topics: created, waitForLeaders: false }))
  const link = (command: string, input: object = {}) => callOperation(standby, `link ${command}`, { name, ...input })
  await until(
    'the link is created',
    async () => (await link('create', { bootstrap: [source], topics })).status === 200,
    WAIT_MS
  )
  const committedMs = new Map<string, number>()
  const state = { isLost: false }
  const retry = { retries: 5, initialRetryTime: 10, maxRetryTime: 50, factor: 0.2, multiplier: 2 }
  const produce = async (id: string): Promise<void> => {
    const producer = kafkaClient(source, retry).producer({ transactionalId: id, maxInFlightRequests: 1, retry })
    for (let count = 0; !state.isLost; count++) {
      const value = `${id}-${count}`
      try {
        await producer.connect()
        const transaction = await producer.transaction()
        for (const topic of topics)
          await transaction.send({ topic, messages: [{ value, partition: Math.floor(Math.random() * PARTITIONS) }] })
        await transaction.commit()
        committedMs.set(value, Date.now())
      } catch {
        await producer.disconnect()
        return state.isLost ? undefined : produce(`${id}+`)
      }
    }
    await producer.disconnect()
  }
  const producing = Promise.all(Array.from({ length: PRODUCERS }, (_, index) => produce(`${name}-${index}`)))
  try {
    await until('the producers are busy', async () => committedMs.size > 100, WAIT_MS)
    await pause(4000 + Math.random() * 1000)
  } finally {
    await loseSource()
    state.isLost = true
  }
  const { status, text, json } = await link('failover')
  expect(status === 200 || text).toBe(true)
  const result = json as LinkResults['failover']
  const read = async (topic: string): Promise<string[]> => {
    const args = ['consume', topic, '--isolation', 'read_committed', '-b', standby.bootstrap]
    const { stdout } = await runOk(join(repository, 'node_modules/.bin/gregor'), args, { timeoutMs: WAIT_MS })
    return stdout.split('\n').filter(Boolean).sort()
  }
  const [debits, credits] = (await Promise.all(topics.map(read))) as [string[], string[]]
  expect(debits).toEqual(credits)
  const kept = new Set(debits)
  expect(kept.size).toBeGreaterThan(50)
  expect([...committedMs].filter(([value, atMs]) => atMs < result.completeUntilMs! && !kept.has(value))).toEqual([])
  expect(result.transactions.flatMap(({ committedIn }) => committedIn)).toEqual([])
  for (const topic of topics) {
    const records = result.removed.reduce((sum, one) => sum + (one.topic === topic ? one.records : 0), 0)
    const saved = records === 0 ? [] : await read(`${topic}.diverged`)
    expect([saved.length, saved.filter((value) => kept.has(value))]).toEqual([records, []])
  }
  // kafkajs may retry a commit until the source is back.
  await Promise.race([producing, pause(2000)])
  return result
}
