import * as s from '@gregor/admin/schema'
import { listUsers, setPassword } from '@gregor/admin/users'
import { HttpError, type HttpRequest, rights } from '@gregor/http'
import type { ScramMechanism } from '@gregor/protocol'
import { bodyOf } from '../input.ts'
import type { PasswordAnswer } from './answers.ts'

/** Both, so that the password works whichever a listener offers. */
const ofNewUsers = [
  { name: 'SCRAM-SHA-256', iterations: 4096 },
  { name: 'SCRAM-SHA-512', iterations: 4096 }
]

/** Adds a user, or with `replace` gives a known one another password for all its mechanisms. Only the answer has the password. */
export async function givePassword(request: HttpRequest): Promise<PasswordAnswer> {
  const { session, caller } = request
  caller.require(rights.cluster.alter)
  const { name, replace = false } = await bodyOf(
    request,
    s.object({ name: s.name(), replace: s.optional(s.boolean()) })
  )
  const known = (await listUsers.run(session, {})).users.find(({ user }) => user === name)
  if (replace !== (known !== undefined)) {
    throw known === undefined
      ? new HttpError(404, `User ${name} does not exist.`)
      : new HttpError(409, `User ${name} exists already. Choose another name, or give that user a new password.`)
  }
  const mechanisms = known?.mechanisms ?? ofNewUsers
  // Its 22 characters need no quotes in a config file or a shell.
  const password = session.newId()
  const credentials = mechanisms.map(({ name, iterations }) => ({ mechanism: name as ScramMechanism, iterations }))
  // The request's session ends with the caller's login. Who replaces their own password would then never learn the new one.
  const lasting = caller.openSession()
  await setPassword(lasting, { name, password }, credentials).finally(lasting.close)
  return { name, password, mechanisms: credentials.map(({ mechanism }) => mechanism) }
}
