import { ClusterUnreachableError, KafkaError, unlessFailed } from '@gregor/client'
import { knownBrokers } from '../brokers/known.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { causesFirst } from './causes.ts'
import { recoveryHint } from './check-quorum.ts'
import { collectFacts } from './collect.ts'
import { evaluate } from './evaluate.ts'
import { Prober } from './prober.ts'
import { healthSchema } from './result.ts'

export const checkHealth = operation({
  name: 'doctor',
  summary: 'Checks the health of the cluster. Returns the findings, each with a suggested next step.',
  route: 'GET /health',
  permission: { cluster: 'Describe', topic: ['Describe', 'DescribeConfigs'] },
  input: s.object({}),
  result: healthSchema,
  run: (session) => examine(session)
})

/** A broker that does not respond within `probeTimeoutMs` is reported, and is not asked again. */
export async function examine(session: Session, probeTimeoutMs = 3000): Promise<s.Infer<typeof healthSchema>> {
  const prober = new Prober(session, probeTimeoutMs)
  try {
    const { address, value: cluster } = await findCluster(prober, session).catch(explainClosedPort)
    const facts = await collectFacts(prober, address, cluster.brokers)
    const checks = evaluate(facts)
    const findings = causesFirst(checks)
    return {
      clusterId: cluster.clusterId,
      healthy: findings.every(({ level }) => level !== 'problem'),
      complete: findings.every(({ condition }) => condition !== 'not-checked'),
      findings,
      checks,
      brokers: facts.brokers.map(({ probe, status, ...broker }) => ({
        ...broker,
        reachable: probe.value !== undefined,
        clockAheadMs: status?.clock?.aheadMs ?? null,
        clockUncertainMs: status?.clock?.uncertainMs ?? null
      }))
    }
  } finally {
    prober.close()
  }
}

async function findCluster(prober: Prober, session: Session) {
  const { bootstrap } = session.cluster.options
  const found = await unlessFailed(prober.first(bootstrap, ({ cluster }) => knownBrokers(cluster)))
  if (found !== undefined) return found
  // The prober remembers the failed connections, so this fails immediately, with the reasons for all addresses.
  const { cluster } = prober.sessionAt(bootstrap)
  return { address: (await cluster.any()).address, value: await knownBrokers(cluster) }
}

/** A broker opens its client ports only after it has registered, and it cannot register without a quorum. */
function explainClosedPort(error: unknown): never {
  if (!(error instanceof ClusterUnreachableError) || !error.failures.some(({ reason }) => reason === 'refused'))
    throw error
  const hint = `If a broker is waiting for the quorum, it says so in its log and at /readyz. ${recoveryHint}`
  throw new KafkaError(`${error.message}. ${hint}`, { cause: error })
}
