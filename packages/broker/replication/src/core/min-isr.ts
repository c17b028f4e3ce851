import type { BrokerId } from '@gregor/base'
import type { LeaderState } from './leader-state.ts'

/** Returns the error message that explains why a write with acks=all is rejected. */
export function explainMinIsr(
  leader: LeaderState,
  context: { readonly where: string; readonly minInsyncReplicas: number; readonly nowMs: number }
): string {
  const needed = leader.neededInSync(context.minInsyncReplicas)
  const absent = leader.replicas
    .filter((broker) => !leader.isr.current.includes(broker))
    .map((broker) => describeAbsence(leader, broker, context.nowMs))
  const silent = leader.isr.current
    .filter((broker) => leader.follower(broker)?.attached === false)
    .map((broker) => `in-sync broker ${broker} is not connected`)
  return (
    `${context.where}: in-sync replicas are [${leader.isr.current.join(', ')}], min.insync.replicas is ${needed}${describeSites(leader)}; ` +
    [...absent, ...silent].join(', ')
  )
}

function describeSites({ sites, isr }: LeaderState): string {
  if (sites === undefined) return ''
  const inSync = [...new Set(isr.current.flatMap((broker) => sites.siteOf(broker) ?? []))]
  return `; in-sync sites are [${inSync.join(', ')}], min.insync.racks is ${sites.needed}`
}

function describeAbsence(leader: LeaderState, broker: BrokerId, nowMs: number): string {
  const since = leader.isr.outSinceMs.get(broker)
  const seconds = since === undefined ? 0 : Math.max(0, Math.round((nowMs - since) / 1000))
  const doing = leader.follower(broker)?.attached === true ? 'catching up' : 'not connected'
  return `broker ${broker} has been out of sync for ${seconds} s (${doing})`
}
