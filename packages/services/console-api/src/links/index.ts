import { describeLinks } from '@gregor/admin/links'
import { type HttpRequest, permissions, type Route } from '@gregor/http'
import { bootstrapOf } from '../brokers/survey.ts'
import { route } from '../route.ts'
import type { LinksResponse } from './responses.ts'

export const linksRoutes: readonly Route[] = [
  route.get('links', 'Returns the status of all links.', 'Describe on the cluster', list)
]

async function list({ node, caller, session }: HttpRequest): Promise<LinksResponse> {
  caller.require(permissions.cluster.describe)
  return { ...(await describeLinks.run(session, {})), bootstrap: bootstrapOf(node) }
}
