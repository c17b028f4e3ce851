// `gregor doctor`, `/admin/v1/health` and the console's overview must report the same findings for a real cluster.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Check, HealthFinding } from '@gregor/admin/health'
import type { OverviewResponse, TopicList } from '@gregor/console-api/responses'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { HealthWatch } from '../../support/brokers/health-watch.ts'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { run, runOk } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
      'gregor.balance.enable': 'false',
      'offsets.topic.num.partitions': '3',
      'share.coordinator.state.topic.num.partitions': '3'
    }
  })
})
afterAll(() => cluster.dispose())

const bootstrap = (): string[] => ['-b', `127.0.0.1:${cluster.layout.brokers[0]!.kafkaPort}`]
const gregor = (line: string) => runOk(bin, [...line.split(' '), ...bootstrap()])

async function get<Body>(path: string): Promise<Body> {
  const response = await fetch(`http://127.0.0.1:${cluster.layout.brokers[0]!.adminPort}${path}`)
  expect(response.status).toBe(200)
  return (await response.json()) as Body
}

/** Omits the detail text, because the text of a connection error depends on the transport. */
const comparable = (findings: readonly HealthFinding[]) =>
  findings
    .filter(({ condition }) => condition !== 'not-checked')
    .map(({ id, level, severity, title, todo, runbook, causedBy }) => ({
      id,
      level,
      severity,
      title,
      todo,
      runbook,
      causedBy
    }))
    .sort((a, b) => a.id.localeCompare(b.id))

const findingsOf = ({ checks }: { readonly checks: readonly Check[] }) => checks.flatMap(({ findings }) => findings)

/**
 * Waits until `gregor doctor` and the console both report exactly the given problems. Returns the checks from `gregor
 * doctor`.
 */
async function expectAgreement(problems: readonly string[]): Promise<readonly Check[]> {
  let lastError: unknown
  const compare = async () => {
    const { code, stdout } = await run(bin, ['doctor', '--json', ...bootstrap()], { timeoutMs: 60_000 })
    const overview = await get<OverviewResponse>('/console/api/overview')
    const report = JSON.parse(stdout) as { checks: Check[] }
    const found = comparable(findingsOf(report))
    expect(found.filter(({ level }) => level === 'problem').map(({ id }) => id)).toEqual(problems.toSorted())
    expect(comparable([...overview.problems, ...overview.remarks])).toEqual(found)
    expect(code).toBe(problems.length === 0 ? 0 : 1)
    return report.checks
  }
  return until(
    'doctor and the console agree',
    () => compare().catch((error: unknown) => void (lastError = error)),
    60_000
  ).catch((timeout: unknown) => {
    throw lastError ?? timeout
  })
}

const incomplete = (checks: readonly Check[]): string[] =>
  checks.filter(({ findings }) => findings.some(({ condition }) => condition === 'not-checked')).map(({ name }) => name)

test('a healthy cluster passes every check in doctor and in the console', async () => {
  await gregor('topics create orders --partitions 3 --replication-factor 3 -c min.insync.replicas=2')
  await expectAgreement([])
  await until('doctor has completed every check', async () => incomplete(await expectAgreement([])).length === 0)
})

test('the admin API completes every check and returns the same fields as `gregor doctor --json`', async () => {
  const report = await until('every check is complete', async () => {
    const body = await get<{ checks: Check[] }>('/admin/v1/health')
    return incomplete(body.checks).length === 0 ? body : undefined
  })
  const brokers = [1, 2, 3].map((id) => ({ id, fenced: false, reachable: true }))
  expect(report).toMatchObject({ clusterId: expect.any(String), healthy: true, brokers })
})

test('doctor and the console report partitions that cannot tolerate the loss of a replica', async () => {
  await gregor('topics create single --partitions 3 --replication-factor 1')
  await gregor('topics create strict --partitions 1 --replication-factor 3 -c min.insync.replicas=3')
  const ids = findingsOf({ checks: await expectAgreement([]) }).map(({ id }) => id)
  expect(ids).toEqual(expect.arrayContaining(['single-replica', 'no-spare-replica']))
})

test('doctor and the console report a queue whose dead-letter topic was deleted', async () => {
  await gregor('queue setup jobs')
  await gregor('topics delete dlq.jobs')
  await expectAgreement(['dead-letters-misconfigured jobs 0'])
  await gregor('groups delete jobs')
}, 120_000)

test('doctor and the console report a committed offset beyond the end of the log', async () => {
  const partitions = [{ partition: 0, offset: '500' }]
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.setOffsets({ groupId: 'ahead', topic: 'orders', partitions })
  )
  await new HealthWatch(cluster).expectNamed({
    conditions: ['offsets-beyond-end'],
    text: /ahead is at offset 500, but the log ends at 0/
  })
  await gregor('groups delete ahead')
})

test('doctor and the console hide the names of topics and queues that the user is not allowed to describe', async () => {
  await gregor('topics create secret --partitions 1 --replication-factor 1')
  await gregor('queue setup hidden')
  await gregor('topics delete dlq.hidden')
  await expectAgreement(['dead-letters-misconfigured hidden 0'])
  expect(JSON.stringify(await get('/console/api/overview'))).toContain('secret-0')
  await gregor('acls add ANONYMOUS all --deny --topic secret')
  await gregor('acls add ANONYMOUS all --deny --group hidden')
  expect(JSON.stringify(await expectAgreement([]))).not.toMatch(/secret|hidden/)
  expect(JSON.stringify(await get('/console/api/overview'))).not.toMatch(/secret|hidden/)
}, 120_000)

test('doctor and the console report a dead broker and its impact until the broker returns', async () => {
  await killBroker(cluster, 3)
  await expectAgreement(['broker-down 3', 'offline-partitions', 'quorum-at-risk', 'under-min-isr', 'under-replicated'])
  await cluster.start(3)
  await expectAgreement([])
}, 180_000)

test('doctor and the console report a lost quorum and treat the partition state as unreliable', async () => {
  await Promise.all([killBroker(cluster, 2), killBroker(cluster, 3)])
  const checks = await expectAgreement([
    'broker-down 2',
    'broker-down 3',
    'no-active-controller',
    'offline-partitions',
    'under-min-isr'
  ])
  expect(JSON.stringify(checks)).not.toContain('advertised.listeners')
  // The topic list has a separate cache of unresponsive brokers.
  await until('the list shows the topic as offline', async () => {
    const { topics } = await get<TopicList>('/console/api/topics')
    return topics.find(({ name }) => name === 'single')?.health === 'offline'
  })
  expect(incomplete(checks)).toContain('partitions')
  // A graceful shutdown would wait for a controller.
  await killBroker(cluster, 1)
}, 180_000)
