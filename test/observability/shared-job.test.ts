// One Prometheus job scrapes two clusters and an unrelated application, like the Kubernetes scrape job for annotated
// pods. One cluster is a host with three processes.
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { writeProperties } from '../support/brokers/lone-node.ts'
import { freePortsOfHost } from '../support/brokers/ports.ts'
import { type Program, startProgram } from '../support/program.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { panelQueries } from './dashboards.ts'
import { startPrometheus, type TargetGroup, type TestPrometheus } from './prometheus.ts'

const PROCESSES = 3
const labels = { job: 'kubernetes-pods', namespace: 'data' }
const application = createServer((_, response) =>
  response.setHeader('content-type', 'text/plain').end('process_cpu_seconds_total 1\n')
)

let directory: string
let host: Program
let single: TestCluster
let prometheus: TestPrometheus
let groups: Record<'host' | 'hostWithNodeLabel' | 'single' | 'application', TargetGroup>

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-host-'))
  const [kafkaPort, rpcPort] = [await freePortsOfHost(PROCESSES), await freePortsOfHost(PROCESSES)]
  const [adminPort, applicationPort] = [await freePortsOfHost(1), await freePortsOfHost(1)]
  const file = await writeProperties(directory, {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': `1@127.0.0.1:${rpcPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${kafkaPort},CONTROLLER://127.0.0.1:${rpcPort}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': join(directory, 'data'),
    'admin.port': String(adminPort),
    'gregor.processes': String(PROCESSES)
  })
  host = startProgram(join(repository, 'node_modules/.bin/gregor'), ['server', file])
  application.listen(applicationPort, '127.0.0.1')
  single = await startTestCluster({ brokers: 1 })
  const isReady = async () => (await fetch(`http://127.0.0.1:${adminPort}/readyz`).catch(() => undefined))?.ok === true
  await until('all brokers of the host serve', isReady)
  const topics = [{ topic: 'orders', numPartitions: 6, replicationFactor: PROCESSES }]
  await withAdmin(kafkaClient(`127.0.0.1:${kafkaPort}`), (admin) => admin.createTopics({ topics }))
  const at = (port: number, more = {}) => ({ targets: [`127.0.0.1:${port}`], labels: { ...labels, ...more } })
  groups = {
    host: at(adminPort),
    hostWithNodeLabel: at(adminPort, { job: 'monitoring/brokers', node: 'worker-1' }),
    single: at(single.layout.brokers[0]!.adminPort),
    application: at(applicationPort)
  }
  prometheus = await startPrometheus(Object.values(groups))
  const rates = 'rate(process_cpu_seconds_total[15s])'
  await until('every process has two samples', async () => (await prometheus.query(rates)).length === 2 * PROCESSES + 2)
}, 120_000)
afterAll(async () => {
  application.close().closeAllConnections()
  await Promise.all([prometheus?.dispose(), single?.dispose(), host?.kill()])
  await rm(directory, { recursive: true, force: true })
}, 60_000)

async function clusterIdOf({ targets }: TargetGroup): Promise<string> {
  const info = `gregor_cluster_info{instance="${targets[0]}"}`
  return until('the target is scraped', async () => (await prometheus.query(info))[0]?.metric['cluster_id'])
}

describe.each([
  ['host', PROCESSES],
  ['hostWithNodeLabel', PROCESSES],
  ['single', 1]
] as const)('the dashboards for the target %s', (name, brokers) => {
  /** Returns the time series of all panels, with the names that Grafana would give them. */
  async function readLines() {
    const chosen = { job: groups[name].labels!['job']!, cluster: await clusterIdOf(groups[name]) }
    const lines = []
    for (const { panel, expression, legend } of await panelQueries(prometheus, chosen)) {
      for (const { metric, value } of await prometheus.query(expression)) {
        const text = legend.replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => metric[label] ?? '')
        lines.push({ panel, name: `${panel}: ${text}`, metric, value: Number(value[1]) })
      }
    }
    return lines
  }

  test('give each line its own name, show each broker separately, and count the brokers', async () => {
    let lines: Awaited<ReturnType<typeof readLines>> = []
    const of = (title: string) => lines.filter(({ panel }) => panel.endsWith(`/ ${title}`))
    await until('no scrape has timed out, and more than 70 panels have data', async () => {
      lines = await readLines()
      const panels = new Set(lines.map(({ panel }) => panel)).size
      return panels > 70 && of('CPU').length >= brokers && of('Brokers up')[0]!.value >= brokers
    })
    const names = lines.map((line) => line.name)
    expect(names.filter((one, index) => names.indexOf(one) !== index)).toEqual([])
    const ofInstances = lines.filter(({ metric }) => metric['instance'] !== undefined)
    expect(new Set(ofInstances.map(({ metric }) => metric['instance']))).toEqual(new Set(groups[name].targets))
    const nodes = new Set(ofInstances.map(({ metric }) => metric['exported_node'] ?? metric['node']))
    expect(nodes).toEqual(new Set(brokers === 1 ? [undefined] : ['1', '2', '3']))
    expect(of('CPU')).toHaveLength(brokers)
    expect(of('Brokers up')).toMatchObject([{ value: brokers }])
  })
})

test('each cluster has one active controller, and the application is not mistaken for a broker', async () => {
  const valuesOf = async (expression: string) => (await prometheus.query(expression)).map(({ value }) => value[1])
  const controllers = () => valuesOf('gregor:active_controllers{job="kubernetes-pods"}')
  await until('both clusters have a controller', async () => (await controllers()).join() === '1,1')
  const hosted = () => valuesOf('count(gregor_host_broker_up{job="kubernetes-pods"})')
  await until('each broker of the host is counted once', async () => (await hosted()).join() === String(PROCESSES))
  expect(await valuesOf(`gregor:target{instance="${groups.application.targets[0]}"}`)).toEqual([])
})

test('an alert names the cluster whose targets have vanished, and resolves when they return', async () => {
  const id = await clusterIdOf(groups.single)
  await prometheus.discover([groups.host, groups.hostWithNodeLabel, groups.application])
  const missing = async () =>
    (await prometheus.alerts()).filter(({ name, labels: own }) => name === 'GregorTargetsMissing' && 'job' in own)
  await until('the alert is raised', async () => (await missing()).length > 0)
  expect(await missing()).toMatchObject([{ labels: { ...labels, cluster_id: id } }])
  await prometheus.discover(Object.values(groups))
  await until('the alert resolves', async () => (await missing()).length === 0)
})
