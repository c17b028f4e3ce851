import { Semaphore } from '@gregor/base'
import { listText } from '@gregor/base/format'
import { type ClientContext, KafkaError } from '@gregor/client'
import {
  isReadOnly,
  type Link,
  type LinkProblem,
  type MetadataImage,
  type Mirror,
  mirrorsOf,
  type TopicImage
} from '@gregor/metadata'
import type { SyncReport } from '../reports.ts'

export type Problem = SyncReport['problems'][number]

export interface Round {
  readonly link: Link
  readonly source: ClientContext
  /** Set by `copyNow`. The round must either apply all of the state for these topics or throw. */
  readonly finalTopics?: ReadonlySet<string> | undefined
}

export interface Comparison extends Pick<Round, 'link' | 'source'> {
  /** The mirrors that are being verified. */
  readonly topics: ReadonlySet<string>
}

/** One kind of state that a link copies. The rounds of a task never overlap. */
export interface Task {
  readonly intervalMs: number
  isNeeded(link: Link): boolean
  /** Returns the problems that exist now. A KafkaError is attributed to the source unless it is a ProblemError. */
  run(round: Round): Promise<readonly Problem[]>
  /**
   * What the source had in the last round, but this cluster does not have. Unlike a problem, a difference can be
   * permanent and intended. One with a `topic` matters only if that topic changes sides.
   */
  differences?(link: Link): readonly Problem[]
  /**
   * For `link verify`. Reads both clusters without relying on earlier rounds, changes nothing, and returns what should
   * have been copied but differs. It may overlap with a round, and is also called while the link is paused.
   */
  compare?(comparison: Comparison): Promise<readonly Problem[]>
}

export class ProblemError extends KafkaError {
  readonly problem: Problem

  constructor(problem: Problem, { retriable = false } = {}) {
    super(`${problem.message} ${problem.nextStep}`, { retriable })
    this.problem = problem
  }
}

export function localProblem(action: string, error: unknown): LinkProblem {
  if (!(error instanceof KafkaError)) throw error
  return {
    code: 'not-applied',
    message: `This cluster could not ${action}: ${error.message}`,
    nextStep: 'The link keeps trying. If the problem persists, run `gregor doctor`.'
  }
}

/** Marks a failure as this cluster's, so that the report does not blame the source. */
export const locally = <Value>(action: string, work: Promise<Value>): Promise<Value> =>
  work.catch((error: unknown) => {
    if (!(error instanceof KafkaError) || error instanceof ProblemError) throw error
    throw new ProblemError(localProblem(action, error), error)
  })

export interface MirrorTopic {
  readonly mirror: Mirror
  readonly topic: TopicImage
}

/** Returns the link's mirrors by topic name. By default, these are the ones that are still read-only. */
export function mirrorTopics(
  image: MetadataImage,
  link: string,
  isWanted: (mirror: Mirror) => boolean = isReadOnly
): Map<string, MirrorTopic> {
  const found = new Map<string, MirrorTopic>()
  for (const mirror of mirrorsOf(image, link)) {
    const topic = image.topics.get(mirror.topicId)
    if (topic !== undefined && isWanted(mirror)) found.set(topic.name, { mirror, topic })
  }
  return found
}

const IN_FLIGHT_MAX = 64

/** Waits for all of the work even if some fails, so that no request of a round is still in flight in the next round. */
export async function forEachConcurrently<Item>(
  items: Iterable<Item>,
  work: (item: Item) => Promise<void>,
  inFlightMax = IN_FLIGHT_MAX
): Promise<void> {
  const semaphore = new Semaphore(inFlightMax)
  const results = await Promise.allSettled(Array.from(items, (item) => semaphore.run(() => work(item))))
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

/** Shortens a list for a message. */
export const someOf = (names: readonly string[]): string => listText(names, 3)
