import { useSignal } from '@preact/signals'
import { ActDialog, api, bound, notify, path, Select, withQuery } from '../../ui/index.ts'
import { curl } from './words.tsx'

const inherited = 'Default'
const meanings: Readonly<Record<string, string>> = {
  [inherited]: "The subject uses the registry's default.",
  BACKWARD: 'A new version can read records written with the previous version. Update consumers first.',
  BACKWARD_TRANSITIVE: 'A new version can read records written with any earlier version. Update consumers first.',
  FORWARD: 'The previous version can read records written with a new version. Update producers first.',
  FORWARD_TRANSITIVE: 'All earlier versions can read records written with a new version. Update producers first.',
  FULL: "A new version and the previous version can read each other's records. Update in any order.",
  FULL_TRANSITIVE: "All versions can read each other's records. Update in any order.",
  NONE: 'Nothing is checked. A new version may break every consumer.'
}

/** Without a subject, this changes the registry's default. */
export function ChangeLevel({ subject, own }: { readonly subject?: string; readonly own: string | null }) {
  const before = own ?? inherited
  const chosen = useSignal(before)
  const title = subject === undefined ? 'Default compatibility' : `Compatibility of ${subject}`
  const options = Object.keys(meanings).filter((level) => subject !== undefined || level !== inherited)
  const set = (level: string) =>
    api.put(withQuery('subject/level', { subject }), { level: level === inherited ? null : level })
  async function change(): Promise<void> {
    await set(chosen.value)
    notify(`${title}: ${before} → ${chosen.value}.`, { undo: () => set(before) })
  }
  const address = subject === undefined ? 'config' : path`config/${subject}`
  const command =
    chosen.value === inherited ? curl('DELETE', address) : curl('PUT', address, { compatibility: chosen.value })
  return (
    <ActDialog title={title} act="Change level" disabled={chosen.value === before} command={command} onAct={change}>
      <Select label="Level" options={options} hint={meanings[chosen.value]} {...bound(chosen)} />
      <p>
        {chosen.value !== before && (
          <strong>
            {before} → {chosen.value}.{' '}
          </strong>
        )}
        The level applies to versions that are registered from now on.
      </p>
    </ActDialog>
  )
}
