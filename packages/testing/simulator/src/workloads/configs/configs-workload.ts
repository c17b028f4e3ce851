import type { Random } from '@gregor/base'
import type { Workload, WorkloadShape } from '../../types.ts'
import type { WorldOf } from '../world-of.ts'
import { ConfigWriter } from './config-writer.ts'

/** Topic configs that can have any value without affecting a run. Each writer uses one of them. */
const keys = ['delete.retention.ms', 'min.compaction.lag.ms', 'file.delete.delay.ms', 'segment.jitter.ms']

/** Creates writers that keep the metadata log busy. Each writer tracks the possible final values of its config. */
export function createConfigsWorkload(worldOf: WorldOf, shape: WorkloadShape): Workload {
  const world = worldOf('configs')
  const topic = shape.topics[0]!.name
  const pauseMs = drawPauseMs(world.random)
  const writers = pauseMs === undefined ? [] : keys.map((key) => new ConfigWriter(world, { topic, key, pauseMs }))
  return {
    name: 'configs',
    start: () => writers.forEach((writer) => writer.start()),
    stop: () => writers.forEach((writer) => writer.stop()),
    get idle() {
      return writers.every(({ idle }) => idle)
    },
    counts: () => ({ configsWritten: writers.reduce((sum, { acknowledged }) => sum + acknowledged, 0) }),
    check: async () => {
      await Promise.all(writers.map((writer) => writer.check()))
    }
  }
}

/** Returns the delay between a writer's requests, or undefined if the run has no config writers. */
function drawPauseMs(random: Random): number | undefined {
  return [undefined, 400, 150, 50][random.int(4)]
}
