import { groupBy, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  AlterPartitionReassignmentsApi,
  type AlterPartitionReassignmentsResponse
} from '@gregor/protocol/messages/alter-partition-reassignments'
import { ListPartitionReassignmentsApi } from '@gregor/protocol/messages/list-partition-reassignments'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { type ClientWorld, Violation, type Workload } from '../../types.ts'
import { ClientProcess } from '../client/client-process.ts'
import { checkCode, checkMetadataCodes } from '../history/codes.ts'
import { MoveTargets } from './move-targets.ts'

export interface MovesSettings {
  /** Mean time between two requests. */
  readonly intervalMs: number
  /** Whether a node may lose its disk. If so, every partition must always have a second replica. */
  readonly disksAtRisk: boolean
}

interface MovedPartition {
  readonly topic: string
  readonly index: number
  readonly targets: MoveTargets
}

interface Placement {
  readonly topic: string
  readonly index: number
  readonly replicas: readonly number[]
}

/** The replicas requested for one partition. Null cancels the current reassignment. */
interface ReassignmentRequest {
  readonly partition: MovedPartition
  readonly replicas: readonly number[] | null
}

interface MoveOutcome extends ReassignmentRequest {
  /** The error code, or undefined if the outcome is unknown. */
  readonly code: number | undefined
}

const PARTITIONS_MAX = 3
/** With a probability of 1 in N, a second request is sent while the partitions are still being reassigned. */
const REDIRECT_ONE_IN = 2
const REDIRECT_MS_MAX = 25
/**
 * The number of requests out of every ten that are cancellations. `first` applies to the initial request, and `second`
 * applies to follow-up requests.
 */
const CANCELLATIONS_OF_10 = { first: 1, second: 5 }
const ROLLBACKS_OF_10 = 1
const OTHER_FACTORS_OF_10 = 3
/** The final check gives up on an unresponsive broker after this many attempts. Other checks report such brokers. */
const ATTEMPTS_MAX = 200

/** Keeps reassigning partitions, even while earlier reassignments are in progress. Checks the replicas at the end. */
export class MovesWorkload implements Workload {
  readonly name = 'moves'
  readonly #process: ClientProcess
  readonly #topics: readonly string[]
  readonly #settings: MovesSettings
  readonly #partitions = new Map<string, MovedPartition>()
  #phase: 'new' | 'moving' | 'stopping' | 'idle' = 'new'
  readonly #counts = { moves: 0, movesRefused: 0, movesCancelled: 0 }

  constructor(world: ClientWorld, topics: readonly string[], settings: MovesSettings) {
    this.#process = new ClientProcess(world, { name: 'mover', topics })
    this.#topics = topics
    this.#settings = settings
  }

  counts(): Readonly<Record<string, number>> {
    return this.#counts
  }

  get idle(): boolean {
    return this.#phase === 'idle'
  }

  start(): void {
    this.#phase = 'moving'
    this.#process.live(() => this.#live())
  }

