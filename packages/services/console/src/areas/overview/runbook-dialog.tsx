import { useSignal } from '@preact/signals'
import type { FunctionComponent } from 'preact'
import { useEffect } from 'preact/hooks'
import { Dialog, Loading, query, setQuery } from '../../ui/index.ts'

type Shown = FunctionComponent<{ readonly name: string }>

const NotLoaded: Shown = ({ name }) => (
  <p>The runbook could not be loaded. Reload the page, or read docs/runbooks/{name}.md.</p>
)

/** Shows the runbook named in the URL. The dialog stays open after the problem is resolved. */
export function RunbookDialog() {
  const name = query.value.get('runbook')
  const shown = useSignal<Shown>(Loading)
  useEffect(() => {
    if (name === null) return
    import('./runbook.tsx').then(
      ({ Runbook }) => (shown.value = Runbook),
      () => (shown.value = NotLoaded)
    )
  }, [name])
  if (name === null) return null
  return (
    <Dialog key={name} wide title={`Runbook: ${name}`} onClose={() => setQuery({ runbook: undefined })}>
      <shown.value name={name} />
    </Dialog>
  )
}
