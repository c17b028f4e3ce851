import { count } from '@gregor/base/format'
import { someOf } from '../findings.ts'
import { type Counts, countsText } from './inventory.ts'

/** The progress of the check that follows the first start of a node. It is saved, so a restart continues the check. */
export interface CheckResult {
  /** The names of the logs that are not checked yet, and `metadata`. */
  readonly pending: readonly string[]
  readonly served: Counts
  /** How many entries differ because clients or timeouts have changed them since Kafka wrote the files of this node. */
  readonly changed: number
  readonly mismatches: readonly string[]
}

export const PENDING_METADATA = 'metadata'

export const verdictOf = ({ pending, mismatches }: CheckResult): 'passed' | 'failed' | 'pending' =>
  mismatches.length > 0 ? 'failed' : pending.length > 0 ? 'pending' : 'passed'

export function resultText(result: CheckResult): string {
  const { pending, served, changed, mismatches } = result
  const since = changed === 0 ? '' : ` Another ${changed} changed after Kafka stopped on this node.`
  const counts = `The cluster serves ${countsText(served)} from Kafka's files on this node.${since}`
  const texts = {
    passed: `The migration check passed. ${counts}`,
    pending: `The migration check is still waiting for ${someOf(pending)}. All nodes must be running.`,
    failed: `The migration check FAILED with ${count(mismatches.length, 'error')}. ${counts} Keep Kafka's files: you need them to roll back.`
  }
  return texts[verdictOf(result)]
}
