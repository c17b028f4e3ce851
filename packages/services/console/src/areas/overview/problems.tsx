import { capitalized, sentence } from '@gregor/base/format'
import type { ClusterFinding } from '@gregor/console-api/responses'
import { Badge, countText, Icon, path, Sentence, Text, TextLink, Time } from '../../ui/index.ts'

/** Groups the findings by incident. A consequence whose cause is not among the findings counts as a cause. */
export function incidentsOf(findings: readonly ClusterFinding[]) {
  return [...new Set(findings.map(({ incident }) => incident))].map((id) => {
    const own = findings.filter(({ incident }) => incident === id)
    const consequences = own.filter(({ causedBy }) => own.some((cause) => causedBy.includes(cause.id)))
    return { id, causes: own.filter((finding) => !consequences.includes(finding)), consequences }
  })
}

export function Findings(props: { readonly label: string; readonly findings: readonly ClusterFinding[] }) {
  const { label, findings } = props
  if (findings.length === 0) return null
  return (
    <ol class="problems" aria-label={label}>
      {incidentsOf(findings).map(({ id, causes, consequences }) => (
        <li key={id}>
          {causes.map((finding) => (
            <Finding key={finding.id} finding={finding} />
          ))}
          {consequences.length > 0 && (
            <details class="consequences">
              <summary>
                As a result: <Text value={consequences.map(({ title }) => title).join('; ')} />
              </summary>
              {consequences.map((finding) => (
                <Finding key={finding.id} finding={finding} />
              ))}
            </details>
          )}
        </li>
      ))}
    </ol>
  )
}

function Finding({ finding }: { readonly finding: ClusterFinding }) {
  const { severity, isPending, title, detail, sinceMs, firstSeenMs, subjects, moreSubjects, todo, runbook } = finding
  const tone = isPending || severity === 'info' ? 'neutral' : severity === 'critical' ? 'bad' : 'warn'
  const links = subjects.map(linkOf)
  // Omit the list if there is only one broker or group. The title already names it, and the "Why" button links to it.
  const listed = subjects[0]?.type === 'partition' || subjects[0]?.type === subjects[1]?.type ? links : links.slice(1)
  return (
    <div class={`finding ${tone}`} data-row>
      <Icon name={tone} />
      <div class="problem-text">
        <div class="row">
          <h3>
            <Text value={capitalized(title)} />
          </h3>
          <Badge tone={tone}>{isPending ? 'pending' : severity}</Badge>
          <small>
            since <Time ms={sinceMs ?? firstSeenMs} />
            {sinceMs === undefined && ' or earlier'}
          </small>
        </div>
        {detail !== undefined && (
          <p class="muted">
            <Sentence value={sentence(detail)} />
          </p>
        )}
        <p>
          <Sentence value={sentence(todo)} />
        </p>
        {listed.length > 0 && (
          <p class="row problem-subjects">
            {listed.map(({ href, words }) => (
              <TextLink key={href} href={href} mono value={words} />
            ))}
            {moreSubjects > 0 && <small>and {countText(moreSubjects)} more</small>}
          </p>
        )}
      </div>
      <div class="actions">
        {links[0] && (
          <a class="button small" href={links[0].href}>
            Why
          </a>
        )}
        {runbook !== null && (
          <a class="button small" href={path`#/?runbook=${runbook}`}>
            What to do
          </a>
        )}
      </div>
    </div>
  )
}

function linkOf(subject: ClusterFinding['subjects'][number]): { href: string; words: string } {
  switch (subject.type) {
    case 'partition': {
      const { topic, partition } = subject
      return { href: path`#/topics/${topic}/partitions?why=${partition}`, words: `${topic}-${partition}` }
    }
    case 'group':
      return { href: path`#/groups/${subject.group}`, words: subject.group }
    case 'connector':
      return { href: path`#/connectors/${subject.connector}`, words: subject.connector }
    case 'link':
      return { href: '#/links', words: `link ${subject.link}` }
    case 'broker':
      return { href: path`#/brokers/${subject.broker}`, words: `broker ${subject.broker}` }
    default:
      return { href: `#/${subject.type}`, words: subject.type }
  }
}
