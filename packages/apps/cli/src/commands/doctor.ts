import type { Session } from '@gregor/admin'
import { causesFirst, type Check, examine, type HealthFinding, needsAttention } from '@gregor/admin/health'
import { count, plural } from '@gregor/base/format'
import type { Report } from '../report.ts'

/** The fraction of `--timeout` within which a broker must send its first response. */
const PROBE_SHARE = 0.3

export async function doctor(session: Session, { timeout }: { readonly timeout: number }): Promise<Report> {
  const json = await examine(session, Math.max(1000, Math.round(timeout * 1000 * PROBE_SHARE)))
  return { json, text: `cluster ${json.clusterId}\n${checksText(json.checks)}`, healthy: json.healthy }
}

function labelOf(finding: HealthFinding): string {
  if (finding.level === 'problem') return 'PROBLEM'
  if (finding.condition === 'not-checked') return 'unknown'
  return needsAttention(finding) ? 'warning' : 'remark'
}

/** Lists each cause with its consequences indented below it, and then the checks that passed. */
export function checksText(checks: readonly Check[]): string {
  const names = new Map(checks.flatMap(({ name, findings }) => findings.map((finding) => [finding, name] as const)))
  const findings = causesFirst(checks)
  const found = findings.map((finding) => {
    const label = labelOf(finding)
    const [mark, indent] = finding.causedBy.length > 0 ? ['  as a result, ', '  '] : ['', '']
    const todo =
      label === 'unknown' || (finding.condition === 'not-checked' && indent !== '')
        ? ''
        : `\n         ${indent}${finding.todo}`
    return `${label.padEnd(9)}${mark}${names.get(finding)}: ${finding.what}${todo}`
  })
  const passed = checks.filter((check) => check.findings.length === 0)
  return [
    ...found,
    ...passed.map(({ name, summary }) => `ok       ${name}: ${summary}`),
    conclusion(findings, checks)
  ].join('\n')
}

/** The last line says "No problems found." only if every check was completed and nothing needs attention. */
function conclusion(findings: readonly HealthFinding[], checks: readonly Check[]): string {
  const total = (label: string): number => findings.filter((finding) => labelOf(finding) === label).length
  const [problems, warnings] = [total('PROBLEM'), total('warning')]
  const unknown = checks.filter((check) => check.findings.some(({ condition }) => condition === 'not-checked')).length
  const incomplete = plural(unknown, 'check is incomplete', 'checks are incomplete')
  if (problems + warnings === 0)
    return unknown > 0 ? `The health of the cluster is partly unknown: ${incomplete}.` : 'No problems found.'
  const counts = [problems > 0 && count(problems, 'problem'), warnings > 0 && count(warnings, 'warning')]
  const [first] = findings.filter((finding) => ['PROBLEM', 'warning'].includes(labelOf(finding)))
  const start = first!.condition === 'not-checked' ? '' : ` Start here: ${first!.title}.`
  return `${counts.filter(Boolean).join(' and ')} found${unknown > 0 ? `, and ${incomplete}` : ''}.${start}`
}
