import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { drainDoubt } from './drain-doubts.ts'
import { drainPreviewSchema, drainStatus, drainStatusSchema } from './drain-status.ts'
import { awaitDraining, isDraining, setDraining } from './draining.ts'
import { brokerInput, knownBroker } from './known.ts'

export const drainBroker = operation({
  name: 'brokers drain',
  summary: 'Starts moving all replicas of a broker to other brokers. Returns without waiting for the moves.',
  route: 'PUT /brokers/{id}/drain',
  permission: { cluster: 'AlterConfigs' },
  input: brokerInput,
  result: s.object({ broker: s.integer(), wasDraining: s.boolean() }),
  async run(session, { id }) {
    const { cluster, audit } = session
    const wasDraining = await isDraining(cluster, await knownBroker(cluster, id))
    if (!wasDraining) {
      await setDraining(cluster, id, { draining: true })
      audit?.({ operation: 'DrainBroker', resource: `broker ${id}` })
      await awaitDraining(session, id, true)
    }
    return { broker: id, wasDraining }
  }
})

export const previewDrain = operation({
  name: 'brokers drain preview',
  summary:
    "Checks whether the other brokers have enough disk space for a broker's replicas. If they do not, the request fails with a list of reasons.",
  route: 'POST /brokers/{id}/drain/preview',
  isReadOnly: true,
  permission: { cluster: ['Describe', 'AlterConfigs'] },
  input: brokerInput,
  result: drainPreviewSchema,
  async run(session, { id }) {
    await knownBroker(session.cluster, id)
    const warning = await setDraining(session.cluster, id, { draining: true, validateOnly: true })
    // The controller has just found a target for every replica, so there are no stuck replicas to explain.
    const status = await drainStatus(session, id, () => Promise.resolve([]))
    return { ...status, warning: warning ?? (await drainDoubt(session.cluster, status)) }
  }
})

export const describeDrain = operation({
  name: 'brokers drain status',
  summary: "Returns the progress of a broker's drain.",
  route: 'GET /brokers/{id}/drain',
  permission: { cluster: ['Describe', 'DescribeConfigs'] },
  input: brokerInput,
  result: drainStatusSchema,
  run: (session, { id }) => drainStatus(session, id)
})

export const undrainBroker = operation({
  name: 'brokers undrain',
  summary: 'Stops draining a broker. The broker then accepts new replicas again.',
  route: 'DELETE /brokers/{id}/drain',
  permission: { cluster: 'AlterConfigs' },
  input: brokerInput,
  result: s.object({ broker: s.integer(), wasDraining: s.boolean() }),
  async run(session, { id }) {
    const { cluster, audit } = session
    const wasDraining = await isDraining(cluster, await knownBroker(cluster, id))
    await setDraining(cluster, id, { draining: false })
    audit?.({ operation: 'UndrainBroker', resource: `broker ${id}` })
    await awaitDraining(session, id, false)
    return { broker: id, wasDraining }
  }
})
