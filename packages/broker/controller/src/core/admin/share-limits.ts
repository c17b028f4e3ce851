import { err, ok } from '@gregor/base'
import { configBeyondKafkaLimits, ConfigResourceType } from '@gregor/config'
import { shareLimitsVersion } from '@gregor/metadata'
import { raiseFeature } from '../feature-levels.ts'
import type { ControllerState } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'

/**
 * Accepts group configs that exceed Kafka's limits only if every node supports them. In that case, it also raises the
 * feature level.
 */
export function shareLimitsOfGroup(
  state: ControllerState,
  _group: string,
  configs: ReadonlyMap<string, string>
): Consequences {
  const key = configBeyondKafkaLimits(configs, state.config.values)
  if (key === undefined) return ok([])
  const raised = raiseFeature(state, shareLimitsVersion, 1)
  return 'code' in raised ? err({ ...raised, message: `${key}=${configs.get(key)}: ${raised.message}` }) : ok(raised)
}

/** Returns the reason why `gregor.share.version` cannot be lowered to 0, if there is one. */
export function whatNeedsShareLimits({ image, config }: ControllerState): string | undefined {
  for (const { type, name, values } of image.configResources()) {
    const key = type === ConfigResourceType.group ? configBeyondKafkaLimits(values, config.values) : undefined
    if (key !== undefined)
      return `Group ${name} has ${key}=${values.get(key)}, which the target version would not apply. Change that config first.`
  }
  return undefined
}
