import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { setTimeout as sleep } from 'node:timers/promises'
import { automatic, event, type Given, openTask, structOf, type Task, typed, upserts } from './support/database-sink.ts'
import {
  startMariaDatabase,
  startMysqlDatabase,
  startPostgresDatabase,
  type TestDatabase
} from './support/databases.ts'

const databases = {} as Record<'postgres' | 'mariadb' | 'mysql', TestDatabase>
const hasMysql = Boolean(process.env['MYSQL_BIN'])
const tasks: Task[] = []
const copy = { ...upserts, ...automatic }

beforeAll(async () => {
  await Promise.all([
    startPostgresDatabase().then((database) => (databases.postgres = database)),
    startMariaDatabase().then((database) => (databases.mariadb = database)),
    hasMysql && startMysqlDatabase().then((database) => (databases.mysql = database))
  ])
})
afterEach(() => Promise.all(tasks.splice(0).map((task) => task.close())))
afterAll(() => Promise.all(Object.values(databases).map((database) => database.dispose())))

describe.each(['postgres', 'mariadb', ...(hasMysql ? (['mysql'] as const) : [])] as const)('%s', (engine) => {
  const isPostgres = engine === 'postgres'
  const query = (sql: string) => databases[engine].query(isPostgres ? `SET LOCAL ROLE sink; ${sql}` : sql)
  /** MySQL's creation times have whole seconds. */
  const later = (sql: string) => sleep(isPostgres ? 0 : 1100).then(() => query(sql))
  const swap = (table: string) =>
    later(`CREATE TABLE ${table}_old ${isPostgres ? `(LIKE ${table} INCLUDING ALL)` : `LIKE ${table}`};
      INSERT INTO ${table}_old SELECT * FROM ${table} WHERE id = 1;
      DROP TABLE ${table}; ALTER TABLE ${table}_old RENAME TO ${table}`)

  /** The topic has the offsets from `start` to 2. */
  async function open(topic: string, given: Given = copy, start = 0) {
    const bounds = async () => ({ topicId: 'first', starts: [start], ends: [2] })
    const task = await openTask(databases[engine], topic, given, { history: { bounds, async *read() {} } })
    tasks.push(task)
    return task
  }
  async function filled(topic: string, given: Given = copy) {
    const task = await open(topic, given)
    await task.write(event('c', 1, { n: 1 }), event('c', 2, { n: 2 }))
    return task
  }
  const stateOf = (task: Task) => [task.storedOffset, task.stopCount(), 'doubtfulRows' in task.details]

  test.each([
    ['truncated', 'TRUNCATE truncated'],
    ['dropped', 'DROP TABLE dropped']
  ])('writes the topic again if its table is %s between two batches', async (topic, sql) => {
    const task = await filled(topic)
    await query(sql)
    // The runtime repeats a write that has not found its table.
    if (topic === 'dropped') await expect(task.write(event('c', 3, { n: 3 }))).rejects.toThrow(/exist/)
    await expect(task.write(event('c', 3, { n: 3 }))).rejects.toThrow(/replaced, emptied or rebuilt/)
    expect(stateOf(await open(topic))).toEqual([0, 0, false])
  })

  test('writes the topic again, once, if its table gets older rows', async () => {
    await filled('swapped')
    await swap('swapped')
    expect((await filled('swapped')).storedOffset).toBe(0)
    expect(stateOf(await open('swapped'))).toEqual([2, 0, false])
  })

  test('shows a stop until it is dismissed if the topic lacks the lost rows', async () => {
    await filled('trimmed')
    await query('TRUNCATE trimmed')
    expect(stateOf(await open('trimmed', copy, 1))).toEqual([1, 1, false])
    expect(stateOf(await open('trimmed', copy, 1))).toEqual([1, 1, false])
    await query("DELETE FROM gregor_connect_tables WHERE kind = 'doubt'")
    expect(stateOf(await open('trimmed', copy, 1))).toEqual([1, 0, false])
  })

  test('never repeats inserts', async () => {
    await filled('log', automatic)
    await swap('log')
    expect(stateOf(await open('log', automatic))).toEqual(isPostgres ? [2, 1, false] : [2, 0, true])
  })

  test('shows no stop after maintenance', async () => {
    await filled('kept')
    await (isPostgres ? databases.postgres.query('VACUUM FULL kept') : later('OPTIMIZE TABLE kept'))
    expect((await open('kept', copy, 1)).stopCount()).toBe(0)
  })

  test('writes no old records to a table that the user has altered', async () => {
    await filled('altered')
    await later(`ALTER TABLE altered ${isPostgres ? 'ALTER n TYPE' : 'MODIFY n'} int`)
    expect(stateOf(await open('altered'))).toEqual([2, 0, true])
  })

  test('does not mistake its own deletes and alterations', async () => {
    const task = await filled('own')
    await later('SELECT 1')
    await task.write(event('u', 1, { n: 1, more: 1 }))
    await task.write(event('d', 1), event('d', 2))
    expect(stateOf(await open('own'))).toEqual([5, 0, false])
  })

  test('shows that old rows got a default', async () => {
    const task = await filled('defaulted')
    const valueSchema = structOf({ id: typed('int32'), size: typed('int32', undefined, { default: 7 }) })
    await task.write({ ...event('c', 3), valueSchema, value: [3, 1] })
    expect((await open('defaulted')).details['doubtfulRows']).toMatch(/default in size/)
  })

  test('shows that sources share a table', async () => {
    const given = { ...copy, 'table.name.format': 'both_sources' }
    await filled('one', given)
    await filled('two', given)
    expect((await open('two', given)).details['doubtfulRows']).toMatch(/equal keys overwrite/)
  })

  test('shows that a new table lacks the earlier records', async () => {
    const given = { ...copy, 'table.name.format': 'moved_here' }
    await filled('moved')
    await filled('moved', given)
    expect((await open('moved', given)).details['doubtfulRows']).toMatch(/moved_here may lack/)
  })
})
