import { Violation } from '../../types.ts'
import type { SimCluster } from '../../world/sim-cluster.ts'
import type { Scene } from '../clients/client-loop.ts'
import { idOf } from '../ledger.ts'
import type { Operator } from '../operator.ts'
import { type KnownPartition, placesOf } from '../topics.ts'
import { imageOf } from '../two-clusters.ts'
import { FinalRecords } from './final-records.ts'
import { readLog, type ReadLog } from './read-log.ts'
import { checkSameRecords, differenceOf, type Pair } from './same-records.ts'

/** How long a link may take to catch up with an idle source once both clusters are healthy. */
const CATCH_UP_MS = 30_000

const sharedPlaces = ({ world }: Scene): KnownPartition[] =>
  placesOf(world.draw.topics).filter(({ topic }) => topic !== 'recreated')

const read = (
  { world }: Scene,
  cluster: SimCluster,
  place: { topic: string; partition: number },
  end = 0
): Promise<ReadLog> => world.persist(cluster, (client) => readLog(client, place, end))

/** Compares the two clusters' logs up to the offsets at which the mirrors were last promoted or failed over. */
export async function checkPromotionPoints(scene: Scene, { primary, standby }: Operator): Promise<void> {
  const { world, ledger } = scene
  const { completeUntilMs } = ledger.switches.at(-1)!
  const mirrorOfTopic = (topic: string) => {
    const image = imageOf(primary)
    const id = image?.topicByName(topic)?.id
    return id && image.mirrors.get(id)
  }
  const compare = async (place: KnownPartition): Promise<void> => {
    // Without a recovery point, a reversed mirror may still contain records that it should have truncated.
    if (place.topic === 'unclean' || (ledger.term > 1 && !completeUntilMs.has(place.topic))) return
    await world.until(() => mirrorOfTopic('orders')?.promotionPoints !== undefined)
    const end = mirrorOfTopic(place.topic)?.promotionPoints?.[place.partition]?.offset
    if (end === undefined) return
    const [source, mirror] = await Promise.all([read(scene, standby, place, end), read(scene, primary, place, end)])
    checkSameRecords({ place, source, mirror }, end)
  }
  await Promise.all(sharedPlaces(scene).map(compare))
}

/** K7: the link catches up with its idle source, and reports no problem other than a re-created topic. */
async function awaitEqualLogs(scene: Scene, operator: Operator): Promise<Pair[]> {
  const { world, ledger } = scene
  const readPair = async (place: KnownPartition): Promise<Pair> => {
    const [source, mirror] = await Promise.all(
      [operator.primary, operator.standby].map((one) => read(scene, one, place))
    )
    return { place, source: source!, mirror: mirror! }
  }
  const ownStart = Math.max(0, ...ledger.trims.filter(({ term }) => term < ledger.term).map(({ offset }) => offset))
  for (const deadlineMs = world.nowMs + CATCH_UP_MS; ; await world.sleep(1_000)) {
    const { problems, mirrors, recoveryPointSeconds } = (await operator.status()) ?? {}
    const isStopped = ledger.term === 0 && ledger.mirrored.has('recreated')
    const isNamed = mirrors?.some(({ topic, state }) => topic === 'recreated' && state === 'source-deleted')
    const pairs = await Promise.all(sharedPlaces(scene).map(readPair))
    const comparesKeys = !world.counts.has('incident tombstones-missed')
    const complaints = [
      ...pairs.flatMap(
        (pair) => differenceOf(pair, { comparesKeys, ownStart: pair.place.topic === 'trimmed' ? ownStart : 0 }) ?? []
      ),
      ...(problems?.map(({ code, message }) => `the status shows ${code}: ${message}`) ?? ['there is no status']),
      ...(isStopped && isNamed === false ? ['the status does not name the re-created topic'] : []),
      ...((recoveryPointSeconds ?? Infinity) > 3 ? [`the recovery point is ${recoveryPointSeconds}`] : [])
    ]
    if (complaints.length === 0) return pairs
    if (world.nowMs > deadlineMs) throw new Violation('K7', `the link has not caught up: ${complaints.join('; ')}`)
  }
}

async function readDiverged(scene: Scene): Promise<Set<string>> {
  const logs = scene.world.clusters.flatMap((cluster) =>
    [...imageOf(cluster)!.topics.values()]
      .filter(({ name }) => name.endsWith('.diverged'))
      .map(({ name }) => read(scene, cluster, { topic: name, partition: 0 }))
  )
  return new Set((await Promise.all(logs)).flatMap(({ records }) => records.map(idOf)))
}

/** K6: the mirror of a re-created topic keeps its records, and receives no records from the new topic. */
async function checkRecreated(scene: Scene): Promise<void> {
  const { world, ledger } = scene
  const before = ledger.mirrored.get('recreated')
  if (before === undefined) return
  const ids = (await read(scene, world.clusters[1], { topic: 'recreated', partition: 0 })).records.map(idOf)
  const wrong = before.find((id) => !ids.includes(id)) ?? ids.find((id) => ledger.get(id)!.sentMs >= ledger.recreatedMs)
  if (wrong !== undefined)
    throw new Violation(
      'K6',
      `the mirror of the re-created topic has ${ids.includes(wrong) ? 'copied' : 'lost'} ${wrong}`
    )
}

/** Runs once the faults have ended and the clients are idle. */
export async function checkAtEnd(scene: Scene, operator: Operator): Promise<void> {
  const { world, ledger } = scene
  const pairs = await awaitEqualLogs(scene, operator)
  for (const pair of pairs) checkSameRecords(pair, pair.source.end)
  const diverged = await readDiverged(scene)
  world.count('diverged', diverged.size)
  if (diverged.size > 0 && !world.counts.has('incident records-diverged'))
    throw new Violation('K6', 'records were truncated from a mirror, but no incident was reported')
  const missedTombstones = world.counts.has('incident tombstones-missed')
  const records = new FinalRecords(ledger, { logs: pairs.map(({ source }) => source), diverged, missedTombstones })
  records.checkProducers()
  const torn = records.checkTransactions()
  if (torn > 0) world.count('torn transactions listed as unproven', torn)
  records.checkGroups(world.draw.isJobTransactional)
  await checkRecreated(scene)
}
