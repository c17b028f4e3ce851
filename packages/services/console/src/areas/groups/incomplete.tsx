import { Callout, Sentence } from '../../ui/index.ts'

export function Incomplete({ reasons }: { readonly reasons: readonly string[] }) {
  if (reasons.length === 0) return null
  return (
    <Callout tone="warn">
      <strong>This list may be incomplete.</strong> <Sentence value={reasons.join('\n')} />
    </Callout>
  )
}
