// Follows docs/connectors/iceberg.md. The test runs only with CONNECT_ICEBERG=1, after scripts/install/iceberg.sh,
// because it needs 100 MB of jars and a JVM.
import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { startTestCluster } from '../support/brokers/cluster.ts'
import { repository } from '../support/sources.ts'
import { ConnectClient } from './support/connect.ts'
import { python } from './support/file-sink.ts'
import { startKafkaConnect } from './support/kafka-connect.ts'

// The test creates this directory, because jest does not run `afterAll` if the test is skipped.
const lake = join(tmpdir(), `gregor-iceberg-${randomUUID()}`)
const cleanUps: (() => Promise<void>)[] = []
const page = readFileSync(join(repository, 'docs/connectors/iceberg.md'), 'utf8').replaceAll('/srv/lake', lake)
const block = (language: string): string => page.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!
const optional = process.env['CONNECT_ICEBERG'] === '1' ? test : test.skip

afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp()
  rmSync(lake, { recursive: true, force: true })
})

async function readTable(): Promise<{ id: number }[]> {
  const script = `${block('python')}import json\nprint(json.dumps(rows))`
  const rows = JSON.parse((await promisify(execFile)(python, ['-c', script])).stdout) as { id: number }[]
  return rows.sort((a, b) => a.id - b.id)
}

optional(
  "Iceberg's sink maintains a table that pyiceberg can read, and adds new columns",
  async () => {
    const cluster = await startTestCluster({ brokers: 1 })
    cleanUps.push(() => cluster.dispose())
    const gregor = new ConnectClient(cluster)
    await gregor.createTopic('orders', 2)
    await gregor.createTopic('control-iceberg')
    await gregor.write('orders', '{"id":1,"item":"tea"}', 'a')
    await gregor.write('orders', '{"id":2,"item":"rye"}', 'b')

    cpSync(join(repository, '.tmp/connect/iceberg'), join(lake, 'plugins/iceberg'), { recursive: true })
    const worker = await startKafkaConnect(cluster.bootstrap, { settings: { 'plugin.path': join(lake, 'plugins') } })
    cleanUps.push(() => worker.dispose())
    const connector = JSON.parse(block('json')) as { name: string; config: Record<string, string> }
    connector.config['iceberg.control.commit.interval-ms'] = '2000'
    expect(await worker.request('POST', '/connectors', connector)).toMatchObject({ status: 201 })

    async function untilRows(count: number) {
      const enough = async () => {
        const status = JSON.stringify((await worker.request('GET', `/connectors/${connector.name}/status`)).body)
        if (status.includes('FAILED')) throw new Error(status)
        // The table does not exist until the sink has seen a record.
        const rows = await readTable().catch(() => [])
        return rows.length >= count ? rows : undefined
      }
      return until(`the table has ${count} rows`, enough, 200_000)
    }
    await untilRows(2)
    await gregor.write('orders', '{"id":3,"item":"oat","price":1.5}', 'a')
    expect(await untilRows(3)).toEqual([
      { id: 1, item: 'tea', price: null },
      { id: 2, item: 'rye', price: null },
      { id: 3, item: 'oat', price: 1.5 }
    ])
  },
  480_000
)
