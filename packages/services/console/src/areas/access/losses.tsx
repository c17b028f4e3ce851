import type { AccessLoss, AccessLossesAnswer, AclRow } from '@gregor/console-api/answers'
import {
  Ago,
  Callout,
  type Column,
  type Preview,
  Previewed,
  Status,
  Table,
  Text,
  Time,
  usePreview
} from '../../ui/index.ts'

interface Change {
  readonly add?: readonly AclRow[]
  readonly remove?: readonly AclRow[]
  readonly user?: string
}

/** `isPending` holds an act back until its losses are shown, or it is clear that they cannot be. */
export function useLosses(change: Change | undefined): Preview<AccessLossesAnswer> & { readonly isPending: boolean } {
  const preview = usePreview<AccessLossesAnswer>('access/losses', change)
  return { ...preview, isPending: !preview.isCurrent && preview.error === undefined }
}

const columns: readonly Column<AccessLoss>[] = [
  {
    title: 'Who',
    cell: ({ principal, host }) => (
      <>
        <Text value={principal} />
        <small>{host}</small>
      </>
    )
  },
  { title: 'Loses', cell: ({ right }) => <Text value={right} /> },
  { title: 'Used', kind: 'narrow', cell: ({ usedAtMs }) => <Ago ms={usedAtMs} /> }
]

export function Losses({ preview }: { readonly preview: Preview<AccessLossesAnswer> }) {
  return (
    <Previewed preview={preview}>
      {(answer) => (
        <>
          {answer.locksOut && (
            <Callout tone="bad">
              <strong>You would lock yourself out.</strong> Only another administrator could undo this.
            </Callout>
          )}
          <Callers {...answer} />
          {answer.missing.length > 0 && (
            <Status tone="warn">
              The callers of broker {answer.missing.join(', ')} are unknown: it did not answer.
            </Status>
          )}
        </>
      )}
    </Previewed>
  )
}

function Callers({ losses, hasMore, sinceMs }: AccessLossesAnswer) {
  if (sinceMs === null) return <Status>Without an authorizer, the brokers do not note who calls them.</Status>
  if (losses.length === 0)
    return (
      <Status tone="ok">
        Nobody loses a right that they have used since <Time ms={sinceMs} />.
      </Status>
    )
  return (
    <>
      <Status tone="warn">
        {hasMore ? 'These and more' : 'These'} rights have been used since <Time ms={sinceMs} />, and would be lost.
      </Status>
      <Table
        label="Who loses what"
        columns={columns}
        rows={losses}
        rowKey={(loss) => losses.indexOf(loss)}
        pageSize={5}
      />
    </>
  )
}
