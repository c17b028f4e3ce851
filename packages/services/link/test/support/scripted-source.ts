import { jest } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { type Connection, type Dial, KafkaError } from '@gregor/client'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { ProduceRequest } from '@gregor/protocol/messages/produce'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import type { LinkPorts } from '../../src/ports.ts'

interface PendingProduce {
  readonly broker: number
  readonly request: ProduceRequest
  respond(errorCode: number, baseOffset?: number): void
  disconnect(): void
}

/** A source with two brokers, on ports 1 and 2. The test responds to each produce request. */
export class ScriptedSource {
  readonly time = new ManualTime()
  readonly produces: PendingProduce[] = []
  readonly connections: Connection[] = []
  clusterId = 'source'
  fetchVersion = 11
  /** The leader of each partition, in every topic. */
  leaders = [1, 2]
  dialError: KafkaError | undefined

  readonly ports: Pick<LinkPorts, 'dialSource' | 'clock' | 'scheduler' | 'random' | 'logger'> = {
    dialSource: jest.fn(() => Promise.resolve(this.#dial)),
    clock: this.time,
    scheduler: this.time,
    random: { int: () => 0, bytes: (count) => new Uint8Array(count) },
    logger: silentLogger
  }

  readonly #dial: Dial = async (address) => {
    if (this.dialError !== undefined) throw this.dialError
    const request = async (api: { key: number }, message: never) =>
      api.key === MetadataApi.key ? this.#metadata(message) : this.#produce(connection, message)
    const connection = {
      address,
      served: new Map([[FetchApi.key, { min: 0, max: this.fetchVersion }]]),
      open: true,
      request,
      close: () => Object.assign(connection, { open: false })
    } as unknown as Connection
    this.connections.push(connection)
    return connection
  }

  #metadata({ topics }: { topics: readonly { name: string }[] }): object {
    const partitions = this.leaders.map((leaderId, partitionIndex) => ({ partitionIndex, leaderId, errorCode: 0 }))
    return {
      clusterId: this.clusterId,
      brokers: [1, 2].map((nodeId) => ({ nodeId, host: 'source', port: nodeId, rack: null })),
      topics: topics.map(({ name }) => ({ name, errorCode: 0, partitions }))
    }
  }

  #produce(connection: Connection, request: ProduceRequest): Promise<object> {
    return new Promise((resolve, reject) => {
      const respond = (errorCode: number, baseOffset = -1): void => {
        const fields = { errorCode, errorMessage: null, baseOffset, logAppendTimeMs: 7, logStartOffset: 3 }
        const responses = request.topicData.map(({ name, partitionData }) => ({
          name,
          partitionResponses: partitionData.map(({ index }) => ({ index, ...fields, recordErrors: [] }))
        }))
        resolve({ responses })
      }
      const disconnect = (): void => {
        connection.close()
        reject(new KafkaError('source:1 closed the connection'))
      }
      this.produces.push({ broker: connection.address.port, request, respond, disconnect })
    })
  }
}
