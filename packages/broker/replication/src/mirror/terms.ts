import { type LeaderEpoch, Offset } from '@gregor/base'
import type { MirroredLog, MirrorHistory, Term } from '@gregor/log'

/*
 * The source's epochs cannot show whether two replicas of a mirror agree. A single source epoch can span several local
 * leaders, and the source may have compacted or truncated its log between one leader's fetch and the next. Replicas
 * therefore compare terms, in the way that other partitions compare leader epochs (KIP-101). A term's id consists of
 * the local leader epoch and a counter, so a leader can start a term after a truncation without asking the controller.
 */
const TERMS_PER_EPOCH = 2 ** 21

export type Ancestry = Pick<MirroredLog, 'history' | 'epochs'>

/** Returns 0 if the log has never been a mirror. */
export const lastTermId = ({ terms }: MirrorHistory): number => terms.at(-1)?.id ?? 0

/** The epoch of the leader that started the last term, or -1 if there is no term. */
export const lastTermEpoch = ({ terms }: MirrorHistory): number =>
  Math.floor((terms.at(-1)?.id ?? -1) / TERMS_PER_EPOCH)

/** Returns the stored terms, followed by one term for each later leader that accepted writes from clients. */
function termsOf({ history, epochs }: Ancestry): readonly Term[] {
  if (history.isCopying) return history.terms
  const lastEpoch = lastTermEpoch(history)
  const own = epochs
    .filter(({ epoch }) => epoch > lastEpoch)
    .map(({ epoch, startOffset }) => ({ id: epoch * TERMS_PER_EPOCH, startOffset }))
  return [...history.terms.filter(({ startOffset }) => startOffset < (own[0]?.startOffset ?? Infinity)), ...own]
}

/** Returns the history with a new term at the log end. Terms whose records have all been deleted are dropped. */
export function withNewTerm(
  ancestry: Ancestry,
  { logStartOffset, logEndOffset }: { readonly logStartOffset: Offset; readonly logEndOffset: Offset },
  leaderEpoch: LeaderEpoch
): MirrorHistory {
  const { history } = ancestry
  const id = Math.max(leaderEpoch * TERMS_PER_EPOCH, lastTermId(history)) + 1
  const earlier = termsOf(ancestry).filter(({ startOffset }) => startOffset < logEndOffset)
  const kept = earlier.filter((_, index) => (earlier[index + 1]?.startOffset ?? Infinity) >= logStartOffset)
  return {
    terms: [...kept, { id, startOffset: logEndOffset }],
    isCopying: true,
    promotions: history.promotions.filter(({ offset }) => offset <= logEndOffset),
    cut: history.cut?.endOffset === logEndOffset ? history.cut : undefined,
    cutTransactions: history.cutTransactions?.filter(
      ({ cutOffset }) => cutOffset > logStartOffset && cutOffset <= logEndOffset
    )
  }
}

/**
 * Returns the offset at which the first leader after `epoch` began, or undefined if there is no such leader. If
 * `storedOnly` is set, only leaders that copied records or completed a promotion are considered.
 */
export function startAfter(ancestry: Ancestry, epoch: number, { storedOnly = false } = {}): Offset | undefined {
  const counts = (id: number): boolean => !storedOnly || id % TERMS_PER_EPOCH > 0
  return termsOf(ancestry).find(({ id }) => id >= (epoch + 1) * TERMS_PER_EPOCH && counts(id))?.startOffset
}

/** Returns the offset at which each of this cluster's leaders began, even if the batches have a source's epochs. */
export function localEpochsOf(ancestry: Ancestry): { readonly epoch: number; readonly startOffset: Offset }[] {
  return termsOf(ancestry)
    .map(({ id, startOffset }) => ({ epoch: Math.floor(id / TERMS_PER_EPOCH), startOffset }))
    .filter(({ epoch }, index, all) => epoch !== all[index - 1]?.epoch)
}

/**
 * Returns the offset up to which two logs agree, or 0 if they share no term. The offset may be beyond the end of either
 * log.
 */
export function commonEnd(one: Ancestry, other: Ancestry): Offset {
  const [left, right] = [termsOf(one), termsOf(other)]
  const endsInRight = new Map(right.map(({ id }, index) => [id, right[index + 1]?.startOffset ?? Infinity]))
  const index = left.findLastIndex(({ id }) => endsInRight.has(id))
  if (index < 0) return Offset(0)
  return Offset(Math.min(left[index + 1]?.startOffset ?? Number.MAX_SAFE_INTEGER, endsInRight.get(left[index]!.id)!))
}
