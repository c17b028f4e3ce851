import type { ResultOf } from '@gregor/admin'
import type { listDeadLetters } from '@gregor/admin/queues'
import type { GroupResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'
import {
  actionColumn,
  Button,
  type Column,
  Command,
  countText,
  Dash,
  dialogFor,
  Empty,
  gregor,
  Loaded,
  path,
  sizeText,
  Table,
  Text,
  TextBlock,
  TextLink,
  Time,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { Redrive } from './redrive.tsx'

type Listing = ResultOf<typeof listDeadLetters>
type Letter = Listing['letters'][number]

const PAGE_LETTERS = 50
const EXCERPT_LENGTH = 200

const recordName = ({ topic, partition, offset }: Letter['letter']): string => `${topic}-${partition}@${offset}`

const columns: readonly Column<Letter>[] = [
  {
    title: 'Record',
    kind: 'narrow',
    cell: (one) => {
      const { topic, partition, offset: at } = one.letter
      return (
        <TextLink
          href={withQuery(path`#/topics/${topic}`, { partition, from: 'offset', at })}
          value={recordName(one)}
        />
      )
    }
  },
  { title: 'Key', cell: ({ record }) => (record === null ? <Dash /> : <Excerpt data={record.key} />) },
  {
    title: 'Value',
    kind: 'wide',
    cell: ({ record, isTooLarge }) =>
      record === null ? (
        <span class="absent">{isTooLarge ? 'too large to show' : 'deleted'}</span>
      ) : (
        <Excerpt data={record.value} />
      )
  },
  { title: 'Reason', kind: 'narrow', cell: ({ reason }) => <Text value={reason} /> },
  { title: 'Attempts', kind: 'number', cell: ({ tries }) => (tries === null ? <Dash /> : countText(tries)) },
  { title: 'Time', kind: 'narrow', cell: ({ diedMs }) => <Time ms={diedMs} /> }
]

const errorOf = (one: Letter) =>
  one.error !== null && <TextBlock label={`Error of ${recordName(one)}`} value={one.error} />

function whyNoRedrive({ record, isTooLarge }: Letter): string | undefined {
  if (isTooLarge) return 'The message is too large for the console. Use gregor queue redrive'
  return record === null ? 'The message was deleted, and the dead letter does not contain a copy' : undefined
}

function Excerpt({ data }: { readonly data: NonNullable<Letter['record']>['value'] }) {
  if (data === null || data === '') return <span class="absent">{data === null ? 'null' : 'empty'}</span>
  if (typeof data !== 'string') return <span class="absent">{sizeText(atob(data.base64).length)}, not text</span>
  return (
    <div class="datum-line">
      <Text mono value={data.length > EXCERPT_LENGTH ? `${data.slice(0, EXCERPT_LENGTH)}…` : data} />
    </div>
  )
}

/** Polls slowly, because each request reads all pending dead letters. */
const useLetters = (group: string, page: { readonly skip?: number; readonly count: number }) =>
  useResource<Listing>(withQuery(path`/admin/v1/queues/${group}/dead-letters`, page), { everyMs: 15_000 })

export function PendingLetters({ group }: { readonly group: string }) {
  const { data, error } = useLetters(group, { count: 1 })
  if (error !== undefined)
    return (
      <span class="muted" title={error.message}>
        Unknown
      </span>
    )
  if (data === undefined) return <Dash />
  return <a href={path`#/groups/${group}?view=dead-letters`}>{countText(data.total)} pending</a>
}

export function DeadLetters({ group }: { readonly group: GroupResponse }) {
  if (group.share?.deadLetters != null) return <Pages group={group} />
  return (
    <Empty title="No dead-letter topic">
      This group drops failed messages. Run <code>gregor queue setup</code> to keep them.
    </Empty>
  )
}

function Pages({ group: { id, denied } }: { readonly group: GroupResponse }) {
  // A page of large messages is shorter, so the way back is known only from the pages that were shown.
  const starts = useSignal<readonly number[]>([])
  const skip = starts.value.at(-1) ?? 0
  const listing = useLetters(id, { skip, count: PAGE_LETTERS })
  const goBack = (): void => void (starts.value = starts.value.slice(0, -1))
  useLayoutEffect(() => {
    if (listing.data?.letters.length === 0 && skip > 0) goBack()
  }, [listing.data])
  // The dialog is not part of a row, so that its message stays if someone else has redriven the letter.
  const chosen = useSignal<Letter | undefined>(undefined)
  const action = actionColumn((one: Letter) => (
    <Button
      small
      changes
      label={`Redrive ${recordName(one)}`}
      denied={denied.redrive}
      off={whyNoRedrive(one)}
      onClick={() => (chosen.value = one)}
    >
      Redrive
    </Button>
  ))
  return (
    <>
      <Loaded resource={listing}>
        {({ total, letters }) =>
          total === 0 ? (
            <Empty title="No pending dead letters">
              A message appears here when it is rejected or has no attempts left.
            </Empty>
          ) : (
            <>
              <Table
                label="Dead letters"
                columns={[...columns, action]}
                rows={letters}
                rowKey={({ letter }) => recordName(letter)}
                detail={errorOf}
              />
              {total > letters.length && (
                <div class="pager">
                  <span role="status">
                    {countText(skip + 1)} to {countText(skip + letters.length)} of {countText(total)}
                  </span>
                  <Button small disabled={skip === 0} onClick={goBack}>
                    Previous
                  </Button>
                  <Button
                    small
                    disabled={skip + letters.length >= total}
                    onClick={() => (starts.value = [...starts.value, skip + letters.length])}
                  >
                    Next
                  </Button>
                </div>
              )}
              <p>This command redrives all pending dead letters.</p>
              <Command line={gregor('queue', 'redrive', id, '--execute')} />
            </>
          )
        }
      </Loaded>
      {dialogFor(chosen, (one) => (
        <Redrive group={id} records={[recordName(one)]} />
      ))}
    </>
  )
}
