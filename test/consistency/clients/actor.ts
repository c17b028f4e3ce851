import { setTimeout as pause } from 'node:timers/promises'
import { Client, type ClientWorld, type RequestOptions, Violation, checkCode } from '@gregor/simulator'
import type { History } from '../checker/history.ts'

/** The state shared by all clients in a test run. */
export interface Stage {
  readonly world: ClientWorld
  readonly history: History
  readonly topic: string
  readonly partitions: number
  readonly complain: (message: string) => void
}

/** One client process of the log workload, with a promise-based request API. */
export class Actor {
  readonly stage: Stage
  readonly name: string
  readonly client: Client

  constructor(stage: Stage, name: string) {
    this.stage = stage
    this.name = name
    this.client = new Client(stage.world, { name, topics: [stage.topic] })
  }

  /** Returns undefined if the outcome of the request is unknown. */
  ask<Request, RequestInput, Response, ResponseInput>(
    nodeId: number,
    options: RequestOptions<Request, RequestInput, Response, ResponseInput>
  ): Promise<Response | undefined> {
    return new Promise((resolve) => this.client.request(nodeId, options, resolve))
  }

  /** Backs off and then refreshes metadata, as a client does before a retry. */
  backOff(failures: number): Promise<void> {
    return new Promise((resolve) => this.client.backOff(resolve, failures))
  }

  refresh(): Promise<void> {
    return new Promise((resolve) => this.client.refresh(resolve))
  }

  /** Waits for a random time between 0 and twice `meanMs`. */
  pause(meanMs: number): Promise<void> {
    return pause(this.stage.world.random.int(2 * meanMs + 1))
  }

  leaderOf(partition: number): { readonly leaderId: number; readonly leaderEpoch: number } | undefined {
    const told = this.client.view.leadership(this.stage.topic, partition)
    return told === undefined || told.leaderId < 0 ? undefined : told
  }

  /** Reports a violation if the error code is one that a well-behaved client should never receive. */
  expect(api: Parameters<typeof checkCode>[0], code: number, what: string): void {
    try {
      checkCode(api, code, `${this.name}, ${what}`)
    } catch (error) {
      if (!(error instanceof Violation)) throw error
      this.stage.complain(error.message)
    }
  }
}
