import type { Mutant } from './mutant.ts'

const mutants: readonly Mutant[] = [
  {
    name: 'link-ignores-divergence',
    in: 'verdictOf',
    find: 'commonEnd >= logEndOffset',
    replace: 'true',
    breaks: 'A mirror keeps the records that its source does not have.',
    violates: ['K1', 'K7']
  },
  {
    name: 'link-cuts-without-saving',
    in: 'saveDiverged',
    find: 'record.offset < range.from',
    replace: 'true',
    breaks: 'Diverged records are truncated from a mirror, but are not written to the `.diverged` topic.',
    violates: ['K3', 'K6']
  },
  {
    name: 'link-cuts-without-incident',
    in: 'addIncident',
    find: 'await ports.change(',
    replace: 'void (',
    breaks: 'The status of a link does not show that a mirror was truncated.',
    violates: ['K6']
  },
  {
    name: 'link-recovery-point-stands-still',
    in: 'report',
    find: 'Math.ceil(nowMs - recoveryMs)',
    replace: '0',
    breaks: 'The recovery point does not grow while the source is unreachable.',
    violates: ['K4']
  },
  {
    name: 'link-ignores-log-start',
    in: 'applyFetched',
    find: 'partition.followStart(data.logStartOffset)',
    replace: 'partition.followStart(0)',
    breaks: 'A mirror keeps the records that its source has deleted.',
    violates: ['K7']
  },
  {
    name: 'link-offsets-before-records',
    in: 'whatDelays',
    find: 'isRunning(found.mirror)',
    replace: 'false',
    breaks: "A group's offsets are applied before the records have arrived.",
    violates: ['K5', 'K7']
  },
  {
    name: 'link-promotion-with-old-offsets',
    in: 'copyState',
    find: 'context.state.copyNow(link.name, namesOf(mirrors))',
    replace: 'Promise.resolve()',
    breaks: 'A promotion does not copy the last offsets of the groups.',
    violates: ['K5']
  },
  {
    name: 'link-promotion-does-not-wait',
    in: 'cutOver',
    find: 'await close(promotion, command, deadlineMs, toFence)',
    replace: `await move(context, link.name, mirrors, () => ({ from: ['copying'], state: 'closing' }))
      .then(() => requireReports(promotion, (report) => report.state === 'closing'))`,
    breaks: "A promotion closes the mirrors without waiting for the source's last records.",
    violates: ['K2']
  },
  {
    name: 'link-promotion-forgets-all-producers',
    in: 'completePromotion',
    find: 'image.ambiguousProducerIdsEnd.get() ?? 0',
    replace: '2 ** 52',
    breaks: 'A batch that is sent before a promotion and retried after it is not recognized as a duplicate.',
    violates: ['K2']
  },
  {
    name: 'link-promotion-forgets-no-producers',
    in: 'completePromotion',
    find: 'image.ambiguousProducerIdsEnd.get() ?? 0',
    replace: '0',
    breaks: "A producer that is older than the link meets the sequence numbers of the source's producer with its id.",
    violates: ['K2', 'K7']
  },
  {
    name: 'link-reverse-keeps-offsets',
    in: 'prepareOwnGroups',
    find: '[...toStart, ...toCut]',
    replace: '[]',
    breaks: "After a reverse, the old source's groups keep offsets that lie beyond the cut.",
    violates: ['K5', 'K7']
  },
  {
    name: 'link-cut-ignores-compaction',
    in: 'saveAndCut',
    find: 'compaction !== undefined && !compaction.isArchive',
    replace: 'false',
    breaks:
      'After a compacted mirror is truncated, it lacks the keys whose last record was beyond the truncation point.',
    violates: ['K2', 'K4', 'K7']
  },
  {
    name: 'link-failover-commits-transactions',
    in: 'completePromotion',
    find: 'ControlRecordType.ABORT',
    replace: 'ControlRecordType.COMMIT',
    breaks: 'A failover commits the transactions that are open.',
    violates: ['K2']
  },
  {
    name: 'link-failover-ignores-cut',
    in: 'transitionOf',
    find: '?.point ?? point',
    replace: '?.nothing ?? point',
    breaks: 'A failover keeps the commit markers beyond its cut.',
    violates: ['K9']
  },
  {
    name: 'link-cut-skips-hold',
    in: 'begin',
    find: 'this.#hold = { id: this.#nextId++, sinceMs, timer, waiters: [], begun }',
    replace: 'this.#hold = { id: this.#nextId++, sinceMs, timer, waiters: [], begun: void begun(this.#nextId - 1) }',
    breaks: 'A cut is taken without waiting until the earlier commits have all their markers.',
    violates: ['K9'],
    outside: {
      suite: 'packages/broker/coordinator/test/transaction-coordinator.test.ts',
      why: "The last cut before a failover rarely falls between a transaction's markers."
    }
  },
  {
    name: 'link-failover-leaves-transactions-open',
    in: 'completePromotion',
    find: 'for (const producer of open)',
    replace: 'for (const producer of [])',
    breaks: 'Transactions that are open at a failover block `read_committed` consumers forever.',
    violates: ['K7']
  },
  {
    name: 'link-producer-ids-overlap',
    in: 'ownProducerIdRange',
    find: 'range * PRODUCER_ID_RANGE',
    replace: 'image.nextProducerId',
    breaks: 'A new producer gets the id of a copied producer, and its records are dropped as duplicates.',
    violates: ['K2', 'K7']
  }
]

export const linkMutants = mutants.map((mutant): Mutant => ({ ...mutant, links: true }))
