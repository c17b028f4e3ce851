import { signal } from '@preact/signals'

export function after(delayMs: number, task: () => void): () => void {
  const timer = setTimeout(task, delayMs)
  return () => clearTimeout(timer)
}

export const nowMs = (): number => Date.now()

/** The current time, updated every second. Components that read it re-render on every tick. */
export const now = signal(nowMs())

/** False while the tab is hidden. A hidden tab sends no requests. */
export const isVisible = signal(!document.hidden)

setInterval(() => (now.value = nowMs()), 1000)
document.addEventListener('visibilitychange', () => {
  now.value = nowMs()
  isVisible.value = !document.hidden
})
