// Brokers of the previous release and of the current version cannot ask each other about jobs and links. The upgrade
// must proceed anyway, and both must continue afterwards.
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { ConnectClient } from '../../connect/support/connect.ts'
import { admin } from '../../sql/support/continuous.ts'
import { sql } from '../../sql/support/sql.ts'
import { startTestCluster, stopBroker, type TestCluster } from '../../support/brokers/cluster.ts'
import { hasRelease, previousRelease, releaseCommand } from '../../support/brokers/releases.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const clusters: TestCluster[] = []
afterAll(() => Promise.all(clusters.map((cluster) => cluster.dispose())), 60_000)

interface Health {
  readonly healthy: boolean
  readonly checks: readonly { readonly name: string; readonly findings: readonly { readonly condition: string }[] }[]
}

const mixing = hasRelease(previousRelease) ? test : test.skip

mixing(
  'jobs and links do not block a rolling upgrade, are not called healthy during it, and work after it',
  async () => {
    const old = await releaseCommand(previousRelease)
    const commands = new Map([1, 2, 3].map((id) => [id, old]))
    const source = await startTestCluster({ brokers: 1 })
    const cluster = await startTestCluster({ commandOf: (id) => commands.get(id) })
    clusters.push(source, cluster)
    await admin(source, 'POST /topics', { json: { topic: 'mirrored', partitions: 6 } })
    await admin(cluster, 'POST /links', { json: { name: 'dr', bootstrap: [source.bootstrap] } })
    const client = new ConnectClient(cluster)
    await client.createTopic('quiet')
    await client.write('quiet', '{"n":1}')
    // Each broker gets one of the jobs.
    for (const name of ['a', 'b', 'c'])
      await sql(cluster, `CREATE MATERIALIZED VIEW ${name} AS SELECT n, count(*) AS total FROM quiet GROUP BY n`)

    /** Waits as the documented procedure does, and returns the conditions of the two checks. */
    async function doctor(): Promise<Record<string, string[]>> {
      const gregor = join(repository, 'node_modules/.bin/gregor')
      const { checks } = await until(
        'doctor finds no problem',
        async () => {
          const { code, stdout } = await run(gregor, ['doctor', '--json', '-b', cluster.bootstrap])
          return code === 0 ? (JSON.parse(stdout) as Health) : undefined
        },
        120_000
      )
      const own = checks.filter(({ name }) => name === 'jobs' || name === 'links')
      return Object.fromEntries(own.map(({ name, findings }) => [name, findings.map(({ condition }) => condition)]))
    }
    const untilComplete = () =>
      until('both checks pass', async () => JSON.stringify(await doctor()) === '{"links":[],"jobs":[]}', 60_000)
    async function upgrade(id: number): Promise<void> {
      await stopBroker(cluster, id)
      commands.delete(id)
      await cluster.start(id)
      await cluster.ready(120_000)
    }
    const failOver = (via: number) =>
      http(`${urlOf(cluster, via)}/admin/v1/links/dr/failover`, { json: { confirmed: true } })

    await untilComplete()
    // Broker 1 manages the link, first on the old release and then on the new one.
    for (const id of [2, 1]) {
      await upgrade(id)
      await doctor()
      expect((await failOver(id)).json).toMatchObject({ error_code: 503, reason: 'too-old' })
    }
    expect(await doctor()).toEqual({ links: ['not-checked'], jobs: ['not-checked'] })
    await upgrade(3)
    await untilComplete()
    expect(await admin(cluster, 'GET /links')).toMatchObject({ links: [{ mirrors: [{ state: 'copying' }] }] })
    expect((await failOver(3)).json).toMatchObject({ topics: ['mirrored'] })
    expect(await admin(cluster, 'POST /jobs/b/pause')).toMatchObject({ state: 'paused' })
  },
  600_000
)
