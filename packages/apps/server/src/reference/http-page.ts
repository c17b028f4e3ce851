import { services } from '../services/table.ts'
import { table } from './table.ts'

/** Lists the routes that clients can reach, with one section per service. */
export async function httpReference(): Promise<string> {
  const sections = services.map(async (service) => {
    if (service.operations === undefined) return []
    const routes = await service.operations({
      http: noNode,
      running: noNode,
      recorder: noNode,
      sources: noNode,
      metadataDir: noNode
    })
    const rows = routes
      .filter(({ access }) => access !== 'brokers')
      .map(({ method, path, doc, permission }) => [`\`${method} ${path}\``, doc, permission])
    return `## ${service.title}\n\n${service.introduction}\n\n${table(['request', 'what it does', 'permission'], rows)}`
  })
  return (await Promise.all(sections)).flat().join('\n')
}

function noNode(): never {
  throw new Error('a route may access the node only while handling a request')
}
