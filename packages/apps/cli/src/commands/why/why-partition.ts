import type { ResultOf, Session } from '@gregor/admin'
import { wayText } from '@gregor/admin/moves'
import { explainPartition } from '@gregor/admin/why'
import { partitionText, type TopicPartition } from '@gregor/client'
import { list, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

type Explanation = ResultOf<typeof explainPartition>

export async function whyPartition(session: Session, partition: TopicPartition): Promise<Report> {
  const json = await explainPartition.run(session, partition)
  const healthy = json.status === 'healthy' && troublesOf(json).length === 0
  return { json, text: explanationText(json), healthy }
}

const troublesOf = ({ troubles, tier }: Explanation): string[] => [...troubles, ...(tier?.troubles ?? [])]

function explanationText(state: Explanation): string {
  const { status, replicas, acksAll, move, tier, todo } = state
  const troubles = troublesOf(state)
  const heads = status === 'healthy' && troubles.length > 0 ? troubles : [status, ...troubles]
  const leader = state.leader < 0 ? 'no leader' : `leader ${state.leader}`
  const rows = replicas.map(({ broker, role, note }) => [String(broker), role, note])
  return [
    `${partitionText(state)}: ${heads.join('; ')}`,
    `${leader} in epoch ${state.leaderEpoch}, ISR ${list(state.isr)}, ELR ${list(state.elr ?? [])}`,
    table(['broker', 'role', 'details'], rows),
    ...(move === null ? [] : [`It ${wayText(move)}.`]),
    acksAll.text,
    ...(tier?.sentences ?? []),
    ...(todo.length === 0 ? [] : ['What to do:', ...todo.map((step) => `- ${step}`)])
  ].join('\n')
}
