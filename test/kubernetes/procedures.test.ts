// Runs the Kubernetes steps from the operations guides on a real cluster. The tests share the cluster and run in order.
import { appendFile, cp, mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { retry } from '../procedures/support/client.ts'
import { repository } from '../support/sources.ts'
import { KubernetesNode, TIMEOUT_MS } from './kubernetes-node.ts'

const pods = ['gregor-0', 'gregor-1', 'gregor-2']
const acknowledged: string[] = []
let node: KubernetesNode
let batchCount = 0

const volumeOf = (pod: string) => join(node.directory, 'volumes', pod)

/** Runs a `gregor` command in a client pod. Like an application, the pod knows only the name of the service. */
const client = (line: string, input = '') =>
  node.kubectl(`exec -i client -- gregor ${line} --bootstrap gregor:9092`, { input })

async function writeBatch(): Promise<void> {
  const batch = batchCount++
  const records = Array.from({ length: 500 }, (_, index) => `${batch}-${index}`.padEnd(200, '.'))
  await retry('writing', () => client('produce orders', `${records.join('\n')}\n`), 500)
  acknowledged.push(...records)
}

/** A retried `produce` command can write duplicates, so the records are compared as sets. */
async function expectAllRecords(): Promise<void> {
  const output = await retry('reading', () => client('consume orders'), 500)
  const found = new Set(output.trimEnd().split('\n'))
  expect(acknowledged.filter((record) => !found.has(record)).slice(0, 3)).toEqual([])
  expect(found.size).toBe(acknowledged.length)
}

const untilHealthy = () => retry('gregor doctor', () => node.kubectl('exec gregor-0 -- gregor doctor'), 2000)
const podIds = async () =>
  (await node.kubectl(`get pods ${pods.join(' ')} -o jsonpath={.items[*].metadata.uid}`)).split(' ')
const readyCount = async () => Number(await node.kubectl('get statefulset gregor -o jsonpath={.status.readyReplicas}'))

/**
 * Kills a broker with SIGKILL. The cluster must not lose any records and must keep accepting writes. Kubernetes must
 * restart the broker.
 */
async function expectToSurviveKillOf(pod: string): Promise<void> {
  await untilHealthy()
  const restarts = () => node.kubectl(`get pod ${pod} -o jsonpath={.status.containerStatuses[0].restartCount}`)
  const before = await restarts()
  await node.tryKubectl(
    `exec -i ${pod} -- sh`,
    'kill -9 $(grep -ls "server[.]properties" /proc/[0-9]*/cmdline | cut -d / -f 3)'
  )
  await writeBatch()
  await expectAllRecords()
  await retry('restarting the container', async () => expect(await restarts()).not.toBe(before), 500)
  await untilHealthy()
}

beforeAll(async () => {
  node = await KubernetesNode.start()
  for (const pod of pods) {
    await mkdir(volumeOf(pod), { recursive: true })
    const anyNode = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }
    const spec = {
      capacity: { storage: '20Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path: volumeOf(pod) },
      claimRef: { namespace: 'default', name: `data-${pod}` },
      nodeAffinity: { required: { nodeSelectorTerms: [anyNode] } }
    }
    await node.kubectl('apply -f -', {
      input: JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: pod }, spec })
    })
  }
  await node.kubectl('run client --image=gregor:local --command -- sleep infinity')
}, TIMEOUT_MS)
afterAll(() => node?.dispose())

test('the API server accepts every manifest with strict validation and the restricted Pod Security Standard', async () => {
  const directory = join(repository, 'deploy/kubernetes')
  await node.kubectl('create namespace strict')
  await node.kubectl('label namespace strict pod-security.kubernetes.io/warn=restricted')
  const apply = 'apply --namespace=strict --dry-run=server --validate=strict --warnings-as-errors -o name'
  const names = (await readdir(directory)).filter((name) => name !== 'kustomization.yaml')
  const ofFiles = await node.kubectl(`${apply} ${names.map((name) => `-f ${join(directory, name)}`).join(' ')}`)
  const ofKustomization = await node.kubectl(`${apply} -k ${directory}`)
  expect(ofKustomization.split('\n').sort()).toEqual(ofFiles.split('\n').sort())

  const statefulSet = await readFile(join(directory, 'statefulset.yaml'), 'utf8')
  for (const [right, wrong, message] of [
    ['minReadySeconds', 'minReadySecond', 'unknown field'],
    ['runAsNonRoot: true', 'runAsNonRoot: false', 'PodSecurity']
  ] as const) {
    const { code, stderr } = await node.tryKubectl(`${apply} -f -`, statefulSet.replace(right, wrong))
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(message) })
  }
})

