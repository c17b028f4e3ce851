import { describe, expect, test } from '@jest/globals'
import { Progress } from '../src/progress.ts'

const limits = { inflightMessagesMax: 3, inflightBytesMax: 100 }

/** Returns a member that has acknowledged entries up to `match`. Entries up to `sent` are in flight. */
function replicating({ match, sent = match }: { readonly match: number; readonly sent?: number }): Progress {
  const progress = new Progress(match + 1, limits)
  progress.accepted(match)
  progress.becomeReplicate()
  if (sent > match) progress.sent({ count: sent - match, bytes: 10, commit: 0 })
  return progress
}

describe('Progress', () => {
  test('waits for a response after each append while it is probing', () => {
    const progress = new Progress(5, limits)
    progress.sent({ count: 2, bytes: 10, commit: 0 })
    expect([progress.isPaused(), progress.next]).toEqual([true, 5])
    expect(progress.rejected(4, 2)).toBe(true)
    expect([progress.isPaused(), progress.next]).toEqual([false, 3])
  })

  test('pipelines appends up to the message and byte limits while it is replicating', () => {
    const byMessages = replicating({ match: 4 })
    for (const next of [6, 7, 8]) {
      expect(byMessages.isPaused()).toBe(false)
      byMessages.sent({ count: 1, bytes: 10, commit: 0 })
      expect(byMessages.next).toBe(next)
    }
    expect(byMessages.isPaused()).toBe(true)
    byMessages.accepted(5)
    byMessages.freeInflight()
    expect([byMessages.isPaused(), byMessages.isFull()]).toEqual([false, false])

    const byBytes = replicating({ match: 4 })
    byBytes.sent({ count: 1, bytes: 100, commit: 0 })
    expect(byBytes.isFull()).toBe(true)
  })

  test('stops sending while a snapshot is in flight and resumes afterwards', () => {
    const progress = replicating({ match: 4 })
    progress.becomeSnapshot(20)
    progress.paused = false
    expect([progress.isPaused(), progress.next]).toEqual([true, 21])
    progress.becomeProbe()
    expect([progress.isPaused(), progress.next, progress.match]).toEqual([false, 21, 4])
  })

  test('ignores rejections that are older than the latest acknowledgement', () => {
    const progress = replicating({ match: 9, sent: 12 })
    expect(progress.rejected(8, 3)).toBe(false)
    expect([progress.state, progress.match, progress.next]).toEqual(['replicate', 9, 13])
    const probing = new Progress(9, limits)
    expect(probing.rejected(5, 3)).toBe(false)
    expect(probing.next).toBe(9)
  })

  test('probes from the last acknowledged index when an in-flight append is rejected', () => {
    const progress = replicating({ match: 9, sent: 12 })
    expect(progress.rejected(12, 9)).toBe(true)
    expect([progress.state, progress.next]).toEqual(['probe', 10])
  })

  test('B6 resets the progress of a member that rejects entries it had acknowledged', () => {
    const progress = replicating({ match: 9, sent: 9 })
    expect(progress.rejected(9, 2)).toBe(true)
    expect([progress.state, progress.match, progress.next]).toEqual(['probe', 0, 3])
  })

  test('sends each commit index only once, and only if the member can use it', () => {
    const progress = replicating({ match: 4, sent: 6 })
    expect(progress.canSendCommit(5)).toBe(true)
    progress.sent({ count: 0, bytes: 0, commit: 5 })
    expect([progress.canSendCommit(5), progress.canSendCommit(6)]).toEqual([false, true])
    progress.sent({ count: 0, bytes: 0, commit: 6 })
    expect(progress.canSendCommit(7)).toBe(false)
  })
})
