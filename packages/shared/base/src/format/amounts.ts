const binaryUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const

/** Formats a size, such as `1.5 GiB`. */
export function sizeText(bytes: number): string {
  const power = bytes < 1 ? 0 : Math.min(Math.floor(Math.log2(bytes) / 10), binaryUnits.length - 1)
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${binaryUnits[power]}`
}

/** Returns text like `1,204` or `0.5`. Large integers keep every digit. Intl is avoided to save memory. */
export function countText(amount: number | bigint | string): string {
  const rounded = typeof amount === 'number' && !Number.isInteger(amount) ? Number(amount.toFixed(1)) : amount
  return String(rounded).replaceAll(/\B(?=(?:\d{3})+(?:\.|$))/g, ',')
}

/** Returns text like `1 topic` or `1204 topics`. Digits are not grouped, so that command output is easy to search. */
export const count = (amount: number, one: string, many = `${one}s`): string => `${amount} ${amount === 1 ? one : many}`

/** Returns text like `1 topic` or `1,204 topics`. */
export const plural = (amount: number | bigint | string, one: string, many = `${one}s`): string =>
  `${countText(amount)} ${Number(amount) === 1 ? one : many}`
