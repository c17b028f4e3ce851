// The console runs this module in the browser, so it has its own entry in the package's exports.
import { plural, sizeText } from '@gregor/base/format'
import type { DrainPreview } from './drain-status.ts'

/** Says whether the replicas of a broker fit on the other brokers. */
export function drainPreviewText({ broker, replicas, bytes, warning }: DrainPreview): string {
  if (replicas === 0) return `Broker ${broker} has no replicas to move.`
  const toMove = `${plural(replicas, 'replica')} (${sizeText(bytes)}) on broker ${broker}`
  if (warning === undefined) return `Other brokers have space for the ${toMove}.`
  return `${warning} The ${toMove} may not fit on other brokers.`
}
