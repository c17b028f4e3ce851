import { saltPassword, type ScramMechanism, scramMechanisms, scramSalt } from '@gregor/protocol'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { alterUser } from './alter.ts'

export const addUser = operation({
  name: 'users add',
  summary: "Adds a SCRAM user, or changes an existing user's password for one mechanism.",
  route: 'PUT /users/{user}',
  permission: { cluster: 'Alter' },
  input: s.object({
    user: s.name(),
    password: s.name(),
    mechanism: s.optional(s.oneOf(['SCRAM-SHA-512', 'SCRAM-SHA-256'], 'Default: SCRAM-SHA-512.')),
    iterations: s.optional(s.integer('The number of hash iterations. Default: 4096.', { min: 4096, max: 16_384 }))
  }),
  result: s.object({ user: s.string(), mechanism: s.string(), iterations: s.integer() }),
  async run(session, { user, password, mechanism = 'SCRAM-SHA-512', iterations = 4096 }) {
    await setPassword(session, { name: user, password }, [{ mechanism, iterations }])
    return { user, mechanism, iterations }
  }
})

/** Atomically stores one credential for each mechanism. */
export async function setPassword(
  session: Session,
  { name, password }: { readonly name: string; readonly password: string },
  credentials: readonly { readonly mechanism: ScramMechanism; readonly iterations: number }[]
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
