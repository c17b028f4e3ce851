import type { Assignment } from '../assignment.ts'

export interface AssignorMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** The ids of the member's subscribed topics. Topics that do not exist are omitted. */
  readonly topicIds: ReadonlySet<string>
  /** The member's part of the previous target assignment. */
  readonly previous: Assignment
}

export interface AssignorInput {
  readonly members: readonly AssignorMember[]
  /** The partition count of each subscribed topic. */
  readonly partitionCounts: ReadonlyMap<string, number>
}

/**
 * Assigns each partition to exactly one member that subscribes to its topic. The result does not depend on the order of
 * the input, so another broker computes the same target.
 */
export type Assignor = (input: AssignorInput) => ReadonlyMap<string, Assignment>

/** Compares by UTF-16 code units, as Java does. */
export const compareText = (left: string, right: string): number => (left < right ? -1 : left > right ? 1 : 0)

export function isHomogeneous({ members, partitionCounts }: AssignorInput): boolean {
  return members.every(({ topicIds }) => topicIds.size === partitionCounts.size)
}
