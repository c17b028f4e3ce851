import { operations } from '@gregor/admin/operations'
import { content, type Route } from '@gregor/http'
import { sessionRoutes } from '@gregor/http/server'
import { registryRoutes } from '@gregor/registry'
import { restRoutes } from '@gregor/rest'
import { adminRoutes } from '../node/admin-answers.ts'
import { routes as consoleRoutes } from './console-routes.ts'
import { operationRoutes } from './operation-routes.ts'
import { pageRoutes } from './page-routes.ts'
import { routes as recoveryRoutes } from './recovery-routes.ts'
import { routes as shareRoutes } from './share-routes.ts'
import { routes as tierRoutes } from './tier-routes.ts'
import type { Wiring } from './wiring.ts'

/** A part of the reference page. */
export interface RouteSection {
  readonly title: string
  readonly introduction: string
  readonly routes: readonly Route[]
}

/** Everything that a broker serves over HTTP. */
export function routeTable(wiring: Wiring): readonly RouteSection[] {
  return [
    {
      title: 'Metrics and health',
      introduction:
        'These paths need no login, and answer to every host name. See [Monitoring](../operate/monitoring.md).',
      routes: nodeRoutes(wiring)
    },
    {
      title: 'Records, topics and groups',
      introduction: 'The [guide to HTTP](../develop/http.md) has examples.',
      routes: [...restRoutes, ...shareRoutes(wiring), ...tierRoutes(wiring), ...recoveryRoutes(wiring)]
    },
    {
      title: 'Admin API',
      introduction: 'The [reference of the admin API](admin-api.md) lists the inputs and results.',
      routes: operationRoutes(operations)
    },
    {
      title: 'Schema registry',
      introduction: 'The [guide to the registry](../develop/schema-registry.md) has examples.',
      routes: registryRoutes
    },
    {
      title: 'Console',
      introduction:
        'The paths below `/console/api` serve the [console](../operate/console.md) alone, and may change with any release.',
      routes: [...pageRoutes, ...sessionRoutes, ...consoleRoutes(wiring)]
    }
  ]
}

/** The admin server answers them without this table. Here they serve other brokers, which compare their clocks by the date. */
function nodeRoutes({ sources }: Wiring): Route[] {
  return Object.entries(adminRoutes).map(([path, { doc, answer }]) => ({
    method: 'GET',
    path,
    doc,
    right: 'none',
    access: 'guests',
    handle: async ({ url, node }) => {
      const { status, text, contentType = 'text/plain' } = await answer(sources(), url)
      return content(contentType, text, { status, headers: { date: new Date(node.clock.wallMs()).toUTCString() } })
    }
  }))
}
