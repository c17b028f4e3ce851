import type { ComponentChildren } from 'preact'
import { Icon } from './icon.tsx'
import { Sentence } from './text.tsx'

export type Tone = 'ok' | 'warn' | 'bad' | 'info' | 'neutral'

interface Props {
  readonly tone?: Tone
  readonly children: ComponentChildren
}

export function Status({ tone = 'neutral', children }: Props) {
  return (
    <span class={`status ${tone}`}>
      <Icon name={tone} />
      <span>{children}</span>
    </span>
  )
}

export function Badge({ tone = 'neutral', children }: Props) {
  return <span class={`badge ${tone}`}>{children}</span>
}

/** A highlighted message. Screen readers announce it if the tone is `bad`. */
export function Callout({ tone = 'info', children }: Props) {
  return (
    <div class={`callout ${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
      <Icon name={tone} />
      <div>{children}</div>
    </div>
  )
}

/** A callout that contains only a message from the broker. */
export function Message({ tone, value }: { readonly tone: Tone; readonly value: string }) {
  return (
    <Callout tone={tone}>
      <Sentence value={value} />
    </Callout>
  )
}

/** A bar that shows a fraction from 0 to 1. The text above the bar states the same value. */
export function Meter({ share, tone = 'info', children }: Props & { readonly share: number }) {
  return (
    <span class={`meter ${tone}`}>
      <span>{children}</span>
      <span class="meter-track">
        <span style={{ width: `${Math.min(100, Math.max(0, share * 100 || 0))}%` }} />
      </span>
    </span>
  )
}
