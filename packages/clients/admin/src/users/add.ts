import { KafkaError } from '@gregor/client'
import { saltPassword, type ScramMechanism, scramMechanisms, scramSalt } from '@gregor/protocol'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { alterUser } from './alter.ts'

export interface AddUserOptions {
  readonly mechanism: ScramMechanism
  readonly iterations: number
}

/** `gregor users add NAME`: adds a user, or gives a known one another password. */
export async function addUser(
  session: Session & { readonly secret: (prompt: string) => Promise<string> },
  name: string,
  options: AddUserOptions
): Promise<Report> {
  const { mechanism, iterations } = options
  const password = await session.secret(`password of ${name}: `)
  if (password === '') throw new KafkaError('the password is empty: type it, or pass it on standard input')
  await setPassword(session, { name, password }, [{ mechanism, iterations }])
  return { json: { user: name, mechanism, iterations }, text: `${name} can log in by ${mechanism}` }
}

/** Stores a credential for each mechanism, all or none. */
export async function setPassword(
  session: Session,
  { name, password }: { readonly name: string; readonly password: string },
  credentials: readonly AddUserOptions[]
): Promise<void> {
  const upsertions = await Promise.all(
    credentials.map(async ({ mechanism, iterations }) => {
      const salt = scramSalt(Buffer.from(session.newId() + session.newId(), 'base64url'))
      const saltedPassword = await saltPassword(mechanism, password, { salt, iterations })
      return { name, mechanism: scramMechanisms[mechanism].code, iterations, salt, saltedPassword }
    })
  )
  await alterUser(session, `user ${name} was not added`, { deletions: [], upsertions })
}
