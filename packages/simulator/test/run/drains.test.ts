// A drain on whole nodes, with a death at each step of its move.
import type { BrokerId } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { MoveRules } from '../../src/checkers/metadata/move-rules.ts'
import { Stage } from '../support/stage.ts'
import { consume, fill, offsetsIn, partitionOf } from '../tier/tiered-stage.ts'

const records = 20
/** It has no replica before the drain, and is the only place for one. */
const target = 4

const isMoving = (stage: Stage): boolean => stage.cluster.active!.controller.image.reassignments.size > 0

/** Each says whether the drain of `source` has come so far. */
const steps: Readonly<Record<string, (stage: Stage, source: BrokerId) => boolean>> = {
  'the drain is set': () => true,
  'another broker leads': (stage, source) => partitionOf(stage, 't').leader !== source,
  'the move begins': isMoving,
  'the first records are copied': (stage) => isMoving(stage) && (stage.log('t', target)?.logEndOffset ?? 0) > 0,
  'the move ends': (stage, source) => !partitionOf(stage, 't').replicas.includes(source)
}

const victims: Readonly<Record<string, (stage: Stage, source: BrokerId) => number>> = {
  source: (_, source) => source,
  target: () => target,
  controller: ({ cluster }) => cluster.nodes.find(({ running }) => running === cluster.active)!.id
}

/** A partition on brokers 1 to 3, and a broker that came after it. */
async function threeAndOne(): Promise<Stage> {
  const stage = await Stage.start({}, 4)
  stage.cluster.watch.watch([new MoveRules()])
  stage.cluster.node(target).kill()
  await stage.pass(5_000)
  await stage.createTopic('t', { 'min.insync.replicas': '2' }, 3)
  await fill(stage, 't', Array<number>(records).fill(0))
  stage.cluster.node(target).boot()
  await stage.until(() => stage.cluster.atEase())
  return stage
}

const cases = Object.keys(victims).flatMap((victim) => Object.keys(steps).map((step) => [victim, step] as const))

test.each(cases)('a drain ends with all records, though the %s dies when %s', async (victim, step) => {
  const stage = await threeAndOne()
  const source = partitionOf(stage, 't').leader
  await stage.configure(String(source), { 'gregor.drain': 'true' })
  await stage.until(() => steps[step]!(stage, source))
  const node = stage.cluster.node(victims[victim]!(stage, source))
  node.kill()
  await stage.pass(3_000)
  node.boot()
  await stage.until(() => stage.cluster.atEase() && !partitionOf(stage, 't').replicas.includes(source))
  const { replicas, leader } = partitionOf(stage, 't')
  expect(replicas.map((id) => stage.log('t', id).logEndOffset)).toEqual([records, records, records])
  const answers = await consume(stage, records, { node: leader })
  expect(answers.flatMap(offsetsIn)).toEqual(Array.from({ length: records }, (_, offset) => offset))
})
