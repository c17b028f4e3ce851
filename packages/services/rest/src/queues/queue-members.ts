import { beginAtEarliest } from '@gregor/admin/queues'
import { retry, ShareConsumer } from '@gregor/client'
import { keepsEveryLock } from '@gregor/config'
import type { Caller, HttpNode, Part } from '@gregor/http'
import { HTTP_MEMBER_CLIENT_PREFIX } from '@gregor/protocol'
import { errors } from '../errors.ts'
import { QueueMember } from './queue-member.ts'
import { MEMBER_KEY_BYTES } from './receipts.ts'
import { shareConfigOf } from './share-config.ts'
import { queueUnpacker } from './unpacker.ts'

/** How long an acknowledgement waits for a new partition leader. It waits only if a new leader would honor the lock. */
const NEW_LEADER_WAIT_MS = 3000

const MEMBERS_MAX = 200
const LOCKS_MAX = 50_000

/** Workers that have the same user, group and topics share one group member. */
interface Queue {
  readonly principal: string
  readonly group: string
  /** Sorted by name. */
  readonly topics: readonly string[]
}

export interface Membership extends Queue {
  /** Identifies the member in receipts. */
  readonly key: string
  readonly member: QueueMember
  readonly close: () => Promise<void>
}

class QueueMembers {
  readonly #node: HttpNode
  readonly #byKey = new Map<string, Membership>()

  constructor(node: HttpNode) {
    this.#node = node
  }

  /** Returns undefined for a member that belongs to another user. */
  find(key: string, { principal, group }: Omit<Queue, 'topics'>): Membership | undefined {
    const found = this.#byKey.get(key)
    return found?.principal === principal && found.group === group ? found : undefined
  }

  of(caller: Caller, { group, topics }: Omit<Queue, 'principal'>): Membership {
    const all = [...this.#byKey.values()]
    if (all.reduce((sum, { member }) => sum + member.locksHeld, 0) >= LOCKS_MAX)
      throw errors.tooMany(
        `Workers already hold ${LOCKS_MAX} records from this broker. Accept or release some of them first.`
      )
    const ofGroup = all.filter((known) => known.group === group)
    const own = ofGroup.find(
      (known) =>
        known.principal === caller.principal && known.topics.join() === topics.join() && !known.member.hasFailed
    )
    if (own !== undefined) return own
    const { values } = this.#node.config
    this.#requireSpace(ofGroup.length, this.#partOf(values['group.share.max.size']), `group ${group}`)
    const sessions = this.#partOf(values['group.share.max.share.sessions'])
    this.#requireSpace(all.length, Math.min(sessions, MEMBERS_MAX), 'share groups')
    return this.#open(caller, { principal: caller.principal, group, topics })
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#byKey.values(), ({ close }) => close()))
  }

  /**
   * Returns this broker's share of a limit. Half of the limit is reserved for Kafka clients, and the other half is
   * divided among the brokers.
   */
  #partOf(limit: number): number {
    return Math.max(1, Math.floor(limit / 2 / this.#node.metadata.image.brokers.size))
  }

  #requireSpace(count: number, countMax: number, where: string): void {
    if (count < countMax) return
    throw errors.tooMany(
      `This broker has reached its limit of ${countMax} members in ${where}. It needs one member for each combination of user and topic list. Use fewer combinations, or another broker.`
    )
  }

  #open(caller: Caller, queue: Queue): Membership {
    const node = this.#node
    const { group, topics } = queue
    const key = Buffer.from(node.random.bytes(MEMBER_KEY_BYTES)).toString('hex')
    const remark = (why: string): void => node.logger.warn({ group, why }, 'cannot deliver records to HTTP workers')
    const session = { ...caller.openSession({ clientId: HTTP_MEMBER_CLIENT_PREFIX + node.nodeId }), remark }
    const warn = (warning: string): void => node.logger.warn({ group, warning }, 'an HTTP worker has joined a queue')
    const keepsLocks = (): boolean => keepsEveryLock(shareConfigOf(node, group))
    const consumer = new ShareConsumer(session, {
      group,
      topics,
      everyPartition: true,
      newLeaderWaitMs: () =>
        keepsLocks() || shareConfigOf(node, group)['share.ordering'] === 'key' ? NEW_LEADER_WAIT_MS : 0,
      keepsEveryLock: keepsLocks,
      unpacker: node.part(queueUnpacker)
    })
    const close = (): Promise<void> => {
      this.#byKey.delete(key)
      return member.close().finally(session.close)
    }
    const member = new QueueMember({
      node,
      topics,
      consumer,
      keepsEveryLock: keepsLocks,
      prepare: () => retry(session, () => beginAtEarliest({ ...session, remark: warn }, queue)),
      priority: () => (topics.length === 1 ? [] : shareConfigOf(node, group)['share.topic.priority']),
      onIdle: () => void close()
    })
    const membership = { ...queue, key, member, close }
    this.#byKey.set(key, membership)
    return membership
  }
}

export const queueMembers: Part<QueueMembers> = { open: (node) => new QueueMembers(node), close: (all) => all.close() }
