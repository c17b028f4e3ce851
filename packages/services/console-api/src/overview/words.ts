/** `1 partition has`, `1,204 partitions have`. It does without Intl, whose data would stay in the broker's memory. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ',')} ${count === 1 ? one : many}`
}

/** `Broker 2 is`, `Brokers 1, 2 and 3 are`. */
export function theyAre(noun: string, ids: readonly number[]): string {
  const sorted = ids.toSorted((a, b) => a - b)
  return ids.length === 1
    ? `${noun} ${ids[0]} is`
    : `${noun}s ${sorted.slice(0, -1).join(', ')} and ${sorted.at(-1)} are`
}

/** In one unit, so that a headline does not change every second. */
export function roughly(ms: number): string {
  if (ms < 60_000) return `${Math.round(ms / 1000)} s`
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : counted(Math.round(ms / 86_400_000), 'day')
}

/** With a full stop, and a capital unless it begins with a URL. */
export const sentence = (words: string): string => `${words.replace(/^(?!https?:)./, (first) => first.toUpperCase())}.`
