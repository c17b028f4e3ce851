/** Formats a number for tables, such as 1,234,567. */
export function whole(value) {
  const [digits, fraction] = String(value).split('.')
  const grouped = digits.replaceAll(/\B(?=(\d{3})+$)/g, ',')
  return fraction === undefined ? grouped : `${grouped}.${fraction}`
}

/** Formats a number for axes, such as 1.2M, 50k or 0.1. */
export function short(value) {
  for (const [unit, size] of [
    ['M', 1e6],
    ['k', 1e3]
  ]) {
    if (Math.abs(value) >= size) return `${Number((value / size).toPrecision(3))}${unit}`
  }
  return String(Number(value.toPrecision(3)))
}
