import type { Logger } from '@gregor/base'

/** Older versions lack `node:ffi`, which the fastest paths to the disk and to sockets need. */
const FAST_MAJOR = 26

export function isFastNode(version: string): boolean {
  return Number.parseInt(version, 10) >= FAST_MAJOR
}

/** Returns undefined if this version of Node is already fast. `version` is formatted like process.versions.node. */
export function nodeAdvice(version: string): string | undefined {
  if (isFastNode(version)) return undefined
  return (
    `Node ${version} uses more CPU time to write and read records than Node ${FAST_MAJOR}. ` +
    'To use a newer version, put its `node` first in PATH when the broker starts'
  )
}

export function adviseNode(logger: Pick<Logger, 'info'>): void {
  const advice = nodeAdvice(process.versions.node)
  if (advice !== undefined) logger.info({}, advice)
}
