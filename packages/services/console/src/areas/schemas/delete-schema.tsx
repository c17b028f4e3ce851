import { useState } from 'preact/hooks'
import { ActDialog, api, Callout, navigate, notify, path, setQuery, withQuery } from '../../ui/index.ts'
import { curl } from './words.tsx'

interface DeleteSchemaProps {
  readonly subject: string
  /** All versions by default. */
  readonly version?: number
  /** Only for what is deleted already. */
  readonly permanent: boolean
  /** No other version is left. */
  readonly isAll: boolean
  readonly onClose: () => void
}

export function DeleteSchema(props: DeleteSchemaProps) {
  // What is deleted must not change under an open dialog when somebody registers or deletes a version.
  const [{ subject, version, permanent, isAll, onClose }] = useState(props)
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
      act={permanent ? 'Delete for ever' : `Delete ${what}`}
      danger
      confirmName={permanent ? subject : undefined}
      command={curl('DELETE', withQuery(address, { permanent: permanent || undefined }))}
      onAct={remove}
      onClose={onClose}
    >
      {permanent ? (
        <Callout tone="warn">
          Records that were written with it can never be decoded again, unless another subject has the same schema. This
          cannot be undone.
        </Callout>
      ) : (
        <p>
          Clients no longer find it by its subject, and new versions are not checked against it. Old records stay
          readable. If you register it again, it gets its old id back.
        </p>
      )}
    </ActDialog>
  )
}
