import { callAdminPort } from '../admin-port.ts'
import type { Session } from '../session.ts'

/** The current and planned moves of the balancer in the active controller. */
export interface BalanceReport {
  readonly state: 'off' | 'waiting' | 'moving' | 'balanced'
  /** The reason why the balancer is waiting. */
  readonly reason?: string
  readonly moves: readonly {
    readonly topic: string
    readonly partition: number
    readonly from: number
    readonly to: number
    readonly bytes: number
    readonly text: string
  }[]
  /** The reasons why brokers remain unbalanced although no more moves are planned. */
  readonly notes: readonly string[]
  /** Replicas that must leave their broker but fit on no other broker. */
  readonly stuck: readonly {
    readonly topic: string
    readonly partition: number
    readonly broker: number
    readonly text: string
  }[]
}

export async function balanceReport(session: Session): Promise<BalanceReport> {
  return (await callAdminPort<BalanceReport>(session, { runsOn: 'controller', url: '/balance' })).body
}
