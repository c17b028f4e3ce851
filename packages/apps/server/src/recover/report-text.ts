import { groupBy } from '@gregor/base'
import { count } from '@gregor/base/format'
import type { RecoveryPlan } from '@gregor/controller'

type Plan = Omit<RecoveryPlan, 'write'>

const NAMES_MAX = 10

/** Describes what the recovery is based on and what may be lost. */
export function planText({ clusterId, source, nodes, partitionsAtRisk }: Plan): string {
  const risks = Array.from(groupBy(partitionsAtRisk, riskText), ([risk, partitions]) => {
    const names = partitions.slice(0, NAMES_MAX).map(({ topic, partition }) => `${topic}-${partition}`)
    const more = partitions.length > NAMES_MAX ? ` and ${partitions.length - NAMES_MAX} more (--json lists all)` : ''
    return `- Records of ${names.join(', ')}${more}: ${risk}.`
  })
  return [
    `Cluster ${clusterId}. The newest metadata is on node ${source.nodeId}: ${count(source.topics, 'topic')}, up to entry ${source.index}.`,
    ...nodes.map(nodeText),
    '',
    'What may be lost:',
    `- Metadata changes after entry ${source.index}, if there were any: topics, partitions, configs, users and ACLs. Deleted users and ACLs would reappear. If a log is not in the metadata, the broker renames it to *-stray instead of deleting it.`,
    '- Records that were stored only on the lost disks. Each partition resumes from the replica with the longest log. Only brokers that are running when this node starts are considered. A broker that returns later saves its additional records in *-stray directories, which `gregor doctor` lists.',
    ...(risks.length > 0 ? risks : ['As of that entry, every partition had an in-sync replica on a surviving node.'])
  ].join('\n')
}

function nodeText({ nodeId, voter, metadata, failure }: Plan['nodes'][number]): string {
  const node = `- ${voter ? 'Voter' : 'Node'} ${nodeId}`
  if (metadata === 'present') return `${node} has its metadata log.`
  if (metadata === 'lost') return `${node} has lost its metadata log.`
  return `${node} does not respond${failure === undefined ? '' : ` (${failure})`}. If it still has its disk, start it first: its metadata may be newer.`
}

function riskText({ waitsFor, outOfSyncOn }: Plan['partitionsAtRisk'][number]): string {
  const otherwise =
    outOfSyncOn.length === 0
      ? 'no surviving broker has a replica, so the partitions stay offline until there is an unclean election, and their records are then lost'
      : `only an out-of-sync replica is left, on broker ${outOfSyncOn.join(', ')}`
  if (waitsFor.length === 0) return otherwise
  return `the partitions stay offline until broker ${waitsFor.join(' or ')} is back, or until an unclean election. If the disk of that broker is lost, ${otherwise}`
}

export function mayBeNeedlessText(nodeId: number, { nodes }: Plan): string {
  const voters = nodes.filter(({ voter, metadata }) => voter && metadata !== 'lost').map((node) => node.nodeId)
  return `a majority of the voters may still have their metadata logs (${[nodeId, ...voters].join(', ')}). If so, start them and check their network: the quorum then recovers without data loss. If those voters are permanently lost, add --accept-loss`
}

export function dryRunText(nodeId: number, plan: Plan): string {
  const caution = plan.mayBeNeedless ? `Caution: ${mayBeNeedlessText(nodeId, plan)}.\n` : ''
  return `${caution}Nothing was changed. To recover, stop node ${nodeId} and run this command without --dry-run.`
}

export function recoveredText(nodeId: number): string {
  return `Node ${nodeId} is now the only voter. Start all other nodes that are not running, and then this one. The former voters become voters again once they have caught up; check with \`gregor quorum\`. Do not run this command on another node.`
}
