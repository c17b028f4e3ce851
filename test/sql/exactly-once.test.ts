// Injects faults while continuous queries run. Compares each query's result with the same SELECT over the records that
// the query accepted. SQL_FAULT_ROUNDS=30 runs all queries with that many faults. SQL_FAULT_SEED changes the random
// records and faults.
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { seededRandom } from '../support/seeded-random.ts'
import {
  admin,
  caughtUp,
  clientContext,
  eventualRows,
  jobsOf,
  signalTask,
  sorted,
  taskProcesses,
  untilJob,
  write
} from './support/continuous.ts'
import { eventually, patientQueries, TEST_MS, until } from './support/patience.ts'
import { sql } from './support/sql.ts'
import { fillTopic } from './support/topics.ts'
import { type JudgedQuery, judgedQueries, PARTITIONS, Workload } from './support/workload.ts'

const longRounds = Number(process.env['SQL_FAULT_ROUNDS'] ?? 0)
const random = seededRandom(Number(process.env['SQL_FAULT_SEED'] ?? 1))
const queries = longRounds > 0 ? judgedQueries : judgedQueries.slice(0, 3)
const workload = new Workload(random)
const brokers = [1, 2, 3]
let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  // Without this setting, the watchdog would kill a frozen broker, and its tasks could not wake up as zombies.
  cluster = await startTestCluster({ settings: { ...patientQueries, 'stopped.process.kill.ms': '0' } })
  context = clientContext(cluster)
  const compacted = { partitions: PARTITIONS, configs: { 'cleanup.policy': 'compact' } }
  await Promise.all([
    ...['events', 'clicks'].map((topic) => fillTopic(cluster, topic, [], { partitions: PARTITIONS })),
    ...['accounts', 'regions'].map((topic) => fillTopic(cluster, topic, [], compacted))
  ])
  await write(context, 'regions', workload.regions())
  await writeBurst(300, { hasFlaws: false })
  for (const { name, head, options, select } of queries)
    await sql(
      cluster,
      `CREATE ${head} ${name} ${options ? `WITH (${options})` : ''} AS ${select({ events: 'events', clicks: 'clicks' })}`
    )
  for (const { name } of queries) await caughtUp(cluster, name)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

async function writeBurst(size: number, options?: { hasFlaws: boolean }): Promise<void> {
  await Promise.all([
    write(context, 'events', workload.events(size, options)),
    write(context, 'clicks', workload.clicks(Math.ceil(size / 4))),
    write(context, 'accounts', workload.accounts(Math.ceil(size / 4)))
  ])
}

const pick = <Item>(items: readonly Item[]): Item => items[random.int(items.length)]!
const otherThan = (broker: number): number => brokers.find((id) => id !== broker)!
const runningJob = () => untilJob(cluster, pick(queries).name, ({ state }) => state === 'running')

async function openTransactions(): Promise<string[]> {
  const { transactions } = await admin<{ transactions: { id: string; state: string }[] }>(cluster, 'GET /transactions')
  return transactions.filter(({ state }) => state === 'Ongoing').map(({ id }) => id)
}

async function restart(broker: number): Promise<void> {
  await killBroker(cluster, broker)
  await wait(random.int(2000))
  await cluster.start(broker)
  await cluster.ready(60_000)
}

const allTasks = (): number[] => brokers.flatMap((broker) => taskProcesses(cluster, broker))

