import { type HttpRequest, permissions, type Route } from '@gregor/http'
import { bootstrapOf } from '../brokers/survey.ts'
import { route } from '../route.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { QuorumResponse } from './responses.ts'
import { readQuorum } from './read.ts'
import { marginOf } from './view.ts'

export const quorumRoutes = (local: LocalNode): readonly Route[] => [
  route.get(
    'quorum',
    'Describes the leader, the voters and the observers of the metadata quorum.',
    'Describe on the cluster',
    (request) => describe(request, local)
  )
]

async function describe({ node, caller }: HttpRequest, local: LocalNode): Promise<QuorumResponse> {
  caller.require(permissions.cluster.describe)
  const view = await readQuorum(node, local)
  const members = view.members.map((member, index) => ({
    ...member,
    afterChange: marginOf(view.members.with(index, { ...member, isVoter: !member.isVoter })).summary
  }))
  return { ...view, members, bootstrap: bootstrapOf(node), denied: { alter: caller.lacks(permissions.cluster.alter) } }
}
