import { principalText } from '@gregor/metadata'
import { type HttpResponse, json } from '../response.ts'
import { HttpError } from '../http-error.ts'
import type { HttpRequest } from '../request.ts'
import type { Route } from '../route.ts'
import type { Visit } from './admission.ts'

/** The login state of each request. Only the session routes may read it. */
export const visits = new WeakMap<HttpRequest, Visit>()

const LOGIN_BYTES_MAX = 16 * 1024
const session = { path: '/console/api/session', permission: 'none', access: 'guests', isReadOnly: true } as const

export const sessionRoutes: readonly Route[] = [
  {
    ...session,
    method: 'GET',
    doc: 'Returns the user who is logged in.',
    handle: (request) => sessionResponse(request, visits.get(request)!.isGuest ? undefined : request.caller.principal)
  },
  {
    ...session,
    method: 'POST',
    doc: "Logs in with `user` and `password`, and sets the console's session cookie.",
    handle: async (request) => {
      const { user, password } = ((await request.json(LOGIN_BYTES_MAX)) ?? {}) as Record<string, unknown>
      if (typeof user !== 'string' || typeof password !== 'string') {
        throw new HttpError(400, 'A login request must include the string fields "user" and "password".')
      }
      return sessionResponse(request, principalText('User', user), await visits.get(request)!.logIn(user, password))
    }
  },
  {
    ...session,
    method: 'DELETE',
    doc: 'Ends the session on every broker, and removes its cookie.',
    handle: async (request) => {
      const { principal, cookie } = await visits.get(request)!.logOut()
      return sessionResponse(request, principal, cookie)
    }
  }
]

function sessionResponse(request: HttpRequest, principal: string | undefined, cookie?: string): HttpResponse {
  const { nodeId, version, config, metadata } = request.node
  const { canLogIn } = visits.get(request)!
  const readOnly = config.values['console.read.only']
  return json(
    { principal: principal ?? null, canLogIn, readOnly, nodeId, clusterId: metadata.image.clusterId ?? '', version },
    { headers: { 'set-cookie': cookie } }
  )
}
