// Runs examples/database-to-lake. It is not in the examples suite, because it needs a database.
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { parquetReadObjects } from 'hyparquet'
import { startExample } from '../examples/example.ts'
import { until } from '../sql/support/patience.ts'
import { startTestCluster } from '../support/brokers/cluster.ts'
import { urlOf } from '../support/clients/http.ts'
import { startTestPostgres } from './support/postgres.ts'

test('database-to-lake: changes flow through a view into a second table and into Parquet files', async () => {
  const root = await mkdtemp(join(tmpdir(), 'gregor-lake-'))
  const postgres = await startTestPostgres()
  const cluster = await startTestCluster({ brokers: 1, settings: { 'connect.file.roots': root } })
  const { host, port, user, password, database } = postgres
  const variables = [
    `DATABASE_URL=postgres://${user}:${password}@${host}:${port}/${database}`,
    `DATABASE_HOST_FOR_BROKERS=${host}`
  ]
  const example = startExample({
    name: 'database-to-lake',
    bootstrap: cluster.bootstrap,
    adminUrl: urlOf(cluster),
    port: 0,
    command: ['env', ...variables, 'node', 'start.js']
  })
  try {
    const firstFile = async () => {
      expect(example.output()).not.toContain('Error')
      return (await readdir(root, { recursive: true })).find((name) => name.endsWith('.parquet'))
    }
    const name = await until('a Parquet file exists', firstFile)
    expect(name).toMatch(/^country_revenue\/.*country_revenue\+0\+0+\./)
    const file = new Uint8Array(await readFile(join(root, name))).buffer
    const rows = await parquetReadObjects({ file })
    // The view's JSON has no schema, so its numbers are stored as doubles.
    const kinds = rows.map(({ country, purchases, cents }) => [
      country,
      Number.isInteger(purchases),
      Number.isInteger(cents)
    ])
    expect(kinds).toContainEqual([expect.stringMatching(/^[A-Z]{2}$/), true, true])
    // After Ctrl-C, the example waits only 30 seconds for the second table, which may not be long enough for the sink
    // to start.
    await until('the second table has rows', () => /^[A-Z]{2} +\d+\.\d\d/m.test(example.output()))
    expect({ code: await example.stop(), output: example.output() }).toEqual({
      code: 0,
      output: expect.stringContaining('The second table equals the same query in Postgres.')
    })
  } finally {
    await example.stop()
    await Promise.all([cluster.dispose(), postgres.dispose()])
    await rm(root, { recursive: true })
  }
})
