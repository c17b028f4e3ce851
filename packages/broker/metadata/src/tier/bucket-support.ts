/** A pseudo-feature that a node without a bucket announces. Earlier versions ignore it, and never announce it. */
const noBucket = 'gregor.bucket=0-0'

/** Adds to a node's announced features whether it has a bucket configured. */
export const withBucketSupport = (features: string, hasBucket: boolean): string =>
  hasBucket ? features : `${features},${noBucket}`

export const lacksBucket = (features: string | undefined): boolean => features?.split(',').includes(noBucket) === true
