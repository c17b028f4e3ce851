import type { ClusterProblem, OverviewAnswer, ProblemSubject } from '@gregor/console-api/answers'
import { Badge, countText, Icon, path, Sentence, Text, Time } from '../../ui/index.ts'

export function Problems({ problems }: Pick<OverviewAnswer, 'problems'>) {
  if (problems.length === 0) return null
  return (
    <ol class="problems" aria-label="Problems">
      {problems.map((problem) => (
        <Problem key={problem.id} {...problem} />
      ))}
    </ol>
  )
}

function Problem({
  severity,
  title,
  detail,
  sinceMs,
  isSinceKnown,
  subjects,
  moreSubjects,
  nextStep,
  runbook
}: ClusterProblem) {
  const tone = severity === 'critical' ? 'bad' : 'warn'
  const links = subjects.map(linkOf)
  // A broker or a group alone is named in the title, and "Why" leads there.
  const listed = subjects[0]?.type === 'partition' || subjects[0]?.type === subjects[1]?.type ? links : links.slice(1)
  return (
    <li class={tone} data-row>
      <Icon name={tone} />
      <div class="problem-text">
        <div class="row">
          <h3>
            <Text value={title} />
          </h3>
          <Badge tone={tone}>{severity}</Badge>
          <small>
            since <Time ms={sinceMs} />
            {!isSinceKnown && ' or earlier'}
          </small>
        </div>
        <p class="muted">
          <Sentence value={detail} />
        </p>
        <p>
          <Sentence value={nextStep} />
        </p>
        {listed.length > 0 && (
          <p class="row problem-subjects">
            {listed.map(({ href, words }) => (
              <a key={href} href={href}>
                <Text mono value={words} />
              </a>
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
    </li>
  )
}

function linkOf(subject: ProblemSubject): { href: string; words: string } {
  switch (subject.type) {
    case 'partition': {
      const { topic, partition } = subject
      return { href: path`#/topics/${topic}/partitions?why=${partition}`, words: `${topic}-${partition}` }
    }
    case 'group':
      return { href: path`#/groups/${subject.group}`, words: subject.group }
    case 'broker':
      return { href: path`#/brokers/${subject.broker}`, words: `broker ${subject.broker}` }
    default:
      return { href: `#/${subject.type}`, words: subject.type }
  }
}
