const { clearInterval, setInterval } = globalThis

/** Keeps the process alive until a promise settles. A running cluster does not keep the process alive by itself. */
export async function keepAlive<Value>(work: Promise<Value>): Promise<Value> {
  const timer = setInterval(() => {}, 2 ** 30)
  try {
    return await work
  } finally {
    clearInterval(timer)
  }
}
