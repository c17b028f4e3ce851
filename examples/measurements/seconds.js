/**
 * Aggregates each key's measurements per second, and calls `finished` for every completed second. A key's records
 * arrive in order, so the first record of a new second marks the end of the previous second, and no timer is needed.
 */
export function sumUpBySecond(finished) {
  const current = new Map()

  return (key, timestamp, value) => {
    const second = Math.floor(timestamp / 1000)
    const sum = current.get(key)
    if (sum?.second === second) {
      sum.values.push(value)
      return
    }
    if (sum !== undefined) finished({ key, second: sum.second, ...summary(sum.values) })
    current.set(key, { second, values: [value] })
  }
}

const summary = (values) => ({
  low: Math.min(...values),
  high: Math.max(...values),
  average: values.reduce((sum, value) => sum + value, 0) / values.length
})
