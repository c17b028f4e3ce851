import { visible } from './hidden-characters.ts'

/** A name or value that a client chose. It stays text, hides nothing, and cannot turn the words around it. */
export function Text({ value, mono = false }: { readonly value: string; readonly mono?: boolean }) {
  return <bdi class={mono ? 'mono' : undefined}>{visible(value)}</bdi>
}

/** Many lines of such text. */
export function TextBlock({ value, label }: { readonly value: string; readonly label: string }) {
  return (
    <pre class="text-block" role="group" aria-label={label} tabIndex={0}>
      {visible(value, { keepLines: true })}
    </pre>
  )
}

/** A message of the broker, which may quote names. What stands in backticks is set as code. */
export function Sentence({ value }: { readonly value: string }) {
  // Only a plain word gets a capital: the message may begin with a name like `orders-0`.
  const text = visible(value, { keepLines: true }).replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase())
  return (
    <span class="sentence">
      {text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : <code>{part}</code>))}
    </span>
  )
}
