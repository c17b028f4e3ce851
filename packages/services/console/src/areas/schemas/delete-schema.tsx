import { useState } from 'preact/hooks'
import { ActDialog, api, Callout, navigate, notify, path, setQuery, withQuery } from '../../ui/index.ts'
import { curl } from './words.tsx'

interface DeleteSchemaProps {
  readonly subject: string
  /** All versions by default. */
  readonly version?: number
  /** A permanent deletion is possible only after a soft deletion. */
  readonly permanent: boolean
  /** True if this is the subject's only remaining version. */
  readonly isAll: boolean
}

export function DeleteSchema(props: DeleteSchemaProps) {
  // The target must not change while the dialog is open, even if another user registers or deletes a version.
  const [{ subject, version, permanent, isAll }] = useState(props)
  const what = version === undefined ? subject : `version ${version} of ${subject}`
  const address = path`subjects/${subject}` + (version === undefined ? '' : `/versions/${version}`)
  async function remove(): Promise<void> {
    await api.delete(withQuery('subject', { subject, version, permanent }))
    if (permanent && isAll) navigate('#/schemas', { replace: true })
    else setQuery({ version: permanent ? undefined : version })
    notify(`${permanent ? 'Purged' : 'Deleted'} ${what}.`)
  }
  return (
    <ActDialog
      title={`${permanent ? 'Purge' : 'Delete'} ${what}`}
      act={permanent ? 'Delete permanently' : `Delete ${what}`}
      danger
      confirmName={permanent ? subject : undefined}
      command={curl('DELETE', withQuery(address, { permanent: permanent || undefined }))}
      onAct={remove}
    >
      {permanent ? (
        <Callout tone="warn">
          Records written with this schema can never be decoded again, unless another subject has the same schema. This
          cannot be undone.
        </Callout>
      ) : (
        <p>
          Clients can no longer look up the schema by its subject, and new versions are not checked against it. Existing
          records stay readable. If you register the schema again, it gets the same id.
        </p>
      )}
    </ActDialog>
  )
}
