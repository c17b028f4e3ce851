import { KafkaError } from '@gregor/client'
import { knownBrokers } from '../brokers/known.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { recoveryHint } from './check-quorum.ts'
import { collectFacts } from './collect.ts'
import { evaluate } from './evaluate.ts'
import { healthSchema } from './result.ts'

export const checkHealth = operation({
  name: 'doctor',
  summary: 'Checks the health of the cluster. Returns the findings, each with a suggested next step.',
  route: 'GET /health',
  permission: { cluster: 'Describe', topic: ['Describe', 'DescribeConfigs'] },
  input: s.object({}),
  result: healthSchema,
  async run(session) {
    const { clusterId, brokers } = await knownBrokers(session.cluster).catch(explainClosedPort)
    const facts = await collectFacts(session, brokers)
    const checks = evaluate(facts)
    return {
      clusterId,
      healthy: checks.every(({ findings }) => findings.every(({ level }) => level !== 'problem')),
      checks,
      brokers: facts.brokers.map(({ probe, status }, index) => ({
        ...brokers[index]!,
        reachable: probe.value !== undefined,
        clockAheadMs: status?.clock?.aheadMs ?? null,
        clockUncertainMs: status?.clock?.uncertainMs ?? null
      }))
    }
  }
})

/** A broker opens its client ports only after it has registered, and it cannot register without a quorum. */
function explainClosedPort(error: unknown): never {
  if (!(error instanceof KafkaError) || !error.message.includes('nothing listens')) throw error
  const hint = `If a broker is waiting for the quorum, it says so in its log and at /readyz. ${recoveryHint}`
  throw new KafkaError(`${error.message}. ${hint}`, { cause: error })
}
