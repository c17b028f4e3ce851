// Tests the runbooks in which the fix is a change to a topic, a transaction, a queue or the bucket.
import { listAll, bodyOf } from '@gregor/s3'
import { afterAll, describe, expect } from '@jest/globals'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { FaultyProxy, pass, refuse } from '../tier/faulty-proxy.ts'
import { retry, retryChange } from './support/client.ts'
import { type Ledger, messages } from './support/ledger.ts'
import { proceduresOn, type Stage } from './support/procedure.ts'
import { acceptJobs } from './support/share-worker.ts'
import { beginTransaction } from './support/transaction.ts'

describe('replicas', () => {
  const procedure = proceduresOn()

  /**
   * Makes a partition leaderless. Afterwards, only broker 2 is running, and it does not have the records that `write`
   * produced.
   */
  async function loseInSyncReplicas({ site }: Stage, ledger: Ledger, write: () => Promise<void>): Promise<void> {
    await site.untilInSync()
    await site.stop(2)
    const count = ledger.entries.length
    await write()
    await site.kill(4, 1)
    await site.start(2)
    await site.untilLeads(-1, [ledger.topic])
    await site.untilReported(`why ${ledger.topic}-0`, /offline|no leader/)
    ledger.acceptLossAfter(count)
  }

  procedure(
    ['under-min-isr.md', 'produce-fails.md'],
    'writes resume after min.insync.replicas is lowered',
    async (stage) => {
      const { site, createTopic, killAfterwards } = stage
      await site.start(4)
      const pair = await createTopic('pair', [1, 4])
      await site.killAndDiagnose(4)
      await site.untilReported('why pair-0', /min\.insync\.replicas/)
      await site.gregor('configs set topic pair min.insync.replicas=1')
      await pair.write(messages('alone', 100))
      await site.start(4)
      await site.gregor('configs unset topic pair min.insync.replicas')
      killAfterwards(2)
    }
  )

  procedure(
    ['flush-slow.md'],
    'writes to a topic are acknowledged from the page cache',
    async ({ site, createTopic }) => {
      const cached = await createTopic('cached', [1, 2, 3])
      await cached.underLoad(async () => void (await site.gregor('configs set topic cached flush.before.ack=false')))
    }
  )

  procedure(['offline-partitions.md'], 'an eligible replica is started, and nothing is lost', async (stage) => {
    const { site, createTopic } = stage
    const ledger = await createTopic('eligible', [4, 1, 2])
    await site.stop(2)
    await ledger.write(messages('later', 100))
    await site.stop(4)
    await site.kill(1)
    await site.start(2)
    await site.untilLeads(-1, ['eligible'])
    await site.start(4)
    await site.untilLeads(4, ['eligible'])
    await site.start(1)
  })

  procedure(
    ['log-failed.md', 'unclean-election.md'],
    'unclean elections are enabled until a leader is elected',
    async (stage) => {
      const { site, createTopic } = stage
      const ledger = await createTopic('allowed', [4, 1, 2])
      await loseInSyncReplicas(stage, ledger, () => ledger.write(messages('lost', 100)))
      await site.gregor('configs set topic allowed unclean.leader.election.enable=true')
      await site.untilLeads(2, ['allowed'])
      await site.gregor('configs set topic allowed unclean.leader.election.enable=false')
      await site.start(4, 1)
      await site.removeStrays('allowed-0, offsets 100 to 199')
    }
  )

  procedure(
    ['offline-partitions.md', 'transaction-hangs.md'],
    'an unclean election loses a transaction marker, and the transaction is aborted manually',
    async (stage) => {
      const { site, createTopic } = stage
      const ledger = await createTopic('hanging', [4, 1, 2])
      const transaction = await beginTransaction(ledger, 'hanging', messages('hanging', 10))
      const { offset } = transaction.entries[0]!
      await loseInSyncReplicas(stage, ledger, async () => {
        await transaction.end('abort')
        const described = () => site.kafka('kafka-transactions', 'describe --transactional-id hanging')
        await retry('aborting', async () => expect(await described()).toContain('CompleteAbort'), 300)
      })
      await site.electUnclean('hanging', 2)
      await site.start(4, 1)
      await site.untilLeads(4, ['hanging'])
      await site.untilReported('doctor', /open transaction blocks 1 partition \(hanging-0\)/)
      expect(await site.client.offset('hanging', 'end', { committed: true })).toBe(offset)
      const partition = '--topic hanging --partition 0'
      expect(await site.kafka('kafka-transactions', `describe-producers ${partition}`)).toMatch(
        new RegExp(`\\s${offset}\\s*$`, 'm')
      )
      expect(await site.kafka('kafka-transactions', 'find-hanging --broker-id 4 --max-transaction-timeout 0')).toMatch(
        /^hanging/m
      )
      await site.kafka('kafka-transactions', `abort ${partition} --start-offset ${offset}`)
      await site.removeStrays('hanging-0')
    }
  )
})

