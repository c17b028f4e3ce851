// Draws the changes that real input and its operators go through, while continuous queries run. At the end, each query
// equals plain DuckDB over the records that the test wrote, or has stopped for a reason that the test gave it.
// SQL_CHANGE_SEED draws other changes, and SQL_CHANGE_ROUNDS sets their number.
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { replay } from '@gregor/runtime/replay'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { Inputs, PARTITIONS, type PaymentSchema } from './support/changes/inputs.ts'
import { plainRows, rowOfValue } from './support/changes/oracle.ts'
import { type ChangedQuery, changedQueries } from './support/changes/queries.ts'
import { admin, clientContext, jobsOf, signalTask, sorted, taskProcesses, write } from './support/continuous.ts'
import { eventually, patientQueries, TEST_MS } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic } from './support/topics.ts'

const rounds = Number(process.env['SQL_CHANGE_ROUNDS'] ?? 30)
const random = seededRandom(Number(process.env['SQL_CHANGE_SEED'] ?? 1))
const inputs = new Inputs(random)
const pick = <Item>(items: readonly Item[]): Item => items[random.int(items.length)]!
/** The SELECT that each query was last given. */
const selects = new Map(changedQueries.map((query) => [query, query.selects[0]!]))
const paused = new Set<string>()
const trimmed = new Set<string>()
const schemas: PaymentSchema[] = []
const amountNames = ['amount']
const history: string[] = []
let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: { ...patientQueries, 'log.cleaner.backoff.ms': '500' } })
  context = clientContext(cluster)
  // Tombstones disappear within seconds, so that a paused query misses them.
  const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': '1000', 'max.compaction.lag.ms': '1000' }
  await fillTopic(cluster, 'shops', [], { partitions: PARTITIONS, configs })
  await fillTopic(cluster, 'members', [])
  for (const topic of ['orders', 'rates', 'payments']) await fillTopic(cluster, topic, [], { partitions: PARTITIONS })
  await register({ scale: 2, hasAmount: true, hasNote: false })
  await writeBurst(200)
  for (const [{ head }, select] of selects) await sql(cluster, `CREATE ${head} AS ${select}`)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

async function writeBurst(size: number): Promise<void> {
  const few = Math.ceil(size / 10)
  await Promise.all([
    write(context, 'orders', inputs.orders(size)),
    write(context, 'rates', inputs.rates(few)),
    write(context, 'shops', inputs.shops(few)),
    write(context, 'members', inputs.members(2 * few)),
    // Old producers keep running beside new ones.
    write(context, 'payments', inputs.payments(few, random.int(2) === 0 ? pick(schemas) : schemas.at(-1)!))
  ])
}

async function register(version: Omit<PaymentSchema, 'id'>, names = amountNames): Promise<void> {
  const type = { type: 'bytes', logicalType: 'decimal', precision: 14, scale: version.scale }
  const fields = [
    { name: 'account', type: 'string' },
    ...(version.hasAmount ? [{ name: names.at(-1), aliases: names.slice(0, -1), type }] : []),
    ...(version.hasNote ? [{ name: 'note', type: 'string', default: '' }] : [])
  ]
  const schema = JSON.stringify({ type: 'record', name: 'Payment', fields })
  const { status, text, json } = await http(`${urlOf(cluster)}/subjects/payments-value/versions`, { json: { schema } })
  if (status === 200) schemas.push({ ...version, id: (json as { id: number }).id })
  else
    expect({ hasAmount: version.hasAmount, text }).toEqual({
      hasAmount: false,
      text: expect.stringContaining('balances')
    })
}

async function replace(query: ChangedQuery, select: string): Promise<void> {
  const { error } = await trySql(cluster, `CREATE OR REPLACE ${query.head} AS ${select}`)
  history.push(`${query.name}: ${error?.message ?? select}`)
  if (error === undefined) selects.set(query, select)
  else
    expect({ name: query.name, error: error.message, isTrue: isTrueReason(query, error.message) }).toMatchObject({
      isTrue: true
    })
}

function isTrueReason({ name, inputs: topics }: ChangedQuery, reason: string): boolean {
  const lostAmount = amountNames.length > 1 || schemas.some(({ hasAmount }) => !hasAmount)
  if (name === 'balances' && lostAmount && reason.includes('amount')) return true
  return topics.some((topic) => trimmed.has(topic) && reason.includes(topic) && /deleted|expired/.test(reason))
}

