import { HttpError, json, permissions, type Route } from '@gregor/http'
import { askKeeper, isFromBroker } from './ask-keeper.ts'
import type { Wiring } from './wiring.ts'

export const routes = ({ running }: Wiring): readonly Route[] => [
  {
    method: 'GET',
    path: '/balance',
    doc: 'Returns the replicas that the balancer would move.',
    permission: 'Describe on the cluster',
    isOfEveryNode: true,
    async handle(request) {
      const { controller } = running()
      // Only brokers can reach a dedicated controller, and they have checked the permission.
      if (isFromBroker(request) || !request.node.config.values['process.roles'].includes('broker')) {
        const report = await controller.balance()
        if (report === undefined) throw new HttpError(503, 'The active controller has changed. Try again.')
        return json(report)
      }
      request.caller.require(permissions.cluster.describe)
      if (controller.leaderId < 0) throw new HttpError(503, 'There is no active controller. `gregor quorum` shows why.')
      return json(await askKeeper(request, controller.leaderId))
    }
  }
]
