const { clearInterval, setInterval } = globalThis

/** Keeps the process alive until a promise settles. A running cluster is not enough to keep the process alive. */
export async function keepAlive<Value>(work: Promise<Value>): Promise<Value> {
  const timer = setInterval(() => {}, 2 ** 30)
  try {
    return await work
  } finally {
    clearInterval(timer)
  }
}
