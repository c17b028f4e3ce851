import { randomUUID } from 'node:crypto'
import { AlterShareGroupOffsetsApi } from '../../packages/shared/protocol/dist/messages/alter-share-group-offsets.js'
import { DescribeConfigsApi } from '../../packages/shared/protocol/dist/messages/describe-configs.js'
import { FindCoordinatorApi } from '../../packages/shared/protocol/dist/messages/find-coordinator.js'
import { IncrementalAlterConfigsApi } from '../../packages/shared/protocol/dist/messages/incremental-alter-configs.js'
import { ShareFetchApi } from '../../packages/shared/protocol/dist/messages/share-fetch.js'
import { openConnection, withConnection } from './connection.mjs'
import { eventually } from './eventually.mjs'

const GROUP_RESOURCE = 32
const ACCEPT = 1
const RECORD_LIMIT = 1
const FINAL_EPOCH = -1
/** The default of Java's `max.poll.records`. */
const RECORDS_PER_FETCH = 500

/** Creates a share group that reads a topic from the beginning. Call this before the measurement starts. */
export async function createShareGroup({ ports }, topic, configs = {}) {
  const groupId = `workers-${randomUUID()}`
  if (Object.keys(configs).length > 0) await configure(ports, groupId, configs)
  const partitions = Array.from({ length: topic.partitions }, (_, partitionIndex) => ({
    partitionIndex,
    startOffset: 0
  }))
  await eventually(async () => {
    const found = await ask(ports[0], FindCoordinatorApi, 4, { coordinatorKeys: [groupId] })
    const request = { groupId, topics: [{ topicName: topic.name, partitions }] }
    const response = await ask(found.coordinators[0].port, AlterShareGroupOffsetsApi, 0, request)
    return response.errorCode === 0 && response.responses[0].partitions.every(({ errorCode }) => errorCode === 0)
  })
  return groupId
}

const ask = (port, ...request) => withConnection(port, (connection) => connection.request(...request))

async function configure(ports, resourceName, wanted) {
  const resource = { resourceType: GROUP_RESOURCE, resourceName }
  const configs = Object.entries(wanted).map(([name, value]) => ({ name, value, configOperation: 0 }))
  await ask(ports[0], IncrementalAlterConfigsApi, 1, { resources: [{ ...resource, configs }], validateOnly: false })
  const resources = [{ ...resource, configurationKeys: Object.keys(wanted) }]
  for (const port of ports) {
    await eventually(async () => {
      const { results } = await ask(port, DescribeConfigsApi, 4, { resources })
      return results[0].configs.every(({ name, value }) => wanted[name] === value)
    })
  }
}

/**
 * Opens a share session. Each fetch accepts all records from the previous fetch, without decoding them. The session
 * sends no heartbeats, because leaders do not check group membership.
 */
export async function openShareSession(port, { groupId, topicId, partitions, maxRecords = RECORDS_PER_FETCH }) {
  const connection = await openConnection(port)
  const limits = { minBytes: 1, maxBytes: 50 << 20, maxRecords, batchSize: maxRecords, shareAcquireMode: RECORD_LIMIT }
  const usual = { groupId, memberId: randomUUID(), forgottenTopicsData: [], ...limits }
  let epoch = 0
  let named = partitions.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] }))
  const fetch = async (shareSessionEpoch, maxWaitMs) => {
    const topics = named.length === 0 ? [] : [{ topicId, partitions: named }]
    const response = await connection.request(ShareFetchApi, 2, { ...usual, shareSessionEpoch, maxWaitMs, topics })
    const answered = response.responses[0]?.partitions ?? []
    const refusal =
      response.errorCode || answered.map((each) => each.errorCode || each.acknowledgeErrorCode).find(Boolean)
    if (refusal) throw new Error(`a share fetch failed: ${refusal}`)
    named = answered.filter(({ acquiredRecords }) => acquiredRecords.length > 0).map(accepted)
    return named.flatMap(({ acknowledgementBatches }) => acknowledgementBatches).reduce(addLength, 0)
  }
  return {
    /** Resolves with the number of records that the fetch acquired. */
    fetch: (maxWaitMs = 100) => fetch(epoch++, maxWaitMs),
    /** Accepts the records from the last fetch and closes the session. */
    close: () => fetch(FINAL_EPOCH, 0).finally(connection.close)
  }
}

const accepted = ({ partitionIndex, acquiredRecords }) => ({
  partitionIndex,
  acknowledgementBatches: acquiredRecords.map((range) => ({ ...range, acknowledgeTypes: [ACCEPT] }))
})

const addLength = (sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1
