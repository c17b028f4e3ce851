import { type ObservedCluster, Violation } from '../../types.ts'

/** Polling while the cluster settles after healing, for example during a rebalance after a member has left. */
const POLL_INTERVAL_MS = 250
const POLLS_MAX = 40

/** Retries `check` until it passes. If it never does, the last failure is thrown. */
export async function eventually({ clock }: ObservedCluster, check: () => Promise<void> | void): Promise<void> {
  for (let looks = 1; ; looks++) {
    try {
      return await check()
    } catch (error) {
      if (!(error instanceof Violation) || looks >= POLLS_MAX) throw error
      await new Promise<void>((resolve) => {
        clock.after(POLL_INTERVAL_MS, resolve)
      })
    }
  }
}
