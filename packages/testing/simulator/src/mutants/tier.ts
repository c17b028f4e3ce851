import type { Mutant } from './mutant.ts'

export const tierMutants: readonly Mutant[] = [
  {
    name: 'tier-end-told-before-upload',
    in: 'uploadNext',
    find: 'copyRequests.inc();',
    replace: 'log.tier.setTierEndOffset(segment.endOffset);',
    breaks: 'Replicas may delete a segment as soon as its upload starts.',
    violates: ['O1'],
    tier: true
  },
  {
    name: 'tier-uploads-uncommitted',
    in: 'uploadNext',
    find: 'log.lastStableOffset',
    replace: 'log.logEndOffset',
    breaks: 'A closed segment is uploaded before its records are committed.',
    violates: ['O2'],
    tier: true
  },
  {
    name: 'tier-deletes-before-followers-know',
    in: 'expireObjects',
    find: 'await raiseStart(expiring, startOffset)',
    replace: 'raiseStart(expiring, startOffset)',
    breaks: 'Objects are deleted before the followers have saved the new log start offset.',
    violates: ['O3'],
    tier: true
  },
  {
    name: 'tier-keeps-objects-below-start',
    in: 'expireObjects',
    find: '&& obsoleteObjects(expiring).length === 0',
    replace: '',
    breaks: 'Objects are not deleted if a client or an earlier leader advanced the log start offset.',
    violates: ['O5'],
    tier: true
  }
]
