import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { admin, signalTask, taskProcesses } from '../sql/support/continuous.ts'
import { TEST_MS, until } from '../sql/support/patience.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { followTopics } from './support/committed-records.ts'
import { ConnectClient } from './support/connect.ts'
import { type Envelope, loginOf } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'
import { killWhen } from './support/processes.ts'

const ROUNDS = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const topic = 'shop.public.items'
const random = seededRandom(Number(process.env['CONNECT_SEED'] ?? 1))
let postgres: TestPostgres
let cluster: TestCluster

beforeAll(async () => {
  const settings = { 'group.initial.rebalance.delay.ms': '0' }
  ;[postgres, cluster] = await Promise.all([startTestPostgres(), startTestCluster({ settings })])
})
afterAll(() => Promise.all([cluster?.dispose(), postgres?.dispose()]))

/** A trigger logs every change to `history` in the same transaction. The expected records come from that table. */
const tables = `
  CREATE TABLE items (id int PRIMARY KEY, version bigserial, filler text DEFAULT repeat('x', 100));
  CREATE TABLE history (n bigserial, id int, change text);
  CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO history (id, change) VALUES (coalesce(NEW.id, OLD.id), coalesce(NEW.version::text, 'deleted')); RETURN NULL; END $$;
  CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON items FOR EACH ROW EXECUTE FUNCTION note();
  INSERT INTO items SELECT generate_series(1, 500)`

function randomTransaction(): string {
  const first = random.int(3000)
  const last = first + (random.int(40) === 0 ? 2000 : random.int(5))
  return `BEGIN; INSERT INTO items SELECT generate_series(${first}, ${last}) ON CONFLICT (id) DO UPDATE SET version = DEFAULT;
    SELECT pg_sleep(0.02); DELETE FROM items WHERE id = ${last + random.int(3)}; ${random.int(8) === 0 ? 'ROLLBACK' : 'COMMIT'}`
}

/** Writes until `stop` is aborted. Reconnects after a database restart. */
async function write(stop: AbortSignal): Promise<void> {
  while (!stop.aborted) {
    const client = await until('the database accepts connections', () => postgres.connect().catch(() => undefined))
    let isConnected = true
    while (isConnected && !stop.aborted)
      isConnected = await client.query(randomTransaction()).then(
        () => true,
        () => false
      )
    await client.end()
  }
}

const childrenOf = (broker: number) => taskProcesses(cluster, broker, 'connector-process')

function byId(changes: readonly (readonly [id: unknown, change: unknown])[]): Map<number, string> {
  const histories = new Map<number, string>()
  for (const [id, change] of changes) histories.set(Number(id), `${histories.get(Number(id)) ?? ''} ${String(change)}`)
  return histories
}

test(
  'writes each change exactly once even if its process, its broker and the database fail',
  async () => {
    await postgres.query(tables)
    let api = new ConnectClient(cluster)
    await api.create('shop', {
      'connector.class': 'postgres-source',
      ...loginOf(postgres, 'postgres'),
      'key.converter': 'json',
      'value.converter': 'json',
      'topic.prefix': 'shop',
      'table.include.list': 'public.items'
    })
    await api.untilRecords(topic, 500)
    const writes = new AbortController()
    const writers = [write(writes.signal), write(writes.signal)]
    const offsets = () =>
      api.send('GET /connectors/shop/offsets').then(({ status, text }) => (status === 200 ? text : undefined))
    const progress = async () => {
      const before = await until('the offsets are available', offsets)
      await until('the connector commits', async () => ((await offsets()) ?? before) !== before)
    }
    /** Returns the connector's broker, and directs later requests to another one. */
    const host = async () => {
      const broker = (await api.until('shop', ({ gregor }) => childrenOf(gregor.broker ?? 1).length > 0)).gregor.broker!
      api = new ConnectClient(cluster, { broker: (broker % 3) + 1 })
      return { broker, pids: childrenOf(broker) }
    }
    const faults = [
      async () =>
        killWhen((await host()).pids[0]!, 'a transaction is open', async () => {
          const { transactions } = await admin<{ transactions: object[] }>(cluster, 'GET /transactions')
          return JSON.stringify(transactions).includes('Ongoing')
        }),
      async () =>
        killWhen((await host()).pids[0]!, 'a commit is not confirmed to the slot', async () => {
          const [slot] = await postgres.query("SELECT confirmed_flush_lsn - '0/0' AS lsn FROM pg_replication_slots")
          return Number(/"lsn_commit":(\d+)/.exec((await offsets()) ?? '')?.[1]) > Number(slot!['lsn'])
        }),
      () => postgres.stop().then(() => postgres.start()),
      () => postgres.kill().then(() => postgres.start()),
      async () => {
        const { broker, pids } = await host()
        const frozen = [cluster.process(broker).pid, ...pids]
        for (const pid of frozen) signalTask(pid, 'SIGSTOP')
        try {
          await api.until('shop', ({ gregor }) => gregor.broker !== broker && gregor.details['phase'] === 'streaming')
          await progress()
        } finally {
          for (const pid of frozen) signalTask(pid, 'SIGCONT')
        }
        await cluster.ready(60_000)
      },
      async () => {
        const { broker } = await host()
        await killBroker(cluster, broker)
        await cluster.start(broker)
        await cluster.ready(60_000)
      }
    ]
    try {
      for (let round = 0; round < ROUNDS; round++)
        for (const fault of faults) {
          await progress()
          await fault()
        }
    } finally {
      writes.abort()
      await Promise.all(writers)
    }
    await postgres.query('INSERT INTO items VALUES (-1)')
    const { records, stop } = await followTopics(cluster.bootstrap, [topic])
    // The size of the backlog depends on the machine's load, so time out only if progress stalls.
    while (records.get(topic)!.at(-1)?.key !== '{"id":-1}') {
      const { length } = records.get(topic)!
      await until('more changes arrive', () => records.get(topic)!.length > length)
    }
    await stop()
    const received = records.get(topic)!.flatMap(({ value }) => (value === null ? [] : (JSON.parse(value) as Envelope)))
    const history = await postgres.query('SELECT id, change FROM history ORDER BY n')
    expect(received).toHaveLength(history.length)
    expect(
      byId(received.map(({ before, after }) => [(after ?? before)!['id'], after?.['version'] ?? 'deleted']))
    ).toEqual(byId(history.map(({ id, change }) => [id, change])))
  },
  TEST_MS * ROUNDS
)
