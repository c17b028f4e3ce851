import type { AclEntry } from '@gregor/admin/acls'
import type { AccessLoss, AccessLossesResponse } from '@gregor/console-api/responses'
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
  readonly add?: readonly AclEntry[]
  readonly remove?: readonly AclEntry[]
  readonly user?: string
}

/** `isPending` blocks the action until the preview of the permissions to be revoked has loaded or failed to load. */
export function useLosses(change: Change | undefined): Preview<AccessLossesResponse> & { readonly isPending: boolean } {
  const preview = usePreview<AccessLossesResponse>('access/losses', change)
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
  { title: 'Permission', cell: ({ permission }) => <Text value={permission} /> },
  { title: 'Used', kind: 'narrow', cell: ({ usedAtMs }) => <Ago ms={usedAtMs} /> }
]

export function Losses({ preview }: { readonly preview: Preview<AccessLossesResponse> }) {
  return (
    <Previewed preview={preview}>
      {(response) => (
        <>
          {response.locksOut && (
            <Callout tone="bad">
              <strong>You would lock yourself out.</strong> Only another administrator could undo this.
            </Callout>
          )}
          <Callers {...response} />
          {response.missing.length > 0 && (
            <Status tone="warn">
              The clients of broker {response.missing.join(', ')} are unknown, because the broker did not respond.
            </Status>
          )}
        </>
      )}
    </Previewed>
  )
}

function Callers({ losses, hasMore, sinceMs }: AccessLossesResponse) {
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
