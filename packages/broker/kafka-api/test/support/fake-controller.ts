import { ProducerId } from '@gregor/base'
import { ApiKey, ErrorCode, type Api } from '@gregor/protocol'
import type { CreateTopicsRequestInput, CreateTopicsResponse } from '@gregor/protocol/messages/create-topics'
import type { AdminForwarder, ForwardedFrom, ProducerIdAllocator } from '../../src/ports.ts'
import type { FakeCluster } from './fake-cluster.ts'

export interface Forwarded {
  readonly apiKey: number
  readonly version: number
  readonly request: unknown
  readonly from: ForwardedFrom
  readonly timeoutMs: number
}

/** A fake active controller. It creates topics in the fake cluster. Other requests get canned responses. */
export class FakeController implements AdminForwarder, ProducerIdAllocator {
  readonly forwarded: Forwarded[] = []
  /** Canned responses by API key. If a response is an Error, it is thrown instead of returned. */
  readonly answers = new Map<number, unknown>()
  /** Whether new topics get leaders immediately. */
  elects = true
  reachable = true
  /** Simulates a controller change. Each request is sent twice, and `answers` applies to the second attempt. */
  moves = false
  /** The log index that is reported with each response, if any. */
  index: number | undefined
  private readonly cluster: FakeCluster
  private nextProducerId = 1000

  constructor(cluster: FakeCluster) {
    this.cluster = cluster
  }

  forward<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    { onResent, onIndex, ...options }: Parameters<AdminForwarder['forward']>[3]
  ): Promise<Response> {
    this.forwarded.push({ apiKey: api.key, version, request, ...options })
    if (this.moves) onResent?.()
    if (!this.reachable) return Promise.reject(new Error('no controller'))
    if (this.index !== undefined) onIndex?.(this.index)
    const response =
      this.answers.get(api.key) ??
      (api.key === ApiKey.CreateTopics ? this.createTopics(request as CreateTopicsRequestInput) : undefined)
    if (response === undefined) return Promise.reject(new Error(`the test has no response to ${api.name}`))
    return response instanceof Error ? Promise.reject(response) : Promise.resolve(response as Response)
  }

  allocateProducerIds(): Promise<{ readonly first: ProducerId; readonly count: number }> {
    if (!this.reachable) return Promise.reject(new Error('no controller'))
    const first = ProducerId(this.nextProducerId)
    this.nextProducerId += 1000
    return Promise.resolve({ first, count: 2 })
  }

  private createTopics({ topics, validateOnly }: CreateTopicsRequestInput): CreateTopicsResponse {
    return {
      throttleTimeMs: 0,
      topics: topics.map(({ name, numPartitions, replicationFactor }) => {
        const leaders = Array.from({ length: Math.max(1, numPartitions) }, () => (this.elects ? 1 : -1))
        return {
          name,
          topicId: validateOnly === true ? 'AAAAAAAAAAAAAAAAAAAAAA' : this.cluster.addTopic({ name, leaders }),
          errorCode: ErrorCode.NONE,
          errorMessage: null,
          topicConfigErrorCode: 0,
          numPartitions,
          replicationFactor,
          configs: []
        }
      })
    }
  }
}
