import { checked, endOffsets } from '@gregor/client'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { GROUPS, placesOf } from '../topics.ts'
import { teller } from './bank.ts'
import { type Behavior, ClientLoop, type Scene } from './client-loop.ts'
import { groupConsumer, job } from './consumers.ts'
import { idempotentProducer, plainProducer, transactionalProducer } from './producers.ts'

export interface Clients {
  readonly all: readonly ClientLoop[]
  /** The producers whose writes a mirror can forward. */
  readonly forwardable: readonly ClientLoop[]
  readonly consumers: readonly ClientLoop[]
}

export function startClients(scene: Scene, ambiguousId: number | undefined): Clients {
  const { topics } = scene.world.draw
  const start = (name: string, behavior: Behavior): ClientLoop => new ClientLoop(scene, name, behavior)
  const [orders, keyed] = [placesOf(topics, 'orders'), placesOf(topics, 'orders', 'compacted')]
  const forwardable = [
    start('plain', plainProducer(scene, [orders[0]!, ...placesOf(topics, 'trimmed', 'unclean')])),
    start('idempotent', idempotentProducer(scene, keyed, ambiguousId))
  ]
  const accounts = placesOf(topics, 'accounts')
  const consumers = [
    start('consumer', groupConsumer(scene, GROUPS.consumer, orders)),
    start('auditor', groupConsumer(scene, GROUPS.auditor, accounts)),
    start('job', job(scene, orders))
  ]
  const others = [
    start('transactional', transactionalProducer(scene, keyed)),
    ...['teller-1', 'teller-2'].map((name) => start(name, teller(scene, name, accounts))),
    ...placesOf(topics, 'trimmed').map(() => start('trimmer', trimmer(scene)))
  ]
  return { all: [...forwardable, ...consumers, ...others], forwardable, consumers }
}

/** Advances the log start offset of the `trimmed` topic, often all the way to the end of the log. */
const trimmer =
  ({ world, ledger }: Scene): Behavior =>
  async (session) =>
  async () => {
    if (world.random.chance(0.8)) return
    const place = { topic: 'trimmed', partition: 0 }
    const [end] = await endOffsets(session.cluster, [place])
    const offset = Math.max(0, end!.offset - world.random.pick([0, 3, 20])!)
    ledger.trims.push({ offset, term: session.origin().term })
    const topics = [{ name: place.topic, partitions: [{ partitionIndex: 0, offset }] }]
    const response = await session.cluster.withLeader(place, (leader) =>
      leader.request(DeleteRecordsApi, { topics, timeoutMs: 1_000 })
    )
    checked(response.topics[0]!.partitions[0]!.errorCode, 'DeleteRecords')
    world.count('trims')
  }
