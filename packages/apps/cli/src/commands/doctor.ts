import type { Session } from '@gregor/admin'
import { type Check, checkHealth, type HealthFinding, needsAttention } from '@gregor/admin/health'
import { count } from '@gregor/base/format'
import type { Report } from '../report.ts'

export async function doctor(session: Session): Promise<Report> {
  const json = await checkHealth.run(session, {})
  return { json, text: `cluster ${json.clusterId}\n${checksText(json.checks)}`, healthy: json.healthy }
}

function labelOf(finding: HealthFinding): string {
  if (finding.level === 'problem') return 'PROBLEM'
  if (finding.condition === 'not-checked') return 'unknown'
  return needsAttention(finding) ? 'warning' : 'remark'
}

export function checksText(checks: readonly Check[]): string {
  const lines = checks.flatMap(({ name, summary, findings }) =>
    findings.length === 0
      ? `ok       ${name}: ${summary}`
      : findings.map((finding) => {
          const label = labelOf(finding)
          return `${label.padEnd(9)}${name}: ${finding.what}${label === 'unknown' ? '' : `\n         ${finding.todo}`}`
        })
  )
  const labels = checks.flatMap(({ findings }) => findings.map(labelOf))
  const total = (label: string): number => labels.filter((each) => each === label).length
  const others = Object.entries({ warning: 'warning', unknown: 'incomplete check', remark: 'remark' })
    .filter(([label]) => total(label) > 0)
    .map(([label, noun]) => count(total(label), noun))
  if (others.length > 0) lines.push(`${others.join(', ')}.`)
  return [...lines, `${total('PROBLEM') === 0 ? 'No problems' : count(total('PROBLEM'), 'problem')} found.`].join('\n')
}
