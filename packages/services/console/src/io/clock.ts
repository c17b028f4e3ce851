import { signal } from '@preact/signals'

/** Runs `task` once. Returns what cancels it. */
export function after(delayMs: number, task: () => void): () => void {
  const timer = setTimeout(task, delayMs)
  return () => clearTimeout(timer)
}

export const nowMs = (): number => Date.now()

/** The time, renewed every second: a component that reads it follows the clock. */
export const now = signal(nowMs())

/** False while the tab is hidden. A hidden tab asks the broker nothing. */
export const isVisible = signal(!document.hidden)

setInterval(() => (now.value = nowMs()), 1000)
document.addEventListener('visibilitychange', () => {
  now.value = nowMs()
  isVisible.value = !document.hidden
})
