import { ErrorCode } from '@gregor/protocol'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { Violation } from '../../../types.ts'
import { type ClientProcess, CoordinatorKind } from '../../client/client-process.ts'
import { CoordinatorLink } from '../../client/coordinator-link.ts'
import { checkCode } from '../../history/codes.ts'
import { type QueueEnvironment, queueTopics } from '../settings.ts'

const JOINING = 0
const LEAVING = -1

export class Membership {
  readonly groupId: string
  readonly memberId: string
  assigned: readonly number[] = []
  readonly #process: ClientProcess
  readonly #coordinator: CoordinatorLink
  readonly #onStep: QueueEnvironment['onStep']
  #epoch = JOINING
  #hasFailed = false

  constructor(process: ClientProcess, groupId: string, onStep: QueueEnvironment['onStep']) {
    this.#process = process
    this.#onStep = onStep
    this.groupId = groupId
    this.memberId = Buffer.from(process.world.random.bytes(16)).toString('base64url')
    this.#coordinator = new CoordinatorLink(process, { kind: CoordinatorKind.group, key: groupId })
  }

  /** Sends one heartbeat. Resolves with the delay until the next heartbeat, or undefined if this one failed. */
  async heartbeat(): Promise<number | undefined> {
    if (this.#epoch === JOINING) this.#onStep('join', await this.#coordinator.node())
    const response = await this.#send(this.#epoch)
    if (response?.errorCode !== ErrorCode.NONE) return this.#failed(response?.errorCode)
    const { memberEpoch, assignment, heartbeatIntervalMs } = response
    if (memberEpoch < this.#epoch) {
      throw new Violation('C1', `${this.#process.name} received epoch ${memberEpoch} after epoch ${this.#epoch}`)
    }
    this.#epoch = memberEpoch
    if (assignment !== null) this.assigned = assignment.topicPartitions.flatMap(({ partitions }) => partitions)
    return heartbeatIntervalMs
  }

  /** Makes one attempt to leave the group. If the attempt fails, the session eventually expires. */
  async leave(): Promise<void> {
    this.assigned = []
    await this.#send(LEAVING)
  }

  async #send(memberEpoch: number) {
    const { groupId, memberId } = this
    // Like the Java client, send all fields when the member joins and after any failure.
    const subscribedTopicNames = memberEpoch === JOINING || this.#hasFailed ? [queueTopics.jobs] : null
    const message = { groupId, memberId, memberEpoch, subscribedTopicNames }
    const response = await this.#coordinator.ask({ api: ShareGroupHeartbeatApi, message })
    if (response !== undefined) checkCode('ShareGroupHeartbeat', response.errorCode, this.#process.name)
    this.#hasFailed = response?.errorCode !== ErrorCode.NONE
    return response
  }

  #failed(errorCode: number | undefined): undefined {
    if (this.#coordinator.isLost(errorCode)) return
    this.#epoch = JOINING
    this.assigned = []
  }
}
