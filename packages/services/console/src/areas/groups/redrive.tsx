import type { RedriveResponse } from '@gregor/console-api/responses'
import { ActDialog, api, gregor, notify, plural, withQuery } from '../../ui/index.ts'

/** `records` are the positions of messages or of their dead letters, such as `mail-0@17`. */
export function Redrive(props: {
  readonly group: string
  readonly records: readonly string[]
  readonly onDone?: () => void
}) {
  const { group, records, onDone } = props
  async function redrive(): Promise<void> {
    const { sent, failures } = await api.post<RedriveResponse>(withQuery('group/redrive', { id: group }), { records })
    const done = `Redrove ${plural(sent, 'message')} of ${group}.`
    if (failures.length > 0) throw new Error([...(sent > 0 ? [done] : []), ...failures].join(' '))
    notify(done)
    onDone?.()
  }
  return (
    <ActDialog
      title={`Redrive ${records.length === 1 ? records[0] : plural(records.length, 'dead letter')}`}
      act={`Redrive ${plural(records.length, 'message')}`}
      command={gregor('queue', 'redrive', group, ...records, '--execute')}
      onAct={redrive}
    >
      <p>
        A message is appended to its original partition as a new record, and its attempts start again. Every group that
        reads that topic receives it. Its dead letter is then no longer pending.
      </p>
    </ActDialog>
  )
}
