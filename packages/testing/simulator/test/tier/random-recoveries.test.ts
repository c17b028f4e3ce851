// Draws writes, transactions, trims, undeletes and unclean elections, and ends with restores into new clusters.
import { ErrorCode } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { SeededRandom } from '../../src/world/random.ts'
import type { Stage } from '../support/stage.ts'
import { leaderOf, restoreElsewhere, write } from './histories.ts'
import { committedIn, deleteTopic, electStaleReplica, Teller, trim, undelete } from './recoveries.ts'
import { startTiered, tiered } from './tiered-stage.ts'

const SEEDS = Number(process.env['GREGOR_RECOVERY_SEEDS'] ?? 6)

/** What a consumer saw before a loss, and how far the bucket reached. */
interface Seen {
  readonly keys: ReadonlyMap<number, string>
  readonly uploadedEnd: number
}

async function look(stage: Stage, topic = 't'): Promise<Seen> {
  const keys = await committedIn(stage, topic)
  return { keys, uploadedEnd: stage.log(topic, leaderOf(stage, topic)).tierEndOffset }
}

/** Nothing comes back or changes, and of the uploaded records only transactional ones may go. */
function expectSurvivors(before: Seen, after: ReadonlyMap<number, string>, { losesTransactions = true } = {}): void {
  expect([...after].filter(([offset, key]) => before.keys.get(offset) !== key)).toEqual([])
  const isSafe = (key: string): boolean => key.startsWith('plain') || !losesTransactions
  const lost = [...before.keys].filter(
    ([offset, key]) => offset < before.uploadedEnd && isSafe(key) && !after.has(offset)
  )
  expect(lost).toEqual([])
}

const countOf = (key: string, topics: readonly ReadonlyMap<number, string>[]): number =>
  topics.flatMap((keys) => [...keys.values()]).filter((one) => one === key).length

/** Each transaction has either all the records that it had before, or none. */
function expectWhole(before: readonly Seen[], after: readonly ReadonlyMap<number, string>[]): void {
  const earlier = before.map(({ keys }) => keys)
  const partial = after
    .flatMap((keys) => [...keys.values()])
    .filter((key) => countOf(key, after) !== countOf(key, earlier))
  expect(partial).toEqual([])
}

test.each(Array.from({ length: SEEDS }, (_, at) => at + 1))('seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const stage = await startTiered({ 'broker.session.timeout.ms': 3000, 'min.insync.replicas': 1 }, 3)
  const configs = () => ({
    ...tiered,
    'segment.bytes': random.pick(['1024', '2500', '6000'])!,
    'local.retention.bytes': random.pick(['1', '-2'])!,
    'message.timestamp.type': random.pick(['CreateTime', 'LogAppendTime'])!
  })
  await stage.createTopic('t', configs(), 2)
  await stage.createTopic('u', configs(), 3)
  const tellers = [await Teller.start(stage, 'a'), await Teller.start(stage, 'b')]
  let serial = 0

  async function work(): Promise<void> {
    for (let left = random.pick([2, 5, 9])!; left > 0; left--) {
      const writes = Array.from({ length: random.pick([1, 2, 3])! }, () => ({
        topic: random.pick(['t', 'u'])!,
        bytes: random.pick([50, 600])!
      }))
      if (random.chance(0.3)) await write(stage, [`plain${serial++}`], 0)
      else await random.pick(tellers)!.transact(`txn${serial++}`, writes, random.chance(0.75) ? 'commit' : 'abort')
    }
    if (random.chance(0.5)) return
    const { logEndOffset } = stage.log('t', leaderOf(stage))
    const offset = Math.floor(logEndOffset * random.pick([0.2, 0.5, 1])!)
    if (random.chance(0.3))
      stage.cluster.bucket.trouble.set(random.pick(['refused', 'late', 'unanswered'] as const)!, 1)
    const errorCode = await trim(stage, offset)
    stage.cluster.bucket.trouble.clear()
    if (errorCode !== ErrorCode.NONE) expect(await trim(stage, offset)).toBe(ErrorCode.NONE)
    await stage.pass(5000)
  }

  for (let round = 0; round < 3; round++) {
    await work()
    if (random.chance(0.5)) {
      const before = await look(stage)
      await deleteTopic(stage)
      await undelete(stage)
      const after = await committedIn(stage)
      expectSurvivors(before, after)
      expectWhole([before], [after])
    } else {
      let before: Seen | undefined
      const first = await electStaleReplica(stage, async () => {
        await work()
        before = await look(stage)
      })
      expectSurvivors(before!, await committedIn(stage), { losesTransactions: false })
      stage.cluster.node(first).boot()
      await stage.until(() => stage.cluster.isSettled())
    }
  }
  // The last transactions run with a wrong clock, or the reports on them are missing as in a bucket of 0.3.0.
  const last = random.pick(['as usual', 'wrong clock', 'no reports'] as const)
  if (last === 'wrong clock')
    stage.cluster.node(random.pick([1, 2, 3])!).setClock(random.pick([-20_000, -300, 20_000])!)
  await work()
  for (let [cluster, restores] = [stage, 0]; restores < 2; restores++) {
    const before = [await look(cluster), await look(cluster, 'u')]
    const { nowMs } = cluster.cluster.time
    const { objects } = cluster.cluster.bucket
    if (last === 'no reports' && restores === 0)
      for (const key of objects.keys()) if (key.includes('/tails/')) objects.delete(key)
    cluster = await restoreElsewhere(cluster)
    // The clock of each simulated cluster starts at the same time.
    await cluster.pass(nowMs)
    const after = [await committedIn(cluster), await committedIn(cluster, 'u')]
    for (const [at, keys] of after.entries()) expectSurvivors(before[at]!, keys, { losesTransactions: restores === 0 })
    expectWhole(before, after)
  }
})
