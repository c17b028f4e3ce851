import { countText } from '@gregor/base/format'
import { visible } from './hidden-characters.ts'

interface TextProps {
  readonly value: string
  readonly mono?: boolean
  readonly strong?: boolean
  readonly small?: boolean
  readonly muted?: boolean
}

/** Renders untrusted text. Hidden characters are shown so that they cannot change the direction of adjacent text. */
export function Text({ value, mono = false, strong = false, small = false, muted = false }: TextProps) {
  const text = <bdi class={mono ? 'mono' : undefined}>{visible(value)}</bdi>
  if (small) return <small>{text}</small>
  if (muted) return <span class="muted">{text}</span>
  return strong ? <strong>{text}</strong> : text
}

export function TextLink({ href, ...text }: TextProps & { readonly href: string }) {
  return (
    <a href={href}>
      <Text {...text} />
    </a>
  )
}

export const Dash = () => <span class="muted">–</span>

export function Count({ value }: { readonly value: string | null | undefined }) {
  return value == null ? <Dash /> : <>{countText(value)}</>
}

export function TextBlock({ value, label }: { readonly value: string; readonly label: string }) {
  return (
    <pre class="text-block" role="group" aria-label={label} tabIndex={0}>
      {visible(value, { keepLines: true })}
    </pre>
  )
}

/** Renders a message from the broker, which may quote names. Text in backticks is shown as code. */
export function Sentence({ value }: { readonly value: string }) {
  // Capitalize the first word only if it is an ordinary word. The message may begin with a name such as `orders-0`.
  const text = visible(value, { keepLines: true }).replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase())
  return (
    <span class="sentence">
      {text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : <code>{part}</code>))}
    </span>
  )
}
