import { type Signal, useSignal } from '@preact/signals'
import { type ComponentChildren, createContext } from 'preact'
import { useContext, useId, useLayoutEffect, useRef } from 'preact/hooks'
import { bound } from './bound.ts'
import { Button, type ButtonProps } from './button.tsx'
import { Command } from './copy.tsx'
import { TextField } from './fields.tsx'
import { Form, type FormProps } from './form.tsx'
import { visible } from './hidden-characters.ts'
import { Text } from './text.tsx'

interface DialogProps {
  readonly title: string
  readonly wide?: boolean
  readonly onClose: () => void
  readonly children?: ComponentChildren
}

/** The dialog is open as long as it is rendered. It focuses its first field, and restores the focus when it closes. */
export function Dialog({ title, wide = false, onClose, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null)
  const titleId = useId()
  useLayoutEffect(() => {
    const dialog = element.current
    dialog?.showModal()
    dialog?.querySelector<HTMLElement>(':is(input:not([type=radio]), input:checked, select, textarea):enabled')?.focus()
    return () => dialog?.close()
  }, [])
  // The close event is asynchronous. An event from a removed dialog must not close the dialog that replaced it.
  const closed = (event: Event): void => {
    if ((event.target as Element).isConnected) onClose()
  }
  return (
    <dialog ref={element} class={wide ? 'wide' : undefined} aria-labelledby={titleId} onClose={closed}>
      <div class="dialog-title">
        <h2 id={titleId}>
          <Text value={title} />
        </h2>
        <Button small kind="quiet" icon="close" label="Close" onClick={onClose} />
      </div>
      <div class="stack">{children}</div>
    </dialog>
  )
}

const CloseDialog = createContext(() => {})

/** Renders an `ActDialog` while `subject` has a value. Closing the dialog clears the value. */
export function dialogFor<Value>(subject: Signal<Value | undefined>, render: (value: Value) => ComponentChildren) {
  if (subject.value === undefined) return null
  return <CloseDialog.Provider value={() => (subject.value = undefined)}>{render(subject.value)}</CloseDialog.Provider>
}

interface ActDialogProps extends Omit<DialogProps, 'onClose'>, Omit<FormProps, 'act' | 'changes' | 'onCancel'> {
  /** The label of the button. Defaults to the title. */
  readonly act?: string
  readonly command: string
  /** A name that the user must type to confirm. */
  readonly confirmName?: string | undefined
}

/** A confirmation dialog that closes when `onAct` succeeds. Open it with `DialogButton` or `dialogFor`. */
export function ActDialog(props: ActDialogProps) {
  const { title, wide = false, command, confirmName, onAct, disabled = false, children, ...form } = props
  const onClose = useContext(CloseDialog)
  const typed = useSignal('')
  // Compare the displayed forms, because a user cannot copy the hidden characters in a name.
  const isConfirmed = confirmName === undefined || visible(typed.value) === visible(confirmName)
  async function act(): Promise<void> {
    await onAct()
    onClose()
  }
  return (
    <Dialog title={title} wide={wide} onClose={onClose}>
      <Form act={title} {...form} changes disabled={disabled || !isConfirmed} onAct={act} onCancel={onClose}>
        {children}
        {confirmName !== undefined && <TextField label={`Type ${confirmName} to confirm`} {...bound(typed)} />}
        <div class="field">
          <small>Equivalent command</small>
          <Command line={command} />
        </div>
      </Form>
    </Dialog>
  )
}

interface DialogButtonProps extends Omit<ButtonProps, 'changes' | 'onClick'> {
  readonly dialog: ComponentChildren
}

/** A button that opens a dialog for making a change to the cluster. */
export function DialogButton({ dialog, ...button }: DialogButtonProps) {
  const isOpen = useSignal<true | undefined>(undefined)
  return (
    <>
      <Button {...button} changes onClick={() => (isOpen.value = true)} />
      {dialogFor(isOpen, () => dialog)}
    </>
  )
}
