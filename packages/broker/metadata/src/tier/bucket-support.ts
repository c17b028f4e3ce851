/** A node without a bucket announces this pseudo-feature. 0.1.0 and 0.2.0 never announced it. */
const noBucket = 'gregor.bucket=0-0'

/** Returns a node's announced features, including an indication of whether the node has a bucket configured. */
export const withBucketSupport = (features: string, hasBucket: boolean): string =>
  hasBucket ? features : `${features},${noBucket}`

export const lacksBucket = (features: string | undefined): boolean => features?.split(',').includes(noBucket) === true
