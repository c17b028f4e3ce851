import type { Clock } from '@gregor/base'
import type { StreamsHeartbeatResult } from '@gregor/coordinator'
import { createTopicsFor, type TopicCreationPorts } from '../metadata/topic-creator.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Missing = NonNullable<StreamsHeartbeatResult['missing']>
type Ports = TopicCreationPorts & { readonly clock: Clock }

/** Creates the internal topics of streams groups, on behalf of the member whose heartbeat found them missing. */
export class StreamsTopics {
  readonly #ports: Ports
  readonly #inFlight = new Map<string, Promise<void>>()
  /** The reason for each recent failure. A topic is not tried again before `retryAtMs`. */
  readonly #failures = new Map<string, { readonly message: string; readonly retryAtMs: number }>()
  /** The last creation failure reported to each group. An entry expires once the group's members stop retrying. */
  readonly #reported = new Map<string, { readonly problem: string; readonly expiresAtMs: number }>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** Starts creating the topics. Resolves once every attempt in progress has succeeded or failed. */
  async create({ topics, retryMs }: Missing, context: RequestContext, groupId: string): Promise<void> {
    const nowMs = this.#ports.clock.monotonicMs()
    for (const [name, { retryAtMs }] of this.#failures) if (retryAtMs <= nowMs) this.#failures.delete(name)
    for (const [id, { expiresAtMs }] of this.#reported) if (expiresAtMs <= nowMs) this.#reported.delete(id)
    const due = topics.filter(
      ({ name }) => !this.#inFlight.has(name) && !this.#failures.has(name) && context.whyNotCreate?.(name) === undefined
    )
    if (due.length > 0) {
      const request = {
        topics: due.map((topic) => ({ ...topic, assignments: [] })),
        details: `for streams group ${groupId}`
      }
      const creation = createTopicsFor(this.#ports, context, request).then((failures) => {
        const retryAtMs = this.#ports.clock.monotonicMs() + retryMs
        for (const { name } of due) this.#inFlight.delete(name)
        for (const [name, { errorMessage }] of failures) this.#failures.set(name, { message: errorMessage, retryAtMs })
      })
      for (const { name } of due) this.#inFlight.set(name, creation)
    }
    await Promise.all(topics.flatMap(({ name }) => this.#inFlight.get(name) ?? []))
  }

  /** Returns an error message for the first topic that could not be created, or undefined if no failure is known. */
  problemOf({ topics, retryMs }: Missing, context: RequestContext, groupId: string): string | undefined {
    for (const { name } of topics) {
      const reason = context.whyNotCreate?.(name) ?? this.#failures.get(name)?.message
      if (reason === undefined) continue
      const problem = `Topic ${name} could not be created: ${reason}`
      this.#reported.set(groupId, { problem, expiresAtMs: this.#ports.clock.monotonicMs() + retryMs })
      return problem
    }
    return undefined
  }

  recentProblemOf(groupId: string): string | undefined {
    const { problem, expiresAtMs = 0 } = this.#reported.get(groupId) ?? {}
    return this.#ports.clock.monotonicMs() < expiresAtMs ? problem : undefined
  }
}
