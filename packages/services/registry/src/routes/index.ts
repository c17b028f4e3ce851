import { type Route, Router } from '@gregor/http'
import { contextNamed } from '../core/subject.ts'
import { compatibilityEndpoints } from './compatibility.ts'
import { routeOf } from './endpoint.ts'
import { schemaEndpoints } from './schemas.ts'
import { changesRoute, serviceEndpoints } from './service.ts'
import { settingEndpoints } from './settings.ts'
import { subjectEndpoints } from './subjects.ts'

const endpoints = [
  ...subjectEndpoints,
  ...schemaEndpoints,
  ...compatibilityEndpoints,
  ...settingEndpoints,
  ...serviceEndpoints
]

const inContext = new Router(
  endpoints.map((endpoint) => routeOf(endpoint, ({ param }) => contextNamed(param('context'))))
)

/** If a client's base URL ends in `/contexts/.name`, all its requests use that context. */
const contextRoutes = (['GET', 'POST', 'PUT', 'DELETE'] as const).map((method): Route => ({
  method,
  path: '/contexts/{context}/{path*}',
  doc: 'Serves any other schema registry path, scoped to one context.',
  permission: 'the same as for the path without the context',
  handle: (request) => {
    const { route, params } = inContext.find(method, `/${request.param('path')}`)
    const param = (name: string): string => params.get(name) ?? request.param(name)
    return route.handle({ ...request, param })
  }
}))

export const registryRoutes: readonly Route[] = [
  ...endpoints.map((endpoint) => routeOf(endpoint)),
  ...contextRoutes,
  changesRoute
]
