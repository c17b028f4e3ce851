import type { SchemaText } from '@gregor/console-api/responses'
import { useMemo } from 'preact/hooks'
import { countText, plural, visible } from '../../ui/index.ts'
import { type ChangedLine, changedLines } from './changed-lines.ts'

export function Diff({ before, after }: { readonly before: SchemaText; readonly after: SchemaText }) {
  const lines = useMemo(() => changedLines(before, after), [before, after])
  const count = (wanted: ChangedLine['kind']): number => lines.filter(({ kind }) => kind === wanted).length
  return (
    <>
      <pre class="text-block diff" role="group" aria-label="Changes" tabIndex={0}>
        {lines.map((line, index) => (
          <Line key={index} {...line} />
        ))}
      </pre>
      <small role="status">
        From version {before.version} to {after.version}: {plural(count('added'), 'line')} added,{' '}
        {countText(count('removed'))} removed.
      </small>
    </>
  )
}

function Line({ kind, text }: ChangedLine) {
  const shown = visible(text, { keepLines: true })
  if (kind === 'added') return <ins class="ok">{shown}</ins>
  if (kind === 'removed') return <del class="bad">{shown}</del>
  return <span class={kind === 'folded' ? 'muted' : undefined}>{shown}</span>
}
