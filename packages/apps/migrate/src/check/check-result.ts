import { count } from '@gregor/base/format'
import { abbreviatedList } from '../findings.ts'
import { type Counts, countsText } from './inventory.ts'

/** The progress of the check that runs after a node's first start. The progress is persisted across restarts. */
export interface CheckResult {
  /** Names of the logs that remain to be checked, plus `metadata` until the metadata has been checked. */
  readonly pending: readonly string[]
  readonly served: Counts
  /** The number of entries that clients or timeouts have changed since Kafka wrote this node's files. */
  readonly changed: number
  readonly mismatches: readonly string[]
}

export const PENDING_METADATA = 'metadata'

export const verdictOf = ({ pending, mismatches }: CheckResult): 'passed' | 'failed' | 'pending' =>
  mismatches.length > 0 ? 'failed' : pending.length > 0 ? 'pending' : 'passed'

export function resultText(result: CheckResult): string {
  const { pending, served, changed, mismatches } = result
  const since = changed === 0 ? '' : ` Another ${changed} changed after Kafka stopped on this node.`
  const counts = `The cluster serves ${countsText(served)} that came from Kafka's files on this node.${since}`
  const texts = {
    passed: `The migration check passed. ${counts}`,
    pending: `The migration check is still waiting for ${abbreviatedList(pending)}. All nodes must be running.`,
    failed: `The migration check FAILED with ${count(mismatches.length, 'error')}. ${counts} Keep Kafka's files: you need them to roll back.`
  }
  return texts[verdictOf(result)]
}
