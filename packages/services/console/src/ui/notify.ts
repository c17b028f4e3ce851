import { signal } from '@preact/signals'
import { after } from '../io/clock.ts'
import type { Tone } from './status.tsx'

interface NoticeOptions {
  readonly tone?: Tone
  readonly undo?: (() => Promise<unknown>) | undefined
  readonly undoLabel?: string
}

export interface Notice extends NoticeOptions {
  readonly text: string
}

const PLAIN_MS = 6000
const UNDO_MS = 600_000

export const notices = signal<readonly Notice[]>([])

/** Failures, warnings and notices that offer `undo` stay visible for ten minutes, even if the user opens another page. */
export function notify(text: string, options: NoticeOptions = {}): void {
  const notice = { text, ...options }
  notices.value = [...notices.value.filter((earlier) => earlier.undo !== undefined), notice]
  after(options.undo !== undefined || options.tone === 'bad' || options.tone === 'warn' ? UNDO_MS : PLAIN_MS, () =>
    dismiss(notice)
  )
}

export function dismiss(notice: Notice): void {
  notices.value = notices.value.filter((other) => other !== notice)
}
