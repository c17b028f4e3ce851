import { addressText } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import type { Session } from './session.ts'
import { adminPort } from './admin-port.ts'
import { knownBrokers } from './brokers/known.ts'
import { quorumState } from './quorum-state.ts'

/** What the balancer of the active controller does, and would do. */
export interface BalanceReport {
  readonly state: 'off' | 'waiting' | 'moving' | 'balanced'
  /** Why it waits. */
  readonly reason?: string
  readonly moves: readonly {
    readonly topic: string
    readonly partition: number
    readonly from: number
    readonly to: number
    readonly bytes: number
    readonly text: string
  }[]
  /** Why brokers stay uneven though no move is left. */
  readonly notes: readonly string[]
  /** Replicas that have to leave their broker, and have no place elsewhere. */
  readonly stuck: readonly {
    readonly topic: string
    readonly partition: number
    readonly broker: number
    readonly text: string
  }[]
}

/** The report comes from the admin server of the active controller. */
export async function balanceReport({ cluster, httpGet }: Session): Promise<BalanceReport> {
  const { leader, members } = await quorumState(cluster)
  const { brokers } = await knownBrokers(cluster)
  const broker = brokers.find(({ id }) => id === leader)
  const member = members.find(({ id }) => id === leader)
  const host = broker?.host ?? member?.host
  if (leader < 0 || host == null) {
    throw new KafkaError('there is no active controller, which balances the cluster; `gregor quorum` shows why')
  }
  const told = member?.adminPort ?? undefined
  // A controller whose port is not set does not tell it. Nodes on hosts of their own have the same one as a rule.
  const port = told ?? (await adminPort(cluster, broker?.id ?? brokers.find(({ fenced }) => !fenced)?.id ?? leader))
  if (port === undefined) {
    throw new KafkaError(`node ${leader}, the active controller, has no admin server (admin.port) to ask`)
  }
  const where = `${addressText({ host, port })}, the admin server of node ${leader}`
  const answer = await httpGet(host, port, '/balance', leader).catch((cause: unknown) => {
    const isGuess = broker === undefined && told === undefined
    const guess = isGuess ? '. It does not tell its port, so that of the brokers was tried' : ''
    throw new KafkaError(`${where}, cannot be reached from here; check admin.listener and admin.port${guess}`, {
      cause
    })
  })
  if (answer.status !== 200) {
    throw new KafkaError(`${where}, does not tell how the cluster is balanced: ${answer.text.trim()}`)
  }
  return JSON.parse(answer.text) as BalanceReport
}
