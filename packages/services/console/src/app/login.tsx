import { useSignal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'
import { api, bound, Button, Callout, Form, TextField } from '../ui/index.ts'
import { Brand } from './brand.tsx'

interface LoginProps {
  readonly onDone: () => void
  readonly isOptional: boolean
}

/** This form is shown in place of the requested page. The URL stays the same, so that the page opens after login. */
export function Login({ onDone, isOptional }: LoginProps) {
  const user = useSignal('')
  const password = useSignal('')
  useLayoutEffect(() => {
    document.title = 'Log in · Gregor'
    document.querySelector('input')?.focus()
  }, [])
  async function logIn(): Promise<void> {
    await api.post('session', { user: user.value, password: password.value })
    onDone()
  }
  return (
    <main class="login">
      <Brand />
      <div class="card stack">
        <div>
          <h1>Log in</h1>
          <p class="muted">Log in with your Kafka username and password. Your Kafka permissions also apply here.</p>
        </div>
        {!isSecureContext && (
          <Callout tone="warn">This connection is not encrypted. Others on the network can read your password.</Callout>
        )}
        <Form act="Log in" onAct={logIn}>
          <TextField label="User" required autocomplete="username" {...bound(user)} />
          <TextField label="Password" required secret autocomplete="current-password" {...bound(password)} />
        </Form>
      </div>
      {isOptional && (
        <Button kind="quiet" onClick={onDone}>
          Continue without logging in
        </Button>
      )}
    </main>
  )
}
