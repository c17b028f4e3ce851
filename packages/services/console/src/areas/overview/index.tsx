import { capitalized } from '@gregor/base/format'
import type { OverviewResponse } from '@gregor/console-api/responses'
import {
  Ago,
  Command,
  Icon,
  Loaded,
  Page,
  plural,
  Section,
  Sentence,
  useResource,
  type Pages,
  type Resource,
  type Tone
} from '../../ui/index.ts'
import { Findings, incidentsOf } from './problems.tsx'
import { RunbookDialog } from './runbook-dialog.tsx'
import { Trends } from './trends.tsx'

export const pages: Pages = { '/': Overview }

function Overview() {
  const resource = useResource<OverviewResponse>('overview', { everyMs: 2000 })
  return (
    <Page title="Overview">
      <Loaded resource={resource}>
        {(response) => (
          <>
            <div class="card health">
              <Verdict response={response} resource={resource} />
              <Findings label="Problems" findings={response.problems} />
              <Checks checks={response.checks} />
              {response.remarks.length > 0 && (
                <details class="remarks">
                  <summary>{plural(response.remarks.length, 'remark')}</summary>
                  <Findings label="Remarks" findings={response.remarks} />
                </details>
              )}
            </div>
            {response.trends && <Trends trends={response.trends} />}
            {response.trends && response.counts.topics === 0 && <FirstSteps />}
          </>
        )}
      </Loaded>
      <RunbookDialog />
    </Page>
  )
}

/** The status is green only if every check completed and the result is recent. */
function verdictOf({ problems, remarks, checks }: OverviewResponse, isStale: boolean): [Tone, string] {
  if (isStale) return ['neutral', 'The state of the cluster is unknown']
  if (problems.length > 0) {
    const tone = problems.some(({ severity }) => severity === 'critical') ? 'bad' : 'warn'
    return [tone, `${plural(incidentsOf(problems).length, 'problem needs', 'problems need')} attention`]
  }
  if (remarks.some(({ level }) => level === 'problem')) return ['neutral', 'A possible problem is being checked']
  if (checks.some(({ state }) => state === 'unknown'))
    return ['neutral', 'No problems found, but some checks are incomplete']
  return ['ok', 'The cluster is healthy']
}

function Verdict(props: { readonly response: OverviewResponse; readonly resource: Resource<unknown> }) {
  const { response, resource } = props
  const [tone, words] = verdictOf(response, resource.isStale)
  const { brokers, topics, partitions } = response.counts
  return (
    <div class={`verdict ${tone}`}>
      <Icon name={tone} />
      <div>
        <div role="status">
          <h2>{words}</h2>
        </div>
        <p class="muted">
          {plural(brokers, 'broker')}, {plural(topics, 'topic')}, {plural(partitions, 'partition')}
          {tone === 'ok' && partitions > 0 && ' in sync'} · checked <Ago ms={resource.readAtMs ?? 0} />
        </p>
      </div>
    </div>
  )
}

/** The main checks. Any other check is listed only if it is incomplete. */
const pageOfCheck: Readonly<Record<string, string>> = {
  partitions: '#/topics',
  brokers: '#/brokers',
  quorum: '#/quorum',
  disks: '#/brokers',
  groups: '#/groups',
  transactions: '#/transactions'
}

function Checks({ checks }: Pick<OverviewResponse, 'checks'>) {
  const main = Object.keys(pageOfCheck).flatMap((name) => checks.filter((check) => check.name === name))
  // Several checks often fail to run for the same reason, so show each reason only once.
  const others = checks.filter(
    (check) =>
      check.state === 'unknown' &&
      !main.includes(check) &&
      [...main, ...checks].find(({ text }) => text === check.text) === check
  )
  return (
    <ul class="checks" aria-label="Checks">
      {[...main, ...others].map(({ name, state, text }) => (
        <li key={name} class={state === 'passed' ? 'ok' : 'neutral'}>
          <a href={pageOfCheck[name] ?? '#/brokers'}>
            <Icon name={state === 'passed' ? 'check' : 'neutral'} />
            <strong>{capitalized(state === 'passed' ? name : `${name}: not checked`)}</strong>
            <Sentence value={capitalized(text)} />
          </a>
        </li>
      ))}
    </ul>
  )
}

function FirstSteps() {
  return (
    <Section title="First steps">
      <div class="card stack">
        <p>
          The cluster has no topics yet. <a href="#/topics">Create one here</a>, or in a terminal:
        </p>
        <Command line={'gregor topics create greetings\necho hello | gregor produce greetings'} />
      </div>
    </Section>
  )
}
