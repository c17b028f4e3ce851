import { signal } from '@preact/signals'
import { letterKeys } from '../ui/index.ts'

export const isHelpOpen = signal(false)

const actions: Readonly<Record<string, () => void>> = {
  '/': () => document.querySelector<HTMLElement>('main input[type=search]')?.focus(),
  j: () => focusRow(1),
  k: () => focusRow(-1),
  '?': () => (isHelpOpen.value = true)
}

/** Single-letter shortcuts are disabled in input fields and dialogs. The user can also turn them off completely. */
export function onKey(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey || !(event.target instanceof Element)) return
  const action = actionOf(event.key, event.target)
  if (action === undefined) return
  event.preventDefault()
  action()
}

function actionOf(key: string, target: Element): (() => void) | undefined {
  if (target.closest('dialog') !== null) return undefined
  if (key === 'ArrowDown' && target.matches('input[type=search]')) return () => focusRow(1)
  const isTyping = target.matches('input:not([type=checkbox], [type=radio]), textarea, select')
  return isTyping || letterKeys.value === 'off' ? undefined : actions[key]
}

/** Moves the DOM focus to the row, so that Enter opens it and screen readers announce it. */
function focusRow(step: 1 | -1): void {
  const rows = [...document.querySelectorAll<HTMLElement>('main [data-row]')]
  const focused = document.activeElement?.closest('tr.detail')?.previousElementSibling ?? document.activeElement
  const index = rows.findLastIndex((row) => row.contains(focused))
  const row = rows[index === -1 ? 0 : index + step]
  if (row === undefined) return
  const control = row.querySelector<HTMLElement>('a, button, summary')
  if (control === null) row.tabIndex = -1
  const target = control ?? row
  target.focus()
}
