import { BrokerId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { type BalanceBroker, explainUnplaceable, type InSlices, type Unplaceable, unplaceable } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { AlterConfigsRequest, AlterConfigsResponseInput } from '@gregor/protocol/messages/alter-configs'
import { type Operation, refusal, type Refusal } from '../outcome.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import { balanceCluster } from './balance-cluster.ts'

/** The result of checking the drain of one broker. */
export interface DrainCheck {
  /** Why the broker cannot be drained. */
  readonly refusal?: Refusal
  /** Why the replicas may not fit, even though the drain is accepted. */
  readonly warning?: string | undefined
}

/** Keyed by broker name. */
type DrainChecks = ReadonlyMap<string, DrainCheck>

export type Altering = Operation<Required<Pick<AlterConfigsResponseInput, 'responses'>>>

/** Number of check steps per event-loop iteration. Each step takes less than a millisecond. */
const STEPS_PER_SLICE = 5

/**
 * Checks up front that all replicas of a drained broker can be placed elsewhere, so that the drain does not get stuck
 * halfway. With thousands of partitions, the check takes several event-loop iterations.
 */
export function checkingDrains(request: AlterConfigsRequest, alter: (checks: DrainChecks) => Altering): Altering {
  const brokers = request.resources.filter(isDrain)
  if (brokers.length === 0) return alter(new Map())
  const checks = new Map<string, DrainCheck>()
  return (first, context) => {
    const check = checkAll(first, context, { names: brokers.map(({ resourceName }) => resourceName), checks })
    const next: Altering = (state, now) => {
      for (let steps = 0; steps < STEPS_PER_SLICE; steps++) {
        if (check.next().done === true) return alter(checks)(state, now)
      }
      return { records: [], response: { responses: [] }, rest: next }
    }
    return next(first, context)
  }
}

/** Whether a request starts or previews a drain. */
export const requestsDrain = ({ resources }: AlterConfigsRequest): boolean => resources.some(isDrain)

const isDrain = ({ resourceType, configs }: AlterConfigsRequest['resources'][number]): boolean =>
  resourceType === ConfigResourceType.broker &&
  configs.some(({ name, value }) => name === 'gregor.drain' && value?.trim().toLowerCase() === 'true')

function* checkAll(
  state: ControllerState,
  { nowMs, wallMs }: OperationContext,
  { names, checks }: { readonly names: readonly string[]; readonly checks: Map<string, DrainCheck> }
): InSlices<void> {
  const cluster = balanceCluster(state, { loads: state.loads, nowMs, replaceAfterMs: -1, activeSinceMs: nowMs, wallMs })
  // Brokers that are drained together cannot take each other's replicas.
  const brokers = Array.from(cluster.brokers, (broker) =>
    names.includes(String(broker.id)) ? ({ ...broker, state: 'leaving' } as const) : broker
  )
  for (const name of names) {
    const id = BrokerId(Number(name))
    const left = yield* unplaceable({ ...cluster, brokers }, id)
    if (left.length > 0) checks.set(name, { refusal: refusal(ErrorCode.INVALID_CONFIG, explain(name, left)) })
    else checks.set(name, { warning: unknownUsageWarning(state, brokers, id) })
  }
}

/**
 * Names the brokers whose disk usage the check did not know. If a possible target has not reported, it is assumed to
 * have unlimited space. If a leader has not reported, its partitions are assumed to be empty.
 */
function unknownUsageWarning(
  { image }: ControllerState,
  brokers: readonly BalanceBroker[],
  drained: BrokerId
): string | undefined {
  const leaders = new Set(Array.from(image.partitionsOf(drained), ({ leader }) => leader))
  const unknown = brokers
    .filter(({ id, state, diskBytes }) => diskBytes === undefined && (state === 'live' || leaders.has(id)))
    .map(({ id }) => id)
    .toSorted((a, b) => a - b)
  if (leaders.size === 0 || unknown.length === 0) return undefined
  return `The disk usage of ${unknown.length === 1 ? 'broker' : 'brokers'} ${unknown.join(', ')} is unknown.`
}

const EXAMPLES_MAX = 3

function explain(broker: string, left: readonly Unplaceable[]): string {
  const examples = left.slice(0, EXAMPLES_MAX).map(explainUnplaceable).join('; ')
  const more = left.length > EXAMPLES_MAX ? `; and ${left.length - EXAMPLES_MAX} more` : ''
  const kinds = new Set(left.map(({ reason }) => reason.kind))
  const advice = [
    kinds.has('brokers') && 'start another broker, or lower the replication factor of these topics',
    kinds.has('sites') && 'start another broker in the same site or in a new one',
    kinds.has('racks') && 'start another broker in the same rack',
    kinds.has('hosts') && 'start a broker on another host',
    kinds.has('disk') && 'free up disk space on other brokers'
  ].filter((step) => step !== false)
  return `Broker ${broker} cannot move ${left.length} of its replicas to other brokers: ${examples}${more}. First ${advice.join(', and ')}`
}
