import { type HttpRequest, json, type Method, noContent, type Route } from '@gregor/http'

export const apiPath = (path: string): string => `/console/api/${path}`

const jsonRoute =
  (method: Method, options: Pick<Route, 'isReadOnly'> = {}) =>
  (path: string, doc: string, permission: string, respond: (request: HttpRequest) => unknown): Route => ({
    method,
    path: apiPath(path),
    doc,
    permission,
    ...options,
    async handle(request) {
      const result = await respond(request)
      return result === undefined ? noContent : json(result)
    }
  })

/** Defines a route under `/console/api/`. The handler's result is sent as JSON. An empty result becomes a 204. */
export const route = {
  get: jsonRoute('GET'),
  /** A POST that changes nothing, such as a preview. */
  ask: jsonRoute('POST', { isReadOnly: true }),
  post: jsonRoute('POST'),
  put: jsonRoute('PUT'),
  patch: jsonRoute('PATCH'),
  delete: jsonRoute('DELETE')
}
