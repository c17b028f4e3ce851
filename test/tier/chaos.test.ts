// Injects every kind of bucket failure and kills brokers while they are using the bucket. The cluster must not lose any
// acknowledged record or leak any object.
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { down, HealthWatch } from '../support/brokers/health-watch.ts'
import { checkHistory } from '../support/clients/history.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { type Load, startLoad } from '../support/clients/load.ts'
import { readAll } from '../support/clients/reader.ts'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { until } from '../support/until.ts'
import { FaultyProxy, type Passage, pass, refuse, type Treatment } from './faulty-proxy.ts'
import { TieredTopic } from './tiered-topics.ts'

const TIMEOUT_MS = 1500
const brokers = [1, 2, 3]
let store: TestStore
let proxy: FaultyProxy
let cluster: TestCluster
let topic: TieredTopic
let load: Load
let health: HealthWatch

beforeAll(async () => {
  store = await startTestStore()
  proxy = new FaultyProxy(store.port)
  await Promise.all(brokers.map((id) => proxy.listenFor(id)))
  proxy.treat = refuse(404, 'NoSuchBucket')
  cluster = await startTestCluster({
    settings: ({ id }) => ({
      ...store.settings,
      'gregor.tier.endpoint': proxy.endpointOf(id),
      'gregor.tier.undelete.ms': '0',
      'gregor.tier.timeout.ms': String(TIMEOUT_MS)
    })
  })
  health = new HealthWatch(cluster)
  const replicas = [...brokers, ...brokers].map((first) => [first, ...brokers.filter((id) => id !== first)])
  const configs = { 'min.insync.replicas': 2, 'segment.bytes': 8192, 'local.retention.ms': 1 }
  topic = await new TieredTopic(cluster, store, 'chaos').create(replicas, configs)
  load = startLoad(kafkaClient(cluster.bootstrap), cluster.layout, topic.name)
}, 180_000)
afterAll(async () => {
  await load?.stop()
  await cluster?.dispose()
  proxy?.close()
  await store?.dispose()
}, 90_000)

const twice: Treatment = async (passage) => {
  await passage.forward()
  await pass(passage)
}
const isUpload = ({ method, url }: Passage): boolean => method === 'PUT' && /\/\d{20}-/.test(url)
const said = (pattern: RegExp): boolean => cluster.output.some(({ line }) => pattern.test(line))

async function goesOn(what: string, measure: () => Promise<number> | number): Promise<void> {
  const before = await measure()
  await until(`${what} continue`, async () => (await measure()) > before, 60_000)
}
const writesGoOn = (): Promise<void> => goesOn('writes', () => load.acknowledged.size)
const uploadsGoOn = (): Promise<void> => goesOn('uploads', () => topic.offset('lastTiered'))

const bucketFails = (text: RegExp): Promise<void> => health.expectNamed({ conditions: ['bucket-fails'], text })

async function startAgain(id: number, { replicas } = { replicas: 3 }, of = topic): Promise<void> {
  await cluster.start(id)
  await cluster.ready(60_000)
  const isInSync = async () => (await of.partitions()).every(({ isrNodes }) => isrNodes.length === replicas)
  await until('all replicas are in sync', isInSync, 60_000)
}

/** These faults are applied to requests in round-robin order. */
const hiccups: readonly Treatment[] = [
  pass,
  (passage) => pause(100).then(() => pass(passage)),
  refuse(503, 'SlowDown'),
  twice,
  (passage) => passage.forwardHalf(),
  pass,
  async (passage) => passage.answerHalf(await passage.forward()),
  refuse(500, 'InternalError'),
  // The response is lost.
  async (passage) => void (await passage.forward())
]
const rareHiccups = [...hiccups, ...Array.from({ length: 30 }, () => pass)]

/**
 * Applies the given faults to requests in round-robin order. Returns a function that reports the number of affected
 * requests.
 */
function treatInTurn(treatments: readonly Treatment[]): () => number {
  let count = 0
  proxy.treat = (passage) => treatments[count++ % treatments.length]!(passage)
  return () => count
}