test('the manifests install a healthy cluster that clients can reach through its Service', async () => {
  const manifests = join(node.directory, 'manifests')
  await cp(join(repository, 'deploy/kubernetes'), manifests, { recursive: true })
  // The guide says to remove podAntiAffinity if the Kubernetes cluster has only one node.
  const patch = JSON.stringify([{ op: 'remove', path: '/spec/template/spec/affinity/podAntiAffinity' }])
  await appendFile(
    join(manifests, 'kustomization.yaml'),
    `patches: ${JSON.stringify([{ target: { kind: 'StatefulSet' }, patch }])}\n`
  )
  await node.kubectl(`apply -k ${manifests}`)
  await node.kubectl('rollout status statefulset/gregor')
  await untilHealthy()
  await client('topics create orders --partitions 6')
  await writeBatch()
  await expectToSurviveKillOf('gregor-1')
})

test('a rollout under load replaces one pod at a time and loses no record', async () => {
  const before = await podIds()
  await retry('readiness', async () => expect(await readyCount()).toBe(3), 500)
  await node.kubectl('rollout restart statefulset/gregor')
  const rollout = { isRunning: true, readyMin: 3 }
  const load = async (): Promise<void> => {
    while (rollout.isRunning) {
      await writeBatch()
      rollout.readyMin = Math.min(rollout.readyMin, await readyCount())
      await pause(2000)
    }
  }
  await Promise.all([
    node.kubectl('rollout status statefulset/gregor').finally(() => (rollout.isRunning = false)),
    load()
  ])
  expect(rollout.readyMin).toBeGreaterThanOrEqual(2)
  expect((await podIds()).filter((id) => before.includes(id))).toEqual([])
  await expectToSurviveKillOf('gregor-2')
})

test('the disruption budget blocks a second eviction until the first broker has caught up', async () => {
  const evict = (name: string) =>
    node.tryKubectl(
      `create --raw /api/v1/namespaces/default/pods/${name}/eviction -f -`,
      JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } })
    )
  const evictWhenAllowed = (name: string) =>
    retry(`evicting ${name}`, async () => expect((await evict(name)).code).toBe(0), 500)
  // The evicted pod cannot be rescheduled while its node is cordoned, just as during a drain.
  await node.kubectl('cordon node')
  await evictWhenAllowed('gregor-1')
  await writeBatch()
  expect((await evict('gregor-2')).stderr).toContain('disruption budget')
  await node.kubectl('uncordon node')
  await evictWhenAllowed('gregor-2')
  await writeBatch()
  await expectToSurviveKillOf('gregor-0')
})

test('creating the recover-quorum file restores a cluster in which two pods have lost their volumes', async () => {
  await node.kubectl('cordon node')
  await node.kubectl('delete pod gregor-1 gregor-2')
  for (const pod of ['gregor-1', 'gregor-2']) {
    for (const name of await readdir(volumeOf(pod))) await rm(join(volumeOf(pod), name), { recursive: true })
  }
  await node.kubectl('uncordon node')
  await retry(
    'the dry run',
    () => node.kubectl('exec gregor-0 -- gregor recover-quorum /tmp/server.properties --dry-run'),
    2000
  )
  await node.kubectl('exec gregor-0 -- touch /var/lib/gregor/recover-quorum')
  await node.kubectl('delete pod gregor-0')
  await expectToSurviveKillOf('gregor-0')
  expect(await readdir(volumeOf('gregor-0'))).not.toContain('recover-quorum')
})
