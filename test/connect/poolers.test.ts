import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import pg from 'pg'
import { connectPostgres } from '../../packages/services/connect/src/connectors/postgres/io/connect.ts'
import { postgresSource } from '../../packages/services/connect/src/connectors/postgres/source.ts'
import { until } from '../sql/support/patience.ts'
import { openTask, plain, validateSink } from './support/database-sink.ts'
import type { TestDatabase } from './support/databases.ts'
import { describeWithPgBouncer } from './support/optional-servers.ts'
import { startPgBouncer, type TestPooler } from './support/pgbouncer.ts'
import { loginOf, sourceContext, SourceRun } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

const oddSettings = {
  timezone: 'Asia/Tokyo',
  datestyle: 'German',
  intervalstyle: 'sql_standard',
  extra_float_digits: '-3',
  bytea_output: 'escape',
  standard_conforming_strings: 'off',
  default_transaction_isolation: 'serializable'
}

describeWithPgBouncer('behind PgBouncer', () => {
  let postgres: TestPostgres
  beforeAll(async () => {
    postgres = await startTestPostgres({ settings: oddSettings })
    await postgres.query(`CREATE TABLE odd (id int PRIMARY KEY, t timestamptz, d date, i interval, f float8, b bytea);
      INSERT INTO odd VALUES (1, '2026-01-02 00:00Z', '2026-01-02', '1 day -2 hours', 0.1234567890123456, 'ab')`)
  })
  afterAll(() => postgres.dispose())

  describe.each([
    ['session', { pool_mode: 'session' }],
    ['transaction', { pool_mode: 'transaction', ignore_startup_parameters: 'options,replication' }],
    ['resetting', { pool_mode: 'transaction', server_reset_query_always: '1' }]
  ])('in %s mode', (schema, settings) => {
    let pooler: TestPooler
    beforeAll(async () => void (pooler = await startPgBouncer(postgres, settings)))
    afterAll(() => pooler.dispose())

    const source = (port: number) => ({
      ...loginOf({ ...postgres, port }, 'postgres'),
      'topic.prefix': 'shop',
      'table.include.list': 'public.odd'
    })

    test('a snapshot has the same values as without the pooler', async () => {
      const rowAt = async (port: number) => {
        const run = new SourceRun({ ...source(port), 'snapshot.mode': 'initial_only' })
        await run.changes(1)
        await run.stop()
        return run.values[0]!.after
      }
      const row = await rowAt(pooler.port)
      expect(row).toMatchObject({ t: '2026-01-02T00:00:00.000000Z', d: '2026-01-02', f: 0.1234567890123456, b: 'YWI=' })
      expect(row).toEqual(await rowAt(postgres.port))
    })

    test('the sink writes exact values to its schema, and fences its predecessor', async () => {
      await postgres.query(`CREATE SCHEMA "${schema}"; CREATE TABLE "${schema}".copy (t timestamptz, s text)`)
      const url = `jdbc:postgresql://127.0.0.1:${pooler.port}/postgres?currentSchema=${schema}`
      const target = { url } as TestDatabase
      const given = { 'connection.user': postgres.user, 'connection.password': postgres.password, topics: 'copy' }
      expect(await validateSink(target, given)).toEqual([])
      const first = await openTask(target, 'copy', given)
      await first.write(plain({ t: '2026-01-02 00:00:00', s: 'a\\b' }))
      const second = await openTask(target, 'copy', given)
      expect(second.storedOffset).toBe(1)
      await expect(first.write(plain({ s: 'late' }))).rejects.toThrow()
      await Promise.all([first.close(), second.close()])
      expect(await postgres.query(`SELECT t = '2026-01-02 00:00Z' AS same, s FROM "${schema}".copy`)).toEqual([
        { same: 't', s: 'a\\b' }
      ])
    })

    test('a temporary table stays with its connection, and ends with it', async () => {
      const { user, password, database } = postgres
      const login = { hosts: [{ host: postgres.host, port: pooler.port }], user, password, database }
      const open = () => connectPostgres(sourceContext({}).guard, { ...login, sslMode: 'disable' })
      const connections = [await open(), await open()]
      for (const [n, { query }] of connections.entries()) await query(`CREATE TEMPORARY TABLE own AS SELECT ${n}`)
      for (const [n, { query }] of connections.entries()) {
        await expect(query('SELECT 1 / 0')).rejects.toThrow('division by zero')
        expect((await query('TABLE own')).rows).toEqual([[String(n)]])
      }
      for (const { client } of connections) await client.end()
      const tables = "SELECT FROM pg_class WHERE relname = 'own'"
      await until('the tables are gone', async () => (await postgres.query(tables)).length === 0)
    })

    test('no setting is left for other clients', async () => {
      const { host, user, password } = postgres
      const other = new pg.Client({ host, port: pooler.port, user, password })
      await other.connect()
      const { rows } = await other.query(
        "SELECT name FROM pg_settings WHERE source = 'session' AND setting <> reset_val AND name <> 'client_encoding'"
      )
      await other.end()
      expect(rows).toEqual([])
    })

    test('streaming is refused if the pooler has no replication connections', async () => {
      const problems = await postgresSource.validate(sourceContext(source(pooler.port)))
      expect(problems.map(({ message }) => message)).toEqual([expect.stringContaining('connection pooler')])
    })
  })
})
