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

/**
 * `isPending` blocks the action until the lost permissions are shown, or until it is clear that they cannot be
 * determined.
 */
export function useLosses(change: Change | undefined): Preview<AccessLossesAnswer> & { readonly isPending: boolean } {
  const preview = usePreview<AccessLossesAnswer>('access/losses', change)
  return { ...preview, isPending: !preview.isCurrent && preview.error === undefined }
}

const columns: readonly Column<AccessLoss>[] = [
  {
    title: 'Principal',
    cell: ({ principal, host }) => (
      <>
        <Text value={principal} />
        <small>{host}</small>
      </>
    )
  },
  { title: 'Permission', cell: ({ right }) => <Text value={right} /> },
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
              The clients of broker {answer.missing.join(', ')} are unknown, because the broker did not respond.
            </Status>
          )}
        </>
      )}
    </Previewed>
  )
}

function Callers({ losses, hasMore, sinceMs }: AccessLossesAnswer) {
  if (sinceMs === null)
    return <Status>Without an authorizer, brokers do not record which permissions clients use.</Status>
  if (losses.length === 0)
    return (
      <Status tone="ok">
        No user loses a permission that they have used since <Time ms={sinceMs} />.
      </Status>
    )
  return (
    <>
      <Status tone="warn">
        {hasMore ? 'These and other' : 'These'} permissions have been used since <Time ms={sinceMs} />, and would be
        lost.
      </Status>
      <Table
        label="Lost permissions"
        columns={columns}
        rows={losses}
        rowKey={(loss) => losses.indexOf(loss)}
        pageSize={5}
      />
    </>
  )
}
