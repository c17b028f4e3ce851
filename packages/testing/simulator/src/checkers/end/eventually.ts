import { type ObservedCluster, Violation } from '../../types.ts'

/** After the faults end, the cluster may need time to settle, for example to rebalance after a member has left. */
const POLL_INTERVAL_MS = 250
const POLLS_MAX = 40

/** Retries `check` until it passes. If it never does, the last failure is thrown. */
export async function eventually({ clock }: ObservedCluster, check: () => Promise<void> | void): Promise<void> {
  for (let polls = 1; ; polls++) {
    try {
      return await check()
    } catch (error) {
      if (!(error instanceof Violation) || polls >= POLLS_MAX) throw error
      await new Promise<void>((resolve) => void clock.after(POLL_INTERVAL_MS, resolve))
    }
  }
}