test('brokers serve clients while the bucket is missing and start using it once it exists', async () => {
  await bucketFails(/the bucket cold does not exist/)
  await until('the log names the cause', () => said(/cannot use the bucket: the bucket cold does not exist/))
  await writesGoOn()
  // The proxy duplicates the request that writes the marker, so the store responds that the marker already exists.
  proxy.treat = twice
  await until('a broker has the bucket', () => said(/the bucket is ready/), 90_000)
})

const afterItsTime: Treatment = (passage) => pause(TIMEOUT_MS + 200).then(() => pass(passage))

test('slow and repeated requests are not reported, because uploads still succeed', async () => {
  await health.untilSilent()
  treatInTurn([(passage) => pause(100).then(() => pass(passage)), twice])
  await health.expectSilentDuring(uploadsGoOn)
})

// Brokers retry each request, so a single failure has no visible effect. Only a persistent failure is reported.
test.each<[string, Treatment]>([
  ['is throttled', refuse(503, 'SlowDown')],
  ['fails in the store', refuse(500, 'InternalError')],
  ['is interrupted', (passage) => passage.forwardHalf()],
  ['loses its response', async (passage) => void (await passage.forward())],
  ['times out', afterItsTime]
])('the health engine reports a bucket problem if every upload %s', async (_, treatment) => {
  proxy.treat = (passage) => (isUpload(passage) ? treatment(passage) : pass(passage))
  // A request counts as failed only after its timeout has expired.
  if (treatment === afterItsTime) await pause(TIMEOUT_MS)
  await bucketFails(/uploads fail/)
  proxy.treat = pass
  await health.untilSilent()
})

test('segments are uploaded despite slow, rejected, repeated and interrupted requests', async () => {
  await uploadsGoOn()
  const treated = treatInTurn([...hiccups, afterItsTime])
  await until('each fault has struck three times', () => treated() >= 3 * (hiccups.length + 1), 60_000)
  await uploadsGoOn()
})

test.each([
  ['forbidden', refuse(403, 'AccessDenied'), /cannot upload: the bucket cold denies s3:PutObject/],
  ['full', refuse(403, 'QuotaExceeded'), /cannot upload: the bucket cold is full/]
])('while the bucket is %s, producers keep working and the log reports the cause', async (_, treatment, cause) => {
  proxy.treat = (passage) => (isUpload(passage) ? treatment(passage) : pass(passage))
  await bucketFails(new RegExp(cause.source.replace('cannot upload: ', '')))
  await until('the log names the cause', () => said(cause), 90_000)
  await writesGoOn()
  expect(await topic.offset('localStart')).toBeLessThanOrEqual((await topic.offset('lastTiered')) + 1)
  const from = cluster.output.length
  proxy.treat = pass
  await until(
    'it works again',
    () => cluster.output.slice(from).some(({ line }) => line.includes('is working again')),
    60_000
  )
})

test('producers keep working while the store is down, and uploads resume when it is back', async () => {
  await health.untilSilent()
  await store.kill()
  await bucketFails(/^uploads/)
  await writesGoOn()
  await store.start()
  await uploadsGoOn()
  await health.untilSilent()
})

test.each<[string, (passage: Passage, kill: () => Promise<void>) => Promise<unknown>]>([
  ['before the request reaches the store', (_, kill) => kill()],
  ['after half of the body has been sent', (passage, kill) => passage.forwardHalf(kill)],
  ['after the object is stored but before the response', (passage, kill) => passage.forward().then(kill)],
  ['just after the response', (passage, kill) => pass(passage).then(kill)],
  [
    "even if that upload completes after the next leader's upload",
    (passage, kill) =>
      kill()
        .then(uploadsGoOn)
        .then(() => passage.forward())
  ]
])('no record is lost when a leader is killed during an upload, %s', async (_, strike) => {
  const victim = await new Promise<number>((resolve, reject) => {
    proxy.treat = async (passage) => {
      if (!isUpload(passage)) return pass(passage)
      proxy.treat = pass
      await strike(passage, () => killBroker(cluster, passage.broker)).then(() => resolve(passage.broker), reject)
    }
  })
  await startAgain(victim)
  await uploadsGoOn()
  expect(await topic.offset('start')).toBe(0)
})

