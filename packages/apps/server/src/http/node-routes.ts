import { content, type Route } from '@gregor/http'
import { adminRoutes } from '../node/admin-responses.ts'
import type { Wiring } from './wiring.ts'

/** The admin server handles these paths itself. The routes exist so that other brokers can read the Date header. */
export function nodeRoutes({ sources }: Wiring): Route[] {
  return Object.entries(adminRoutes).map(([path, { doc, answer }]) => ({
    method: 'GET',
    path,
    doc,
    permission: 'none',
    access: 'guests',
    handle: async ({ url, node }) => {
      const { status, text, contentType = 'text/plain' } = await answer(sources(), url)
      return content(contentType, text, { status, headers: { date: new Date(node.clock.wallMs()).toUTCString() } })
    }
  }))
}
