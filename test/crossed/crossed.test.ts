// Tests every combination of partition state and event. See the table in docs/internals/testing.md. Each event gets its
// own cluster, which was migrated from a real Apache Kafka cluster. Each cluster uses a real S3 server and has one
// topic in each state.
//
// The brokers have default settings, so they enforce retention only every five minutes. To save time, the events run
// concurrently.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { gregorCommand, Site } from '../procedures/support/site.ts'
import { releaseCommand } from '../support/brokers/releases.ts'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { events, type Subject, topics, voters } from './events.ts'
import { fillKafka, type KafkaDirectories } from './kafka-directories.ts'
import { Compacted, Migrated, Queue, Tiered, Transactional } from './states.ts'

const SETUP_TIMEOUT_MS = 1_500_000

let kafka: KafkaDirectories
let store: TestStore
const subjects = new Map<string, Subject>()
/**
 * Each event has its own cluster, and this map holds the background task of each cluster. If a task fails, its promise
 * resolves with the error.
 */
const outcomes = new Map<string, Promise<unknown>>()

async function startSubject(event: string): Promise<Subject> {
  const commands = new Map<number, string>()
  if (event === 'upgrade') for (const id of voters) commands.set(id, await releaseCommand('0.2.0'))
  const site = await Site.start({
    settings: () => ({ ...store.connectionSettings, 'gregor.tier.prefix': event.replaceAll(' ', '-') }),
    commandOf: (id) => commands.get(id),
    prepare: (layout) => kafka.migrate(layout, commands.get(1) ?? gregorCommand).then(() => ({}))
  })
  const { client } = site
  const states = [
    new Tiered(client, 'tiered'),
    new Compacted(client, 'compacted'),
    new Transactional(client, 'transactional'),
    new Queue(client, 'queue'),
    new Migrated(client, kafka)
  ]
  const fill = async (label: string) => void (await Promise.all(states.map((state) => state.fill(label))))
  return { site, states, commands, fill }
}

async function undergo(event: string, subject: Subject): Promise<void> {
  const { site, states, fill } = subject
  await site.gregor('configs set group queue share.auto.offset.reset=earliest')
  for (const state of states) await state.create()
  await fill('before')
  for (const state of states) await state.settle()
  await site.untilInSync()
  await events[event]!(subject)
  await fill('after')
  for (const state of states) await state.settle()
  await site.untilHealthy()
}

function runInBackground(event: string, work: (subject: Subject) => Promise<void>): void {
  const subject = subjects.get(event)!
  outcomes.set(
    event,
    subject.site.explainFailure(() => work(subject)).catch((error: unknown) => error)
  )
}

beforeAll(async () => {
  kafka = await fillKafka()
  store = await startTestStore()
  for (const event of Object.keys(events)) {
    subjects.set(event, await startSubject(event))
    runInBackground(event, (subject) => undergo(event, subject))
  }
}, SETUP_TIMEOUT_MS)
afterAll(async () => {
  await Promise.all([...subjects.values()].map(({ site }) => site.cluster.dispose()))
  await Promise.all([kafka?.dispose(), store?.dispose()])
})

describe.each(Object.keys(events))('%s', (event) => {
  beforeAll(async () => {
    const error = await outcomes.get(event)
    if (error !== undefined) throw error
  }, SETUP_TIMEOUT_MS)

  test.each(topics)('a %s partition serves exactly the acknowledged records', async (topic) => {
    await subjects
      .get(event)!
      .states.find((state) => state.topic === topic)!
      .check()
  })
})

describe('after the leader is killed', () => {
  beforeAll(() => {
    for (const event of Object.keys(events)) {
      runInBackground(event, async ({ site, states, fill }) => {
        await site.kill((await site.client.describe('tiered')).partitions[0]!.leaderId)
        await fill('last')
        for (const state of states) await state.check()
      })
    }
  })

  test.each(Object.keys(events))('%s: every partition still serves exactly the acknowledged records', async (event) => {
    expect(await outcomes.get(event)).toBeUndefined()
  })
})
