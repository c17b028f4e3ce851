import { expect, test } from '@jest/globals'
import { TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { kinds, type LinkChange, MetadataStore } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { LinkPorts } from '../../src/ports.ts'
import type { Round } from '../../src/state/task.ts'
import { TopicCopier } from '../../src/state/topic-copier.ts'
import { CommandWorld } from '../support/command-world.ts'
import { linkWith } from '../support/state.ts'

interface Setup {
  readonly image?: LinkPorts['image']
  readonly topicId?: string
  readonly name?: string
}

/** Runs one round against a source with the topic `orders`. By default, this cluster has no topics. */
async function copyOnce(
  codes: { readonly describe?: number; readonly change?: number },
  { image = new MetadataStore(), topicId = 'orders-id', name = 'dr' }: Setup = {}
) {
  const changes: LinkChange[] = []
  const describing = (errorCode: number) => async () => ({
    results: [{ resourceName: 'orders', errorCode, configs: [] }]
  })
  const copier = new TopicCopier({
    image,
    local: { cluster: { broker: async () => ({ request: describing(0) }) } },
    async change(change: LinkChange) {
      if (codes.change !== undefined) throw new KafkaError('rejected', { code: codes.change })
      changes.push(change)
    }
  } as unknown as LinkPorts)
  const topics = [{ name: 'orders', topicId, partitions: [{ partitionIndex: 0, leaderEpoch: 0, replicaNodes: [1] }] }]
  const cluster = { metadata: async () => ({ topics }), request: describing(codes.describe ?? 0) }
  const source = { cluster, stopping: new AbortController().signal }
  const problems = await copier.run({ link: linkWith({ name }), source } as unknown as Round)
  return { copier, changes, problems, codes: problems.map(({ code }) => code) }
}

test.each([
  [ErrorCode.REQUEST_TIMED_OUT, false],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, true]
])(
  'offset copying waits for a missing mirror unless there is a permanent error (code %i)',
  async (change, isRejected) => {
    const { copier, codes } = await copyOnce({ change })
    expect([codes, copier.isRejected('orders')]).toEqual([['not-applied'], isRejected])
  }
)

test('a mirror whose configs cannot be read neither deletes nor compacts records', async () => {
  const { changes, codes } = await copyOnce({ describe: ErrorCode.TOPIC_AUTHORIZATION_FAILED })
  const configs = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }
  expect([codes, changes]).toMatchObject([['source-permission-missing'], [{ topic: { configs } }]])
})

test('if a source topic name collides with a local one, the reported problem explains how to resolve the collision', async () => {
  const { problems } = await copyOnce({ change: ErrorCode.INVALID_TOPIC_EXCEPTION })
  expect(problems).toMatchObject([{ topic: 'orders', nextStep: expect.stringContaining('delete the topic here') }])
})

test('if a deleted tiered mirror delays copying the topic again, the reported problem names the config that controls the delay', async () => {
  const image = new MetadataStore()
  image.replay(1, [kinds.leftovers.record(TopicId('orders-id'), { state: 'emptying' })])
  const { problems } = await copyOnce({ change: ErrorCode.TOPIC_ALREADY_EXISTS }, { image })
  expect(problems).toMatchObject([{ topic: 'orders', nextStep: expect.stringContaining('gregor.tier.undelete.ms') }])
})

test.each(['promote', 'failover'] as const)(
  'after %s of a topic, a new topic with that name at the source is reported as not copied',
  async (kind) => {
    const world = new CommandWorld()
    await world.run({ kind, confirmed: true, topics: ['orders'] })
    await world.run({ kind: 'failover', confirmed: true, topics: ['payments'] })
    const { image } = world.controller
    const problemsWith = async (topicId: string) => (await copyOnce({}, { image, topicId })).problems
    expect(await problemsWith(image.topicByName('orders')!.id)).toEqual([])
    expect(await problemsWith(ZERO_TOPIC_ID)).toEqual([])
    expect(await problemsWith('another-id')).toMatchObject([{ code: 'topic-exists', topic: 'orders' }])
  }
)

test('if another link already copies a topic, the suggested commands refer to that link', async () => {
  const { problems } = await copyOnce({}, { image: new CommandWorld().controller.image, name: 'second' })
  expect(problems).toMatchObject([{ nextStep: expect.stringContaining('`gregor link failover dr orders --yes`') }])
})
