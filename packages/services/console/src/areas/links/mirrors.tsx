import type { LinkRow, MirrorRow } from '@gregor/console-api/responses'
import { type Column, countText, Dash, path, SearchedTable, Status, TextLink, Time, type Tone } from '../../ui/index.ts'
import { isReadOnly, lossText, secondsText } from './facts.ts'

const states: Readonly<Record<MirrorRow['state'], readonly [Tone, string]>> = {
  stopped: ['bad', 'Stopped'],
  paused: ['warn', 'Paused'],
  'source-deleted': ['neutral', 'Deleted at the source'],
  promoting: ['info', 'Being promoted'],
  closing: ['info', 'Becoming writable'],
  copying: ['ok', 'Copying'],
  'failed-over': ['neutral', 'Failed over'],
  promoted: ['neutral', 'Promoted']
}
const worstFirst: readonly Tone[] = ['bad', 'warn', 'info', 'ok', 'neutral']

export const lagText = (lag: number | null): string => (lag === null ? 'Unknown' : countText(lag))

/** The topics of a link. Those that need attention come first. */
export function Mirrors({ link: { name, mirrors, problems } }: { readonly link: LinkRow }) {
  const isLinkAffected = problems.some(({ topics }) => topics.length === 0)
  const affected = new Set(problems.flatMap(({ topics }) => topics))
  const rows = mirrors.map((mirror): Row => {
    const hasProblem = mirror.state === 'copying' && (isLinkAffected || affected.has(mirror.topic))
    const [tone, word] = hasProblem ? (['warn', 'Has a problem'] as const) : states[mirror.state]
    return { ...mirror, tone, word }
  })
  return (
    <SearchedTable
      label={`Topics of link ${name}`}
      noun="topic"
      hint={`Search the topics of ${name}`}
      words={({ topic, word }) => [topic, word]}
      columns={columns}
      rows={rows.sort((a, b) => rankOf(a) - rankOf(b) || (a.topic < b.topic ? -1 : 1))}
      rowKey={({ topic }) => topic}
      pageSize={20}
    />
  )
}

type Row = MirrorRow & { readonly tone: Tone; readonly word: string }

const rankOf = ({ tone }: Row): number => worstFirst.indexOf(tone)

/** An unknown value sorts as the worst one. */
const progress = (title: string, field: 'lag' | 'recoveryPointSeconds', text: typeof lagText): Column<Row> => ({
  title,
  kind: 'number',
  sortBy: (row) => (isReadOnly(row) ? (row[field] ?? Infinity) : null),
  cell: (row) => (isReadOnly(row) ? text(row[field]) : <Dash />)
})

const columns: readonly Column<Row>[] = [
  {
    title: 'Topic',
    sortBy: ({ topic }) => topic,
    cell: ({ topic }) => <TextLink href={path`#/topics/${topic}`} value={topic} />
  },
  {
    title: 'State',
    sortBy: rankOf,
    cell: (row) => (
      <>
        <Status tone={row.tone}>{row.word}</Status>
        {!isReadOnly(row) && (
          <small>
            <Time ms={row.sinceMs} />
            {row.state === 'failed-over' && ` · lost ${lossText(row.lostSeconds)}`}
          </small>
        )}
      </>
    )
  },
  {
    title: 'Partitions',
    kind: 'number',
    sortBy: ({ partitions }) => partitions,
    cell: ({ partitions }) => countText(partitions)
  },
  progress('Lag', 'lag', lagText),
  progress('Recovery point', 'recoveryPointSeconds', secondsText)
]
