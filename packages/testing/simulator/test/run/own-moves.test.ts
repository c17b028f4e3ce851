// Tests the balancer on complete nodes. The tests add or drain a broker, which causes a move. They then kill a node at
// each step of that move.
import { BrokerId } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { MoveRules } from '../../src/checkers/metadata/move-rules.ts'
import { Stage } from '../support/stage.ts'
import { consume, fill, offsetsIn, partitionOf } from '../tier/tiered-stage.ts'

const records = 20
/** This broker starts without replicas and is the only possible target. */
const target = BrokerId(4)
/** The balancer ignores a broker for the first minute after it starts. */
const waitLimitMs = 240_000

const isMoving = (stage: Stage): boolean => stage.cluster.active!.controller.image.reassignments.size > 0

/** Each function returns true once the reassignment of t-0 from `source` has reached that step. */
type Steps = Readonly<Record<string, (stage: Stage, source: BrokerId) => boolean>>

const moveSteps: Steps = {
  'the move begins': isMoving,
  'the first records are copied': (stage) => isMoving(stage) && (stage.log('t', target)?.logEndOffset ?? 0) > 0,
  'the move ends': (stage, source) => !partitionOf(stage, 't').replicas.includes(source)
}

const drainSteps: Steps = {
  'the drain is set': () => true,
  'another broker leads': (stage, source) => partitionOf(stage, 't').leader !== source,
  ...moveSteps
}

const victims: Readonly<Record<string, (stage: Stage, source: BrokerId) => number>> = {
  source: (_, source) => source,
  target: () => target,
  controller: ({ cluster }) => cluster.nodes.find(({ running }) => running === cluster.active)!.id
}

const casesOf = (steps: Steps) =>
  Object.keys(victims).flatMap((victim) => Object.keys(steps).map((step) => [victim, step] as const))

/** Creates single-partition topics on brokers 1 to 3 and then adds a fourth broker. */
async function threeAndOne(topics: readonly string[]): Promise<Stage> {
  const stage = await Stage.start({}, 4)
  stage.cluster.watch.watch([new MoveRules()])
  stage.cluster.node(target).kill()
  await stage.pass(5_000)
  for (const topic of topics) {
    await stage.createTopic(topic, { 'min.insync.replicas': '2' }, 3)
    await fill(stage, topic, Array<number>(records).fill(0))
  }
  stage.cluster.node(target).boot()
  await stage.until(() => stage.cluster.isSettled())
  return stage
}

/** Kills and restarts a node. The target must still receive all records of t-0. */
async function expectMoveDespiteDeath(stage: Stage, victim: number): Promise<void> {
  const node = stage.cluster.node(victim)
  node.kill()
  await stage.pass(3_000)
  node.boot()
  const hasMoved = (): boolean => !isMoving(stage) && partitionOf(stage, 't').replicas.includes(target)
  await stage.until(() => stage.cluster.isSettled() && hasMoved(), waitLimitMs)
  const { replicas, leader } = partitionOf(stage, 't')
  expect(replicas.map((id) => stage.log('t', id).logEndOffset)).toEqual([records, records, records])
  const responses = await consume(stage, records, { node: leader })
  expect(responses.flatMap(offsetsIn)).toEqual(Array.from({ length: records }, (_, offset) => offset))
}

test.each(casesOf(drainSteps))(
  'a drain completes without losing records if the %s dies when %s',
  async (victim, step) => {
    const stage = await threeAndOne(['t'])
    const source = partitionOf(stage, 't').leader
    await stage.configure(String(source), { 'gregor.drain': 'true' })
    await stage.until(() => drainSteps[step]!(stage, source))
    await expectMoveDespiteDeath(stage, victims[victim]!(stage, source))
    expect(partitionOf(stage, 't').replicas).not.toContain(source)
  }
)

test.each(casesOf(moveSteps))(
  'a new broker receives its share of replicas if the %s dies when %s',
  async (victim, step) => {
    const stage = await threeAndOne(['t', 'u'])
    await stage.until(() => partitionOf(stage, 't').replicas.includes(target), waitLimitMs)
    // The balancer removes the last replica in the list.
    const source = partitionOf(stage, 't').replicas.at(-1)!
    await stage.until(() => moveSteps[step]!(stage, source))
    await expectMoveDespiteDeath(stage, victims[victim]!(stage, source))
  }
)
