import { content, type Route, unknownPath } from '@gregor/http'
import { adminRoutes, isMetricsUrl } from '../node/admin/admin-responses.ts'
import type { Wiring } from './wiring.ts'

/** The admin server handles these paths itself. The routes exist so that other brokers can read the Date header. */
export function nodeRoutes({ sources }: Wiring): Route[] {
  return Object.entries(adminRoutes).map(([path, { doc, answer }]) => ({
    method: 'GET',
    path,
    doc,
    permission: 'none',
    access: 'guests',
    handle: async ({ url, node, isForwarded }) => {
      // The router also matches spellings such as `//metrics`, which would bypass the checks of the admin server.
      if (isMetricsUrl(path) && !isForwarded) throw unknownPath(url)
      const { status, text, contentType = 'text/plain' } = await answer(sources())
      return content(contentType, text, { status, headers: { date: new Date(node.clock.wallMs()).toUTCString() } })
    }
  }))
}
