import { routeTable } from '../http/route-table.ts'
import { table } from './table.ts'

/** The routes that clients can reach, by section. */
export function httpReference(): string {
  const sections = routeTable({ http: noNode, running: noNode, recorder: noNode, sources: noNode }).map(
    ({ title, introduction, routes }) => {
      const rows = routes
        .filter(({ access }) => access !== 'brokers')
        .map(({ method, path, doc, right }) => [`\`${method} ${path}\``, doc, right])
      return `## ${title}\n\n${introduction}\n\n${table(['request', 'what it does', 'right'], rows)}`
    }
  )
  return sections.join('\n')
}

function noNode(): never {
  throw new Error('routes may use their node only while they handle a request')
}
