import type { BrokerId } from '@gregor/base'

/** Whether two lists have the same brokers in the same order. */
export function sameBrokers(left: readonly BrokerId[], right: readonly BrokerId[]): boolean {
  return left === right || (left.length === right.length && left.every((broker, index) => broker === right[index]))
}
