import { useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import { asApiError } from '../io/api.ts'
import { session } from '../io/connection.ts'
import { visible } from './hidden-characters.ts'
import { Icon, type IconName } from './icon.tsx'
import { notify } from './notify.ts'
import { Text } from './text.tsx'

export interface ButtonProps {
  readonly kind?: 'plain' | 'primary' | 'danger' | 'quiet'
  /** Set this for buttons in table rows. A disabled small button shows the reason only when hovered over or pressed. */
  readonly small?: boolean
  readonly icon?: IconName
  /** The label for screen readers. Set it if the visible text does not distinguish this button from others. */
  readonly label?: string
  readonly submit?: boolean
  readonly expanded?: boolean
  /** True if the button changes the cluster. Such buttons are disabled in a read-only console. */
  readonly changes?: boolean
  /** The missing permission, such as `Delete on topic orders`. */
  readonly denied?: string | undefined
  /** Explains why the button is disabled when the reason is something other than a missing permission. */
  readonly off?: string | undefined
  /** Disables the button without an explanation. Use this when the reason is obvious. */
  readonly disabled?: boolean
  /** If this function returns a promise, the button waits for the promise and shows a notice if it rejects. */
  readonly onClick?: () => unknown
  readonly children?: ComponentChildren
}

function whyOff({ changes, denied, off }: ButtonProps): string | undefined {
  if (changes === true && session.value?.readOnly === true) return 'The console is read-only'
  return denied === undefined ? off : `Missing permission: ${denied}`
}

/** A disabled button stays visible and focusable, so that users can find out why it is disabled. */
export function Button(props: ButtonProps) {
  const { kind = 'plain', small = false, submit = false, icon } = props
  const reasonId = useId()
  const isBusy = useSignal(false)
  const reason = whyOff(props)
  const isOff = reason !== undefined || props.disabled === true || isBusy.value

  function press(event: Event): void {
    if (isOff) {
      event.preventDefault()
      if (small && reason !== undefined) notify(reason, { tone: 'info' })
      return
    }
    const outcome = props.onClick?.()
    if (!(outcome instanceof Promise)) return
    isBusy.value = true
    void outcome
      .catch((error: unknown) => notify(asApiError(error).message, { tone: 'bad' }))
      .finally(() => (isBusy.value = false))
  }

  return (
    <span class="button-place">
      <button
        type={submit ? 'submit' : 'button'}
        class={`button ${kind}${small ? ' small' : ''}`}
        title={reason}
        aria-label={props.label && visible(props.label)}
        aria-expanded={props.expanded}
        aria-disabled={isOff || undefined}
        aria-describedby={reason === undefined ? undefined : reasonId}
        onClick={press}
      >
        {icon && <Icon name={icon} />}
        {props.children}
      </button>
      {reason !== undefined && (
        <small id={reasonId} hidden={small}>
          <Text value={reason} />
        </small>
      )}
    </span>
  )
}
