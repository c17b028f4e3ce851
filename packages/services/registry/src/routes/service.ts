import { HttpError, json, type Route } from '@gregor/http'
import { Unavailable } from '@gregor/runtime'
import type { Change } from '../changes.ts'
import { contextNamed, scopeOfContext } from '../core/subject.ts'
import { registryOf } from '../registry-of.ts'
import { changesPath, MISDIRECTED } from '../store/forwarding.ts'
import { type Endpoint, needs } from './endpoint.ts'
import { BODY_BYTES_MAX } from './media-types.ts'

export const serviceEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/contexts',
    doc: 'Lists the contexts.',
    permission: needs.nothing,
    respond: async (call) => call.page((await call.state()).contexts())
  },
  {
    method: 'DELETE',
    path: '/contexts/{name}',
    doc: 'Deletes an empty context.',
    permission: needs.administer,
    respond: (call) =>
      call.change('DeleteSchemaContext', { scope: scopeOfContext(contextNamed(call.request.param('name'))) })
  },
  {
    method: 'GET',
    path: '/associations/resources/{namespace}/{name}',
    doc: 'Returns an empty list, which makes serializers derive subject names from the topic name.',
    permission: needs.nothing,
    respond: () => []
  },
  {
    method: 'GET',
    path: '/v1/metadata/id',
    doc: 'Returns the cluster id.',
    permission: needs.nothing,
    respond: ({ request }) => {
      const clusters = {
        'kafka-cluster': request.node.metadata.image.clusterId,
        'schema-registry-cluster': 'schema-registry'
      }
      return { scope: { path: [], clusters }, id: '' }
    }
  },
  {
    method: 'GET',
    path: '/v1/metadata/version',
    doc: 'Returns the Gregor version.',
    permission: needs.nothing,
    respond: ({ request }) => ({ version: request.node.version, commitId: '' })
  },
  {
    method: 'GET',
    path: '/master_available',
    doc: "Reports whether the registry's leader is reachable. The leader handles all writes.",
    permission: needs.nothing,
    respond: async ({ registry }) => ({ master_available: await registry.store.isAvailable() })
  }
]

export const changesRoute: Route = {
  method: 'POST',
  path: changesPath,
  doc: 'Accepts a schema registry write that another broker has forwarded.',
  permission: 'the same as for the forwarded write',
  access: 'brokers',
  handle: async (request) => {
    const change = (await request.json(2 * BODY_BYTES_MAX)) as Change
    try {
      return json(await registryOf(request.node).store.lead(request.caller, change))
    } catch (error) {
      throw error instanceof Unavailable ? new HttpError(MISDIRECTED, error.message) : error
    }
  }
}
