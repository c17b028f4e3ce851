import { type HttpResponse, content, errorBody, HttpError, type HttpRequest, noContent, type Route } from '@gregor/http'
import { Call } from './call.ts'
import { responseType, preferredType } from './media-types.ts'

export interface Endpoint extends Omit<Route, 'handle'> {
  /** Returns the value to send as JSON. A string or stream is sent unchanged. Null means that there is no content. */
  readonly respond: (call: Call) => unknown
}

export const needs = {
  nothing: 'none',
  list: "Describe on each subject's topic",
  read: "Describe on the subject's topic",
  register: "Write on the subject's topic",
  delete: "Delete on the subject's topic",
  configure: "AlterConfigs on the subject's topic",
  administer: 'AlterConfigs on the cluster'
}

/** `contextOf` extracts the context from the request path. */
export function routeOf({ respond, ...route }: Endpoint, contextOf?: (request: HttpRequest) => string): Route {
  const handle = async (request: HttpRequest): Promise<HttpResponse> => {
    const type = responseType(request.headers['accept'])
    try {
      if (type === undefined) throw new HttpError(406, 'HTTP 406 Not Acceptable')
      return responseOf(type, await respond(new Call(request, contextOf?.(request))))
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      return content(type ?? preferredType, JSON.stringify(errorBody(error)), error)
    }
  }
  return { ...route, handle }
}

function responseOf(type: string, value: unknown): HttpResponse {
  if (value === null) return noContent
  return content(
    type,
    typeof value === 'string' || typeof value === 'function' ? (value as HttpResponse['body']) : JSON.stringify(value)
  )
}