describe('queues and the bucket', () => {
  let store: TestStore
  let proxy: FaultyProxy
  const procedure = proceduresOn(async () => {
    store = await startTestStore()
    proxy = new FaultyProxy(store.port)
    for (const id of [1, 2, 3]) await proxy.listenFor(id)
    return { settings: ({ id }) => ({ ...store.settings, 'gregor.tier.endpoint': proxy.endpointOf(id) }) }
  })
  afterAll(async () => {
    proxy?.close()
    await store?.dispose()
  })
  const tiered = { 'remote.storage.enable': true, 'local.retention.ms': 1000 }

  const untilOnlyInBucket = ({ client, topic, entries }: Ledger) =>
    retry('uploading', async () =>
      expect(await client.offset(topic, 'localStart')).toBeGreaterThan(entries.at(-1)!.offset)
    )

  async function objectsOf({ client, topic }: Ledger): Promise<string[]> {
    const { topicId } = await client.describe(topic)
    return (await listAll(store.bucket, '')).map(({ key }) => key).filter((key) => key.includes(`${topicId}/0/`))
  }

  procedure(
    ['dead-letters-dropped.md'],
    'the dead-letter topic is created, and dropped messages are delivered again',
    async (stage) => {
      const { site, createTopic } = stage
      await createTopic('jobs', [1, 2, 3])
      await site.gregor(
        'configs set group jobs share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.jobs'
      )
      const reject = () => site.gregor('queue work jobs --count 1 -- sh -c', 'exit 65')
      await reject()
      await site.health.expectNamed({ conditions: ['dead-letters-misconfigured'], text: /dlq\.jobs/ })
      const isLogged = async () =>
        expect(site.cluster.output.some(({ line }) => line.includes('dead letters are dropped'))).toBe(true)
      await retry('dropping the letter', isLogged)
      await site.gregor('topics create dlq.jobs --config errors.deadletterqueue.group.enable=true')
      await retry(
        'moving the group',
        () => site.gregor('groups reset-offsets jobs --topic jobs --to-earliest --execute'),
        500
      )
      await reject()
      await site.untilReported('queue dead jobs', /jobs-0@0/)
      await site.gregor('topics delete dlq.jobs')
      await retryChange('deleting the group', () => site.gregor('groups delete jobs'), /group jobs does not exist/)
    }
  )

  procedure(
    ['queue-expires.md', 'queue-stalled.md'],
    'retention is raised, and workers finish the messages',
    async (stage) => {
      const { site, createTopic } = stage
      const { entries } = await createTopic('backlog', [1, 2, 3], { 'retention.ms': 3_600_000 })
      await site.gregor('configs set group backlog share.auto.offset.reset=earliest')
      const delivered = new Set<number>()
      const work = (count: number) =>
        retry('working', async () => {
          for (const { job } of await acceptJobs(site.client, 'backlog', count - delivered.size))
            delivered.add(job.offset)
          expect(delivered.size).toBe(count)
        })
      await work(10)
      await site.untilReported('groups describe backlog', /\b90\b/)
      await site.untilReported('why --group backlog', /backlog-0/)
      await site.untilReported('why backlog-0@50 --group backlog', /backlog-0@50/)
      await site.gregor('configs set topic backlog retention.ms=604800000')
      await work(entries.length)
      await retryChange(
        'deleting the group',
        () => site.gregor('groups delete backlog'),
        /group backlog does not exist/
      )
    }
  )

  procedure(
    ['keep-old-records-in-a-bucket', 'bucket-fails.md', 'uploads-behind.md'],
    'uploads catch up after an object store outage',
    async ({ site, createTopic }) => {
      const ledger = await createTopic('outage', [1, 2, 3], tiered)
      await untilOnlyInBucket(ledger)
      await store.kill()
      await ledger.write(messages('waiting', 100))
      await site.health.expectNamed({ conditions: ['bucket-fails'], text: /^uploads/ })
      await store.start()
      await untilOnlyInBucket(ledger)
    }
  )

  for (const key of ['gregor.tier.secret.access.key', 'gregor.tier.bucket']) {
    procedure(['bucket-fails.md'], `a wrong ${key} is corrected`, async ({ site, createTopic }) => {
      const ledger = await createTopic(key, [1, 2, 3], tiered)
      site.edit(1, { [key]: 'wrong' })
      await site.stop(1)
      await site.start(1)
      await site.untilLeads(1, [key])
      await ledger.write(messages('waiting', 100))
      await site.health.expectNamed({ conditions: ['bucket-fails', 'bucket-settings-wrong'], text: /bucket|^uploads/ })
      await site.untilReported('doctor', /PROBLEM.*bucket/)
      site.edit(1, { [key]: store.settings[key]! })
      await site.restart(1)
      await untilOnlyInBucket(ledger)
    })
  }

  procedure(
    ['bucket-fails.md'],
    'missing bucket settings are added to a broker',
    async ({ site, createTopic, killAfterwards }) => {
      const key = 'remote.log.storage.system.enable'
      const lacking = { brokers: [1], text: /^broker 1 lacks the bucket settings/ }
      site.edit(1, { [key]: 'false' })
      await site.restart(1)
      await site.health.expectNamed({ conditions: ['bucket-settings-differ'], ...lacking })
      await site.stop(1)
      await createTopic('unset', [2, 3], tiered)
      await (
        await site.cluster.start(1)
      ).ended
      await site.health.expectNamed({ conditions: ['bucket-settings-wrong'], ...lacking })
      site.edit(1, { [key]: 'true' })
      await site.start(1)
      killAfterwards(1)
    }
  )

  procedure(['bucket-fails.md'], 'uploads resume after the quota is raised', async ({ site, createTopic }) => {
    proxy.treat = (passage) => (passage.method === 'PUT' ? refuse(507, 'QuotaExceeded') : pass)(passage)
    const ledger = await createTopic('full', [1, 2, 3], tiered)
    await site.health.expectNamed({ conditions: ['bucket-fails'], text: /is full/ })
    await site.untilReported('why full-0', /quota|is full/i)
    proxy.treat = pass
    await untilOnlyInBucket(ledger)
  })

  procedure(['bucket-fails.md'], 'an intact version of a damaged object is restored', async ({ site, createTopic }) => {
    const ledger = await createTopic('flipped', [1, 2, 3], tiered)
    await untilOnlyInBucket(ledger)
    const [key] = (await objectsOf(ledger)) as [string]
    const intact = await store.bucket.get(key)
    const damaged = Buffer.from(intact)
    damaged[1000]! ^= 1
    await store.bucket.put(key, bodyOf(damaged))
    expect((await site.tryGregor('consume flipped')).code).toBe(1)
    await site.health.expectNamed({ conditions: ['bucket-fails'], text: /cannot read old records.*flipped-0/ })
    await site.untilReported('why flipped-0', key.split('/').at(-1)!)
    await store.bucket.put(key, bodyOf(intact))
    await ledger.check()
  })

  procedure(['bucket-fails.md'], 'the records in lost objects are abandoned, and uploads continue', async (stage) => {
    const { site, createTopic } = stage
    const ledger = await createTopic('missing', [1, 2, 3], tiered)
    await untilOnlyInBucket(ledger)
    for (const key of await objectsOf(ledger)) await store.bucket.delete(key)
    await site.stop(1)
    await site.start(1)
    await site.untilLeads(1, ['missing'])
    await site.health.expectNamed({ conditions: ['bucket-fails'], text: /missing offsets 0 to 99/ })
    await site.untilReported('why missing-0', /the bucket is missing offsets 0 to 99/)
    await site.gregor(`topics trim missing --before ${ledger.entries.length}`)
    ledger.entries = []
    await ledger.write(messages('later', 100))
    await untilOnlyInBucket(ledger)
  })
})