  stop(): void {
    if (this.#phase === 'moving') this.#phase = 'stopping'
  }

  async #live(): Promise<void> {
    const { random } = this.#process.world
    while (this.#phase === 'moving') {
      // Internal topics are created on demand.
      if (this.#topics.some((topic) => !this.#partitions.has(`${topic}-0`))) await this.#learn()
      if (this.#partitions.size > 0) await this.#move()
      await this.#process.sleep(1 + random.int(2 * this.#settings.intervalMs))
    }
    this.#phase = 'idle'
  }

  /** No other client reassigns partitions, so even stale metadata is correct for a partition that was never moved. */
  async #learn(): Promise<void> {
    for (const { topic, index, replicas } of (await this.#ask(this.#process.client.anyBroker())) ?? []) {
      const name = `${topic}-${index}`
      if (!this.#partitions.has(name)) this.#partitions.set(name, { topic, index, targets: new MoveTargets(replicas) })
    }
  }

  /** Returns the partitions' replicas according to one broker, or undefined if it does not respond. */
  async #ask(nodeId: number): Promise<readonly Placement[] | undefined> {
    const topics = this.#topics.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
    const message = { topics, allowAutoTopicCreation: false }
    const response = await this.#process.ask(nodeId, { api: MetadataApi, version: 12, message, timeoutMs: 1000 })
    if (response === undefined) return undefined
    checkMetadataCodes('mover', response)
    return response.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex: index, replicaNodes: replicas }) => ({ topic: name!, index, replicas }))
    )
  }

  async #move(): Promise<void> {
    const { random } = this.#process.world
    const partitions = shuffled([...this.#partitions.values()], random).slice(0, 1 + random.int(PARTITIONS_MAX))
    const outcomes = [this.#request(partitions, 'first')]
    if (random.int(REDIRECT_ONE_IN) === 0) {
      await this.#process.sleep(random.int(REDIRECT_MS_MAX))
      outcomes.push(this.#request(partitions, 'second'))
    }
    const known = (await Promise.all(outcomes)).flat()
    for (const partition of partitions) {
      const accepted = known.filter((outcome) => outcome.partition === partition && outcome.code === ErrorCode.NONE)
      if (accepted.length > 0) partition.targets.accepted(accepted.map(({ replicas }) => replicas))
    }
    for (const outcome of known) this.#count(outcome)
  }

  async #request(partitions: readonly MovedPartition[], turn: 'first' | 'second'): Promise<MoveOutcome[]> {
    const { client, world } = this.#process
    const requests = partitions.map((partition) => ({ partition, replicas: this.#draw(partition, turn) }))
    const topics = Array.from(
      groupBy(requests, ({ partition }) => partition.topic),
      ([name, ofTopic]) => ({
        name,
        partitions: ofTopic.map(({ partition, replicas }) => ({ partitionIndex: partition.index, replicas }))
      })
    )
    const options = { api: AlterPartitionReassignmentsApi, version: world.random.int(2) }
    const response = await this.#process.ask(client.anyBroker(), { ...options, message: { timeoutMs: 1500, topics } })
    return requests.map((requested) => ({ ...requested, code: codeOf(requested, response) }))
  }

  #draw({ targets }: MovedPartition, turn: 'first' | 'second'): readonly number[] | null {
    const { random, brokerIds } = this.#process.world
    const replicasMin = this.#settings.disksAtRisk ? 2 : 1
    const kind = random.int(10)
    const cancellations = CANCELLATIONS_OF_10[turn]
    if (kind < cancellations) return null
    if (kind < cancellations + ROLLBACKS_OF_10) return targets.last
    const otherFactor = random.int(10) < OTHER_FACTORS_OF_10
    const count = otherFactor ? replicasMin + random.int(brokerIds.length - replicasMin + 1) : targets.factor
    return shuffled(brokerIds, random).slice(0, count)
  }

  #count({ partition, replicas, code }: MoveOutcome): void {
    if (code === ErrorCode.NONE) this.#counts[replicas === null ? 'movesCancelled' : 'moves']++
    else if (code === ErrorCode.INVALID_REPLICA_ASSIGNMENT) this.#counts.movesRefused++
    // An earlier attempt of the same request may have cancelled the move.
    else if (code === ErrorCode.NO_REASSIGNMENT_IN_PROGRESS) partition.targets.accepted([null])
    else partition.targets.unanswered(replicas)
  }

  /** P17: no reassignment is still running, and each partition has the requested replicas. */
  async check(): Promise<void> {
    await Promise.all(this.#process.world.brokerIds.map((nodeId) => this.#checkBroker(nodeId)))
    this.#process.die()
  }

  async #checkBroker(nodeId: number): Promise<void> {
    for (let attemptsLeft = ATTEMPTS_MAX; attemptsLeft > 0; attemptsLeft--) {
      const moving = await this.#process.ask(nodeId, { api: ListPartitionReassignmentsApi, message: { topics: null } })
      const placed = await this.#ask(nodeId)
      if (moving !== undefined && placed !== undefined) {
        const [first] = moving.topics
        if (first !== undefined)
          throw new Violation('P17', `node ${nodeId}: partitions of ${first.name} are still being reassigned`)
        return this.#checkPlacements(nodeId, placed)
      }
      await this.#process.pause()
    }
  }

  #checkPlacements(nodeId: number, placed: readonly Placement[]): void {
    for (const { topic, index, replicas } of placed) {
      const targets = this.#partitions.get(`${topic}-${index}`)?.targets
      if (targets === undefined || targets.allows(replicas)) continue
      const where = `node ${nodeId} has ${topic}-${index} on [${replicas.join()}]`
      throw new Violation('P17', `${where}, but it should be on ${targets.describe()}`)
    }
  }
}

function codeOf(
  { partition: { topic, index }, replicas }: ReassignmentRequest,
  response: AlterPartitionReassignmentsResponse | undefined
): number | undefined {
  if (response === undefined) return undefined
  const ofTopic = response.responses.find(({ name }) => name === topic)
  const answer = ofTopic?.partitions.find(({ partitionIndex }) => partitionIndex === index)
  const code = response.errorCode === ErrorCode.NONE ? answer?.errorCode : response.errorCode
  if (code === undefined)
    throw new Violation('B24', `the AlterPartitionReassignments response is missing ${topic}-${index}`)
  const where = `${topic}-${index} to [${String(replicas)}] (${answer?.errorMessage})`
  checkCode('AlterPartitionReassignments', code, where)
  return code
}

function shuffled<Item>(items: readonly Item[], random: ClientWorld['random']): Item[] {
  const left = [...items]
  return items.map(() => left.splice(random.int(left.length), 1)[0]!)
}
