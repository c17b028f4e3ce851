/** A node that has no bucket announces this pseudo-feature. Earlier versions ignore it and never announce it. */
const noBucket = 'gregor.bucket=0-0'

/** Extends a node's announced features to show whether it has a bucket configured. */
export const withBucketSupport = (features: string, hasBucket: boolean): string =>
  hasBucket ? features : `${features},${noBucket}`

export const lacksBucket = (features: string | undefined): boolean => features?.split(',').includes(noBucket) === true
