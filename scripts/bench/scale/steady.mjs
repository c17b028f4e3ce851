const ATTEMPTS_MAX = 3

/**
 * Retries a failed measurement, because a busy machine can delay heartbeats and cause leader changes. Passes the
 * attempt number to `measure`, and rejects after the third failure.
 */
export async function steady(measure) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await measure(attempt)
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error
      console.log(`  retrying, because ${error.message}`)
    }
  }
}
