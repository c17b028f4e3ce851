/** With fewer pairs, it would be too likely that the results agree purely by chance. */
export const PAIRS_MIN = 5

/**
 * Decides whether a metric changed, given one ratio for each pair of alternating runs. Two conditions must hold. First,
 * nearly all pairs must agree on the direction: one of nine may disagree, two of thirteen, and so on. Second, the
 * median must differ from 1 by more than the interquartile range. Noise alone makes 1 to 4% of metrics meet both
 * conditions.
 */
export function hasMoved(ratios) {
  if (ratios.length < PAIRS_MIN) return false
  const changes = ratios.map(Math.log).toSorted((a, b) => a - b)
  const change = quantile(changes, 0.5)
  const dissenting = changes.filter((each) => Math.sign(each) !== Math.sign(change)).length
  const spread = quantile(changes, 0.75) - quantile(changes, 0.25)
  return dissenting <= Math.floor((ratios.length - PAIRS_MIN) / 4) && Math.abs(change) > spread
}

export const median = (values) =>
  quantile(
    values.toSorted((a, b) => a - b),
    0.5
  )

/** Interpolates linearly between the two nearest sorted values. */
function quantile(sorted, part) {
  const place = part * (sorted.length - 1)
  const [below, above] = [sorted[Math.floor(place)], sorted[Math.ceil(place)]]
  return below + (above - below) * (place % 1)
}
