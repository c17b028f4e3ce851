import type { LinkRow } from '@gregor/console-api/responses'
import { Callout, countText, Message, Sentence, Table, Time } from '../../ui/index.ts'
import { NameLinks } from '../groups/name-links.tsx'

type Problem = LinkRow['problems'][number] & { readonly atMs?: number; readonly partition?: number | null }

/**
 * Each topic can have its own problem, so the list can be long. Above this length, it is shown as a paginated table.
 */
const SHOWN_MAX = 5

export function Problems({ link: { problems, incidents, differences, localGroups } }: { readonly link: LinkRow }) {
  const all: readonly Problem[] = [
    // Problems of the whole link come first.
    ...problems.toSorted((a, b) => Math.sign(a.topics.length) - Math.sign(b.topics.length)),
    ...incidents.toReversed().map((incident) => ({ ...incident, topics: [incident.topic] })),
    ...differences.map((one) => ({
      ...one,
      nextStep: `${one.nextStep} To promote anyway, add \`--accept ${one.code}\`.`
    }))
  ]
  const rows = all.map((problem, index) => ({ index, content: <Description {...problem} /> }))
  return (
    <>
      {rows.length > SHOWN_MAX ? (
        <Table
          label="Problems"
          columns={[{ title: 'Problems, incidents and differences', kind: 'wide', cell: ({ content }) => content }]}
          rows={rows}
          rowKey={({ index }) => index}
          pageSize={SHOWN_MAX}
        />
      ) : (
        rows.map(({ index, content }) => (
          <Callout key={index} tone={index < all.length - differences.length ? 'warn' : 'info'}>
            {content}
          </Callout>
        ))
      )}
      <Names names={localGroups} text="These groups read mirrors here, and keep their own offsets for them" />
    </>
  )
}

function Description({ message, nextStep, topics, atMs, partition }: Problem) {
  const isListed = topics.length > 1 && message.includes(topics[0]!)
  return (
    <>
      <p>
        <strong>
          <Sentence value={message.replace(/\.?$/, '.')} />
        </strong>{' '}
        <Sentence value={nextStep} />
      </p>
      {topics.length > 0 && !isListed && <NameLinks area="topics" names={topics} />}
      {atMs !== undefined && (
        <span>
          {partition != null && ` · partition ${partition}`} · <Time ms={atMs} />
        </span>
      )}
    </>
  )
}

function Names({ names, text }: { readonly names: readonly string[]; readonly text: string }) {
  if (names.length === 0) return null
  const more = names.length > SHOWN_MAX ? ` and ${countText(names.length - SHOWN_MAX)} more` : ''
  return <Message tone="info" value={`${text}: ${names.slice(0, SHOWN_MAX).join(', ')}${more}.`} />
}
