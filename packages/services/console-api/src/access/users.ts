import * as s from '@gregor/admin/schema'
import { listUsers, setPassword } from '@gregor/admin/users'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import type { ScramMechanism } from '@gregor/protocol'
import { bodyOf } from '../input.ts'
import type { PasswordResponse } from './responses.ts'

/** New users get both mechanisms, so that the password works on any SCRAM listener. */
const ofNewUsers = [
  { name: 'SCRAM-SHA-256', iterations: 4096 },
  { name: 'SCRAM-SHA-512', iterations: 4096 }
]

/** `replace` resets the password for every mechanism that the user has. The password appears only in the response. */
export async function givePassword(request: HttpRequest): Promise<PasswordResponse> {
  const { session, caller } = request
  caller.require(permissions.cluster.alter)
  const input = s.object({ name: s.name(), replace: s.optional(s.boolean()) })
  const { name, replace = false } = await bodyOf(request, input)
  const known = (await listUsers.run(session, {})).users.find(({ user }) => user === name)
  if (replace !== (known !== undefined)) {
    throw known === undefined
      ? new HttpError(404, `User ${name} does not exist.`)
      : new HttpError(409, `User ${name} already exists. Choose another name, or give that user a new password.`)
  }
  const mechanisms = known?.mechanisms ?? ofNewUsers
  // A generated id works well as a password, because it is 22 characters long and needs no quoting in a config file or
  // a shell.
  const password = session.newId()
  const credentials = mechanisms.map(({ name, iterations }) => ({ mechanism: name as ScramMechanism, iterations }))
  // Use a separate session, because the request's session closes when the caller's login becomes invalid. Otherwise
  // users who reset their own password would never receive the new one.
  const lasting = caller.openSession()
  await setPassword(lasting, { name, password }, credentials).finally(lasting.close)
  return { name, password, mechanisms: credentials.map(({ mechanism }) => mechanism) }
}
