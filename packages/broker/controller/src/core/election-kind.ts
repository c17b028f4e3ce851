import { NO_BROKER } from '@gregor/base'
import type { PartitionImage } from '@gregor/metadata'

type Leadership = Pick<PartitionImage, 'leader' | 'replicas'>

/** Returns which kind of replica a change has made the leader, or undefined if the change elected no leader. */
export function electionKind(
  before: PartitionImage | undefined,
  after: Leadership
): 'in sync' | 'eligible' | 'unclean' | undefined {
  if (before === undefined || after.leader === before.leader || after.leader === NO_BROKER) return undefined
  if (before.isr.includes(after.leader) || completesMove(before, after)) return 'in sync'
  return before.elr.includes(after.leader) ? 'eligible' : 'unclean'
}

/**
 * A new replica can join the ISR and become the leader in the change that completes a reassignment. While a partition
 * moves, its target replicas are listed first, so the completing change only drops replicas from the end of the list.
 */
const completesMove = (before: PartitionImage, after: Leadership): boolean =>
  before.leader !== NO_BROKER &&
  !after.replicas.includes(before.leader) &&
  after.replicas.every((broker, index) => broker === before.replicas[index])
