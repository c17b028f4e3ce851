import { count } from '@gregor/base/format'
import { type Check, type Finding, problem, remark, some } from './finding.ts'

export interface ExaminedPartition {
  readonly topic: string
  readonly partition: number
  readonly leader: number
  readonly replicas: number
  readonly inSync: number
  readonly minInsyncReplicas: number
  /** The leader cannot use its log. */
  readonly logFailed?: boolean
}

const name = ({ topic, partition }: ExaminedPartition): string => `${topic}-${partition}`

/** Checks that every partition has a leader and enough replicas in sync. */
export function checkPartitions(partitions: readonly ExaminedPartition[]): Check {
  const findings: Finding[] = []
  const offline = partitions.filter(({ leader }) => leader < 0)
  const failed = partitions.filter(({ logFailed }) => logFailed === true)
  const led = partitions.filter(({ leader, logFailed }) => leader >= 0 && logFailed !== true)
  const least = ({ minInsyncReplicas, replicas }: ExaminedPartition): number => Math.min(minInsyncReplicas, replicas)
  const below = led.filter((partition) => partition.inSync < least(partition))
  const behind = led.filter((partition) => partition.inSync < partition.replicas && !below.includes(partition))
  const atRisk = behind.filter((partition) => partition.inSync === least(partition))
  const tell = (list: readonly ExaminedPartition[], what: string, todo: string): void => {
    if (list.length > 0)
      findings.push(problem(`${count(list.length, 'partition')} ${what}: ${some(list.map(name))}`, todo))
  }
  const why = (list: readonly ExaminedPartition[]): string =>
    `\`gregor why ${list[0] === undefined ? '' : name(list[0])}\``
  tell(offline, 'without a leader', `${why(offline)} shows which broker must come back`)
  tell(
    failed,
    'offline, because the log of the leader is damaged or its disk is missing',
    `${why(failed)} shows the broker and what to do`
  )
  tell(
    below,
    'below min.insync.replicas, so that acks=all is refused',
    `${why(below)} shows which replicas are missing`
  )
  tell(behind, 'with replicas that are not in sync', `${why(behind)} shows which, and why`)
  tell(atRisk, 'that would refuse acks=all after the next failure', 'bring the missing brokers back first')
  const single = led.filter((partition) => partition.replicas <= partition.minInsyncReplicas && partition.replicas > 1)
  if (single.length > 0)
    findings.push(
      remark(
        `${count(single.length, 'partition')} without a spare replica (min.insync.replicas equals the number of replicas): ${some(single.map(name))}`,
        'lower min.insync.replicas of the topic, otherwise every restart of a broker stops its writes'
      )
    )
  const alone = led.filter(({ replicas }) => replicas === 1)
  if (alone.length > 0)
    findings.push(
      remark(
        `${count(alone.length, 'partition')} with a single replica: ${some(alone.map(name))}`,
        'create such topics with --replication-factor 3 if their records matter'
      )
    )
  return {
    name: 'partitions',
    summary: `${count(partitions.length, 'partition')} with a leader and all replicas in sync`,
    findings
  }
}
