import type { PasswordResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { render } from 'preact'
import {
  ActDialog,
  after,
  api,
  bound,
  Callout,
  Command,
  Dialog,
  Form,
  gregor,
  navigate,
  session,
  TextField
} from '../../ui/index.ts'

export const isMe = (name: string): boolean => session.value?.principal === `User:${name}`

export const userCommand = (verb: 'add' | 'remove', name: string): string =>
  gregor('users', verb, name.startsWith('-') && '--', name)

/**
 * Asks the broker to generate a password, and shows the password in a dialog. The dialog is rendered outside the page
 * for two reasons. First, an undo can open it from any page. Second, users who change their own password are logged out
 * while the dialog is still open.
 */
export async function givePassword(name: string, { replace = false } = {}): Promise<void> {
  const response = await api.post<PasswordResponse>('users', { name, replace })
  const place = document.body.appendChild(document.createElement('div'))
  function close(): void {
    render(null, place)
    place.remove()
  }
  // Wait until the calling dialog has closed and restored the focus.
  after(0, () => {
    render(<PasswordOnce {...response} onClose={close} />, place)
    // Focus the copy button, so that pressing Enter again copies the password instead of closing the dialog.
    place.querySelector<HTMLElement>('.command button')?.focus()
  })
}

function PasswordOnce({ name, password, mechanisms, onClose }: PasswordResponse & { readonly onClose: () => void }) {
  return (
    <Dialog title={`Password for ${name}`} onClose={onClose}>
      <Form act="I have saved it" onAct={onClose}>
        <Callout tone="warn">
          <strong>The password is shown only once.</strong> The cluster does not store it in readable form.
        </Callout>
        <Command line={password} />
        <p class="muted">The user logs in with {mechanisms.join(' or ')}.</p>
      </Form>
    </Dialog>
  )
}

export function AddUser() {
  const typed = useSignal('')
  const name = typed.value.trim()
  async function add(): Promise<void> {
    await givePassword(name)
    navigate('#/access?view=users')
  }
  return (
    <ActDialog
      title="Add a user"
      act={`Add ${name || 'user'}`}
      disabled={name === ''}
      command={userCommand('add', name || 'NAME')}
      onAct={add}
    >
      <TextField
        label="Name"
        required
        hint="The broker generates a strong password and shows it once."
        {...bound(typed)}
      />
    </ActDialog>
  )
}

export function ReplacePassword({ name }: { readonly name: string }) {
  return (
    <ActDialog
      title={`New password for ${name}`}
      act="Replace password"
      danger
      command={userCommand('add', name)}
      onAct={() => givePassword(name, { replace: true })}
    >
      <p>
        The old password stops working immediately and cannot be restored. Clients need the new password when they next
        connect.
      </p>
      {isMe(name) && (
        <Callout tone="warn">This is your own user. You will have to log in again with the new password.</Callout>
      )}
    </ActDialog>
  )
}
