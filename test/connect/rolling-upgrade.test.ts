// A copy stays equal to its source while the brokers are upgraded, and its connectors move between the two versions.
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, expect, test } from '@jest/globals'
import type { Verification } from '@gregor/admin/connect'
import { admin } from '../sql/support/continuous.ts'
import { eventually, TEST_MS, until } from '../sql/support/patience.ts'
import { startTestCluster, stopBroker, type TestCluster } from '../support/brokers/cluster.ts'
import { hasRelease, previousRelease, releaseCommand } from '../support/brokers/releases.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { ConnectClient } from './support/connect.ts'
import { automatic, upserts } from './support/database-sink.ts'
import { databasePassword, startPostgresDatabase, type TestDatabase } from './support/databases.ts'

const [NEW, OLD] = [1, 2]
const tables = ['orders', 'carts']
/** A job runs on the leader of its partition of `__jobs`. */
const partitions = new Map<string, number>()
const stop = new AbortController()
let cluster: TestCluster
let postgres: TestDatabase

afterAll(() => {
  stop.abort()
  return Promise.all([cluster?.dispose(), postgres?.dispose()])
})

const connect = (broker = OLD) => new ConnectClient(cluster, { broker })
const replicas = () => withAdmin(kafkaClient(cluster.bootstrap), (client) => inSyncReplicas(client, '__jobs'))

async function assign(name: string, brokers: readonly number[]): Promise<void> {
  const partition = partitions.get(name)!
  await admin(cluster, `PUT /reassignments/__jobs/${partition}`, { json: { replicas: brokers }, broker: OLD })
  await until(
    'the replicas have moved',
    async () => String((await replicas())[partition]!.toSorted((a, b) => a - b)) === String(brokers)
  )
}

async function move(name: string, broker: number): Promise<void> {
  await assign(name, [broker])
  await connect(broker).until(name, ({ gregor }) => gregor.broker === broker && gregor.memoryBytes !== null)
}

async function untilFlowing(): Promise<void> {
  const newest = (table: string) => postgres.query(`SELECT max(id) FROM ${table}`).then(Number, () => 0)
  const written = await newest('src.orders')
  await until('new rows arrive', async () => (await newest('orders')) > written)
}

const untilEqual = (table: string) =>
  eventually(async () => {
    const rows = (schema: string) => postgres.query(`SELECT id, n FROM ${schema}.${table} ORDER BY id`)
    expect(await rows('public')).toEqual(await rows('src'))
  })

async function write(): Promise<void> {
  const session = await postgres.open()
  for (let n = 1; !stop.signal.aborted; n++, await wait(30))
    await session.query(`INSERT INTO src.orders VALUES (${n}, 0); UPDATE src.orders SET n = n + 1 WHERE id = ${n >> 1};
      DELETE FROM src.orders WHERE id = ${n - 7} AND id % 5 = 0`)
  await session.close()
}

;(hasRelease(previousRelease) ? test : test.skip)(
  'a copy loses nothing in a rolling upgrade',
  async () => {
    const old = await releaseCommand(previousRelease)
    const commands = new Map([1, 2, 3].map((id) => [id, old]))
    const settings = { 'num.partitions': '2' }
    cluster = await startTestCluster({ commandOf: (id) => commands.get(id), settings })
    postgres = await startPostgresDatabase()
    const refill = (first: number) =>
      `INSERT INTO src.carts SELECT n, ${first} FROM generate_series(${first}, ${first + 19}) n`
    await postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'; CREATE SCHEMA src;
      ${tables.map((table) => `CREATE TABLE src.${table} (id int PRIMARY KEY, n int);`).join('')} ${refill(1)}`)
    const writing = write()
    await connect().create('source', {
      'connector.class': 'postgres-source',
      'database.hostname': '127.0.0.1',
      'database.port': /:(\d+)\//.exec(postgres.url)![1]!,
      'database.user': 'reader',
      'database.password': databasePassword,
      'database.dbname': 'shop',
      'topic.prefix': 'db',
      'schema.include.list': 'src'
    })
    await connect().create('sink', {
      'connector.class': 'database-sink',
      'connection.url': postgres.url,
      'connection.user': 'sink',
      'connection.password': databasePassword,
      'topics.regex': 'db\\..*',
      'table.name.format': '${source.table}',
      ...automatic,
      ...upserts
    })
    // Only the previous release lets a client read the definitions.
    for (const { key, value } of await connect().read('__jobs'))
      if (value !== null) partitions.set(String(key).replace('job:', ''), (value as { partition: number }).partition)
    expect([...partitions.keys()]).toEqual(['source', 'sink'])
    async function upgrade(id: number): Promise<void> {
      await stopBroker(cluster, id)
      commands.delete(id)
      await cluster.start(id)
      await cluster.ready(120_000)
      await until('the replicas are in sync', () =>
        replicas().then(
          (all) => all.every((isr) => isr.length === 3),
          () => false
        )
      )
      await untilFlowing()
    }
    async function place(source: number, sink: number): Promise<void> {
      await Promise.all([move('source', source), move('sink', sink)])
      await untilFlowing()
    }
    const readAgain = () => connect(NEW).ok('POST /connectors/source/snapshot', { tables: [] })
    await untilFlowing()
    await upgrade(NEW)

    // The old sink gets a truncate and a read, and the new one continues where that has stopped.
    await place(NEW, OLD)
    await postgres.query(`TRUNCATE src.carts; ${refill(11)}`)
    await readAgain()
    await until('the keys are deleted', async () =>
      JSON.stringify(await connect().read('db.src.carts')).includes('__gregor.stale')
    )
    await place(NEW, NEW)
    await untilEqual('carts')

    // The old source takes over the new offsets, in the middle of a read.
    const locker = await postgres.open()
    await locker.query('BEGIN; LOCK src.carts')
    await readAgain()
    await connect(NEW).until('source', ({ gregor }) =>
      gregor.tables!.some(({ name, state }) => name === 'src.carts' && state === 'snapshot')
    )
    await move('source', OLD)
    await locker.close()
    await place(OLD, NEW)
    await place(OLD, OLD)
    // It follows neither of these. The new source reads the tables again, and the old sink applies its deletes.
    await postgres.query(`TRUNCATE src.carts; ${refill(21)}; ALTER TABLE src.orders ADD note text DEFAULT 'old'`)
    await untilFlowing()
    await place(NEW, OLD)
    await untilEqual('carts')
    await place(NEW, NEW)

    for (const name of partitions.keys()) await assign(name, [1, 2, 3])
    for (const id of [2, 3]) await upgrade(id)
    stop.abort()
    await writing
    for (const table of tables) await untilEqual(table)
    const verified = await connect().ok<Verification>('POST /connectors/source/verify')
    expect(verified.tables).toMatchObject([{ verdict: 'equal' }, { verdict: 'equal' }])
    const details = (await connect().status('sink')).gregor.details
    expect(details['staleRows'] ?? null).toBeNull()
  },
  TEST_MS
)
