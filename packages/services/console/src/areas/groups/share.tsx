import type { DeliveryCounts, PartitionDeliveries, ShareGroupFacts } from '@gregor/console-api/responses'
import {
  Badge,
  Callout,
  countText,
  Dash,
  Facts,
  Message,
  path,
  Sentence,
  Text,
  timeText,
  withQuery
} from '../../ui/index.ts'
import { PendingLetters } from './dead-letters.tsx'
import { Incomplete } from './incomplete.tsx'

const states = Object.entries({
  acquired: 'In flight',
  scheduled: 'Scheduled',
  backoff: 'In backoff',
  blocked: 'Blocked by key',
  archiving: 'Being dead-lettered'
}) as [keyof DeliveryCounts, string][]

export function Deliveries({
  group,
  partitions,
  missing,
  faults,
  deadLetters
}: ShareGroupFacts & { readonly group: string }) {
  const total = (state: keyof DeliveryCounts) =>
    partitions.length === 0 ? <Dash /> : countText(partitions.reduce((sum, { counts }) => sum + counts[state], 0))
  return (
    <>
      <Facts
        facts={{
          ...Object.fromEntries(states.map(([state, words]) => [words, total(state)])),
          'Dead letters': <DeadLetterFact group={group} deadLetters={deadLetters} />
        }}
      />
      {faults.map((fault) => (
        <Message key={fault} tone="bad" value={fault} />
      ))}
      <Incomplete title="These figures may be too low." reasons={missing} />
      {deadLetters?.fault != null && <Message tone="warn" value={deadLetters.fault} />}
      {deadLetters?.areCopies === false && (
        <Callout>
          <strong>Records are not copied to the dead-letter topic.</strong> A dead letter contains only a reference to
          the original record, which retention may delete. Set <code>errors.deadletterqueue.copy.record.enable</code> to
          keep the key and value.
        </Callout>
      )}
    </>
  )
}

function DeadLetterFact({ group, deadLetters }: Pick<ShareGroupFacts, 'deadLetters'> & { readonly group: string }) {
  if (deadLetters === null)
    return (
      <>
        Not kept <small>Failed records are dropped</small>
      </>
    )
  const name = <Text value={deadLetters.topic} />
  if (deadLetters.isMissing)
    return (
      <>
        {name} <small>The topic does not exist</small>
      </>
    )
  return (
    <>
      <PendingLetters group={group} />{' '}
      <small>
        in <a href={path`#/topics/${deadLetters.topic}`}>{name}</a>
      </small>
    </>
  )
}

/** `counts` is undefined if no worker has fetched from the leader recently. */
export function Waiting({ counts }: { readonly counts: DeliveryCounts | undefined }) {
  const present = states.filter(([state]) => (counts?.[state] ?? 0) > 0)
  if (counts === undefined || present.length === 0) return <Dash />
  return (
    <span class="row">
      {present.map(([state, words]) => (
        <Badge key={state} tone={state === 'acquired' ? 'info' : 'neutral'}>
          {countText(counts[state])} {words.toLowerCase()}
        </Badge>
      ))}
    </span>
  )
}

export function PartitionStory(props: PartitionDeliveries & { readonly label?: string }) {
  const { topic, partition, record, findings, label = 'Oldest unfinished record' } = props
  return (
    <div class="stack">
      <p>
        <span class="muted">{label}:</span>{' '}
        <a href={withQuery(path`#/topics/${topic}`, { partition, from: 'offset', at: record.offset })}>
          offset {countText(record.offset)}
        </a>
        .{' '}
        <strong>
          <Sentence value={`${record.status}.`} />
        </strong>{' '}
        <WithTimes text={record.details.join(' ')} />
      </p>
      {findings.map((finding) => (
        <Message key={finding} tone="warn" value={finding} />
      ))}
    </div>
  )
}

/** Renders text, converting the broker's UTC timestamps to the console's time zone with one-second precision. */
function WithTimes({ text }: { readonly text: string }) {
  const local = (iso: string): string => timeText(Date.parse(iso)).replace(/\.\d+$/, '')
  return <Sentence value={text.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, local)} />
}
