import type { LinkRow, LinksResponse } from '@gregor/console-api/responses'
import {
  Callout,
  Command,
  countText,
  Empty,
  Facts,
  gregor,
  Loaded,
  Page,
  type Pages,
  plural,
  Section,
  Status,
  Text,
  useResource
} from '../../ui/index.ts'
import { failoverOf, isReadOnly, lossText, nextSteps, secondsText } from './facts.ts'
import { lagText, Mirrors } from './mirrors.tsx'
import { Problems } from './problems.tsx'

export const pages: Pages = { '/links': Links }

function Links() {
  const resource = useResource<LinksResponse>('links')
  const summary =
    'Topics that are copied from other clusters. The recovery point shows how much data a failover would lose in the partition that is furthest behind.'
  return (
    <Page title="Links" summary={resource.data?.links[0] && summary}>
      <Loaded resource={resource}>
        {({ links, bootstrap }) =>
          links.length === 0 ? (
            <NoLinks bootstrap={bootstrap} />
          ) : (
            links
              .toSorted((a, b) => Number(a.healthy) - Number(b.healthy))
              .map((link) => <Link key={link.name} link={link} bootstrap={bootstrap} />)
          )
        }
      </Loaded>
    </Page>
  )
}

function NoLinks({ bootstrap }: Pick<LinksResponse, 'bootstrap'>) {
  return (
    <Empty title="This cluster has no links">
      <p>
        A link copies topics from another Gregor or Kafka cluster into this one, with the same offsets. Use it to keep a
        standby for disaster recovery, or to move off Kafka without downtime.
      </p>
      <Command line={gregor('link', 'create', 'NAME', '--source', 'HOST:9092', '--bootstrap', bootstrap)} />
    </Empty>
  )
}

function Link({ link, bootstrap }: { readonly link: LinkRow; readonly bootstrap: string }) {
  const source = `From ${link.bootstrap.join(', ')} (cluster ${link.sourceClusterId})`
  const failover = failoverOf(link)
  return (
    <Section title={`Link ${link.name}`} summary={<Text value={source} />}>
      <Facts facts={{ State: <State {...link} />, ...progressOf(link) }} />
      {failover && <Loss {...failover} />}
      <Problems link={link} />
      <div class="card stack">
        <h3>Commands</h3>
        {nextSteps(link, bootstrap).map(([purpose, line]) => (
          <div key={purpose} class="field">
            <small>{purpose}</small>
            <Command line={line} />
          </div>
        ))}
        <small>
          With <code>--dry-run</code>, a command only shows what it would do.
        </small>
      </div>
      {link.mirrors.length > 0 && <Mirrors link={link} />}
    </Section>
  )
}

function State({ state, healthy }: LinkRow) {
  if (state === 'paused') return <Status tone="warn">Paused</Status>
  const word = state === 'ended' ? 'Ended' : 'Running'
  if (!healthy) return <Status tone="warn">{word}, needs attention</Status>
  return <Status tone={state === 'ended' ? 'neutral' : 'ok'}>{word}</Status>
}

function progressOf(link: LinkRow) {
  const { mirrors, copiedGroups, offsetsAgeSeconds } = link
  const Topics = countText(mirrors.length)
  if (!mirrors.some(isReadOnly)) return { Topics }
  const age = offsetsAgeSeconds === null ? 'not applied yet' : `${secondsText(offsetsAgeSeconds)} old`
  return {
    'Recovery point': secondsText(link.recoveryPointSeconds),
    'Lag in records': lagText(link.lag),
    Topics,
    'Group offsets': copiedGroups === 0 ? undefined : `${plural(copiedGroups, 'group')}, ${age}`,
    Writes: link.forwardsWrites ? 'Forwarded to the source' : undefined
  }
}

function Loss({ topics, lostSeconds }: NonNullable<ReturnType<typeof failoverOf>>) {
  return (
    <Callout tone="warn">
      <strong>
        The failover of {plural(topics, 'topic')} lost {lossText(lostSeconds)} of writes.
      </strong>{' '}
      If the old source returns, a reverse saves the missing records there, in <code>TOPIC.diverged</code>.
    </Callout>
  )
}