test('every acknowledged record is read once and in order while the bucket keeps failing', async () => {
  await load.stop()
  await until(
    'most is only in the bucket',
    async () => (await topic.offset('localStart')) > 0.8 * (await topic.offset('end'))
  )
  treatInTurn(rareHiccups)
  await checkHistory(cluster.layout, topic.name, load)
  proxy.treat = pass
})

/** Writes records, waits until they exist only in the bucket, and returns their values. */
async function write(to: TieredTopic, name: string, count: number): Promise<string[]> {
  const values = Array.from({ length: count }, (_, index) => `${name} ${index}`.padEnd(300))
  const producer = kafkaClient(cluster.bootstrap).producer({ idempotent: true })
  await producer.connect()
  for (const value of values) await producer.send({ topic: to.name, messages: [{ value }] })
  await producer.disconnect()
  const end = await to.offset('end')
  await until('all is only in the bucket', async () => (await to.offset('localStart')) === end, 60_000)
  return values
}

test('after an unclean election, readers see the uploaded records of both leaders, and retention deletes all objects', async () => {
  const configs = { 'min.insync.replicas': 1, 'segment.bytes': 1024, 'unclean.leader.election.enable': true }
  const unclean = await new TieredTopic(cluster, store, 'unclean').create([[1, 2]], {
    ...configs,
    'local.retention.ms': 1
  })
  const shared = await write(unclean, 'shared', 10)
  await killBroker(cluster, 2)
  const uploaded = await write(unclean, 'of the lost leader', 10)
  await killBroker(cluster, 1)
  await health.expectNamed(down(1, 2))
  await cluster.start(2)
  await until('the stale replica leads', async () => (await unclean.partitions())[0]!.leaderId === 2, 90_000)
  const after = await write(unclean, 'of the next leader', 15)
  await startAgain(1, { replicas: 2 }, unclean)
  await health.untilSilent()

  const read = await readAll(cluster.layout, unclean.name, { partitions: 1 })
  expect(read.map(({ value }) => value)).toEqual([...shared, ...uploaded, ...after])
  await unclean.set({ 'retention.ms': 1 })
  await until('its objects are gone', async () => (await unclean.objects()).length === 0, 60_000)
})

/**
 * Kills the first broker that sends a delete request, and returns its id. From then on, bucket requests fail
 * intermittently.
 */
function killAtFirstDeletion(): Promise<number> {
  return new Promise<number>((resolve) => {
    proxy.treat = async (passage) => {
      if (passage.method !== 'DELETE') return pass(passage)
      treatInTurn(rareHiccups)
      await killBroker(cluster, passage.broker)
      resolve(passage.broker)
    }
  })
}

// The leader of every partition has changed since the last delayed upload. Without that change, the leaders would need
// 15 minutes to find the objects that the delayed uploads created.
test('retention deletes every object even if the leader is killed partway through', async () => {
  await killBroker(cluster, 3)
  await health.expectNamed(down(3))
  await startAgain(3)
  const victim = killAtFirstDeletion()
  await topic.set({ 'retention.ms': 1 })
  await startAgain(await victim)
  await until('all objects are gone', async () => (await topic.objects()).length === 0, 90_000)
  expect(await topic.offset('start')).toBe(await topic.offset('end'))
})

test('deleting a topic removes all its objects even if the bucket fails and the controller is killed', async () => {
  const configs = { 'segment.bytes': 1024, 'local.retention.ms': 1 }
  proxy.treat = pass
  const deleted = await new TieredTopic(cluster, store, 'deleted').create([brokers], configs)
  await write(deleted, 'doomed', 40)
  const victim = killAtFirstDeletion()
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) => admin.deleteTopics({ topics: [deleted.name] }))
  await startAgain(await victim)
  await until('all its keys are gone', async () => (await deleted.keys()).length === 0, 90_000)
})
