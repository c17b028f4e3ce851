/** Repeats `run` until it returns true. Returns false after a round in which `progress` did not grow. */
export async function runWhileProgressing(run: () => Promise<boolean>, progress: () => number): Promise<boolean> {
  for (;;) {
    const before = progress()
    if (await run()) return true
    if (progress() <= before) return false
  }
}
