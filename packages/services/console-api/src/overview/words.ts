/** `Broker 2 is`, `Brokers 1, 2 and 3 are`. */
export function theyAre(noun: string, ids: readonly number[]): string {
  const sorted = ids.toSorted((a, b) => a - b)
  return ids.length === 1
    ? `${noun} ${ids[0]} is`
    : `${noun}s ${sorted.slice(0, -1).join(', ')} and ${sorted.at(-1)} are`
}

/** With a full stop, and a capital unless it begins with a URL. */
export const sentence = (words: string): string => `${words.replace(/^(?!https?:)./, (first) => first.toUpperCase())}.`