const changes: Record<string, () => unknown> = {
  lateOrders: () => write(context, 'orders', inputs.orders(1 + random.int(30), 'late')),
  wrongClock: () => write(context, 'orders', inputs.orders(1 + random.int(3), pick(['fast', 'future']))),
  oddOrders: () => write(context, 'orders', inputs.oddOrders()),
  moreDecimals: () => (inputs.decimals = Math.min(inputs.decimals + 2, 6)),
  truncate: () => write(context, 'members', inputs.truncateMembers()),
  addField: () => register({ ...schemas.at(-1)!, hasNote: true }),
  changeScale: () => register({ ...schemas.at(-1)!, scale: pick([0, 3, 4, 6]) }),
  renameField() {
    amountNames.push(`amount_${amountNames.length}`)
    return register(schemas.at(-1)!)
  },
  dropField: () => register({ ...schemas.at(-1)!, hasAmount: false }),
  async pause() {
    const { name } = pick(changedQueries)
    paused.add(name)
    await admin(cluster, `POST /jobs/${name}/pause`)
  },
  resume: resumeAll,
  async sameStatementsAgain() {
    for (const query of [pick(changedQueries), pick(changedQueries)]) await replace(query, selects.get(query)!)
  },
  async replace() {
    for (const query of [pick(changedQueries), pick(changedQueries)]) await replace(query, pick(query.selects))
  },
  killTasks() {
    for (const pid of taskProcesses(cluster, 1)) if (random.int(2) === 0) signalTask(pid, 'SIGKILL')
  },
  async killBroker() {
    await killBroker(cluster, 1)
    await cluster.start(1)
    await cluster.ready(60_000)
    await eventually(async () => expect(await jobsOf(cluster)).toHaveLength(changedQueries.length))
  }
}

/** A trim leaves few queries that can be replaced, so it is drawn only in the last third. */
async function trim(): Promise<void> {
  const topic = pick(['orders', 'orders', 'payments', 'rates'])
  trimmed.add(topic)
  await admin(cluster, `POST /topics/${topic}/trim`, { json: { partition: random.int(PARTITIONS), before: 3 } })
}

async function resumeAll(): Promise<void> {
  for (const name of paused) await admin(cluster, `POST /jobs/${name}/resume`)
  paused.clear()
}

test(
  'the changes are accepted, or refused for a true reason',
  async () => {
    const all = Object.entries(changes)
    for (let round = 0; round < rounds; round++) {
      const [name, change] = 3 * round > 2 * rounds && random.int(4) === 0 ? ['trim', trim] : pick(all)
      history.push(name)
      await change()
      await writeBurst(1 + random.int(150))
      await wait(random.int(1500))
    }
    await resumeAll()
  },
  TEST_MS + rounds * 20_000
)

/** Reads a query's topic as any consumer would. */
async function rowsOf({ name, head }: ChangedQuery): Promise<unknown[][]> {
  const values = new Map<string | number, Buffer | null>()
  for (const partition of (await context.cluster.topic(name)).partitions.keys())
    for await (const { records } of replay(context, { topic: name, partition }))
      for (const { key, value } of records) values.set(head.startsWith('STREAM') ? values.size : String(key), value)
  return [...values.values()].flatMap((value) => (value === null ? [] : [rowOfValue(String(value))]))
}

test.each(changedQueries)('$name equals its SELECT, or has stopped for a true reason', async (query) => {
  const select = selects.get(query)!
  const expected = sorted(await plainRows(inputs.truth, query.plain?.(select) ?? select))
  await eventually(async () => {
    const { state, error } = (await jobsOf(cluster)).find(({ name }) => name === query.name)!
    if (state === 'failed' && isTrueReason(query, error ?? '')) return
    const found = { state, error: state === 'running' ? null : error, rows: sorted(await rowsOf(query)) }
    expect(found).toEqual({ state: 'running', error: null, rows: expected })
  }).catch((cause: unknown) => {
    throw new Error(`${String(cause)}\nThe changes:\n${history.join('\n')}`, { cause })
  })
})
