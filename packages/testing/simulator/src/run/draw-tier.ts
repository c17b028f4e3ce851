import { withFault } from '../faults/rates.ts'
import { SeededRandom } from '../world/random.ts'
import { bucketSettings } from '../world/sim-bucket.ts'
import type { Draw } from './drawn.ts'

/** Uses a separate random generator, so that runs without tiered storage are unaffected. */
export const hasTier = (seed: number): boolean => new SeededRandom(seed ^ 0x405).chance(0.12)

/** Adds tiered storage to a run. All topics keep records locally for less than a second. */
export function withTier(draw: Draw, seed: number): Draw {
  const random = new SeededRandom(seed ^ 0x1023)
  const settings = {
    ...bucketSettings,
    'remote.log.manager.task.interval.ms': random.pick([100, 300]),
    'remote.log.index.file.cache.total.size.bytes': random.pick([20_000, 1 << 30]),
    'log.retention.check.interval.ms': random.pick([150, 400])
  }
  const retention = random.chance(0.3) ? { 'retention.bytes': String(random.pick([1_000, 4_000])) } : {}
  const topics = draw.shape.topics.map((topic) => ({ ...topic, configs: { ...topic.configs, ...retention } }))
  return {
    ...draw,
    shape: { topics },
    topicConfigs: drawConfigs(random),
    // Most faults should hit partitions that have records in both tiers.
    warmUpMs: Math.max(draw.warmUpMs, random.chance(0.7) ? 600 : 0),
    faults: withFault(withFault(draw.faults, 'bucketFails', random), 'strikeTier', random),
    properties: [...draw.properties, ...Object.entries(settings).map(([key, value]) => `${key}=${value}`)]
  }
}

function drawConfigs(random: SeededRandom): Record<string, string> {
  const [unit, limit] = random.chance(0.6) ? ['bytes', random.pick([0, 500])] : ['ms', random.pick([100, 600])]
  return {
    'remote.storage.enable': 'true',
    [`local.retention.${unit}`]: String(limit),
    'segment.ms': String(random.pick([200, 700])),
    'file.delete.delay.ms': String(random.pick([0, 60_000]))
  }
}
