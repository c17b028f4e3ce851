// A no-op broker that acknowledges immediately and stores nothing. No real broker on the same machine can give a client
// more throughput than this one. It accepts a server.properties file for Gregor or Kafka, and runs one process per
// broker. It supports only the requests that producers need. It pretends that every topic exists. A topic has six
// partitions unless it was created with a different count.
//   node scripts/bench/ceiling-server.mjs server FILE
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { connect, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import {
  decodeRequestHeader,
  encodeResponse,
  ErrorCode,
  FrameSplitter,
  Reader
} from '../../packages/shared/protocol/dist/index.js'
import { ApiVersionsApi } from '../../packages/shared/protocol/dist/messages/api-versions.js'
import { CreateTopicsApi } from '../../packages/shared/protocol/dist/messages/create-topics.js'
import { InitProducerIdApi } from '../../packages/shared/protocol/dist/messages/init-producer-id.js'
import { ListOffsetsApi } from '../../packages/shared/protocol/dist/messages/list-offsets.js'
import { MetadataApi } from '../../packages/shared/protocol/dist/messages/metadata.js'
import { ProduceApi } from '../../packages/shared/protocol/dist/messages/produce.js'
import { readNodeConfig } from '../../packages/apps/server/dist/config/node-config.js'

const PARTITIONS = 6
/** The number of connection attempts to make while the other processes are starting. */
const TRIES = 600

const file = process.argv.at(-1)
const { voters, rpc, admin, clientListeners } = readNodeConfig(file, readFileSync(file, 'utf8'))
const [{ host, port }] = clientListeners
const partitionsOf = new Map()
const brokers = []

// The config does not list the client ports of the other brokers. Instead, when a peer connects to a broker's
// inter-broker port, the broker tells the peer its client port.
await listen(
  createServer((socket) => socket.on('error', () => {}).end(String(port))),
  rpc
)
for (const voter of voters) brokers.push({ nodeId: voter.id, host, port: Number(await askPort(voter)) })
await listen(createServer(serve), { host, port })
if (admin?.asked === true) {
  await listen(
    createHttpServer((_, response) => response.end('ready\n')),
    admin
  )
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(0))

async function listen(server, address) {
  server.listen(address.port, address.host)
  await once(server, 'listening')
}

async function askPort(voter) {
  for (let tries = 1; ; tries++) {
    try {
      return await text(connect(voter.port, voter.host))
    } catch (error) {
      if (tries === TRIES) throw error
      await pause(50)
    }
  }
}

function serve(socket) {
  const splitter = new FrameSplitter()
  socket.setNoDelay(true)
  socket.on('error', () => {})
  socket.on('data', (chunk) => {
    socket.cork()
    for (const frame of splitter.push(chunk)) {
      for (const part of answer(frame)) socket.write(part)
    }
    socket.uncork()
  })
}

/** Returns the chunks of the response, or none for acks=0. */
function answer(frame) {
  const header = decodeRequestHeader(frame)
  const { apiKey, apiVersion: version, correlationId } = header
  const handler = handlers.find(({ api }) => api.key === apiKey)
  if (handler === undefined) throw new Error(`unexpected API key ${apiKey} from a client that should only produce`)
  const { api, handle } = handler
  if (version > api.versions.max) {
    // This error makes a newer client retry with a supported version (KIP-511).
    const message = { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys: apiKeys() }
    return encodeResponse(ApiVersionsApi, { correlationId, version: 0, message })
  }
  const message = handle(api.decodeRequest(new Reader(frame, { start: header.bodyOffset }), version))
  return message === undefined ? [] : encodeResponse(api, { correlationId, version, message })
}

const handlers = [
  {
    api: ProduceApi,
    handle: ({ acks, topicData }) =>
      acks === 0
        ? undefined
        : {
            responses: topicData.map(({ name, topicId, partitionData }) => ({
              name,
              topicId,
              partitionResponses: partitionData.map(({ index }) => ({
                index,
                errorCode: 0,
                baseOffset: 0,
                recordErrors: []
              }))
            }))
          }
  },
  {
    api: ListOffsetsApi,
    handle: ({ topics }) => ({
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0, offset: 0 }))
      }))
    })
  },
  {
    api: MetadataApi,
    handle: ({ topics }) => ({
      brokers,
      errorCode: 0,
      clusterId: 'ceiling',
      controllerId: brokers[0].nodeId,
      topics: (topics ?? []).map(({ name }) => describe(name))
    })
  },
  { api: ApiVersionsApi, handle: () => ({ errorCode: 0, apiKeys: apiKeys() }) },
  {
    api: CreateTopicsApi,
    handle: ({ topics }) => ({
      topics: topics.map(({ name, numPartitions, assignments }) => {
        const count = numPartitions > 0 ? numPartitions : assignments.length || PARTITIONS
        partitionsOf.set(name, count)
        return { name, topicId: topicIdOf(name), errorCode: 0, errorMessage: null, numPartitions: count, configs: [] }
      })
    })
  },
  { api: InitProducerIdApi, handle: () => ({ errorCode: 0, producerId: process.pid, producerEpoch: 0 }) }
]

function apiKeys() {
  return handlers.map(({ api: { key, versions } }) => ({
    apiKey: key,
    minVersion: key === ProduceApi.key ? 0 : versions.min,
    maxVersion: versions.max
  }))
}

function describe(name) {
  const all = brokers.map((broker) => broker.nodeId)
  const partitions = Array.from({ length: partitionsOf.get(name) ?? PARTITIONS }, (_, partitionIndex) => ({
    errorCode: 0,
    partitionIndex,
    leaderId: all[partitionIndex % all.length],
    leaderEpoch: 0,
    replicaNodes: all,
    isrNodes: all,
    offlineReplicas: []
  }))
  return { errorCode: 0, name, topicId: topicIdOf(name), partitions }
}

/** The id is derived from the name, so all brokers agree on it. */
function topicIdOf(name) {
  return createHash('md5').update(name).digest('base64url')
}
