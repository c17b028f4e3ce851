import { useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { asApiError } from '../io/api.ts'
import { Button, type ButtonProps } from './button.tsx'
import { Message } from './status.tsx'
import { Text } from './text.tsx'

export interface FormProps extends Pick<ButtonProps, 'changes' | 'denied' | 'off' | 'disabled'> {
  /** The button's label. It names the action, as in `Delete orders`, and is never `OK`. */
  readonly act: string
  readonly danger?: boolean
  /** If this throws, the form shows the error and keeps the user's input. */
  readonly onAct: () => unknown
  readonly onCancel?: () => void
  /** Additional buttons, which are shown before the submit button. */
  readonly beside?: ComponentChildren
  readonly children?: ComponentChildren
}

export function Form(props: FormProps) {
  const { act, danger = false, onAct, onCancel, beside, children, disabled = false, ...button } = props
  const isBusy = useSignal(false)
  const failure = useSignal<string | undefined>(undefined)
  async function submit(event: Event): Promise<void> {
    event.preventDefault()
    event.stopPropagation()
    if (isBusy.value) return
    isBusy.value = true
    failure.value = undefined
    try {
      await onAct()
    } catch (error) {
      failure.value = asApiError(error).message
    }
    isBusy.value = false
  }
  return (
    <form class="stack" onSubmit={(event) => void submit(event)}>
      {children}
      {failure.value !== undefined && <Message tone="bad" value={failure.value} />}
      <div class="actions">
        {onCancel && <Button onClick={onCancel}>Cancel</Button>}
        {beside}
        <Button {...button} submit kind={danger ? 'danger' : 'primary'} disabled={disabled || isBusy.value}>
          <Text value={act} />
        </Button>
      </div>
    </form>
  )
}
