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
  /** For rows of tables. It tells why it is off only when it is pointed at or pressed. */
  readonly small?: boolean
  readonly icon?: IconName
  /** The name for screen readers, where the words alone do not tell one button from the next. */
  readonly label?: string
  readonly submit?: boolean
  readonly expanded?: boolean
  /** It changes the cluster, so it is off in a read-only console. */
  readonly changes?: boolean
  /** The right that is missing, such as `Delete on topic orders`. */
  readonly denied?: string | undefined
  /** Another reason why it is off. */
  readonly off?: string | undefined
  /** Off for a reason that is plain to see. */
  readonly disabled?: boolean
  /** The button waits for a promise, and shows a failure as a notice. */
  readonly onClick?: () => unknown
  readonly children?: ComponentChildren
}

function whyOff({ changes, denied, off }: ButtonProps): string | undefined {
  if (changes === true && session.value?.readOnly === true) return 'The console is read-only'
  return denied === undefined ? off : `No right: ${denied}`
}

/** One that is off stays visible and keeps its place in the tab order, so that its reason can be found. */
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