const faults = {
  killInsideTransaction: async () => {
    await until('a task is frozen inside a transaction', async () => {
      const pids = allTasks()
      for (const pid of pids) signalTask(pid, 'SIGSTOP')
      await wait(50)
      const isInside = (await openTransactions()).length > 0
      for (const pid of pids) signalTask(pid, isInside ? 'SIGKILL' : 'SIGCONT')
      return isInside
    })
  },
  killBrokerOfTask: async () => restart((await runningJob()).broker!),
  freezeUntilSuccessorRuns: async () => {
    const job = await runningJob()
    const frozen = job.broker!
    const pids = taskProcesses(cluster, frozen)
    for (const pid of pids) signalTask(pid, 'SIGSTOP')
    cluster.process(frozen).signal('SIGSTOP')
    try {
      await untilJob(cluster, job.name, ({ state, broker }) => state === 'running' && broker !== frozen, {
        broker: otherThan(frozen)
      })
    } finally {
      for (const pid of pids) signalTask(pid, 'SIGCONT')
      cluster.process(frozen).signal('SIGCONT')
    }
  },
  killCoordinator: async () => {
    const id = await until('a transaction is open', async () => (await openTransactions())[0])
    const message = { keyType: 1, coordinatorKeys: [id] }
    await restart((await context.cluster.request(FindCoordinatorApi, message)).coordinators[0]!.nodeId)
  },
  killTask: async () => {
    await runningJob()
    for (const pid of allTasks()) if (random.int(2) === 0) signalTask(pid, 'SIGKILL')
  },
  // A clean stop saves the local file, from which later restores begin.
  restartCleanly: async () => {
    await admin(cluster, `POST /jobs/${(await runningJob()).name}/restart`)
  }
}

test(
  'queries keep running through faults',
  async () => {
    const short = [faults.restartCleanly, faults.killInsideTransaction, faults.killBrokerOfTask]
    const all = Object.values(faults)
    const plan = longRounds > 0 ? Array.from({ length: longRounds }, (_, round) => all[round] ?? pick(all)) : short
    const writing = new AbortController()
    const writer = (async () => {
      // Write bursts of random sizes, so that the size of the query steps varies too.
      for (; !writing.signal.aborted; await wait(random.int(200)))
        await writeBurst(1 + random.int(random.int(10) === 0 ? 600 : 40))
    })()
    try {
      for (const fault of plan) {
        await Promise.race([fault(), writer])
        await wait(random.int(1500))
      }
    } catch (cause) {
      const lines = cluster.output.slice(-40).map(({ broker, line }) => `${broker} | ${line}`)
      throw new Error(`A fault failed. The brokers' last lines:\n${lines.join('\n')}`, { cause })
    } finally {
      writing.abort()
      await writer
    }
    await writeBurst(1500)
    for (const topic of ['events', 'clicks']) await write(context, topic, workload.last())
    for (const { name } of queries) await caughtUp(cluster, name)
    await eventually(async () => {
      expect((await jobsOf(cluster)).map(({ state }) => state)).toEqual(queries.map(() => 'running'))
    })
  },
  TEST_MS + longRounds * 60_000
)

async function rejectedBy({ name }: JudgedQuery) {
  const header = (field: string) => `list_filter(_headers, lambda h: h.key = '__dlq.errors.${field}')[1].value`
  const { rows } = await sql(
    cluster,
    `SELECT _key, ${['topic', 'partition', 'offset', 'cause'].map(header).join()} FROM "${name}.rejected"`
  )
  return (rows as [string, string, string, string, string][]).map(([id, topic, partition, offset, cause]) => ({
    id,
    topic,
    cause,
    place: Number(offset) * PARTITIONS + Number(partition)
  }))
}

test.each(queries)(
  '$name gives the same result as running its SELECT over the accepted records',
  async (query) => {
    const { name, select, final = 'true', causes = ['unreadable'] } = query
    const rejected = await rejectedBy(query)
    expect(rejected.filter(({ id, topic }) => topic !== 'events' || !workload.flawed.has(id))).toEqual([])
    expect(new Set(rejected.map(({ place }) => place)).size).toBe(rejected.length)
    expect(new Set(rejected.map(({ cause }) => cause))).toEqual(new Set(causes))
    await untilJob(cluster, name, ({ details }) => details['rejectedRecords'] === rejected.length)

    // MATERIALIZED keeps DuckDB from evaluating the query's expressions on the rejected records.
    const accepted = `accepted AS MATERIALIZED (FROM events WHERE _offset * ${PARTITIONS} + _partition NOT IN (-1${rejected.map(({ place }) => `, ${place}`).join('')}))`
    const { rows } = await sql(
      cluster,
      `WITH ${accepted} FROM (${select({ events: 'accepted', clicks: 'clicks' })}) WHERE ${final}`
    )
    expect(rows.length).toBeGreaterThan(10)
    expect(await eventualRows(cluster, `FROM ${name} WHERE ${final}`, rows)).toEqual(sorted(rows))
  },
  TEST_MS
)
