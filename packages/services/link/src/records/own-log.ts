import { err, NO_EPOCH, Offset, ok, type Result } from '@gregor/base'
import { partitionText, responseText } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { CopyContext } from './copy-context.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { localFailure } from './problems.ts'

/** Reads at least one committed batch from the mirror, even if the batch is in tiered storage. */
export function readOwnLog(
  { ports }: CopyContext,
  mirror: MirrorPartition,
  offset: number,
  maxBytes: number
): Promise<Result<Buffer, LinkProblem>> {
  const { topicId, partition } = mirror
  const epochs = { currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH }
  const entries = [{ topicId, partition, fetchOffset: Offset(offset), maxBytes, ...epochs }]
  return new Promise((resolve) => {
    ports.replicas.fetch({ maxWaitMs: 0, minBytes: 0, maxBytes, readCommitted: false, entries }, ([outcome]) => {
      const { errorCode, records } = outcome!
      if (errorCode === ErrorCode.NONE) return resolve(ok(records))
      resolve(
        err(localFailure(`cannot read offset ${offset} of mirror ${partitionText(mirror)}`, responseText(errorCode)))
      )
    })
  })
}
