import { Callout, Sentence } from '../../ui/index.ts'

export function Incomplete(props: { readonly reasons: readonly string[]; readonly title?: string }) {
  const { reasons, title = 'This list may be incomplete.' } = props
  if (reasons.length === 0) return null
  return (
    <Callout tone="warn">
      <strong>{title}</strong> <Sentence value={reasons.join('\n')} />
    </Callout>
  )
}
