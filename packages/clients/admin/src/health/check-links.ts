import { count, duration } from '@gregor/base/format'
import type { LinkStatus } from '../links/status.ts'
import { type CheckResult, notChecked, type Observation, whyUnanswered } from './check.ts'
import { type ConditionId, thresholdOf } from './conditions.ts'
import type { Facts } from './facts.ts'
import { some } from './finding.ts'

/** The conditions for the problems in a link's status. Every other problem is reported as `link-fails`. */
const conditionOfProblem: Readonly<Record<string, ConditionId>> = {
  behind: 'link-behind',
  'source-writes-after-failover': 'link-source-written',
  paused: 'link-waits',
  'recovery-point-unknown': 'link-waits',
  'source-not-contacted': 'link-waits',
  'source-throttled': 'link-waits',
  'source-send-buffer': 'link-waits'
}

export function checkLinks({ links, vitals }: Facts): CheckResult | undefined {
  if (links?.failure !== undefined) return notChecked(links.failure)
  if (links === undefined || links.value.length === 0) return undefined
  const isUnanswered = ({ code }: { readonly code: string }) => code === 'no-leader' || code === 'offsets-delayed'
  const unknown = links.value.some(({ problems }) => problems.some(isUnanswered))
    ? whyUnanswered({ vitals })
    : undefined
  const observations = links.value.flatMap((link) =>
    observationsOf({ ...link, problems: link.problems.filter((problem) => !(unknown && isUnanswered(problem))) })
  )
  return { summary: links.value.map(summaryOf).join('; '), observations, unknown }
}

function summaryOf({ name, recoveryPointSeconds }: LinkStatus): string {
  return recoveryPointSeconds === null
    ? `${name} has no read-only mirrors`
    : `${name} has a recovery point of ${duration(recoveryPointSeconds * 1000)}`
}

function observationsOf({ name, problems, incidents, recoveryPointSeconds }: LinkStatus): (Observation | false)[] {
  const subjects = [{ type: 'link', link: name } as const]
  const reported = problems.flatMap(({ code, message, nextStep, topics }): Observation | [] => {
    const condition = conditionOfProblem[code] ?? 'link-fails'
    // The code below checks the recovery point against its threshold, even if another problem caused the lag.
    if (condition === 'link-behind' && recoveryPointSeconds !== null) return []
    const title = `link ${name}${topics.length > 0 ? ` (${some(topics)})` : ''} ${verbs[condition] ?? 'has a problem'}`
    const key = [name, code, ...topics.slice(0, 1)].join(' ')
    return { condition, key, title, detail: clause(message), todo: clause(nextStep), subjects }
  })
  const newest = incidents.at(-1)
  return [
    ...reported,
    recoveryPointSeconds !== null &&
      recoveryPointSeconds > thresholdOf('link-behind') && {
        condition: 'link-behind',
        key: name,
        title: `a failover of link ${name} could lose the last ${duration(recoveryPointSeconds * 1000)} of writes`,
        todo: `run \`gregor link status ${name}\` to see the cause and the affected topics`,
        subjects
      },
    newest !== undefined && {
      condition: 'link-lost-records',
      key: name,
      title: `link ${name} has ${count(incidents.length, 'incident')}`,
      detail: clause(newest.message),
      todo: `read the incidents with \`gregor link status ${name}\`, then run \`gregor link acknowledge ${name}\``,
      subjects,
      sinceMs: newest.atMs
    }
  ]
}

const verbs: Partial<Record<ConditionId, string>> = {
  'link-behind': 'is behind',
  'link-waits': 'is not up to date',
  'link-source-written': 'has left records at its old source'
}

/**
 * Formats a sentence for a finding by lowercasing its first letter and removing the final period. Names such as ACLs
 * keep their capital letter.
 */
const clause = (text: string): string =>
  text.replace(/^(?!Kafka|Gregor)[A-Z](?![A-Z])/, (first) => first.toLowerCase()).replace(/\.$/, '')
