import { checked, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { readLog } from './checks/read-log.ts'
import type { Scene } from './clients/client-loop.ts'
import { plainProducer } from './clients/producers.ts'
import { idOf } from './ledger.ts'
import { createTopics, type TopicName } from './topics.ts'
import { imageOf } from './two-clusters.ts'

/** Saves the ids of the records that are currently in the topic's mirror to the ledger. */
async function noteMirrored({ world, ledger }: Scene, topic: TopicName): Promise<void> {
  const { records } = await world.persist(world.clusters[1], (client) => readLog(client, { topic, partition: 0 }, 1))
  ledger.mirrored.set(topic, records.map(idOf))
}

/**
 * Lets the leader of the `unclean` topic accept writes as the only in-sync replica, and then elects its out-of-sync
 * follower.
 */
export async function electUncleanly(scene: Scene): Promise<void> {
  const { world } = scene
  const [source] = world.clusters
  const partition = () => imageOf(source)?.topicByName('unclean')?.partitions[0]
  await world.until(() => partition()?.isr.length === 2 && partition()!.leader > 0)
  const { leader, replicas } = partition()!
  const follower = source.node(replicas.find((id) => id !== leader)!)
  follower.kill()
  await world.until(() => partition()?.isr.length === 1, 5_000)
  await world.sleep(world.random.between(1_000, 2_500))
  await noteMirrored(scene, 'unclean')
  source.node(leader).kill()
  follower.boot()
  if (await world.until(() => partition()?.leader === follower.id, 10_000)) world.count('uncleanElections')
  source.node(leader).boot()
}

/** Writes a few batches to the topic `recreated` at the source. */
export async function fillRecreated(scene: Scene, batches: number): Promise<void> {
  await scene.world.persist(scene.world.clusters[0], async (client) => {
    const session = { ...client, origin: () => ({ term: 0, isForwarded: false }) }
    const write = await plainProducer(scene, [{ topic: 'recreated', partition: 0 }])(session)
    for (let left = batches; left > 0; left--) await write()
  })
}

/** Replaces the topic `recreated` with a new topic with the same name, whose log may be shorter or longer. */
export async function recreateTopic(scene: Scene): Promise<void> {
  const { world } = scene
  const [source, target] = world.clusters
  await noteMirrored(scene, 'recreated')
  await world.until(() => imageOf(target)?.topicByName('recreated') !== undefined)
  const topicId = imageOf(target)!.topicByName('recreated')!.id
  await world.persist(source, async (client) => {
    const message = { topics: [{ name: null, topicId }], timeoutMs: 1_000 }
    const { errorCode } = (await client.cluster.request(DeleteTopicsApi, message)).responses[0]!
    if (errorCode !== ErrorCode.UNKNOWN_TOPIC_ID) checked(errorCode, 'DeleteTopics')
    if (imageOf(source)?.topics.has(topicId) !== false) throw new KafkaError('the topic still exists')
    await createTopics(
      client,
      world.draw.topics.filter(({ name }) => name === 'recreated')
    )
  })
  scene.ledger.recreatedMs = world.nowMs
  await fillRecreated(scene, 1 + world.random.int(8))
  world.count('recreatedTopics')
}
