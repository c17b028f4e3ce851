// Each state of a partition against each event that can happen to it: the table in docs/internals/testing.md. Every event gets a cluster that
// was migrated from a real Apache Kafka, with one topic in each state and a real S3 server.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { retry } from '../procedures/support/client.ts'
import { gregorCommand, Site } from '../procedures/support/site.ts'
import { releaseCommand } from '../support/releases.ts'
import { startTestStore, type TestStore } from '../support/seaweed.ts'
import { fillKafka, type KafkaFolders } from './kafka-folders.ts'
import { Compacted, Migrated, Queue, type State, Tiered, Transactional } from './states.ts'

const SETUP_TIMEOUT_MS = 600_000
const voters = [1, 2, 3]
const topics = ['tiered', 'compacted', 'transactional', 'queue', 'migrated']

/** The only configs that differ from the defaults of a three-node cluster: background work would take up to five minutes to begin. */
const shortIntervals = {
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
  'remote.log.manager.task.interval.ms': '500'
}

let kafka: KafkaFolders
let store: TestStore
let site: Site
let states: State[]
/** The `gregor` command of each broker that does not run this version. */
const commands = new Map<number, string>()

const fill = async (label: string): Promise<void> => void (await Promise.all(states.map((state) => state.fill(label))))

const events: Record<string, () => Promise<void>> = {
  async 'backup and restore'() {
    await site.stop(...voters)
    for (const id of voters) await site.backUp(id)
    for (const state of states) state.save()
    await site.start(...voters)
    await fill('discarded')
    await site.stop(...voters)
    for (const id of voters) await site.restore(id)
    for (const state of states) state.setBack('everything')
    await site.start(...voters)
  },

  async 'lost disk'() {
    await site.kill(1)
    await site.wipe(1)
    await fill('meanwhile')
    await site.start(1)
    await site.untilLeads(1, topics)
  },

  async move() {
    await site.start(4)
    await Promise.all([site.move(topics, [4, 2, 3]), fill('meanwhile')])
  },

  async upgrade() {
    for (const id of voters) {
      commands.delete(id)
      await site.stop(id)
      await site.start(id)
      await fill(`upgraded-${id}`)
      if (id !== voters.at(-1)) await site.untilInSync()
    }
  },

  async 'unclean election'() {
    await site.start(4)
    await site.move(topics, [4, 1, 2])
    await site.untilHealthy()
    await site.stop(2)
    for (const state of states) state.save()
    await fill('discarded')
    await site.kill(4, 1)
    await site.start(2)
    for (const topic of topics) await site.electUnclean(topic, 2)
    for (const state of states) state.setBack('records')
    for (const state of states) await state.reconnect()
    await site.start(4, 1)
  },

  async 'deletion and re-creation'() {
    const { topicId } = await site.client.describe('queue')
    await site.gregor('topics delete', ...topics)
    for (const state of states) state.forget()
    for (const state of states) await state.create()
    await retry('the new topic', async () => expect((await site.client.describe('queue')).topicId).not.toBe(topicId))
  }
}

beforeAll(async () => {
  kafka = await fillKafka()
  store = await startTestStore()
}, SETUP_TIMEOUT_MS)
afterAll(() => Promise.all([kafka?.dispose(), store?.dispose()]))

describe.each(Object.keys(events))('%s', (event) => {
  beforeAll(async () => {
    commands.clear()
    if (event === 'upgrade') for (const id of voters) commands.set(id, await releaseCommand('second'))
    site = await Site.start({
      settings: () => ({ ...store.settings, ...shortIntervals, 'gregor.tier.prefix': event.replaceAll(' ', '-') }),
      commandOf: (id) => commands.get(id),
      prepare: (layout) => kafka.migrate(layout, commands.get(1) ?? gregorCommand).then(() => ({}))
    })
    const { client } = site
    states = [
      new Tiered(client, 'tiered'),
      new Compacted(client, 'compacted'),
      new Transactional(client, 'transactional'),
      new Queue(client, 'queue'),
      new Migrated(client, kafka)
    ]
    await site.explainFailure(async () => {
      await site.gregor('configs set group queue share.auto.offset.reset=earliest')
      for (const state of states) await state.create()
      await fill('before')
      await site.untilInSync()
      await events[event]!()
      await fill('after')
      await site.untilHealthy()
    })
  }, SETUP_TIMEOUT_MS)
  afterAll(() => site?.cluster.dispose())

  test.each(topics)('a %s partition serves what was acknowledged, and nothing else', async (topic) => {
    await states.find((state) => state.topic === topic)!.check()
  })

  test('every partition still does after its leader is killed', async () => {
    await site.kill((await site.client.describe('tiered')).partitions[0]!.leaderId)
    await fill('last')
    for (const state of states) await state.check()
  })
})
