import type { Logger } from '@gregor/base'

/** Those before it take more processor time a record: docs/reference/performance.md has the figures. */
const FAST_MAJOR = 24

export function isFastNode(version: string): boolean {
  return Number.parseInt(version, 10) >= FAST_MAJOR
}

/** What an older Node costs, and how to change that; undefined for one that is fast. `version` as in process.versions.node. */
export function nodeAdvice(version: string): string | undefined {
  if (isFastNode(version)) return undefined
  return (
    `Node ${version} uses about 25% more CPU time to write records than Node 26. ` +
    'To use a newer version, put its `node` first in PATH when the broker starts'
  )
}

/** Logs it, if there is any. */
export function adviseNode(logger: Pick<Logger, 'info'>): void {
  const advice = nodeAdvice(process.versions.node)
  if (advice !== undefined) logger.info({}, advice)
}
